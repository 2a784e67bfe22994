//! Stories in which services have traffic during the faults. The oracle only counts the calls' answers, and tests each
//! verdict, mark and fix by continuing the story.

mod answers;
mod story;

use std::sync::Arc;

use replicarium::ServiceVerdict;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ledger::{ServiceRecovery, ServiceRow};
use replicarium_engine::world::{Command, World};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::Remedies;

use self::answers::{Answers, SETTLING};
use super::seeds::number_from_environment;
use super::{depth, parallel};

type Checked = Result<(), String>;

/// A service gets at most this many steps of advice against its single points of failure.
const ADVICE_LIMIT: usize = 12;
/// The remedies of *why* repeat the story many times, so only some stories try them.
const STORIES_PER_REMEDY: u64 = 4;
/// Each of these stories has shown a fault of its own. A change of `story.rs` makes them other stories.
const ONCE_FAILED: [u64; 14] = [280, 392, 520, 643, 701, 780, 1203, 1260, 1293, 1969, 2908, 3412, 3554, 4647];

fn require(holds: bool, complaint: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(complaint()) }
}

fn run(scenario: Scenario) -> Session {
    let scenario = Arc::new(scenario);
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

/// A verdict and a mark say what visitors get until an instance is replaced.
fn without_replacement(world: &World) -> World {
    let mut world = world.clone();
    world.stop_replacing_instances();
    world
}

fn check_verdict(world: &World, row: &ServiceRow) -> Checked {
    let answers = Answers::in_the_long_run(world.clone(), &row.name);
    match &row.recovery {
        None | Some(ServiceRecovery::ByItself) => require(answers.are_all_served(), || format!("but {answers}")),
        Some(ServiceRecovery::After(steps)) => {
            require(answers.failed > 0, || format!("but without any step, {answers}"))?;
            let mut world = world.clone();
            for step in steps {
                world.apply(step.command()).map_err(|error| format!("but a step is refused: {error}"))?;
                world.advance(world.now() + SETTLING);
            }
            let answers = Answers::in_the_long_run(world, &row.name);
            require(answers.are_all_served(), || format!("but after those steps, {answers}"))
        }
        Some(_) => Err(format!("and has no advice, while {answers}")),
    }
}

/// In a cluster that has settled, the verdict is what the visitors get, whenever it is asked for.
fn check_settled_verdict(world: &World, name: &str) -> Checked {
    let mut world = without_replacement(world);
    world.advance(world.now() + SETTLING);
    let answers = Answers::in_the_long_run(world.clone(), name);
    for _ in 0..3 {
        let verdict = world.service_trouble(name).map(|trouble| trouble.verdict);
        require(answers.agree_with(verdict), || format!("and later it is {verdict:?}, but {answers}"))?;
        world.advance(world.now() + Span::from_millis(37));
    }
    Ok(())
}

fn after_kill(world: &World, name: &str, server: ServerId) -> Option<Answers> {
    let mut world = without_replacement(world);
    world.apply(Command::Kill { server }).ok()?;
    Some(Answers::in_the_long_run(world, name))
}

fn check_marks(world: &World, row: &ServiceRow) -> Checked {
    if row.verdict == ServiceVerdict::Down {
        return Ok(());
    }
    for server in world.servers() {
        let Some(answers) = after_kill(world, &row.name, server) else { continue };
        let mark = row.single_points.iter().find(|point| point.server == server).map(|point| point.trouble.verdict);
        let is_right = match mark {
            None if row.verdict == ServiceVerdict::Overloaded => answers.served > 0,
            _ => answers.agree_with(mark),
        };
        require(is_right, || format!("and {server} has the mark {mark:?}, but after its kill, {answers}"))?;
    }
    Ok(())
}

/// Advice against single points of failure leads to a service that no kill stops.
fn check_redundancy_advice(world: &World, row: &ServiceRow) -> Checked {
    if row.verdict != ServiceVerdict::AtRisk || row.advice.is_none() {
        return Ok(());
    }
    let mut world = world.clone();
    for _ in 0..ADVICE_LIMIT {
        let Some(advice) = world.service_row(&row.name).and_then(|row| row.advice) else { break };
        world.apply(advice.command()).map_err(|error| format!("but its advice is refused: {error}"))?;
        world.advance(world.now() + SETTLING);
    }
    for server in world.servers() {
        let Some(answers) = after_kill(&world, &row.name, server) else { continue };
        require(answers.served > 0, || format!("but after the advice and the kill of {server}, {answers}"))?;
    }
    Ok(())
}

fn check_remedy(session: &Session, name: &str) -> Checked {
    let Ok(mut search) = Remedies::new(session, name) else { return Ok(()) };
    while search.step().is_some() {}
    let found = search.finish();
    let Some(remedy) = found.remedy else { return Ok(()) };
    let source = &session.scenario().source;
    let changed = Scenario::parse_with("story.toml", source, &remedy.settings).map_err(|error| error.to_string())?;
    let answers = Answers::in_the_long_run(run(changed).copy_of_world(), name);
    require(answers.are_all_served(), || format!("and why says \"{}\", but then {answers}", found.sentence))
}

fn check_row(session: &Session, row: &ServiceRow, tries_remedy: bool) -> Checked {
    let world = session.copy_of_world();
    check_verdict(&world, row)?;
    check_settled_verdict(&world, &row.name)?;
    check_marks(&world, row)?;
    check_redundancy_advice(&world, row)?;
    if tries_remedy && row.verdict >= ServiceVerdict::Overloaded {
        check_remedy(session, &row.name)?;
    }
    Ok(())
}

/// Returns the services' verdicts, or the story with what is wrong about it.
fn check_story(seed: u64) -> Result<Vec<ServiceVerdict>, String> {
    let text = story::text(seed);
    let session = run(Scenario::parse("story.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}")));
    let check = |row: ServiceRow| match check_row(&session, &row, seed.is_multiple_of(STORIES_PER_REMEDY)) {
        Ok(()) => Ok(row.verdict),
        Err(complaint) => Err(format!("# Story {seed}: \"{}\" {complaint}\n{text}", row.reason)),
    };
    session.service_rows().into_iter().map(check).collect()
}

#[test]
fn verdicts_marks_and_fixes_hold_for_the_visitors() {
    if let Some(seed) = number_from_environment("REPLICARIUM_SEED") {
        check_story(seed).unwrap_or_else(|failure| panic!("{failure}"));
        return;
    }
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(depth::count(200, 5_000));
    let results = parallel::map((0..count).chain(ONCE_FAILED), check_story);
    let failures: Vec<&str> = results.iter().filter_map(|result| Some(result.as_ref().err()?.as_str())).collect();
    assert!(failures.is_empty(), "{} of {} stories fail:\n{}", failures.len(), results.len(), failures.join("\n"));
    let verdicts: Vec<ServiceVerdict> = results.into_iter().flatten().flatten().collect();
    for verdict in [ServiceVerdict::Up, ServiceVerdict::AtRisk, ServiceVerdict::Overloaded, ServiceVerdict::Down] {
        let stories = verdicts.iter().filter(|found| **found == verdict).count();
        assert!(stories * 20 >= verdicts.len(), "only {stories} of {} verdicts are {verdict}", verdicts.len());
    }
}
