//! What the stage shows of one moment of a run, in the words of its protocol.

mod annotations;
mod bad_values;
mod card;
mod chip;
mod coordinator;
mod detail;
mod edits;
pub mod featured;
pub mod focus;
#[cfg(test)]
mod focus_tests;
mod holders;
mod links;
pub mod loss;
#[cfg(test)]
mod mechanism_tests;
mod mechanisms;
mod outcome;
pub mod panels;
pub mod partition;
pub mod rebuilt;
#[cfg(test)]
mod story_tests;
#[cfg(test)]
mod tests;
mod topology;
mod values;
mod waiting;
mod zones;

use replicarium_engine::notation::Names;
use replicarium_engine::replication::{Description, ElectionTimer};
use replicarium_engine::sim::{ClientId, FileId, MessageId, NodeId, ServerId};
use replicarium_engine::world::{MessageKind, MessageView, Placement, Role, ServerStatus, View};
use replicarium_session::Session;

pub use self::annotations::Annotation;
use self::card::Cards;
pub use self::card::{Card, duty_word, is_unapplied, successor};
pub use self::chip::{AppliedChange, Chip};
pub use self::coordinator::Coordinator;
pub use self::detail::Detail;
use self::featured::{Sets, followed};
use self::focus::{Focus, focused};
pub use self::links::{Link, primaries};
pub use self::outcome::Outcome;
use self::panels::Panel;
use self::partition::{CUT_OFF, Partition};
use self::rebuilt::Rebuilt;
pub use self::topology::Topology;
pub use self::values::Value;
pub use self::waiting::{Queue, Waiting, first_queued_write};
pub use self::zones::Zone;
pub use crate::contents::{change_label, short_text};
use crate::logs::Logs;
use crate::reply::Reply;
use crate::requests::Strip;
use crate::service_queue::ServiceQueue;
pub use crate::services::is_service;
use crate::words::client_name;

/// The most client boxes. The last one also represents all further clients.
const CLIENTS_LIMIT: usize = 3;

/// A client's box.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Client {
    pub id: ClientId,
    pub name: String,
    /// Whether it reaches no server.
    pub is_cut_off: bool,
    /// What became of its last operation.
    pub outcome: Option<Outcome>,
    /// The server that answered it last, or that it will read from.
    pub uses: Option<ServerId>,
}

/// Everything on the stage except the messages.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the types are documented")]
pub struct Scene {
    pub protocol: Description,
    pub topology: Topology,
    pub detail: Detail,
    pub names: Names,
    /// The file whose roles are shown, if each file has its own group.
    pub focus: Option<Focus>,
    /// The newest primary.
    pub hub: Option<ServerId>,
    /// The members of a chain, from its head to its tail.
    pub chain: Vec<ServerId>,
    pub cards: Vec<Card>,
    pub clients: Vec<Client>,
    /// Empty unless the detail includes them.
    pub coordinators: Vec<Coordinator>,
    /// Empty unless the detail includes them.
    pub zones: Vec<Zone>,
    pub links: Vec<Link>,
    /// The partitions that are drawn as walls.
    pub partitions: Vec<Partition>,
    /// The edits and short texts that messages carry.
    pub payloads: Vec<(MessageId, String)>,
    /// What the replies in flight say.
    pub replies: Vec<(MessageId, Reply)>,
    /// The clients' latest requests, if the run is about time.
    pub requests: Option<Strip>,
    /// What waits at the servers that are busy.
    pub queues: Vec<ServiceQueue>,
    /// What nodes have just done, or can't do, where their cards don't show it.
    pub annotations: Vec<Annotation>,
    /// Which server waits for what.
    pub waiting: Option<Waiting>,
    /// The terms and logs, where the servers elect their leader.
    pub logs: Option<Logs>,
    /// The brackets of a column.
    pub sets: Option<Sets>,
    /// The file below a row.
    pub rebuilt: Option<Rebuilt>,
    /// What the scenario shows beside the cluster, the most important first.
    pub panels: Vec<Panel>,
    /// The election timers that are running.
    pub timers: Vec<(ServerId, ElectionTimer)>,
    /// The nodes that a step of the story is about.
    pub highlighted: Vec<NodeId>,
    /// The file whose holders are shown, where operations wait for quorums.
    featured: Option<FileId>,
}

