//! Raft: the servers elect a leader, and a write is committed once a majority has it. No coordinator is needed.
//!
//! Section numbers refer to Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (extended
//! version, 2014), and "thesis" to Ongaro, *Consensus: Bridging Theory and Practice* (2014). This file has the state
//! and the rules for all servers from figure 2. The others follow the paper: `election.rs`, `leader.rs` and
//! `follower.rs` for log replication, `commit.rs`, `membership.rs`, `snapshot.rs` and `clients.rs`.
//! `forcing.rs` and `stall.rs` add what real systems have and the paper leaves out.

mod clients;
mod commit;
mod contract;
mod disk;
mod election;
mod fact;
mod follower;
mod forcing;
mod leader;
mod leadership;
mod log;
mod membership;
mod message;
mod observed;
mod offered;
mod remedy;
mod rot;
mod settings;
mod snapshot;
mod stall;

use std::sync::Arc;

pub use disk::{Disk, Record};
pub use fact::{Fact, VoteRefusal};
pub use log::{Entry, Log, Operation, Snapshot};
pub use message::{AppendResult, Campaign, Message, Round, Rpc};
pub use remedy::SettingRemedy;
pub use settings::{ReadMode, SettingChange, Settings};

use self::leadership::Leadership;
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    AfterSync, ConsensusLog as _, ControlPolicy, DecidedBy, Description, ElectionTimer, Epoch, FileMap, Identity, Note,
    OperatorRequest, Out, Promises, Property, Protocol, Redundancy, Request, Scrubber, Startup, Voter, majority,
};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Span, Stream, Time};

type RaftOut = Out<Raft>;

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// The election timeout. A timer can't be cancelled, so only the one with the latest number counts.
    Election(u64),
    /// The next copy is checked for bit rot.
    Scrub,
}

/// The states of figure 4, and the pre-candidate of thesis §9.6.
#[derive(Clone, Debug)]
enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader(Box<Leadership>),
}

/// What has to wait until everything written before it is on disk.
#[derive(Clone, Debug)]
enum Deferred {
    Send(ServerId, Message),
    RequestVotes(Epoch, Campaign),
    Stored(Entry),
}

/// One Raft server.
#[derive(Clone, Debug)]
pub struct Raft {
    identity: Identity<Settings>,
    /// It never decreases, and it is on disk before any message of that term is sent.
    term: Epoch,
    /// At most one server in each term.
    voted_for: Option<ServerId>,
    log: Log,
    /// It never decreases, and lies between the end of the snapshot and the end of the log.
    commit_index: u64,
    /// The state machine. Entries are applied as soon as they are committed, so `lastApplied` is `commit_index`.
    applied: FileMap,
    role: Role,
    /// The leader of `term`, if it is known.
    leader: Option<ServerId>,
    /// When the server last heard from a leader, or may have before a restart.
    heard_leader_at: Option<Time>,
    /// The voters that have granted the current campaign, each once.
    votes: Vec<Voter>,
    /// A leader has none.
    timer: Option<ElectionTimer>,
    /// An election timer with an earlier number is ignored.
    timer_number: u64,
    /// Whether the group sends no heartbeats for now, so that silence is no reason for an election.
    is_quiet: bool,
    random: Option<Stream>,
    /// The servers that the operator wants in the group. The leader changes the configuration to match.
    wanted: Vec<ServerId>,
    after_sync: AfterSync<Deferred>,
    scrubber: Scrubber,
    /// The heartbeat intervals that have begun since the disk last made progress, while a write waits for it.
    unsynced_intervals: u64,
    /// The servers of other clusters that it has heard from.
    strangers: Vec<ServerId>,
}

impl Raft {
    fn settings(&self) -> &Settings {
        &self.identity.settings
    }

    /// A server as a voter. With the safety rule off, all its disks count as the same one.
    fn voter(&self, server: ServerId, disk: u32) -> Voter {
        Voter { server, disk: if self.settings().new_disk_new_member { disk } else { Voter::ANY_DISK } }
    }

    fn me(&self) -> Voter {
        self.voter(self.identity.server, self.identity.incarnation.disk)
    }

    fn quorum(&self) -> usize {
        majority(self.log.voters().len())
    }

    fn leadership(&self) -> Option<&Leadership> {
        if let Role::Leader(leadership) = &self.role { Some(leadership) } else { None }
    }

    fn leadership_mut(&mut self) -> Option<&mut Leadership> {
        if let Role::Leader(leadership) = &mut self.role { Some(leadership) } else { None }
    }

    fn message(&self, rpc: Rpc) -> Message {
        Message { term: self.term, disk: self.me().disk, rpc: rpc.in_cluster(self.log.cluster_id()) }
    }

