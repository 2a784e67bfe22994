//! What a thumbnail shows: the table's servers, copies, wires and messages, without their texts.

use std::sync::Arc;

use replicarium_engine::sim::{FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{Duty, MessageKind, MessageView, ServerStatus, View};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::hue::{HUES, hue_index};
use replicarium_stage::logs::{Cell as LogCell, Logs};
use replicarium_stage::scene::panels::Panel;
use replicarium_stage::scene::{Card, Chip, Link, Scene, Topology};

use crate::run::Run;

const SERVERS_LIMIT: usize = 8;
const CLIENTS_LIMIT: usize = 2;
const ROWS_LIMIT: usize = 6;
const ENTRIES_LIMIT: usize = 4;
const MESSAGES_LIMIT: usize = 4;
const QUEUE_LIMIT: usize = 5;

/// The moment of a scenario that a thumbnail shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShownMoment {
    /// A step of its story, counted from 1.
    Step(usize),
    /// A time since the start of its run.
    At(Span),
}

/// A cluster at one moment. Two equal pictures look the same.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    pub(super) columns: Vec<Column>,
    pub(super) clients: Vec<NodeId>,
    /// Whether each node of the coordinator is down.
    pub(super) coordinators: Vec<bool>,
    pub(super) wires: Vec<Wire>,
    /// What went wrong, in the stage's words.
    pub(super) trouble: Option<String>,
}

/// A server, or the backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Column {
    pub(super) server: Option<ServerId>,
    /// A server's status word, or `backup`.
    pub(super) status: &'static str,
    pub(super) badge: Option<Badge>,
    pub(super) border: Border,
    pub(super) queue: usize,
    pub(super) cells: Vec<Option<Cell>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Badge {
    Primary,
    Candidate,
}

/// What separates a column from the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Border {
    None,
    Zone,
    Partition,
}

/// A copy, a shard, an instance or an entry of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cell {
    pub(super) shape: Shape,
    pub(super) state: State,
    pub(super) hue: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Whole,
    Siblings,
    Shard,
    Instance,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Fresh,
    /// It is only in memory, or it is parity.
    Faint,
    Behind,
    Wrong,
    Gone,
    Lost,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Wire {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The state of the stage's link.
    pub(super) state: &'static str,
    pub(super) messages: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) cargo: Cargo,
    /// Its distance from the wire's `from`, in tenths of the wire.
    pub(super) tenths: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cargo {
    Data { hue: usize },
    Ack,
    Other,
    Doomed,
}

impl Picture {
    /// Runs a scenario to a moment. There is no picture of a step that its story doesn't have or reach.
    #[must_use]
    pub fn new(scenario: &Arc<Scenario>, moment: ShownMoment) -> Option<Self> {
        let original = Session::new(scenario, scenario.seed);
        let (session, at) = match moment {
            ShownMoment::At(at) => (original, at),
            ShownMoment::Step(number) => {
                let index = number.checked_sub(1)?;
                let at = original.check_steps().get(index)?.at?;
                (original.run_of_step(original.steps().get(index)?).ok()?, at)
            }
        };
        let at = session.start() + at;
        let mut run = Run::new(session);
        run.show_step(at, &[]);
        Some(Self::from_run(&run))
    }

    fn from_run(run: &Run) -> Self {
        let scene = run.scene();
        let mut columns = servers(run);
        columns.extend(backup(run));
        let clients: Vec<NodeId> =
            scene.clients.iter().take(CLIENTS_LIMIT).map(|client| NodeId::Client(client.id)).collect();
        let is_drawn = |node: NodeId| match node {
            NodeId::Server(id) => columns.iter().any(|column| column.server == Some(id)),
            _ => clients.contains(&node),
        };
        let links = scene.links.iter().filter(|link| is_drawn(link.from) && is_drawn(link.to));
        let wires = links.filter_map(|link| wire(link, run)).collect();
        let coordinators = scene.coordinators.iter().map(|node| node.tone == "down").collect();
        Self { columns, clients, coordinators, wires, trouble: trouble(scene) }
    }
}

fn servers(run: &Run) -> Vec<Column> {
    let scene = run.scene();
    let side = |card: &Card| scene.partitions.first().map(|wall| wall.side.contains(&card.id.into()));
    let mut cards: Vec<&Card> = scene.cards.iter().take(SERVERS_LIMIT).collect();
    let first_side = cards.first().and_then(|card| side(card));
    let has_zones = !scene.zones.is_empty();
    cards.sort_by_key(|card| (side(card) != first_side, has_zones.then_some(card.zone)));
    let files = files(scene);
    let work = run.session().world().queued_work();
    let queued: Vec<ServerId> = work.into_iter().map(|work| work.server).collect();
    let column = |(index, card): (usize, &&Card)| Column {
        server: Some(card.id),
        status: card.status_word(),
        badge: badge(card, scene),
        border: match cards[..index].last() {
            Some(before) if side(before) != side(card) => Border::Partition,
            Some(before) if has_zones && before.zone != card.zone => Border::Zone,
            _ => Border::None,
        },
        queue: queued.iter().filter(|server| **server == card.id).count().min(QUEUE_LIMIT),
        cells: match &scene.logs {
            Some(logs) => entries(logs, card.id),
            None => cells(card, &files, run.view()),
        },
    };
    cards.iter().enumerate().map(column).collect()
}

fn backup_files(scene: &Scene) -> Option<Vec<FileId>> {
    scene.panels.iter().find_map(|panel| match panel {
        Panel::Backup(backup) => Some(backup.files.iter().map(|(file, _)| *file).collect()),
        _ => None,
    })
}

