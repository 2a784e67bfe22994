//! The number of failovers, and how long each took.

use std::collections::BTreeSet;

use replicarium_engine::check::Metrics;
use replicarium_engine::replication::{Describe as _, Epoch};
use replicarium_engine::sim::{CoordinatorId, GroupId, NodeId, ServerId, Time};
use replicarium_engine::world::{Direction, Event, EventKind};

use super::{Checked, Trace, same};

/// A server became a group's primary.
#[derive(Clone, Copy)]
struct Takeover {
    /// The place of the event in [`Trace::all`].
    index: usize,
    group: GroupId,
    epoch: Epoch,
    server: ServerId,
}

pub(super) fn check(trace: &Trace<'_>, metrics: &Metrics) -> Checked {
    let world = trace.session.world();
    let used: BTreeSet<GroupId> = world.files().filter_map(|file| world.group_of(file)).collect();
    let mut takeovers: Vec<Takeover> = Vec::new();
    let mut failovers = Vec::new();
    for (index, event) in trace.all.iter().enumerate() {
        let EventKind::BecamePrimary { server, group, epoch } = event.kind else { continue };
        let new = Takeover { index, group, epoch, server };
        match takeovers.iter().rfind(|old| old.group == group) {
            Some(old) if old.epoch >= epoch => continue,
            Some(old) if used.contains(&group) && event.at > trace.session.start() => failovers.push((*old, new)),
            _ => {}
        }
        takeovers.push(new);
    }
    same("failovers", &metrics.failover_count, &(failovers.len() as u64))?;
    for ((old, new), reported) in failovers.into_iter().zip(&metrics.failovers) {
        let end = trace.all[new.index].at;
        same("the end of a failover", &reported.leads, &end)?;
        if let Some(electors) = electors(trace, new) {
            let expected = end.since(start(trace.all, old, new, &electors));
            same(&format!("the time of {reported:?}"), &reported.until_primary(), &expected)?;
        }
    }
    Ok(())
}

/// The nodes that choose the primary. `None` if Raft's voters may have changed, which no general event reports.
fn electors(trace: &Trace<'_>, new: Takeover) -> Option<Vec<NodeId>> {
    let world = trace.session.world();
    if !world.elects_leader(new.group) {
        let nodes = (1..).take(trace.session.view().coordinator.nodes.len());
        return Some(nodes.map(|node| NodeId::Coordinator(CoordinatorId(node))).collect());
    }
    let changes_voters = |event: &Event| {
        matches!(
            event.kind,
            EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } | EventKind::CopiesPlaced { .. }
        )
    };
    if trace.all[..new.index].iter().any(changes_voters) {
        return None;
    }
    Some(world.servers().map(NodeId::Server).collect())
}

/// Goes back from the successful election for as long as the old primary was not working.
fn start(events: &[Event], old: Takeover, new: Takeover, electors: &[NodeId]) -> Time {
    let is_election =
        |index: &usize| matches!(events[*index].kind, EventKind::ElectionStarted { group, .. } if group == new.group);
    let candidacy = EventKind::BecameCandidate { server: new.server, group: new.group, epoch: new.epoch };
    let election = (old.index..new.index).find(|index| is_election(index) || events[*index].kind == candidacy);
    let election = election.unwrap_or(new.index);
    let outage = (old.index..election).rev().take_while(|index| !is_working(&events[..=*index], old, electors));
    events[outage.last().unwrap_or(election)].at
}

fn is_working(events: &[Event], primary: Takeover, electors: &[NodeId]) -> bool {
    let since_takeover = &events[primary.index..];
    let has_resigned = since_takeover.iter().any(|event| match event.kind {
        EventKind::ServerCrashed { server, .. }
        | EventKind::ServerKilled { server }
        | EventKind::DiskWiped { server } => server == primary.server,
        EventKind::SteppedDown { server, group, .. } => server == primary.server && group == primary.group,
        _ => false,
    });
    let serves = since_takeover.iter().rev().find_map(|event| match &event.kind {
        EventKind::Protocol { server, group, fact } if *server == primary.server && *group == primary.group => {
            fact.serves_clients()
        }
        _ => None,
    });
    let own = NodeId::Server(primary.server);
    let reached = electors.iter().filter(|&&node| match node {
        NodeId::Server(server) => is_up(events, server) && !is_cut(events, own, node) && !is_cut(events, node, own),
        _ => !is_cut(events, own, node),
    });
    !has_resigned && serves != Some(false) && is_up(events, primary.server) && 2 * reached.count() > electors.len()
}

fn is_up(events: &[Event], wanted: ServerId) -> bool {
    let last_change = events.iter().rev().find_map(|event| match event.kind {
        EventKind::ServerCrashed { server, .. } | EventKind::ServerPaused { server } if server == wanted => Some(false),
        EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } if server == wanted => {
            Some(true)
        }
        _ => None,
    });
    last_change.unwrap_or(true)
}

fn is_cut(events: &[Event], sender: NodeId, receiver: NodeId) -> bool {
    let is_link = |ends: [NodeId; 2]| ends == [sender, receiver] || ends == [receiver, sender];
    let last_change = events.iter().rev().find_map(|event| match event.kind {
        EventKind::AllHealed => Some(false),
        EventKind::LinkHealed { first, second } if is_link([first, second]) => Some(false),
        EventKind::LinkCut { first, second } if is_link([first, second]) => Some(true),
        EventKind::LinkCutOneWay { from, to } if from == sender && to == receiver => Some(true),
        EventKind::Partitioned { ref side, direction } if side.contains(&sender) != side.contains(&receiver) => {
            let spared = if side.contains(&sender) { Direction::Into } else { Direction::OutOf };
            (direction != spared).then_some(true)
        }
        _ => None,
    });
    last_change.unwrap_or(false)
}