impl Scene {
    /// The scene of a session's present view. What the view leaves open stays as in the scene `before`, such as the
    /// arrangement while every server is down.
    #[must_use]
    pub fn new(session: &Session, view: &View, detail: Detail, before: Option<&Self>) -> Self {
        let focus = Focus::from_session(session);
        let view = &*focused(view, focus);
        // No copy shows that a file without replicas is placed by the ring.
        let is_sharded =
            session.scenario().files.iter().any(|(.., placement)| *placement == Placement::Ring { factor: 1 });
        let topology = Topology::new(
            view,
            focus,
            if is_sharded { Some(Topology::Mesh) } else { before.map(|before| before.topology) },
        );
        let is_crowd = topology == Topology::Crowd;
        let file = if is_crowd { None } else { followed(session, view, before.and_then(|before| before.featured)) };
        let leading = view.servers.iter().filter(|server| server.role == Role::Primary);
        let hub = leading.max_by_key(|server| server.epoch).map(|server| server.id);
        let hub = hub.or(view.coordinator.primary).or(before.and_then(|before| before.hub));
        let coordinators = if detail.coordinator { Coordinator::all(view, focus, detail) } else { Vec::new() };
        let shown = Detail { coordinator: !coordinators.is_empty(), ..detail };
        let cards = Cards::new(session, view, topology, focus, shown, file.as_ref());
        let names = session.names();
        let mut scene = Self {
            protocol: session.description(),
            topology,
            detail,
            focus,
            hub,
            chain: if topology == Topology::Line { chain(view, hub) } else { Vec::new() },
            cards: view.servers.iter().map(|server| cards.card(server)).collect(),
            clients: clients(session, view, topology, detail, &names),
            coordinators,
            zones: if detail.zones || is_crowd { Zone::all(view, is_crowd) } else { Vec::new() },
            links: Vec::new(),
            partitions: if is_crowd { Vec::new() } else { partition::partitions(view) },
            payloads: edits::payloads(session, view),
            replies: if is_crowd { Vec::new() } else { edits::replies(session, view) },
            requests: Strip::new(session, view),
            queues: if is_crowd { Vec::new() } else { ServiceQueue::all(session, view) },
            annotations: Vec::new(),
            waiting: if is_crowd {
                None
            } else {
                view.servers.iter().find_map(|server| Waiting::new(server, session, view))
            },
            logs: None,
            sets: None,
            panels: Vec::new(),
            rebuilt: None,
            timers: Vec::new(),
            highlighted: Vec::new(),
            featured: file.as_ref().map(|file| file.file),
            names,
        };
        let states = scene.coordinators.iter_mut().map(|node| &mut node.state);
        states
            .chain(scene.waiting.iter_mut().map(|waiting| &mut waiting.text))
            .for_each(|text| scene.names.apply_to(text));
        // Only the lab's wall has a label that can say "one way".
        let is_drawn = |node: &NodeId| {
            matches!(node, NodeId::Server(_)) || shown.coordinator && !matches!(node, NodeId::Client(_))
        };
        scene.partitions.retain(|one| {
            (detail.is_full || one.effect == CUT_OFF)
                && one.side.iter().any(is_drawn)
                && one.others.iter().any(is_drawn)
        });
        for partition in &mut scene.partitions {
            partition.add_uncut_clients(&scene.clients);
        }
        for (file, version) in scene.clients.iter().filter_map(|client| client.outcome.as_ref()?.duplicate) {
            for chip in scene.cards.iter_mut().flat_map(|card| &mut card.chips) {
                // If the sites differ, only some of them have applied the write again.
                if chip.file == file && chip.versions.contains(&version.0) && session.site_difference(file).is_none() {
                    chip.mark_value(DUPLICATE);
                }
            }
        }
        mechanisms::add(&mut scene, session, view, file.as_ref(), before);
        scene.links = links::all(&scene, session, view, file.as_ref());
        scene
    }

    /// Whether the stage draws a message. Heartbeats are drawn in a ring, where they reset the election timers, and
    /// with the coordinator.
    #[must_use]
    pub fn draws(&self, message: &MessageView) -> bool {
        let is_shown = if [message.from, message.to].iter().any(|end| matches!(end, NodeId::Coordinator(_))) {
            !self.coordinators.is_empty() && (self.detail.is_full || message.kind == MessageKind::Heartbeat)
        } else {
            self.detail.is_full || self.topology == Topology::Ring || carries_data(message)
        };
        is_shown && message.from != message.to && self.topology != Topology::Crowd
    }

    /// The server beside which a client is drawn: the one that it uses, or else one on its own side of a wall.
    pub(crate) fn neighbour(&self, client: &Client) -> Option<NodeId> {
        let used = NodeId::Server(client.uses?);
        match self.partitions.iter().find(|wall| wall.is_passed_by(client.id, used)) {
            Some(wall) => wall.others.iter().copied().find(|node| matches!(node, NodeId::Server(_))),
            None => Some(used),
        }
    }