/// The scene has an instance only where there are files too, so instances come from the view.
fn copies(card: &Card) -> impl Iterator<Item = &Chip> {
    card.chips.iter().filter(|chip| chip.kind != "instance")
}

/// The files that have a row.
fn files(scene: &Scene) -> Vec<FileId> {
    let mut files: Vec<FileId> = scene.cards.iter().flat_map(copies).map(|chip| chip.file).collect();
    files.extend(backup_files(scene).unwrap_or_default());
    files.sort_unstable();
    files.dedup();
    files
}

/// As in the table, the services come before the files.
fn cells(card: &Card, files: &[FileId], view: &View) -> Vec<Option<Cell>> {
    let instances = view.services.iter().map(|service| {
        let state = match service.instances.iter().find(|instance| instance.server == card.id)?.duty {
            Duty::Serves => State::Fresh,
            Duty::Down => State::Gone,
            _ => State::Behind,
        };
        Some(Cell { shape: Shape::Instance, state, hue: 0 })
    });
    let copies = files.iter().map(|file| copies(card).find(|chip| chip.file == *file).map(cell));
    instances.chain(copies).take(ROWS_LIMIT).collect()
}

fn cell(chip: &Chip) -> Cell {
    let shape = match chip.kind {
        "data" | "parity" => Shape::Shard,
        _ if chip.versions.len() > 1 => Shape::Siblings,
        _ => Shape::Whole,
    };
    let state = match chip.state {
        "lost" => State::Lost,
        "gone" => State::Gone,
        "corrupt" => State::Wrong,
        "behind" | "stale" => State::Behind,
        _ if chip.anomaly.is_some() => State::Wrong,
        _ if chip.on_disk.is_some() || chip.kind == "parity" => State::Faint,
        _ => State::Fresh,
    };
    Cell { shape, state, hue: hue_index(chip.file) }
}

/// The end of a server's log. An entry has the colour of its term.
fn entries(logs: &Logs, server: ServerId) -> Vec<Option<Cell>> {
    let is_entry = |cell: &LogCell| matches!(cell, LogCell::Entry { .. });
    let end = logs.rows.iter().filter_map(|row| row.cells.iter().rposition(is_entry)).max().map_or(0, |last| last + 1);
    let cells = logs.rows.iter().filter(|row| row.server == server).flat_map(|row| &row.cells);
    let entry = |cell: &LogCell| {
        let LogCell::Entry { term, is_committed, .. } = cell else { return None };
        let hue = usize::try_from(term.saturating_sub(1)).ok()? % HUES.len();
        Some(Cell { shape: Shape::Whole, state: if *is_committed { State::Fresh } else { State::Behind }, hue })
    };
    cells.take(end).skip(end.saturating_sub(ENTRIES_LIMIT)).map(entry).collect()
}

fn backup(run: &Run) -> Option<Column> {
    let stored = backup_files(run.scene())?;
    let copy =
        |file| stored.contains(&file).then(|| Cell { shape: Shape::Whole, state: State::Fresh, hue: hue_index(file) });
    let services = run.view().services.iter().map(|_| None);
    let cells = services.chain(files(run.scene()).into_iter().map(copy)).take(ROWS_LIMIT).collect();
    Some(Column { server: None, status: "backup", badge: None, border: Border::None, queue: 0, cells })
}

fn badge(card: &Card, scene: &Scene) -> Option<Badge> {
    let mut rows = scene.logs.iter().flat_map(|logs| &logs.rows);
    if card.status != ServerStatus::Up {
        None
    } else if card.is_leader {
        Some(Badge::Primary)
    } else {
        rows.any(|row| row.server == card.id && row.votes.is_some()).then_some(Badge::Candidate)
    }
}

/// Where every server has a link to every other, only the busy and the broken ones are drawn.
fn wire(link: &Link, run: &Run) -> Option<Wire> {
    let traffic = run.traffic();
    let ends = [link.from, link.to];
    let on_link = traffic.messages.iter().filter(|one| ends.contains(&one.from) && ends.contains(&one.to));
    let shown = on_link.filter(|one| run.scene().draws(one) && one.kind != MessageKind::Heartbeat);
    let messages: Vec<Message> = shown.take(MESSAGES_LIMIT).map(|one| message(one, link, traffic.now)).collect();
    let is_sparse = matches!(run.scene().topology, Topology::Fan | Topology::Line | Topology::Pair);
    let is_needed = match link.state {
        "cut" | "bad" => true,
        "live" => is_sparse || run.scene().cards.len() <= 3 || matches!(link.to, NodeId::Client(_)),
        _ => false,
    };
    (is_needed || !messages.is_empty()).then_some(Wire { from: link.from, to: link.to, state: link.state, messages })
}

fn message(message: &MessageView, link: &Link, now: Time) -> Message {
    let cargo = match (message.kind, message.file) {
        _ if message.doomed => Cargo::Doomed,
        (MessageKind::Ack | MessageKind::VoteGranted, _) => Cargo::Ack,
        (_, Some(file)) => Cargo::Data { hue: hue_index(file) },
        (_, None) => Cargo::Other,
    };
    let duration = message.arrives.since(message.sent).as_micros().max(1);
    let covered = u8::try_from(10 * now.since(message.sent).as_micros() / duration).unwrap_or(10).min(10);
    Message { cargo, tenths: if message.from == link.from { covered } else { 10 - covered } }
}

fn trouble(scene: &Scene) -> Option<String> {
    let mut outcomes = scene.clients.iter().filter_map(|client| client.outcome.as_ref());
    outcomes.find(|outcome| ["bad", "unsuccessful"].contains(&outcome.tone)).map(|outcome| outcome.status.clone())
}
