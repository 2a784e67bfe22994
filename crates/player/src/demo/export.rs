//! Writes a run and its captions as a scenario, and replays that to check that it has the same outcome.

use std::collections::BTreeSet;
use std::fmt::{self, Write as _};
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Command, FileRequest, ReadFrom};
use replicarium_scenario::{
    EXPECTATIONS_LIMIT, PLAN_LIMIT, SCENARIO_SIZE_LIMIT_BYTES, Scenario, TimedCommand, toml_string,
};
use replicarium_session::{Opening, Session};
use replicarium_table::origin;

use super::draft::{Draft, DraftStep};
use super::fingerprint::Fingerprints;
use super::omission::Omission;
use super::{authored, is_own, outcome};

/// The longest text of a write that is kept. The first limit with which the scenario fits applies.
const TEXT_LIMITS_BYTES: [u64; 3] = [64 * 1024, 8 * 1024, 200];
const SHORTEST_RUN: Span = Span::from_millis(1);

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
    /// Its commands, to find those that the cluster refuses. A scenario may not name a file that doesn't exist yet.
    Filtering { commands: usize },
    /// The exported scenario.
    Checking,
}

/// An export in progress.
pub(crate) struct Exporter {
    run: Session,
    title: String,
    steps: Vec<DraftStep>,
    until: Span,
    phase: Phase,
    opening: Opening,
    outcome: Vec<String>,
    omissions: Vec<Omission>,
}

impl Exporter {
    /// Exports the whole recorded run, wherever its playhead is, with those steps that have no problem.
    pub(crate) fn new(session: &Session, draft: &Draft) -> Self {
        let scenario = session.scenario();
        let run = Fingerprints::of(session);
        let steps: Vec<DraftStep> = draft.steps.iter().filter(|step| step.problem(&run).is_none()).cloned().collect();
        let until = length(session).max(steps.last().map_or(Span::ZERO, |last| last.at));
        let phase = if is_original(session, draft) { Phase::Original } else { Phase::Finishing };
        let opening = if matches!(phase, Phase::Original) {
            Opening::new(scenario, scenario.seed)
        } else {
            let mut whole = session.clone();
            whole.seek(session.end());
            Opening::further(whole, until)
        };
        let title = draft.valid_title();
        Self { run: session.clone(), title, steps, until, phase, opening, outcome: Vec::new(), omissions: Vec::new() }
    }

    /// Works while `has_time` returns true. Returns the export once it is checked.
    pub(crate) fn step(&mut self, has_time: impl FnMut() -> bool) -> Result<Option<Export>, ExportError> {
        let opened = self.opening.go_on(has_time).map_err(|error| ExportError::Invalid(error.to_string()))?;
        let Some(mut session) = opened.map(|opened| opened.session) else { return Ok(None) };
        match self.phase {
            Phase::Original => {
                let is_story = is_own(self.run.scenario()) && !session.steps().is_empty();
                return Ok(Some(Export { session, is_original: true, is_story, omissions: Vec::new() }));
            }
            Phase::Finishing => {
                self.outcome = outcome::expectations(&session);
                if session.refused() > 0 || session.chaos().began.is_some() {
                    self.start_filtering(&session);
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
                let omissions = std::mem::take(&mut self.omissions);
                return Ok(Some(Export { session, is_original: false, is_story: !self.steps.is_empty(), omissions }));
            }
        }
        Ok(None)
    }

    fn start_filtering(&mut self, session: &Session) {
        let mut commands = session.command_history();
        for timed in &mut commands {
            timed.at = Time::ZERO + timed.at.since(session.start());
        }
        let unplanned = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(self.run.scenario()) };
        self.phase = Phase::Filtering { commands: commands.len() };
        self.opening = Opening::like_until(&Arc::new(unplanned), session.seed(), commands, self.until);
    }

