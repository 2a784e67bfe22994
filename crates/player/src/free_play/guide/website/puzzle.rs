//! The last step: the visitor changes the design until it survives the loss of any one server, or zone.

use std::collections::BTreeSet;

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, ServiceOption};
use replicarium_session::Session;
use replicarium_table::advice::{Offer, Situation};
use replicarium_table::claim::guide::{GuideFact, Target};
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::evidence::{Evidence, Sample};
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::service::{InstanceState, Service};
use replicarium_table::verdicts::Verdict;
use replicarium_table::view::ControlScope;
use replicarium_table::website::{MANY, SERVERS, WebsiteGuide};

use super::experiment::OBSERVATION;
use super::layout::{balancer_servers, zone_of_server};
use super::scene::{removal_of_parts, servers_command, staying};
use super::{GuideFrame, Memory, first_design, set_up};
use crate::free_play::guide::WebsiteStep;
use crate::free_play::step::{Advice, Design, Step};

/// What the loss of one server or zone does in a copy of the run.
#[derive(Clone)]
pub(crate) struct Kill {
    pub(crate) target: Target,
    pub(crate) sample: Sample,
    /// The verdict once the kill has been noticed, if the website is then down or overloaded.
    pub(crate) trouble: Option<ServiceVerdict>,
}

/// A copy of the run that plays the engine's trial of a kill for the visitor. It decides nothing.
pub(crate) fn with_kill(real: &Session, target: Target) -> Session {
    let mut copy = real.clone();
    copy.stop_replacing_instances();
    // Only running servers are tried, so the kill is not refused.
    copy.apply(target.fault()).ok();
    copy
}

fn targets(guide: WebsiteGuide, real: &Session, grid: &Grid) -> Vec<Target> {
    let running = grid.columns.iter().filter(|column| column.is_running()).map(|column| column.id);
    match guide {
        WebsiteGuide::Instances => running.map(Target::Server).collect(),
        WebsiteGuide::DataCentre => {
            let zones: BTreeSet<ZoneId> = real.view().servers.iter().map(|server| server.zone).collect();
            zones.into_iter().map(Target::Zone).collect()
        }
    }
}

/// The engine's verdict on the website after a loss, if it is then down or overloaded.
fn trouble_without(target: Target, name: &str, real: &Session) -> Option<ServiceVerdict> {
    match target {
        Target::Server(server) => real.world().single_point(name, server).map(|point| point.trouble.verdict),
        Target::Zone(_) => with_kill(real, target).world().lasting_service_trouble(name).map(|trouble| trouble.verdict),
    }
}

/// Tries each server or zone in turn, up to the first whose loss the website doesn't survive.
pub(crate) fn kill_each(step: WebsiteStep, real: &Session) -> Vec<Kill> {
    let grid = Grid::now(real);
    let Some(service) = grid.shown_service() else { return Vec::new() };
    let mut kills = Vec::new();
    for target in targets(step.guide(), real, &grid) {
        let mut copy = with_kill(real, target);
        copy.advance(real.now() + OBSERVATION);
        let fate = if matches!(target, Target::Zone(_)) { "off" } else { "killed" };
        let sample = Sample::since(real.now(), format!("Test {}: {target} {fate}", kills.len() + 1), service, &copy);
        let trouble = trouble_without(target, &service.name, real);
        kills.push(Kill { target, sample, trouble });
        if trouble.is_some() {
            break;
        }
    }
    kills
}

