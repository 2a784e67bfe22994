//! How a lesson is staged: where its run pauses, what the student does there, and the task with which it ends.

mod goal;
mod practice;
mod read;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_scenario::Expectation;

pub use self::goal::{GoalResult, GoalState};
pub use self::practice::{Played, Practice, PracticeAction};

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
