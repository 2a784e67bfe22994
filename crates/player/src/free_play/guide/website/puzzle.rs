//! The last step: the visitor changes the design until it survives the kill of any one server.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_session::Session;
use replicarium_table::advice::{Offer, Situation};
use replicarium_table::claim::guide::GuideFact;
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::evidence::{Evidence, Sample};
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::service::Service;
use replicarium_table::verdicts::Verdict;
use replicarium_table::view::ControlScope;
use replicarium_table::website::{MANY, SERVERS};

use super::experiment::OBSERVATION;
use super::scene::{servers_command, staying};
use super::{GuideFrame, Memory, PUZZLE, set_up};
use crate::free_play::step::{Advice, Step};

/// What the kill of one server does in a copy of the run.
#[derive(Clone)]
pub(crate) struct Kill {
    pub(crate) server: ServerId,
    pub(crate) sample: Sample,
    /// The verdict once the kill has been noticed, if the website is then down or overloaded.
    pub(crate) trouble: Option<ServiceVerdict>,
}

/// A copy of the run that plays the engine's trial of a kill for the visitor. It decides nothing.
pub(crate) fn with_kill(real: &Session, server: ServerId) -> Session {
    let mut copy = real.clone();
    copy.stop_replacing_instances();
    // Only running servers are tried, so the kill is not refused.
    copy.apply(Command::Kill { server }).ok();
    copy
}

/// Kills each server in turn, up to the first kill that the website doesn't survive.
pub(crate) fn kill_each(real: &Session) -> Vec<Kill> {
    let grid = Grid::now(real);
    let Some(service) = grid.shown_service() else { return Vec::new() };
    let mut kills = Vec::new();
    for server in grid.columns.iter().filter(|column| column.is_running()).map(|column| column.id) {
        let mut copy = with_kill(real, server);
        copy.advance(real.now() + OBSERVATION);
        let sample = Sample::since(real.now(), format!("Test {}: {server} killed", kills.len() + 1), service, &copy);
        let trouble = real.world().single_point(&service.name, server).map(|point| point.trouble.verdict);
        kills.push(Kill { server, sample, trouble });
        if trouble.is_some() {
            break;
        }
    }
    kills
}

pub(super) fn moment(has_passed: bool, situation: &Situation<'_>, memory: &mut Memory) -> GuideFrame {
    let service = situation.grid.shown_service().filter(|service| {
        service.reads.as_ref().and_then(|name| situation.grid.row(name)).is_some_and(FileRow::exists)
    });
    let Some((service, verdict)) = service.and_then(|service| Some((service, situation.verdict(service)?))) else {
        return set_up(PUZZLE, situation);
    };
    if let Some(advice) = restore_rules(service, situation) {
        return GuideFrame::off_script(advice);
    }
    if has_passed && verdict.serves_all() && verdict.row.single_points.is_empty() {
        let kills = memory.kills.get_or_insert_with(|| kill_each(situation.session));
        let evidence = Evidence {
            samples: kills.iter().map(|kill| kill.sample.clone()).collect(),
            are_tests: true,
            ..Evidence::default()
        };
        let advice = Advice::with_step(
            verdict.row.scope.all_clear("Each server was killed in turn"),
            "Finish the guide",
            Step::Recap,
        );
        return GuideFrame::new(ServiceFact::Guide(GuideFact::SurvivesEachKill), advice, evidence);
    }
    let fact = if verdict.serves_all() {
        ServiceFact::Guide(GuideFact::Goal)
    } else {
        ServiceFact::new(service, verdict, situation.session)
    };
    let offer = Offer { label: "Kill each server".to_owned(), step: Step::KillEach };
    let advice = Advice { offer: Some(offer), ..hint(memory.hints, service, verdict, situation) };
    GuideFrame {
        shows_marks: memory.hints > 0,
        controls: ControlScope::Rows,
        ..GuideFrame::new(fact, advice, Evidence::default())
    }
}

/// The puzzle has a number of running servers, and many visitors.
fn restore_rules(service: &Service, situation: &Situation<'_>) -> Option<Advice> {
    let servers = format!("The puzzle has {SERVERS} running servers.");
    if let Some(extra) = staying(situation).nth(SERVERS) {
        return Some(Advice::offer(
            servers,
            format!("Remove {}", extra.id),
            Command::RemoveServer { server: extra.id },
        ));
    }
    if let Some(command) = servers_command(situation) {
        let label = match command {
            Command::Restart { server } => format!("Restart {server}"),
            Command::Resume { server } => format!("Resume {server}"),
            Command::HealAll => "Restore the links".to_owned(),
            _ => "Add a server".to_owned(),
        };
        return Some(Advice::offer(servers, label, command));
    }
    if service.calls_per_second < MANY {
        return Some(Advice::offer("The puzzle has many visitors.", "Send many visitors", service.with_traffic(MANY)));
    }
    None
}

/// The first hint shows the marks, and the second names the next move.
fn hint(asked: u8, service: &Service, verdict: &Verdict, situation: &Situation<'_>) -> Advice {
    if asked == 0 {
        return Advice::hint("Every visitor needs a page. Change the design with − and +, and then test it.");
    }
    match situation.remove_mark(service, verdict).map(Advice::from_table) {
        None => Advice::hint("No mark is left, so test your design."),
        Some(cure) if !verdict.serves_all() => {
            let label = cure.offer.as_ref().map_or_default(|offer| format!("{}.", offer.label));
            if cure.text.is_empty() { cure.after(&label) } else { cure }
        }
        Some(_) if asked == 1 => Advice::hint("Each yellow mark says what the kill of its server would do."),
        Some(cure) => cure,
    }
}