/// What differs between the two puzzles.
struct Puzzle {
    goal: GuideFact,
    test_label: &'static str,
    solved: GuideFact,
    /// What the test has done, as a sentence without its full stop.
    finding: &'static str,
    has_marks: fn(&Verdict) -> bool,
    /// What a mark means.
    first_hint: &'static str,
    /// The next move against a mark or an overload. None if there is neither.
    next_move: fn(&Service, &Verdict, &Situation<'_>) -> Option<Advice>,
}

const EACH_SERVER: Puzzle = Puzzle {
    goal: GuideFact::Goal,
    test_label: "Kill each server",
    solved: GuideFact::SurvivesEachKill,
    finding: "Each server was killed in turn",
    has_marks: |verdict| !verdict.row.single_points.is_empty(),
    first_hint: "Killing any server with a yellow mark would stop or overload the website.",
    next_move: |service, verdict, situation| situation.remove_mark(service, verdict).map(Advice::from_table),
};

const EACH_ZONE: Puzzle = Puzzle {
    goal: GuideFact::ZoneGoal,
    test_label: "Switch off each zone",
    solved: GuideFact::SurvivesEachZone,
    finding: "Each zone was switched off in turn",
    has_marks: |verdict| verdict.row.critical_zones.as_ref().is_none_or(|zones| !zones.is_empty()),
    first_hint: "Losing any zone or server with a yellow mark would stop or overload the website.",
    next_move: spread,
};

/// No design of a puzzle has the bandwidth for a large file.
fn is_small_page(row: &FileRow) -> bool {
    const BYTES_LIMIT: u64 = 100_000;
    row.exists() && row.contents().all(|content| content.size_bytes() <= BYTES_LIMIT)
}

pub(super) fn moment(step: WebsiteStep, situation: &Situation<'_>, memory: &mut Memory) -> GuideFrame {
    let design = first_design(step);
    let puzzle = match step.guide() {
        WebsiteGuide::Instances => EACH_SERVER,
        WebsiteGuide::DataCentre => EACH_ZONE,
    };
    let service = situation
        .grid
        .shown_service()
        .filter(|service| service.reads.as_ref().and_then(|name| situation.grid.row(name)).is_some_and(is_small_page));
    let Some((service, verdict)) = service.and_then(|service| Some((service, situation.verdict(service)?))) else {
        return set_up(design, situation);
    };
    if let Some(advice) = restore_rules(design, service, situation) {
        return GuideFrame::off_script(advice);
    }
    if design.layout.is_some() && !has_every_part_in_zones(situation) {
        return set_up(design, situation);
    }
    if step.is_finished() && verdict.serves_all() && !(puzzle.has_marks)(verdict) {
        let kills = memory.kills.get_or_insert_with(|| kill_each(step, situation.session));
        let evidence = Evidence {
            samples: kills.iter().map(|kill| kill.sample.clone()).collect(),
            are_tests: true,
            ..Evidence::default()
        };
        let advice = Advice::with_step(verdict.row.scope.all_clear(puzzle.finding), "Finish the guide", Step::Recap);
        return GuideFrame::new(ServiceFact::Guide(puzzle.solved), advice, evidence);
    }
    let offer = Offer { label: puzzle.test_label.to_owned(), step: Step::KillEach };
    let advice = Advice { offer: Some(offer), ..hint(&puzzle, memory.hints, service, verdict, situation) };
    let fact = if verdict.serves_all() {
        ServiceFact::Guide(puzzle.goal)
    } else {
        ServiceFact::new(service, verdict, situation.session)
    };
    GuideFrame {
        shows_marks: memory.hints > 0,
        controls: ControlScope::Rows,
        ..GuideFrame::new(fact, advice, Evidence::default())
    }
}

/// Whether the website has a balancer, and the coordinator has a node in each of three zones.
fn has_every_part_in_zones(situation: &Situation<'_>) -> bool {
    let settings = situation.session.settings();
    let zones: BTreeSet<_> =
        settings.coordinator_servers.iter().map(|server| zone_of_server(*server, situation)).collect();
    !balancer_servers(situation).is_empty() && zones.len() == usize::from(settings.coordinators) && zones.len() >= 3
}

/// Gives the first marked zone's lone part a spare in another zone.
fn spread(service: &Service, verdict: &Verdict, situation: &Situation<'_>) -> Option<Advice> {
    if let Some(advice) = situation.end_trouble() {
        return Some(Advice::from_table(advice));
    }
    let zone = verdict.row.critical_zones.as_ref()?.first()?.zone;
    if !situation.is_at_rest {
        return Some(Advice::default());
    }
    let is_elsewhere = |server: &ServerId| zone_of_server(*server, situation) != Some(zone);
    let other_zone =
        |part: &str, command| Some(Advice::hint(format!("Add {part} in another zone.")).pointing_at(command));
    let mut balancers = balancer_servers(situation);
    if !balancers.iter().any(is_elsewhere) {
        balancers.extend(staying(situation).map(|column| column.id).find(is_elsewhere));
        return other_zone("a standby for the balancer", service.with_option(ServiceOption::Balancer(balancers)));
    }
    let row = situation.grid.row(service.reads.as_ref()?)?;
    if !row.holders.iter().any(is_elsewhere) {
        return other_zone("a copy of the file", row.copy_to(row.free_servers().find(is_elsewhere)?));
    }
    if !service.shares_load {
        return Some(
            Advice::hint("Let the instances share the load.")
                .pointing_at(service.with_option(ServiceOption::active_active())),
        );
    }
    let active = service.servers(InstanceState::Active);
    let neighbours = |server: &ServerId| {
        active.iter().filter(|other| zone_of_server(**other, situation) == zone_of_server(*server, situation)).count()
    };
    let free = service.servers(InstanceState::Free).into_iter().filter(is_elsewhere).min_by_key(neighbours);
    free.map_or_else(
        || situation.remove_mark(service, verdict).map(Advice::from_table),
        |server| other_zone("an instance", service.start_on(server)),
    )
}

/// A puzzle has a number of running servers, and many visitors.
fn restore_rules(design: Design, service: &Service, situation: &Situation<'_>) -> Option<Advice> {
    let servers =
        format!("The puzzle has {} running servers.", design.layout.map_or(SERVERS, |layout| layout.zones.len()));
    // More servers are no help against the loss of their zone.
    if design.layout.is_none()
        && let Some(extra) = staying(situation).nth(SERVERS)
    {
        return Some(Advice::offer(
            servers,
            format!("Remove {}", extra.id),
            Command::RemoveServer { server: extra.id },
        ));
    }
    if let Some(command) = servers_command(design, situation) {
        let label = match command {
            Command::Restart { server } => format!("Restart {server}"),
            Command::Resume { server } => format!("Resume {server}"),
            Command::RemoveServer { server } => format!("Remove {server}"),
            Command::ZoneReturn { .. } => "Restore the power".to_owned(),
            Command::RestartCoordinator { .. } => "Restart the coordinator".to_owned(),
            Command::HealAll => "Restore the links".to_owned(),
            _ => "Add a server".to_owned(),
        };
        return Some(Advice::offer(servers, label, command));
    }
    if let Some(command) = removal_of_parts(design, service, situation) {
        let is_coordinator = matches!(command, Command::PlaceCoordinator { .. });
        let label = if is_coordinator { "Move the coordinator out" } else { "Remove the balancer" };
        return Some(Advice::offer("The puzzle's servers have only instances and copies.", label, command));
    }
    if service.calls_per_second < MANY {
        return Some(Advice::offer("The puzzle has many visitors.", "Send many visitors", service.with_traffic(MANY)));
    }
    None
}

/// The first hint shows the marks, and the second names the next move.
fn hint(puzzle: &Puzzle, asked: u8, service: &Service, verdict: &Verdict, situation: &Situation<'_>) -> Advice {
    if asked == 0 {
        return Advice::hint("Every visitor needs a page. Change the design with − and +, and then test it.");
    }
    match (puzzle.next_move)(service, verdict, situation) {
        None => Advice::hint("There is no mark, so test your design."),
        Some(cure) if !verdict.serves_all() => {
            let label = cure.offer.as_ref().map_or_default(|offer| format!("{}.", offer.label));
            if cure.text.is_empty() { cure.after(&label) } else { cure }
        }
        Some(_) if asked == 1 => Advice::hint(puzzle.first_hint),
        Some(cure) => cure,
    }
}
