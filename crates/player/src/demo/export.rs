//! Writes a run and its captions as a scenario, and replays that to check that it has the same outcome.

use std::collections::BTreeSet;
use std::fmt::{self, Write as _};
use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_scenario::embedding::Document;
use replicarium_scenario::{
    EXPECTATIONS_LIMIT, PLAN_LIMIT, SCENARIO_SIZE_LIMIT_BYTES, Scenario, StagePart, TRIES_LIMIT, TimedCommand,
    toml_string,
};
use replicarium_session::{Fulfilment, Opening, Session};
use replicarium_table::origin;

use super::draft::{Draft, DraftStep};
use super::fingerprint::Fingerprints;
use super::omission::Omission;
use super::undone::{UndoneRun, Variation, authored_variations};
use super::{authored, is_own, outcome, plan};

/// The longest text of a write that is kept. The first limit with which the scenario fits applies.
const TEXT_LIMITS_BYTES: [u64; 3] = [64 * 1024, 8 * 1024, 200];

/// An exported run.
pub(crate) struct Export {
    /// A run of the exported scenario, at its start.
    pub(crate) session: Session,
    /// Whether the scenario is the one that was opened, because nothing was changed.
    pub(crate) is_original: bool,
    /// Whether the user has written steps for it.
    pub(crate) is_story: bool,
    pub(crate) omissions: Vec<Omission>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExportError {
    TooManyCommands(usize),
    TooManyUndos(usize),
    /// Why the scenario can't be read or run.
    Invalid(String),
    OtherOutcome,
}

impl fmt::Display for ExportError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooManyCommands(count) => {
                write!(formatter, "it has {count} actions and faults, and a scenario holds at most {PLAN_LIMIT}")
            }
            Self::TooManyUndos(count) => {
                write!(formatter, "its steps show {count} undone runs, and a scenario holds at most {TRIES_LIMIT}")
            }
            Self::Invalid(reason) => formatter.write_str(reason),
            Self::OtherOutcome => formatter.write_str("a replay of the scenario ended with another outcome"),
        }
    }
}

/// What the exporter's opening is running.
enum Phase {
    /// The unchanged scenario.
    Original,
    /// The user's run, to its end.
    Finishing,
    /// Its commands, to find those that the cluster refuses.
    Filtering { commands: usize },
    /// The exported scenario.
    Checking,
    /// An undone run of the exported scenario, whose own run has passed its check.
    CheckingUndone { exported: Box<Session> },
}

struct Step {
    draft: DraftStep,
    /// The index of its run among the undone ones.
    undone: Option<usize>,
}

/// An export in progress.
pub(crate) struct Exporter {
    run: Session,
    title: String,
    steps: Vec<Step>,
    undone: Vec<UndoneRun>,
    /// How many of the undone runs are yet to be checked.
    unchecked: usize,
    /// Whether readers see the table, if that is known.
    is_table: Option<bool>,
    /// The optional parts of the stage that the author sees, and that the scenario doesn't list.
    added_parts: Vec<StagePart>,
    until: Span,
    phase: Phase,
    opening: Opening,
    outcome: Vec<String>,
    omissions: Vec<Omission>,
}

impl Exporter {
    /// Exports the whole recorded run, wherever its playhead is, with those steps that have no problem.
    pub(crate) fn new(session: &Session, draft: &Draft) -> Self {
        let run = Fingerprints::from_session(session);
        let mut keys = Vec::new();
        let mut steps = Vec::new();
        for step in draft.usable_steps(&run) {
            let key = step.undone_run(&run);
            keys.extend(key.filter(|key| !keys.contains(key)));
            steps.push(Step { undone: keys.iter().position(|known| Some(*known) == key), draft: step });
        }
        let undone: Vec<UndoneRun> = keys.iter().map(|key| draft.undone_runs[key].clone()).collect();
        let kept_steps = steps.iter().filter(|step| step.undone.is_none());
        let until = kept_steps.map(|step| step.draft.at).fold(plan::length(session), Span::max);
        let phase = if is_original(session, draft) { Phase::Original } else { Phase::Finishing };
        let opening = if matches!(phase, Phase::Original) {
            let chosen = draft.is_table.and_then(|is_table| with_view(session.scenario(), is_table));
            Opening::new(&chosen.map_or_else(|| Arc::clone(session.scenario()), Arc::new), session.seed())
        } else {
            plan::finishing(session, until)
        };
        Self {
            run: session.clone(),
            title: draft.valid_title(),
            steps,
            unchecked: undone.len(),
            undone,
            is_table: draft.is_table,
            added_parts: Vec::new(),
            until,
            phase,
            opening,
            outcome: Vec::new(),
            omissions: Vec::new(),
        }
    }

    /// Sets the view of a demo whose author has chosen none.
    pub(crate) fn with_default_view(self, is_table: bool) -> Self {
        Self { is_table: self.is_table.or(Some(is_table)), ..self }
    }

