//! The `[[try]]` entries: variations of a scenario, each run by a button.
//!
//! A variation is an override, not a separate scenario. `variation = 2` expands in place to the second entry's
//! settings, and applies its changes to the plan. So a link, a command line or a page that carries overrides carries
//! variations too.

use replicarium_engine::notation::{Duration, Whole};
use replicarium_engine::sim::Span;
use replicarium_engine::text::quoted;
use serde::Deserialize;

use crate::TimedCommand;
use crate::condition::Expectation;
use crate::error::Problem;
use crate::limits::{
    EXPECTATIONS_LIMIT, PLAN_LIMIT, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS, TRY_SETTINGS_LIMIT,
};
use crate::sections::expect::ExpectForm;
use crate::sections::plan::AtForm;
use crate::sections::seed::Seed;
use crate::syntax::document::Override;
use crate::syntax::texts;

/// The key of the override that activates a variation.
pub(crate) const VARIATION: &str = "variation";
/// The fields that a variation can't set.
const FIXED: [&str; 10] =
    ["version", "title", "teaches", "story", "invitation", "expect", "at", "step", "try", VARIATION];

/// The limit, in the type that `Whole` needs.
// The limit is small.
#[allow(clippy::cast_possible_wrap)]
const TRIES_LIMIT_NUMBER: i64 = crate::limits::TRIES_LIMIT as i64;

/// A number of an entry of `[[try]]`.
pub(crate) type TryNumber = Whole<u32, 1, TRIES_LIMIT_NUMBER>;

/// A variation of the scenario, with its changes and its expected outcome.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Try"))]
pub(crate) struct TryForm {
    /// The label of its button, such as "Run it again with fencing on".
    title: String,
    /// What stays the same, or what to watch, in a few words.
    note: String,
    /// The lesson of the variation in one sentence, shown once its expectations are met.
    answer: String,
    /// The settings that it changes, each as a key and a value, such as "protocol.fencing = true".
    #[serde(default)]
    pub set: Vec<String>,
    /// The variation's seed. Defaults to the run's seed.
    seed: Option<Seed>,
    /// The names of the `[[at]]` entries to omit.
    #[serde(default)]
    pub without: Vec<String>,
    /// Makes it a run that was undone. It omits the `[[at]]` entries from this time on, and a story shows the change
    /// between its steps and the others as an undo.
    pub undone_from: Option<Duration>,
    /// Scheduled commands to add, possibly in place of omitted ones.
    #[serde(default)]
    pub at: Vec<AtForm>,
    /// The expected outcome of the variation.
    #[serde(default)]
    pub expect: Vec<ExpectForm>,
}

/// A variation of a scenario that answers its invitation.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Try {
    /// The label of its button.
    pub title: String,
    /// What stays the same, or what to watch.
    pub note: String,
    /// Its lesson, shown once its expectations are met.
    pub answer: String,
    /// The settings that it changes.
    pub settings: Vec<Override>,
    /// Its seed, if it has one of its own.
    pub seed: Option<u64>,
    /// The names of the planned commands that it leaves out.
    pub without: Vec<String>,
    /// The commands that it adds to the plan.
    pub added: Vec<TimedCommand>,
    /// Its expectations.
    pub expectations: Vec<Expectation>,
}

