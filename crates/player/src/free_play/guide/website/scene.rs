//! Brings any cluster to the design that a step needs. It only adds commands, so the visitor's files stay.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::{ControlChange, PolicyChange};
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, CopyCount, ServiceOption};
use replicarium_session::Session;
use replicarium_table::advice::Situation;
use replicarium_table::evidence::StaleRead;
use replicarium_table::grid::column::{Column, ServerState};
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::service::{InstanceState, Service};
use replicarium_table::grid::{Grid, view_without_traffic};
use replicarium_table::opening::refusal;
use replicarium_table::visitors::BARS;
use replicarium_table::website::{MANY, REPAIR_AFTER, SERVERS};

use super::layout::{address_holder, balancer_servers};
use crate::free_play::guide::{is_settled, sample};
use crate::free_play::step::{Design, Scene, Trigger};

/// Each round gives one command, or waits for the cluster.
const ROUND: Span = Span::from_millis(300);
const ROUNDS_LIMIT: usize = 40;
/// Full queues are empty after this time.
const DRAINING: Span = Span::from_millis(800);
/// Whether a visitor gets the old text depends on how the write falls between the calls. These moments cover the time
/// in which each instance has had its turn.
const WRITE_DELAYS_MS: u64 = 20;
/// Every copy has a write after this time.
pub(super) const REPLICATION: Span = Span::from_millis(200);

/// Asks a question about a run that is not the one on the screen.
pub(crate) fn inspect<T>(session: &Session, question: impl FnOnce(&Situation<'_>) -> T) -> T {
    let view = view_without_traffic(session);
    let grid = Grid::new(session, &view);
    question(&Situation::new(session, &view, &grid, false))
}

pub(crate) fn play(session: &mut Session, Scene { design, trigger, .. }: Scene) -> Result<(), String> {
    let began = session.now();
    let mut rounds = 0..ROUNDS_LIMIT;
    while !inspect(session, |situation| fits(design, situation)) {
        rounds.next().ok_or("This cluster can't get the design that the step needs. Press Start over.")?;
        if let Some(command) =
            inspect(session, |situation| correction(design, situation).filter(|_| !situation.has_requests()))
        {
            session.apply(command).map_err(|error| refusal(&error))?;
        }
        session.advance(session.now() + ROUND);
    }
    if session.now() > began {
        // The chart is to show only the new design.
        let chart = Span::from_millis(1_000 * BARS as u64 / u64::from(design.calls_per_second));
        session.advance(session.now() + DRAINING + chart);
    }
    let Some(trigger) = trigger else { return Ok(()) };
    let Some(command) = inspect(session, |situation| command_of(trigger, situation)) else { return Ok(()) };
    if trigger == Trigger::Write && design.read_from != ReadTarget::Primary {
        session.advance(session.now() + unlucky_delay(session, &command));
    }
    session.apply(command).map(drop).map_err(|error| refusal(&error))
}

/// The delay of a write after which a visitor gets the old text soonest, while the update is still on its way.
fn unlucky_delay(session: &Session, write: &Command) -> Span {
    let Some(service) = Grid::now(session).shown_service().cloned() else { return Span::ZERO };
    let try_after = |delay: Span| {
        let mut copy = session.clone();
        let written = session.now() + delay;
        copy.advance(written);
        copy.apply(write.clone()).ok()?;
        copy.advance(written + REPLICATION);
        Some((StaleRead::find(written, &service, &copy)?.later.ended.since(written), delay))
    };
    (0..WRITE_DELAYS_MS).map(Span::from_millis).filter_map(try_after).min().map_or(Span::ZERO, |(_, delay)| delay)
}

pub(super) fn command_of(trigger: Trigger, situation: &Situation<'_>) -> Option<Command> {
    let service = situation.grid.shown_service()?;
    Some(match trigger {
        Trigger::Kill => Command::Kill { server: victim(situation)? },
        Trigger::MoreVisitors => service.with_traffic(MANY),
        Trigger::ShareLoad => service.with_option(ServiceOption::active_active()),
        Trigger::Write => sample::change(sample::row(situation)?),
        Trigger::KillBalancer => Command::Kill { server: address_holder(situation)? },
        Trigger::CutPower(zone) => Command::ZoneOutage { zone },
    })
}

/// An active instance, if possible one that takes no primary with it.
pub(super) fn victim(situation: &Situation<'_>) -> Option<ServerId> {
    let active = situation.grid.shown_service()?.servers(InstanceState::Active);
    active.into_iter().rev().min_by_key(|server| situation.grid.leads_a_file(*server))
}

pub(super) fn staying<'a>(situation: &Situation<'a>) -> impl DoubleEndedIterator<Item = &'a Column> {
    situation.grid.columns.iter().filter(|column| !column.is_leaving)
}

/// Whether the cluster has the design, and has finished its work on it.
pub(super) fn fits(design: Design, situation: &Situation<'_>) -> bool {
    let has_instances = |service: &Service| {
        let active = if design.shares_load { design.instances } else { 1 };
        service.ready() == usize::from(design.instances)
            && service.servers(InstanceState::Active).len() == usize::from(active)
    };
    let has_layout = |row: &FileRow| {
        design.layout.is_none_or(|layout| {
            layout.has_its_servers(situation)
                && address_holder(situation).is_some()
                && (design.has_one_copy || layout.is_led_by_its_primary(row, situation))
        })
    };
    correction(design, situation).is_none()
        && !situation.has_requests()
        && situation.grid.shown_service().is_some_and(has_instances)
        && sample::row(situation).is_some_and(|row| is_settled(row, situation) && has_layout(row))
}

