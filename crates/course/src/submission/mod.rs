//! Submissions: a learner's settings, commands and answers, in a readable text format.

pub(crate) mod assignment;
pub(crate) mod code;
mod release;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use replicarium_engine::notation::{Natural, Whole};
use replicarium_engine::sim::Time;
use replicarium_engine::text::{quoted, shortened};
use replicarium_scenario::embedding::{AtForm, Document, Problem};
use replicarium_scenario::{Override, TimedCommand, command_text, exact_span, toml_string};
use replicarium_session::ENGINE_VERSION;
use serde::Deserialize;

use crate::error::ExerciseError;
use crate::exercise::depth::Depth;
use crate::exercise::{Exercise, Trial};
use crate::format::checksum::{self, with_checksum};
use crate::format::fields;
use crate::limits::{COMMANDS_LIMIT, QUESTIONS_LIMIT, SUBMISSION_SIZE_LIMIT_BYTES};
use crate::questions::streak::Streak;

/// The version of the format.
pub const SUBMISSION_VERSION: u32 = 1;
/// The maximum length of a name.
pub(crate) const NAME_LIMIT_CHARACTERS: usize = 80;

/// An attempt at an exercise: all that is needed to grade it again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    /// The short name of the exercise.
    pub exercise: String,
    /// Its revision.
    pub revision: u32,
    /// The version of the engine with which it was made.
    pub engine: String,
    /// The checks that it gets in an exercise of version 1.
    pub depth: Depth,
    /// The seed that selects the variant and drives the run.
    pub seed: u64,
    /// A name, if one was typed.
    pub name: Option<String>,
    /// The changed settings.
    pub overrides: Vec<Override>,
    /// The commands, with times counted from when the learner enters.
    pub commands: Vec<TimedCommand>,
    /// The answers, by the short name of their question.
    pub answers: BTreeMap<String, String>,
    /// How it was made.
    pub provenance: Provenance,
}

/// What a submission says about how it was made.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Provenance {
    /// The student ID from which the page derived the variant.
    pub student: Option<String>,
    /// Whether the page had already shown the answers of this variant.
    pub is_revealed: bool,
    /// How many tries the student had made on all variants, including this one. Earlier releases didn't record it.
    pub tries: Option<u32>,
    /// The tries that count, of which this one is the last.
    pub streak: Option<Streak>,
    /// Whether another student ID had tried the exercise in the same browser.
    pub follows_other_id: bool,
    /// Whether it was read from a file without a checksum, in which an edit leaves no trace.
    pub lacks_checksum: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct SubmissionForm {
    #[expect(dead_code, reason = "deserializing validates it")]
    submission: Whole<u32, 1, 1>,
    exercise: String,
    revision: Natural,
    engine: String,
    seed: Natural,
    checks: Option<Depth>,
    checksum: Option<String>,
    name: Option<String>,
    student: Option<String>,
    #[serde(default)]
    revealed: bool,
    tries: Option<Natural>,
    streak: Option<Streak>,
    #[serde(default)]
    follows_other_id: bool,
    #[serde(default)]
    set: Vec<String>,
    #[serde(default)]
    answers: BTreeMap<String, String>,
    #[serde(default)]
    at: Vec<AtForm>,
    #[expect(dead_code, reason = "a claimed score is ignored")]
    score: Option<serde::de::IgnoredAny>,
}

impl Submission {
    /// An empty submission for an exercise in its current variant.
    #[must_use]
    pub fn new(exercise: &Exercise) -> Self {
        Self {
            exercise: exercise.id.clone(),
            revision: exercise.revision,
            engine: ENGINE_VERSION.to_owned(),
            depth: Depth::Whole,
            seed: exercise.seed,
            name: None,
            overrides: Vec::new(),
            commands: Vec::new(),
            answers: BTreeMap::new(),
            provenance: Provenance::default(),
        }
    }

    /// A submission with the settings and commands of `trial`, or an empty one for `None`.
    #[must_use]
    pub fn from_exercise(exercise: &Exercise, trial: Option<&Trial>) -> Self {
        let (overrides, commands) = trial.map_or_default(|trial| (trial.overrides.clone(), trial.commands.clone()));
        Self { overrides, commands, ..Self::new(exercise) }
    }

