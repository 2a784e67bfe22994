//! What the clients of a run saw, as a history for the consistency judge.

use replicarium_consistency::{
    Budget, Call, History, HistoryTime, Operation, Outcome, Report, TimeUnit, Value, check_within,
};
use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{Epoch, Version};
use replicarium_engine::sim::{EventId, FileId, NodeId, OperationId};
use replicarium_engine::world::{Event, EventKind, OperationKind, Recovery, World};

use super::values::Values;
use crate::session::Session;

/// The judge's steps per file. Written values are unique, so only deletions and edits make it search at all.
const STEPS: u64 = 20_000_000;

/// A history and the judge's report on it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JudgedHistory {
    /// The operations. Times count from when the learner enters, and each reference is the event that started it.
    pub history: History,
    /// What the judge found.
    pub report: Report,
}

impl JudgedHistory {
    /// Judges a run's history.
    #[must_use]
    pub fn new(history: History) -> Self {
        Self { report: check_within(&history, Budget::default().with_steps(STEPS)), history }
    }
}

impl Session {
    /// The clients' reads, writes, edits and deletions up to now. The opening files are the initial values. A call
    /// that was answered with a file counts as its client's read of that file.
    #[must_use]
    pub fn history(&self) -> History {
        let mut recorder = HistoryRecorder::default();
        recorder.read(self, usize::MAX);
        recorder.finish(self, &|client| client.to_string())
    }

    /// The instance's read that has answered a call.
    pub(crate) fn read_for_call(&self, call: OperationId) -> Option<OperationId> {
        self.observer.call_reads.read(call)
    }

    /// Judges the history up to now.
    #[must_use]
    pub fn consistency(&self) -> JudgedHistory {
        JudgedHistory::new(self.history())
    }
}

#[derive(Clone)]
struct Started {
    id: OperationId,
    /// The instance's read that answered a call.
    read: Option<OperationId>,
    client: NodeId,
    kind: OperationKind,
    file: FileId,
    event: EventId,
    at: HistoryTime,
    is_opening: bool,
    end: Option<(HistoryTime, End)>,
}

impl Started {
    /// A client sees an instance's read only as the answer to its call.
    fn is_client_access(&self) -> bool {
        matches!(self.client, NodeId::Client(_)) && (self.kind != OperationKind::Call || self.read.is_some())
    }

    /// Whether a restore has returned to a state after this write. That state may get a lower version number.
    fn is_restored(&self, session: &Session) -> bool {
        let Some((acknowledged, End::Done)) = self.end else { return false };
        let includes_it = |recovery: &Recovery| {
            recovery.finished.is_some()
                && recovery.file.as_deref().is_none_or(|file| file == session.file_name(self.file))
                && acknowledged.time <= recovery.point.as_micros()
        };
        session.recoveries().iter().any(includes_it)
            && session.lost_writes(self.file).iter().all(|lost| lost.operation != self.id)
    }
}

#[derive(Clone, Copy)]
enum End {
    Done,
    Found { version: Option<Version>, source: Option<OperationId>, is_corrupt: bool },
    Refused,
}

#[derive(Clone, Copy)]
struct Logged {
    version: Version,
    epoch: Epoch,
    operation: OperationId,
}

/// Collects a session's history, incrementally if necessary.
#[derive(Clone, Default)]
pub struct HistoryRecorder {
    read: usize,
    /// Sorted by ID.
    operations: Vec<Started>,
    /// Indexed by file and sorted by version.
    logs: Vec<Vec<Logged>>,
    labels: Vec<(OperationId, String)>,
}

impl HistoryRecorder {
    /// Shows the values of these writes by a label instead of their version.
    pub fn set_labels(&mut self, labels: Vec<(OperationId, String)>) {
        self.labels = labels;
    }

    fn written(&self, write: OperationId, version: &str) -> Value {
        let label = self.labels.iter().find(|(id, _)| *id == write).map_or(version, |(_, label)| label.as_str());
        Value::new(format!("write {}", write.0)).with_label(label)
    }

    /// Reads up to `most` more events, and returns whether all have been read. The session must not advance or seek
    /// between calls.
    pub fn read(&mut self, session: &Session, most: usize) -> bool {
        for event in session.events().skip(self.read).iter().take(most) {
            self.observe(session, &event);
            self.read += 1;
        }
        self.read >= session.events().len()
    }

    /// Forgets the operations so far on all other files.
    pub(crate) fn retain(&mut self, is_kept: impl Fn(FileId) -> bool) {
        self.operations.retain(|started| is_kept(started.file));
        for (file, log) in (0..).map(FileId).zip(&mut self.logs) {
            log.retain(|_| is_kept(file));
        }
    }

    fn position(&self, id: OperationId) -> Option<usize> {
        self.operations.binary_search_by_key(&id, |started| started.id).ok()
    }

    fn observe(&mut self, session: &Session, event: &Event) {
        let at = || HistoryTime::new(event.at.since(session.start().min(event.at)).as_micros(), event.id.0);
        let (operation, end) = match event.kind {
            EventKind::OperationStarted { operation, client, kind, file } => {
                let is_opening = event.at < session.start();
                return self.operations.push(Started {
                    id: operation,
                    read: None,
                    client,
                    kind,
                    file,
                    event: event.id,
                    at: at(),
                    is_opening,
                    end: None,
                });
            }
            EventKind::UpdateLogged { operation, file, version, epoch, .. } => {
                let index = file.0 as usize;
                self.logs.resize(self.logs.len().max(index + 1), Vec::new());
                let log = &mut self.logs[index];
                return log.insert(
                    log.partition_point(|logged| logged.version <= version),
                    Logged { version, epoch, operation },
                );
            }
            EventKind::OperationServed { operation, .. }
            | EventKind::OperationRefused { operation, kind: OperationKind::Call, .. } => {
                if let Some(read) = session.read_for_call(operation) {
                    self.end_call(operation, read, at());
                }
                return;
            }
            EventKind::OperationDone { operation, .. } => (operation, End::Done),
            EventKind::OperationRefused { operation, .. } => (operation, End::Refused),
            EventKind::OperationFound { operation, file, version, corrupt, .. } => {
                let source = version.and_then(|version| {
                    let reused = session.observer.read_sources.source_write(event.id, file, version);
                    reused.or_else(|| Some(self.with_version(file, version).first()?.operation))
                });
                (operation, End::Found { version, source, is_corrupt: corrupt })
            }
            _ => return,
        };
        if let Some(index) = self.position(operation) {
            self.operations[index].end = Some((at(), end));
        }
    }

