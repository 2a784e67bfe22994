//! How a lesson is staged: where its run pauses, what the student does there, and the task with which it ends.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_scenario::{Condition, Expectation, Scenario, TimedCommand};

/// How an exercise is staged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonPlan {
    /// Where the run is paused while the student predicts.
    pub starts_at: Span,
    /// The pauses, in order. The last one ends the run.
    pub pauses: Vec<Pause>,
    /// Whether the author wrote the captions. If not, the run is narrated automatically.
    pub has_captions: bool,
    /// The parts of the stage that are added or left out.
    pub details: Details,
    /// The task with which the lesson ends.
    pub practice: Option<Practice>,
}

/// The optional parts of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Details {
    /// Leaves out which server is the primary.
    pub hides_roles: bool,
    /// Leaves out acks, and the note on what waits for them.
    pub hides_acks: bool,
    /// Adds the clients' operations as bars in time.
    pub shows_history: bool,
    /// Shows the front page's table of files and servers in place of the stage.
    pub shows_table: bool,
    /// Adds each copy's checksum to the table.
    pub shows_checksums: bool,
    /// Adds what each disk holds to the table.
    pub shows_disks: bool,
    /// Leaves the table's wires out until the first request.
    pub hides_routes: bool,
}

/// A moment at which a lesson's run waits for the student.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pause {
    /// Its time, counted from when the learner enters.
    pub at: Span,
    /// The caption; may be empty.
    pub text: String,
    /// The label of the button with which the student causes what the scenario plans for this moment.
    pub action: Option<String>,
    /// What the button causes.
    pub commands: Vec<Command>,
    /// What the caption claims. The lint checks it.
    pub expectations: Vec<Expectation>,
}

impl Pause {
    /// Where the run stops: just before the action, if there is one.
    #[must_use]
    pub fn stops_at(&self) -> Span {
        Span::from_micros(self.at.as_micros().saturating_sub(u64::from(self.action.is_some())))
    }
}

impl LessonPlan {
    /// The action with which the student tests the prediction, if the lesson begins with one.
    #[must_use]
    pub fn opening_action(&self) -> Option<&Pause> {
        self.pauses.first().filter(|pause| pause.action.is_some() && pause.stops_at() == self.starts_at)
    }
}

/// A task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Practice {
    /// What the student is asked to do, in Markdown.
    pub text: String,
    /// The cluster.
    pub scenario: Arc<Scenario>,
    /// The seed under which it runs.
    pub seed: u64,
    /// The buttons.
    pub actions: Vec<PracticeAction>,
    /// What must hold after a move.
    pub goal: Vec<Condition>,
    /// The message shown when the goal is reached.
    pub success: String,
    /// The hint shown on request.
    pub hint: Option<String>,
    pub(crate) captions: Vec<Caption>,
    pub(crate) titled_goals: Vec<Goal>,
}

/// Describes a move that doesn't reach the goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Caption {
    /// The short names of the actions that it can follow.
    pub after: Vec<String>,
    /// What must hold after the move.
    pub when: Vec<Condition>,
    pub text: String,
}

/// A button of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PracticeAction {
    /// Its short name.
    pub id: String,
    /// The button's label.
    pub label: String,
    /// The cluster with which the run restarts, if the button chooses a design.
    pub design: Option<Arc<Scenario>>,
    /// Its commands, with times counted from the click.
    pub commands: Vec<TimedCommand>,
    /// Where the move waits for the student to give one of its commands. Its time is counted from the click.
    pub pause: Option<Pause>,
    /// How long the run continues after the click.
    pub runs: Span,
    /// The message shown if the move doesn't reach the goal.
    pub feedback: Option<String>,
}

/// The conditions that share a title.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Goal {
    pub title: String,
    pub conditions: Vec<Condition>,
}
