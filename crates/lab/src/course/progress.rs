//! The progress in each exercise, which the browser stores so that a reload loses nothing.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use replicarium_course::{Streak, Submission};
use replicarium_scenario::embedding::Document;
use replicarium_scenario::toml_string;
use serde::Deserialize;

use crate::act::course::Step;

/// The first line of a progress file.
const BEGINNING: &str = "progress = 1\n";
/// The largest accepted file, far more than a whole course needs.
const SIZE_LIMIT_BYTES: usize = 1 << 20;

/// The progress in one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExerciseProgress {
    pub(crate) seed: u64,
    /// The revision of the exercise; fa610d4f didn't store it.
    pub(crate) revision: Option<u32>,
    /// The seeds of earlier tries whose answers were shown.
    #[serde(default)]
    pub(crate) revealed: Vec<u64>,
    /// The name of the furthest step reached.
    #[serde(default)]
    pub(crate) step: String,
    #[serde(default)]
    pub(crate) done: bool,
    /// How many tries were submitted, on all variants.
    #[serde(default)]
    pub(crate) tries: u32,
    /// The latest tries at its questions that count.
    pub(crate) streak: Option<Streak>,
    /// How many hints were opened.
    #[serde(default)]
    pub(crate) hints: usize,
    /// A lesson's number of correct answers, out of `asked`.
    #[serde(default)]
    pub(crate) right: u32,
    #[serde(default)]
    pub(crate) asked: u32,
    /// Whether the latest attempt was submitted and its grade shown.
    #[serde(default)]
    pub(crate) graded: bool,
    /// The answers that are selected but not locked in.
    #[serde(default)]
    pub(crate) picked: BTreeMap<String, String>,
    /// The answers that were locked in.
    #[serde(default)]
    pub(crate) answers: BTreeMap<String, String>,
    /// The submission so far, in exercises where the learner acts on the cluster.
    #[serde(default)]
    pub(crate) attempt: String,
    pub(crate) best: Option<Best>,
}

/// The try that is handed in for an exercise in which every try counts.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Best {
    /// Only for choosing between tries. `grade` doesn't read it.
    pub(crate) score: u32,
    pub(crate) submission: String,
}

impl Best {
    /// Whether this newer try takes the other's place. A grader may refuse the other if it was made for an earlier
    /// revision or outside the student's assignment.
    pub(crate) fn replaces(&self, other: &Self) -> bool {
        let read = |best: &Self| Submission::read_with_provenance("best.toml", &best.submission);
        let Ok((new, provenance)) = read(self) else { return false };
        let Ok((old, _)) = read(other) else { return true };
        let is_reassigned = provenance.student.is_some() && new.seed != old.seed;
        self.score > other.score || new.revision != old.revision || is_reassigned
    }
}

impl ExerciseProgress {
    pub(super) fn has_known_step(&self) -> bool {
        Step::of(&self.step).is_some()
    }
}

/// The progress in a course.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The exercise that was open last.
    pub(crate) last: Option<String>,
    /// The name to put in submissions, if one was typed.
    pub(crate) name: Option<String>,
    /// The ID that was typed for an assignment.
    pub(crate) student: Option<String>,
    pub(crate) kept: BTreeMap<String, ExerciseProgress>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ProgressForm {
    progress: u32,
    last: Option<String>,
    name: Option<String>,
    student: Option<String>,
    #[serde(default)]
    exercise: BTreeMap<String, ExerciseProgress>,
}

impl Progress {
    /// Reads an exported progress file.
    ///
    /// # Errors
    /// If the text is not a valid progress file.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        let mut progress = Self::read_all(text)?;
        progress.kept.retain(|_, kept| kept.has_known_step());
        Ok(progress)
    }

    /// Like [`Self::read`], but keeps the exercises at steps that this page doesn't know.
    pub(super) fn read_all(text: &str) -> Result<Self, String> {
        if text.len() > SIZE_LIMIT_BYTES {
            return Err(format!("this file is larger than {SIZE_LIMIT_BYTES} bytes"));
        }
        let document = Document::parse("progress.toml", text, &[], &[]).map_err(|error| error.to_string())?;
        let form: ProgressForm = document.read().map_err(|error| error.to_string())?;
        if form.progress != 1 {
            return Err("this progress file uses an unsupported format version".to_owned());
        }
        Ok(Self { last: form.last, name: form.name, student: form.student, kept: form.exercise })
    }

    /// Serializes the progress as TOML.
    pub(crate) fn text(&self) -> String {
        let mut text = BEGINNING.to_owned();
        if let Some(last) = &self.last {
            let _ = writeln!(text, "last = {}", toml_string(last));
        }
        if let Some(name) = &self.name {
            let _ = writeln!(text, "name = {}", toml_string(name));
        }
        if let Some(student) = &self.student {
            let _ = writeln!(text, "student = {}", toml_string(student));
        }
        for (id, kept) in &self.kept {
            let _ = write!(text, "\n[exercise.{}]\nseed = {}\n", toml_string(id), kept.seed);
            let _ = writeln!(text, "step = {}\ndone = {}\ntries = {}", toml_string(&kept.step), kept.done, kept.tries);
            if let Some(revision) = kept.revision {
                let _ = writeln!(text, "revision = {revision}");
            }
            if !kept.revealed.is_empty() {
                let _ = writeln!(text, "revealed = {:?}", kept.revealed);
            }
            if let Some(streak) = &kept.streak {
                let _ = writeln!(text, "streak = {}", streak.text());
            }
            if kept.hints > 0 {
                let _ = writeln!(text, "hints = {}", kept.hints);
            }
            if kept.asked > 0 {
                let _ = writeln!(text, "right = {}\nasked = {}", kept.right, kept.asked);
            }
            if !kept.attempt.is_empty() {
                let _ = writeln!(text, "attempt = {}", toml_string(&kept.attempt));
            }
            if let Some(Best { score, submission }) = &kept.best {
                let _ = writeln!(text, "best = {{ score = {score}, submission = {} }}", toml_string(submission));
            }
            if kept.graded {
                let _ = writeln!(text, "graded = true");
            }
            if !kept.picked.is_empty() {
                let _ = writeln!(text, "picked = {}", table(&kept.picked));
            }
            let _ = writeln!(text, "answers = {}", table(&kept.answers));
        }
        text
    }

    /// Drops the answers of practice tries. `grade` would count them if a student deleted the streak from the file.
    pub(crate) fn without_practice(mut self) -> Self {
        for kept in self.kept.values_mut() {
            if kept.streak.as_ref().is_some_and(|streak| (1..kept.tries).contains(&streak.tries())) {
                kept.answers.clear();
                kept.graded = false;
            }
        }
        self
    }

    /// Whether the student has finished or submitted anything.
    pub(crate) fn has_work(&self) -> bool {
        self.kept.values().any(|kept| kept.done || kept.tries > 0)
    }

    /// How many of these exercises are done.
    pub(crate) fn done<'a>(&self, ids: impl Iterator<Item = &'a str>) -> usize {
        ids.filter(|id| self.kept.get(*id).is_some_and(|kept| kept.done)).count()
    }

    /// Merges in other progress, exercise by exercise. A completed exercise stays completed, and an older file undoes
    /// no try.
    pub(crate) fn merge(&mut self, other: Self) {
        for (id, theirs) in other.kept {
            let own = self.kept.entry(id).or_default();
            let tries = own.tries.max(theirs.tries);
            let best = theirs.best.clone().into_iter().chain(own.best.take()).max_by_key(|best| best.score);
            if (theirs.done, theirs.tries) >= (own.done, own.tries) {
                *own = theirs;
            }
            own.tries = tries;
            own.best = best;
        }
        self.last = self.last.take().or(other.last);
        self.name = self.name.take().or(other.name);
        self.student = self.student.take().or(other.student);
    }
}

