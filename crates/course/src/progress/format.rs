//! Reads progress of every version, and writes the current one.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use replicarium_engine::notation::Whole;
use replicarium_scenario::embedding::Document;
use replicarium_scenario::toml_string;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::record::Record;
use super::register::Register;
use super::{Draft, GradedTry, Learner, Progress, StoredProgress, Timestamp, learner, platform_record, version_1};
use crate::error::ExerciseError;
use crate::format::checksum;
use crate::submission::Submission;

/// The largest accepted text, far more than a whole course needs.
const PROGRESS_SIZE_LIMIT_BYTES: usize = 4 << 20;
/// Separates the copies that a platform's script has joined, so that the page merges them.
const SEPARATOR: char = '\u{c}';

#[derive(Deserialize)]
struct VersionForm {
    progress: Option<Whole<u32, 1, 2>>,
    checksum: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table of its fields")]
struct ProgressForm {
    progress: u32,
    checksum: Option<IgnoredAny>,
    erased: u32,
    last: Option<String>,
    last_time: Timestamp,
    student: Option<String>,
    student_time: Timestamp,
    first_student: Option<String>,
    first_student_time: Timestamp,
    name: Vec<NameForm>,
    record: Vec<RecordForm>,
    /// The summary, which follows from the records.
    exercise: Option<IgnoredAny>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table of its fields")]
struct NameForm {
    student: String,
    text: String,
    time: Timestamp,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct RecordForm {
    exercise: String,
    #[serde(default)]
    student: String,
    #[serde(default)]
    tries: u32,
    began: Option<Timestamp>,
    #[serde(default)]
    done: bool,
    #[serde(default, rename = "try")]
    graded: Vec<GradedTry>,
    draft: Option<Draft>,
}

impl StoredProgress {
    /// Reads a file of any version, or several copies that a platform's script has joined.
    ///
    /// # Errors
    /// If it is too big, is not valid TOML, or has an invalid field.
    pub fn read(file: &str, text: &str) -> Result<Self, ExerciseError> {
        let limit = PROGRESS_SIZE_LIMIT_BYTES;
        if text.len() > limit {
            return Err(ExerciseError::TooBig { file: file.to_owned(), size: text.len(), limit });
        }
        let mut copies = text.split(SEPARATOR);
        let mut stored = Self::read_one(file, copies.next().unwrap_or_default())?;
        for copy in copies {
            let other = platform_record::read(copy).or_else(|| Self::read_one(file, copy).ok()).unwrap_or_default();
            stored.progress.import(other.progress);
            stored.is_whole &= other.is_whole;
        }
        Ok(stored)
    }

    fn read_one(file: &str, text: &str) -> Result<Self, ExerciseError> {
        let document = Document::parse(file, text, &[], &[])?;
        let version: VersionForm = document.read()?;
        let Some(Whole(number)) = version.progress else {
            return Err(ExerciseError::NotProgress { file: file.to_owned() });
        };
        checksum::verify(text, version.checksum.as_deref()).map_err(|problem| document.locate(problem))?;
        let mut stored = if number == 1 {
            version_1::read(&document)?
        } else {
            let form: ProgressForm = document.read()?;
            Self { progress: form.into_progress(), is_whole: true, is_version_1: false }
        };
        let records = stored.progress.records.values().flat_map(BTreeMap::values);
        let mut attempts = records.filter_map(|record| record.draft.as_ref()).map(|draft| &draft.attempt);
        stored.is_whole &= attempts.all(|text| text.is_empty() || Submission::read(file, text).is_ok());
        Ok(stored)
    }
}

impl ProgressForm {
    fn into_progress(self) -> Progress {
        let mut progress = Progress {
            generation: self.erased,
            last: Register::new(self.last, self.last_time),
            student: Register::new(self.student, self.student_time),
            first_student: Register::new(self.first_student, self.first_student_time),
            ..Progress::default()
        };
        for NameForm { student, text, time } in self.name {
            progress.names.entry(learner::key_of(&student)).or_default().keep_latest(Register { time, text });
        }
        // A file that repeats a record is merged once, so that reading it takes no longer than sorting it.
        for RecordForm { exercise, student, tries, began, done, graded, draft } in self.record {
            let record = progress.record_mut(&exercise, &learner::key_of(&student));
            record.merge_counts(&Record { tries, began, is_done: done, draft, ..Record::default() });
            record.graded.extend(graded);
        }
        for record in progress.records.values_mut().flat_map(BTreeMap::values_mut) {
            record.add([]);
        }
        progress
    }
}

impl Progress {
    /// The progress as TOML.
    #[must_use]
    pub fn text(&self) -> String {
        let mut text = "progress = 2\n".to_owned();
        if self.generation > 0 {
            let _ = writeln!(text, "erased = {}", self.generation);
        }
        for (key, register) in
            [("last", &self.last), ("student", &self.student), ("first_student", &self.first_student)]
        {
            if let Some(value) = register.value() {
                let _ = writeln!(text, "{key} = {}\n{key}_time = {}", toml_string(value), register.time);
            }
        }
        for (owner, name) in &self.names {
            let _ = write!(text, "\n[[name]]\n{}", student_line(owner));
            let _ = writeln!(text, "text = {}\ntime = {}", toml_string(&name.text), name.time);
        }
        for (id, records) in &self.records {
            for (owner, record) in records {
                let _ = write!(text, "\n[[record]]\nexercise = {}\n{}", toml_string(id), student_line(owner));
                text += &record.text();
            }
        }
        text
    }

