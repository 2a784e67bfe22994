//! Checks a claim against the disks, the links and the events.

use replicarium_engine::check::{Claim, CopyHealth, Obstacle, Oracle as _};
use replicarium_engine::replication::{AfterRestart, Copy, Describe as _, Failover, Wait};
use replicarium_engine::sim::{FileId, GroupId, NodeId, OperationId, ServerId};
use replicarium_engine::world::{Command, Event, EventKind, MAIN_GROUP, MessageKind, Role, ServerStatus, World};
use replicarium_session::{Session, Subject};

use super::experiments;

/// One file at one moment of a run.
#[derive(Clone)]
pub struct Truth<'a> {
    /// The run up to this moment, or further.
    pub session: &'a Session,
    pub world: World,
    pub file: FileId,
    /// The failed operation that a diagnosis is about, or the write that *why* follows.
    pub operation: Option<OperationId>,
}

impl<'a> Truth<'a> {
    pub fn new(session: &'a Session, world: World, file: FileId) -> Self {
        Self { session, world, file, operation: None }
    }

    pub fn confirms(&self, claim: &Claim) -> bool {
        self.judge_sites(claim)
            .or_else(|| self.judge_caveats(claim))
            .or_else(|| self.judge_disks(claim))
            .or_else(|| self.judge_cluster(claim))
            .or_else(|| self.judge_operation(claim))
            .or_else(|| self.judge_history(claim))
            .unwrap_or_else(|| panic!("{claim:?} has no check"))
    }

    fn judge_sites(&self, claim: &Claim) -> Option<bool> {
        let world = &self.world;
        let in_reach = |site: &ServerId| {
            world.is_up(*site) && world.clients().any(|client| self.is_linked(NodeId::Client(client), *site))
        };
        Some(match claim {
            Claim::Differ(difference) => {
                let [one, other] = difference.sites;
                world.is_up(one)
                    && world.is_up(other)
                    && self.contents(one) != self.contents(other)
                    && (!difference.has_same_updates || self.has_broken_delivery())
            }
            // A read of a part of the concurrent writes is not enough.
            Claim::Unreadable if self.has_sites() => {
                !self.are_whole_on(&world.servers().filter(in_reach).collect::<Vec<_>>(), 1)
            }
            _ => return None,
        })
    }

    fn judge_caveats(&self, claim: &Claim) -> Option<bool> {
        Some(match claim {
            Claim::Unacknowledged { servers, version } => {
                let is_it = |copy: &Copy| copy.version == *version && !self.is_acknowledged(copy);
                servers.iter().all(|server| self.on_disk(*server).iter().any(is_it))
            }
            Claim::ResumesEmpty(primary) => {
                self.world.policy().after_restart == AfterRestart::AlwaysResume
                    && self.world.group_status(self.group()).is_some_and(|status| status.leader == Some(*primary))
            }
            _ => return None,
        })
    }