impl TryForm {
    /// Converts entry `number` (from 1) to a variation. `planned` is the number of entries in the scenario's plan, and
    /// `end` is the end of its run.
    pub fn described(&self, number: usize, planned: usize, end: Span) -> Result<Try, Problem> {
        let field = format!("try[{number}]");
        let texts = [
            ("title", &self.title, TITLE_LIMIT_CHARACTERS),
            ("note", &self.note, TEXT_LIMIT_CHARACTERS),
            ("answer", &self.answer, TEXT_LIMIT_CHARACTERS),
        ];
        for (name, text, limit) in texts {
            texts::check(&format!("{field}.{name}"), text, limit)?;
        }
        let changes = [self.set.len(), self.without.len(), self.at.len(), usize::from(self.seed.is_some())];
        if changes.iter().sum::<usize>() == 0 && self.undone_from.is_none() {
            return Err(Problem::new(field, "expected something to change: set, seed, without or [[try.at]]"));
        }
        let counts = [("set", self.set.len(), TRY_SETTINGS_LIMIT), ("at", planned + self.at.len(), PLAN_LIMIT)];
        for (name, count, limit) in counts {
            if count > limit {
                let message = format!("expected at most {limit} entries, not {count}");
                return Err(Problem::new(format!("{field}.{name}"), message));
            }
        }
        if !(1..=EXPECTATIONS_LIMIT).contains(&self.expect.len()) {
            let message = format!(
                "expected 1 to {EXPECTATIONS_LIMIT} [[try.expect]] entries that state the variation's outcome, not {}",
                self.expect.len()
            );
            return Err(Problem::new(field, message));
        }
        Ok(Try {
            title: self.title.clone(),
            note: self.note.clone(),
            answer: self.answer.clone(),
            settings: self.settings(number)?,
            seed: self.seed.map(|seed| seed.0),
            without: self.without.clone(),
            added: self.added(number, planned)?.into_iter().map(|(_, timed)| timed).collect(),
            expectations: self.expectations(number, end)?,
        })
    }

    /// Its settings, as overrides.
    pub fn settings(&self, number: usize) -> Result<Vec<Override>, Problem> {
        (1..).zip(&self.set).map(|(index, line)| setting(line, &format!("try[{number}].set[{index}]"))).collect()
    }

    /// Its settings and its seed, as overrides.
    pub fn overrides(&self, number: usize) -> Result<Vec<Override>, Problem> {
        let mut overrides = self.settings(number)?;
        overrides.extend(self.seed.map(|seed| Override { key: "seed".to_owned(), value: seed.0.to_string() }));
        Ok(overrides)
    }

    /// The commands that it adds, each with the name of its field.
    pub fn added(&self, number: usize, planned: usize) -> Result<Vec<(String, TimedCommand)>, Problem> {
        let mut added = Vec::new();
        for (index, at) in (1..).zip(&self.at) {
            let field = format!("try[{number}].at[{index}]");
            let commands = at.timed_commands(&field, (planned + index) as u64)?;
            added.extend(commands.into_iter().map(|timed| (field.clone(), timed)));
        }
        Ok(added)
    }

    /// Its expectations. `end` is the end of the run.
    pub fn expectations(&self, number: usize, end: Span) -> Result<Vec<Expectation>, Problem> {
        let entries = (1..).zip(&self.expect);
        entries.map(|(index, expect)| expect.expectation(&format!("try[{number}].expect[{index}]"), end)).collect()
    }

    /// Whether it leaves out an entry of the scenario's plan.
    pub fn omits(&self, at: &AtForm) -> bool {
        self.undone_from.is_some_and(|from| at.time.0 >= from.0) || self.without.iter().any(|name| at.is_named(name))
    }

    /// Checks that each name in `without` belongs to an entry of the plan.
    pub fn check_names(&self, number: usize, plan: &[AtForm]) -> Result<(), Problem> {
        for (index, name) in (1..).zip(&self.without) {
            if !plan.iter().any(|at| at.is_named(name)) {
                let message = format!("there is no [[at]] named {}", quoted(name));
                return Err(Problem::new(format!("try[{number}].without[{index}]"), message));
            }
        }
        Ok(())
    }
}

fn setting(line: &str, field: &str) -> Result<Override, Problem> {
    let expected = "expected a key and a value, such as \"policy.checksums = true\"";
    let one = Override::from_line(line).ok_or_else(|| Problem::new(field, expected))?;
    let first = one.key.split(['.', '[']).next().unwrap_or_default();
    // A single entry of the plan may be changed, but not all of it at once.
    let is_entry = first == "at" && one.key.starts_with("at[");
    if FIXED.contains(&first) && !is_entry {
        return Err(Problem::new(field, format!("a variation can't set {}", quoted(first))));
    }
    Ok(one)
}
