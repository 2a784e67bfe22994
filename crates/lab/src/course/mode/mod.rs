//! Enters and leaves the course, and handles its messages.
//!
//! While an exercise is open, the lab's own runs are set aside. Progress is stored under the name of the course's source.

mod begin;
mod exercise;
mod files;
mod grading;
mod intercept;
mod loading;
mod map;
mod progress;
mod saving;
mod state;
mod time_limits;
mod unreadable;
mod view;
mod workshop;

use replicarium_course::Submission;
use replicarium_player::view::update::{self, Retry};
use replicarium_session::Session;

use self::begin::InitialState;
use self::state::CourseState;
use super::locks::Locks;
use super::opened::Opened;
use super::source::Source;
use super::{CourseAct, Place, address, addressed, is_lab_address};
use crate::act::{Act, BranchAct};
use crate::browser::{dom, history};
use crate::effect::{Effect, Effects, Trigger};
use crate::{editor, import};

/// The element that gets the focus once the map is shown.
const MAP_HEADING: &str = "[data-testid='course'] h1";

#[derive(Default)]
pub(crate) struct CourseMode {
    state: Option<CourseState>,
    /// Whether a teacher has gone from the editor to the lab, to set up a run.
    is_editor_waiting: bool,
}

impl CourseMode {
    pub(crate) fn is_open(&self) -> bool {
        self.state.is_some()
    }

    pub(crate) fn opened(&self) -> Option<&Opened> {
        self.state.as_ref()?.opened.as_ref()
    }

    /// Whether an exercise is open outside the lab, where it shows a run of its own.
    pub(crate) fn has_simple_view(&self) -> bool {
        self.state.as_ref().is_some_and(|course| {
            course.opened.as_ref().is_some_and(|opened| !course.is_in_lab || !opened.exercise.is_challenge())
        })
    }

    pub(crate) fn locks(&self) -> Locks {
        Locks::new(self.opened())
    }

    /// Whether the run's explanations are still locked.
    pub(crate) fn hides_explanations(&self) -> bool {
        self.opened().is_some_and(|opened| opened.explanation_lock().is_some())
    }

    /// The submission file that is being replayed.
    pub(crate) fn submission(&self) -> Option<&Submission> {
        self.opened()?.submitted.as_deref()
    }

    /// `unapplied` are the changes that are selected in the policy editor.
    pub(crate) fn update(
        &mut self,
        act: CourseAct,
        session: &Session,
        unapplied: &[(String, String)],
        out: &mut Effects,
    ) {
        match (act, &mut self.state) {
            (CourseAct::Map, _) => self.go_to_map(),
            (CourseAct::Leave, _) => self.leave(true, session, out),
            (CourseAct::OpenBuiltIn, _) => self.switch_to(Source::BuiltIn, session, out),
            (CourseAct::OpenFiles(folder, list), _) => files::read(folder, list, out),
            (CourseAct::FilesRead(folder, read), _) => {
                if let Some(source) = files::source(folder, read, out) {
                    self.switch_to(source, session, out);
                }
            }
            (CourseAct::OpenSubmission { name, text }, _) => self.open_submission(&name, &text, session, out),
            (_, None) => {}

            (CourseAct::MapLoaded(loaded), Some(course)) => {
                let (source, result) = *loaded;
                course.map_loaded(&source, result, out);
            }
            (CourseAct::TextLoaded(id, result), Some(course)) => course.text_loaded(&id, result, session, out),
            (CourseAct::AskStudent, Some(course)) => course.ask_student(session, out),
            (CourseAct::Student(typed), Some(course)) => course.set_student(&typed, out),
            (CourseAct::Variant, Some(course)) => course.next_variant(out),
            (CourseAct::RunOpened(run), Some(course)) => course.run_opened(run, out),
            (CourseAct::AttemptBegun, Some(course)) => course.attempt_begun(session, out),
            (CourseAct::Attempt(run), Some(course)) => course.take_attempt(run, out),
            (CourseAct::InLab(is_in_lab), Some(course)) => course.switch_view(is_in_lab, session, out),
            (CourseAct::Exercise(act), Some(course)) => course.work(act, unapplied, out),
            (CourseAct::CodeChecked(json), Some(course)) => course.code_checked(&json),

            (CourseAct::Grade, Some(course)) => course.grade_attempt(session, out),
            (CourseAct::GraderLoaded, Some(course)) => course.grader_loaded(session, out),
            (CourseAct::GradeSlice, Some(course)) => course.grade_slice(session, out),
            (CourseAct::DecideSlice, Some(course)) => course.decide_slice(out),
            (CourseAct::StopGrading, Some(course)) => course.stop_grading(),

            (CourseAct::Save, Some(course)) => course.save_draft(session),
            (CourseAct::StorageChanged, Some(course)) => drop(course.follow_storage(out)),
            (CourseAct::Erase(false), Some(course)) => course.toggle_erasing(out),
            (CourseAct::Erase(true), Some(course)) => course.erase(out),
            (CourseAct::Export, Some(course)) => course.export_progress(out),
            (CourseAct::Import(list), Some(_)) => {
                import::read(list, |name, read| Act::Course(CourseAct::Imported(name, read)), out);
            }
            (CourseAct::Imported(name, read), Some(course)) => course.import_progress(&name, read, out),
            (CourseAct::HandInAll(delivery), Some(course)) => course.deliver_all(delivery, out),
            (CourseAct::DownloadUnreadable, Some(course)) => course.download_unreadable(),
            (CourseAct::DeleteUnreadable, Some(course)) => course.delete_unreadable(out),
        }
    }

