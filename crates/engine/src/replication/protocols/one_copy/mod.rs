//! One copy: each file lives on one server, and nowhere else. The baseline without redundancy.
//!
//! **States**: none beyond the files. **Messages**: only the client's request and its answer.
//! **Promises**: an acknowledged write is on the server's disk, so it survives a crash of that server.
//! **Does not promise**: to survive the loss of that disk, or to be reachable while the server is down.

use core::convert::Infallible;
use std::collections::VecDeque;

use crate::replication::{
    AckTerms, Answer, Change, ControlPolicy, Description, FileMap, Identity, Keeps, NoFact, Note, Observed, Out,
    Position, Promises, Property, Protocol, ReadsAnywhere, ReadsForward, Redundancy, Request, Scrubber, Stored, Update,
    Version, WriteId,
};
use crate::sim::{Durable, FileId, NodeId, OperationId, ServerId, Time};

/// The timer that triggers checking one copy for rot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scrub;

/// What a one-copy server has on disk: its files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OneCopyDisk {
    /// The files.
    pub files: FileMap,
    /// The last writes with their versions, oldest first. They are used to recognize retries.
    recent: VecDeque<(WriteId, Version)>,
}

/// How many of the last writes are remembered.
const REMEMBERED: usize = 64;

fn remember(recent: &mut VecDeque<(WriteId, Version)>, update: &Update) {
    recent.push_back((update.write, update.version));
    if recent.len() > REMEMBERED {
        recent.pop_front();
    }
}

impl Stored for OneCopyDisk {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.files)
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        crate::replication::store::rot(self.files.get_mut(&file), bit)
    }
}

impl Durable for OneCopyDisk {
    type Record = Update;

    fn apply(&mut self, update: Update) {
        remember(&mut self.recent, &update);
        self.files.insert(update.file, update.copy());
    }

    fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }
}

/// A write that waits for the disk.
#[derive(Clone, Debug)]
struct Unsynced {
    client: NodeId,
    update: Update,
}

/// A server that keeps the one copy of some files.
#[derive(Clone, Debug)]
pub struct OneCopy {
    control: ControlPolicy,
    scrubber: Scrubber,
    /// The disk with all unsynced writes applied.
    files: FileMap,
    /// At most the last `REMEMBERED` writes, synced or not.
    recent: VecDeque<(WriteId, Version)>,
    /// The writes after the first `synced_count`, in order. None of them is answered.
    unsynced: VecDeque<Unsynced>,
    synced_count: u64,
}

impl OneCopy {
    /// The version that a recent write produced.
    fn version_of(&self, write: WriteId) -> Option<Version> {
        self.recent.iter().rev().find(|(recent, _)| *recent == write).map(|(_, version)| *version)
    }
}

impl Protocol for OneCopy {
    type Settings = ();
    type Variant = ();
    type Durable = OneCopyDisk;
    type Message = Infallible;
    type Timer = Scrub;
    type Fact = NoFact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;

