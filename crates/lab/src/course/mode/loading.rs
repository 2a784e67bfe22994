//! Fetches the map and an exercise's text, and selects its revision and its variant.

use replicarium_course::{Exercise, revision_name};
use replicarium_player::view::update::{self, Retry};
use replicarium_session::Session;

use super::MAP_HEADING;
use super::begin::InitialState;
use super::grading::GRADER;
use super::state::CourseState;
use super::view::CHALLENGE;
use crate::act::Act;
use crate::act::course::LoadedCourse;
use crate::act::load_error::LoadError;
use crate::browser::embedding;
use crate::course::source::{Source, is_course_site};
use crate::course::{CourseAct, abandoned, assignment};
use crate::effect::{Effect, Effects, Task};
use crate::labels::Shared;

impl CourseState {
    /// Fetches the map unless it is already loaded.
    pub(super) fn fetch_map(&self, out: &mut Effects) {
        if self.map.is_none() {
            let source = self.source.clone();
            out.spawn(async move {
                let result = source.map().await;
                Act::Course(CourseAct::MapLoaded(Box::new((source, result))))
            });
        }
    }

    /// Fetches an exercise's text; `name` is its ID, or the name of an earlier revision.
    pub(super) fn fetch_text(&self, id: String, name: String, out: &mut Effects) {
        let source = self.source.clone();
        out.spawn(async move { Act::Course(CourseAct::TextLoaded(id, source.text(&name).await)) });
    }

    pub(super) fn map_loaded(&mut self, source: &Source, result: Result<LoadedCourse, LoadError>, out: &mut Effects) {
        match result {
            _ if self.source != *source => {}
            Ok(LoadedCourse { map, outline }) => {
                self.map = Some(Shared::new(map));
                self.outline = outline;
                self.report_to_platform();
                prefetch_grader(out);
            }
            Err(failure) => {
                self.request_update();
                self.error = Some(failure.map_message(|error| format!("The course can't be opened: {error}.")));
            }
        }
        if self.opened.is_none() && self.loading_id.is_none() {
            out.focus(MAP_HEADING);
        }
    }

    pub(super) fn text_loaded(
        &mut self,
        id: &str,
        result: Result<String, LoadError>,
        session: &Session,
        out: &mut Effects,
    ) {
        if self.loading_id.as_deref() != Some(id) {
            return;
        }
        let submitted = self.submitted.take().filter(|submission| submission.exercise == id);
        let is_revision = std::mem::take(&mut self.is_loading_revision);
        let result = result.map_err(|failure| match &submitted {
            Some(submission) if is_revision => failure.map_message(|error| {
                format!("the submission was made for revision {}, and {error}", submission.revision)
            }),
            _ => failure,
        });
        let read = result.and_then(|text| Exercise::parse(&format!("{id}.toml"), &text).map_err(LoadError::from));
        let learner = self.stored_learner();
        match (&read, &submitted) {
            (Ok(exercise), Some(submission)) if submission.revision < exercise.revision && !is_revision => {
                let name = revision_name(id, submission.revision);
                self.submitted = submitted;
                self.is_loading_revision = true;
                return self.fetch_text(id.to_owned(), name, out);
            }
            _ => self.loading_id = None,
        }
        if let (Ok(exercise), None) = (&read, &submitted) {
            match learner.assigned_student() {
                None if learner.is_assigned() => return self.ask_student(session, out),
                // The ID may come from the address.
                Some(student) if self.progress.student() != Some(student) => {
                    self.change_progress(|progress, _, now| progress.set_student(student, now));
                }
                _ => {}
            }
            if exercise.is_workshop_task() {
                return self.begin_workshop(exercise, session, out);
            }
        }
        let drawn = read.and_then(|exercise| {
            let seed = match &submitted {
                Some(submission) => submission
                    .check_belongs("the submission", &exercise)
                    .and_then(|()| submission.check_release(&exercise))
                    .map(|()| submission.seed),
                None => Ok(assignment::seed(&exercise, &self.progress.standing(&learner, id))),
            };
            seed.and_then(|seed| exercise.drawn(seed)).map_err(LoadError::from)
        });
        match drawn {
            Ok(exercise) => {
                self.error = None;
                let initial = match submitted {
                    Some(submission) => InitialState::Submitted(Box::new(submission)),
                    None if abandoned::take(id) => InitialState::Fresh,
                    None => InitialState::Saved,
                };
                self.begin_exercise(exercise, initial, out);
            }
            Err(failure) => {
                let failure = if submitted.is_some() && !is_revision {
                    failure.submission_error(id)
                } else {
                    failure.exercise_error(is_course_site() && !is_revision)
                };
                embedding::emit("replicarium-failed", &failure.message);
                self.error = Some(failure);
                self.close_exercise(session, out);
                self.request_update();
            }
        }
    }

    /// Asks for a newer version of the page, unless a reload would lose progress that couldn't be stored.
    fn request_update(&self) {
        if !self.progress_store.has_failed() && !self.progress_store.is_blocked() {
            update::request(Retry::Nothing);
        }
    }

    /// Opens the variant that counts next, or else a random one for practice.
    pub(super) fn next_variant(&mut self, out: &mut Effects) {
        let Some(opened) = &self.opened else { return };
        let random = assignment::random_seed();
        let next = opened.counting.next_seed.filter(|seed| *seed != opened.exercise.seed);
        self.draw_variant(next.or_else(|| opened.exercise.another(random)).unwrap_or(random), out);
    }

    /// Restarts the exercise with the variant for this seed.
    pub(super) fn draw_variant(&mut self, seed: u64, out: &mut Effects) {
        let Some(opened) = &self.opened else { return };
        match opened.exercise.drawn(seed) {
            Ok(exercise) => {
                self.begin_exercise(exercise, InitialState::Fresh, out);
                out.announce("This is a new variant.");
            }
            Err(error) => out.error(format!("This variant can't be generated: {error}.")),
        }
    }

    pub(super) fn ask_student(&mut self, session: &Session, out: &mut Effects) {
        self.close_exercise(session, out);
        self.asks_student = true;
        out.focus("[data-testid='student-id']");
    }

    pub(super) fn set_student(&mut self, typed: &str, out: &mut Effects) {
        let Some(student) = assignment::student_id(typed) else { return out.error("Enter your student ID first.") };
        self.change_progress(|progress, _, now| progress.set_student(&student, now));
        // The address still names the exercise that the student wanted.
        out.send(Act::HashChanged);
    }
}

/// Downloads the grader and the challenges while the student reads. A page that waits for them reports a failure.
fn prefetch_grader(out: &mut Effects) {
    if GRADER.get().is_some() {
        return;
    }
    let download = async {
        CHALLENGE.load().await.ok()?;
        GRADER.load().await.ok()?;
        Some(Act::Course(CourseAct::GraderLoaded))
    };
    out.push(Effect::Browser(Task::Spawn(Box::pin(download))));
}