    /// Parses a submission.
    ///
    /// # Errors
    /// If it is too big, is not valid TOML, has a missing, unknown or invalid field, or was edited after it was saved.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let size = source.len();
        let limit = SUBMISSION_SIZE_LIMIT_BYTES;
        if size > limit {
            return Err(ExerciseError::TooBig { file: file.to_owned(), size, limit });
        }
        let document = Document::parse(file, source, &[], &[])?;
        let form: SubmissionForm = document.read()?;
        let locate = |problem: Problem| ExerciseError::from(document.locate(problem));
        checksum::verify(source, form.checksum.as_deref()).map_err(locate)?;
        if form.at.len() > COMMANDS_LIMIT {
            let message = format!("expected at most {COMMANDS_LIMIT} commands, not {}", form.at.len());
            return Err(locate(Problem::new("at", message)));
        }
        if form.answers.len() > QUESTIONS_LIMIT {
            let message = format!("expected at most {QUESTIONS_LIMIT} answers, not {}", form.answers.len());
            return Err(locate(Problem::new("answers", message)));
        }
        for (field, text) in [("name", &form.name), ("student", &form.student)] {
            if text.as_ref().is_some_and(|text| text.chars().count() > NAME_LIMIT_CHARACTERS) {
                let message = format!("expected at most {NAME_LIMIT_CHARACTERS} characters");
                return Err(locate(Problem::new(field, message)));
            }
        }
        let mut submission = Self {
            exercise: form.exercise,
            revision: form.revision.0,
            engine: form.engine,
            depth: Depth::Whole,
            seed: form.seed.0.into(),
            name: form.name,
            overrides: fields::overrides("set", &form.set).map_err(locate)?,
            commands: fields::commands("at", &form.at).map_err(locate)?,
            answers: form.answers,
            provenance: Provenance {
                student: form.student,
                is_revealed: form.revealed,
                tries: form.tries.map(|tries| tries.0),
                streak: form.streak,
                follows_other_id: form.follows_other_id,
                lacks_checksum: form.checksum.is_none(),
            },
        };
        // Only the page writes both of these, and it always adds a checksum.
        if form.checks.is_some() && form.tries.is_some() && form.checksum.is_none() {
            return Err(locate(checksum::edited()));
        }
        if form.checks.is_none() && submission.may_be_from_earlier_page() {
            submission.depth = Depth::Partial;
        }
        Ok(submission)
    }

    /// A one-line warning if it was made with another engine version. It is still graded.
    #[must_use]
    pub fn engine_notice(&self) -> Option<String> {
        (!replicarium_session::is_this_engine(&self.engine)).then(|| {
            format!(
                "This submission was made with version {} of the engine and is graded with {ENGINE_VERSION}, so its \
                 run may play differently.",
                shortened(&self.engine)
            )
        })
    }

    /// Whether both have the same variant, settings, commands and answers, whichever release saved them.
    #[must_use]
    pub fn is_same_try(&self, other: &Self) -> bool {
        (&self.exercise, self.revision, self.seed) == (&other.exercise, other.revision, other.seed)
            && self.overrides == other.overrides
            && self.commands == other.commands
            && self.answers == other.answers
    }

    /// Checks that it was made for this exercise.
    ///
    /// # Errors
    /// If it was made for another one, or for another revision of it.
    pub fn check_belongs(&self, file: &str, exercise: &Exercise) -> Result<(), ExerciseError> {
        let foreign = |message: String| Err(ExerciseError::Foreign { file: file.to_owned(), message });
        if self.exercise != exercise.id {
            let found = quoted(&self.exercise);
            let expected = quoted(&exercise.id);
            return foreign(format!("it is a submission for the exercise {found}, not for {expected}"));
        }
        if self.revision != exercise.revision {
            let id = &exercise.id;
            let found = self.revision;
            let expected = exercise.revision;
            let cure = if found < expected {
                format!("; put that revision in {}.toml", crate::revision_name(id, found))
            } else {
                String::new()
            };
            return foreign(format!(
                "it was made for revision {found} of {id}, but the exercise is at revision {expected}{cure}"
            ));
        }
        Ok(())
    }

    /// Formats the attempt for [`Self::read`], without its provenance. `None` if a command can't be written in the format, such as random
    /// faults started by hand.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        self.fields_text(&Provenance::default())
    }

    /// The file to hand in, which adds the provenance and a checksum to [`Self::text`].
    #[must_use]
    pub fn saved_text(&self) -> Option<String> {
        self.fields_text(&self.provenance).map(with_checksum)
    }

    fn fields_text(&self, provenance: &Provenance) -> Option<String> {
        let mut text = format!(
            "submission = {SUBMISSION_VERSION}\nexercise = {}\nrevision = {}\nengine = {}\nseed = {}\n",
            toml_string(&self.exercise),
            self.revision,
            toml_string(&self.engine),
            self.seed
        );
        if self.depth == Depth::Whole {
            text.push_str("checks = \"whole\"\n");
        }
        if let Some(name) = &self.name {
            let _ = writeln!(text, "name = {}", toml_string(name));
        }
        if let Some(student) = &provenance.student {
            let _ = writeln!(text, "student = {}", toml_string(student));
        }
        if provenance.is_revealed {
            text.push_str("revealed = true\n");
        }
        if let Some(tries) = provenance.tries {
            let _ = writeln!(text, "tries = {tries}");
        }
        if let Some(streak) = &provenance.streak {
            let _ = writeln!(text, "streak = {}", streak.text());
        }
        if provenance.follows_other_id {
            text.push_str("follows_other_id = true\n");
        }
        if !self.overrides.is_empty() {
            let lines: Vec<String> =
                self.overrides.iter().map(|one| toml_string(&format!("{} = {}", one.key, one.value))).collect();
            let _ = writeln!(text, "set = [{}]", lines.join(", "));
        }
        if !self.answers.is_empty() {
            text.push_str("\n[answers]\n");
            for (question, answer) in &self.answers {
                let _ = writeln!(text, "{} = {}", toml_string(question), toml_string(answer));
            }
        }
        for timed in &self.commands {
            let at = exact_span(timed.at.since(Time::ZERO));
            let _ = write!(text, "\n[[at]]\ntime = \"{at}\"\n{}\n", command_text(&timed.command)?);
        }
        Some(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::ENTRIES_LIMIT;

    const TEXT: &str = "submission = 1\nexercise = \"lose-an-ok\"\nrevision = 1\nengine = \"0.1.0\"\nseed = 61\n\
                        name = \"Ada \\\"L\\\"\"\nset = [\"protocol.acks = none\"]\n\n[answers]\n\"q\" = \"v2\"\n\n\
                        [[at]]\ntime = \"0.5 s\"\nkill = \"S1\"\n\n[[at]]\ntime = \"1200 us\"\n\
                        write = { file = \"a.txt\", text = \"x\" }\n";

    #[test]
    fn a_submission_round_trips() {
        let submission = Submission::read("a.toml", TEXT).expect("the input is valid");
        let text = submission.text().expect("every command can be written");
        assert_eq!(Submission::read("a.toml", &text), Ok(submission), "{text}");
    }

    #[test]
    fn errors_are_reported_in_one_line() {
        for (source, expected) in [
            ("x", "a.toml, line 1: invalid TOML"),
            ("submission = 2\n", "expected the number 1"),
            ("submission = 1\n", "missing field `exercise`"),
            (&TEXT.replace("kill = \"S1\"", "kill = \"one\""), "a server such as \"S1\""),
            (&TEXT.replace("protocol.acks = none", "protocol.acks"), "expected a setting such as"),
            (&format!("{TEXT}\n#{}", "x".repeat(SUBMISSION_SIZE_LIMIT_BYTES)), "expected at most 262144 bytes"),
        ] {
            let error = Submission::read("a.toml", source).expect_err("the input is invalid").to_string();
            assert!(error.contains(expected) && !error.contains('\n'), "{error}");
        }
    }

    #[test]
    fn a_submission_can_answer_every_question_of_the_largest_exercise() {
        let mut text = "version = 1\nkind = \"diagnose\"\ntitle = \"T\"\nsummary = \"S\"\ngoal = \"G\"\nminutes = 5\n\
                        text = \"T\"\n[scenario]\ntext = \"version = 2\\n\"\n"
            .to_owned();
        let lists = ["[[happened]]", "[[question]]"].into_iter().flat_map(|list| [list; ENTRIES_LIMIT]);
        for (number, header) in lists.chain(["[predict]"]).enumerate() {
            let answer = |id| format!("{{ id = '{id}', text = 'T', because = 'B', expect = [{{ primary = 'S1' }}] }}");
            let _ =
                writeln!(text, "{header}\nid = 'q{number}'\nask = 'Q'\nanswer = [{}, {}]", answer("a"), answer("b"));
        }
        let exercise = Exercise::parse("large.toml", &text).expect("the input is valid");
        let mut submission = Submission::new(&exercise);
        let questions = exercise.predict.iter().chain(exercise.asked());
        submission.answers = questions.map(|question| (question.id.clone(), "a".to_owned())).collect();
        let read =
            |submission: &Submission| Submission::read("a.toml", &submission.saved_text().expect("it has no commands"));
        assert_eq!(read(&submission).as_ref(), Ok(&submission));

        submission.answers.insert("extra".to_owned(), "a".to_owned());
        let error = read(&submission).expect_err("no exercise has that many questions").to_string();
        assert!(error.contains("expected at most 81 answers, not 82"), "{error}");
    }

    #[test]
    fn lint_reports_a_solution_that_is_too_long_to_submit() {
        let text = "version = 1\nkind = 'break'\ntitle = 'T'\nsummary = 'S'\ngoal = 'G'\nminutes = 5\ntext = 'T'\n\
                    [scenario]\ntext = 'version = 2'\n[allow]\ncommands = ['heal_all']\nbecause = 'B'\n\
                    [[criterion]]\nid = 'c'\ntitle = 'T'\ninvariants = true\n[[solution]]\n";
        for count in [COMMANDS_LIMIT, COMMANDS_LIMIT + 1] {
            let commands = "[[solution.at]]\ntime = '1 ms'\nheal_all = true\n".repeat(count);
            let exercise = Exercise::parse("long.toml", &format!("{text}{commands}")).expect("the input is valid");
            let solution = Submission::from_exercise(&exercise, exercise.solutions.first());
            let is_refused =
                Submission::read("a.toml", &solution.text().expect("every command can be written")).is_err();
            let findings = crate::lint::Linting::new(exercise, &|_| true).finish().complaints;
            let is_reported = findings.iter().any(|finding| finding.message.contains("a submission"));
            assert_eq!((is_refused, is_reported), (count > COMMANDS_LIMIT, count > COMMANDS_LIMIT), "{findings:?}");
        }
    }

    #[test]
    fn a_claimed_score_is_ignored() {
        let claiming = TEXT.replace("seed = 61", "seed = 61\nscore = { points = 9000 }");
        assert_eq!(Submission::read("a.toml", &claiming), Submission::read("a.toml", TEXT));
    }
}
