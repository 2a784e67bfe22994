//! What the card offers to try, and what is run again with a change.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::analysis::Fault;
use replicarium_session::{Branches, Opening};

use super::Playground;
use super::policy::still_to_do;
use crate::browser::dom;
use crate::card::attempts::Attempts;
use crate::labels;
use crate::time::speed::{DEFAULT_SPEED, slowest_within};

/// How long somebody who tries something waits for its answer at most, in seconds.
const ANSWER_WITHIN_SECONDS: u32 = 12;

impl Playground {
    /// Runs the same story again with a variation of its scenario, or as it was.
    pub(super) fn try_out(&mut self, number: Option<usize>) {
        match self.session().scenario().varied(number) {
            Ok(scenario) => {
                let seed = scenario.tried().and_then(|one| one.seed).unwrap_or(self.attempts.seed());
                let told = scenario.tried().map_or_else(
                    || "Restarted the original scenario.".to_owned(),
                    |one| format!("Restarted the scenario. {}. {}", one.title, one.note),
                );
                let what = scenario.tried().map_or_else(|| "the original scenario".to_owned(), |one| one.title.clone());
                self.open_session(&what, Opening::new(&Arc::new(scenario), seed), |page, session| {
                    page.start(session);
                    // Time that passes slowly shows each message; who tries something wants to see what comes of it.
                    page.speed = match Attempts::awaited(page.session()) {
                        Some(left) => page.speed.min(slowest_within(left, ANSWER_WITHIN_SECONDS)),
                        None => DEFAULT_SPEED,
                    };
                    page.say(told);
                });
            }
            Err(error) => self.tell(format!("This can't be tried here: {}.", error.message), true),
        }
    }

    /// Runs the same story again, with all that was done, under the settings of a remedy.
    pub(super) fn run_remedy(&mut self, settings: &[Override]) {
        let scenario = self.session().scenario();
        let overrides: Vec<Override> = scenario.overrides.iter().cloned().chain(settings.iter().cloned()).collect();
        match Scenario::parse_with(&scenario.file_name(), &scenario.source, &overrides) {
            Ok(changed) => {
                let old = self.session();
                let changes: Vec<(String, String)> =
                    settings.iter().map(|setting| (setting.key.clone(), setting.value.clone())).collect();
                let opening = Opening::like(
                    &Arc::new(changed),
                    old.seed(),
                    still_to_do(old, &old.commands()[..old.given()], &changes),
                );
                let lines: Vec<String> = settings.iter().map(|set| labels::setting(scenario, set)).collect();
                let lines = lines.join(" and ");
                self.open_run(&format!("the scenario with {lines}"), opening, move |page, opened| {
                    page.dialog = None;
                    page.question = None;
                    let missing = match opened.needless + opened.refused {
                        0 => String::new(),
                        1 => " One of your actions no longer applies.".to_owned(),
                        skipped => format!(" {skipped} of your actions no longer apply."),
                    };
                    page.start(opened.session);
                    // What asked for it goes a moment later, since the file is not lost any more.
                    dom::focus_later("[data-testid=play]".to_owned());
                    page.tell(format!("Restarted the scenario with {lines}.{missing}"), false);
                });
            }
            Err(error) => self.tell(format!("This can't be run here: {}.", error.message), true),
        }
    }

    /// Goes to the moment from which an audit has tried these faults, and plays them.
    pub(super) fn play_faults(&mut self, at: Time, faults: &[Fault]) {
        self.seek(at);
        let commands: Vec<Command> = faults.iter().flat_map(|fault| fault.commands_in(self.session())).collect();
        // The run at hand stays as it is: this is what would happen.
        let mut commands = commands.into_iter();
        if let Some(first) = commands.next() {
            self.give(first, Branches::apply_aside);
        }
        for command in commands {
            self.apply(command);
        }
        self.play(true);
    }

    /// Takes in what the variation that runs has shown, once its time has come.
    pub(super) fn answer(&mut self) {
        if let Some(told) = self.attempts.look(self.runs.session()) {
            self.say(told);
        }
    }

    /// Has a screen reader told.
    fn say(&mut self, told: String) {
        self.unspoken.push(told);
        self.speak();
    }
}
