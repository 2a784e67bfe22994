//! Opens and closes exercises, and saves their progress.
//!
//! While an exercise is open, the playground's runs are set aside. Progress is stored under the name of the course's
//! source.

mod begin;
mod grading;
mod lesson;
mod locks;
mod simple;
mod sources;
mod submitted;
mod variant;
mod view;
mod workshop;

use replicarium_engine::sim::Content;
use replicarium_scenario::Decoded;
use replicarium_session::BranchId;

use self::begin::InitialState;
use super::Playground;
use super::opening::Trigger;
use crate::act::{Act, BranchAct, Dialog, ImportAct, PlaybackAct, RestartAct, SavedRunsAct};
use crate::browser::{dom, files, history};
use crate::course::opened::Opened;
use crate::course::progress::{ExerciseProgress, Progress};
use crate::course::source::Source;
use crate::course::state::CourseState;
use crate::course::{CourseAct, Place, addressed, is_lab_address};
use crate::locks::is_command;

/// The element that gets the focus once the map is shown.
const MAP_HEADING: &str = "[data-testid='course'] h1";

impl Playground {
    /// Handles course actions and those that the open exercise locks. Returns any other action as `Err`.
    #[allow(clippy::result_large_err, reason = "an act that is not handled here is handed back")]
    pub(super) fn in_course(&mut self, act: Act) -> Result<bool, Act> {
        let act = match act {
            Act::Course(act) => {
                self.on_course(act);
                return Ok(true);
            }
            act => act,
        };
        let Some(course) = &self.course else { return Err(act) };
        if leaves(&act) {
            if course.opened.is_some()
                && let Act::Restart(RestartAct::WithSeed(seed)) = &act
            {
                self.draw_variant(*seed);
                return Ok(true);
            }
            self.leave(false);
            return Err(act);
        }
        // The simple view plays its own run, so like the map it ignores the lab's actions.
        let opened = if course.simple.is_none() { course.opened.as_ref() } else { None };
        let Some(opened) = opened else {
            return match act {
                Act::Measure => {
                    self.with_course(|course| course.measurements = course.measurements.wrapping_add(1));
                    Ok(true)
                }
                Act::Import(ImportAct::Drop(list))
                    if !course.is_writing && (course.opened.is_none() || is_one_text(&list)) =>
                {
                    self.open_files(None, list);
                    Ok(true)
                }
                act if is_for_map(&act) => Err(act),
                _ => Ok(false),
            };
        };
        if matches!(act, Act::Playback(PlaybackAct::TogglePlay | PlaybackAct::Step))
            && !self.playing
            && self.is_at_bound()
        {
            self.notify(opened.pause_reason().to_owned(), false);
            return Ok(true);
        }
        // A dropped submission is opened even if the exercise forbids writing files.
        let act = match act {
            Act::Import(ImportAct::Drop(list))
                if !opened.exercise.allowed.allows_command("write") && is_one_text(&list) =>
            {
                self.open_files(None, list);
                return Ok(true);
            }
            act => act,
        };
        let act = match act {
            Act::OnServer(server, act) => Act::OnServer(server, self.act_for(server, act)),
            act => act,
        };
        match self.locked().on(&act) {
            Some(reason) => {
                self.notify(reason, true);
                Ok(true)
            }
            // Browser navigation also changes the address, which is handled separately.
            None if matches!(act, Act::Branch(BranchAct::Visit(_))) => Ok(false),
            None if is_command(&act) && self.is_too_late() => Ok(true),
            None => Err(act),
        }
    }

