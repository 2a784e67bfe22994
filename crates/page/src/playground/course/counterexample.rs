//! Shows a run in which the attempt fails. The learner's own run is set aside unchanged.

use replicarium_engine::sim::Span;
use replicarium_session::{Branches, Session};

use super::show_from_the_top;
use crate::browser::dom;
use crate::playground::{Playground, Surveys};

/// Playback starts this long before the examiner's first command, so that the learner sees it happen.
const BEFORE: Span = Span::from_millis(50);

impl Playground {
    /// The learner's own run, even while a counterexample is shown.
    pub(super) fn attempt(&self) -> &Session {
        let aside = self.course.as_ref().and_then(|course| course.aside.as_ref());
        aside.unwrap_or(&self.runs).session()
    }

    pub(super) fn show_counterexample(&mut self, criterion: &str) {
        let found = self.opened().and_then(|opened| opened.counterexamples.get(criterion)).cloned();
        let (Some(found), Some(course)) = (found, &mut self.course) else { return };
        let mut session = found.session;
        let start = session.start();
        session.seek((start + found.from - BEFORE).max(start));
        let own = std::mem::replace(&mut self.runs, Branches::new(session, "where it fails"));
        course.aside.get_or_insert(own);
        self.show_run();
        self.play(true);
        self.announce_text("Showing a run in which your attempt fails.");
        dom::focus_later("[data-testid='play']".to_owned());
        show_from_the_top();
    }

    pub(super) fn end_counterexample(&mut self) {
        let Some(own) = self.course.as_mut().and_then(|course| course.aside.take()) else { return };
        self.runs = own;
        self.show_run();
        self.play(false);
        self.announce_text("Your run.");
        dom::focus_later(":is([data-testid='grade'] h2, .step-body)".to_owned());
    }

    pub(super) fn show_run(&mut self) {
        self.surveys = Surveys::default();
        self.close_overlays();
        self.reset_views();
    }
}
