//! Where a run falls short of its scenario's plan, initial files and chaos.

use std::collections::BTreeSet;

use replicarium_engine::notation::shown;
use replicarium_engine::replication::{Describe as _, counted};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::shortened;
use replicarium_engine::world::{Command, CommandError, Event, EventKind};
use replicarium_scenario::{Condition, Counted, TimedCommand, command_text};

use super::{ExpectationResult, Fulfilment, Session, command_label};

/// A planned command that could not be carried out.
#[derive(Clone)]
pub(crate) struct Refusal {
    /// Its place in the session's plan.
    pub index: usize,
    pub reason: CommandError,
}

/// A command in scenario syntax, truncated if it is long.
pub(super) fn text_of(command: &Command) -> String {
    command_text(command).map_or_else(|| command_label(command), |text| shortened(&text).to_string())
}

impl Session {
    /// The planned commands that were refused up to now: events of the kind [`EventKind::CommandRefused`].
    #[must_use]
    pub fn refusals(&self) -> Vec<Event> {
        let is_refusal = |event: &&Event| matches!(event.kind, EventKind::CommandRefused { .. });
        self.events().incidents().iter().filter(is_refusal).cloned().collect()
    }

    /// A failed result for each of the scenario's own faults that was refused, because the expectations were then
    /// checked without it. Chaos draws its faults without seeing the cluster, so those may be refused.
    pub(super) fn refused_faults(&self) -> Vec<ExpectationResult> {
        let expectations = &self.scenario.expectations;
        let is_counted = |at: Span| {
            expectations.iter().any(|expectation| {
                matches!(expectation.condition, Condition::Count { counted: Counted::RefusedCommands, .. })
                    && expectation.at >= at
            })
        };
        let result = |refusal: &Refusal| {
            let TimedCommand { at, command } = &self.plan[refusal.index];
            let time = at.since(self.start);
            let is_written =
                self.scenario.plan.iter().any(|own| own.at == Time::ZERO + time && own.command == *command);
            if expectations.is_empty() || !command.is_fault() || !is_written || is_counted(time) {
                return None;
            }
            let sentence = self.named(format!(
                "At {}, the planned fault {} was refused: {}. Correct the plan, or expect count = \"commands of the plan refused\".",
                shown(time),
                text_of(command),
                refusal.reason
            ));
            Some(ExpectationResult {
                at: *at,
                fulfilment: Fulfilment::Failed,
                measurement: sentence.clone(),
                sentence,
                goal: None,
                because: String::new(),
            })
        };
        self.refused.iter().filter_map(result).collect()
    }

    /// A one-line notice if one of the scenario's initial files was not acknowledged before the run began.
    #[must_use]
    pub fn opening_notice(&self) -> Option<String> {
        let mut missing: BTreeSet<&str> = self.scenario.files.iter().map(|(name, ..)| name.as_str()).collect();
        for event in self.events().first(self.opening_events) {
            if let EventKind::OperationDone { file, .. } = event.kind {
                missing.remove(self.file_name(file));
            }
        }
        let first = shortened(missing.first()?);
        let files = match missing.len() - 1 {
            0 => format!("The initial write of {first} was"),
            others => format!("The initial writes of {first} and {} were", counted(others as u64, "other file")),
        };
        let is_error = |event: &Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.is_error());
        let cure = match self.events().first(self.opening_events).into_iter().find(is_error) {
            Some(error) => self.sentence(&error),
            None if self.settings().needs_interpreter() => "Check that the code replies to a write.".to_owned(),
            None => "Check that the settings allow a write, or raise the client's time_out.".to_owned(),
        };
        Some(format!("{files} not acknowledged before the run began. {cure}"))
    }

    /// A one-line notice if the scenario has chaos, but none of its faults begins in a run of this length. Such a run
    /// has tested nothing.
    #[must_use]
    pub fn chaos_notice(&self, length: Span) -> Option<String> {
        self.scenario.chaos.as_ref()?;
        let written = self.scenario.plan.iter().filter(|timed| timed.at <= Time::ZERO + length).count();
        let planned = self.plan.iter().filter(|timed| timed.at <= self.start + length).count();
        (planned == written).then(|| {
            format!(
                "Chaos generated no faults with seed {}. Raise per_minute, run for longer, or try another seed.",
                self.seed
            )
        })
    }
}