    fn on_course(&mut self, act: CourseAct) {
        match act {
            CourseAct::Map => self.go_to_map(),
            CourseAct::Leave => self.leave(true),
            CourseAct::MapLoaded(result) => self.map_loaded(*result),
            CourseAct::TextLoaded(id, result) => self.text_loaded(&id, result),
            CourseAct::Erase(false) => {
                let mut asks = false;
                self.with_course(|course| {
                    course.erasing = !course.erasing;
                    asks = course.erasing;
                });
                let next = if asks { "progress-erase-sure" } else { "progress-erase" };
                dom::focus_later(format!("[data-testid='{next}']"));
            }
            CourseAct::Erase(true) => {
                self.with_course(|course| {
                    course.progress = Progress::default();
                    course.store();
                    course.erasing = false;
                });
                self.announce_text("Your progress has been erased.");
                dom::focus_later("[data-testid='progress-erase']".to_owned());
            }
            CourseAct::Export => {
                let text = self.course.as_ref().map(|course| course.progress.text()).unwrap_or_default();
                files::download("replicarium-progress.toml", &Content::new(text.as_bytes()));
            }
            CourseAct::DownloadUnreadable => self.with_course(|course| {
                for (number, text) in (1..).zip(course.progress_store.unreadable()) {
                    let name = format!("replicarium-progress-unreadable-{number}.toml");
                    files::download(&name, &Content::new(text.as_bytes()));
                }
                course.downloaded_unreadable = course.progress_store.unreadable().len();
            }),
            CourseAct::DeleteUnreadable => {
                self.with_course(|course| {
                    course.progress_store.delete_unreadable(&course.progress);
                    course.downloaded_unreadable = 0;
                });
                self.announce_text("The unreadable progress has been deleted.");
                dom::focus_later("main h1".to_owned());
            }
            CourseAct::Import(list) => self.take(list, |_, read| Act::Course(CourseAct::Imported(read))),
            CourseAct::Imported(read) => self.imported(read),
            CourseAct::OpenFiles(folder, list) => self.open_files(folder, list),
            CourseAct::FilesRead(folder, read) => self.files_read(folder, read),
            CourseAct::OpenBuiltIn => self.change_course(Source::BuiltIn),
            CourseAct::AskStudent => self.ask_student(),
            CourseAct::Student(typed) => self.take_student(&typed),
            CourseAct::GradeSlice => self.grade_further(),
            CourseAct::Attempt(session) => self.take_attempt(*session),
            CourseAct::InLab(is_in_lab) => self.switch_view(is_in_lab),
            CourseAct::DecideSlice => self.decide_further(),
            CourseAct::StopGrading => {
                self.with_course(|course| course.grading = None);
                self.with_opened(|opened| opened.graded = None);
            }
            CourseAct::DownloadAll => self.download_all(),
            CourseAct::CodeChecked(json) => self.code_checked(&json),
            CourseAct::Variant => self.next_variant(),
            act => self.in_exercise(act),
        }
    }

    /// Handles an action within the open exercise.
    fn in_exercise(&mut self, act: CourseAct) {
        match act {
            CourseAct::Pick(question, answer) => self.with_opened(|opened| {
                opened.picked.insert(question, answer);
            }),
            CourseAct::Lock(question) => self.lock_in(&question),
            CourseAct::NextStep => self.next_step(),
            CourseAct::Back(step) => {
                self.with_opened(|opened| {
                    if step <= opened.reached {
                        opened.step = step;
                    }
                });
                dom::focus_later("[data-testid='step-body']".to_owned());
            }
            CourseAct::Hint => self.with_opened(|opened| opened.hints += 1),
            CourseAct::Submit => self.submit(),
            CourseAct::Again => {
                let exercise = self.opened().map(|opened| (*opened.exercise).clone());
                if let Some(exercise) = exercise {
                    self.begin_exercise(exercise, InitialState::Fresh);
                    self.announce_text("The exercise has restarted.");
                }
            }
            CourseAct::Download => self.download_submission(),
            CourseAct::Name(name) => self.with_course(|course| {
                course.progress.name = Some(name.trim().to_owned()).filter(|name| !name.is_empty());
                course.store();
            }),
            // Handled in `on_course`.
            CourseAct::Map
            | CourseAct::MapLoaded(_)
            | CourseAct::TextLoaded(..)
            | CourseAct::Leave
            | CourseAct::GradeSlice
            | CourseAct::Attempt(_)
            | CourseAct::InLab(_)
            | CourseAct::DecideSlice
            | CourseAct::StopGrading
            | CourseAct::Variant
            | CourseAct::AskStudent
            | CourseAct::Student(_)
            | CourseAct::Export
            | CourseAct::DownloadAll
            | CourseAct::CodeChecked(_)
            | CourseAct::DownloadUnreadable
            | CourseAct::DeleteUnreadable
            | CourseAct::Import(_)
            | CourseAct::Imported(_)
            | CourseAct::Erase(_)
            | CourseAct::OpenFiles(..)
            | CourseAct::FilesRead(..)
            | CourseAct::OpenBuiltIn => {}
        }
        self.save_course();
    }

