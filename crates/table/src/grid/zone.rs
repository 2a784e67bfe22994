//! The zones in the table. Each is a floor under its servers.

use std::collections::BTreeSet;
use std::rc::Rc;

use replicarium_engine::sim::{NodeId, ServerId, ZoneId};
use replicarium_engine::world::{Command, Direction, EventKind, View};
use replicarium_session::Session;

use super::Grid;
use super::column::ServerState;
use super::request::MainButton;
use crate::callers::is_cut_from_visitors;
use crate::origin::given;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    pub id: ZoneId,
    pub servers: Vec<ServerId>,
    pub has_power: bool,
    /// Whether its servers reach neither the client nor another zone.
    pub is_cut_off: bool,
}

impl Zone {
    /// Empty if the zones play no part in the run.
    pub(super) fn all(session: &Session, view: &View) -> Vec<Self> {
        if !has_zones(session) {
            return Vec::new();
        }
        let zone = |id: ZoneId| {
            let servers: Vec<ServerId> = view.servers.iter().filter(|one| one.zone == id).map(|one| one.id).collect();
            Self { id, has_power: has_power(id, &servers, session), is_cut_off: is_cut_off(&servers, view), servers }
        };
        view.servers.iter().map(|server| server.zone).collect::<BTreeSet<_>>().into_iter().map(zone).collect()
    }

    pub fn switch(&self) -> MainButton {
        if self.has_power {
            MainButton { label: "Cut the power", command: Command::ZoneOutage { zone: self.id } }
        } else {
            MainButton { label: "Restore the power", command: Command::ZoneReturn { zone: self.id } }
        }
    }

    /// The command that cuts it off, or else restores the links.
    pub fn cut_off(&self) -> Command {
        if self.is_cut_off {
            return Command::HealAll;
        }
        Command::Partition {
            side: self.servers.iter().copied().map(NodeId::from).collect(),
            direction: Direction::Both,
        }
    }

    pub fn new_server(&self) -> Command {
        Command::AddServer { zone: Some(self.id) }
    }
}

/// By default, servers go round the zones in turn. Any other arrangement, a name or an outage is somebody's design.
fn has_zones(session: &Session) -> bool {
    let scenario = session.scenario();
    let zones = &scenario.settings.servers;
    let is_grouped = zones.array_windows().any(|[one, next]| one == next) && zones.iter().any(|zone| *zone != zones[0]);
    let mut commands = scenario.plan.iter().map(|timed| &timed.command).chain(given(session));
    is_grouped
        || scenario.names().iter().any(|(id, _)| id.is_zone())
        || commands.any(|command| matches!(command, Command::ZoneOutage { .. }))
}

/// A server that is restarted by itself brings the power back too.
fn has_power(zone: ZoneId, servers: &[ServerId], session: &Session) -> bool {
    let latest = session.events().incidents().iter().rev().find_map(|event| match event.kind {
        EventKind::ZoneFailed { zone: failed } if failed == zone => Some(false),
        EventKind::ZoneReturned { zone: returned } if returned == zone => Some(true),
        EventKind::ServerRestarted { server, .. } if servers.contains(&server) => Some(true),
        _ => None,
    });
    latest.unwrap_or(true)
}

fn is_cut_off(servers: &[ServerId], view: &View) -> bool {
    let is_inside = |node: NodeId| match node {
        NodeId::Server(server) => Some(servers.contains(&server)),
        _ => None,
    };
    let mut crossing = view.links.iter().filter(|link| {
        is_inside(link.first).zip(is_inside(link.second)).is_some_and(|(first, second)| first != second)
    });
    servers.iter().all(|server| is_cut_from_visitors(*server, view)) && crossing.all(|link| link.cut)
}

impl Grid {
    pub fn zone_of(&self, server: ServerId) -> Option<&Zone> {
        self.zones.iter().find(|zone| zone.servers.contains(&server))
    }

    /// The zone whose outage has stopped a server.
    pub fn outage_of(&self, server: ServerId) -> Option<&Zone> {
        let is_stopped = self.column(server)?.state == ServerState::Crashed;
        self.zone_of(server).filter(|zone| is_stopped && !zone.has_power)
    }

    /// The command that adds a zone with one server. None unless the table shows zones.
    pub fn new_zone(&self) -> Option<Command> {
        let mut unused = (0..=u8::MAX).map(ZoneId).filter(|id| self.zones.iter().all(|zone| zone.id != *id));
        (!self.zones.is_empty()).then(|| Command::AddServer { zone: unused.next() })
    }

    /// What the zones' buttons ask for.
    pub(super) fn zone_commands(&self) -> Vec<Command> {
        let own = self.zones.iter().flat_map(|zone| [zone.switch().command, zone.cut_off(), zone.new_server()]);
        own.chain(self.new_zone()).collect()
    }

    /// For a story that is not about them.
    pub fn hide_zones(&mut self) {
        self.zones.clear();
        for column in &mut self.columns {
            column.zone = None;
        }
        self.sort_columns();
    }

    /// Puts each zone's servers side by side.
    pub(super) fn sort_columns(&mut self) {
        let zones = &self.zones;
        let place = |server: ServerId| (zones.iter().position(|zone| zone.servers.contains(&server)), server);
        if self.columns.is_sorted_by_key(|column| place(column.id)) {
            return;
        }
        sort_few(&mut self.columns, |column| place(column.id));
        for row in &mut self.rows {
            sort_few(&mut Rc::make_mut(row).cells, |cell| place(cell.server));
        }
        for service in &mut self.services {
            sort_few(&mut service.instances, |instance| place(instance.server));
        }
    }
}

/// An insertion sort. The standard one would add kilobytes to the first download for each type.
fn sort_few<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    for next in 1..items.len() {
        let mut index = next;
        while index > 0 && key(&items[index - 1]) > key(&items[index]) {
            items.swap(index - 1, index);
            index -= 1;
        }
    }
}