/// The next command towards a design.
pub(super) fn correction(design: Design, situation: &Situation<'_>) -> Option<Command> {
    if let Some(command) = servers_command(design, situation).or_else(|| rules_command(design, situation)) {
        return Some(command);
    }
    let Some(row) = sample::row(situation) else { return sample::create(situation).meant };
    let Some(service) = situation.grid.shown_service() else { return situation.grid.new_website() };
    let placement = design.layout.filter(|layout| layout.has_its_servers(situation)).and_then(|layout| {
        (layout.coordinator_command(situation))
            .or_else(|| layout.balancer_command(service, situation))
            .or_else(|| layout.instance_command(service, situation))
            .or_else(|| layout.primary_command(row, situation))
    });
    let placement = placement.or_else(|| removal_of_parts(design, service, situation));
    placement.or_else(|| file_command(design, row, situation)).or_else(|| service_command(design, service, row))
}

/// A design without a layout has no balancer, and its coordinator is on none of its servers.
pub(super) fn removal_of_parts(design: Design, service: &Service, situation: &Situation<'_>) -> Option<Command> {
    if design.layout.is_some() {
        None
    } else if !situation.session.settings().coordinator_servers.is_empty() {
        Some(Command::PlaceCoordinator { servers: Vec::new() })
    } else if !balancer_servers(situation).is_empty() {
        Some(service.with_option(ServiceOption::Balancer(Vec::new())))
    } else {
        None
    }
}

pub(super) fn servers_command(design: Design, situation: &Situation<'_>) -> Option<Command> {
    if !situation.grid.cut_lanes.is_empty() || staying(situation).any(|column| column.state == ServerState::CutOff) {
        return Some(Command::HealAll);
    }
    if let Some(zone) = situation.grid.zones.iter().find(|zone| !zone.has_power) {
        return Some(Command::ZoneReturn { zone: zone.id });
    }
    if let Some(stopped) = staying(situation).find(|column| !column.is_running()) {
        return Some(stopped.main_button().command);
    }
    let is_stopped = |server: &ServerId| situation.grid.column(*server).is_some_and(|column| !column.is_running());
    let mut nodes = situation.view.coordinator.nodes.iter();
    if let Some(stopped) = nodes.find(|node| !node.is_up && !node.server.as_ref().is_some_and(is_stopped)) {
        return Some(Command::RestartCoordinator { node: stopped.id });
    }
    if let Some(layout) = design.layout {
        return layout.server_command(situation);
    }
    let can_add = situation.grid.limit(&ADD_SERVER).is_none();
    if staying(situation).count() < SERVERS && can_add { Some(ADD_SERVER) } else { None }
}

fn rules_command(design: Design, situation: &Situation<'_>) -> Option<Command> {
    let rules = situation.grid.write_rules.as_ref()?;
    let slow_repair =
        Command::SetPolicy { changes: vec![PolicyChange::Control(ControlChange::RepairAfter(REPAIR_AFTER))] };
    // A run from an earlier release would replace an instance in the middle of an experiment.
    if situation.session.settings().policy.control.repair_after < REPAIR_AFTER {
        return Some(slow_repair);
    }
    if rules.waits_for_acks != design.waits_for_acks {
        return Some(rules.toggle.clone());
    }
    if !design.has_one_copy {
        return None;
    }
    let is_of_repair = |reset: &Command| matches!(reset, Command::SetPolicy { changes } if matches!(changes[..], [PolicyChange::Control(ControlChange::RepairAfter(_))]));
    // A fix may have set a rule that needs several copies.
    rules.changed.iter().map(|rule| rule.reset.clone()).find(|reset| !is_of_repair(reset))
}

fn file_command(design: Design, row: &FileRow, situation: &Situation<'_>) -> Option<Command> {
    if row.primary.is_none()
        && let Some(advice) = situation.session.advice(row.file)
    {
        return Some(advice.command());
    }
    let copies = if design.has_one_copy { CopyCount::Exactly(1) } else { CopyCount::EveryServer };
    if row.wanted == Some(copies) {
        return None;
    }
    Some(Command::SetCopies { file: row.name.clone(), copies, server: None })
}

fn service_command(design: Design, service: &Service, row: &FileRow) -> Option<Command> {
    if service.reads.as_ref() != Some(&row.name) {
        return Some(service.with_option(ServiceOption::Reads(Some(row.name.clone()))));
    }
    if service.read_from != design.read_from {
        return Some(service.with_option(ServiceOption::ReadFrom(design.read_from)));
    }
    if service.shares_load != design.shares_load {
        let mode = if design.shares_load { ServiceOption::active_active() } else { ServiceOption::active_standby() };
        return Some(service.with_option(mode));
    }
    if service.wanted != design.instances {
        // Without an instance beside the primary, each kill has only one effect.
        let has_instance = |server: &ServerId| !service.servers(InstanceState::Free).contains(server);
        let server = if service.wanted == design.instances + 1 { row.primary.filter(has_instance) } else { None };
        return Some(service.with_instances(design.instances, server));
    }
    if service.calls_per_second == design.calls_per_second {
        return None;
    }
    Some(service.with_traffic(design.calls_per_second))
}
