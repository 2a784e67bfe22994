//! The title and the steps of a demo while they are being edited.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::sync::Arc;

use replicarium_engine::sim::{NodeId, Span, Time};
use replicarium_engine::text::turns_direction;
use replicarium_scenario::{
    Highlight, STEP_TEXT_LIMIT_CHARACTERS, Scenario, ScenarioView, StepMoment, StoryStep, TITLE_LIMIT_CHARACTERS,
    exact_span, toml_string,
};
use replicarium_session::Session;
use replicarium_stage::words::shortened;
use serde::{Deserialize, Serialize};

use super::captions::{TimedCaption, WrittenStep};
use super::fingerprint::{self, Fingerprints};
use super::is_own;
use super::undone::{UndoneRun, authored_variations};

const VERSION: u32 = 1;
const DEFAULT_TITLE: &str = "My demo";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DraftStep {
    /// Its time since the start of the run.
    pub(crate) at: Span,
    /// Words between `**` and `**` are bold.
    pub(crate) text: String,
    /// What the step highlighted in the file that it came from.
    pub(crate) highlight: Vec<String>,
    /// The run that the text describes.
    pub(crate) fingerprint: u32,
    /// Set once the author has taken that run back.
    #[serde(skip_serializing_if = "Option::is_none")]
    undo: Option<Undo>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Undo {
    /// The key of the step's run among the draft's undone runs.
    run: u32,
    /// The fingerprint of that run's settings.
    initial: u32,
    /// The time to which the undo has returned.
    returns_to: Span,
}

/// Why a step is left out of the demo.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepProblem {
    Blank,
    TooLong { characters: usize },
    RunChanged,
}

impl StepProblem {
    pub(crate) fn from_text(text: &str) -> Option<Self> {
        match cleaned(text).chars().count() {
            0 => Some(Self::Blank),
            characters => (characters > STEP_TEXT_LIMIT_CHARACTERS).then_some(Self::TooLong { characters }),
        }
    }
}

impl fmt::Display for StepProblem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Blank => formatter.write_str("The caption is empty."),
            Self::TooLong { characters } => {
                write!(
                    formatter,
                    "The caption has {characters} characters. Shorten it to {STEP_TEXT_LIMIT_CHARACTERS}."
                )
            }
            Self::RunChanged => formatter.write_str("The caption was written for other actions or settings."),
        }
    }
}

impl DraftStep {
    pub(crate) fn problem(&self, run: &Fingerprints) -> Option<StepProblem> {
        if self.is_of(run) || self.undone_run(run).is_some() {
            StepProblem::from_text(&self.text)
        } else {
            Some(StepProblem::RunChanged)
        }
    }

    fn is_of(&self, run: &Fingerprints) -> bool {
        self.fingerprint == run.at(self.at)
    }

    /// The key of the undone run that the step shows. A redo makes it a step of the present run again.
    pub(crate) fn undone_run(&self, run: &Fingerprints) -> Option<u32> {
        let undo = self.undo?;
        (undo.initial == run.before_actions() && !self.is_of(run)).then_some(undo.run)
    }

    /// Accepts the text for this run. The run may lack what the step highlighted.
    pub(crate) fn confirm(&mut self, run: &Fingerprints) {
        self.fingerprint = run.at(self.at);
        self.highlight.clear();
        self.undo = None;
    }

