//! The title and the steps of a demo while they are being edited.

use std::fmt::{self, Write as _};
use std::sync::Arc;

use replicarium_engine::sim::{NodeId, Span};
use replicarium_engine::text::turns_direction;
use replicarium_scenario::{
    Highlight, STEP_TEXT_LIMIT_CHARACTERS, Scenario, StepMoment, StoryStep, TITLE_LIMIT_CHARACTERS, exact_span,
    toml_string,
};
use replicarium_session::Session;
use replicarium_stage::words::shortened;
use serde::{Deserialize, Serialize};

use super::fingerprint::{self, Fingerprints};
use super::is_own;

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
}

/// Why a step is left out of the demo.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepProblem {
    Blank,
    TooLong { characters: usize },
    RunChanged,
}

impl StepProblem {
    pub(crate) fn of_text(text: &str) -> Option<Self> {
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
        if self.fingerprint == run.at(self.at) {
            StepProblem::of_text(&self.text)
        } else {
            Some(StepProblem::RunChanged)
        }
    }

    /// Accepts the text for this run. The run may lack what the step highlighted.
    pub(crate) fn confirm(&mut self, run: &Fingerprints) {
        self.fingerprint = run.at(self.at);
        self.highlight.clear();
    }

    pub(super) fn to_toml(&self) -> String {
        let text = toml_string(&cleaned(&self.text));
        let mut table = format!("\n[[step]]\ntime = \"{}\"\ntext = {text}\n", exact_span(self.at));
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
    /// In time order.
    pub(crate) steps: Vec<DraftStep>,
    /// The link to the run in which the last step was added.
    pub(crate) link: Option<String>,
    /// Whether readers see the table, if the author has chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) is_table: Option<bool>,
    /// The IDs that its scenario had whenever it was saved. Releases up to 3faa378b neither write nor keep them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) scenario_ids: Vec<String>,
}

impl Draft {
    /// The draft before any edit. It has the title and the steps of a user's own scenario.
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let mut draft = Self {
            version: VERSION,
            title: DEFAULT_TITLE.to_owned(),
            steps: Vec::new(),
            link: None,
            is_table: None,
            scenario_ids: Vec::new(),
        };
        if is_own(scenario) {
            draft.title.clone_from(&scenario.title);
            draft.steps = scenario.as_written().map(imported_steps).unwrap_or_default();
        }
        draft
    }

    pub(crate) fn from_json(text: &str) -> Option<Self> {
        serde_json::from_str::<Self>(text).ok().filter(|draft| draft.version == VERSION)
    }

    pub(crate) fn to_json(&self) -> String {
        // Strings and numbers always have an encoding.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// The title and all steps, to paste into a scenario file.
    pub(crate) fn to_toml(&self) -> String {
        let link = self.link.as_ref().map(|link| format!("# The link to the captioned run: {link}\n"));
        let mut text = format!("{}title = {}\n", link.unwrap_or_default(), toml_string(&self.title));
        text.extend(self.steps.iter().map(DraftStep::to_toml));
        text
    }

    /// Adds a step at the session's present moment, and returns its index.
    pub(crate) fn add(&mut self, session: &Session, text: &str) -> usize {
        let at = session.now().since(session.start());
        let fingerprint = Fingerprints::of(session).at(at);
        let index = self.steps.partition_point(|step| step.at <= at);
        self.steps.insert(index, DraftStep { at, text: text.to_owned(), highlight: Vec::new(), fingerprint });
        let mut whole = session.clone();
        whole.seek(session.end());
        self.link = whole.to_checked_link().ok();
        index
    }

    /// The steps that belong to a run, as a scenario has them.
    pub(crate) fn story_steps(&self, run: &Fingerprints) -> Vec<StoryStep> {
        let mut text = "version = 2\nuntil = \"1 h\"\n".to_owned();
        for step in self.steps.iter().filter(|step| step.problem(run).is_none()) {
            text.push_str(&DraftStep { highlight: Vec::new(), ..step.clone() }.to_toml());
        }
        Scenario::parse("steps.toml", &text).map(|scenario| scenario.presentation().steps).unwrap_or_default()
    }

    /// How many steps describe this run's own actions. None if the draft is another run's: it describes actions, and none
    /// of these.
    pub(crate) fn shared_steps(&self, run: &Fingerprints) -> Option<usize> {
        let after_actions = || self.steps.iter().filter(|step| step.fingerprint != run.before_actions());
        let shared = after_actions().filter(|step| step.fingerprint == run.at(step.at)).count();
        (shared > 0 || after_actions().next().is_none()).then_some(shared)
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

/// Pasted text may have invisible direction controls, which a scenario refuses.
fn cleaned(text: &str) -> String {
    text.replace(turns_direction, "").trim().to_owned()
}

/// The steps of the scenario's own run that have a moment.
fn imported_steps(scenario: Scenario) -> Vec<DraftStep> {
    let steps = scenario.presentation().steps;
    let seed = scenario.seed;
    let time = |step: &StoryStep| if let StepMoment::Time(at) = step.moment { Some(at) } else { None };
    let mut moments: Vec<Option<Span>> = steps.iter().map(time).collect();
    if moments.contains(&None) {
        moments = Session::new(&Arc::new(scenario), seed).check_steps().iter().map(|result| result.at).collect();
    }
    let fingerprint = fingerprint::initial(seed, &[]);
    let mut imported = Vec::new();
    for (step, moment) in steps.iter().zip(moments) {
        if let Some(at) = moment
            && step.variation.is_none()
        {
            let highlight = step.highlight.iter().map(highlight_name).collect();
            imported.push(DraftStep { at, text: markup(step), highlight, fingerprint });
        }
    }
    imported.sort_by_key(|step| step.at);
    imported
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
