//! Multi-primary replication: every site accepts writes at once, and sends them to the others in the background.
//!
//! **Sources**: Kleppmann, *Designing Data-Intensive Applications* (2017), chapter 5; Shapiro et al., *A comprehensive
//! study of Convergent and Commutative Replicated Data Types* (2011); Roh et al., *Replicated abstract data types* (2011).
//!
//! **Promises**: sites that have the same updates have the same state. **Does not promise** that a write survives the
//! loss of its site's disk, or that a read sees it.

mod catch_up;
mod contract;
mod crdt;
mod fact;
mod file;
mod invariants;
mod log;
mod merge;
mod message;
mod offered;
mod remedy;
mod replica;
mod settings;
mod site;
mod update;
mod vector;

use std::sync::Arc;

pub use fact::Fact;
pub use message::Message;
pub use remedy::SettingRemedy;
pub use replica::{Record, Replica};
pub use settings::{Resolution, SettingChange, Settings};

use self::merge::AcceptedUpdate;
use self::message::ClientWrite;
use self::update::SiteUpdate;
use self::vector::Origin;
use crate::replication::value::CrdtUpdate;
use crate::replication::{
    AfterSync, Answer, ControlPolicy, Copy, Description, FileMap, Identity, Inquiry, Layout, Note, Observed, Out,
    Promises, Property, Protocol, Request, Scrubber, Sites, Startup, Stored as _, Version, VersionedCopy, Wait,
    WriteContext, WriteOrder, counted,
};
use crate::sim::{Durable as _, FileId, NodeId, OperationId, ServerId, Span, Time};

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// To ask the next site for missing updates.
    CatchUp,
    /// To check the next file for rot.
    Scrub,
}

/// What waits for the disk.
#[derive(Clone, Debug)]
enum Deferred {
    Note(Note),
    /// The acknowledgement of a write, to its client or through the site that forwarded it.
    Answer {
        client: NodeId,
        operation: OperationId,
        version: Version,
        through: Option<ServerId>,
    },
    /// An update that goes on to the next sites, but not back to the one that sent it.
    Push(Arc<SiteUpdate>, ServerId),
}

/// One site.
#[derive(Clone, Debug)]
pub struct MultiPrimary {
    /// No other start of any site has the same, so no two updates share a dot.
    origin: Origin,
    control: ControlPolicy,
    settings: Settings,
    members: Vec<ServerId>,
    /// The disk with all unsynced records applied.
    replica: Replica,
    /// None of them is due: each waits for a record that is not on disk yet.
    after_sync: AfterSync<Deferred>,
    /// How often it has asked for missing updates.
    rounds: usize,
    /// The length of the log at the last two rounds. Neither exceeds the next, or the length now.
    log_lengths: [usize; 2],
    scrubber: Scrubber,
}

impl Protocol for MultiPrimary {
    type Settings = Settings;
    type Variant = ();
    type Durable = Replica;
    type Message = Message;
    type Timer = Timer;
    type Fact = Fact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const WRITE_ORDER: WriteOrder = WriteOrder::Concurrent;
    const FILES: &'static [(&'static str, ())] = &[("multi-primary", ())];

    fn title((): ()) -> &'static str {
        "multi-primary"
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        settings.promises(control)
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    fn write_order(settings: &Settings) -> WriteOrder {
        if settings.resolution == Resolution::LastWriterWins { WriteOrder::LastWriterWins } else { Self::WRITE_ORDER }
    }

    fn description(settings: &Settings) -> Description {
        Description::new(Layout::Sites)
            .with_sites(Sites::new(settings.topology, settings.resolution.data_type()))
            .with(Property::ResolvesWrites)
            .with(Property::RebuildsFromLog)
    }

    fn patience(settings: &Settings) -> Span {
        settings.catch_up_every.times(4)
    }

    fn record_size_bytes(record: &Record) -> u64 {
        record.size_bytes()
    }

    fn on_start(identity: Identity<Settings>, disk: &Replica, _: &mut Out<Self>) -> Self {
        Self {
            origin: Origin { server: identity.server, start: identity.incarnation.start },
            control: identity.control,
            settings: identity.settings,
            members: Vec::new(),
            replica: disk.clone(),
            after_sync: AfterSync::default(),
            rounds: usize::from(identity.server.0),
            log_lengths: [disk.log.len(); 2],
            scrubber: Scrubber::default(),
        }
    }

    fn on_started(&mut self, now: Time, mut startup: Startup, out: &mut Out<Self>) {
        // The first period is between a half and a whole one, so that the sites don't run in step.
        let half = self.settings.catch_up_every.as_micros() / 2;
        out.set_timer(Span::from_micros(half + startup.random.below(half)), Timer::CatchUp);
        self.on_policy_changed(now, out);
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.members = members.to_vec();
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        self.control = control;
        self.settings = settings;
    }

    fn on_policy_changed(&mut self, _: Time, out: &mut Out<Self>) {
        if let Some(after) = self.scrubber.begin(&self.control) {
            out.set_timer(after, Timer::Scrub);
        }
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Update(update) => self.receive(from, &update, out),
            Message::Have(known) => self.on_have(from, &known, out),
            Message::Missing(updates) => self.on_missing(from, &updates, out),
            Message::Forward(write) => self.accept(now, *write, Some(from), out),
            Message::Accepted { client, operation, version, .. } => {
                out.answer(client, operation, Answer::Done { version });
            }
        }
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Read { file, .. } => self.read(client, operation, file, out),
            // A change always comes with its context.
            Request::Change { .. } | Request::Call => out.answer(client, operation, Answer::NotPrimary),
        }
    }

    fn on_causal_client(
        &mut self,
        now: Time,
        client: NodeId,
        operation: OperationId,
        request: Request,
        context: WriteContext,
        out: &mut Out<Self>,
    ) {
        let Request::Change { file, change, write } = request else {
            return self.on_client(now, client, operation, request, out);
        };
        let write = ClientWrite { client, file, change, id: write, context };
        match self.home(file).filter(|home| *home != self.origin.server) {
            Some(home) => {
                out.fact(Fact::Forwarded { file, home });
                out.send(home, Message::Forward(Box::new(write)));
            }
            None => self.accept(now, write, None, out),
        }
    }

    fn on_timer(&mut self, _: Time, timer: Timer, out: &mut Out<Self>) {
        match timer {
            Timer::CatchUp => self.ask_next_site(out),
            Timer::Scrub => {
                let Some(after) = self.scrubber.go_on(&self.control) else { return };
                out.set_timer(after, Timer::Scrub);
                if let Some(file) = self.scrubber.next_file(&self.replica.newest) {
                    self.check_for_rot(file, out);
                }
            }
        }
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some(deferred) = self.after_sync.next_due() {
            self.carry_out(deferred, out);
        }
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        self.replica.rot(file, bit);
    }

    fn assert_sound(&self) {
        self.assert_invariants();
    }
}