    /// Keeps the zones and the coordinator, which the lab's stage always draws, on the stage of a demo.
    pub(crate) fn with_parts_of_lab(self) -> Self {
        let scenario = self.run.scenario();
        let coordinator = (scenario.settings.coordinators > 0).then_some(StagePart::Coordinator);
        let mut added_parts: Vec<StagePart> = [StagePart::Zones].into_iter().chain(coordinator).collect();
        added_parts.retain(|part| !scenario.presentation.show.contains(part));
        Self { added_parts, ..self }
    }

    /// Works while `has_time` returns true. Returns the export once it is checked.
    pub(crate) fn step(&mut self, has_time: impl FnMut() -> bool) -> Result<Option<Export>, ExportError> {
        let opened = self.opening.go_on(has_time).map_err(|error| ExportError::Invalid(error.to_string()))?;
        let Some(mut session) = opened.map(|opened| opened.session) else { return Ok(None) };
        match &self.phase {
            Phase::Original => {
                let is_story = is_own(self.run.scenario()) && !session.steps().is_empty();
                return Ok(Some(Export { session, is_original: true, is_story, omissions: Vec::new() }));
            }
            Phase::Finishing => {
                self.outcome = outcome::expectations(&session);
                if let Some(opening) = plan::filtering(&session, self.until) {
                    self.phase = Phase::Filtering { commands: session.command_history().len() };
                    self.opening = opening;
                } else {
                    self.start_checking(&session)?;
                }
            }
            Phase::Filtering { commands } => {
                let refused = commands - session.commands().len();
                if refused > 0 {
                    self.omissions.push(Omission::RefusedCommands(refused));
                }
                self.start_checking(&session)?;
            }
            Phase::Checking => {
                let replayed = BTreeSet::from_iter(outcome::expectations(&session));
                if !self.outcome.iter().all(|fact| replayed.contains(fact)) {
                    return Err(ExportError::OtherOutcome);
                }
                session.seek(session.start());
                return self.check_next_undone(session);
            }
            Phase::CheckingUndone { exported } => {
                if session.check_expectations().iter().any(|result| result.fulfilment == Fulfilment::Failed) {
                    return Err(ExportError::OtherOutcome);
                }
                return self.check_next_undone(Session::clone(exported));
            }
        }
        Ok(None)
    }

    /// Returns the export if no undone run is left to check. They are the scenario's last variations.
    fn check_next_undone(&mut self, exported: Session) -> Result<Option<Export>, ExportError> {
        if self.unchecked == 0 {
            let omissions = std::mem::take(&mut self.omissions);
            let is_story = !self.steps.is_empty();
            return Ok(Some(Export { session: exported, is_original: false, is_story, omissions }));
        }
        self.unchecked -= 1;
        let number = exported.scenario().tries.len() - self.unchecked;
        let varied = exported.scenario().varied(Some(number)).map_err(|error| ExportError::Invalid(error.message))?;
        let until = varied.until;
        self.opening = Opening::like_until(&Arc::new(varied), exported.seed(), Vec::new(), until);
        self.phase = Phase::CheckingUndone { exported: Box::new(exported) };
        Ok(None)
    }

    fn start_checking(&mut self, session: &Session) -> Result<(), ExportError> {
        let plan = plan::planned_commands(session);
        if plan.len() > PLAN_LIMIT {
            return Err(ExportError::TooManyCommands(plan.len()));
        }
        if self.undone.len() > TRIES_LIMIT {
            return Err(ExportError::TooManyUndos(self.undone.len()));
        }
        let undone: Vec<Variation<'_>> = self.undone.iter().map(|run| run.beside(session, &plan)).collect();
        let undone_text = undone_text(&undone);
        let parse = |text: String| Scenario::parse(&file_name(&self.title), &(text + &undone_text));
        let after_variations = self.text(&plan, authored_variations(self.run.scenario()), undone_text.len());
        let whole = authored::with_variations(&after_variations, &self.run, &plan).and_then(|text| parse(text).ok());
        let keeps_variations = whole.is_some();
        let scenario = whole.map_or_else(|| parse(self.text(&plan, 0, undone_text.len())), Ok).map_err(|error| {
            let place = if error.field.is_empty() { String::new() } else { format!("{}: ", error.field) };
            ExportError::Invalid(place + &error.message)
        })?;
        let mut replaced = replaced_files(&plan, &scenario.plan);
        replaced.extend(undone.iter().flat_map(Variation::replaced_files));
        if !replaced.is_empty() {
            self.omissions.insert(0, Omission::Contents(replaced.into_iter().collect()));
        }
        if self.outcome.len() > EXPECTATIONS_LIMIT {
            self.omissions.push(Omission::Expectations(self.outcome.len()));
        }
        self.omissions.extend(Omission::for_original(&self.run, keeps_variations));
        self.phase = Phase::Checking;
        self.opening = Opening::like_until(&Arc::new(scenario), session.seed(), Vec::new(), self.until);
        Ok(())
    }

