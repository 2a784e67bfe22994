//! Faults as choices: the states of a disk, a clock or a link, and the commands that set them.

use replicarium_engine::sim::{DiskCondition, LinkQuality, NodeId, ZoneId};
use replicarium_engine::world::{Command, Direction, LinkView, ServerStatus, ServerView, View};

use crate::labels;

/// The slowdown of a slow disk or link.
const SLOW_FACTOR: u16 = 10;
/// The drift of a fast or slow clock: 10 %, in parts per million.
const DRIFT_PPM: i32 = 100_000;

/// A state that the user can choose, with the commands that set it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choice {
    pub(crate) slug: &'static str,
    pub(crate) name: &'static str,
    pub(crate) commands: Vec<Command>,
}

/// The possible states of a disk, clock or link, and the slug of the current one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choices {
    pub(crate) present: &'static str,
    pub(crate) all: Vec<Choice>,
}

impl Choices {
    /// The name of the current state.
    pub(crate) fn present_name(&self) -> &'static str {
        self.all.iter().find(|choice| choice.slug == self.present).map_or(self.present, |choice| choice.name)
    }
}

/// A command with a slug and a label.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Offer {
    pub(crate) slug: &'static str,
    pub(crate) label: String,
    pub(crate) command: Command,
}

pub(crate) fn disk(server: &ServerView) -> Choices {
    let set = |full: bool, slow_factor: u16| {
        vec![Command::SetDisk { server: server.id, condition: DiskCondition { full, slow_factor } }]
    };
    let present = match server.disk {
        DiskCondition { full: true, .. } => "full",
        DiskCondition { slow_factor: 1, .. } => "usual",
        DiskCondition { .. } => "slow",
    };
    let all = vec![
        Choice { slug: "usual", name: "normal", commands: set(false, 1) },
        Choice { slug: "slow", name: "10× slower", commands: set(false, SLOW_FACTOR) },
        Choice { slug: "full", name: "full", commands: set(true, 1) },
    ];
    Choices { present, all }
}

pub(crate) fn clock(server: &ServerView) -> Choices {
    let set = |drift_ppm: i32| vec![Command::SkewClock { server: server.id, offset_us: 0, drift_ppm }];
    let present = match server.clock_drift_ppm {
        0 => "right",
        drift if drift > 0 => "fast",
        _ => "slow",
    };
    let all = vec![
        Choice { slug: "right", name: "accurate", commands: set(0) },
        Choice { slug: "fast", name: "10 % fast", commands: set(DRIFT_PPM) },
        Choice { slug: "slow", name: "10 % slow", commands: set(-DRIFT_PPM) },
    ];
    Choices { present, all }
}

/// The states of a link as seen from `own`: healthy, cut, cut in one direction, lossy or slow.
pub(crate) fn link(own: NodeId, link: &LinkView) -> Choices {
    let other = if link.first == own { link.second } else { link.first };
    let present = match (link.cut, link.cut_from, link.quality) {
        (true, None, _) => "cut",
        (true, Some(from), _) if from == own => "mute",
        (true, Some(_), _) => "deaf",
        (false, _, quality) if quality.loss_per_mille > 0 => "lossy",
        (false, _, quality) if quality.slow_factor > 1 => "slow",
        (false, ..) => "whole",
    };
    let is_healthy = present == "whole";
    // Heal a faulty link first, so that the chosen state replaces the old one instead of adding to it.
    let commands = |command: Option<Command>| {
        let heal = (!is_healthy).then_some(Command::HealLink { first: own, second: other });
        heal.into_iter().chain(command).collect::<Vec<_>>()
    };
    let bad = |loss_per_mille: u16, slow_factor: u16| {
        let quality = LinkQuality { loss_per_mille, slow_factor, ..LinkQuality::default() };
        commands(Some(Command::SetLink { from: own, to: other, both_ways: true, quality }))
    };
    let one_way = |from: NodeId, to: NodeId| commands(Some(Command::CutOneWay { from, to }));
    let all = vec![
        Choice { slug: "whole", name: "healthy", commands: commands(None) },
        Choice { slug: "cut", name: "cut", commands: commands(Some(Command::CutLink { first: own, second: other })) },
        Choice { slug: "mute", name: "outgoing cut", commands: one_way(own, other) },
        Choice { slug: "deaf", name: "incoming cut", commands: one_way(other, own) },
        Choice { slug: "lossy", name: "30 % loss", commands: bad(300, 1) },
        Choice { slug: "slow", name: "10× slower", commands: bad(0, SLOW_FACTOR) },
    ];
    Choices { present, all }
}

pub(crate) fn is_cut_off(node: NodeId, view: &View) -> bool {
    let mut own = view.links.iter().filter(|link| link.first == node || link.second == node).peekable();
    own.peek().is_some() && own.all(|link| link.cut)
}

/// Offers to isolate a node, or to heal all links if it is already isolated.
pub(crate) fn cut_off(node: NodeId, view: &View) -> Offer {
    if is_cut_off(node, view) {
        return Offer { slug: "heal-all", label: "Restore the links".to_owned(), command: Command::HealAll };
    }
    let command = Command::Partition { side: vec![node], direction: Direction::Both };
    Offer { slug: "partition", label: format!("Cut off {}", labels::node_name(node, view)), command }
}

/// Offers to cut a zone's power, or to restore it.
pub(crate) fn power(zone: ZoneId, view: &View) -> Option<Offer> {
    let here = |status: ServerStatus| view.servers.iter().any(|other| other.zone == zone && other.status == status);
    if here(ServerStatus::Up) || here(ServerStatus::Paused) {
        let command = Command::ZoneOutage { zone };
        Some(Offer { slug: "outage", label: format!("{zone}: power outage"), command })
    } else if here(ServerStatus::Crashed) {
        let command = Command::ZoneReturn { zone };
        Some(Offer { slug: "return", label: format!("{zone}: restore power"), command })
    } else {
        None
    }
}

/// Whether any link is cut or degraded.
pub(crate) fn is_anything_to_heal(view: &View) -> bool {
    let is_faulty = |link: &LinkView| link.cut || link.quality != LinkQuality::default();
    view.links.iter().chain(&view.client_cuts).any(is_faulty)
}
