//! A harness for one protocol instance in isolation. Its outputs are summarized as short strings.

use core::convert::Infallible;
use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::{
    Answer, Change, ControlPolicy, Directive, Effect, Epoch, Identity, Incarnation, MemberReport, Membership, Observed,
    Out, Position, Protocol, Request, Revisions, Snapshot, Update, Version, WriteId,
};
use replicarium_engine::sim::{ClientId, Content, CoordinatorId, FileId, NodeId, OperationId, ServerId, Time};

use super::S1;

pub const S4: ServerId = ServerId(4);
pub const S5: ServerId = ServerId(5);
pub const EPOCH: Epoch = Epoch(2);
pub const FILE: FileId = FileId(0);
pub const CLIENT: NodeId = NodeId::Client(ClientId(1));
const COORDINATOR: NodeId = NodeId::Coordinator(CoordinatorId(1));

/// A short summary of a message between members.
pub trait Summary {
    fn text(&self) -> String;
}

impl Summary for Infallible {
    fn text(&self) -> String {
        match *self {}
    }
}

/// A protocol instance, and a count of the records that it wrote.
#[derive(Clone)]
pub struct Member<P> {
    pub state: P,
    pub now: Time,
    written: u64,
}

impl<P: Observed> Member<P>
where
    P::Message: Summary,
{
    pub fn started(server: ServerId, disk: &P::Durable, change: impl FnOnce(&mut Identity<P::Settings>)) -> Self {
        let incarnation = Incarnation::FIRST;
        let control = ControlPolicy::default();
        let settings = P::Settings::default();
        let mut identity = Identity { server, incarnation, control, settings };
        change(&mut identity);
        Self { state: P::on_start(identity, disk, &mut Out::default()), now: Time::ZERO, written: 0 }
    }

    /// Gives it an input, and returns summaries of its outputs.
    pub fn input(&mut self, input: impl FnOnce(&mut P, Time, &mut Out<P>)) -> Vec<String> {
        let mut out = Out::default();
        input(&mut self.state, self.now, &mut out);
        self.state.assert_sound();
        self.written += out.effects.iter().filter(|effect| matches!(effect, Effect::Write(_))).count() as u64;
        out.effects.iter().filter_map(summarize).collect()
    }

    #[track_caller]
    pub fn receive(&mut self, from: ServerId, message: P::Message, expected: &[&str]) {
        assert_eq!(self.input(|state, now, out| state.on_message(now, from, message, out)), expected);
    }

    /// The first `count` records that it wrote reach the disk.
    #[track_caller]
    pub fn syncs_up_to(&mut self, count: u64, expected: &[&str]) {
        assert_eq!(self.input(|state, now, out| state.on_synced(now, count, out)), expected);
    }

    /// All records that it wrote reach the disk.
    #[track_caller]
    pub fn syncs(&mut self, expected: &[&str]) {
        self.syncs_up_to(self.written, expected);
    }

    /// Delivers a message and then syncs. Returns the outputs of both steps.
    pub fn receive_and_sync(&mut self, from: ServerId, message: P::Message) -> Vec<String> {
        let mut all = self.input(|state, now, out| state.on_message(now, from, message, out));
        let count = self.written;
        all.extend(self.input(|state, now, out| state.on_synced(now, count, out)));
        all
    }

    #[track_caller]
    pub fn receive_membership(&mut self, membership: Membership, expected: &[&str]) {
        self.receive_directive(Directive::NewMembership(Arc::new(membership)), expected);
    }

    /// Like `receive_membership`, without checking the outputs.
    pub fn set_membership(&mut self, membership: Membership) {
        let directive = Directive::NewMembership(Arc::new(membership));
        self.input(|state, now, out| state.on_directive(now, COORDINATOR, directive, out));
    }

    #[track_caller]
    pub fn receive_directive(&mut self, directive: Directive, expected: &[&str]) {
        assert_eq!(self.input(|state, now, out| state.on_directive(now, COORDINATOR, directive, out)), expected);
    }

    /// Delivers a client's request as this operation.
    #[track_caller]
    pub fn request(&mut self, operation: u64, request: Request, expected: &[&str]) {
        let operation = OperationId(operation);
        assert_eq!(self.input(|state, now, out| state.on_client(now, CLIENT, operation, request, out)), expected);
    }

    /// Ticks at this time.
    #[track_caller]
    pub fn ticks_at(&mut self, milliseconds: u64, expected: &[&str]) {
        self.now = Time::from_millis(milliseconds);
        assert_eq!(self.input(P::on_tick), expected);
    }

    /// The version of the file that readers see here.
    pub fn shown(&self) -> Option<u64> {
        self.state.files_shown()?.get(&FILE).map(|copy| copy.version.0)
    }
}

