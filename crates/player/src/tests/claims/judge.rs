//! Decides whether a claim is true.

use replicarium_engine::check::{self, Oracle as _};
use replicarium_engine::replication::{Describe as _, Epoch, Failover, Version, Wait};
use replicarium_engine::sim::{FileId, GroupId, NodeId, OperationId, ServerId};
use replicarium_engine::world::{Cargo, Event, EventKind, MessageKind, OperationKind, ServerStatus, World};
use replicarium_session::Session;
use replicarium_table::caption::StoryClaim;

use super::evidence::{Acknowledged, Log, distinct};
use super::runs::Design;

/// One moment of a run.
pub(super) struct Judge<'a> {
    pub(super) session: &'a Session,
    pub(super) world: World,
    pub(super) log: Log<'a>,
    /// How many of the events set up the cluster.
    pub(super) opening: usize,
    pub(super) design: Design,
    /// All claims of the caption.
    pub(super) claims: &'a [StoryClaim],
}

impl Judge<'_> {
    pub(super) fn holds(&self, claim: &StoryClaim) -> bool {
        let mut kinds = self.log.kinds();
        match *claim {
            StoryClaim::Members(count) => count == self.design.members,
            StoryClaim::QuorumSize { is_write, count } => count == if is_write { self.design.write } else { self.design.read },
            StoryClaim::Fencing(is_on) => is_on == self.design.is_fenced,
            StoryClaim::UnderWay(file) => self.changes(file).any(|operation| self.log.end_of(operation).is_none()),
            StoryClaim::Unacknowledged(file) => {
                let done = self.log.acknowledged(file);
                self.changes(file).any(|operation| done.iter().all(|write| write.operation != operation))
            }
            StoryClaim::Logged { server: id, file: name, version: number } => kinds.any(|kind| {
                matches!(*kind, EventKind::UpdateLogged { server, file, version, .. } if (server, file, version) == (id, name, number))
            }),
            StoryClaim::Sent { server, file, version, ref to } => to.iter().all(|to| {
                let update = ((*to).into(), MessageKind::Update, Some(file), Some(version));
                self.log.sent(server.into()).any(|(to, cargo)| (to, cargo.kind, cargo.file, cargo.version) == update)
            }),
            StoryClaim::Acks { server, file, version, count } => {
                let stored = self.stored_by(file, version);
                let acks = self.log.received(server.into()).filter(|(_, cargo)| cargo.kind == MessageKind::Ack);
                let senders = distinct(acks.map(|(from, _)| from));
                stored.contains(&server) && stored.iter().filter(|one| senders.contains(&(**one).into())).count() >= count
            }
            StoryClaim::OnMajority { file, version } => {
                let voters = self.world.group_of(file).and_then(|group| self.voters(group));
                voters.is_some_and(|voters| 2 * self.stored_by(file, version).len() > voters.len())
            }
            StoryClaim::WriteQuorum { file, version, ref servers } => self.is_write_quorum(file, version, servers),
            StoryClaim::Overlap(ref shared) => {
                let sets = self.claims.iter().filter_map(|claim| match claim {
                    StoryClaim::WriteQuorum { servers, .. } | StoryClaim::ReadQuorum { servers, .. } => Some(servers),
                    _ => None,
                });
                let [written, read] = sets.collect::<Vec<_>>()[..] else { return false };
                distinct(written.iter().filter(|server| read.contains(server)).copied()) == *shared
            }
            StoryClaim::ReadQuorum { read, .. }
            | StoryClaim::Found { read, .. }
            | StoryClaim::Siblings { read, .. }
            | StoryClaim::Missed { read, .. }
            | StoryClaim::Concurrent { read, .. } => self.holds_of_read(read, claim).unwrap_or(false),
            StoryClaim::Failure(operation, ref claim) => self.explains(operation, claim).unwrap_or(false),
            StoryClaim::Done { operation: id, version: number } => kinds.any(|kind| {
                matches!(*kind, EventKind::OperationDone { operation, version, .. } if (operation, version) == (id, number))
            }),
            StoryClaim::Pending(operation) => self.log.start_of(operation).is_some() && self.log.end_of(operation).is_none(),
            StoryClaim::NotElected { server, group } => {
                self.log.sent(server.into()).any(|(_, cargo)| cargo.kind == MessageKind::VoteRequest)
                    && self.log.leads_in(server, group).is_none()
            }
            StoryClaim::RefusedVote { voter, candidate } => {
                self.log.sent(voter.into()).any(|(to, cargo)| (to, cargo.kind) == (candidate.into(), MessageKind::VoteRefused))
            }
            StoryClaim::OfService { ref name, trouble } => self.world.service_trouble(name).map(|one| one.verdict) == trouble,
            StoryClaim::Running { server, is_up } => self.log.is_up(server) == is_up,
            _ => self.holds_of_leaders(claim).unwrap_or_else(|| self.holds_of_file(claim)),
        }
    }

    /// The writes and deletions of a file that have begun.
    fn changes(&self, id: FileId) -> impl Iterator<Item = OperationId> {
        self.log.kinds().filter_map(move |kind| match *kind {
            EventKind::OperationStarted { operation, kind, file, .. } if file == id && kind != OperationKind::Read => {
                Some(operation)
            }
            _ => None,
        })
    }

    /// The servers that have logged a version, or were sent all files at once.
    fn stored_by(&self, id: FileId, number: Version) -> Vec<ServerId> {
        let stored = |kind: &EventKind| match *kind {
            EventKind::UpdateLogged { server, file, version, .. }
            | EventKind::UpdateOnDisk { server, file, version, .. } => {
                ((file, version) == (id, number)).then_some(server)
            }
            EventKind::MessageReceived { to: NodeId::Server(server), cargo, .. } => {
                ((cargo.kind, cargo.file, cargo.version) == (MessageKind::Update, Some(id), Some(number)))
                    .then_some(server)
            }
            EventKind::FullCopyTaken { server, .. } => Some(server),
            _ => None,
        };
        let first = self
            .log
            .kinds()
            .position(|kind| !matches!(kind, EventKind::FullCopyTaken { .. }) && stored(kind).is_some());
        distinct(self.log.kinds().skip(first.unwrap_or(usize::MAX)).filter_map(stored))
    }

    /// Each but the coordinating server sent an ack for it.
    fn is_write_quorum(&self, file: FileId, version: Option<Version>, servers: &[ServerId]) -> bool {
        let is_ack = |cargo: Cargo| (cargo.kind, cargo.file, cargo.version) == (MessageKind::Ack, Some(file), version);
        let has_acked = |server: ServerId| self.log.sent(server.into()).any(|(_, cargo)| is_ack(cargo));
        let coordinates = |server: ServerId| {
            self.log.kinds().any(|kind| {
                matches!(*kind, EventKind::QuorumReached { server: one, file: name, version: number, is_write: true, .. }
                    if (one, name, number) == (server, file, version))
            })
        };
        servers.len() >= self.design.write && servers.iter().all(|server| has_acked(*server) || coordinates(*server))
    }

    fn holds_of_read(&self, read: OperationId, claim: &StoryClaim) -> Option<bool> {
        let (began, client, file) = self.log.start_of(read)?;
        let ended = self.log.end_of(read)?;
        let EventKind::OperationFound { version: found, .. } = self.log.0[ended].kind else { return None };
        let during = Log(&self.log.0[began..ended]);
        let done = self.log.acknowledged(file);
        Some(match *claim {
            StoryClaim::ReadQuorum { ref servers, .. } => {
                let has_answered = |server: &ServerId| {
                    during.sent((*server).into()).any(|(to, cargo)| {
                        cargo.kind == MessageKind::Answer && (to == client || cargo.file == Some(file))
                    })
                };
                servers.len() >= self.design.read && servers.iter().all(has_answered)
            }
            StoryClaim::Found { version, .. } => version == found,
            StoryClaim::Siblings { count, .. } => count == self.world.siblings(read).len(),
            StoryClaim::Missed { version, .. } => {
                let is_missed = |write: &&Acknowledged| write.version == version && write.ended < began;
                let mut missed = done.iter().filter(is_missed);
                // A number that was used again after a loss is the newer one.
                let is_reused = |after: usize| {
                    done.iter().any(|one| one.began > after && one.ended < began && Some(one.version) == found)
                };
                found < Some(version) && missed.any(|write| !is_reused(write.ended))
            }
            StoryClaim::Concurrent { version, .. } => {
                done.iter().rfind(|write| write.version == version).is_none_or(|write| write.ended > began)
            }
            _ => return None,
        })
    }

    /// The voters in the newest log of a group.
    fn voters(&self, group: GroupId) -> Option<Vec<ServerId>> {
        let logs = self.world.servers().filter_map(|server| self.world.consensus_log(server, group));
        let newest = logs.max_by_key(|log| log.last())?;
        Some(newest.voters().iter().map(|voter| voter.server).collect())
    }

    /// Whether a campaign began with no message before it at that instant.
    fn has_timed_out(&self, id: ServerId, term: Epoch) -> bool {
        let is_campaign = |kind: &EventKind| match kind {
            EventKind::BecameCandidate { server, epoch, .. } => (*server, *epoch) == (id, term),
            EventKind::Protocol { server, fact, .. } => {
                *server == id && fact.label() == format!("pre-vote for term {term}")
            }
            _ => false,
        };
        self.log.0.iter().filter(|event| is_campaign(&event.kind)).any(|campaign| {
            let cause = |event: &&Event| {
                self.log.0.iter().find(|cause| Some(cause.id) == event.cause && cause.at == campaign.at)
            };
            std::iter::successors(Some(campaign), cause)
                .all(|event| !matches!(event.kind, EventKind::MessageReceived { .. }))
        })
    }

    fn holds_of_leaders(&self, claim: &StoryClaim) -> Option<bool> {
        let mut kinds = self.log.kinds();
        Some(match *claim {
            StoryClaim::TookOver { server, group, epoch } => kinds.any(|kind| *kind == EventKind::BecamePrimary { server, group, epoch }),
            StoryClaim::ClaimsToLead { server, group } => self.log.leads_in(server, group).is_some(),
            StoryClaim::Leads { server, group: id, term } => {
                self.log.leads_in(server, id) == Some(term)
                    && !kinds.any(|kind| matches!(*kind, EventKind::BecamePrimary { group, epoch, .. } if group == id && epoch > term))
            }
            StoryClaim::TimedOut { server, term } => self.has_timed_out(server, term),
            StoryClaim::Transferred { from, to } => kinds.any(|kind| {
                matches!(kind, EventKind::Protocol { server, fact, .. } if *server == from && fact.label() == format!("transfers to {to}"))
            }),
            // Its own vote counts once it is on disk.
            StoryClaim::Votes { server, term, count, needed } => count < needed && count <= self.log.voters(server, term).len() + 1,
            StoryClaim::VotedFor { server, term, ref voters } => {
                voters.iter().all(|voter| self.log.voters(server, term).contains(&(*voter).into()))
            }
            StoryClaim::NoMajority { group, running, needed } => self.lacks_majority(self.log, group, (running, needed)),
            _ => return None,
        })
    }

    /// Holds if it does by the voters in any server's log. A voter that has lost its disk no longer counts.
    fn lacks_majority(&self, log: Log<'_>, group: GroupId, (running, needed): (usize, usize)) -> bool {
        let founders: Vec<ServerId> = (1..=self.design.servers).map(ServerId).collect();
        let logs = self.world.servers().filter_map(|server| self.world.consensus_log(server, group));
        let logged = logs.map(|log| log.voters().iter().map(|voter| voter.server).collect());
        running < needed
            && logged.chain([founders]).any(|voters: Vec<ServerId>| {
                let up = || voters.iter().filter(|voter| log.is_up(**voter));
                let kept = up().filter(|voter| !has_lost_disk(log, **voter)).count();
                needed == voters.len() / 2 + 1 && (kept..=up().count()).contains(&running)
            })
    }

    /// Whether a claim was true when an operation failed.
    fn explains(&self, operation: OperationId, claim: &check::Claim) -> Option<bool> {
        let (began, client, file) = self.log.start_of(operation)?;
        let ended = self.log.end_of(operation)?;
        let then = Log(&self.log.0[..ended]);
        let during = Log(&self.log.0[began..ended]);
        let group = self.world.group_of(file)?;
        let requests = during.requests(client, file);
        let requests_to =
            |server: ServerId| requests.iter().filter(|(to, has_arrived)| *to == server.into() && *has_arrived).count();
        let sent_to = |server: ServerId| requests.iter().filter(|(to, _)| *to == server.into()).count();
        // A caption may report a failure after its cause has been repaired.
        let world = || {
            let mut past = self.session.clone();
            let at = self.log.0[ended].at;
            if at < past.now() {
                past.seek(at);
            }
            past.copy_of_world()
        };
        let coordinator = || {
            then.kinds().rev().find(|kind| {
                matches!(kind, EventKind::CoordinatorCrashed { .. } | EventKind::CoordinatorRestarted { .. })
            })
        };
        Some(match *claim {
            check::Claim::Stopped { server, is_paused } => {
                !then.is_up(server) && (then.status(server) == ServerStatus::Paused) == is_paused
            }
            check::Claim::DiskFull(full) => {
                world().view().servers.iter().any(|server| server.id == full && server.disk.full)
            }
            check::Claim::DiskStalled(stalled) => {
                world().view().servers.iter().any(|server| server.id == stalled && server.disk.is_stalled())
            }
            check::Claim::InSyncNeeded(count) => count == self.design.min_in_sync,
            check::Claim::Cut(first, second) => world().is_cut(first, second),
            check::Claim::CutFromCoordinator(client) => {
                let world = world();
                world
                    .view()
                    .coordinator
                    .nodes
                    .iter()
                    .all(|node| !node.is_up || world.is_cut(client, NodeId::Coordinator(node.id)))
            }
            check::Claim::CoordinatorDown => matches!(coordinator(), Some(EventKind::CoordinatorCrashed { .. })),
            check::Claim::Received(server) | check::Claim::Waited { server, wait: Wait::Rule(_) } => {
                requests_to(server) > 0
            }
            check::Claim::Answered(server) => during.sent(server.into()).any(|(to, _)| to == client),
            check::Claim::NotDelivered { client: sender, server } => {
                let is_removed = then.kinds().any(|kind| *kind == EventKind::ServerRemoved { server });
                sender == client && (sent_to(server) > requests_to(server) || is_removed)
            }
            check::Claim::NothingSent(sender) => {
                sender == client && (requests.is_empty() || then.has_overlapping(operation, began, client))
            }
            check::Claim::Waited { server, wait: Wait::Replies { has, needed, .. } } => {
                requests_to(server) > 0 && has < needed
            }
            check::Claim::Voters { needed, running } => self.lacks_majority(then, group, (running, needed)),
            check::Claim::VotersLost => {
                let has_dropped = |server| then.kinds().any(|kind| *kind == EventKind::GroupDropped { server, group });
                let servers = (1..=self.design.servers + 3).map(ServerId);
                let lost = servers.filter(|server| has_lost_disk(then, *server) || has_dropped(*server)).count();
                self.voters(group).is_none_or(|voters| lost > 0 && 2 * lost >= voters.len())
            }
            check::Claim::NoLeader => {
                let newest = then.kinds().filter_map(|kind| epoch_begun(kind, group)).max();
                self.world.servers().all(|server| then.leads_in(server, group).is_none_or(|epoch| Some(epoch) < newest))
            }
            check::Claim::Undetected => {
                self.world.servers().any(|server| !then.is_up(server) && !is_suspected(then, server))
            }
            check::Claim::FailoverIsManual => {
                self.world.policy().failover == Failover::Manual
                    && self.world.servers().any(|server| !then.is_up(server))
            }
            check::Claim::WaitsForOperator => {
                then.kinds().any(|kind| matches!(kind, EventKind::WaitsForOperator { .. }))
            }
            check::Claim::Obstacle(check::Obstacle::NoQuorum(leader)) => {
                let voters = self.voters(group)?;
                let is_reached = |voter: &&ServerId| {
                    then.is_up(**voter)
                        && !has_lost_disk(then, **voter)
                        && !self.world.is_cut(leader.into(), (**voter).into())
                };
                2 * voters.iter().filter(is_reached).count() <= voters.len()
            }
            _ => panic!("there is no check for {claim:?}"),
        })
    }
}

fn epoch_begun(kind: &EventKind, id: GroupId) -> Option<Epoch> {
    match *kind {
        EventKind::BecamePrimary { group, epoch, .. }
        | EventKind::BecameCandidate { group, epoch, .. }
        | EventKind::ElectionStarted { group, epoch, .. } => (group == id).then_some(epoch),
        _ => None,
    }
}

fn has_lost_disk(log: Log<'_>, id: ServerId) -> bool {
    log.kinds().any(|kind| {
        matches!(*kind, EventKind::ServerKilled { server } | EventKind::DiskWiped { server } | EventKind::ServerRemoved { server } if server == id)
    })
}

fn is_suspected(log: Log<'_>, id: ServerId) -> bool {
    let change = |kind: &EventKind| match *kind {
        EventKind::Suspected { server } if server == id => Some(true),
        EventKind::HeardAgain { server } if server == id => Some(false),
        EventKind::CoordinatorRestarted { .. } => Some(false),
        _ => None,
    };
    log.kinds().rev().find_map(change).unwrap_or(false)
}