    /// The scenario without its variations. The undone runs will follow so many of the author's.
    fn text(&self, plan: &[TimedCommand], authored: usize, reserved_bytes: usize) -> String {
        let mut head = format!("title = {}\n{}", toml_string(&self.title), authored::description(self.run.scenario()));
        if let Some(is_table) = self.is_table
            && !self.steps.is_empty()
        {
            let _ = writeln!(head, "view = {}", view_value(is_table));
        }
        let step_text = |step: &Step| step.draft.to_toml(step.undone.map(|index| authored + index + 1));
        let mut tail: String = self.steps.iter().map(step_text).collect();
        for fields in self.outcome.iter().take(EXPECTATIONS_LIMIT) {
            let _ = write!(tail, "\n[[expect]]\n{fields}\n");
        }
        let mut text = String::new();
        for limit in TEXT_LIMITS_BYTES {
            text = self.run.script(plan.to_vec(), self.until, &head, limit) + &tail;
            if text.len() + reserved_bytes <= SCENARIO_SIZE_LIMIT_BYTES {
                break;
            }
        }
        // Zero is the default here, and naming it would forbid a change to a protocol that needs a coordinator.
        if let Some(line) = zero_coordinators_line(&text) {
            text.replace_range(line, "");
        }
        self.with_added_parts(&text).unwrap_or(text)
    }

    fn with_added_parts(&self, text: &str) -> Option<String> {
        if self.is_table == Some(true) || self.steps.is_empty() || self.added_parts.is_empty() {
            return None;
        }
        let parts = [&self.run.presentation().show[..], &self.added_parts].concat();
        // A list of words is the same in JSON and in TOML.
        with_field(text, "show", &serde_json::to_string(&parts).ok()?)
    }
}

fn undone_text(undone: &[Variation<'_>]) -> String {
    let title = |number: usize| match undone.len() {
        1 => "The run before the undo".to_owned(),
        _ => format!("The run before undo {number}"),
    };
    (1..).zip(undone).map(|(number, variation)| variation.to_toml(&title(number))).collect()
}

fn view_value(is_table: bool) -> &'static str {
    if is_table { "\"table\"" } else { "\"stage\"" }
}

/// A user's own scenario with this view, and with the rest of its text as it is.
fn with_view(scenario: &Scenario, is_table: bool) -> Option<Scenario> {
    if !is_own(scenario) {
        return None;
    }
    let text = with_field(&scenario.source, "view", view_value(is_table))?;
    Scenario::parse(&scenario.file_name(), &text).ok()
}

/// A scenario's text with this value for a top-level key.
fn with_field(source: &str, key: &str, value: &str) -> Option<String> {
    let document = Document::parse("", source, &[], &[]).ok()?;
    let mut text = source.to_owned();
    if let Some(old) = document.root().get(key) {
        text.replace_range(old.span(), value);
    } else {
        let (version, _) = document.root().get_key_value("version")?;
        text.insert_str(version.span().start, &format!("{key} = {value}\n"));
    }
    Some(text)
}

/// The bytes of the line `coordinators = 0` in a generated scenario, including its line break.
fn zero_coordinators_line(text: &str) -> Option<std::ops::RangeInclusive<usize>> {
    let document = Document::parse("", text, &[], &[]).ok()?;
    let cluster = document.root().get("cluster")?.get_ref().as_table()?;
    let (key, value) = cluster.get_key_value("coordinators")?;
    (value.get_ref().as_integer()?.as_str() == "0").then(|| key.span().start..=value.span().end)
}

/// Whether the scenario's own text already says everything about the run.
fn is_original(session: &Session, draft: &Draft) -> bool {
    let scenario = session.scenario();
    if !authored::is_as_written(session) || (scenario.expectations.is_empty() && session.steps().is_empty()) {
        return false;
    }
    let unedited = Draft::from_scenario(scenario);
    draft.title == unedited.title && draft.steps == unedited.steps
}

fn replaced_files(given: &[TimedCommand], written: &[TimedCommand]) -> BTreeSet<String> {
    let mut files = BTreeSet::new();
    for (given, written) in given.iter().zip(written) {
        if let Command::Write { file, content, .. } = &*given.command.plain()
            && let Command::Write { content: kept, .. } = &*written.command.plain()
            && content != kept
        {
            files.insert(file.clone());
        }
    }
    files
}

fn file_name(title: &str) -> String {
    let words: Vec<&str> =
        title.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    match words.join("-").to_lowercase().as_str() {
        // The front page would mistake free play's slug for its own run, and show no story.
        "" | origin::SLUG => "demo.toml".to_owned(),
        slug => format!("{slug}.toml"),
    }
}
