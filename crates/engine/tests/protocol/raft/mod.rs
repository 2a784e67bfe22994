//! The guards of Raft. The server under test is always S1, and the test plays all the others.

mod clients;
mod election;
mod follower;
mod leader;
mod membership;

use replicarium_engine::replication::raft::{
    AppendResult, Campaign, Entry, Message, Operation, Raft, Round, Rpc, Settings, Snapshot,
};
use replicarium_engine::replication::{
    ConsensusLog as _, ConsensusRole, ConsensusState, Epoch, Observed as _, OperatorRequest, Position, Protocol as _,
    Voter,
};
use replicarium_engine::sim::{ServerId, Time};

use super::group::{self, first_servers};
use super::lab::{self, FILE, place, update};
use super::{S1, S2};

type Server = group::Server<Raft>;

/// Only the test starts elections, and they have no pre-vote.
fn plain() -> Settings {
    Settings { quick_start: false, pre_vote: false, ..Settings::default() }
}

fn server(voters: usize, settings: Settings) -> Server {
    Server::new(S1, &first_servers(voters), settings)
}

/// One of three voters, with uncommitted entries of these terms from S2.
fn follower(terms: &[u64], settings: Settings) -> Server {
    let mut follower = server(3, settings);
    follower.receive(S2, append(terms.last().copied().unwrap_or(1), place(0, 0), terms, 0));
    follower.sent.clear();
    follower
}

/// The leader of term 1, whose no-op nobody has acknowledged.
fn new_leader(voters: usize, settings: Settings) -> Server {
    let mut leader = server(voters, settings);
    leader.wins_election();
    leader
}

/// The leader of term 1, whose no-op at index 1 is on every server.
fn leader(voters: usize, settings: Settings) -> Server {
    let mut leader = new_leader(voters, settings);
    for follower in first_servers(voters).into_iter().skip(1) {
        leader.receive(follower, ack(1, 1));
    }
    leader
}

fn message(term: u64, rpc: Rpc) -> Message {
    Message { term: Epoch(term), disk: 1, rpc }
}

/// Updates of these terms. Each makes the version with the number of its index.
fn append(term: u64, previous: Position, terms: &[u64], commit_index: u64) -> Message {
    let entry = |position| Entry { position, operation: Operation::Update(update(position)) };
    let entries = terms.iter().zip(previous.index + 1..).map(|(term, index)| entry(place(*term, index))).collect();
    message(term, Rpc::AppendEntries { previous, entries, commit_index, round: round(1) })
}

/// The first entry of a log.
fn first_entry(term: u64, operation: Operation) -> Message {
    let entries = vec![Entry { position: place(term, 1), operation }];
    message(term, Rpc::AppendEntries { previous: place(0, 0), entries, commit_index: 0, round: round(1) })
}

fn voters(servers: &[ServerId]) -> std::sync::Arc<[Voter]> {
    servers.iter().map(|&server| Voter { server, disk: 1 }).collect()
}

fn snapshot(end: Position) -> Snapshot {
    Snapshot { state: lab::snapshot(end), voters: voters(&first_servers(3)), forgotten: None }
}

fn install(term: u64, snapshot: Snapshot) -> Message {
    message(term, Rpc::InstallSnapshot { snapshot: Box::new(snapshot), round: round(1) })
}

fn round(number: u64) -> Round {
    Round { number, began: Time::ZERO }
}

/// A follower's reply in term 1.
fn reply(result: AppendResult, round: Round) -> Message {
    message(1, Rpc::AppendReply { result, round })
}

fn ack(index: u64, round_number: u64) -> Message {
    reply(AppendResult::Matched { index, is_heartbeat: false }, round(round_number))
}

fn vote(term: u64, is_pre_vote: bool) -> Message {
    message(term, Rpc::Vote { is_pre_vote, is_granted: true })
}

fn request_vote(term: u64, campaign: Campaign, last: Position) -> Message {
    message(term, Rpc::RequestVote { campaign, last, voter_disk: 1 })
}

impl Server {
    fn raft(&self) -> ConsensusState {
        self.state.consensus_state().expect("Raft has a consensus state")
    }

    /// The terms of the entries on its disk, after the snapshot.
    fn terms(&self) -> Vec<u64> {
        let entries = (self.disk.log.snapshot_end().index + 1..).map_while(|index| self.disk.log.get(index));
        entries.map(|entry| entry.position.epoch.0).collect()
    }

    fn voters(&self) -> Vec<ServerId> {
        self.disk.log.voters().iter().map(|voter| voter.server).collect()
    }

    /// The version in its state machine.
    fn applied(&self) -> Option<u64> {
        self.state.files_shown()?.get(&FILE).map(|copy| copy.version.0)
    }

    fn rpcs(&mut self, to: ServerId) -> Vec<Rpc> {
        self.take(to).into_iter().map(|message| message.rpc).collect()
    }

    fn operate(&mut self, request: OperatorRequest) {
        self.input(|raft, now, out| raft.on_operator(now, request, out));
    }

    fn times_out(&mut self) {
        self.operate(OperatorRequest::TimeOut);
    }

    fn wins_election(&mut self) {
        self.times_out();
        for voter in self.voters().into_iter().filter(|voter| *voter != S1) {
            self.receive(voter, vote(self.raft().term.0, false));
        }
        assert_eq!(self.raft().role, ConsensusRole::Leader);
        self.sent.clear();
    }

    fn ticks(&mut self) {
        self.input(Raft::on_tick);
    }
}
