//! Reruns with a variation, a remedy or an audit's faults.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::analysis::{Fault, WritesInFlight};
use replicarium_session::{Branches, Opening};

use super::Playground;
use super::policy::commands_to_replay;
use crate::browser::dom;
use crate::card::attempts::Attempts;
use crate::labels;
use crate::time::speed::{DEFAULT_SPEED, slowest_within};

/// The longest real time that the user should wait for a variation's result.
const ANSWER_WITHIN_SECONDS: u32 = 12;

impl Playground {
    /// Restarts with a variation of the scenario, or with the original.
    pub(super) fn try_out(&mut self, number: Option<usize>) {
        match self.session().scenario().varied(number) {
            Ok(scenario) => {
                let seed = scenario.tried().and_then(|one| one.seed).unwrap_or(self.attempts.seed());
                let message = scenario.tried().map_or_else(
                    || "Restarted the original scenario.".to_owned(),
                    |one| format!("Restarted the scenario. {}. {}", one.title, one.note),
                );
                let what = scenario.tried().map_or_else(|| "the original scenario".to_owned(), |one| one.title.clone());
                self.open_session(&what, Opening::new(&Arc::new(scenario), seed), |page, session| {
                    page.start(session);
                    // Slow playback shows each message, but here the user is waiting for the result.
                    page.speed = match Attempts::awaited(page.session()) {
                        Some(left) => page.speed.min(slowest_within(left, ANSWER_WITHIN_SECONDS)),
                        None => DEFAULT_SPEED,
                    };
                    page.say(message);
                });
            }
            Err(error) => self.notify(format!("This can't be tried here: {}.", error.message), true),
        }
    }

    /// Restarts with a remedy's settings and replays the user's commands.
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
                    commands_to_replay(old, &old.commands()[..old.given()], &changes),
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
                    // The button that had the focus is about to disappear, because the file is no longer lost.
                    dom::focus_later("[data-testid=play]".to_owned());
                    page.notify(format!("Restarted the scenario with {lines}.{missing}"), false);
                });
            }
            Err(error) => self.notify(format!("This can't be run here: {}.", error.message), true),
        }
    }

    /// Seeks to the time at which an audit tried these faults, and plays them.
    pub(super) fn play_faults(&mut self, at: Time, faults: &[Fault], in_flight: Option<&WritesInFlight>) {
        self.seek(at);
        let commands: Vec<Command> = faults.iter().flat_map(|fault| fault.commands_in(self.session())).collect();
        if let Some(in_flight) = in_flight {
            let fault_time = in_flight.fault_time(self.session());
            self.branch_off(in_flight.writes().to_vec());
            self.runs.session_mut().advance(fault_time);
            for command in commands {
                self.apply(command);
            }
            for (after, repair) in in_flight.repairs() {
                self.runs.session_mut().advance(fault_time + *after);
                self.apply(repair.clone());
            }
            self.seek(at);
        } else {
            self.branch_off(commands);
        }
        self.play(true);
    }

    /// Applies hypothetical commands on a new branch.
    fn branch_off(&mut self, commands: Vec<Command>) {
        let mut commands = commands.into_iter();
        if let Some(first) = commands.next() {
            self.give(first, Branches::apply_aside);
        }
        for command in commands {
            self.apply(command);
        }
    }

    /// Announces the running variation's result once it is known.
    pub(super) fn answer(&mut self) {
        if let Some(message) = self.attempts.record_result(self.runs.session()) {
            self.say(message);
        }
    }

    /// Queues a screen reader announcement.
    fn say(&mut self, message: String) {
        self.pending_announcements.push(message);
        self.schedule_announcement();
    }
}
