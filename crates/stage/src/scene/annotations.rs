//! A few words beside a node, for a decision or a cause that its copies don't show.

use replicarium_engine::client::Refusal;
use replicarium_engine::replication::{ConsensusRole, Describe as _, EntryKind, Roles};
use replicarium_engine::sim::{Content, NodeId, ServerId, Span};
use replicarium_engine::text::listed;
use replicarium_engine::world::{
    ConsensusServerView, ConsensusView, Event, EventKind, LossReason, MessageKind, OutcomeView, Role, ServerStatus,
    ServerView, View,
};
use replicarium_session::Session;

use super::{Scene, Topology, successor};

/// An event stays on the stage this long, if it is among so many of the latest.
const LIFETIME: Span = Span::from_millis(500);
const EVENTS_LIMIT: usize = 1_000;
/// More would hide the cluster.
const ANNOTATIONS_LIMIT: usize = 3;

/// A note beside a node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Annotation {
    pub node: NodeId,
    pub text: String,
}

/// One for a node at most: why it is stuck, or else what it did last.
pub(super) fn all(scene: &Scene, session: &Session, view: &View, group: Option<&ConsensusView>) -> Vec<Annotation> {
    let mut all: Vec<Annotation> = Vec::new();
    let mut add = |node: NodeId, text: String| {
        let is_running = !matches!(node, NodeId::Server(_))
            || view.servers.iter().any(|server| node == server.id.into() && server.status == ServerStatus::Up);
        if is_running && all.len() < ANNOTATIONS_LIMIT && all.iter().all(|known| known.node != node) {
            all.push(Annotation { node, text: scene.names.apply(text) });
        }
    };
    let servers = group.map_or(&[][..], |group| &group.servers);
    let leaders = || servers.iter().filter(|server| server.role == Some(ConsensusRole::Leader));
    for leader in leaders() {
        if let Some(text) = uncommitted(leader, servers) {
            add(leader.id.into(), text);
        }
    }
    let roles = scene.protocol.roles().unwrap_or(Roles::PRIMARY);
    let recent = session.events().within(session.start(), view.now);
    let recent = recent.iter().rev().take(EVENTS_LIMIT).take_while(|event| view.now.since(event.at) < LIFETIME);
    let mut effects = Vec::new();
    let mut former_roles = Vec::new();
    for event in recent {
        former_roles.extend(outdated_role(&event.kind, scene, view));
        // What was done to a server explains more than its reactions.
        if let Some((server, text)) = cause(&event.kind) {
            add(server.into(), text.to_owned());
            continue;
        }
        effects.extend(group.and_then(|group| election_result(&event.kind, group)));
        effects.extend(at_server(&event.kind, roles, scene, view).filter(|(node, _)| !former_roles.contains(node)));
        effects.extend(at_client(&event, scene, session, view).map(|(client, text)| (client, text.to_owned())));
    }
    for (node, text) in effects {
        add(node, text);
    }
    for leader in leaders().filter(|leader| has_new_voters(leader)) {
        add(leader.id.into(), format!("its voters are {}", listed(&leader.voters)));
    }
    if let Some(server) = servers.iter().find(|server| server.role == Some(ConsensusRole::PreCandidate)) {
        add(server.id.into(), "asks whether it could win, before it starts an election".to_owned());
    }
    for (server, card) in view.servers.iter().zip(&scene.cards) {
        if scene.topology != Topology::Mesh
            && let Some(new) = successor(server, view)
        {
            let has_lease = session.lease(server.id).is_some_and(|lease| Some(lease.end) > session.clock(server.id));
            let text = if has_lease {
                "replaced, but by its own clock it may still serve reads".to_owned()
            } else {
                format!("doesn't know that {new} took over")
            };
            add(server.id.into(), text);
        }
        if !view.policy.control.checksums && card.chips.iter().any(|chip| chip.state == "corrupt") {
            add(server.id.into(), "has no checksum to notice the damage".to_owned());
        }
    }
    let running = view.coordinator.nodes.iter().filter(|node| node.is_up).count();
    if 2 * running <= view.coordinator.nodes.len()
        && let Some(first) = scene.coordinators.first()
    {
        add(NodeId::Coordinator(first.id), format!("nobody can choose a new {}", roles.leader));
    }
    all
}