    fn start_checking(&mut self, session: &Session) -> Result<(), ExportError> {
        let plan = plan(session)?;
        let text = self.text(&plan);
        let parse = |text: &str| Scenario::parse(&file_name(&self.title), text);
        let whole = authored::with_variations(&text, &self.run, &plan).and_then(|text| parse(&text).ok());
        let scenario = whole.map_or_else(|| parse(&text), Ok).map_err(|error| {
            let place = if error.field.is_empty() { String::new() } else { format!("{}: ", error.field) };
            ExportError::Invalid(place + &error.message)
        })?;
        let replaced = replaced_files(&plan, &scenario.plan);
        if !replaced.is_empty() {
            self.omissions.insert(0, Omission::Contents(replaced));
        }
        if self.outcome.len() > EXPECTATIONS_LIMIT {
            self.omissions.push(Omission::Expectations(self.outcome.len()));
        }
        self.omissions.extend(Omission::of_original(&self.run, &scenario));
        self.phase = Phase::Checking;
        self.opening = Opening::like_until(&Arc::new(scenario), session.seed(), Vec::new(), self.until);
        Ok(())
    }

    fn text(&self, plan: &[TimedCommand]) -> String {
        let head = format!("title = {}\n{}", toml_string(&self.title), authored::description(self.run.scenario()));
        let mut tail: String = self.steps.iter().map(DraftStep::to_toml).collect();
        for fields in self.outcome.iter().take(EXPECTATIONS_LIMIT) {
            let _ = write!(tail, "\n[[expect]]\n{fields}\n");
        }
        let mut text = String::new();
        for limit in TEXT_LIMITS_BYTES {
            text = self.run.script(plan.to_vec(), self.until, &head, limit) + &tail;
            if text.len() <= SCENARIO_SIZE_LIMIT_BYTES {
                break;
            }
        }
        // Zero is the default here, and naming it would forbid a change to a protocol that needs a coordinator.
        if let Some(line) = zero_coordinators_line(&text) {
            text.replace_range(line, "");
        }
        text
    }
}

/// The bytes of the line `coordinators = 0` in a generated scenario, including its line break.
fn zero_coordinators_line(text: &str) -> Option<std::ops::RangeInclusive<usize>> {
    let document = replicarium_scenario::embedding::Document::parse("", text, &[], &[]).ok()?;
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
    let unedited = Draft::of(scenario);
    draft.title == unedited.title && draft.steps == unedited.steps
}

/// How long the run was recorded. A user's own scenario also keeps the part of its plan that hasn't been played yet.
fn length(session: &Session) -> Span {
    let scenario = session.scenario();
    let recorded = session.end().since(session.start()).max(SHORTEST_RUN);
    let has_plan = !scenario.plan.is_empty() || scenario.chaos.is_some();
    let has_plan_ended = session.commands().iter().any(|timed| timed.command == Command::EndPlan);
    if (has_plan || !scenario.tries.is_empty()) && !has_plan_ended && is_own(scenario) {
        recorded.max(scenario.until)
    } else {
        recorded
    }
}

fn plan(session: &Session) -> Result<Vec<TimedCommand>, ExportError> {
    let mut plan = session.command_history();
    if plan.len() > PLAN_LIMIT {
        return Err(ExportError::TooManyCommands(plan.len()));
    }
    for timed in &mut plan {
        make_writable(&mut timed.command);
    }
    Ok(plan)
}

/// Replaces what a scenario can't say by something with the same effect.
fn make_writable(command: &mut Command) {
    match command {
        // Chaos draws larger numbers than a scenario accepts. Any flipped bit corrupts the copy.
        Command::Rot { bit, .. } => *bit &= u64::from(u32::MAX),
        Command::ByClient { via, request: FileRequest::Read { from, .. }, .. }
        | Command::WithOptions { via, request: FileRequest::Read { from, .. }, .. }
            if *from != ReadFrom::Primary =>
        {
            *from = via.take().map_or(*from, ReadFrom::Server);
        }
        _ => {}
    }
}

fn replaced_files(given: &[TimedCommand], written: &[TimedCommand]) -> Vec<String> {
    let mut files = BTreeSet::new();
    for (given, written) in given.iter().zip(written) {
        if let Command::Write { file, content, .. } = &*given.command.plain()
            && let Command::Write { content: kept, .. } = &*written.command.plain()
            && content != kept
        {
            files.insert(file.clone());
        }
    }
    files.into_iter().collect()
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
