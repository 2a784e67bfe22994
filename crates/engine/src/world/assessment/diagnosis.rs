//! Why an operation failed, or a group has no leader: what the servers report, and how far the request got.
//!
//! This describes only the mechanism. Finding the faults that caused it takes an experiment.

use super::Assessor;
use crate::check::{Claim, Obstacle, Statement};
use crate::client::{Outcome, Refusal};
use crate::event::{MAIN_GROUP, OperationKind};
use crate::replication::{Failover, Inquiry, Instance, Property, Wait};
use crate::say;
use crate::sim::{FileId, GroupId, NodeId, OperationId, ServerId, Span};
use crate::world::cluster::leaders::Votes;
use crate::world::requests::operations::{Operation, Reply};
use crate::world::status::ServerStatus;

/// An operation is overdue after one attempt of its client, within these limits.
const OVERDUE_MIN: Span = Span::from_millis(1_000);
const OVERDUE_LIMIT: Span = Span::from_millis(5_000);

impl Assessor<'_> {
    pub fn overdue(&self, file: FileId) -> Option<(OperationId, Statement)> {
        let is_overdue = |operation: &Operation| {
            let client = self.cluster.settings.clients.get(usize::from(operation.client.0).wrapping_sub(1));
            let attempt = client.map_or(Span::ZERO, |client| client.attempt_time_out);
            operation.ended.is_none()
                && operation.instance.is_none()
                && self.now.since(operation.started) > attempt.clamp(OVERDUE_MIN, OVERDUE_LIMIT)
        };
        let (id, operation) =
            self.requests.operations().iter().find(|(_, found)| found.file == file && is_overdue(found))?;
        Some((id, self.diagnose(id, operation, &Outcome::Unknown)))
    }

    pub fn outage(&self, file: FileId) -> Option<Statement> {
        let group = self.cluster.catalogue.group(file)?;
        self.missing_leader(group).or_else(|| {
            let reader =
                self.cluster.reader(group).or(self.cluster.current_primary(group).map(|(leader, _)| leader))?;
            self.wait_of(reader, group, Inquiry { operation: None, file, is_write: false }).map(|wait| say![wait])
        })
    }

    pub fn diagnose(&self, id: OperationId, operation: &Operation, outcome: &Outcome) -> Statement {
        if *outcome == Outcome::Refused(Refusal::Restoring) {
            return say!["a restore ", ("is", "was"), " running"];
        }
        if *outcome == Outcome::Refused(Refusal::NotANumber) {
            return say!["an increment needs a whole number, such as 12, but the file ", ("holds", "held"), " text"];
        }
        if *outcome == Outcome::Refused(Refusal::InstanceStopped) {
            return say!["the service's instance stopped"];
        }
        let is_call = operation.kind == OperationKind::Call;
        if is_call && let Some(why) = self.diagnose_call(operation, outcome) {
            return why;
        }
        let group = self.cluster.catalogue.group(operation.file).unwrap_or(MAIN_GROUP);
        let trail = &operation.trail;
        let reported =
            trail.wait.as_deref().map(|(server, wait)| Claim::Waited { server: *server, wait: wait.clone() });
        if let Some((server, reply)) = trail.reply {
            let role = self.cluster.description(group).roles().map_or("file's server", |roles| roles.leader);
            let by = Claim::Answered(server);
            let is = (" is", " was");
            match (outcome, reply, &reported) {
                (Outcome::Refused(Refusal::DiskFull), ..) => return say!["the disk of ", by, is, " full"],
                (Outcome::Refused(Refusal::Corrupt), _, None) => {
                    return say![by, (" finds", " found"), " only corrupt data"];
                }
                (Outcome::Refused(Refusal::TooFewInSync), _, None) => {
                    let needed = Claim::InSyncNeeded(self.cluster.promises(group).acks.in_sync_min);
                    return say![
                        "fewer servers ",
                        ("are", "were"),
                        " in sync than the ",
                        needed,
                        " that the policy requires"
                    ];
                }
                (_, Reply::SteppedDown, _) => return say![by, " stepped down before it logged the request"],
                (_, Reply::Result, _) => return self.missed_answer(operation, server),
                (_, Reply::NotLeader { .. }, None) if self.cluster.description(group).has(Property::Opaque) => {
                    return say![by, (" refuses", " refused"), " the client's last attempt"];
                }
                (_, Reply::NotLeader { redirects }, None) if operation.is_directed => {
                    let redirect = redirects.then_some(say![" and ", ("redirects", "redirected"), " it"]);
                    return say!["the client asked only ", by, ", which", is, " not the ", role, redirect];
                }
                _ => {}
            }
        }
        let is_write = matches!(operation.kind, OperationKind::Write | OperationKind::Delete);
        let inquiry = Inquiry { operation: Some(id), file: operation.file, is_write };
        let waits = self.handler(operation).and_then(|server| self.wait_of(server, group, inquiry));
        let needs_leader = is_write || operation.asks_primary || (is_call && !self.cluster.shares_load(group));
        if needs_leader && let Some(shortage) = self.cluster.votes(group).and_then(Votes::shortage) {
            shortage
        } else if let Some(wait) = furthest(waits, reported) {
            self.with_circumstances(group, wait)
        } else if needs_leader
            && !operation.is_directed
            && let Some(missing) = self.missing_leader(group)
        {
            missing
        } else {
            self.last_attempt(group, operation)
        }
    }

    /// The server that last received the request, unless it has stopped or restarted since.
    fn handler(&self, operation: &Operation) -> Option<ServerId> {
        let (id, incarnation) = operation.trail.received?;
        self.cluster
            .servers
            .get(id)
            .is_some_and(|server| server.is_up() && server.incarnation() == incarnation)
            .then_some(id)
    }

    fn wait_of(&self, server: ServerId, group: GroupId, inquiry: Inquiry) -> Option<Claim> {
        let now = self.cluster.servers.get(server).filter(|found| found.is_up())?.clock.reading(self.now);
        Some(Claim::Waited { server, wait: self.cluster.servers.instance(server, group)?.wait(now, inquiry)? })
    }

    /// A full or stalled disk holds back an ack, and only the coordinator lets a leader stop waiting for a replica.
    fn with_circumstances(&self, group: GroupId, wait: Claim) -> Statement {
        let is_for_replies = matches!(wait, Claim::Waited { wait: Wait::Replies { .. }, .. });
        let is_stuck = is_for_replies && self.cluster.is_appointed(group) && !self.cluster.has_coordinator_majority();
        let is_for_acks = matches!(wait, Claim::Waited { wait: Wait::Replies { noun: "ack", .. }, .. });
        let is_full = |id: &ServerId| {
            self.cluster.servers.get(*id).is_some_and(|server| server.is_up() && server.disk_condition().full)
        };
        let members = || self.cluster.servers.instances_of(group).map(|(id, _)| id).filter(|_| is_for_acks);
        let full = members().find(is_full).map(|server| say![", while ", Claim::DiskFull(server)]);
        let waiter = if let Claim::Waited { server, .. } = wait { Some(server) } else { None };
        let disk = full.or_else(|| self.stalled_disk(group, waiter.into_iter().chain(members())));
        say![
            wait,
            disk,
            is_stuck.then(|| say![
                ", and ",
                self.coordinator_outage(),
                " and ",
                ("can't", "could not"),
                " change the in-sync set"
            ])
        ]
    }

    /// A clause about the first of these servers that can't sync a write of the group.
    fn stalled_disk(&self, group: GroupId, servers: impl IntoIterator<Item = ServerId>) -> Option<Statement> {
        let is_stalled = |id: &ServerId| self.cluster.servers.is_up(*id) && self.waits_for_stalled_disk(*id, group);
        Some(say![", while ", Claim::DiskStalled(servers.into_iter().find(is_stalled)?)])
    }

    fn missed_answer(&self, operation: &Operation, server: ServerId) -> Statement {
        let client = operation.sender();
        match (self.cut(server.into(), client), self.cut(client, server.into())) {
            (Some(_), Some(cut)) | (Some(cut), None) => say![cut],
            (None, _) => say!["the answer from ", Claim::Answered(server), (" does", " did"), " not arrive in time"],
        }
    }

    /// Describes what happened to the client's last request.
    fn last_attempt(&self, group: GroupId, operation: &Operation) -> Statement {
        let client = operation.sender();
        let trail = &operation.trail;
        let asked_leader = trail.asked.is_some_and(|asked| {
            self.cluster.answering(group, false).contains(&asked) || self.cluster.reader(group) == Some(asked)
        });
        if !asked_leader
            && !operation.is_directed
            && let Some(lookup) = self.failed_lookup(group, operation)
        {
            return lookup;
        }
        let Some(server) = trail.asked else { return say![Claim::NothingSent(client), " in time"] };
        let gets = (" gets", " got");
        let stopped_early = |server| {
            say![Claim::Received(server), gets, " the request, but ", ("stops", "stopped"), " before answering"]
        };
        if trail.received.is_none_or(|(received, _)| received != server) {
            // An earlier attempt may still take effect, which matters more than the fate of the last one.
            if let Some(logger) = trail.logged_by {
                return if self.cluster.servers.is_up(logger) {
                    say![
                        Claim::Received(logger),
                        gets,
                        " the request, but no answer ",
                        ("arrives", "arrived"),
                        " in time"
                    ]
                } else {
                    stopped_early(logger)
                };
            }
            let stopped =
                self.stopped(server).map(|stopped| say![stopped, ", so ", Claim::NotDelivered { client, server }]);
            let stopped = stopped.or_else(|| Some(say![self.cut(client, server.into())?]));
            return stopped.unwrap_or_else(|| say![Claim::NotDelivered { client, server }, " in time"]);
        }
        let does = ("does", "did");
        match trail.reply {
            Some((by, Reply::NotLeader { .. })) if by == server => {
                let refuses = say![Claim::Answered(server), (" turns", " turned"), " the request away"];
                say![refuses, ", and no other server ", ("takes", "took"), " it in time"]
            }
            _ if self.handler(operation).is_none() => stopped_early(server),
            _ => {
                let disk = self.stalled_disk(group, [server]);
                say![Claim::Received(server), gets, " the request, but ", does, " not finish it in time", disk]
            }
        }
    }

    /// Why a client can't ask the coordinator which server leads.
    fn failed_lookup(&self, group: GroupId, operation: &Operation) -> Option<Statement> {
        let role = self.cluster.description(group).roles().filter(|roles| roles.is_appointed)?.leader;
        let role = if operation.kind == OperationKind::Call { "service's instances" } else { role };
        if !self.cluster.has_coordinator_majority() {
            return Some(say![
                self.coordinator_outage(),
                ", so the client ",
                ("can't", "could not"),
                " look up the ",
                role
            ]);
        }
        let sender = operation.sender();
        let is_cut = self.cluster.coordinators.running().all(|node| self.cluster.is_cut(sender, node.into()));
        is_cut.then(|| say![Claim::CutFromCoordinator(sender), " to look up the ", role])
    }

    pub(super) fn stopped(&self, server: ServerId) -> Option<Claim> {
        let status = self.cluster.servers.get(server)?.status();
        (status != ServerStatus::Up).then_some(Claim::Stopped { server, is_paused: status == ServerStatus::Paused })
    }

    pub(super) fn cut(&self, from: NodeId, to: NodeId) -> Option<Claim> {
        self.cluster.network.is_cut(from, to).then_some(Claim::Cut(from, to))
    }

    /// Why a group that needs a leader has no working one.
    pub(super) fn missing_leader(&self, group: GroupId) -> Option<Statement> {
        let (roles, status) = self.cluster.description(group).roles().zip(self.cluster.group_status(group))?;
        if let Some(shortage) = self.cluster.votes(group).and_then(Votes::shortage) {
            return Some(shortage);
        }
        if let Some((leader, _)) = self.cluster.current_primary(group) {
            let is_isolated = status.quorum.is_some() && !self.reaches_majority(leader, group);
            return is_isolated.then(|| say![Claim::Obstacle(Obstacle::NoQuorum(leader))]);
        }
        let stopped = status.leader.and_then(|leader| self.stopped(leader));
        let is_suspected = |leader| self.cluster.is_suspected(leader);
        let has = (" has", " had");
        let role = roles.leader;
        let manual = |claim: Claim| match self.cluster.servers.ids().nth(1) {
            Some(_) => say![claim, "failover is manual and no operator", has, " promoted a server"],
            None => say!["there", (" is", " was"), " no other server"],
        };
        let has_failover_begun = self.cluster.waits_for_operator(group) || self.cluster.is_electing(group);
        let why = if !roles.is_appointed {
            say!["no candidate", has, " won the votes of a majority"]
        } else if stopped.is_some() && self.cluster.policy().failover == Failover::Manual && !has_failover_begun {
            // A working coordinator would not choose a leader either.
            manual(Claim::FailoverIsManual)
        } else if !self.cluster.has_coordinator_majority() {
            say![self.coordinator_outage(), " and ", ("can't", "could not"), " choose a new ", role]
        } else if self.cluster.is_coordinator_split() {
            say!["the coordinator's nodes ", ("are", "were"), " cut off from each other, with no majority on any side"]
        } else if self.cluster.waits_for_operator(group) {
            manual(Claim::WaitsForOperator)
        } else if self.cluster.is_failover_deferred() && self.cluster.is_electing(group) {
            say!["the coordinator ", ("waits", "waited"), " for a server that may have more acknowledged writes"]
        } else if self.cluster.is_electing(group) && self.cluster.catalogue.services().any(|(_, own)| own == group) {
            say!["no instance of the service", has, " replied to the coordinator"]
        } else if self.cluster.is_electing(group) {
            say!["too few up-to-date servers ", ("have", "had"), " replied for the coordinator to choose a new ", role]
        } else if stopped.is_some() && !self.cluster.coordinators.have_quorum(self.cluster.policy().suspicion_quorum) {
            say!["too few nodes of the coordinator ", ("are", "were"), " running to reach their quorum"]
        } else if stopped.is_some() && !status.leader.is_some_and(is_suspected) {
            say![Claim::Undetected, "the coordinator's failure detector", has, " not noticed yet"]
        } else {
            say!["no server", has, " taken over as ", role, " yet"]
        };
        let has_stepped_down =
            |leader: &ServerId| self.cluster.servers.instance(*leader, group).is_some_and(Instance::has_stepped_down);
        let former = stopped.or(status.leader.filter(has_stepped_down).map(Claim::SteppedDown));
        // Several instances of a service may be active, and none of them is called a primary.
        let is_service = self.cluster.catalogue.services().any(|(_, own)| own == group);
        let title = (!is_service).then(|| say!["the ", role, " "]);
        Some(say![Claim::NoLeader, former.map(|former| say![title, former, ", and "]), why])
    }

    fn coordinator_outage(&self) -> Statement {
        if self.cluster.coordinators.running().next().is_none() {
            say![Claim::CoordinatorDown, "the coordinator ", ("is", "was"), " down"]
        } else {
            say![Claim::CoordinatorDown, "the coordinator ", ("has", "had"), " too few running nodes for a majority"]
        }
    }
}

/// An attempt that has just begun says less than an earlier one that got more replies.
fn furthest(current: Option<Claim>, earlier: Option<Claim>) -> Option<Claim> {
    let replies = |claim: &Option<Claim>| match claim {
        Some(Claim::Waited { wait: Wait::Replies { has, .. }, .. }) => Some(*has),
        _ => None,
    };
    if replies(&current).is_some_and(|has| Some(has) < replies(&earlier)) { earlier } else { current.or(earlier) }
}
