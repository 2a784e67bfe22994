//! Starts another run: with another scenario, seed, setting or variation.

mod rerun;

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::{Opening, Session};

use crate::act::RestartAct;
use crate::course::locks::Locks;
use crate::effect::{Effect, Effects};

/// `original_seed` is the scenario's seed before a variation set its own.
pub(crate) fn update(act: RestartAct, session: &Session, original_seed: u64, locks: &Locks, out: &mut Effects) {
    match act {
        RestartAct::BuiltIn(slug) => {
            if let Some(scenario) = Scenario::by_slug(&slug) {
                let opening = Opening::new(scenario, session.seed());
                out.open(scenario.title(), opening, |opened, out| out.start_entry(opened.session));
            }
        }
        RestartAct::WithSeed(seed) => {
            let opening = Opening::new(session.scenario(), seed);
            out.open(&format!("the scenario with seed {seed}"), opening, |opened, out| out.start(opened.session));
        }
        RestartAct::WithSetting(scenario, setting) => {
            let opening = Opening::new(&scenario, session.seed());
            out.open(&format!("the scenario with {setting}"), opening, move |opened, out| {
                out.start(opened.session);
                out.info(format!("Restarted the scenario with {setting} and the same seed."));
            });
        }
        RestartAct::NewCluster(scenario) => {
            out.open("the new cluster", Opening::new(&scenario, session.seed()), |opened, out| {
                out.push(Effect::HideDialog);
                out.push(Effect::HidePolicyEditor);
                out.start_entry(opened.session);
                out.push(Effect::ShowNewCluster);
                out.focus("[data-testid=write]");
            });
        }
        RestartAct::FromFile(scenario) => from_file(&scenario, out),
        RestartAct::Variation(number) => match session.scenario().varied(number) {
            Ok(scenario) => variation(scenario, original_seed, out),
            Err(error) => out.error(format!("This can't be tried here: {}.", error.message)),
        },
        RestartAct::WithRemedy(remedy) => rerun::with_fix(&remedy.fix, session, out),
        RestartAct::Redesigned(redesign) => rerun::redesigned(redesign, session, out),
        RestartAct::WithCopies(file, copies) => rerun::with_copies(&file, copies, session, out),
        RestartAct::WithPolicy { changes, then } => rerun::with_policy(&changes, then, session, locks, out),
    }
}

fn from_file(scenario: &Arc<Scenario>, out: &mut Effects) {
    let advice = scenario.advice().map_or_default(|advice| format!(" It uses an older format: {advice}."));
    let message = format!("Now running the scenario from {}.{advice}", scenario.file_name());
    out.open(scenario.title(), Opening::new(scenario, scenario.seed), move |opened, out| {
        let chaos = opened.session.chaos_notice(opened.session.scenario().until);
        out.push(Effect::HideDialog);
        out.start_entry(opened.session);
        out.push(Effect::ShowFirstStep);
        out.info([Some(message), chaos].into_iter().flatten().collect::<Vec<_>>().join(" "));
    });
}

fn variation(scenario: Scenario, original_seed: u64, out: &mut Effects) {
    let seed = scenario.tried().and_then(|one| one.seed).unwrap_or(original_seed);
    let message = scenario.tried().map_or_else(
        || "Restarted the original scenario.".to_owned(),
        |one| format!("Restarted the scenario. {}. {}", one.title, one.note),
    );
    let title = scenario.tried().map_or_else(|| "the original scenario".to_owned(), |one| one.title.clone());
    out.open(&title, Opening::new(&Arc::new(scenario), seed), |opened, out| {
        out.start(opened.session);
        out.push(Effect::AwaitVariation);
        out.announce(message);
    });
}
