//! A run that a demo's author has captioned and then taken back.
//!
//! The draft keeps such a run, because nothing else does once the author acts again. The exported scenario has it as a
//! variation with `undone_from`.

use std::fmt::Write as _;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{
    EXPECTATIONS_LIMIT, Expectation, Override, Scenario, TimedCommand, Try, abridged_command_text, command_text,
    exact_span, toml_string,
};
use replicarium_session::{STAND_IN_ABOVE_BYTES, Session};
use replicarium_table::backup;
use replicarium_table::opening::finish;
use serde::{Deserialize, Serialize};

use super::{outcome, plan};

const NO_BACKUPS: &str = "[]";
const NOTE: &str = "The demo takes this run back.";
const ANSWER: &str = "This is how the run ended before the undo.";

/// Its commands and its outcome are in a scenario's syntax, which stays readable in later releases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UndoneRun {
    /// All its commands, including those that were not undone.
    entries: Vec<Entry>,
    until: Span,
    /// Free play gets its backup only when the visitor asks for one.
    has_backup: bool,
    /// The fields of each expectation, on one line.
    outcome: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    at: Span,
    command: String,
    /// The file of which the command has only the size.
    #[serde(skip_serializing_if = "Option::is_none")]
    replaced_file: Option<String>,
}

impl Entry {
    /// The command's time counts from the start of its run.
    fn from_timed(timed: &TimedCommand) -> Self {
        let command = abridged_command_text(&timed.command, STAND_IN_ABOVE_BYTES).unwrap_or_default();
        let replaced_file = match &*timed.command.plain() {
            Command::Write { file, .. } if command_text(&timed.command).as_ref() != Some(&command) => {
                Some(file.clone())
            }
            _ => None,
        };
        Self { at: timed.at.since(Time::ZERO), command, replaced_file }
    }
}

/// An undone run, compared with the run that the author has kept.
pub(super) struct Variation<'a> {
    run: &'a UndoneRun,
    /// The time of the first command in which they differ.
    from: Span,
    kept_has_backup: bool,
}

impl UndoneRun {
    /// Records a session at least until its last caption. None if it can't be run that far.
    pub(super) fn new(session: &Session, last_caption: Span) -> Option<Self> {
        let until = plan::length(session).max(last_caption);
        let finished = finish(plan::finishing(session, until)).ok()?;
        let outcome = outcome::expectations(&finished).into_iter().take(EXPECTATIONS_LIMIT);
        let outcome = outcome.map(|fields| fields.replace('\n', ", ")).collect();
        let filtered = match plan::filtering(&finished, until) {
            Some(opening) => finish(opening).ok()?,
            None => finished,
        };
        let entries =
            plan::since_start(plan::planned_commands(&filtered), &filtered).iter().map(Entry::from_timed).collect();
        Some(Self { entries, until, has_backup: !session.backups().is_empty(), outcome })
    }

    /// Reads a scenario whose active variation is an undone run.
    pub(super) fn from_variation(varied: &Scenario) -> Self {
        let fields = |expectation: &Expectation| {
            let condition = expectation.condition.text();
            if expectation.at == varied.until {
                condition
            } else {
                format!("time = \"{}\", {condition}", exact_span(expectation.at))
            }
        };
        Self {
            entries: varied.plan.iter().map(Entry::from_timed).collect(),
            until: varied.until,
            has_backup: !varied.backups.is_empty(),
            outcome: varied.expectations.iter().map(fields).collect(),
        }
    }

    /// `plan` has the commands of the `kept` run.
    pub(super) fn beside(&self, kept: &Session, plan: &[TimedCommand]) -> Variation<'_> {
        let kept_entries: Vec<Entry> = plan::since_start(plan.to_vec(), kept).iter().map(Entry::from_timed).collect();
        let shared = self.entries.iter().zip(&kept_entries).take_while(|(own, other)| own == other).count();
        let first_own = self.entries.get(shared).into_iter().chain(kept_entries.get(shared));
        let from = first_own.map(|entry| entry.at).min().unwrap_or(self.until + Span::from_micros(1));
        Variation { run: self, from, kept_has_backup: !kept.backups().is_empty() }
    }
}

impl Variation<'_> {
    fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.run.entries.iter().filter(|entry| entry.at >= self.from)
    }

    pub(super) fn replaced_files(&self) -> impl Iterator<Item = String> {
        self.entries().filter_map(|entry| entry.replaced_file.clone())
    }

    /// Its `[[try]]` entry.
    pub(super) fn to_toml(&self, title: &str) -> String {
        let mut settings = vec![format!("until = {}", exact_span(self.run.until))];
        if self.run.has_backup != self.kept_has_backup {
            let backups = if self.run.has_backup { backup::setting().value } else { NO_BACKUPS.to_owned() };
            settings.push(format!("backups = {backups}"));
        }
        let settings: Vec<String> = settings.iter().map(|setting| toml_string(setting)).collect();
        let mut text = format!(
            "\n[[try]]\ntitle = {}\nnote = \"{NOTE}\"\nanswer = \"{ANSWER}\"\n\
             undone_from = \"{}\"\nset = [{}]\nexpect = [\n",
            toml_string(title),
            exact_span(self.from),
            settings.join(", ")
        );
        for fields in &self.run.outcome {
            let _ = writeln!(text, "  {{ {fields} }},");
        }
        text.push_str("]\n");
        for entry in self.entries() {
            let _ = write!(text, "\n[[try.at]]\ntime = \"{}\"\n{}\n", exact_span(entry.at), entry.command);
        }
        text
    }
}

/// How many of a scenario's variations are its author's. The rest are undone runs as an export writes them, which a
/// draft takes over.
pub(super) fn authored_variations(scenario: &Scenario) -> usize {
    let undone = &scenario.presentation.undone;
    let is_exported_setting = |one: &Override| {
        one.key == "until" || backup::is_setting(one) || (one.key == "backups" && one.value == NO_BACKUPS)
    };
    let is_exported = |index: usize, tried: &Try| {
        undone.contains(&(index + 1)) && tried.seed.is_none() && tried.settings.iter().all(is_exported_setting)
    };
    let last = scenario.tries.iter().enumerate().rposition(|(index, tried)| !is_exported(index, tried));
    last.map_or(0, |index| index + 1)
}

/// Whether an undone run that a draft takes over has a note or an answer that an export would not write.
pub(super) fn has_own_texts(scenario: &Scenario) -> bool {
    scenario.tries[authored_variations(scenario)..].iter().any(|tried| tried.note != NOTE || tried.answer != ANSWER)
}