    fn opened(&self) -> Option<&Opened> {
        self.course.as_ref()?.opened.as_ref()
    }

    fn with_course(&mut self, change: impl FnOnce(&mut CourseState)) {
        if let Some(course) = &mut self.course {
            change(course);
        }
    }

    fn with_opened(&mut self, change: impl FnOnce(&mut Opened)) {
        if let Some(opened) = self.course.as_mut().and_then(|course| course.opened.as_mut()) {
            change(opened);
        }
    }

    fn announce_text(&mut self, message: &str) {
        self.pending_announcements.push(message.to_owned());
        self.schedule_announcement();
    }

    /// Opens a course address; returns whether the fragment is one.
    pub(super) fn visit_course(&mut self, fragment: &str) -> bool {
        let Some(place) = addressed(fragment) else {
            if self.course.is_some() {
                self.leave(false);
            }
            return false;
        };
        self.play(false);
        self.set_trigger(Trigger::Page);
        self.abandon_opening();
        self.enter_course(place == Place::Preview);
        self.with_course(|course| {
            course.erasing = false;
            course.asks_student = false;
            course.awaits_revision = false;
            course.is_writing = place == Place::Editor;
            course.is_in_lab = is_lab_address(fragment);
        });
        self.fetch_map();
        match place {
            Place::Map | Place::Editor => {
                self.close_exercise();
                self.with_course(|course| course.awaited = None);
                dom::focus_later(MAP_HEADING.to_owned());
            }
            Place::Preview => self.preview(),
            Place::Exercise(id) => {
                self.with_course(|course| course.awaited = Some(id.clone()));
                self.fetch_text(id.clone(), id);
            }
        }
        true
    }

    /// Adds a browser history entry for a branch, except in an exercise, which keeps its own address.
    pub(super) fn enter_in_history(&self, branch: BranchId) {
        if self.suspended.is_none() {
            history::push(branch);
        }
    }

    /// Closes the policy editor and any dialog.
    fn close_overlays(&mut self) {
        self.panels.is_open = false;
        self.dialog = None;
        self.question = None;
    }

    /// Restarts the exercise with the variant for this seed.
    fn draw_variant(&mut self, seed: u64) {
        let Some(opened) = self.opened() else { return };
        match opened.exercise.drawn(seed) {
            Ok(exercise) => {
                self.begin_exercise(exercise, InitialState::Fresh);
                self.announce_text("This is a new variant.");
            }
            Err(error) => self.notify(format!("This variant can't be generated: {error}."), true),
        }
    }

    fn imported(&mut self, read: Result<Vec<u8>, String>) {
        let text =
            read.and_then(|bytes| Decoded::from_bytes(&bytes).ok_or_else(|| "this is not a text file".to_owned()));
        let text = text.map(|decoded| decoded.text);
        if text.as_ref().is_ok_and(|text| self.open_submission("submission.toml", text)) {
            return;
        }
        match text.and_then(|text| Progress::read(&text)) {
            Ok(progress) => {
                self.with_course(|course| {
                    course.progress.merge(progress);
                    course.store();
                });
                self.notify("Your progress has been imported.".to_owned(), false);
            }
            Err(error) => self.notify(format!("This progress can't be imported: {error}."), true),
        }
    }

