//! Changes of design that no command can make. The run's actions are repeated on the new design, and it keeps its place.

use std::sync::Arc;

use replicarium_engine::notation::Named;
use replicarium_engine::sim::{NodeId, ServerId, Span, Time, ZoneId};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand, toml_string};
use replicarium_session::{Opened, Opening, Session};

use crate::opening::{NOT_LOADED, refusal, with_settings};

/// A rerun resumes so long before an action, so that the cluster is seen before it.
const LEAD: Span = Span::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Redesign {
    /// Its own ID takes the name away.
    NameServer(ServerId, String),
    NameZone(ZoneId, String),
    /// Puts the first half of the servers into one zone, and the rest into another.
    TwoZones,
    /// Gives the coordinator so many nodes, of which the first run on these servers.
    Coordinator {
        nodes: usize,
        servers: Vec<ServerId>,
    },
}

impl Redesign {
    /// Repeats a short run at once. The error is a sentence for the visitor.
    pub fn apply(&self, session: &Session) -> Result<Session, String> {
        let opened = self.opening(session)?.go_on(|| true).map_err(|error| refusal(&error))?;
        self.resumed(opened.ok_or(NOT_LOADED)?, session.now().since(session.start()))
    }

    /// The whole run on the new design, including the actions that a replay has not reached.
    pub fn opening(&self, session: &Session) -> Result<Opening, String> {
        let since_start = |time: Time| time.since(session.start());
        let again = |timed: &TimedCommand| TimedCommand {
            at: Time::ZERO + since_start(timed.at),
            command: timed.command.clone(),
        };
        let mut commands: Vec<TimedCommand> = session.commands().iter().map(again).collect();
        let end = session.commands().last().map_or(session.now(), |last| last.at.max(session.now()));
        let old = session.scenario();
        let scenario = match self {
            Self::NameServer(server, name) => changed(old, &[server_names(old, *server, name)])?,
            Self::NameZone(zone, name) => with_zone_name(old, *zone, name)?,
            Self::Coordinator { nodes, servers } => {
                place_coordinator(&mut commands, *nodes, servers, Time::ZERO + since_start(end));
                let first = old.settings.coordinator_servers.iter().take(*nodes).map(ToString::to_string);
                let count = Override { key: "cluster.coordinators".to_owned(), value: nodes.to_string() };
                changed(old, &[list_setting("cluster.coordinator_servers", first), count])?
            }
            Self::TwoZones => {
                let count = old.settings.servers.len();
                let zones: Vec<ZoneId> = (0..count).map(|index| ZoneId(u8::from(2 * index >= count))).collect();
                changed(old, &[zone_list(&zones, |_| None)])?
            }
        };
        Ok(Opening::like_until(&Arc::new(scenario), session.seed(), commands, since_start(end)))
    }

    /// The run that [`Self::opening`] has opened, at the moment from which it continues. The old run was at `clock`.
    pub fn resumed(&self, Opened { mut session, refused, .. }: Opened, clock: Span) -> Result<Session, String> {
        if refused > 0 {
            return Err(refusal(&"one of your earlier actions can't be repeated with that design"));
        }
        let present = session.start() + clock;
        let place = match self {
            Self::NameServer(..) | Self::NameZone(..) => None,
            Self::TwoZones => before_last_fault(&session).map(|time| time.min(present)),
            Self::Coordinator { .. } => {
                let is_placement = |timed: &&TimedCommand| matches!(timed.command, Command::PlaceCoordinator { .. });
                session.commands().iter().rfind(is_placement).map(|timed| timed.at)
            }
        };
        let place = place.unwrap_or(present);
        if place < session.now() {
            session.seek(place);
        }
        Ok(session)
    }
}

