//! The user's actions in the course.

use replicarium_course::progress::Draft;
pub(crate) use replicarium_course::progress::Step;
use replicarium_course::{Course, Outline};
use replicarium_session::Session;

use crate::act::load_error::LoadError;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Source {
    BuiltIn,
    /// The URL of its map or of its only exercise.
    Address(String),
    /// The folder's name, and the names and texts of its files.
    Files(String, Vec<(String, String)>),
    /// The exercise that is being written.
    Draft,
}

pub(crate) struct LoadedCourse {
    pub(crate) map: Course,
    /// Has the weights. It is empty for a course without a `course.toml`.
    pub(crate) outline: Outline,
}

/// How the student gets a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Download,
    Text,
}

pub(crate) enum CourseAct {
    /// Shows the map.
    Map,
    /// The result of fetching the map.
    MapLoaded(Box<(Source, Result<LoadedCourse, LoadError>)>),
    /// The result of fetching an exercise's text.
    TextLoaded(String, Result<String, LoadError>),
    /// Downloads the stored progress that can't be read.
    DownloadUnreadable,
    DeleteUnreadable,
    /// Returns to the playground.
    Leave,
    /// The student's run, after a change in the simple view.
    Attempt(Box<Session>),
    /// Moves a challenge into the lab (`true`), or back into the simple view.
    InLab(bool),
    /// The grader has been downloaded.
    GraderLoaded,
    GradeSlice,
    /// Continues checking the locked-in answers.
    DecideSlice,
    StopGrading,
    Variant,
    /// Creates one submission for the whole course.
    HandInAll(Delivery),
    /// The workshop's report on the code, as JSON.
    CodeChecked(String),
    /// Asks for the student ID of an assignment.
    AskStudent,
    Student(String),
    /// Downloads the progress.
    Export,
    Import(Vec<web_sys::File>),
    Imported(String, Result<Vec<u8>, String>),
    /// Toggles the confirmation (`false`), or erases the progress (`true`).
    Erase(bool),
    /// Opens files as a course, with the name of their folder if they came in one.
    OpenFiles(Option<String>, Vec<web_sys::File>),
    FilesRead(String, Result<Vec<(String, String)>, String>),
    /// Returns to the built-in course.
    OpenBuiltIn,
    OpenSubmission {
        name: String,
        text: String,
    },
    /// The exercise's cluster is set up.
    RunOpened(Box<Session>),
    /// That run has become the current one.
    AttemptBegun,
    Exercise(ExerciseAct),
    /// Grades the current run.
    Grade,
    /// Saves the progress of the open exercise.
    Save,
    /// Another tab, or the page that embeds this one, has changed what is stored.
    StorageChanged,
}

/// The student's work on an exercise. The progress is saved after each of these.
pub(crate) enum ExerciseAct {
    /// Selects an answer to a question.
    Pick(String, String),
    /// Locks the answer in.
    Lock(String),
    /// Advances to the next step.
    NextStep,
    Back(Step),
    /// Shows the next hint.
    Hint,
    /// The moves so far in a lesson's task, by their short names.
    TaskMoves(Vec<String>),
    /// Grades the attempt.
    Submit,
    /// Restarts the exercise with the same seed.
    Again,
    /// Returns to the attempt that a restart of the exercise with this ID has discarded.
    Resume(String, Box<Draft>),
    /// Creates the submission.
    HandIn(Delivery),
    Name(String),
}
