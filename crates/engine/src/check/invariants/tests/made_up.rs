//! A fake world that tests can make misbehave.

use std::collections::{BTreeMap, BTreeSet};

use crate::check::invariants::{Checker, Invariant};
use crate::check::{ByteCounts, Oracle};
use crate::event::{Cargo, Event, EventKind, MessageKind, OperationKind};
use crate::replication::primary_replica::Settings;
use crate::replication::{
    Acks, Contract, ControlPolicy, Copy, Epoch, GroupPlacement, GroupSpec, Held, Membership, Policy, ProtocolKind,
    Revision, Version, WriteId,
};
use crate::sim::{ClientId, Content, EventId, FileId, GroupId, MessageId, NodeId, OperationId, ServerId, Time};

pub const GROUP: GroupId = GroupId(0);
pub const FILE: FileId = FileId(0);
pub const S1: ServerId = ServerId(1);
pub const S2: ServerId = ServerId(2);
pub const S3: ServerId = ServerId(3);
pub const CLIENT: NodeId = NodeId::Client(ClientId(1));

/// A world with one group and one file, whose versions form a single line.
pub struct FakeWorld {
    pub policy: Policy,
    /// Overrides the contract that the protocol and the policy would give.
    pub contract: Option<Contract>,
    pub spec: GroupSpec,
    /// Whether the file is configured with a single copy.
    pub is_one_copy: bool,
    pub membership: Membership,
    /// The members, if the group is unmanaged.
    pub fixed_members: Vec<ServerId>,
    pub disks: BTreeMap<ServerId, Copy>,
    /// The copies in memory, where they differ from those on disk.
    pub memories: BTreeMap<ServerId, Option<Copy>>,
    /// The copies visible to readers, where they differ from those in memory.
    pub shown: BTreeMap<ServerId, Option<Copy>>,
    /// The servers with a new disk that the coordinator doesn't know about yet.
    pub with_new_disk: BTreeSet<ServerId>,
    pub down: BTreeSet<ServerId>,
    /// The acknowledged writes that no other acknowledged write has replaced.
    pub frontier: Vec<Revision>,
    /// How many acknowledged versions were lost and replaced by others.
    pub lost_count: usize,
    pub found: Option<Version>,
    pub readers: BTreeMap<ServerId, Epoch>,
    pub refused: BTreeSet<OperationId>,
    /// The reads that any server may answer.
    pub from_anywhere: BTreeSet<OperationId>,
    pub checker: Checker,
    next_event: u64,
}

pub fn write(version: u64) -> WriteId {
    WriteId { operation: OperationId(version), attempt: 0 }
}

pub fn copy(version: u64) -> Copy {
    Copy { version: Version(version), epoch: Epoch(1), write: write(version), content: Some(Content::new(b"bytes")) }
}

