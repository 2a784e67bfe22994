//! A parsed exercise, in the variant of one seed.

pub(crate) mod allowed;
pub(crate) mod arithmetic;
pub(crate) mod attempt;
pub(crate) mod criterion;
pub(crate) mod depth;
pub(crate) mod fact;
pub(crate) mod lesson_plan;
pub(crate) mod observation;
pub(crate) mod overrides;
pub(crate) mod question;
pub(crate) mod tolerance;
pub(crate) mod variant;

use std::sync::Arc;

use replicarium_engine::sim::ZoneId;
use replicarium_engine::text::listed;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use crate::exercise::allowed::{Allowed, Limits, NotAllowed};
use crate::exercise::criterion::Criterion;
use crate::exercise::lesson_plan::LessonPlan;
use crate::exercise::observation::Observation;
use crate::exercise::question::Question;

/// The newest version of the format.
pub const EXERCISE_VERSION: u32 = 2;

/// The kind of an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Predict, observe, say what happened, read why.
    Lesson,
    /// Build a cluster that survives.
    Build,
    /// Cause harm with few faults.
    Break,
    /// Find the cause of the harm in a run.
    Diagnose,
    /// Say what comes next in a run.
    Order,
}

impl Kind {
    /// All kinds.
    pub const ALL: [Self; 5] = [Self::Lesson, Self::Build, Self::Break, Self::Diagnose, Self::Order];

    /// Its keyword in the file format.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Lesson => "lesson",
            Self::Build => "build",
            Self::Break => "break",
            Self::Diagnose => "diagnose",
            Self::Order => "order",
        }
    }

    /// Whether it is solved by answering questions, without changing the cluster.
    #[must_use]
    pub const fn is_of_questions(self) -> bool {
        match self {
            Self::Lesson | Self::Diagnose | Self::Order => true,
            Self::Build | Self::Break => false,
        }
    }
}

/// An exercise in the variant of one seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exercise {
    /// Its short name in URLs and submissions: the file's name without folder and extension.
    pub id: String,
    /// The version of its file's format.
    pub version: u32,
    /// Incremented when a change would alter the meaning of old submissions.
    pub revision: u32,
    /// For a built-in revision that was replaced before submissions had a checksum, the last engine that offered it.
    pub last_engine: Option<String>,
    /// Its kind.
    pub kind: Kind,
    /// Its title.
    pub title: String,
    /// A one-line summary of the task.
    pub summary: String,
    /// The learning goal, in one sentence.
    pub goal: String,
    /// The part of the course that a lesson belongs to.
    pub part: Option<String>,
    /// How long it takes, in minutes.
    pub minutes: u8,
    /// The seed for which it was drawn, and under which the cluster runs.
    pub seed: u64,
    /// The seed of the variant that has the first value of each drawn name.
    pub first_seed: u64,
    /// The text shown beside the cluster, in Markdown.
    pub text: String,
    /// The cluster.
    pub scenario: Arc<Scenario>,
    /// The ungraded prediction that is asked before the run continues.
    pub predict: Option<Question>,
    /// The part of the run that is shown after the prediction.
    pub observation: Option<Observation>,
    /// A lesson's questions about what happened, asked before the explanation.
    pub happened: Vec<Question>,
    /// The explanation, in Markdown.
    pub explain: Option<String>,
    /// The design that `explain` is about, if the file names it.
    pub explained: Option<Arc<Scenario>>,
    /// What its stage shows, and for a lesson where the run pauses and with which task it ends.
    pub plan: LessonPlan,
    /// The challenge with which a lesson ends.
    pub challenge: Option<String>,
    /// A challenge's questions.
    pub questions: Vec<Question>,
    /// The length of the streak that the file asks for.
    pub stated_streak: Option<u32>,
    /// The zones in which a learner may place the servers. Empty if any name is a zone.
    pub zones: Vec<ZoneId>,
    /// The allowed settings and commands.
    pub allowed: Allowed,
    /// The limits on an attempt.
    pub limits: Limits,
    /// The criteria that are graded in addition to the answers.
    pub criteria: Vec<Criterion>,
    /// Hints, each more revealing than the last.
    pub hints: Vec<String>,
    /// Ways to solve it.
    pub solutions: Vec<Trial>,
    /// Typical wrong attempts.
    pub wrong: Vec<Trial>,
    /// Notes for teachers.
    pub teacher: Option<Teacher>,
    /// The name of its file.
    pub file: String,
    /// The text of its file, before drawn values are substituted.
    pub source: Arc<str>,
}