    fn judge_disks(&self, claim: &Claim) -> Option<bool> {
        let all = |servers: &[ServerId], is_so: &dyn Fn(ServerId) -> bool| {
            !servers.is_empty() && servers.iter().all(|server| is_so(*server))
        };
        let has = |server| self.may_have(&self.recoverable(server)) || self.may_have(&self.in_memory(server));
        let shards = || self.world.servers().filter(|server| self.may_have(&self.recoverable(*server))).count();
        Some(match claim {
            Claim::Acknowledged { version, writes } => {
                self.was_acknowledged(*version) && *writes == self.world.frontier(self.file).len()
            }
            Claim::Holders(servers) => all(servers, &has),
            Claim::OnlyHolders(servers) => {
                all(servers, &has)
                    && self.world.servers().all(|other| servers.contains(&other) || !self.has_exactly(other))
            }
            Claim::InMemory(servers) => {
                all(servers, &|server| self.may_have(&self.in_memory(server)) && !self.has_exactly(server))
            }
            Claim::StoppedHolders { servers, paused } => {
                let is_paused = |server: &&ServerId| self.status(**server) == Some(ServerStatus::Paused);
                all(servers, &|server| has(server) && !self.world.is_up(server))
                    && servers.iter().filter(is_paused).count() == *paused
            }
            Claim::Copies { servers, health: CopyHealth::Corrupt } => {
                all(servers, &|server| self.on_disk(server).iter().chain(&self.in_memory(server)).any(Copy::is_corrupt))
            }
            Claim::Copies { servers, .. } => {
                let committed = |server| self.world.held_on_disk(server, self.group(), self.file).committed();
                let is_fresh =
                    |server| self.has_all(server) && committed(server).iter().any(|copy| self.is_acknowledged(copy));
                all(servers, &|server| !self.on_disk(server).is_empty() && !is_fresh(server))
            }
            Claim::Lacks(server) => !self.in_memory(*server).iter().any(|copy| self.is_acknowledged(copy)),
            Claim::Has { server, version } => {
                self.on_disk(*server).iter().chain(&self.in_memory(*server)).any(|copy| copy.version == *version)
            }
            Claim::Shards { left, all } => {
                let exact = self.world.servers().filter(|server| self.has_exactly(*server)).count();
                (exact..=shards()).contains(left)
                    && Some(*all)
                        == self
                            .setting("data_shards")
                            .zip(self.setting("parity_shards"))
                            .map(|(data, parity)| data + parity)
            }
            Claim::InSyncNeeded(needed) => Some(*needed) == self.setting("min_in_sync"),
            Claim::ShardsNeeded(needed) => Some(*needed) == self.setting("data_shards"),
            Claim::InTransit(servers) => {
                !self.is_on_disks()
                    && all(servers, &|server| {
                        matches!(self.status(server), Some(ServerStatus::Up | ServerStatus::Paused))
                    })
            }
            Claim::InLog(servers) => {
                all(servers, &|server| self.on_disk(server).iter().any(Copy::is_corrupt) && self.has_in_log(server))
            }
            Claim::Unsynced(servers) => {
                // A server that is down has lost what it could lose.
                let is_lost = |server| !self.after(Command::Crash { server }).has_exactly(server);
                all(servers, &|server| has(server) && (is_lost(server) || !self.world.is_up(server)))
            }
            Claim::InOlderCluster(servers) => {
                let forced = self.events().rev().find_map(|event| match event.kind {
                    EventKind::ConfigurationForced { server, .. } => Some(server),
                    _ => None,
                });
                all(servers, &|server| {
                    (has(server) || self.has_in_log(server)) && forced.is_some_and(|forced| forced != server)
                })
            }
            Claim::Restorable { backup, to, version } => {
                let restore = Command::Restore { backup: Some(backup.clone()), to: *to };
                self.confirms(&Claim::Written(*version)) && self.world.clone().apply(restore).is_ok()
            }
            Claim::NotRestorable => self.world.backups().iter().all(|backup| {
                let restore = Command::Restore { backup: Some(backup.settings.name.clone()), to: None };
                backup.files.iter().all(|(file, ..)| *file != self.file) || self.world.clone().apply(restore).is_err()
            }),

            Claim::Diverged(servers) => all(servers, &|server| experiments::misses_new_writes(self, server)),
            Claim::Gone => !self.is_on_disks() && !self.world.servers().any(|server| self.has_in_log(server)),
            Claim::Lost => {
                let (_, reason) = self.world.ledger_reason(self.file);
                let is_loss = |claim: &&Claim| {
                    matches!(claim, Claim::Gone | Claim::Replaced(_) | Claim::Outranked { .. } | Claim::Lacks(_))
                        || matches!(claim, Claim::Has { .. }) && self.world.ledger_row(self.file).is_deletion
                };
                let is_undoing =
                    |event: &Event| matches!(event.kind, EventKind::RestoreFinished { lost_writes: 1.., .. });
                let is_undone = self.world.lost_write(self.file).is_some_and(|lost| lost.by_restore)
                    && self.session.events().incidents().iter().any(is_undoing);
                is_undone || reason.claims().filter(is_loss).any(|claim| self.confirms(claim))
            }
            Claim::NotLost => {
                self.may_be_whole()
                    || self.world.ledger_reason(self.file).1.claims().any(|claim| matches!(claim, Claim::InTransit(_)))
            }
            Claim::SurvivesOneLoss => {
                self.world.servers().all(|server| self.after(Command::Kill { server }).may_be_whole())
            }
            Claim::CouldLose => self.world.servers().any(|server| !self.after(Command::Kill { server }).is_on_disks()),
            _ => return None,
        })
    }

    /// A server that is not ready only delays a read.
    fn is_unreadable(&self) -> bool {
        let is_delay = |claim: &&Claim| matches!(claim, Claim::Obstacle(Obstacle::NotReady(_)));
        let (_, reason) = self.world.ledger_reason(self.file);
        experiments::cannot_read_intact(self) || reason.claims().filter(is_delay).any(|claim| self.confirms(claim))
    }

