//! What a changed run looks like: what became of the file, what clients were told, and whether that is better.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::check::{CopyHealth, LedgerRow, Verdict};
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{ClientId, FileId, OperationId};
use replicarium_engine::world::{Event, EventKind, OperationKind, World};
use serde::Serialize;

use super::{Trouble, is_end_on};
use crate::analysis::audit::asker::Asker;
use crate::analysis::audit::examination::Examination;
use crate::analysis::audit::probe::{Aftermath, Settling, Subjects};
use crate::session::{Session, Subject};

/// The client that tries whether a file can be read: the one that does what a person asks for.
const CLIENT: ClientId = ClientId(1);

/// What the same run looks like with a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Evidence {
    /// What became of the file at the same moment, in one or two sentences.
    pub sentence: String,
    /// What clients were told about it, in the run as it was.
    pub before: Told,
    /// What they are told with the change.
    pub with: Told,
    /// How many of the commands could not be carried out in the changed run.
    pub commands_skipped: usize,
}

/// What clients were told about a file in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Told {
    /// How many writes and deletions of it were acknowledged.
    pub acknowledged: usize,
    /// The last version that was.
    pub version: Option<Version>,
    /// How many reads of it were refused or got no answer.
    pub failed_reads: usize,
}

impl Told {
    /// What clients were told about the file of this name.
    pub(super) fn of(session: &Session, name: &str) -> Self {
        let row = session.world.ledger().rows.into_iter().find(|row| row.name == name);
        let is_failed_read = |event: &Event| match &event.kind {
            EventKind::OperationRefused { file, kind: OperationKind::Read, .. }
            | EventKind::OperationUnknown { file, kind: OperationKind::Read, .. } => {
                session.world.file_name(*file) == name
            }
            _ => false,
        };
        Self {
            acknowledged: row.as_ref().map_or(0, |row| session.events().acknowledged(row.file)),
            version: row.and_then(|row| row.acknowledged),
            failed_reads: session.events().about(Subject::Failure).filter(is_failed_read).count(),
        }
    }
}

impl Evidence {
    /// What clients are no longer told, or not answered, with the change; none if they lose nothing by it.
    pub(super) fn price(&self) -> Option<String> {
        let (before, with) = (self.before, self.with);
        let (fewer, of) = (before.acknowledged.saturating_sub(with.acknowledged), before.acknowledged);
        if fewer > 0 {
            return Some(match of {
                1 => "The client then gets no ok for its only change to the file, though it got one here.".to_owned(),
                of if of == fewer => {
                    format!("The client then gets no ok for any of the {of} changes to the file that got one here.")
                }
                of => format!(
                    "The client then gets an ok for only {} of the {of} changes to the file that got one here.",
                    of - fewer
                ),
            });
        }
        if let (Some(version), true) = (before.version, with.version < before.version) {
            return Some(format!("The client then gets no ok for {version}."));
        }
        match with.failed_reads.saturating_sub(before.failed_reads) {
            0 => None,
            1 => Some("The client then gets no answer to 1 read that got one here, perhaps a wrong one.".to_owned()),
            reads => {
                Some(format!("The client then gets no answer to {reads} reads that got one here, perhaps a wrong one."))
            }
        }
    }
}

/// What will become of the files of a run, which is found out a little at a time.
#[derive(Clone, Debug)]
pub(super) struct Prospect {
    world: World,
    subjects: Arc<Subjects>,
    settling: Settling,
    /// What a client finds once the world has settled.
    examination: Option<Examination>,
}

impl Prospect {
    /// Begins to look, if what becomes of the file decides whether it is free of the trouble.
    pub(super) fn of(session: &Session, name: &str, trouble: Trouble) -> Option<Self> {
        let row = session.world.ledger().rows.into_iter().find(|row| row.name == name)?;
        let decides = match trouble {
            Trouble::Lost | Trouble::LostUnacknowledged => row.acknowledged.is_some(),
            Trouble::Unavailable => is_in_reach(&row),
            Trouble::Stale | Trouble::Corrupt | Trouble::Failed => false,
        };
        decides.then(|| {
            let mut world = session.world.clone();
            world.drop_events();
            world.silence_clients();
            let subjects = Subjects { services: Vec::new(), ..Subjects::of(&world, usize::MAX) };
            Self { subjects: Arc::new(subjects), settling: Settling::new(&world), world, examination: None }
        })
    }