    /// Changes the log in memory now, and on disk at the next sync.
    fn persist(&mut self, record: Record, out: &mut RaftOut) {
        record.clone().apply_to(&mut self.log);
        out.write(record);
        self.after_sync.on_written();
    }

    fn persist_term_and_vote(&mut self, out: &mut RaftOut) {
        let vote = if self.settings().persist_votes { self.voted_for } else { None };
        self.persist(Record::Term(self.term, vote), out);
    }

    fn append(&mut self, entry: Entry, out: &mut RaftOut) {
        self.persist(Record::Append(entry.clone()), out);
        self.after_sync.put_off(Deferred::Stored(entry));
    }

    /// Figure 2: persistent state is updated on stable storage before responding to RPCs.
    fn reply(&mut self, to: ServerId, rpc: Rpc, out: &mut RaftOut) {
        let message = self.message(rpc);
        if self.after_sync.is_synced() {
            out.send(to, message);
        } else {
            self.after_sync.put_off(Deferred::Send(to, message));
        }
    }

    /// Converts to follower, in this term or a later one. A running election timer is not reset.
    fn become_follower(&mut self, now: Time, term: Epoch, out: &mut RaftOut) {
        self.give_up_writes(out);
        if let Role::Leader(leadership) = core::mem::replace(&mut self.role, Role::Follower) {
            out.note(Note::SteppedDown { epoch: self.term, newer: term });
            leadership.refuse_reads(out);
            self.reset_election_timer(now, out);
        }
        self.votes.clear();
        self.leader = None;
        if term > self.term {
            self.term = term;
            self.voted_for = None;
            self.persist_term_and_vote(out);
        }
    }

    /// Whether the term of a message is one that the sender has really reached.
    fn has_real_term(&self, now: Time, rpc: &Rpc) -> bool {
        match *rpc {
            Rpc::RequestVote { campaign, .. } => campaign != Campaign::PreVote && !self.protects_leader(now, campaign),
            Rpc::Vote { is_pre_vote, is_granted } => !(is_pre_vote && is_granted),
            _ => true,
        }
    }

    fn begin_scrub(&mut self, out: &mut RaftOut) {
        if let Some(after) = self.scrubber.begin(&self.identity.control) {
            out.set_timer(after, Timer::Scrub);
        }
    }
}