    fn judge_cluster(&self, claim: &Claim) -> Option<bool> {
        let world = &self.world;
        let status = world.group_status(self.group());
        let voters = || status.iter().flat_map(|status| status.members.clone());
        let nodes = || world.view().coordinator.nodes;
        let in_reach = |server: ServerId| {
            world.is_up(server) && world.clients().any(|client| self.is_linked(NodeId::Client(client), server))
        };
        Some(match claim {
            Claim::ReadNeeds(needed) => Some(*needed) == self.setting("read_quorum").or(self.setting("data_shards")),
            Claim::ReadReaches(count) => {
                // A shard of a later write counts only if that write can be read.
                let [least, most] = [true, false].map(|is_exact| self.most_reached(&in_reach, is_exact));
                (least..=most).contains(count)
                    || (*count <= most
                        && self
                            .world
                            .servers()
                            .any(|server| self.may_have(&self.recoverable(server)) && !self.has_exactly(server)))
            }
            Claim::Readers(servers) => {
                !servers.is_empty() && servers.iter().all(|server| in_reach(*server)) && experiments::can_read(self)
            }
            Claim::OnlyInReach(only) => {
                in_reach(*only)
                    && world.servers().all(|other| other == *only || !in_reach(other) || !self.has_exactly(other))
            }
            Claim::Obstacle(Obstacle::Cut(server)) => !in_reach(*server),
            Claim::Obstacle(Obstacle::ReaderDown(server)) => !world.is_up(*server),
            Claim::Obstacle(Obstacle::NoQuorum(leader)) => {
                let follows = |voter: &ServerId| {
                    world.is_up(*voter)
                        && (voter == leader || self.is_linked((*leader).into(), *voter))
                        && self.term(*voter) <= self.term(*leader)
                };
                voters().filter(follows).count() < status.as_ref().and_then(|status| status.quorum).unwrap_or(0)
            }
            Claim::Obstacle(Obstacle::NotReady(server)) => {
                experiments::cannot_read(self) || experiments::is_not_served_at_once(self, *server)
            }
            Claim::Obstacle(_) => experiments::cannot_read(self),
            Claim::Unreadable => self.is_unreadable(),
            Claim::SurvivesOneFailure => {
                world.servers().all(|server| experiments::gets_answer(&self.after(Command::Crash { server })))
            }
            Claim::CouldBlock => world
                .servers()
                .filter(|server| world.is_up(*server))
                .any(|server| experiments::is_blocked(&self.after(Command::Crash { server }))),
            Claim::Stopped { server, is_paused } => {
                !world.is_up(*server) && (self.status(*server) == Some(ServerStatus::Paused)) == *is_paused
            }
            Claim::DiskFull(full) => world.view().servers.iter().any(|server| server.id == *full && server.disk.full),
            Claim::DiskStalled(stalled) => {
                world.view().servers.iter().any(|server| server.id == *stalled && server.disk.is_stalled())
            }
            Claim::Cut(first, second) => world.is_cut(*first, *second),
            Claim::NoLeader => !has_newest_leader(world, self.group()) || world.is_electing(self.group()),
            Claim::Voters { needed, running } => {
                status.as_ref().and_then(|status| status.quorum) == Some(*needed)
                    && voters().filter(|voter| world.is_up(*voter)).count() == *running
            }
            Claim::VotersLost => experiments::stays_without_leader(self),
            Claim::CoordinatorDown => 2 * nodes().iter().filter(|node| node.is_up).count() <= nodes().len(),
            Claim::CutFromCoordinator(client) => {
                nodes().iter().all(|node| !node.is_up || world.is_cut(*client, NodeId::Coordinator(node.id)))
            }
            Claim::Undetected => {
                world.view().servers.iter().any(|server| {
                    Some(server.id) == status.as_ref().and_then(|status| status.leader) && !server.suspected
                })
            }
            Claim::SteppedDown(leader) => {
                let serves = |event: Event| match event.kind {
                    EventKind::Protocol { server, fact, .. } if server == *leader => fact.serves_clients(),
                    _ => None,
                };
                world.is_up(*leader) && self.events().rev().find_map(serves) == Some(false)
            }
            Claim::FailoverIsManual => {
                let leader = status.as_ref().and_then(|status| status.leader);
                world.policy().failover == Failover::Manual && leader.is_some_and(|leader| !world.is_up(leader))
            }
            Claim::WaitsForOperator => {
                let is_decision = |event: &Event| {
                    matches!(event.kind, EventKind::WaitsForOperator { .. } | EventKind::Promoted { .. })
                };
                self.events()
                    .rfind(is_decision)
                    .is_some_and(|event| matches!(event.kind, EventKind::WaitsForOperator { .. }))
            }
            _ => return None,
        })
    }

