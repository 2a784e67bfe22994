//! Takes the place of the browser's event loop. Timers never fire, and nothing is fetched or stored.

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_course::BUILT_IN;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ServerStatus;
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Session};
use yew::Callback;

use crate::act::course::CourseAct;
use crate::act::{Act, PlaybackAct, ServerAction};
use crate::effect::Task;
use crate::playground::InitialRuns;
use crate::playground::lab::Lab;
use crate::time::speed::REAL_TIME;

impl Lab {
    pub(super) fn with_scenario(slug: &str) -> Self {
        Self::with_session(Session::new(Scenario::by_slug(slug).unwrap(), 61))
    }

    pub(super) fn with_session(session: Session) -> Self {
        let runs = Rc::new(RefCell::new(Some(Branches::new(session, "original"))));
        let initial = InitialRuns { id: "test".to_owned(), runs, notice: None, is_restored: false, unreadable: None };
        Self::new(initial, Callback::noop())
    }

    /// Opens a built-in exercise, in the lab if it is a challenge.
    pub(super) fn open_exercise(&mut self, id: &str) {
        let (_, text) = BUILT_IN.iter().find(|(other, _)| *other == id).unwrap();
        self.visit(&format!("/course/{id}/lab"));
        self.send(Act::Course(CourseAct::TextLoaded(id.to_owned(), Ok((*text).to_owned()))));
    }

    /// Sends a message, and finishes the work that it starts.
    pub(super) fn send(&mut self, act: Act) {
        self.update(act);
        self.finish_tasks();
    }

    pub(super) fn finish_tasks(&mut self) {
        while !self.tasks.is_empty() {
            for task in self.take_tasks() {
                // Measuring needs a document.
                if let Task::Yield(act) = task
                    && !matches!(act, Act::Measure)
                {
                    self.update(act);
                }
            }
        }
    }

    pub(super) fn press(&mut self, act: PlaybackAct) {
        self.send(Act::Playback(act));
    }

    /// Plays in real time for so long, unless something pauses the run.
    pub(super) fn play_for(&mut self, milliseconds: u32) {
        self.press(PlaybackAct::SetSpeed(REAL_TIME));
        self.press(PlaybackAct::Pause);
        self.press(PlaybackAct::TogglePlay);
        for at_ms in (0..=milliseconds).step_by(100) {
            self.send(Act::Frame(f64::from(at_ms)));
        }
    }

    pub(super) fn kill(&mut self, server: u16) {
        self.send(Act::OnServer(ServerId(server), ServerAction::Kill));
    }

    pub(super) fn is_up(&self, server: u16) -> bool {
        let servers = &self.monitor.snapshot().live.servers;
        servers.iter().any(|one| one.id == ServerId(server) && one.status == ServerStatus::Up)
    }

    pub(super) fn branch_name(&self) -> String {
        let branches = self.runs.branches();
        branches.family().iter().find(|branch| branch.id == branches.current()).unwrap().name.clone()
    }

    pub(super) fn clock(&self) -> Span {
        self.runs.session().now().since(self.runs.session().start())
    }

    #[track_caller]
    pub(super) fn expect_toast(&self, start: &str) {
        let text = &self.notifications.toast().expect("there is a toast").text;
        assert!(text.starts_with(start), "{text}");
    }

    pub(super) fn press_toast_button(&mut self) {
        let button = self.notifications.toast().unwrap().button.as_ref().unwrap();
        self.send((button.message)());
    }
}