    /// Stores the attempt without a message, for a page that may be unloading.
    pub(crate) fn store_attempt(&self, session: &Session) {
        if let Some(course) = &self.state {
            course.store_draft(session);
        }
    }

    /// Opens a course address, or leaves the course; returns whether the fragment is such an address.
    pub(crate) fn visit(&mut self, fragment: &str, session: &Session, out: &mut Effects) -> bool {
        let Some(place) = addressed(fragment) else {
            if self.is_open() {
                self.leave(false, session, out);
            }
            return false;
        };
        out.pause();
        abandon_opening(out);
        let course = self.enter(place == Place::Preview, session, out);
        course.progress_store.load(&mut course.progress);
        course.confirms_erase = false;
        course.asks_student = false;
        course.is_loading_revision = false;
        course.shows_editor = place == Place::Editor;
        course.is_in_lab = is_lab_address(fragment);
        course.fetch_map(out);
        match place {
            Place::Map | Place::Editor => {
                course.close_exercise(session, out);
                course.loading_id = None;
                out.focus(MAP_HEADING);
            }
            Place::Preview => match editor::preview() {
                Ok(exercise) => course.begin_exercise(exercise, InitialState::Fresh, out),
                Err(error) => {
                    out.error(format!("The draft can't be tried yet: {error}."));
                    self.go_to_map();
                }
            },
            Place::Exercise(id) => {
                course.loading_id = Some(id.clone());
                course.fetch_text(id.clone(), id, out);
            }
        }
        true
    }

    /// Opens a course if none is open, or when switching to or from the draft.
    fn enter(&mut self, is_draft: bool, session: &Session, out: &mut Effects) -> &mut CourseState {
        if self.is_draft() != is_draft {
            self.close(session, out);
        }
        self.state.get_or_insert_with(|| CourseState::new(is_draft.then_some(Source::Draft)))
    }

    fn is_draft(&self) -> bool {
        self.state.as_ref().is_some_and(|course| course.source == Source::Draft)
    }

    fn close(&mut self, session: &Session, out: &mut Effects) {
        if let Some(mut course) = self.state.take() {
            course.close_exercise(session, out);
        }
    }

    /// Switches to another course, which the tab remembers across reloads.
    fn switch_to(&mut self, source: Source, session: &Session, out: &mut Effects) {
        self.close(session, out);
        // Any error was about the previous course.
        out.dismiss_toast();
        source.keep();
        let course = self.state.insert(CourseState::new(Some(source)));
        course.fetch_map(out);
    }

    /// Returns to the lab.
    fn leave(&mut self, is_new_visit: bool, session: &Session, out: &mut Effects) {
        abandon_opening(out);
        self.is_editor_waiting = self.state.as_ref().is_some_and(|course| course.shows_editor);
        if self.is_editor_waiting {
            out.focus("[data-testid='to-editor']");
        }
        self.close(session, out);
        if is_new_visit || addressed(&dom::fragment()).is_some() {
            out.send(Act::Branch(BranchAct::RecordVisit(history::HistoryChange::Push)));
        }
        out.later(Act::Measure);
    }

    /// Navigates to the map, or to the editor during a preview.
    fn go_to_map(&self) {
        history::navigate(&if self.is_draft() { format!("#{}", editor::ADDRESS) } else { address(None) });
    }

    /// Restores a submission's exercise as it was submitted, and grades it again.
    fn open_submission(&mut self, file: &str, text: &str, session: &Session, out: &mut Effects) {
        let submission = match Submission::read(file, text) {
            Ok(read) => read,
            Err(error) => {
                update::request(Retry::Choice);
                return out.error(format!("This submission can't be opened: {error}."));
            }
        };
        let to = address(Some(&submission.exercise));
        out.push(Effect::HideDialog);
        self.enter(false, session, out).submitted = Some(submission);
        if dom::fragment() == to.trim_start_matches('#') {
            out.send(Act::HashChanged);
        } else {
            history::navigate(&to);
        }
    }
}

/// Drops any opening, and leaves the address as it is.
fn abandon_opening(out: &mut Effects) {
    out.push(Effect::SetTrigger(Trigger::Page));
    out.push(Effect::AbandonOpening);
}