    /// Highlights these nodes, and the copies of these files. If there are servers among the nodes, only their copies.
    pub fn highlight(&mut self, nodes: Vec<NodeId>, files: &[FileId]) {
        self.highlighted = nodes;
        for index in 0..self.cards.len() {
            let is_dimmed = self.emphasis(self.cards[index].id.into()) == Some("dimmed");
            for chip in self.cards[index].chips.iter_mut().filter(|chip| chip.kind != "instance") {
                chip.is_highlighted = !is_dimmed && files.contains(&chip.file);
            }
        }
    }

    /// `highlighted`, or `dimmed` for a server beside highlighted ones.
    #[must_use]
    pub fn emphasis(&self, node: NodeId) -> Option<&'static str> {
        let is_server = |node: &NodeId| matches!(node, NodeId::Server(_));
        if self.highlighted.contains(&node) {
            Some("highlighted")
        } else {
            (is_server(&node) && self.highlighted.iter().any(is_server)).then_some("dimmed")
        }
    }

    /// Leaves open which results are wrong, for a reader who is asked just that.
    pub fn hide_anomalies(&mut self) {
        self.annotations.clear();
        self.requests.iter_mut().for_each(Strip::hide_anomalies);
        // A caption reports a loss anyway, and a doomed copy must not look healthy beside it.
        for chip in self.cards.iter_mut().flat_map(|card| &mut card.chips) {
            chip.anomaly.take_if(|_| chip.is_wrong_value);
        }
        for outcome in self.clients.iter_mut().filter_map(|client| client.outcome.as_mut()) {
            outcome.earlier_loss = None;
            if ["good", "bad", "doomed"].contains(&outcome.tone) {
                outcome.status = outcome.reported_status.clone();
                outcome.tone = "unjudged";
            }
        }
    }

    /// Leaves out which server leads.
    pub fn hide_roles(&mut self) {
        self.panels.retain(|panel| !panel.shows_roles());
        self.annotations.clear();
        self.cards.iter_mut().for_each(|card| card.countdown = None);
        for card in self.cards.iter_mut().filter(|card| card.status == ServerStatus::Up) {
            card.role = "";
            card.is_leader = false;
            card.is_notable = false;
        }
    }
}

/// The mark of a copy that a retry has added.
const DUPLICATE: &str = "duplicate";

fn carries_data(message: &MessageView) -> bool {
    match message.kind {
        MessageKind::Request | MessageKind::Answer | MessageKind::Update | MessageKind::FullCopy => true,
        MessageKind::Ack | MessageKind::Control => message.file.is_some(),
        _ => false,
    }
}

fn chain(view: &View, head: Option<ServerId>) -> Vec<ServerId> {
    let next = |id: &ServerId| view.servers.iter().find(|server| server.id == *id)?.station?.next;
    let mut chain = Vec::new();
    // Servers that haven't heard of a change may disagree, and form a loop.
    for server in std::iter::successors(head, next) {
        if chain.contains(&server) {
            break;
        }
        chain.push(server);
    }
    chain
}

fn clients(session: &Session, view: &View, topology: Topology, detail: Detail, names: &Names) -> Vec<Client> {
    let max = match topology {
        Topology::Row => 1,
        Topology::Ring => CLIENTS_LIMIT - 1,
        _ => CLIENTS_LIMIT,
    };
    let client = |(index, id): (usize, ClientId)| {
        let others = if index + 1 == max { view.clients.len() - max } else { 0 };
        let name = match (detail.is_full, others) {
            (true, 0) => names.label(id),
            (true, _) => format!("{} +{others}", names.label(id)),
            (false, 1..) if index > 0 => "Others".to_owned(),
            (false, _) => client_name(id, view, names),
        };
        let cuts = view.client_cuts.iter().map(|link| [link.first, link.second]);
        let cuts = cuts.filter(|ends| {
            ends.contains(&NodeId::Client(id)) && ends.iter().any(|end| matches!(end, NodeId::Server(_)))
        });
        let has_own_box = others == 0 || index == 0;
        let outcome = if has_own_box { Outcome::new(id, session, view, detail.is_full) } else { None };
        let has_one_server = has_own_box && matches!(topology, Topology::Fan | Topology::Ring);
        let uses = if has_one_server {
            links::used_server(id, session, view)
        } else if topology == Topology::Sites {
            links::own_site(id, session, view)
        } else {
            None
        };
        Client { id, name, outcome, uses, is_cut_off: cuts.count() == view.servers.len().max(1) }
    };
    view.clients.iter().map(|client| client.id).take(max).enumerate().map(client).collect()
}