impl Oracle for FakeWorld {
    fn policy(&self) -> &ControlPolicy {
        &self.policy.control
    }
    fn contract(&self, _: GroupId) -> Contract {
        let placement = if self.is_one_copy { GroupPlacement::Fixed(vec![S1]) } else { GroupPlacement::Everyone };
        self.contract.unwrap_or_else(|| self.policy.files.placed(&placement).contract(&self.policy))
    }
    fn groups(&self) -> Vec<GroupId> {
        vec![GROUP]
    }
    fn group_spec(&self, _: GroupId) -> Option<&GroupSpec> {
        Some(&self.spec)
    }
    fn group_of(&self, _: FileId) -> Option<GroupId> {
        Some(GROUP)
    }
    fn file_name(&self, _: FileId) -> &'static str {
        "notes.txt"
    }
    fn membership(&self, _: GroupId) -> Option<&Membership> {
        self.fixed_members.is_empty().then_some(&self.membership)
    }
    fn fixed_members(&self, _: GroupId) -> Vec<ServerId> {
        self.fixed_members.clone()
    }
    fn is_up(&self, server: ServerId) -> bool {
        !self.down.contains(&server)
    }
    fn has_known_disk(&self, server: ServerId, _: GroupId) -> bool {
        !self.with_new_disk.contains(&server)
    }
    fn copy_on_disk(&self, server: ServerId, _: GroupId, _: FileId) -> Option<&Copy> {
        self.disks.get(&server)
    }
    fn held_on_disk(&self, server: ServerId, _: GroupId, _: FileId) -> Held<'_> {
        Held::Copy(self.disks.get(&server))
    }
    fn have_together(
        &self,
        mut servers: impl Iterator<Item = ServerId>,
        _: GroupId,
        _: FileId,
        revision: Revision,
    ) -> bool {
        let is_intact = |copy: &Copy| !copy.content.as_ref().is_some_and(Content::is_corrupt);
        servers.any(|server| self.disks.get(&server).is_some_and(|copy| is_intact(copy) && copy.revision() >= revision))
    }
    fn copy_in_memory(&self, server: ServerId, _: GroupId, _: FileId) -> Option<&Copy> {
        self.memories.get(&server).map_or_else(|| self.disks.get(&server), Option::as_ref)
    }
    fn copy_shown(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.shown.get(&server).map_or_else(|| self.copy_in_memory(server, group, file), Option::as_ref)
    }
    fn copies_in_memory(&self, server: ServerId, group: GroupId) -> Vec<(FileId, &Copy)> {
        self.copy_in_memory(server, group, FILE).map(|copy| (FILE, copy)).into_iter().collect()
    }
    fn answers_reads_in(&self, server: ServerId, _: GroupId) -> Option<Epoch> {
        self.readers.get(&server).copied()
    }
    fn was_refused(&self, operation: OperationId) -> bool {
        self.refused.contains(&operation)
    }
    fn frontier(&self, _: FileId) -> &[Revision] {
        &self.frontier
    }
    fn overwritten_by_loss(&self, _: FileId) -> usize {
        self.lost_count
    }
    fn descends_from(&self, _: FileId, revision: Revision, ancestor: Revision) -> bool {
        revision >= ancestor
    }
    fn asks_primary(&self, operation: OperationId) -> bool {
        !self.from_anywhere.contains(&operation)
    }
    fn last_on_disk(&self, server: ServerId, _: GroupId) -> u64 {
        self.disks.get(&server).map_or(0, |copy| copy.version.0)
    }
    fn first_files(&self, _: usize) -> Vec<FileId> {
        vec![FILE]
    }
    fn fresh_copies(&self, _: FileId) -> usize {
        self.disks.len()
    }
    fn bytes(&self) -> ByteCounts {
        ByteCounts::default()
    }
    fn version_found(&self, _: OperationId) -> Option<Version> {
        self.found
    }
}

impl FakeWorld {
    /// Three servers in sync, S1 their primary, no file yet.
    #[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
    pub fn new(policy: Policy) -> Self {
        let in_sync = BTreeSet::from([S1, S2, S3]);
        let membership = Membership { epoch: Epoch(1), primary: Some(S1), in_sync, ..Membership::default() };
        let checker = Checker::default();
        Self {
            policy,
            contract: None,
            spec: GroupSpec { placement: GroupPlacement::Everyone, protocol: ProtocolKind::default(), tier: None },
            is_one_copy: false,
            membership,
            fixed_members: Vec::new(),
            disks: BTreeMap::new(),
            memories: BTreeMap::new(),
            shown: BTreeMap::new(),
            with_new_disk: BTreeSet::new(),
            down: BTreeSet::new(),
            frontier: Vec::new(),
            lost_count: 0,
            found: None,
            readers: BTreeMap::new(),
            refused: BTreeSet::new(),
            from_anywhere: BTreeSet::new(),
            checker,
            next_event: 1,
        }
    }

    /// Like `new`, with this contract instead of the protocol's.
    pub fn under(contract: Contract) -> Self {
        Self { contract: Some(contract), ..Self::new(Policy::default()) }
    }

    pub fn emit(&mut self, kind: EventKind) {
        self.emit_caused_by(None, kind);
    }

    fn emit_caused_by(&mut self, cause: Option<EventId>, kind: EventKind) {
        self.emit_in_one_step(cause, vec![kind]);
    }