impl MultiPrimary {
    /// The only site that accepts the writes of a file, if the rule has one.
    fn home(&self, file: FileId) -> Option<ServerId> {
        let place = (file.0 as usize).checked_rem(self.members.len())?;
        (self.settings.resolution == Resolution::HomeSite).then(|| self.members[place])
    }
}

impl Observed for MultiPrimary {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.replica.newest)
    }

    fn wait(&self, _: Time, inquiry: Inquiry) -> Option<Wait> {
        let home = self.home(inquiry.file).filter(|home| inquiry.is_write && *home != self.origin.server)?;
        Some(Wait::Replies { noun: "reply from the file's home site", has: 0, needed: 1, missing: vec![home] })
    }

    fn timestamp(&self, file: FileId, version: Version) -> Option<Time> {
        if self.settings.resolution != Resolution::LastWriterWins {
            return None;
        }
        let state = self.replica.files.get(&file)?;
        state.heads.iter().find(|head| head.version == version).map(|head| head.timestamp)
    }

    fn version_vectors(&self, file: FileId) -> Vec<VersionedCopy> {
        let keeps_siblings = matches!(self.settings.resolution, Resolution::Siblings | Resolution::HomeSite);
        if !keeps_siblings {
            return Vec::new();
        }
        let Some(state) = self.replica.files.get(&file) else { return Vec::new() };
        let mut values: Vec<VersionedCopy> = Vec::new();
        for head in &state.heads {
            let mut vector = head.past.clone();
            vector.advance(head.dot);
            // A write that was retried through another site is still one value.
            if values.last().is_none_or(|(copy, _)| copy.revision() != head.revision()) {
                values.push((head.copy(), vector.by_site().map(|(site, count)| (site.into(), count)).collect()));
            }
        }
        values
    }

    fn increment_of(&self, operation: OperationId) -> Option<i64> {
        if let Some(crdt::Delta::Counter(by)) = self.replica.update_of(operation)?.delta { Some(by) } else { None }
    }

    fn crdt_update(&self, file: FileId) -> Option<Arc<dyn CrdtUpdate>> {
        self.settings.resolution.data_type()?;
        Some(Arc::new(AcceptedUpdate { file, log: self.replica.log.clone(), settings: self.settings }))
    }

    fn has_applied(&self, operation: OperationId) -> bool {
        self.replica.has_applied(operation)
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let waiting = counted(self.replica.early.len() as u64, "update");
        vec![("Version vector", self.replica.log.vector().to_string()), ("Arrived early", waiting)]
    }

    fn held_bytes(&self) -> u64 {
        self.replica.size_bytes()
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        message.updates().iter().filter(|update| update.file == file).map(|update| (0, update.copy())).collect()
    }

    fn pending(&self, file: FileId) -> Vec<(u8, Copy)> {
        self.replica.copies(file).iter().map(|copy| (0, copy.clone())).collect()
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        let growth = |update: &Arc<SiteUpdate>| {
            let own = member.and_then(|member| member.replica.newest.get(&update.file));
            update.copy().size_bytes().saturating_sub(own.map_or(0, Copy::size_bytes))
        };
        Some(member.map_or(0, Self::held_bytes) + message.updates().iter().map(growth).max()?)
    }
}
