//! A view of a group that elects its own leader: roles, votes, timers and logs.

use super::Viewer;
use crate::replication::{ConsensusRole, ElectionTimer, EntryKind, Epoch, GroupStatus, Instance, LogEntry, majority};
use crate::sim::{GroupId, ServerId, Time};
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

/// A group that elects its own leader, at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsensusView {
    /// The moment.
    pub now: Time,
    /// The group.
    pub group: GroupId,
    /// Its leader, term, voters and quorum.
    pub status: GroupStatus,
    /// Its servers, in the order of their ids.
    pub servers: Vec<ConsensusServerView>,
}

/// One server of such a group. For a server that is down, this is what its disk holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsensusServerView {
    /// The server.
    pub id: ServerId,
    /// Its status.
    pub status: ServerStatus,
    /// The role that it believes it has; none while it is down.
    pub role: Option<ConsensusRole>,
    /// Its current term.
    pub term: Epoch,
    /// Its vote in that term.
    pub voted_for: Option<ServerId>,
    /// The votes or pre-votes that it has received, including its own. A leader keeps those that elected it.
    pub votes: Vec<ServerId>,
    /// How many votes it needs to win.
    pub votes_needed: usize,
    /// The voters in its latest configuration.
    pub voters: Vec<ServerId>,
    /// The leader that it knows.
    pub leader: Option<ServerId>,
    /// Its election timer, in the world's time. A leader and a learner have none. That of a paused server may be overdue.
    pub timer: Option<ElectionTimer>,
    /// The entries after its snapshot.
    pub log: Vec<LogEntryView>,
    /// The highest index that it knows to be committed. A crash resets it to the snapshot's.
    pub commit_index: u64,
    /// The last index that its snapshot replaces, or 0.
    pub snapshot_index: u64,
}

/// One log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntryView {
    /// Its index, from 1.
    pub index: u64,
    /// The term in which it was created.
    pub term: Epoch,
    /// What it does.
    pub kind: EntryKind,
    /// A short label: `no-op`, `config` or `notes.txt v2`.
    pub label: String,
}

impl Viewer<'_> {
    pub fn consensus_view(&self) -> Option<ConsensusView> {
        let representative = Some(self.representative_group()).filter(|group| self.cluster.elects_leader(*group));
        self.consensus_view_of(representative.or_else(|| self.cluster.catalogue.electing_groups().first().copied())?)
    }

    pub fn consensus_view_of(&self, group: GroupId) -> Option<ConsensusView> {
        let status = self.cluster.elects_leader(group).then(|| self.cluster.elected_status(group))?;
        let takes_part = |(id, server): &(ServerId, &Server)| {
            server.instance(group).is_some() || status.servers().any(|member| member == *id)
        };
        let servers = self.cluster.servers.iter().filter(takes_part);
        let servers = servers.map(|(id, server)| self.consensus_server_view(id, server, group)).collect();
        Some(ConsensusView { now: self.now, group, status, servers })
    }

    fn consensus_server_view(&self, id: ServerId, server: &Server, group: GroupId) -> ConsensusServerView {
        let instance = server.instance(group);
        let state = instance.and_then(Instance::consensus_state);
        let log = instance.and_then(Instance::consensus_log);
        let snapshot_index = log.map_or(0, |log| log.snapshot_end().index);
        let entries = (snapshot_index + 1..).map_while(|index| log?.entry(index));
        let local = server.clock.reading(self.now);
        let in_world_time =
            |at: Time| self.now + server.clock.real(at.since(local)) - server.clock.real(local.since(at));
        let timer = state.as_ref().and_then(|state| state.timer);
        ConsensusServerView {
            id,
            status: server.status(),
            role: state.as_ref().map(|state| state.role),
            term: self.cluster.epoch_of(id, group),
            voted_for: state.as_ref().map_or_else(|| instance?.vote_on_disk(), |state| state.voted_for),
            votes_needed: majority(log.map_or(0, |log| log.voters().len())),
            voters: log.map_or(&[][..], |log| log.voters()).iter().map(|voter| voter.server).collect(),
            leader: state.as_ref().and_then(|state| state.leader),
            timer: timer
                .map(|timer| ElectionTimer { set: in_world_time(timer.set), expires: in_world_time(timer.expires) }),
            log: entries.map(|entry| self.log_entry_view(entry)).collect(),
            commit_index: state.as_ref().map_or(snapshot_index, |state| state.commit_index),
            snapshot_index,
            votes: state.map_or_default(|state| state.votes),
        }
    }

    fn log_entry_view(&self, LogEntry { position, kind }: LogEntry) -> LogEntryView {
        let label = match kind {
            EntryKind::NoOp => "no-op".to_owned(),
            EntryKind::Configuration { .. } => "config".to_owned(),
            EntryKind::Update { file, version, .. } => format!("{} {version}", self.cluster.file_name(file)),
        };
        LogEntryView { index: position.index, term: position.epoch, kind, label }
    }
}