    pub fn emit_in_one_step(&mut self, cause: Option<EventId>, kinds: Vec<EventKind>) {
        let event = |(id, kind)| Event { id: EventId(id), at: Time::from_micros(id), cause, kind };
        let events: Vec<Event> = (self.next_event..).zip(kinds).map(event).collect();
        self.next_event += events.len() as u64;
        let mut checker = core::mem::take(&mut self.checker);
        checker.observe(self, &events);
        self.checker = checker;
    }

    pub fn on_disk(&mut self, server: ServerId, index: u64) {
        self.disks.insert(server, copy(index));
        let version = Version(index);
        let operation = OperationId(index);
        let kind =
            EventKind::UpdateOnDisk { server, group: GROUP, file: FILE, version, operation, epoch: Epoch(1), index };
        self.emit(kind);
    }

    /// S1 logs version `index`, and it reaches these disks.
    pub fn logged(&mut self, index: u64, disks: &[ServerId]) {
        let version = Version(index);
        let operation = OperationId(index);
        let epoch = Epoch(1);
        let kind = OperationKind::Write;
        self.emit(EventKind::OperationStarted { operation, client: CLIENT, kind, file: FILE });
        self.emit(EventKind::UpdateLogged { server: S1, group: GROUP, file: FILE, version, operation, epoch, index });
        for server in disks {
            self.on_disk(*server, index);
        }
    }

    /// S1 acknowledges the write, and its client receives the ack.
    pub fn answered(&mut self, index: u64, acks: usize) {
        self.frontier = vec![copy(index).revision()];
        self.answered_late(index, acks);
    }

    /// Like `answered`, for a write that another one has already replaced.
    pub fn answered_late(&mut self, index: u64, acks: usize) {
        let version = Version(index);
        let operation = OperationId(index);
        self.emit(EventKind::UpdateAnswered { server: S1, group: GROUP, file: FILE, version, operation, acks });
        self.ack_received(index);
    }

    /// A client receives an ack.
    pub fn ack_received(&mut self, index: u64) {
        let version = Version(index);
        let operation = OperationId(index);
        let kind = OperationKind::Write;
        self.emit(EventKind::OperationDone { operation, client: CLIENT, kind, file: FILE, version });
    }

    pub fn kill(&mut self, server: ServerId) {
        self.disks.remove(&server);
        self.emit(EventKind::ServerKilled { server });
    }

    pub fn reads(&mut self, operation: u64, version: u64) {
        let operation = OperationId(operation);
        let kind = OperationKind::Read;
        self.emit(EventKind::OperationStarted { operation, client: CLIENT, kind, file: FILE });
        self.finds(operation, version, false);
    }

    pub fn finds(&mut self, operation: OperationId, version: u64, corrupt: bool) {
        self.found = Some(Version(version));
        let version = self.found;
        self.emit(EventKind::OperationFound { operation, client: CLIENT, file: FILE, version, corrupt });
    }

    /// The answer to a read comes from this server.
    pub fn finds_at(&mut self, server: ServerId, operation: OperationId, version: u64) {
        let received = EventId(self.next_event);
        let cargo = Cargo::plain(MessageKind::Answer);
        self.emit(EventKind::MessageReceived { message: MessageId(0), from: server.into(), to: CLIENT, cargo });
        self.found = Some(Version(version));
        let found =
            EventKind::OperationFound { operation, client: CLIENT, file: FILE, version: self.found, corrupt: false };
        self.emit_caused_by(Some(received), found);
    }

    pub fn becomes_primary(&mut self, server: ServerId, epoch: u64) {
        self.emit(EventKind::BecamePrimary { server, group: GROUP, epoch: Epoch(epoch) });
    }

    #[track_caller]
    pub fn assert_found(&self, expected: &[Invariant]) {
        let found: Vec<Invariant> = self.checker.violations().iter().map(|violation| violation.invariant).collect();
        assert_eq!(found, expected, "{:#?}", self.checker.violations());
    }
}

pub fn with_acks(acks: Acks) -> FakeWorld {
    FakeWorld::new(Policy { primary_replica: Settings { acks, ..Settings::default() }, ..Policy::default() })
}