    pub(super) fn to_toml(&self, variation: Option<usize>) -> String {
        let text = toml_string(&cleaned(&self.text));
        let mut table = format!("\n[[step]]\ntime = \"{}\"\ntext = {text}\n", exact_span(self.at));
        if let Some(number) = variation {
            let _ = writeln!(table, "variation = {number}");
        }
        if !self.highlight.is_empty() {
            let names: Vec<String> = self.highlight.iter().map(|name| toml_string(name)).collect();
            let _ = writeln!(table, "highlight = [{}]", names.join(", "));
        }
        table
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Draft {
    version: u32,
    pub(crate) title: String,
    /// In the order of the demo. Time goes back only at an undo.
    pub(crate) steps: Vec<DraftStep>,
    /// The link to the run in which the last step was added.
    pub(crate) link: Option<String>,
    /// Whether readers see the table, if the author has chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) is_table: Option<bool>,
    /// The IDs that its scenario had whenever it was saved. Older drafts lack them, and older pages drop them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) scenario_ids: Vec<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) undone_runs: BTreeMap<u32, UndoneRun>,
    /// The runs that a fix or another rerun has led from or to, each by its fingerprint after the first action.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    reruns: BTreeSet<u32>,
}

impl Draft {
    /// The draft before any edit. It has the title and the steps of a user's own scenario.
    pub(crate) fn from_scenario(scenario: &Scenario) -> Self {
        let mut draft = Self {
            version: VERSION,
            title: DEFAULT_TITLE.to_owned(),
            steps: Vec::new(),
            link: None,
            is_table: None,
            scenario_ids: Vec::new(),
            undone_runs: BTreeMap::new(),
            reruns: BTreeSet::new(),
        };
        if is_own(scenario) {
            draft.title.clone_from(&scenario.title);
            if let Ok(written) = scenario.as_written() {
                draft.import(&Arc::new(written));
            }
        }
        draft
    }

    pub(crate) fn from_json(text: &str) -> Option<Self> {
        let draft: Self = serde_json::from_str(text).ok()?;
        let has_runs =
            draft.steps.iter().filter_map(|step| step.undo).all(|undo| draft.undone_runs.contains_key(&undo.run));
        (draft.version == VERSION && has_runs).then_some(draft)
    }

    pub(crate) fn to_json(&self) -> String {
        // Strings and numbers always have an encoding.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// The title and all steps, to paste into a scenario file.
    pub(crate) fn to_toml(&self) -> String {
        let link = self.link.as_ref().map(|link| format!("# The link to the captioned run: {link}\n"));
        let mut text = format!("{}title = {}\n", link.unwrap_or_default(), toml_string(&self.title));
        for step in &self.steps {
            text.push_str(&step.to_toml(None));
            if step.undo.is_some() {
                text.push_str("# This step describes actions that were undone.\n");
            }
        }
        text
    }

    /// Adds a step at the session's present moment, and returns its index.
    pub(crate) fn add(&mut self, session: &Session, text: &str) -> usize {
        let at = session.now().since(session.start());
        let run = Fingerprints::from_session(session);
        let is_earlier = |step: &DraftStep| match step.undo {
            Some(undo) if !step.is_of(&run) => undo.returns_to <= at,
            _ => step.at <= at,
        };
        // An author who hasn't gone back on the timeline continues the demo, however many actions were undone.
        let is_last = session.now() == session.end()
            && self.steps.iter().all(|step| step.undone_run(&run).is_some() || step.at <= at);
        let index =
            if is_last { self.steps.len() } else { self.steps.iter().rposition(is_earlier).map_or(0, |last| last + 1) };
        let step = DraftStep { at, text: text.to_owned(), highlight: Vec::new(), fingerprint: run.at(at), undo: None };
        self.steps.insert(index, step);
        let mut whole = session.clone();
        whole.seek(session.end());
        self.link = whole.to_checked_link().ok();
        index
    }

    /// Keeps the steps that describe the run that an undo or a redo has just left. Returns whether there are any.
    pub(crate) fn keep_undone(&mut self, before: &Session, after: &Session) -> bool {
        let undone = Fingerprints::from_session(before);
        let kept = Fingerprints::from_session(after);
        if before.scenario().source != after.scenario().source || undone.before_actions() != kept.before_actions() {
            return false;
        }
        let is_undone = |step: &DraftStep| step.is_of(&undone) && !step.is_of(&kept);
        let last_caption = self.steps.iter().filter(|step| is_undone(step)).map(|step| step.at).max();
        let Some(run) = last_caption.and_then(|at| UndoneRun::new(before, at)) else { return false };
        let returns_to = after.now().since(after.start());
        let undo = Undo { run: undone.after_actions(), initial: undone.before_actions(), returns_to };
        for step in &mut self.steps {
            if is_undone(step) {
                step.undo = Some(undo);
            } else if let Some(earlier) = &mut step.undo {
                earlier.returns_to = earlier.returns_to.min(returns_to);
            }
        }
        self.undone_runs.insert(undo.run, run);
        true
    }

    /// Makes this the draft of both runs, although its steps describe only one. Returns whether it has changed.
    pub(crate) fn carry(&mut self, original: &Session, rerun: &Session) -> bool {
        let before = Fingerprints::from_session(original);
        let after = Fingerprints::from_session(rerun);
        let starts_over = rerun.commands().is_empty()
            && before.before_actions() == after.before_actions()
            && original.scenario().source == rerun.scenario().source;
        if starts_over || self.steps.is_empty() {
            return false;
        }
        self.reruns.extend([before.after_first_action(), after.after_first_action()]);
        true
    }

    /// Whether [`Self::carry`] has made it the draft of this run.
    pub(super) fn is_carried_to(&self, run: &Fingerprints) -> bool {
        self.reruns.contains(&run.after_first_action()) || self.reruns.contains(&run.before_actions())
    }

    /// Drops the undone runs that no step shows.
    pub(super) fn drop_unused_runs(&mut self) {
        self.undone_runs.retain(|key, _| self.steps.iter().any(|step| step.undo.is_some_and(|undo| undo.run == *key)));
    }

    /// The steps that have no problem, in the order in which readers see them.
    pub(super) fn usable_steps(&self, run: &Fingerprints) -> Vec<DraftStep> {
        let mut steps: Vec<DraftStep> = self.steps.iter().filter(|step| step.problem(run).is_none()).cloned().collect();
        // A redo joins steps that were written before and after an undo.
        for of_one_run in steps.chunk_by_mut(|one, next| one.undone_run(run) == next.undone_run(run)) {
            of_one_run.sort_by_key(|step| step.at);
        }
        steps
    }

    /// The captions of the steps that have no problem.
    pub(crate) fn timed_captions(&self, run: &Fingerprints) -> Vec<TimedCaption> {
        let written = |step: DraftStep| {
            Some(WrittenStep {
                at: step.at,
                text: without_markup(&step.text)?,
                is_undone: step.undone_run(run).is_some(),
            })
        };
        TimedCaption::from_steps(&Vec::from_iter(self.usable_steps(run).into_iter().filter_map(written)))
    }

    /// How many steps describe this run's own actions. None if the draft is another run's: it describes actions, and none
    /// of these.
    pub(crate) fn shared_steps(&self, run: &Fingerprints) -> Option<usize> {
        let is_after_actions =
            |step: &&DraftStep| step.fingerprint != run.before_actions() && step.undone_run(run).is_none();
        let after_actions = || self.steps.iter().filter(is_after_actions);
        let shared = after_actions().filter(|step| step.is_of(run)).count();
        (shared > 0 || after_actions().next().is_none()).then_some(shared)
    }

    /// Takes a scenario's view, and the steps of its own run and of its undone runs.
    fn import(&mut self, scenario: &Arc<Scenario>) {
        let presentation = &scenario.presentation;
        self.is_table = presentation.view.map(|view| view == ScenarioView::Table);
        let initial = fingerprint::initial(scenario.seed, &[]);
        let mut undos = BTreeMap::new();
        for number in authored_variations(scenario) + 1..=scenario.tries.len() {
            let Ok(varied) = scenario.varied(Some(number)) else { continue };
            let first_own = scenario.tries[number - 1].added.first();
            let returns_to = first_own.map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO));
            let run = fingerprint::checksum(&format!("variation {number}"));
            self.undone_runs.insert(run, UndoneRun::from_variation(&varied));
            undos.insert(number, Undo { run, initial, returns_to });
        }
        for (step, moment) in presentation.steps.iter().zip(moments(scenario, &presentation.steps)) {
            let undo = step.variation.and_then(|number| undos.get(&number).copied());
            if let Some(at) = moment
                && (step.variation.is_none() || undo.is_some())
            {
                let highlight = step.highlight.iter().map(highlight_name).collect();
                let fingerprint = undo.map_or(initial, |undo| undo.run);
                self.steps.push(DraftStep { at, text: markup(step), highlight, fingerprint, undo });
            }
        }
        // The steps of the author's variations may have stood between them.
        for of_one_run in self.steps.chunk_by_mut(|one, next| one.undo == next.undo) {
            of_one_run.sort_by_key(|step| step.at);
        }
    }

    /// The title as a scenario accepts it.
    pub(super) fn valid_title(&self) -> String {
        let title = cleaned(&self.title);
        if title.is_empty() { DEFAULT_TITLE.to_owned() } else { shortened(&title, TITLE_LIMIT_CHARACTERS) }
    }
}

/// A plain text as a caption in which no star is markup.
pub(crate) fn escaped(text: &str) -> String {
    // Twice, because the matches in a longer row of stars overlap.
    text.replace("**", "*\\*").replace("**", "*\\*")
}

fn without_markup(text: &str) -> Option<String> {
    let source = format!("version = 2\nstep = [{{ time = \"0 s\", text = {} }}]", toml_string(&cleaned(text)));
    Scenario::parse("step.toml", &source).ok()?.presentation.steps.first().map(StoryStep::text)
}

/// Pasted text may have invisible direction controls, which a scenario refuses.
fn cleaned(text: &str) -> String {
    text.replace(turns_direction, "").trim().to_owned()
}

/// The time of each step, if it has one.
fn moments(scenario: &Arc<Scenario>, steps: &[StoryStep]) -> Vec<Option<Span>> {
    let time = |step: &StoryStep| if let StepMoment::Time(at) = step.moment { Some(at) } else { None };
    let times: Vec<Option<Span>> = steps.iter().map(time).collect();
    if !times.contains(&None) {
        return times;
    }
    Session::new(scenario, scenario.seed).check_steps().iter().map(|result| result.at).collect()
}

fn markup(step: &StoryStep) -> String {
    let part =
        |(is_bold, text): &(bool, String)| if *is_bold { format!("**{}**", escaped(text)) } else { escaped(text) };
    step.parts.iter().map(part).collect()
}

fn highlight_name(highlight: &Highlight) -> String {
    match highlight {
        Highlight::Node(NodeId::Server(server)) => server.to_string(),
        Highlight::Node(NodeId::Client(client)) => format!("client {}", client.0),
        Highlight::Node(NodeId::Coordinator(node)) => format!("coordinator {}", node.0),
        Highlight::File(name) => name.clone(),
    }
}