fn summarize<P: Protocol>(effect: &Effect<P>) -> Option<String>
where
    P::Message: Summary,
{
    match effect {
        Effect::Send { to, message } => Some(format!("{to}: {}", message.text())),
        Effect::Answer { operation, answer, .. } => {
            let answer = match answer {
                Answer::Done { version } => format!("{version} is done"),
                Answer::Found(Some(copy)) => format!("found {}", copy.version),
                Answer::Found(None) => "found nothing".to_owned(),
                other => format!("{other:?}"),
            };
            Some(format!("client of {}: {answer}", operation.0))
        }
        Effect::Report { report, .. } => {
            let report = match report {
                MemberReport::Promise { epoch, last, .. } => format!("epoch {epoch} is promised, at {}", last.index),
                MemberReport::CaughtUp { replica, .. } => format!("{replica} has caught up"),
                MemberReport::Lags { replica, .. } => format!("{replica} lags"),
                MemberReport::MayLeave { replica, .. } => format!("{replica} may leave"),
                MemberReport::Refused { current } => format!("epoch {current} has begun"),
            };
            Some(format!("coordinator: {report}"))
        }
        Effect::Write(_) | Effect::SetTimer { .. } | Effect::Note(_) | Effect::Fact(_) => None,
    }
}

pub fn at(milliseconds: u64) -> Time {
    Time::from_millis(milliseconds)
}

pub fn place(epoch: u64, index: u64) -> Position {
    Position { epoch: Epoch(epoch), index }
}

/// The update at a position. Its operation ID is `10 * epoch + index`.
pub fn update(place: Position) -> Arc<Update> {
    Arc::new(Update {
        position: place,
        file: FILE,
        version: Version(place.index),
        change: Change::Put(Content::new(b"some bytes")),
        write: WriteId { operation: OperationId(10 * place.epoch.0 + place.index), attempt: 0 },
        replaces: Revisions::None,
    })
}

/// A snapshot at a position, with one file whose version is the index.
pub fn snapshot(place: Position) -> Snapshot {
    let files = [(FILE, update(place).copy())].into_iter().collect();
    Snapshot { position: place, files, writes: Arc::default() }
}

/// A disk whose log begins after this position.
pub fn disk(place: Position) -> LogDisk {
    let mut disk = LogDisk { epoch: place.epoch, ..LogDisk::default() };
    disk.store.install(snapshot(place));
    disk
}

/// S1 leads these servers in [`EPOCH`].
pub fn membership(number: u64, in_sync: &[ServerId], joining: &[ServerId]) -> Membership {
    let set = |servers: &[ServerId]| servers.iter().copied().collect::<BTreeSet<_>>();
    let in_sync = set(in_sync);
    let joining = set(joining);
    Membership { number, epoch: EPOCH, primary: Some(S1), in_sync, joining, ..Membership::default() }
}

pub fn write(operation: u64) -> Request {
    let write = WriteId { operation: OperationId(operation), attempt: 0 };
    Request::Change { file: FILE, change: Change::Put(Content::new(b"some bytes")), write }
}