impl Protocol for Raft {
    type Settings = Settings;
    type Variant = ();
    type Durable = Disk;
    type Message = Message;
    type Timer = Timer;
    type Fact = Fact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const DECIDED_BY: DecidedBy = DecidedBy::Protocol;
    const FILES: &'static [(&'static str, ())] = &[("raft", ())];

    fn title((): ()) -> &'static str {
        "Raft"
    }

    fn description(_: &Settings) -> Description {
        Self::DECIDED_BY.description(Redundancy::Replicas).with(Property::AppliesEdits)
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        settings.promises(control)
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    /// One timeout for the old leader to step down, and three for elections with split votes.
    fn patience(settings: &Settings) -> Span {
        Span::from_micros(4 * settings.longest_timeout().as_micros())
    }

    fn record_size_bytes(record: &Record) -> u64 {
        record.size_bytes()
    }

    fn on_start(identity: Identity<Settings>, disk: &Disk, out: &mut RaftOut) -> Self {
        let mut raft = Self {
            identity,
            term: disk.term,
            voted_for: disk.voted_for,
            log: disk.log.clone(),
            commit_index: disk.log.snapshot_end().index,
            applied: disk.log.read_snapshot_files(),
            role: Role::Follower,
            leader: None,
            heard_leader_at: None,
            votes: Vec::new(),
            timer: None,
            timer_number: 0,
            is_quiet: false,
            random: None,
            wanted: Vec::new(),
            after_sync: AfterSync::default(),
            scrubber: Scrubber::default(),
            unsynced_intervals: 0,
            strangers: Vec::new(),
        };
        raft.begin_scrub(out);
        raft
    }

    fn on_started(&mut self, now: Time, startup: Startup, out: &mut RaftOut) {
        self.random = Some(startup.random);
        if !self.log.is_bootstrapped() {
            let founders = startup.founders.iter().map(|founder| self.voter(founder.server, founder.disk));
            self.persist(Record::Bootstrap(founders.collect::<Arc<[Voter]>>()), out);
        }
        let is_new = self.term == Epoch(0);
        if !is_new && self.settings().read_mode == ReadMode::Lease {
            // A leader's lease may still depend on a reply from before the crash.
            self.heard_leader_at = Some(now);
        }
        if is_new && self.settings().quick_start && self.log.voters().first() == Some(&self.me()) {
            self.campaign(now, Campaign::Election, out);
        } else {
            self.reset_election_timer(now, out);
        }
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.set_wanted(members);
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        self.identity.control = control;
        self.identity.settings = settings;
    }

    fn on_policy_changed(&mut self, _: Time, out: &mut RaftOut) {
        self.begin_scrub(out);
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut RaftOut) {
        let Message { term, disk, rpc } = message;
        let sender = Voter { server: from, disk };
        let Some(rpc) = self.admit(now, sender, term, rpc, out) else { return };
        // §5.1: a server that sees a later term adopts it and converts to follower.
        if term > self.term && self.has_real_term(now, &rpc) {
            self.become_follower(now, term, out);
        }
        let is_stale = term < self.term;
        match rpc {
            Rpc::RequestVote { campaign, last, voter_disk } => {
                let request = election::VoteRequest { candidate: from, term, campaign, last, voter_disk };
                self.on_request_vote(now, request, out);
            }
            Rpc::AppendEntries { .. } | Rpc::InstallSnapshot { .. } if is_stale => {
                // This reply promises nothing, so it need not wait for the disk.
                out.fence(from, term, self.term, self.message(Rpc::StaleTerm));
            }
            Rpc::AppendEntries { previous, entries, commit_index, round } => {
                self.follow(now, from, out);
                let result = self.on_append_entries(from, previous, entries, commit_index, out);
                self.reply(from, Rpc::AppendReply { result, round }, out);
            }
            Rpc::InstallSnapshot { snapshot, round } => {
                self.follow(now, from, out);
                let result = self.on_install_snapshot(*snapshot, out);
                self.reply(from, Rpc::AppendReply { result, round }, out);
            }
            Rpc::Vote { .. } | Rpc::AppendReply { .. } if is_stale && self.settings().ignore_stale_replies => {}
            Rpc::Vote { is_pre_vote, is_granted: true } => self.on_vote(now, sender, term, is_pre_vote, out),
            Rpc::AppendReply { result, round } => self.on_append_reply(now, sender, result, round, out),
            Rpc::TimeoutNow if !is_stale && self.may_campaign() => self.campaign(now, Campaign::Transfer, out),
            Rpc::Vote { .. } | Rpc::StaleTerm | Rpc::TimeoutNow | Rpc::InCluster { .. } => {}
            Rpc::FetchCopy(file) => {
                if let Some(copy) = self.good_copy(file) {
                    self.reply(from, Rpc::GoodCopy(file, copy), out);
                }
            }
            Rpc::GoodCopy(file, copy) => self.on_good_copy(from, file, &copy, out),
        }
    }

    fn on_client(&mut self, now: Time, from: NodeId, operation: OperationId, request: Request, out: &mut RaftOut) {
        self.on_request(now, (from, operation), request, out);
    }

    fn on_operator(&mut self, now: Time, request: OperatorRequest, out: &mut RaftOut) {
        match request {
            OperatorRequest::TimeOut => self.on_election_timeout(now, out),
            OperatorRequest::VerifyCopies => drop(self.repair_all_copies(out)),
            OperatorRequest::TransferTo(server) => self.begin_transfer(server, out),
            OperatorRequest::ForceConfiguration { cluster_id, term } => {
                self.force_configuration(now, cluster_id, term, out);
            }
        }
    }

    fn on_tick(&mut self, now: Time, out: &mut RaftOut) {
        self.watch_disk(now, out);
        self.on_heartbeat_interval(now, out);
    }

    fn on_quiet(&mut self) {
        self.is_quiet = true;
    }

    fn on_wake(&mut self, now: Time, out: &mut RaftOut) {
        if core::mem::take(&mut self.is_quiet) && self.leadership().is_none() {
            self.heard_leader_at = Some(now);
            self.reset_election_timer(now, out);
        }
    }

    fn on_timer(&mut self, now: Time, timer: Timer, out: &mut RaftOut) {
        match timer {
            Timer::Election(number) if number == self.timer_number && !self.is_quiet => {
                self.on_election_timeout(now, out);
            }
            Timer::Election(_) => {}
            Timer::Scrub => self.scrub_next(out),
        }
    }

    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut RaftOut) {
        self.after_sync.on_synced(synced_count);
        self.unsynced_intervals = 0;
        while let Some(deferred) = self.after_sync.next_due() {
            match deferred {
                Deferred::Send(to, message) => out.send(to, message),
                Deferred::RequestVotes(term, campaign) => {
                    if term == self.term && matches!(self.role, Role::Candidate) {
                        self.request_votes(now, campaign, out);
                    }
                }
                Deferred::Stored(entry) => self.on_stored(&entry, out),
            }
        }
        self.advance_commit_index(now, out);
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        self.flip_bit(file, bit);
    }

    fn assert_sound(&self) {
        let first = self.log.snapshot_end().index;
        let last = self.log.last().index;
        assert!((first..=last).contains(&self.commit_index), "the commit index is within the log");
        assert!(self.leadership().is_none() || self.timer.is_none(), "a leader has no election timer");
    }
}
