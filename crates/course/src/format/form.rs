//! The file format of an exercise.

use replicarium_engine::notation::{Duration, Natural, Whole};
use replicarium_scenario::embedding::{AtForm, ExpectForm};
use serde::Deserialize;
use serde::de::IgnoredAny;

/// A lesson or a challenge. `[draw]` supplies the values of `{{name}}`, chosen by a seed.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct ExerciseForm {
    pub version: Whole<u32, 1, 2>,
    pub revision: Option<Natural>,
    pub last_engine: Option<String>,
    pub kind: String,
    pub title: String,
    pub summary: String,
    pub goal: String,
    pub part: Option<String>,
    pub minutes: Whole<u8, 1, 60>,
    pub seed: Option<Natural>,
    pub streak: Option<Whole<u32, 1, 10>>,
    pub text: String,
    #[expect(dead_code, reason = "`draw::fill` has already consumed it")]
    pub draw: Option<IgnoredAny>,
    pub scenario: ScenarioForm,
    #[serde(default)]
    pub show: Vec<String>,
    #[serde(default)]
    pub hide: Vec<String>,
    pub predict: Option<QuestionForm>,
    pub observe: Option<ObserveForm>,
    #[serde(default)]
    pub happened: Vec<QuestionForm>,
    pub explain: Option<String>,
    pub explained: Option<Vec<String>>,
    pub task: Option<TaskForm>,
    pub challenge: Option<String>,
    #[serde(default)]
    pub question: Vec<QuestionForm>,
    pub allow: Option<AllowForm>,
    pub limits: Option<LimitsForm>,
    #[serde(default)]
    pub criterion: Vec<CriterionForm>,
    #[serde(default)]
    pub hints: Vec<String>,
    #[serde(default)]
    pub solution: Vec<TrialForm>,
    #[serde(default)]
    pub wrong: Vec<TrialForm>,
    pub teacher: Option<TeacherForm>,
}

/// The scenario of an exercise, without its other fields.
#[derive(Debug, Deserialize)]
pub(crate) struct ScenarioField {
    pub scenario: ScenarioForm,
}

/// The cluster: a built-in or an inline scenario, with overrides.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct ScenarioForm {
    pub name: Option<String>,
    pub text: Option<String>,
    #[serde(default)]
    pub set: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct QuestionForm {
    pub id: String,
    pub ask: String,
    pub time: Option<Duration>,
    pub points: Option<Whole<u8, 1, 100>>,
    #[serde(default)]
    pub answer: Vec<AnswerForm>,
    pub moment: Option<MomentForm>,
}

/// An answer: what holds if it is right, and why it is right or wrong.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct AnswerForm {
    pub id: String,
    pub text: String,
    pub note: Option<String>,
    #[serde(default)]
    pub set: Vec<String>,
    #[serde(default)]
    pub at: Vec<AtForm>,
    #[serde(default)]
    pub expect: Vec<ExpectForm>,
    pub because: Option<String>,
    pub belief: Option<String>,
    pub see: Option<Duration>,
}

/// A moment to find on the timeline.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct MomentForm {
    pub of: String,
    pub file: String,
    pub tolerance: Duration,
    pub early: String,
    pub late: String,
}

/// The part of the run that is shown after the prediction.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct ObserveForm {
    pub text: String,
    pub until: Duration,
    /// Stored lessons may name speeds, but the page paces them itself.
    #[serde(rename = "speed")]
    _speed: Option<serde::de::IgnoredAny>,
    #[serde(rename = "then")]
    _then: Option<serde::de::IgnoredAny>,
    #[serde(default)]
    pub pause: Vec<PauseForm>,
}

/// A moment at which a lesson's run pauses.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct PauseForm {
    pub time: Duration,
    pub text: Option<String>,
    pub action: Option<String>,
    #[serde(default)]
    pub expect: Vec<ExpectForm>,
}

