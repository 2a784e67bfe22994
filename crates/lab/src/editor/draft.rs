//! The exercise being written, and the work that the teacher has done for its other types.

use replicarium_course::{EXERCISE_VERSION, Field, Kind, Manuscript, short_name};

use super::import::{LabRun, Prefilled};

/// It keeps the teacher's file apart from the learners' copy, in a folder of downloads and on a server.
pub(super) const FULL_FILE_ENDING: &str = "-with-solutions.toml";
/// The fields that the teacher writes once for all types.
const SHARED: [&str; 7] = ["title", "summary", "goal", "minutes", "text", "hints", "teacher"];
/// The fields that make sense only in the type for which they were written.
const SPECIFIC: [&str; 16] = [
    "criterion",
    "allow",
    "limits",
    "solution",
    "wrong",
    "explained",
    "question",
    "streak",
    "part",
    "predict",
    "observe",
    "happened",
    "explain",
    "task",
    "hide",
    "challenge",
];

/// Everything that *Undo* restores.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Draft {
    /// The file name without its extension, which identifies the exercise in submissions.
    pub(super) name: String,
    pub(super) manuscript: Manuscript,
    pub(super) prefilled: Prefilled,
    pub(super) other_types: Vec<OtherType>,
    /// The address of the uploaded learners' copy.
    pub(super) uploaded_to: String,
}

/// The exercise as it was when the teacher chose another type. No saved file contains it.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct OtherType {
    pub(super) manuscript: Manuscript,
    pub(super) prefilled: Prefilled,
}

impl Draft {
    pub(super) fn new(name: &str, manuscript: Manuscript) -> Self {
        Self {
            name: name.to_owned(),
            manuscript,
            prefilled: Prefilled::default(),
            other_types: Vec::new(),
            uploaded_to: String::new(),
        }
    }

    pub(super) fn blank() -> Self {
        let manuscript = Manuscript::new([
            ("version", Field::Plain(EXERCISE_VERSION.to_string())),
            ("kind", Field::text(Kind::Break.word())),
            ("title", Field::text("")),
            ("summary", Field::text("")),
            ("goal", Field::text("")),
            ("minutes", Field::Plain("6".to_owned())),
            ("text", Field::text("")),
        ]);
        Self::new("my-exercise", manuscript)
    }

    /// Opens an exercise file for editing.
    pub(super) fn open(file: &str, source: &str) -> Result<Self, String> {
        let manuscript = Manuscript::read(file, source).map_err(|error| error.to_string())?;
        if manuscript.said("kind").is_empty() {
            return Err(format!("{file} is not an exercise, because it has no kind field"));
        }
        let name = file.strip_suffix(FULL_FILE_ENDING).or(file.strip_suffix(".toml")).unwrap_or(file);
        Ok(Self::new(name, manuscript))
    }

    pub(super) fn file(&self) -> String {
        format!("{}.toml", self.name)
    }

    /// The name of the teacher's file.
    pub(super) fn full_file(&self) -> String {
        format!("{}{FULL_FILE_ENDING}", self.name)
    }

    /// The name of the learners' copy.
    pub(super) fn copy_file(&self) -> String {
        format!("{}.toml", short_name(&self.file()))
    }

    pub(super) fn kind(&self) -> Kind {
        kind(&self.manuscript)
    }

    /// Whether it has a cluster yet.
    pub(super) fn has_run(&self) -> bool {
        self.manuscript.get("scenario").is_some()
    }

    pub(super) fn import(&mut self, run: &LabRun) -> Result<(), String> {
        let kind = self.kind();
        self.prefilled.import(&mut self.manuscript, kind, run)
    }

    /// Whether importing this run would change nothing.
    pub(super) fn has_imported(&self, run: &LabRun) -> bool {
        let mut again = self.clone();
        again.import(run).is_ok() && again.manuscript.text() == self.manuscript.text()
    }

    /// Sets the present type's fields aside, and brings back those of the new type. A type that has no run yet gets
    /// the present one's.
    pub(super) fn change_type(&mut self, to: Kind, run: &LabRun) -> Result<(), String> {
        if has_same_fields(self.kind(), to) {
            self.manuscript.set("kind", Field::text(to.word()));
            return Ok(());
        }
        let has_lab_run = self.has_imported(run);
        let index = self.other_types.iter().position(|other| has_same_fields(kind(&other.manuscript), to));
        let mut next = match index {
            Some(index) => self.other_types.remove(index),
            None => self.new_type(to),
        };
        let needs_run = index.is_none() || next.manuscript.get("scenario").is_none();
        next.manuscript.set("kind", Field::text(to.word()));
        for path in SHARED {
            match self.manuscript.get(path) {
                Some(field) => next.manuscript.set(path, field.clone()),
                None => next.manuscript.remove(path),
            }
        }
        self.other_types.push(OtherType {
            manuscript: core::mem::replace(&mut self.manuscript, next.manuscript),
            prefilled: core::mem::replace(&mut self.prefilled, next.prefilled),
        });
        if needs_run && has_lab_run { self.import(run) } else { Ok(()) }
    }

    /// The same cluster, with the blank sections that a type requires.
    fn new_type(&self, kind: Kind) -> OtherType {
        let mut manuscript = self.manuscript.clone();
        let mut prefilled = self.prefilled.cluster();
        for path in SPECIFIC {
            manuscript.remove(path);
        }
        match kind {
            Kind::Lesson => {
                manuscript.set("part", Field::text("Lessons"));
                manuscript.set("predict", blank_question("predict"));
                manuscript.set("observe.text", Field::text(""));
                prefilled.fill(&mut manuscript, "observe.until", Field::text("1 s"));
                manuscript.push("happened", blank_question("happened"));
                manuscript.set("explain", Field::text(""));
            }
            Kind::Diagnose | Kind::Order => manuscript.push("question", blank_question("what")),
            Kind::Break | Kind::Build => {}
        }
        OtherType { manuscript, prefilled }
    }
}

fn kind(manuscript: &Manuscript) -> Kind {
    let word = manuscript.said("kind");
    Kind::ALL.into_iter().find(|kind| kind.word() == word).unwrap_or(Kind::Break)
}

fn has_same_fields(one: Kind, other: Kind) -> bool {
    one == other || [one, other].iter().all(|kind| matches!(kind, Kind::Diagnose | Kind::Order))
}

pub(super) fn blank_question(id: &str) -> Field {
    Field::table([
        ("id", Field::text(id)),
        ("ask", Field::text("")),
        ("answer", Field::List(vec![blank_answer("a"), blank_answer("b")])),
    ])
}

pub(super) fn blank_answer(id: &str) -> Field {
    Field::table([("id", Field::text(id)), ("text", Field::text("")), ("because", Field::text(""))])
}
