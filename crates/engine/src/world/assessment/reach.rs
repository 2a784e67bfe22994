//! Follows the path of a read through the network and the clients' knowledge, without sending one.
//!
//! A slow or lossy link counts as working, unless it loses every message.

use super::Assessor;
use super::evidence::Reach;
use crate::check::{CopyHealth, Obstacle};
use crate::client::Client;
use crate::replication::{Coordinator, Copy, Epoch, GroupStatus, Instance};
use crate::sim::{ClientId, FileId, GroupId, NodeId, ServerId};
use crate::world::cluster::leaders::Votes;
use crate::world::command::Placement;

/// Which servers of a group clients can read from. It is the same for all files of the group.
#[derive(Debug)]
pub(crate) struct ReadPaths {
    /// The server that is meant to answer reads, or why no client gets its answer.
    regular: Result<ServerId, Obstacle>,
    /// The other primaries or tails that some client still asks, each with the server that answers for it.
    former: Vec<(ServerId, ServerId)>,
    /// The members that answer any client and that some client can reach.
    any_member: Vec<ServerId>,
    /// The voters, if the group decides by majority.
    pub votes: Option<Votes>,
    /// Whether one more failure can leave too few connected voters for a majority.
    pub lacks_spare_voter: bool,
    /// The running servers that some client can reach.
    pub in_reach: Vec<ServerId>,
}

impl ReadPaths {
    pub(super) fn former_readers(&self) -> impl Iterator<Item = ServerId> {
        self.former.iter().map(|(_, reader)| *reader)
    }
}

