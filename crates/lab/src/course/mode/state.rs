//! The state of the course: its map, the student's progress, and which exercise is open.

use replicarium_course::progress::{Draft, Progress};
use replicarium_course::{Course, Deciding, Entry, Exercise, Grading, Outline, Submission};
use replicarium_engine::world::Command;
use replicarium_session::Session;

use crate::act::load_error::LoadError;
use crate::course::opened::Opened;
use crate::course::path;
use crate::course::progress_store::ProgressStore;
use crate::course::source::{Source, is_course_site};
use crate::labels::Shared;

/// An exercise whose cluster is being set up.
pub(super) struct StartingExercise {
    pub(super) opened: Opened,
    pub(super) last_command: Option<Command>,
}

/// The course, while it is open.
#[allow(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(super) struct CourseState {
    pub(super) source: Source,
    /// Whether the exercise editor is shown instead of the map.
    pub(super) shows_editor: bool,
    pub(super) map: Option<Shared<Course>>,
    /// Has the weights of the exercises.
    pub(super) outline: Outline,
    /// Why the map or an exercise could not be opened.
    pub(super) error: Option<LoadError>,
    pub(super) progress: Progress,
    pub(super) progress_store: ProgressStore,
    /// The unreadable texts that were downloaded, and may therefore be deleted.
    pub(super) downloaded_unreadable: Vec<String>,
    pub(super) starting: Option<StartingExercise>,
    pub(super) opened: Option<Opened>,
    /// The attempt that *Start over* has discarded, until the new one has begun.
    pub(super) discarded: Option<Draft>,
    /// The workshop task that is open instead.
    pub(super) workshop: Option<Shared<Exercise>>,
    pub(super) grading: Option<Grading>,
    /// Whether the exercise was opened before the grader had been downloaded.
    pub(super) awaits_grader: bool,
    /// The state of checking the open exercise's answers.
    pub(super) deciding: Deciding,
    /// Whether challenges open in the lab.
    pub(super) is_in_lab: bool,
    /// The run that the simple view was given, while it shows the exercise.
    pub(super) simple_run: Option<Shared<Session>>,
    /// A submission whose exercise is still loading.
    pub(super) submitted: Option<Submission>,
    /// The exercise whose text is loading.
    pub(super) loading_id: Option<String>,
    pub(super) is_loading_revision: bool,
    /// Whether the form for the student ID is shown.
    pub(super) asks_student: bool,
    /// Counts the changes of the page's size and colours.
    pub(super) measurements: u32,
    /// Whether the confirmation for erasing the progress is shown.
    pub(super) confirms_erase: bool,
}

impl CourseState {
    /// Opens a course from `source`, or else from the address or the files that this tab has opened.
    pub(super) fn new(source: Option<Source>) -> Self {
        let (source, failed) = match source.map_or_else(Source::present, Ok) {
            Ok(source) => (source, None),
            Err(error) => (Source::BuiltIn, Some(format!("Showing the built-in course instead, because {error}."))),
        };
        let (progress_store, progress) = ProgressStore::open(source.progress_key());
        Self {
            progress,
            progress_store,
            downloaded_unreadable: Vec::new(),
            source,
            shows_editor: false,
            map: None,
            outline: Outline::default(),
            error: failed.map(LoadError::from),
            starting: None,
            opened: None,
            discarded: None,
            workshop: None,
            grading: None,
            awaits_grader: false,
            deciding: Deciding::default(),
            is_in_lab: false,
            simple_run: None,
            submitted: None,
            loading_id: None,
            is_loading_revision: false,
            asks_student: false,
            measurements: 0,
            confirms_erase: false,
        }
    }

    /// The exercise or the workshop task that is open.
    pub(super) fn open_exercise(&self) -> Option<&Exercise> {
        self.opened.as_ref().map(|opened| &*opened.exercise).or(self.workshop.as_deref())
    }

    /// What comes after the exercise that is open.
    pub(super) fn next_exercise(&self) -> Option<&Entry> {
        let is_done = |id: &str| self.standing(id).is_done();
        path::next(self.map.as_ref()?, &self.outline, &self.open_exercise()?.id, is_done)
    }

    /// Whether the student can open an exercise. A course's own site has only those on its map.
    pub(super) fn offers(&self, id: &str) -> bool {
        self.source != Source::BuiltIn
            || !is_course_site()
            || self.map.as_ref().is_some_and(|map| map.entry(id).is_some())
    }
}