    /// Saves the progress of the open exercise.
    pub(super) fn save_course(&mut self) {
        let Some((id, kept)) = self.unsaved_attempt() else { return };
        self.with_course(|course| {
            course.progress.kept.insert(id, kept);
            course.store();
        });
    }

    /// Stores the same as [`Self::save_course`], for a caller that can't change the page.
    pub(super) fn store_attempt(&self) {
        if let (Some(course), Some((id, kept))) = (&self.course, self.unsaved_attempt()) {
            let mut progress = course.progress.clone();
            progress.kept.insert(id, kept);
            course.progress_store.clone().save(&progress);
        }
    }

    /// The open exercise and the learner's work on it, unless the progress has that already.
    fn unsaved_attempt(&self) -> Option<(String, ExerciseProgress)> {
        // Someone else's submission is not the learner's own progress.
        let opened = self.opened().filter(|opened| opened.submitted.is_none())?;
        let id = opened.exercise.id.clone();
        let kept = opened.kept(self.session());
        (self.course.as_ref()?.progress.kept.get(&id) != Some(&kept)).then_some((id, kept))
    }

    /// Closes the exercise and restores the playground's runs.
    fn close_exercise(&mut self) {
        self.save_course();
        self.with_course(|course| {
            course.opened = None;
            course.workshop = None;
            course.grading = None;
            course.simple = None;
        });
        if let Some(runs) = self.suspended.take() {
            self.close_overlays();
            self.runs = runs;
            self.summaries = super::BranchSummaries::default();
            self.play(false);
            self.reset_views();
        }
    }

    /// Returns to the playground.
    fn leave(&mut self, is_new_visit: bool) {
        self.set_trigger(Trigger::Page);
        self.abandon_opening();
        self.close_exercise();
        self.course = None;
        if is_new_visit || addressed(&dom::fragment()).is_some() {
            history::push(self.runs.current());
        }
        self.later(Act::Measure);
    }
}

/// Whether an action leaves the course.
fn leaves(act: &Act) -> bool {
    matches!(
        act,
        Act::Restart(RestartAct::BuiltIn(_) | RestartAct::FromFile(_) | RestartAct::WithSeed(_))
            | Act::SavedRuns(SavedRunsAct::Open(_) | SavedRunsAct::Fresh)
    )
}

/// Whether an action applies while the map is shown.
fn is_for_map(act: &Act) -> bool {
    matches!(
        act,
        Act::NextTheme
            | Act::HashChanged
            | Act::Opening(_)
            | Act::Select(None)
            | Act::Open(Dialog::Help)
            | Act::CloseDialog
            | Act::DismissToast
            | Act::Download(_)
            | Act::Announce
            | Act::Import(
                ImportAct::DragOver(_)
                    | ImportAct::ChooseScenario
                    | ImportAct::ScenarioChosen(_)
                    | ImportAct::ScenarioLoaded(..)
            )
            | Act::BadSeed
            | Act::SavedRuns(SavedRunsAct::Failed(_) | SavedRunsAct::Unreadable(..))
    )
}

/// Whether the list is a single TOML file, which may be a submission or a course.
fn is_one_text(list: &[web_sys::File]) -> bool {
    matches!(list, [file] if file.name().to_ascii_lowercase().ends_with(".toml"))
}

/// Scrolls to the top of the exercise, once it is drawn. On a phone the page itself scrolls.
fn show_from_the_top() {
    gloo::timers::callback::Timeout::new(0, || {
        for scroller in ["main.exercising", "html", ".exercise, .lesson-panel"] {
            dom::scroll_to_top(scroller);
        }
    })
    .forget();
}