/// The server to which an event gave a term or a role that it no longer has. A note on that event, or on an earlier one,
/// would contradict its card.
fn outdated_role(event: &EventKind, scene: &Scene, view: &View) -> Option<NodeId> {
    if scene.topology == Topology::Mesh || scene.focus.is_some_and(|focus| focus.excludes(event)) {
        return None;
    }
    let has_changed = |now: &&ServerView| match *event {
        EventKind::BecameCandidate { server, epoch, .. } => server == now.id && now.epoch > epoch,
        EventKind::SteppedDown { server, epoch, newer, .. } => {
            server == now.id && (now.role == Role::Primary || (newer > epoch && now.epoch > newer))
        }
        _ => false,
    };
    view.servers.iter().find(has_changed).map(|server| server.id.into())
}

fn election_result(event: &EventKind, view: &ConsensusView) -> Option<(NodeId, String)> {
    let EventKind::BecamePrimary { server, group, epoch } = *event else { return None };
    let winner = view.servers.iter().find(|one| one.id == server && one.term == epoch)?;
    let is_current = group == view.group && winner.role == Some(ConsensusRole::Leader) && !has_new_voters(winner);
    is_current.then(|| {
        (server.into(), format!("won term {epoch} with {} of {} votes", winner.votes.len(), winner.voters.len()))
    })
}

fn has_new_voters(server: &ConsensusServerView) -> bool {
    server.log.iter().any(|entry| matches!(entry.kind, EntryKind::Configuration { .. }))
}

/// Why a leader's last entry is not committed.
fn uncommitted(leader: &ConsensusServerView, servers: &[ConsensusServerView]) -> Option<String> {
    let last = leader.log.last()?;
    let holders =
        || servers.iter().filter(|server| server.log.iter().rfind(|entry| entry.index == last.index) == Some(last));
    let index = last.index;
    let count = holders().filter(|server| leader.voters.contains(&server.id)).count();
    let is_older = |voter: &ConsensusServerView| {
        leader.votes.contains(&voter.id)
            && voter.log.last().is_some_and(|own| own.index >= index && own.term < last.term)
    };
    match leader.votes_needed {
        _ if holders().any(|server| server.commit_index >= index) => None,
        // The first entry of a new leader is still on its way.
        _ if last.kind == EntryKind::NoOp && count == 1 => None,
        _ if last.term < leader.term && servers.iter().any(is_older) => {
            Some(format!("won: its #{index} has a higher term than a voter's"))
        }
        needed if count < needed && has_new_voters(leader) => {
            Some(format!("#{index} needs {needed} of {}, and has {count}", listed(&leader.voters)))
        }
        needed if count < needed => {
            Some(format!("#{index} is on {count} of {} voters, and needs {needed}", leader.voters.len()))
        }
        _ => (last.term < leader.term)
            .then(|| format!("#{index} is on a majority, but that commits only entries of term {}", leader.term)),
    }
}

fn cause(event: &EventKind) -> Option<(ServerId, &'static str)> {
    match *event {
        EventKind::DiskWiped { server } => Some((server, "its disk was wiped")),
        EventKind::ServerLeaves { server } => Some((server, "an operator asked it to leave")),
        EventKind::ServerResumed { server } => Some((server, "woke up, and acted on what it knew before")),
        _ => None,
    }
}

