//! How to repair what is broken. It depends on the world alone, so all views give the same answer.

use replicarium_engine::replication::Failover;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{self, Command, Intervention, ServerStatus, ServerView, View};
use replicarium_session::Session;
use replicarium_stage::words::short_name;

use crate::grid::column::ServerState;
use crate::verdicts::Verdicts;

pub struct Recommendation {
    /// Whole sentences.
    pub reason: String,
    /// The command as an imperative, for its button.
    pub label: String,
    pub command: Command,
}

impl Recommendation {
    fn new(reason: String, intervention: Intervention, command: Command) -> Self {
        Self { reason, label: intervention.to_string(), command }
    }

    pub(super) fn from_advice(mut advice: world::Advice) -> Self {
        let command = advice.command();
        advice.file = short_name(&advice.file);
        Self::new(advice.reason(), advice.intervention, command)
    }
}

/// What the adjustable file that is worst off waits for, if the cluster can't end that wait by itself.
pub fn most_urgent(session: &Session, view: &View) -> Option<Recommendation> {
    let stored = view.ledger.rows.iter().filter(|row| row.verdict.is_intact() && row.verdict != Verdict::Deleted);
    let adjustable = stored.filter(|row| session.world().is_adjustable(row.file));
    let all = adjustable.filter_map(|row| session.advice(row.file));
    all.min_by_key(|advice| !advice.blocker.stops_requests()).map(Recommendation::from_advice)
}

/// The first step against a service's outage or overload.
pub fn service_recommendation(verdicts: &Verdicts) -> Option<Recommendation> {
    let steps = verdicts.all().iter().map(|verdict| &verdict.cure).find(|steps| !steps.is_empty())?;
    let mut remedy = Recommendation::from_advice(steps[0].clone());
    if steps.len() > 1 {
        remedy.reason = format!("{} The fix takes {} steps, and this is the first.", remedy.reason, steps.len());
    }
    Some(remedy)
}

/// The running server that is most up to date, while the cluster waits for an operator.
pub fn promotion(view: &View) -> Option<Recommendation> {
    // An operator need not wait for the failure detector, which takes a minute in some real systems.
    let is_dead_primary =
        |server: &ServerView| view.coordinator.primary == Some(server.id) && server.status == ServerStatus::Killed;
    let is_manual =
        view.policy.control.failover == Failover::Manual && view.policy.description().has_appointed_leader();
    let is_due = view.coordinator.waits_for_operator
        || is_manual && !view.coordinator.electing && view.servers.iter().any(is_dead_primary);
    let is_available = |server: &&ServerView| is_due && server.status == ServerStatus::Up && !server.suspected;
    let rank = |server: &&ServerView| {
        (view.coordinator.in_sync.contains(&server.id), server.epoch, server.last_index, core::cmp::Reverse(server.id))
    };
    let server = view.servers.iter().filter(is_available).max_by_key(rank)?.id;
    let reason = "Failover is manual, and you are the operator.".to_owned();
    Some(Recommendation { reason, label: format!("Promote {server}"), command: Command::Promote { server } })
}

/// The end of one fault. A server that has lost its disk comes last, since it brings nothing back.
pub fn end_fault(view: &View) -> Option<Recommendation> {
    end_outage(view).or_else(|| Some(bring_back(first_with(ServerStatus::Killed, view)?, ServerState::Killed)))
}

/// The end of one fault that has destroyed nothing.
pub fn end_outage(view: &View) -> Option<Recommendation> {
    if let Some(node) = view.coordinator.nodes.iter().find(|node| !node.is_up).map(|node| node.id) {
        let reason = "The coordinator is down.".to_owned();
        return Some(Recommendation::new(
            reason,
            Intervention::RestartCoordinator(node),
            Command::RestartCoordinator { node },
        ));
    }
    if view.links.iter().chain(&view.client_cuts).any(|link| link.cut) {
        return Some(Recommendation::new(
            "Some links are cut.".to_owned(),
            Intervention::RestoreLinks,
            Command::HealAll,
        ));
    }
    start_server(view)
}

/// Starts a server that still has its disk.
pub fn start_server(view: &View) -> Option<Recommendation> {
    let paused = first_with(ServerStatus::Paused, view).map(|server| bring_back(server, ServerState::Paused));
    paused.or_else(|| Some(bring_back(first_with(ServerStatus::Crashed, view)?, ServerState::Crashed)))
}

fn first_with(status: ServerStatus, view: &View) -> Option<ServerId> {
    view.servers.iter().find(|server| server.status == status).map(|server| server.id)
}

pub fn bring_back(server: ServerId, state: ServerState) -> Recommendation {
    let restart = |reason| Recommendation::new(reason, Intervention::Restart(server), Command::Restart { server });
    match state {
        ServerState::Killed => restart(format!("{server} can come back, but with an empty disk.")),
        ServerState::Crashed => restart(format!("{server} has crashed, and can come back with its disk.")),
        ServerState::Paused => Recommendation::new(
            format!("{server} is paused."),
            Intervention::Resume(server),
            Command::Resume { server },
        ),
        ServerState::CutOff | ServerState::Running => {
            Recommendation::new(format!("{server} is cut off."), Intervention::RestoreLinks, Command::HealAll)
        }
    }
}