/// The task with which a lesson ends.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct TaskForm {
    pub text: String,
    pub scenario: Option<String>,
    #[serde(default)]
    pub set: Vec<String>,
    pub goal: Vec<ExpectForm>,
    pub success: String,
    pub hint: Option<String>,
    pub action: Vec<ActionForm>,
    #[serde(default)]
    pub caption: Vec<CaptionForm>,
}

/// A caption for a move that doesn't reach the goal.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct CaptionForm {
    pub after: Vec<String>,
    #[serde(default)]
    pub when: Vec<ExpectForm>,
    pub text: String,
}

/// A button of a task.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct ActionForm {
    pub id: String,
    pub label: String,
    pub set: Option<Vec<String>>,
    #[serde(default)]
    pub at: Vec<AtForm>,
    pub pause_at: Option<Duration>,
    pub runs: Option<Duration>,
    pub feedback: Option<String>,
}

/// What the learner may do.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct AllowForm {
    #[serde(default)]
    pub settings: Vec<String>,
    #[serde(default)]
    pub commands: Vec<String>,
    #[serde(default)]
    pub zones: Vec<String>,
    pub because: String,
}

/// The limits on an attempt.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct LimitsForm {
    pub faults: Option<Natural>,
    pub commands: Option<Natural>,
    pub settings: Option<Natural>,
    pub servers: Option<Natural>,
    pub time: Option<Duration>,
}

/// A graded requirement.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct CriterionForm {
    pub id: String,
    pub title: String,
    pub points: Option<Whole<u8, 1, 100>>,
    #[serde(default)]
    pub already: bool,
    #[serde(default)]
    pub counts_with: Vec<String>,
    pub seeds: Option<SeedsForm>,
    #[serde(default)]
    pub set: Vec<String>,
    #[serde(default)]
    pub at: Vec<AtForm>,
    #[serde(default)]
    pub expect: Vec<ExpectForm>,
    #[serde(default)]
    pub invariants: bool,
    pub audit: Option<AuditForm>,
    pub search: Option<SearchForm>,
    pub tolerates: Option<ToleratesForm>,
    pub moments: Option<Whole<u8, 1, 50>>,
    #[serde(default)]
    pub worst_moment: bool,
    pub because: Option<String>,
}

/// The inclusive range of seeds under which a criterion is checked.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct SeedsForm {
    pub from: Natural,
    pub to: Natural,
}

/// The fault audit that the cluster must pass.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct AuditForm {
    pub time: Option<Duration>,
    pub faults: Option<Whole<u8, 1, 2>>,
    pub keeps: Vec<String>,
    #[serde(default)]
    pub own_links: bool,
}

/// The failures of the submitted design that it must tolerate.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct ToleratesForm {
    pub any: Whole<u8, 1, 5>,
    pub of: String,
    #[serde(default)]
    pub lose_disks: bool,
    pub after_write: Option<String>,
    pub time: Option<Duration>,
    pub keeps: Vec<String>,
}

/// The search that must not break the design.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct SearchForm {
    pub kinds: Vec<String>,
    pub faults: Whole<u8, 0, 30>,
    pub lost_disks: Option<Whole<u8, 0, 30>>,
    pub goals: Option<Vec<String>>,
    pub schedules: Option<Whole<u32, 1, 10_000>>,
    pub file: Option<String>,
    pub apart: Option<Duration>,
}

/// A solution, or a typical wrong attempt.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct TrialForm {
    pub title: Option<String>,
    pub belief: Option<String>,
    #[serde(default)]
    pub set: Vec<String>,
    #[serde(default)]
    pub at: Vec<AtForm>,
    #[serde(default)]
    pub misses: Vec<String>,
}

/// Notes for teachers.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub(crate) struct TeacherForm {
    pub teaches: String,
    #[serde(default)]
    pub beliefs: Vec<String>,
    pub simplified: Option<String>,
}
