//! What the stage shows of a view: only what the story needs.

mod holders;

use replicarium_engine::check::{CopyHealth, LedgerRow, Verdict};
use replicarium_engine::replication::{Description, Layout, Roles};
use replicarium_engine::sim::{ClientId, FileId, LinkQuality, NodeId, ServerId};
use replicarium_engine::world::{
    Command, CopyView, Duty, FileDescription, MAIN_GROUP, MessageKind, MessageView, Role, ServerStatus, ServerView,
    View,
};
use replicarium_session::Session;
use replicarium_stage::logs::Logs;

use crate::action::is_service;
use crate::featured::{Sets, featured};
use crate::history::HistoryPanel;
use crate::rebuilt::{Reading, Rebuilt};
use crate::story::{Narrator, client_name, list, live_copies, primaries, short_name};

/// The last box of so many stands for all further clients too.
const MOST_CLIENTS: usize = 3;

/// How the servers are connected, which decides their layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topology {
    /// A primary and its replicas.
    Fan,
    /// A chain.
    Line,
    /// The instances of a service.
    Pair,
    /// Each file has its own few servers.
    Mesh,
    /// Servers that elect their own leader.
    Ring,
    /// Replicas that are written and read in quorums.
    Column,
    /// The shards of an erasure code.
    Row,
}

impl Topology {
    /// The topology of a view; `before` if the view doesn't show one, as when every server is down.
    pub(crate) fn of(view: &View, before: Self) -> Self {
        let is_on_ring = |copy: &CopyView| {
            copy.group != MAIN_GROUP && view.ledger.rows.iter().any(|row| row.file == copy.file && row.copies.len() > 1)
        };
        let layout = view.policy.description().layout();
        if before == Self::Ring {
            before
        } else if is_service(view) {
            Self::Pair
        } else if layout == Layout::Column {
            Self::Column
        } else if layout == Layout::Row {
            Self::Row
        } else if view.servers.iter().flat_map(|server| &server.copies).any(is_on_ring) {
            Self::Mesh
        } else if view.servers.iter().any(|server| server.station.is_some()) {
            Self::Line
        } else {
            before
        }
    }
}

/// A copy on a server, or the place of one that went with the server's disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Chip {
    pub(crate) file: FileId,
    pub(crate) name: String,
    /// `fresh`, `behind` an unacknowledged version, `stale`, `corrupt`, `gone`, or `lost` if no other copy is left either.
    pub(crate) state: &'static str,
    /// Several if they are siblings.
    pub(crate) versions: Vec<u64>,
    /// That it is a hint, a tombstone or siblings.
    pub(crate) remark: Option<String>,
    /// `data` or `parity` for a shard.
    pub(crate) kind: &'static str,
    /// Identifies the content.
    pub(crate) checksum: Option<u32>,
}