/// A sample attempt: a solution or a typical mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// Its title.
    pub title: String,
    /// The misconception behind a wrong attempt.
    pub belief: Option<String>,
    /// Its settings.
    pub overrides: Vec<Override>,
    /// Its commands, with times counted from when the learner enters.
    pub commands: Vec<TimedCommand>,
    /// The criteria that a wrong attempt misses.
    pub misses: Vec<String>,
}

/// Notes for teachers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Teacher {
    /// What the exercise teaches.
    pub teaches: String,
    /// The misconceptions that it addresses, each with its source.
    pub beliefs: Vec<String>,
    /// What is simplified.
    pub simplified: Option<String>,
}

impl Exercise {
    /// All graded questions, in order.
    pub fn asked(&self) -> impl Iterator<Item = &Question> {
        self.happened.iter().chain(&self.questions)
    }

    /// The seed under which a criterion without its own seeds is checked. A design is always checked under the same
    /// one, but the timing of a break challenge belongs to the student's own run.
    #[must_use]
    pub fn grading_seed(&self) -> u64 {
        if self.kind == Kind::Build { self.first_seed } else { self.seed }
    }

    /// The points available.
    #[must_use]
    pub fn maximum(&self) -> u32 {
        let questions: u32 = self.asked().map(|question| question.points).sum();
        questions + self.criteria.iter().map(|criterion| criterion.points).sum::<u32>()
    }

    /// When the first criterion that holds from the start earns its points.
    #[must_use]
    pub fn condition_for_points(&self) -> Option<String> {
        let first = self.criteria.iter().find(|criterion| criterion.already)?;
        Some(first.condition_for_points(&self.criteria))
    }

    /// The design that `explain` describes: that of `explained`, or else of the first solution.
    #[must_use]
    pub fn explained_design(&self) -> Option<Arc<Scenario>> {
        self.explained.clone().or_else(|| self.varied(&self.solutions.first()?.overrides).ok())
    }

    /// Checks an attempt against `[allow]` and `[limits]`. `scenario` has the attempt's settings.
    ///
    /// # Errors
    /// Names the first violation and the reason.
    pub fn check_attempt(
        &self,
        scenario: &Scenario,
        overrides: &[Override],
        commands: &[TimedCommand],
    ) -> Result<(), NotAllowed> {
        self.allowed.check(self.limits, scenario, overrides, commands)?;
        let zones = &self.zones;
        let servers = &scenario.settings.servers;
        if zones.is_empty() {
            return Ok(());
        }
        let added = commands.iter().filter_map(|timed| match timed.command {
            Command::AddServer { zone } | Command::AddServerToTier { zone, .. } => zone,
            _ => None,
        });
        if let Some(zone) = servers.iter().copied().chain(added).find(|zone| !zones.contains(zone)) {
            let letters: Vec<char> = zones.iter().map(|zone| char::from(b'A' + zone.0)).collect();
            return Err(NotAllowed(format!("there is no {zone}; the zones here are {}", listed(&letters))));
        }
        let count = self.scenario.settings.servers.len();
        if servers.len() != count && !self.allowed.allows_setting("cluster.servers") {
            return Err(NotAllowed(format!(
                "each of the {count} servers needs a zone, but {} are listed",
                servers.len()
            )));
        }
        Ok(())
    }
}
