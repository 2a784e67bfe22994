//! Hands a challenge's run over between the simple view and the lab.

use replicarium_session::{Branches, Session};

use crate::act::Act;
use crate::browser::{dom, history};
use crate::course::{Place, address, addressed, lab_address};
use crate::labels::Shared;
use crate::playground::{BranchSummaries, Playground};

impl Playground {
    /// Gives the run to the simple view, unless the student works in the lab.
    pub(super) fn hand_over(&mut self) {
        let attempt = Shared::new(self.session().clone());
        let is_lesson = self.opened().is_some_and(|opened| !opened.exercise.is_challenge());
        self.with_course(|course| course.simple = (is_lesson || !course.is_in_lab).then_some(attempt));
    }

    /// Takes the run as the student has changed it in the simple view.
    pub(super) fn take_attempt(&mut self, session: Session) {
        if self.course.as_ref().is_some_and(|course| course.simple.is_some()) {
            self.runs = Branches::new(session, "your attempt");
            self.summaries = BranchSummaries::default();
            self.close_overlays();
            self.reset_views();
            self.pending_announcements.clear();
            self.save_course();
        }
    }

    pub(super) fn switch_view(&mut self, is_in_lab: bool) {
        self.close_overlays();
        self.play(false);
        self.with_course(|course| course.is_in_lab = is_in_lab);
        self.hand_over();
        if let Some(Place::Exercise(id)) = addressed(&dom::fragment()) {
            history::replace_fragment(&if is_in_lab { lab_address(&id) } else { address(Some(&id)) });
        }
        self.later(Act::Measure);
        dom::focus_later("[data-testid='exercise'] h1".to_owned());
    }
}