/// Formats answers by question as an inline TOML table.
fn table(answers: &BTreeMap<String, String>) -> String {
    let entries =
        answers.iter().map(|(question, answer)| format!("{} = {}", toml_string(question), toml_string(answer)));
    format!("{{ {} }}", entries.collect::<Vec<_>>().join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_answer_doesnt_count_when_the_first_is_deleted_from_the_file() {
        let stored = "progress = 1\n[exercise.x]\nseed = 1\nstep = 'why'\ndone = true\ntries = 2\n\
                      streak = { first_seed = 1, start = 0, answers = [{ q = 'first' }], tries = 1 }\n\
                      answers = { q = 'second' }\n";
        let saved = Progress::read(stored).unwrap().without_practice().text();
        assert!(saved.contains("first\"") && !saved.contains("second"), "{saved}");
    }

    #[test]
    fn exported_progress_round_trips() {
        let kept = ExerciseProgress {
            seed: 7,
            revision: Some(2),
            revealed: vec![3, 4],
            step: "why".to_owned(),
            done: true,
            tries: 2,
            streak: Some(Streak::new(7, true)),
            hints: 1,
            right: 1,
            asked: 3,
            graded: true,
            picked: BTreeMap::from([("then".to_owned(), "v2".to_owned())]),
            answers: BTreeMap::from([("read".to_owned(), "v\"3".to_owned())]),
            attempt: "a = 1\nb = 2\n".to_owned(),
            best: Some(Best { score: 2, submission: "a = \"1\"\n".to_owned() }),
        };
        let kept = BTreeMap::from([("x".to_owned(), kept)]);
        let progress = Progress {
            last: Some("x".to_owned()),
            name: Some("Ann \"A.\" Lee".to_owned()),
            student: Some("s1".to_owned()),
            kept,
        };
        assert_eq!(Progress::read(&progress.text()), Ok(progress));
        for wrong in ["", "progress = 2", "progress = 1\nfoo = 1", "hello"] {
            assert!(Progress::read(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn only_a_better_try_or_one_under_new_rules_replaces_the_best() {
        let of = |score, fields: &str| Best {
            score,
            submission: format!("submission = 1\nexercise = 'a'\nengine = '1'\n{fields}"),
        };
        let best = of(2, "revision = 1\nseed = 1");
        for (score, fields, replaces) in [
            (3, "revision = 1\nseed = 1", true),
            (2, "revision = 1\nseed = 1", false),
            (1, "revision = 1\nseed = 2", false),
            (1, "revision = 2\nseed = 1", true),
            (1, "revision = 1\nseed = 2\nstudent = 's1'", true),
        ] {
            assert_eq!(of(score, fields).replaces(&best), replaces, "{score}, {fields}");
        }
    }

    #[test]
    fn merging_keeps_completed_exercises_and_every_try() {
        let of = |done, tries| ExerciseProgress { done, tries, step: "work".to_owned(), ..ExerciseProgress::default() };
        let mut own = Progress { kept: BTreeMap::from([("a".to_owned(), of(true, 1))]), ..Progress::default() };
        let other = BTreeMap::from([("a".to_owned(), of(false, 9)), ("b".to_owned(), of(false, 3))]);
        own.merge(Progress { kept: other, ..Progress::default() });
        assert_eq!((own.kept["a"].tries, own.kept["b"].tries), (9, 3));
        assert!(own.kept["a"].done);
        let older = ExerciseProgress { seed: 5, ..of(false, 2) };
        own.merge(Progress { kept: BTreeMap::from([("b".to_owned(), older)]), ..Progress::default() });
        assert_eq!(own.kept["b"], of(false, 3));
    }
}