impl Chip {
    pub(crate) fn new(file: FileId, name: String, state: &'static str) -> Self {
        Self { file, name, state, versions: Vec::new(), remark: None, kind: "", checksum: None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Card {
    pub(crate) id: ServerId,
    pub(crate) status: ServerStatus,
    pub(crate) is_leader: bool,
    /// Its role or status in a word, if the story has any use for it.
    pub(crate) role: &'static str,
    /// Its zone, or what is wrong with it that no link shows.
    pub(crate) note: Option<String>,
    pub(crate) chips: Vec<Chip>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Link {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// `live`, `idle`, `bad` or `cut`.
    pub(crate) state: &'static str,
}

/// A file's line in the tally beside the buttons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) file: FileId,
    pub(crate) name: String,
    pub(crate) copies: usize,
    pub(crate) text: String,
    /// `safe`, `risk`, `lost` or `quiet`.
    pub(crate) tone: &'static str,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Scene {
    pub(crate) protocol: Description,
    pub(crate) topology: Topology,
    /// The newest primary.
    pub(crate) hub: Option<ServerId>,
    pub(crate) cards: Vec<Card>,
    pub(crate) clients: Vec<(ClientId, String)>,
    /// Its label, and whether it works; only if the story involves it.
    pub(crate) coordinator: Option<(String, bool)>,
    pub(crate) links: Vec<Link>,
    /// Which server waits for what.
    pub(crate) waiting: Option<(ServerId, String)>,
    pub(crate) tallies: Vec<Tally>,
    pub(crate) history: Option<HistoryPanel>,
    /// The terms and logs of a ring.
    pub(crate) logs: Option<Logs>,
    /// The brackets of a column.
    pub(crate) sets: Option<Sets>,
    /// The file below a row.
    pub(crate) rebuilt: Option<Rebuilt>,
}

/// Whether the simple view draws a message. It leaves out the coordinator's traffic, and shows heartbeats only in a
/// ring, where they reset the election timers.
pub(crate) fn is_drawn(message: &MessageView, topology: Topology) -> bool {
    let is_coordinator = |node: NodeId| matches!(node, NodeId::Coordinator(_));
    let is_data = match message.kind {
        MessageKind::Request | MessageKind::Answer | MessageKind::Update | MessageKind::FullCopy => true,
        MessageKind::Ack | MessageKind::Control => message.file.is_some(),
        _ => false,
    };
    let is_shown = is_data || topology == Topology::Ring;
    is_shown && message.from != message.to && !is_coordinator(message.from) && !is_coordinator(message.to)
}

impl Scene {
    /// `rebuilt` is that of the scene before, which is kept if a read would still give the same.
    pub(crate) fn of(
        session: &Session,
        view: &View,
        narrator: &Narrator,
        topology: Topology,
        rebuilt: Option<Rebuilt>,
    ) -> Self {
        let file = featured(session, view);
        let rebuilt = file.as_ref().and_then(|file| Rebuilt::of(session, view, file, rebuilt));
        let planned = session.scenario().plan.iter().chain(session.commands()).map(|timed| &timed.command);
        let has_zones = planned.clone().any(|command| matches!(command, Command::ZoneOutage { .. }));
        let has_coordinator = planned.clone().any(|command| matches!(command, Command::CrashCoordinator { .. }))
            || view.coordinator.nodes.iter().any(|node| !node.is_up);
        let card = |server: &ServerView| {
            let (role, is_leader) = role(server, view, topology);
            let chips: Vec<Chip> = match &file {
                Some(file) => holders::chip(file, server, session.file_name(file.file)).into_iter().collect(),
                None => chips(server, view, narrator),
            };
            // A shard has no room for its state.
            let damaged = chips.iter().find(|chip| !chip.kind.is_empty() && ["corrupt", "stale"].contains(&chip.state));
            let note = damaged.map(|chip| chip.state.to_owned()).or_else(|| ailment(server, view));
            let note = note.or_else(|| has_zones.then(|| server.zone.to_string()));
            Card { id: server.id, status: server.status, is_leader, role, note, chips }
        };
        let most_clients = if topology == Topology::Ring { MOST_CLIENTS - 1 } else { MOST_CLIENTS };
        let mut clients: Vec<(ClientId, String)> =
            view.clients.iter().take(most_clients).map(|client| (client.id, client_name(client.id, view))).collect();
        if let Some((_, name)) = clients.last_mut().filter(|_| view.clients.len() > most_clients) {
            "Others".clone_into(name);
        }
        let primaries = view.servers.iter().filter(|server| server.role == Role::Primary);
        let hub = primaries.max_by_key(|server| server.epoch).map(|server| server.id);
        let hub = hub.or(view.coordinator.primary).or_else(|| narrator.last_primary());
        let mut pairs = pairs(view, topology, hub, &clients);
        if topology == Topology::Column {
            pairs.extend(holders::column_links(file.as_ref(), view, narrator.contacts()));
        }
        let mut links = links(view, pairs);
        if let Some((rebuilt, file)) = rebuilt.as_ref().zip(file.as_ref()) {
            link_shards(&mut links, rebuilt, file, view);
        }
        Self {
            protocol: session.description(),
            topology,
            hub,
            cards: view.servers.iter().map(card).collect(),
            links,
            clients,
            coordinator: has_coordinator.then(|| coordinator(view)),
            waiting: view.servers.iter().find_map(waiting).filter(|_| topology != Topology::Ring),
            tallies: view.ledger.rows.iter().map(|row| tally(row, view)).collect(),
            history: None,
            logs: None,
            sets: file.as_ref().filter(|_| topology == Topology::Column).map(Sets::of),
            rebuilt,
        }
    }

    pub(crate) fn hide_roles(&mut self) {
        for card in self.cards.iter_mut().filter(|card| card.status == ServerStatus::Up) {
            (card.role, card.is_leader) = ("", false);
        }
    }
}

/// A server's role in a word, and whether it leads.
fn role(server: &ServerView, view: &View, topology: Topology) -> (&'static str, bool) {
    let instances = view.services.iter().flat_map(|service| &service.instances);
    let duty = instances.into_iter().find(|instance| instance.server == server.id).map(|instance| instance.duty);
    let roles = view.policy.description().roles().unwrap_or(Roles::PRIMARY);
    let replicates = || view.ledger.rows.is_empty() || view.ledger.rows.iter().any(|row| row.copies.len() > 1);
    match (server.status, topology) {
        (ServerStatus::Killed, _) => ("killed", false),
        (ServerStatus::Crashed, _) => ("crashed", false),
        (ServerStatus::Paused, _) => ("paused", false),
        (ServerStatus::Up, Topology::Pair) => match duty {
            Some(Duty::Serves) => ("active", true),
            Some(Duty::StandsBy) => ("standby", false),
            Some(Duty::Joins) => ("joining", false),
            Some(Duty::Down) | None => ("", false),
        },
        (ServerStatus::Up, Topology::Mesh | Topology::Column | Topology::Row) => ("", false),
        (ServerStatus::Up, Topology::Ring) if server.role == Role::Primary => ("leader", true),
        (ServerStatus::Up, Topology::Ring) => ("follower", false),
        (ServerStatus::Up, _) if view.servers.len() == 1 || !replicates() => ("", false),
        (ServerStatus::Up, _) => match (server.station, server.role) {
            (Some(station), role) => (station.title, role == Role::Primary),
            (None, Role::Primary) => (roles.leader, true),
            (None, Role::Replica) => (roles.follower, false),
            (None, Role::Joining | Role::Down) => {
                (if server.copies.is_empty() { "joining" } else { roles.follower }, false)
            }
        },
    }
}

fn ailment(server: &ServerView, view: &View) -> Option<String> {
    let node = NodeId::Server(server.id);
    let mut to_coordinator =
        view.links.iter().filter(|link| link.first == node && matches!(link.second, NodeId::Coordinator(_))).peekable();
    let note = if server.status != ServerStatus::Up {
        return None;
    } else if server.disk.full {
        "disk full"
    } else if server.disk.slow_factor > 1 {
        "slow disk"
    } else if to_coordinator.peek().is_some() && to_coordinator.all(|link| link.cut) {
        "heartbeats blocked"
    } else if server.clock_drift_ppm != 0 {
        if server.clock_drift_ppm < 0 { "slow clock" } else { "fast clock" }
    } else {
        return None;
    };
    Some(note.to_owned())
}

fn chips(server: &ServerView, view: &View, narrator: &Narrator) -> Vec<Chip> {
    if server.status == ServerStatus::Killed {
        let was_here = |row: &&LedgerRow| {
            let is_member = row.copies.iter().any(|(id, _)| *id == server.id);
            is_member && row.verdict != Verdict::Deleted && narrator.existed_when_killed(server.id, row.file)
        };
        let chip = |row: &LedgerRow| {
            let is_left = row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
            let state = if is_left { "gone" } else { "lost" };
            Chip::new(row.file, short_name(&row.name), state)
        };
        return view.ledger.rows.iter().filter(was_here).map(chip).collect();
    }
    let chip = |copy: &CopyView| {
        // A replica looks behind as soon as its primary has a newer version, before that is acknowledged.
        let mut others = view.servers.iter().flat_map(|other| &other.copies);
        let is_behind = others.any(|other| other.file == copy.file && other.is_primary && other.version > copy.version);
        let state = match copy.health {
            CopyHealth::Corrupt => "corrupt",
            CopyHealth::Stale | CopyHealth::Missing => "stale",
            CopyHealth::Fresh if is_behind => "behind",
            CopyHealth::Fresh => "fresh",
        };
        let (versions, checksum) = (vec![copy.version.0], Some(copy.content.checksum()));
        Chip { versions, checksum, ..Chip::new(copy.file, short_name(&copy.name), state) }
    };
    server.copies.iter().map(chip).collect()
}

fn pairs(
    view: &View,
    topology: Topology,
    hub: Option<ServerId>,
    clients: &[(ClientId, String)],
) -> Vec<(NodeId, NodeId)> {
    let servers = || view.servers.iter().map(|server| NodeId::Server(server.id));
    let clients = || clients.iter().map(|(id, _)| NodeId::Client(*id));
    let mut pairs: Vec<(NodeId, NodeId)> = Vec::new();
    match topology {
        Topology::Fan => {
            let mut hubs = primaries(MAIN_GROUP, view);
            if hubs.is_empty() {
                hubs.extend(hub);
            }
            let is_replicated = view.ledger.rows.is_empty() || view.ledger.rows.iter().any(|row| row.copies.len() > 1);
            for hub in hubs.into_iter().map(NodeId::Server) {
                pairs.extend(clients().map(|client| (client, hub)));
                pairs.extend(servers().filter(|_| is_replicated).map(|server| (hub, server)));
            }
        }
        Topology::Line => {
            for (server, station) in view.servers.iter().filter_map(|server| Some((server, server.station?))) {
                pairs.extend(station.next.map(|next| (server.id.into(), next.into())));
                if server.role == Role::Primary || station.next.is_none() {
                    pairs.extend(clients().map(|client| (client, server.id.into())));
                }
            }
        }
        Topology::Pair => pairs.extend(clients().flat_map(|client| servers().map(move |server| (client, server)))),
        Topology::Ring => {
            pairs.extend(servers().flat_map(|one| servers().map(move |other| (one, other))));
            for leader in primaries(MAIN_GROUP, view) {
                pairs.extend(clients().map(|client| (client, leader.into())));
            }
        }
        Topology::Row => {
            let neighbours = servers().zip(servers().skip(1));
            pairs.extend(neighbours.filter(|(one, other)| link_state(view, *one, *other) == "cut"));
        }
        Topology::Mesh | Topology::Column => {}
    }
    let drawn = view.messages.iter().filter(|message| is_drawn(message, topology));
    pairs.extend(drawn.map(|message| (message.from, message.to)));
    pairs
}

fn links(view: &View, pairs: Vec<(NodeId, NodeId)>) -> Vec<Link> {
    let mut links: Vec<Link> = Vec::new();
    for (one, other) in pairs {
        let (from, to) = (one.min(other), one.max(other));
        if from != to && !links.iter().any(|link| (link.from, link.to) == (from, to)) {
            links.push(Link { from, to, state: link_state(view, from, to) });
        }
    }
    links
}

/// Adds a line from each shard to the file; it is solid if the shard was decoded.
fn link_shards(links: &mut Vec<Link>, rebuilt: &Rebuilt, file: &FileDescription, view: &View) {
    let Some(client) = view.clients.first().filter(|_| rebuilt.reading != Reading::BeingWritten) else { return };
    for holder in &file.holders {
        let (one, other) = (NodeId::Server(holder.server), NodeId::Client(client.id));
        let (from, to) = (one.min(other), one.max(other));
        if !links.iter().any(|link| (link.from, link.to) == (from, to)) {
            links.push(Link {
                from,
                to,
                state: if rebuilt.sources().contains(&holder.server) { "live" } else { "idle" },
            });
        }
    }
}

fn link_state(view: &View, from: NodeId, to: NodeId) -> &'static str {
    let link = view.links.iter().chain(&view.client_cuts).find(|link| (link.first, link.second) == (from, to));
    let is_end = |id: ServerId| [from, to].contains(&id.into());
    let mut instances = view.services.iter().flat_map(|service| &service.instances);
    let is_idle = view.servers.iter().any(|server| is_end(server.id) && server.status != ServerStatus::Up)
        || (is_service(view) && instances.any(|one| is_end(one.server) && one.duty != Duty::Serves));
    match link {
        Some(link) if link.cut => "cut",
        _ if is_idle => "idle",
        Some(link) if link.quality != LinkQuality::default() => "bad",
        _ => "live",
    }
}

fn coordinator(view: &View) -> (String, bool) {
    let (up, all) = (view.coordinator.nodes.iter().filter(|node| node.is_up).count(), view.coordinator.nodes.len());
    let label = match (up, all) {
        (0, 1) => "Coordinator: down".to_owned(),
        (_, 1) => "Coordinator".to_owned(),
        _ => format!("Coordinators: {up} of {all} up"),
    };
    (label, 2 * up > all)
}

fn waiting(server: &ServerView) -> Option<(ServerId, String)> {
    let waiting = server.waiting.as_ref().filter(|_| server.status == ServerStatus::Up && server.station.is_none())?;
    let needed = waiting.acks_needed.checked_sub(waiting.acks).filter(|needed| *needed > 0)?;
    let acks = match waiting.missing.as_slice() {
        [only] => format!("{only}'s ack"),
        all if all.len() == needed => format!("acks from {}", list(all, 2, "replicas")),
        _ if needed == 1 => "one more ack".to_owned(),
        _ => format!("{needed} more acks"),
    };
    let what = if waiting.queued > 0 { "The next update" } else { "The write" };
    Some((server.id, format!("{what} waits for {acks}.")))
}

fn tally(row: &LedgerRow, view: &View) -> Tally {
    let copies = live_copies(row, view).len();
    let (copies, text, tone) = match row.verdict {
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => {
            let is_left = row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
            (0, if is_left { "write lost" } else { "lost" }.to_owned(), "lost")
        }
        Verdict::Pending => (0, "being written".to_owned(), "quiet"),
        Verdict::Deleted => (0, "deleted".to_owned(), "quiet"),
        _ if copies == 0 => (0, "unavailable".to_owned(), "risk"),
        _ if copies == 1 => (1, "only 1 copy".to_owned(), "risk"),
        _ => (copies, format!("{copies} copies"), "safe"),
    };
    Tally { file: row.file, name: short_name(&row.name), copies, text, tone }
}