    /// The same text, followed by a summary of a student's exercises for `static/embed/page.js`.
    #[must_use]
    pub fn text_with_summary(&self, learner: &Learner) -> String {
        let mut text = self.text();
        for id in self.ids() {
            let standing = self.standing(learner, id);
            let step = toml_string(standing.draft().map_or_default(|draft| draft.step).word());
            let _ = write!(text, "\n[exercise.{}]\nstep = {step}\n", toml_string(id));
            let _ = writeln!(text, "done = {}\ntries = {}", standing.is_done(), standing.tries());
        }
        text
    }
}

impl Record {
    fn text(&self) -> String {
        let mut fields = Fields::default();
        fields.add_if(self.is_done, "done", true);
        fields.add_if(self.tries > 0, "tries", self.tries);
        fields.add("began", self.began);
        let mut text = fields.0;
        for one in &self.graded {
            let _ = write!(text, "[[record.try]]\n{}", one.text());
        }
        if let Some(draft) = &self.draft {
            let _ = write!(text, "[record.draft]\n{}", draft.text());
        }
        text
    }
}

impl GradedTry {
    pub(super) fn text(&self) -> String {
        let score = self.score.map(|score| {
            let maximum = score.maximum.map_or_default(|maximum| format!(", of = {maximum}"));
            format!("{{ points = {}{maximum} }}", score.points)
        });
        let mut fields = Fields::default();
        fields.add("revision", self.revision);
        fields.add("score", score);
        fields.add("seed", self.seed);
        fields.add_if(self.number > 0, "number", self.number);
        fields.add("began", self.began);
        fields.add_if(self.follows_other_id, "follows_other_id", true);
        fields.add("streak", self.streak.as_ref().map(crate::Streak::text));
        fields.add_answers("answers", &self.answers);
        fields.add("text", self.submission.as_deref().map(toml_string));
        fields.0
    }
}

impl Draft {
    fn text(&self) -> String {
        let mut fields = Fields::default();
        fields.add_if(self.time > 0, "time", self.time);
        fields.add("revision", self.revision);
        fields.add("seed", Some(self.seed));
        fields.add("step", Some(toml_string(self.step.word())));
        fields.add_if(self.hints > 0, "hints", self.hints);
        fields.add_if(self.graded, "graded", true);
        fields.add_answers("picked", &self.picked);
        fields.add_answers("answers", &self.answers);
        fields.add_if(!self.attempt.is_empty(), "attempt", toml_string(&self.attempt));
        fields.0
    }
}

/// The lines of a TOML table.
#[derive(Default)]
struct Fields(String);

impl Fields {
    fn add(&mut self, key: &str, value: Option<impl std::fmt::Display>) {
        if let Some(value) = value {
            let _ = writeln!(self.0, "{key} = {value}");
        }
    }

    fn add_if(&mut self, is_present: bool, key: &str, value: impl std::fmt::Display) {
        self.add(key, is_present.then_some(value));
    }

    fn add_answers(&mut self, key: &str, answers: &BTreeMap<String, String>) {
        self.add_if(!answers.is_empty(), key, crate::questions::streak::answers_text(answers));
    }
}

fn student_line(owner: &str) -> String {
    if owner.is_empty() { String::new() } else { format!("student = {}\n", toml_string(owner)) }
}