impl Assessor<'_> {
    /// The read paths of a group, given the servers with an instance of it and its current primary.
    pub(super) fn read_paths(&self, group: GroupId, instances: &[ServerId], primary: Option<ServerId>) -> ReadPaths {
        let running = || instances.iter().copied().filter(|server| self.cluster.servers.is_up(*server));
        let in_reach = instances.iter().copied().filter(|server| self.cluster.is_reachable(*server)).collect();
        if !self.cluster.description(group).has_leader() {
            let obstacle = if running().next().is_some() { Obstacle::MembersCut } else { Obstacle::NoServer };
            // A wiped server has no instance until the next request, which it answers.
            let wiped = || match self.cluster.catalogue.members(group) {
                [only] => Some(*only).filter(|only| self.cluster.is_reachable(*only)),
                _ => None,
            };
            let regular = running().find(|server| self.cluster.has_client(*server)).or_else(wiped).ok_or(obstacle);
            return ReadPaths {
                regular,
                former: Vec::new(),
                any_member: Vec::new(),
                votes: None,
                lacks_spare_voter: false,
                in_reach,
            };
        }
        let path = |server| Some((server, self.read_path(group, server).ok()?));
        let answers_anyone = |server: &ServerId| {
            self.cluster.servers.instance(*server, group).is_some_and(Instance::answers_anyone)
                && self.cluster.clients.iter().any(|client| self.finds_member(client, group, *server))
        };
        let named = primary.map(|primary| self.cluster.reader(group).unwrap_or(primary));
        ReadPaths {
            regular: named.map_or(Err(Obstacle::NoServer), |named| self.read_path(group, named)),
            former: running().filter(|server| Some(*server) != named).filter_map(path).collect(),
            any_member: running().filter(answers_anyone).collect(),
            votes: self.cluster.votes(group),
            lacks_spare_voter: !self.has_spare_voter(group),
            in_reach,
        }
    }

    /// Whether some voter still reaches a majority after the failure of any other.
    fn has_spare_voter(&self, group: GroupId) -> bool {
        let Some(GroupStatus { mut members, quorum: Some(quorum), .. }) = self.cluster.group_status(group) else {
            return true;
        };
        members.retain(|voter| self.cluster.can_store(*voter));
        let reached = |candidate: ServerId| {
            members.iter().filter(move |voter| {
                **voter == candidate || self.cluster.can_communicate(candidate.into(), (**voter).into())
            })
        };
        // This answers for a healthy group without trying each failure.
        if members.iter().filter(|voter| reached(**voter).count() > quorum).nth(1).is_some() {
            return true;
        }
        members.len() > quorum
            && members.iter().all(|failed| {
                let mut others = members.iter().filter(|voter| *voter != failed);
                others.any(|candidate| reached(*candidate).filter(|voter| *voter != failed).count() >= quorum)
            })
    }

    /// Whether a server leads, and a majority would answer its heartbeats.
    pub(super) fn reaches_majority(&self, leader: ServerId, group: GroupId) -> bool {
        let (supporters, quorum) = self.cluster.supporters(leader, group);
        let answers = |server: &&ServerId| {
            **server == leader
                || (self.cluster.servers.is_up(**server)
                    && !self.waits_for_stalled_disk(**server, group)
                    && self.cluster.can_communicate(leader.into(), (**server).into()))
        };
        self.cluster.claims_to_lead(leader, group) && supporters.iter().filter(answers).count() >= quorum
    }

    /// A follower replies only after its earlier writes are on disk.
    pub(super) fn waits_for_stalled_disk(&self, id: ServerId, group: GroupId) -> bool {
        self.cluster.servers.get(id).is_some_and(|server| {
            server.disk_condition().is_stalled() && server.instance(group).is_some_and(Instance::has_unsynced)
        })
    }

    /// Whether any client can read a file.
    pub(super) fn reach(&self, file: FileId, group: GroupId, primary: Option<ServerId>, paths: &ReadPaths) -> Reach {
        let has_it = |server| self.requests.has_acknowledged(file, self.cluster.copy_in_memory(server, group, file));
        let is_expected = || !self.history.frontier(file).is_empty() && primary.is_some_and(has_it);
        let obstacle = match paths.regular {
            Ok(reader) if (!has_it(reader) && is_expected()) || self.holds_back(reader, group, file) => {
                Obstacle::NotReady(reader)
            }
            Ok(reader) if self.refuses_as_corrupt(reader, group, file) => Obstacle::Corrupt(reader),
            Ok(_) => return Reach::Served,
            Err(obstacle) => match (obstacle, self.cluster.catalogue.entry(file).and_then(|entry| entry.placement)) {
                (Obstacle::MembersCut, Some(Placement::OneServer(only))) => Obstacle::Cut(only),
                _ => obstacle,
            },
        };
        let serves =
            |reader| self.shows_acknowledged(reader, group, file) && !self.refuses_as_corrupt(reader, group, file);
        let former = paths.former.iter().find(|(_, reader)| serves(*reader));
        match former {
            None => Reach::Blocked(obstacle),
            Some((server, _)) if !self.cluster.reads_at_tail(group) => Reach::FormerPrimary(*server),
            Some((server, _)) if self.cluster.reader(group) == Some(*server) => Reach::TailAlone(*server),
            // The head forwards reads to the present tail.
            Some((server, reader)) if primary == Some(*server) && self.cluster.reader(group) == Some(*reader) => {
                Reach::Served
            }
            Some((server, _)) => Reach::FormerTail(*server),
        }
    }

    /// The members from which a client that asks any member gets what was acknowledged.
    pub(super) fn member_readers(&self, file: FileId, group: GroupId, paths: &ReadPaths) -> Vec<ServerId> {
        let serves = |server: &ServerId| {
            let server = *server;
            match self.cluster.servers.instance(server, group).and_then(|instance| instance.consults(file)) {
                None => self.shows_acknowledged(server, group, file) && !self.refuses_as_corrupt(server, group, file),
                Some(other) => {
                    self.cluster.servers.is_up(other)
                        && self.cluster.can_communicate(server.into(), other.into())
                        && self.shows_acknowledged(other, group, file)
                        && self.requests.health(file, self.cluster.copy_in_memory(server, group, file))
                            == CopyHealth::Fresh
                }
            }
        };
        paths.any_member.iter().copied().filter(serves).collect()
    }

    /// Whether a server can answer a read at once with the last acknowledged change.
    fn shows_acknowledged(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let shown = self.cluster.copy_shown(server, group, file);
        let is_deleted = shown.map(|copy| copy.content.is_none());
        self.requests.has_acknowledged(file, shown)
            && is_deleted == self.history.last_acknowledged(file).map(|last| last.deletes)
            && !self.holds_back(server, group, file)
    }

    fn holds_back(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        // A tail answers once its newest update is on its disk.
        let is_unsynced = || {
            self.cluster.copy_in_memory(server, group, file).map(Copy::revision)
                != self.cluster.copy_on_disk(server, group, file).map(Copy::revision)
        };
        self.cluster.servers.instance(server, group).is_some_and(|instance| instance.holds_back(file))
            || (self.waits_for_stalled_disk(server, group) && self.cluster.reads_at_tail(group) && is_unsynced())
    }

    /// The server that answers the reads of clients that believe this server to be the primary or the tail.
    fn read_path(&self, group: GroupId, primary: ServerId) -> Result<ServerId, Obstacle> {
        let reader = self.reader_for(group, primary)?;
        let mut connected =
            self.cluster.clients.iter().filter(|client| self.is_connected(client, primary, reader)).peekable();
        if connected.peek().is_none() {
            let cut_off = [primary, reader].into_iter().find(|server| !self.cluster.has_client(*server));
            return Err(cut_off.map_or(Obstacle::NotReady(primary), Obstacle::Cut));
        }
        let is_asked = connected.any(|client| self.asks(client, group, primary));
        let unknown = if self.cluster.reads_at_tail(group) { Obstacle::UnknownTail } else { Obstacle::Unknown };
        if is_asked { Ok(reader) } else { Err(unknown(primary)) }
    }

    /// The server that answers a read that is sent to this server as the primary, or as the tail.
    fn reader_for(&self, group: GroupId, primary: ServerId) -> Result<ServerId, Obstacle> {
        if !self.cluster.servers.is_up(primary) {
            return Err(Obstacle::ReaderDown(primary));
        }
        if self.answers_reads_in(primary, group).is_none() {
            if self.cluster.is_appointed(group) {
                return Err(Obstacle::NotReady(primary));
            }
            if !self.reaches_majority(primary, group) {
                return Err(Obstacle::NoQuorum(primary));
            }
        }
        let epoch =
            |server| self.cluster.servers.instance(server, group).and_then(Instance::rank).map(|rank| rank.epoch);
        match self.cluster.servers.instance(primary, group).and_then(Instance::reader) {
            None => Ok(primary),
            Some(reader) if !self.cluster.servers.is_up(reader) => Err(Obstacle::ReaderDown(reader)),
            Some(reader) if !self.cluster.delivers(primary.into(), reader.into()) => {
                Err(Obstacle::ReaderCut { primary, reader })
            }
            Some(reader) if epoch(reader) > epoch(primary) => Err(Obstacle::NotReady(reader)),
            Some(reader) => Ok(reader),
        }
    }

    /// Whether a client's read gets to the primary, and the reader's answer gets back.
    fn is_connected(&self, client: &Client, primary: ServerId, reader: ServerId) -> bool {
        let client = NodeId::Client(client.id());
        self.cluster.delivers(client, primary.into()) && self.cluster.delivers(reader.into(), client)
    }

    /// Whether a client sends its reads to this server. It keeps the one that it knows for as long as that answers,
    /// and asks the coordinator otherwise.
    fn asks(&self, client: &Client, group: GroupId, primary: ServerId) -> bool {
        let answers = |known: &ServerId| {
            self.reader_for(group, *known).is_ok_and(|reader| self.is_connected(client, *known, reader))
        };
        if let Some(known) = client.taken_for_reader(group).filter(answers) {
            return known == primary;
        }
        // Without a coordinator a client tries the members in turn.
        !self.cluster.is_appointed(group)
            || self.coordinators_of(client).any(|node| node.reader(group) == Some(primary))
    }

    /// Whether some client knows where this primary's group answers reads, or can look that up.
    pub fn is_asked_by_a_client(&self, group: GroupId, primary: ServerId) -> bool {
        let servers = [primary, self.cluster.reader(group).unwrap_or(primary)];
        self.cluster.clients.iter().any(|client| servers.iter().any(|server| self.asks(client, group, *server)))
    }

    pub fn lacks_route_of(&self, client: ClientId, other: ClientId) -> bool {
        let Some((client, other)) = self.cluster.clients.get(client).zip(self.cluster.clients.get(other)) else {
            return false;
        };
        self.history.files().filter_map(|file| self.cluster.catalogue.group(file)).any(|group| {
            let known = other.taken_for_reader(group);
            known.is_some_and(|server| self.asks(other, group, server) && !self.asks(client, group, server))
        })
    }

    /// Whether a client that asks any member of a group can get an answer from this one.
    fn finds_member(&self, client: &Client, group: GroupId, member: ServerId) -> bool {
        let lists = |node: &Coordinator| node.membership(group).is_some_and(|named| named.in_sync.contains(&member));
        self.cluster.can_communicate(NodeId::Client(client.id()), member.into())
            && (client.knows_member(group, member) || self.coordinators_of(client).any(lists))
    }

    /// The nodes of the coordinator that answer a client.
    fn coordinators_of(&self, client: &Client) -> impl Iterator<Item = &Coordinator> {
        let client = NodeId::Client(client.id());
        let nodes = self
            .cluster
            .coordinators
            .running()
            .filter(move |node| self.cluster.can_communicate(client, NodeId::Coordinator(*node)));
        nodes.filter_map(|node| self.cluster.coordinators.get(node))
    }

    /// Whether a server's copy fails its checksum, and no member that it can reach has the same write intact.
    fn refuses_as_corrupt(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let latest = self.cluster.copy_in_memory(server, group, file);
        let copy = self.cluster.copy_shown(server, group, file).or(latest);
        if self.requests.health(file, copy) != CopyHealth::Corrupt || !self.cluster.policy().checksums {
            return false;
        }
        // Only the latest copy is ever repaired.
        if copy.map(|copy| copy.write) != latest.map(|copy| copy.write) {
            return true;
        }
        if !self.cluster.is_appointed(group) && self.has_only_in_log(server, group, file) {
            return false;
        }
        let can_repair = |member: &ServerId| {
            let other = self.cluster.copy_in_memory(*member, group, file);
            other.map(|other| other.write) == copy.map(|copy| copy.write)
                && self.requests.health(file, other) != CopyHealth::Corrupt
                && self.cluster.servers.is_up(*member)
                && self.cluster.can_communicate(server.into(), (*member).into())
        };
        !self.cluster.group_status(group).is_some_and(|status| status.servers().any(|member| can_repair(&member)))
    }

    pub fn answers_reads_in(&self, server: ServerId, group: GroupId) -> Option<Epoch> {
        let clock = self.cluster.servers.get(server)?.clock.reading(self.now);
        let instance = self.cluster.servers.instance(server, group).filter(|instance| instance.answers_reads(clock))?;
        Some(instance.rank()?.epoch)
    }
}