    fn end_call(&mut self, call: OperationId, read: OperationId, at: HistoryTime) {
        let (Some(call), Some(read)) = (self.position(call), self.position(read)) else { return };
        let Started { id, file, end: Some((_, end)), .. } = self.operations[read] else { return };
        let call = &mut self.operations[call];
        call.read = Some(id);
        call.file = file;
        call.end = Some((at, end));
    }

    /// The writes that were logged under one version number, oldest first.
    fn with_version(&self, file: FileId, version: Version) -> &[Logged] {
        let log = self.logs.get(file.0 as usize).map_or(&[][..], Vec::as_slice);
        &log[log.partition_point(|logged| logged.version < version)
            ..log.partition_point(|logged| logged.version <= version)]
    }

    /// A value is identified by its write. A reused version number is shown with a prime.
    fn value(&self, file: FileId, version: Version, write: Option<OperationId>) -> Value {
        let Some(write) = write else { return Value::new(version.to_string()) };
        let earlier = self.with_version(file, version).iter().take_while(|logged| logged.operation != write).count();
        self.written(write, &format!("{version}{}", "′".repeat(earlier.min(3))))
    }

    /// For each operation, the last version it was logged as, and whether later epochs rolled back all its attempts.
    fn fates(&self, world: &World) -> Vec<Option<(Version, bool)>> {
        let mut fates = vec![None; self.operations.len()];
        for (file, log) in (0..).map(FileId).zip(&self.logs) {
            let mut newest = None;
            // A server that has not followed the new epoch keeps what it had.
            let is_kept = |logged: &Logged| {
                let mut copies =
                    world.servers().filter_map(|server| world.copy_in_memory(server, world.group_of(file)?, file));
                copies.any(|copy| copy.epoch == logged.epoch && copy.version >= logged.version)
            };
            for same in log.chunk_by(|one, other| one.version == other.version) {
                newest = newest.max(same.iter().map(|logged| logged.epoch).max());
                for logged in same {
                    let Some(fate) = self.position(logged.operation).map(|index| &mut fates[index]) else { continue };
                    if fate.is_none_or(|(_, is_rolled_back)| is_rolled_back) {
                        *fate = Some((logged.version, Some(logged.epoch) < newest && !is_kept(logged)));
                    }
                }
            }
        }
        fates
    }

    /// The history of the events read so far, with the clients named by `name`.
    #[must_use]
    pub fn finish(&self, session: &Session, name: &dyn Fn(NodeId) -> String) -> History {
        let mut history = History::new(TimeUnit::Microseconds);
        let mut values = Values::new(&session.world);
        for (index, (started, fate)) in self.operations.iter().zip(self.fates(&session.world)).enumerate() {
            if !started.is_client_access() {
                continue;
            }
            let file = started.file;
            let key = session.file_name(started.file);
            let call = match (started.kind, fate) {
                (OperationKind::Write, _) => values.edit(started.id).unwrap_or_else(|| {
                    let unlogged = || self.written(started.id, "v?");
                    let by_version =
                        || fate.map_or_else(unlogged, |(version, _)| self.value(file, version, Some(started.id)));
                    Call::Write(values.value(file, started.id, index).unwrap_or_else(by_version))
                }),
                (OperationKind::Delete, _) => Call::Delete,
                (OperationKind::Read | OperationKind::Call, _) => Call::Read,
            };
            let outcome = match started.end {
                None => Outcome::Unknown,
                Some((at, End::Done)) => Outcome::Ok(at),
                Some((at, End::Refused)) => Outcome::Failed(at),
                Some((at, End::Found { version: Some(version), is_corrupt: true, .. })) => {
                    Outcome::Read(at, Some(Value::new(format!("corrupt {version}"))))
                }
                Some((at, End::Found { version, source, .. })) => {
                    let write = source.and_then(|source| self.position(source)).unwrap_or(index);
                    let read = started.read.unwrap_or(started.id);
                    let recorded = values.value(file, read, write).or_else(|| values.value(file, source?, write));
                    Outcome::Read(
                        at,
                        version.map(|version| recorded.unwrap_or_else(|| self.value(file, version, source))),
                    )
                }
            };
            let initial = match &call {
                Call::Write(value) => Some(value.clone()),
                // A counter counts a write that is no number.
                Call::Edit(_) => Some(Value::new("1")),
                _ => None,
            };
            if started.is_opening
                && matches!(outcome, Outcome::Ok(_))
                && let Some(value) = initial
            {
                history.set_initial(key, value);
                continue;
            }
            let operation = Operation::new(name(started.client), key, call, started.at, outcome);
            let is_rolled_back =
                fate.is_some_and(|(_, is_rolled_back)| is_rolled_back) && !started.is_restored(session);
            let pushed = history.push(operation.with_reference(started.event.0).with_rolled_back(is_rolled_back));
            debug_assert!(pushed.is_ok(), "an operation ends after it starts, and as its kind allows");
        }
        history
    }
}