fn at_server(
    event: &EventKind,
    Roles { leader, epoch: term, .. }: Roles,
    scene: &Scene,
    view: &View,
) -> Option<(NodeId, String)> {
    let (server, text) = match *event {
        _ if scene.focus.is_some_and(|focus| focus.excludes(event)) => return None,
        // In a mesh, nothing would say which file's group is meant.
        EventKind::Protocol { .. }
        | EventKind::Fenced { .. }
        | EventKind::SteppedDown { .. }
        | EventKind::Truncated { .. }
            if scene.topology == Topology::Mesh =>
        {
            return None;
        }
        // A replica that catches up is routine, unless its link loses messages.
        EventKind::Protocol { .. }
            if scene.topology == Topology::Fan && scene.links.iter().all(|link| link.fault != "lossy") =>
        {
            return None;
        }
        EventKind::Protocol { server, ref fact, .. } => (server, fact.annotation()?),
        EventKind::Fenced { server, from, stale, .. } => (server, format!("rejected {from}: {term} {stale} is over")),
        EventKind::SteppedDown { server, epoch, newer, .. } if newer > epoch => {
            (server, format!("saw the newer {term} {newer}, and stepped down"))
        }
        EventKind::Truncated { server, .. } if scene.logs.is_none() => {
            (server, format!("discarded what the {leader} lacks"))
        }
        EventKind::Promoted { server, by_hand: true, .. } => (server, "its promotion was forced".to_owned()),
        EventKind::WentAsync { server, .. } => (server, "timed out, and stopped waiting for acks".to_owned()),
        EventKind::RequestRepeated { server, .. } => (server, "recognized the retry, and only replied".to_owned()),
        EventKind::RotRepaired { server, .. } if scene.rebuilt.is_none() => {
            (server, "repaired the copy that failed its checksum".to_owned())
        }
        EventKind::RotFound { server, .. } => (server, "the checksum revealed the damage".to_owned()),
        EventKind::BecameCandidate { server, epoch, .. } if scene.topology == Topology::Ring => {
            (server, format!("started an election for {term} {epoch}"))
        }
        EventKind::RepairStarted { server, .. }
            if scene.topology == Topology::Mesh && view.servers.iter().any(|one| one.status != ServerStatus::Up) =>
        {
            (server, "was chosen as a replacement".to_owned())
        }
        // A group can have any number of files.
        EventKind::GroupDropped { server, .. } => (server, "dropped the data that it no longer needs".to_owned()),
        EventKind::Promoted { server, .. } if scene.coordinators.len() > 1 => {
            let node = view.coordinator.nodes.iter().find(|node| node.is_up && node.leads)?;
            return Some((NodeId::Coordinator(node.id), format!("a majority agreed to promote {server}")));
        }
        EventKind::MessageLost { to: NodeId::Server(server), cargo, reason: LossReason::BadLink, .. }
            if cargo.kind == MessageKind::Update =>
        {
            let file = cargo.file?;
            let version = cargo.version?;
            let copies = &view.servers.iter().find(|one| one.id == server)?.copies;
            let has_it = copies.iter().any(|copy| copy.file == file && copy.version >= version);
            let order = if scene.protocol.has_leader() { ", and it may not skip an update" } else { "" };
            (server, (!has_it).then(|| format!("{version} never arrived{order}"))?)
        }
        _ => return None,
    };
    Some((server.into(), text))
}

/// Only an event of the operation whose result is beside the client counts.
fn at_client(event: &Event, scene: &Scene, session: &Session, view: &View) -> Option<(NodeId, &'static str)> {
    let shown = |node: NodeId| {
        let outcome = scene.clients.iter().find(|client| NodeId::Client(client.id) == node)?.outcome.as_ref()?;
        view.operations.iter().find(|one| one.id == outcome.operation)
    };
    match event.kind {
        EventKind::MessageLost { from: NodeId::Server(_), to, cargo, .. } if cargo.kind == MessageKind::Answer => {
            (shown(to)?.outcome == OutcomeView::Pending && shown(to)?.started < event.at)
                .then_some((to, "a reply never arrived"))
        }
        EventKind::OperationRetried { client, operation, .. } if shown(client)?.id == operation => {
            Some((client, "sent the same request again"))
        }
        EventKind::OperationRefused { client, operation, refusal, .. } if shown(client)?.id == operation => {
            match refusal {
                Refusal::TooFewInSync => Some((client, "too few servers were in sync")),
                Refusal::DiskFull => Some((client, "its server's disk was full")),
                Refusal::SteppedDown => Some((client, "its server had been replaced")),
                _ => None,
            }
        }
        EventKind::SiblingsFound { client, operation, file, .. } => {
            let last = shown(client).filter(|last| last.file == file)?;
            if last.id == operation {
                return Some((client, "got conflicting values, and must merge them"));
            }
            let merged = session.written_by(last.id)?;
            let is_kept = |sibling: &Content| {
                lines(sibling).all(|line| line.is_empty() || lines(merged).any(|kept| kept == line))
            };
            let is_union = session.siblings(operation).iter().all(|copy| copy.content.as_ref().is_none_or(is_kept));
            is_union.then_some((client, "merged the values by keeping every item"))
        }
        _ => None,
    }
}

fn lines(content: &Content) -> impl Iterator<Item = &[u8]> {
    content.bytes().split(|byte| *byte == b'\n')
}
