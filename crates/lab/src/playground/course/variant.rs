//! Selects the revision and the variant of an exercise once its text has loaded.

use replicarium_course::{Exercise, revision_name};

use super::begin::InitialState;
use crate::act::load_error::LoadError;
use crate::browser::{dom, embedding};
use crate::course::assignment;
use crate::course::source::is_course_site;
use crate::playground::Playground;

impl Playground {
    pub(super) fn text_loaded(&mut self, id: &str, result: Result<String, LoadError>) {
        let Some(course) = self.course.as_mut().filter(|course| course.awaited.as_deref() == Some(id)) else { return };
        let submitted = course.submitted.take().filter(|submission| submission.exercise == id);
        let is_revision = std::mem::take(&mut course.awaits_revision);
        let result = result.map_err(|failure| match &submitted {
            Some(submission) if is_revision => failure.map_message(|error| {
                format!("the submission was made for revision {}, and {error}", submission.revision)
            }),
            _ => failure,
        });
        let read = result.and_then(|text| Exercise::parse(&format!("{id}.toml"), &text).map_err(LoadError::from));
        let typed = course.progress.student.as_deref();
        match (&read, &submitted) {
            (Ok(exercise), Some(submission)) if submission.revision < exercise.revision && !is_revision => {
                let name = revision_name(id, submission.revision);
                course.submitted = submitted;
                course.awaits_revision = true;
                return self.fetch_text(id.to_owned(), name);
            }
            (Ok(exercise), None) if exercise.is_workshop_task() => {
                course.awaited = None;
                return self.begin_workshop(exercise.clone());
            }
            (Ok(_), None) if assignment::key().is_some() && assignment::student(typed).is_none() => {
                course.awaited = None;
                return self.ask_student();
            }
            _ => course.awaited = None,
        }
        let drawn = read.and_then(|exercise| {
            let seed = match &submitted {
                Some(submission) => submission.check_belongs("the submission", &exercise).map(|()| submission.seed),
                None => Ok(assignment::seed(&exercise, typed, course.progress.kept.get(id))),
            };
            seed.and_then(|seed| exercise.drawn(seed)).map_err(LoadError::from)
        });
        match drawn {
            Ok(exercise) => {
                course.failed = None;
                self.begin_exercise(exercise, submitted.map_or(InitialState::Saved, InitialState::Submitted));
            }
            Err(failure) => {
                let failure = failure.of_exercise(is_course_site() && !is_revision);
                embedding::emit("replicarium-failed", &failure.message);
                course.failed = Some(failure);
                self.close_exercise();
            }
        }
    }

    /// Opens the variant that counts next, or else a random one for practice.
    pub(super) fn next_variant(&mut self) {
        let Some(opened) = self.opened() else { return };
        let random = assignment::random_seed();
        let next = opened.counting.next_seed.filter(|seed| *seed != opened.exercise.seed);
        self.draw_variant(next.or_else(|| opened.exercise.another(random)).unwrap_or(random));
    }

    pub(super) fn ask_student(&mut self) {
        self.close_exercise();
        self.with_course(|course| course.asks_student = true);
        dom::focus_later("[data-testid='student-id']".to_owned());
    }

    pub(super) fn take_student(&mut self, typed: &str) {
        let Some(student) = assignment::student_id(typed) else {
            return self.notify("Enter your student ID first.".to_owned(), true);
        };
        self.with_course(|course| {
            course.progress.student = Some(student);
            course.store();
        });
        self.visit_course(&dom::fragment());
    }
}