    fn title((): ()) -> &'static str {
        "one copy"
    }

    fn description((): &()) -> Description {
        Self::DECIDED_BY.description(Redundancy::Replicas).with(Property::AppliesEdits)
    }

    fn promises(control: &ControlPolicy, (): &()) -> Promises {
        Promises {
            keeps: Keeps::Crashes,
            reads: ReadsForward::WhileOnePrimary,
            reads_anywhere: ReadsAnywhere::Unpromised,
            corrupt_unserved: control.checksums,
            acks: AckTerms::ALONE,
        }
    }

    fn rows(control: &ControlPolicy, (): &()) -> Vec<(&'static str, String)> {
        control.unusual_rows()
    }

    fn record_size_bytes(update: &Update) -> u64 {
        update.size_bytes()
    }

    fn on_start(identity: Identity<()>, disk: &OneCopyDisk, out: &mut Out<Self>) -> Self {
        let mut scrubber = Scrubber::default();
        if let Some(every) = scrubber.begin(&identity.control) {
            out.set_timer(every, Scrub);
        }
        Self {
            control: identity.control,
            scrubber,
            files: disk.files.clone(),
            recent: disk.recent.clone(),
            unsynced: VecDeque::new(),
            synced_count: 0,
        }
    }

    fn set_policy(&mut self, control: ControlPolicy, (): ()) {
        self.control = control;
    }

    fn on_message(&mut self, _: Time, _: ServerId, message: Infallible, _: &mut Out<Self>) {
        match message {}
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Read { file, .. } => {
                // Only data on disk is served, so a read never returns what a crash could lose.
                let unsynced = self.unsynced.iter().any(|unsynced| unsynced.update.file == file);
                let copy = self.files.get(&file);
                let answer = match copy {
                    _ if unsynced => Answer::NotPrimary,
                    Some(copy) if self.control.checksums && !copy.is_sound() => Answer::Corrupt,
                    copy => Answer::Found(copy.cloned()),
                };
                out.answer(client, operation, answer);
            }
            Request::Call => out.answer(client, operation, Answer::NotPrimary),
            Request::Change { file, write, .. } if self.version_of(write).is_some() => {
                // A retry is not applied again, and is answered only once the write is on disk.
                out.note(Note::Repeated { file, operation });
                let version = self.version_of(write).unwrap_or(Version(0));
                if !self.unsynced.iter().any(|unsynced| unsynced.update.write == write) {
                    out.answer(client, operation, Answer::Done { version });
                }
            }
            Request::Change { file, change: Change::Edit(_), .. }
                if self.control.checksums && self.files.get(&file).is_some_and(|copy| !copy.is_sound()) =>
            {
                out.answer(client, operation, Answer::Corrupt);
            }
            Request::Change { file, change, write } => {
                let update = Update::new(self.files.get(&file), Position::default(), file, change, write);
                self.files.insert(file, update.copy());
                remember(&mut self.recent, &update);
                out.note(Note::Logged(update.clone()));
                out.write(update.clone());
                self.unsynced.push_back(Unsynced { client, update });
            }
        }
    }

    fn on_policy_changed(&mut self, _: Time, out: &mut Out<Self>) {
        if let Some(every) = self.scrubber.begin(&self.control) {
            out.set_timer(every, Scrub);
        }
    }

    fn on_timer(&mut self, _: Time, Scrub: Scrub, out: &mut Out<Self>) {
        let Some(every) = self.scrubber.go_on(&self.control) else { return };
        out.set_timer(every, Scrub);
        // There is no other copy to repair it from, so the scrub can only report it.
        if let Some(file) = self.scrubber.check_next(&self.files)
            && self.control.checksums
        {
            out.note(Note::RotFound { file });
        }
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        crate::replication::store::rot(self.files.get_mut(&file), bit);
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        debug_assert!(
            synced_count.saturating_sub(self.synced_count) <= self.unsynced.len() as u64,
            "nothing is synced that was not written"
        );
        while self.synced_count < synced_count {
            self.synced_count += 1;
            if let Some(Unsynced { client, update }) = self.unsynced.pop_front() {
                let answer = Answer::Done { version: update.version };
                let operation = update.write.operation;
                out.note(Note::OnDisk(update.clone()));
                out.note(Note::Answered { update, acks: 0 });
                out.answer(client, operation, answer);
            }
        }
    }

    fn assert_sound(&self) {
        assert!(self.recent.len() <= REMEMBERED, "only the last writes are remembered");
        if let Some(Unsynced { update, .. }) = self.unsynced.back() {
            let version = self.files.get(&update.file).map(|copy| copy.version);
            assert_eq!(version, Some(update.version), "a file in memory has its latest write");
            assert_eq!(
                self.recent.back(),
                Some(&(update.write, update.version)),
                "a retry of the latest write is recognized"
            );
        }
    }
}

impl Observed for OneCopy {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.files)
    }
}
