//! Brings the features up to date with the run. A method's result says whether to render.

use super::Lab;
use crate::act::spacetime::View;
use crate::act::{Act, PlaybackAct};
use crate::browser::slice;
use crate::card::steps;
use crate::effect::{Effect, Effects};
use crate::monitor::Redraw;
use crate::playback::FrameOutcome;
use crate::time::throttle::Due;

impl Lab {
    pub(super) fn frame(&mut self, at_ms: f64) -> bool {
        if self.awaits_verdicts {
            return false;
        }
        let out = &mut Effects::default();
        let from = self.runs.session().now();
        let limit = self.course.next_pause(self.runs.session());
        let render = match self.playback.frame(at_ms, self.runs.session_mut(), self.monitor.snapshot(), limit) {
            FrameOutcome::Idle => return false,
            FrameOutcome::Full => return self.route(Act::Playback(PlaybackAct::Pause)),
            FrameOutcome::DrawOnly { due, backlog, skips_painting } => {
                let render = self.refresh(due);
                self.monitor.draw_ahead(backlog, skips_painting);
                return render;
            }
            FrameOutcome::CatchingUp { backlog } => {
                self.monitor.follow_messages(self.runs.session(), backlog);
                false
            }
            FrameOutcome::Advanced(due) if self.needs_verdicts(due) => {
                self.awaits_verdicts = true;
                out.later(Act::Verdicts);
                false
            }
            FrameOutcome::Advanced(due) => self.refresh(due),
        };
        self.course.pause_at_limit(from, self.runs.session(), out);
        self.perform_all(out);
        render || !self.playback.is_playing()
    }

    /// Whether drawing this frame would run trials. The table follows every frame, and the stage only some.
    fn needs_verdicts(&self, due: Due) -> bool {
        let snapshot = self.monitor.snapshot();
        let is_drawn = self.current_view() == View::Table || snapshot.is_due(self.runs.session(), due);
        is_drawn && !snapshot.verdicts.are_current(self.runs.session())
    }

    pub(super) fn try_verdicts(&mut self) -> bool {
        self.awaits_verdicts = false;
        self.monitor.hurry();
        self.refresh(Due::ALL)
    }

    pub(super) fn refresh(&mut self, due: Due) -> bool {
        let out = &mut Effects::default();
        let redraw = self.monitor.refresh(self.runs.session(), self.playback.is_playing(), due, out);
        self.perform_all(out);
        match redraw {
            Redraw::Messages => false,
            Redraw::Stage => !self.cluster.redraw_stage(self.monitor.snapshot()),
            Redraw::Page => true,
        }
    }

    pub(super) fn shows_steps(&self) -> bool {
        !self.course.is_open() && !self.story.is_outdated()
    }

    pub(super) fn sync_table(&mut self) -> bool {
        let snapshot = self.monitor.snapshot();
        if self.current_view() == View::Table {
            self.cluster.set_undoes_kill(self.runs.undoes_kill());
            self.cluster.set_follows_steps(self.shows_steps() && steps::are_followed(self.runs.session()));
            return self.cluster.sync_table(
                self.runs.session(),
                snapshot,
                self.playback.speed(),
                self.runs.is_attempt(),
            );
        }
        let out = &mut Effects::default();
        let was_shown = self.cluster.hide_table(snapshot, out);
        self.perform_all(out);
        was_shown
    }

    pub(super) fn sync_panels(&mut self) {
        let out = &mut Effects::default();
        let session = self.runs.session();
        let is_playing = self.playback.is_playing();
        let hides_explanations = self.course.hides_explanations();
        self.sidebar.sync(session, self.monitor.snapshot(), !is_playing || self.monitor.has_refreshed_panes());
        self.monitor.check_violations(session, !self.course.has_simple_view(), out);
        if self.diagram.sync(session, is_playing, hides_explanations, &self.container, out) {
            self.diagram.sync_moment(session, self.sidebar.tab(), self.monitor.snapshot().frame());
        }
        self.monitor.sync_flags(session, self.diagram.causality(), hides_explanations);
        self.policy.sync(session, is_playing, out);
        if !self.is_index_slice_pending && self.needs_indexing() {
            self.is_index_slice_pending = true;
            out.later(Act::IndexSlice);
        }
        self.perform_all(out);
    }

    /// A newly opened run is usable while its markers, epochs and losses are filled in.
    pub(super) fn index_slice(&mut self, out: &mut Effects) -> bool {
        self.is_index_slice_pending = false;
        let mut has_time = slice::begin();
        while self.needs_indexing() && has_time() {
            self.monitor.index(self.runs.session(), out);
            self.diagram.index(self.runs.session());
        }
        // During playback the result appears with the next regular refresh.
        let render = !self.needs_indexing() && !self.playback.is_playing();
        if render {
            out.push(Effect::Refresh);
        }
        render
    }

    fn needs_indexing(&self) -> bool {
        self.monitor.timeline().is_behind(self.runs.session()) || self.diagram.needs_indexing()
    }
}