    /// Goes on by as little as can be done at once; what is left of the files, once it is known.
    pub(super) fn step(&mut self) -> Option<Aftermath> {
        if let Some(examination) = &mut self.examination {
            return examination.step(&mut self.world);
        }
        if self.settling.step(&mut self.world) {
            let asker = Asker::new(&self.world, CLIENT);
            self.examination = Some(Examination::new(&self.world, &self.subjects, asker));
        }
        None
    }
}

/// What became of the file in a changed run, if it is free of the trouble. What is still under way is not saved. Where a
/// [`Prospect`] decides, this is its outcome.
pub(super) fn saved(
    session: &Session,
    name: &str,
    trouble: Trouble,
    by_read: bool,
    outcome: Option<&Aftermath>,
) -> Option<String> {
    let row = session.world.ledger().rows.into_iter().find(|row| row.name == name)?;
    let is_saved = match trouble {
        Trouble::Lost | Trouble::LostUnacknowledged => outcome.is_some_and(|outcome| !outcome.lost.contains_key(name)),
        Trouble::Unavailable => {
            outcome.is_some_and(|outcome| !outcome.lost.contains_key(name) && !outcome.unreadable.contains_key(name))
        }
        Trouble::Stale | Trouble::Corrupt if by_read => is_in_reach(&row) && !has_bad_read(session, row.file),
        Trouble::Stale => is_in_reach(&row) && !has_copy(&row, CopyHealth::Stale),
        Trouble::Corrupt => is_in_reach(&row) && !has_copy(&row, CopyHealth::Corrupt),
        Trouble::Failed => is_in_reach(&row) && last_went_well(session, &row),
    };
    is_saved.then(|| format!("With this change {} is {}. {}", row.name, state(&row), row.reason))
}

fn is_in_reach(row: &LedgerRow) -> bool {
    matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Deleted)
}

fn has_copy(row: &LedgerRow, health: CopyHealth) -> bool {
    row.copies.iter().any(|(_, found)| *found == health)
}

/// Whether a client was given stale or corrupt bytes of the file: less than what was acknowledged before it asked.
fn has_bad_read(session: &Session, file: FileId) -> bool {
    let mut acknowledged: Option<Version> = None;
    let mut before: BTreeMap<OperationId, Option<Version>> = BTreeMap::new();
    session.events().about(Subject::File(file)).any(|event| match event.kind {
        EventKind::OperationStarted { operation, kind: OperationKind::Read, .. } => {
            before.insert(operation, acknowledged);
            false
        }
        EventKind::OperationDone { kind, version, .. } => {
            acknowledged = (kind == OperationKind::Write).then_some(version);
            false
        }
        EventKind::OperationFound { operation, version, corrupt, .. } => {
            corrupt || before.remove(&operation).is_some_and(|acknowledged| version < acknowledged)
        }
        _ => false,
    })
}

fn last_went_well(session: &Session, row: &LedgerRow) -> bool {
    let last = session.events().about(Subject::File(row.file)).rfind(|event| is_end_on(event, row.file));
    last.is_some_and(|event| {
        matches!(event.kind, EventKind::OperationDone { .. } | EventKind::OperationFound { corrupt: false, .. })
    })
}

fn state(row: &LedgerRow) -> &'static str {
    match row.verdict {
        Verdict::Safe => "safe",
        Verdict::AtRisk => "kept, but nobody could read it after one more failure",
        Verdict::Unavailable => "kept, out of reach for the moment",
        Verdict::Deleted => "deleted, as the client asked",
        Verdict::Pending => "still under way",
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => "lost",
    }
}