    fn judge_operation(&self, claim: &Claim) -> Option<bool> {
        let started =
            self.operation.and_then(|operation| self.session.events().about(Subject::Operation(operation)).next());
        let during = || self.events().filter(|event| started.as_ref().is_some_and(|started| event.id > started.id));
        let client = started.as_ref().and_then(|event| {
            if let EventKind::OperationStarted { client, .. } = event.kind { Some(client) } else { None }
        });
        let requests = |is_received: bool, server: Option<ServerId>| {
            let is_it = |event: &Event| {
                match event.kind {
                    EventKind::MessageSent { from, to: NodeId::Server(to), cargo, .. } if !is_received => {
                        Some((from, to, cargo))
                    }
                    EventKind::MessageReceived { from, to: NodeId::Server(to), cargo, .. } if is_received => {
                        Some((from, to, cargo))
                    }
                    _ => None,
                }
                .is_some_and(|(from, to, cargo)| {
                    Some(from) == client && server.is_none_or(|server| server == to) && cargo.file == Some(self.file)
                })
            };
            during().filter(is_it).count()
        };
        // Messages don't name their operation, so a request can only be ruled out if the client had no other for the file.
        let is_alone = || {
            let view = self.world.view();
            let overlaps = |other: &&replicarium_engine::world::OperationView| {
                other.file == self.file
                    && started.as_ref().is_some_and(|started| other.ended.is_none_or(|ended| ended >= started.at))
            };
            view.operations.iter().filter(overlaps).count() == 1
        };
        Some(match claim {
            Claim::NothingSent(of) => Some(*of) == client && (requests(false, None) == 0 || !is_alone()),
            Claim::NotDelivered { server, .. } => {
                let sent = requests(false, Some(*server));
                sent > 0 && (requests(true, Some(*server)) < sent || !is_alone() || self.has_duplicates())
            }
            Claim::Answered(server) => during().any(|event| matches!(event.kind, EventKind::MessageSent { from, to, .. } if from == (*server).into() && Some(to) == client)),
            // Without a failed operation, it is about any read.
            Claim::Waited { wait: Wait::Rule(_), server } if self.operation.is_none_or(|operation| self.world.failure(operation).is_none()) => self.world.is_up(*server) && experiments::is_not_served_at_once(self, *server),
            Claim::Received(server) | Claim::Waited { wait: Wait::Rule(_), server } => requests(true, Some(*server)) > 0,
            Claim::Waited { server, wait: Wait::Replies { noun, has, needed, missing } } => {
                let logged = during().find_map(|event| match event.kind {
                    EventKind::UpdateLogged { operation, version, .. } if Some(operation) == self.operation => Some(version),
                    _ => None,
                });
                let is_pending = |event: &Event| match event.kind {
                    EventKind::UpdateNotConfirmed { operation, .. } => Some(operation) != self.operation,
                    EventKind::SteppedDown { server: former, .. } => former != *server,
                    _ => true,
                };
                let is_missing_ack = |event: Event| match event.kind {
                    EventKind::MessageReceived { from: NodeId::Server(from), to, cargo, .. } => {
                        to == (*server).into() && missing.contains(&from) && cargo.kind == MessageKind::Ack && (cargo.file, cargo.version) == (Some(self.file), logged)
                    }
                    _ => false,
                };
                let was_paused = during().any(|event| event.kind == EventKind::ServerResumed { server: *server });
                // The ack of a repair looks like that of the write.
                let is_read = |event: Event| matches!(event.kind, EventKind::OperationFound { file, .. } if file == self.file);
                let was_repaired = self.world.policy().blocking_read_repair && during().any(is_read);
                has < needed && requests(true, Some(*server)) > 0 && (*noun != "ack" || was_paused || was_repaired || !during().take_while(is_pending).any(is_missing_ack))
            }
            _ => return None,
        })
    }