/// Places the nodes just before the last fault, so that they meet it. If the user has changed the cluster since, their
/// servers may not have been running then, and so they are placed at the `end`.
fn place_coordinator(commands: &mut Vec<TimedCommand>, nodes: usize, servers: &[ServerId], end: Time) {
    for timed in commands.iter_mut() {
        if let Command::PlaceCoordinator { servers } = &mut timed.command {
            servers.truncate(nodes);
        }
    }
    let is_request = |command: &Command| matches!(*command.plain(), Command::Write { .. } | Command::Read { .. });
    let last_change = commands.iter().rposition(|timed| !is_request(&timed.command));
    let command = Command::PlaceCoordinator { servers: servers.to_vec() };
    match last_change.filter(|index| commands[*index].command.is_fault()) {
        Some(fault) => {
            let previous = commands[..fault].last().map_or(Time::ZERO, |timed| timed.at);
            let at = previous.max(Time::ZERO + commands[fault].at.since(Time::ZERO + LEAD));
            commands.insert(fault, TimedCommand { at, command });
        }
        None => commands.push(TimedCommand { at: end, command }),
    }
}

fn before(action: &TimedCommand, session: &Session) -> Time {
    session.start() + action.at.since(session.start() + LEAD)
}

fn before_last_fault(session: &Session) -> Option<Time> {
    Some(before(session.commands().iter().rfind(|timed| timed.command.is_fault())?, session))
}

/// Moves a rerun to just before the user's last fault, or else the last action. A run without actions stays at its start.
pub fn resume(mut session: Session) -> Session {
    let last_action = session.commands().last().map(|timed| before(timed, &session));
    if let Some(place) = before_last_fault(&session).or(last_action) {
        session.seek(place);
    }
    session
}

fn changed(scenario: &Scenario, settings: &[Override]) -> Result<Scenario, String> {
    with_settings(scenario, settings).map_err(|error| refusal(&error.message))
}

fn list_setting(key: &str, items: impl Iterator<Item = String>) -> Override {
    let items: Vec<String> = items.map(|item| toml_string(&item)).collect();
    Override { key: key.to_owned(), value: format!("[{}]", items.join(", ")) }
}

fn server_names(scenario: &Scenario, renamed: ServerId, name: &str) -> Override {
    let names = scenario.names();
    let named = names
        .iter()
        .filter_map(|(id, _)| if let Named::Node(NodeId::Server(server)) = id { Some(server) } else { None });
    let last = named.fold(renamed, ServerId::max).0;
    let label = |server: ServerId| if server == renamed { name.to_owned() } else { names.label(server) };
    list_setting("cluster.names", (1..=last).map(ServerId).map(label))
}

/// A zone's letter, as a scenario writes it.
pub(crate) fn letter(zone: ZoneId) -> char {
    char::from(b'A' + zone.0 % 26)
}

fn zone_list(zones: &[ZoneId], name: impl Fn(ZoneId) -> Option<String>) -> Override {
    list_setting("cluster.zones", zones.iter().map(|zone| name(*zone).unwrap_or_else(|| letter(*zone).to_string())))
}

/// Names go into the list of zones, where the lab's settings show them. If that would give a zone another letter, they
/// go beside it.
fn with_zone_name(scenario: &Scenario, renamed: ZoneId, new_name: &str) -> Result<Scenario, String> {
    let names = scenario.names();
    let zones = &scenario.settings.servers;
    let name = |zone: ZoneId| {
        let name = if zone == renamed { Some(new_name) } else { names.get(zone) };
        name.filter(|name| *name != zone.to_string()).map(str::to_owned)
    };
    let beside = |listed: &[ZoneId]| {
        let others = (0..26).map(ZoneId).filter(|zone| !listed.contains(zone));
        let entries: Vec<String> =
            others.filter_map(|zone| Some(format!("{} = {}", letter(zone), toml_string(&name(zone)?)))).collect();
        Override { key: "cluster.zone_names".to_owned(), value: format!("{{ {} }}", entries.join(", ")) }
    };
    let is_as_asked = |new: &Scenario| {
        new.settings.servers == *zones && new.names().get(Named::Zone(renamed)) == name(renamed).as_deref()
    };
    if let Some(new) = changed(scenario, &[zone_list(zones, name), beside(zones)]).ok().filter(is_as_asked) {
        return Ok(new);
    }
    let new = changed(scenario, &[zone_list(zones, |_| None), beside(&[])])?;
    if is_as_asked(&new) { Ok(new) } else { Err(refusal(&"the scenario's text names that zone, so change it there")) }
}