    fn judge_history(&self, claim: &Claim) -> Option<bool> {
        let is_it = |copy: &Copy| Some(copy.write.operation) == self.operation && !copy.is_corrupt();
        let version = self.events().find_map(|event| match event.kind {
            EventKind::UpdateLogged { operation, version, .. } if Some(operation) == self.operation => Some(version),
            _ => None,
        });
        let may_be_it = |copy: &Copy| !copy.is_corrupt() && version.is_some_and(|version| copy.version >= version);
        let anywhere = |at: &Truth<'_>, server, is_so: &dyn Fn(&Copy) -> bool| {
            at.on_disk(server).iter().chain(&at.in_memory(server)).any(is_so)
        };
        Some(match claim {
            Claim::AppliedTwice => self.has_broken_delivery() || self.has_logged_a_request_twice(),
            Claim::Written(version) => self.events().any(|event| matches!(event.kind, EventKind::UpdateLogged { file, version: logged, .. } if (file, logged) == (self.file, *version))),
            Claim::Replaced(version) => {
                // A diverged server can bring the write back after it was replaced.
                let mut acks = self.events().filter(|event| matches!(event.kind, EventKind::OperationDone { file, .. } if file == self.file));
                self.was_acknowledged(*version) && (self.was_replaced(*version) || self.world.policy().keep_diverged && acks.any(|ack| self.at(ack.id, true).was_replaced(*version)))
            }
            Claim::Outranked { version, winner } => {
                let is_kept = |event: Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.file() == Some(self.file) && fact.discards() == Some(*winner));
                let has_both = self.was_acknowledged(*version) && self.timestamp(*winner).is_some();
                has_both && version != winner && (self.timestamp(*winner) >= self.timestamp(*version) || self.events().any(is_kept))
            }
            Claim::WasOnDisks { at, servers } => {
                let then = self.at(*at, true);
                then.world.servers().all(|server| if servers.contains(&server) { then.synced(server).iter().any(|copy| may_be_it(copy) || copy.is_corrupt()) } else { !then.synced(server).iter().any(is_it) })
            }
            Claim::WasInMemory { at, servers } => {
                let then = self.at(*at, true);
                servers.iter().all(|server| anywhere(&then, *server, &may_be_it)) && then.world.servers().all(|server| !then.synced(server).iter().any(is_it))
            }
            Claim::Lacked { at, servers } => {
                let then = self.at(*at, false);
                // A retry can log one operation under another version in an old cluster.
                let is_that_attempt = |copy: &Copy| is_it(copy) && self.acknowledged_as().is_none_or(|version| version == copy.version);
                servers.iter().all(|server| !then.on_disk(*server).iter().any(is_that_attempt))
            }
            Claim::LostAt(losses) => losses.iter().all(|(server, at)| {
                let after = self.at(*at, true);
                // Without checksums, a server replaces what it shows with its newer copy, even if that is corrupt.
                let is_newer_rot = |copy: &Copy| copy.is_corrupt() && Some(copy.version) > version;
                let is_superseded = !after.world.policy().checksums && after.on_disk(*server).iter().any(is_newer_rot);
                anywhere(&self.at(*at, false), *server, &may_be_it) && (is_superseded || !after.in_memory(*server).iter().any(is_it))
            }),
            Claim::Sources { at, servers } => match self.session.events().find(*at).map(|event| event.kind) {
                Some(EventKind::QuorumReached { servers: quorum, .. }) => servers.iter().all(|server| quorum.contains(server)),
                Some(EventKind::MessageSent { from, cargo, .. }) => cargo.kind == MessageKind::Answer && servers.iter().all(|server| from == (*server).into()),
                _ => false,
            },
            _ => return None,
        })
    }
}

/// Whether a running server leads the group in the newest epoch that anyone knows of.
fn has_newest_leader(world: &World, group: GroupId) -> bool {
    let servers = world.view().servers;
    let roles = servers.iter().flat_map(|server| &server.groups).filter(|role| role.group == group);
    // Only for the main group does the view have the epochs of servers that are down.
    let of_main = if group == MAIN_GROUP { servers.iter().map(|server| server.epoch).max() } else { None };
    let decided = world.group_status(group).map(|status| status.epoch);
    let newest = roles.map(|role| role.epoch).chain(of_main).chain(decided).max();
    let running = servers.iter().filter(|server| server.status == ServerStatus::Up);
    running
        .flat_map(|server| &server.groups)
        .any(|role| role.group == group && role.role == Role::Primary && Some(role.epoch) == newest)
}
