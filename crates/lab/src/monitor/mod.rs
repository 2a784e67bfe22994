//! Follows the current run: its snapshot, its log and track, and the news to report.

mod flags;

use std::collections::BTreeSet;

use replicarium_engine::sim::{OperationId, Span};
use replicarium_engine::world::{OperationView, OutcomeView, View};
use replicarium_session::Session;
use replicarium_session::analysis::Causality;
use replicarium_stage::scene::Detail;
use yew::prelude::*;

use self::flags::Flags;
use crate::act::Act;
use crate::effect::{Effect, Effects, Notification};
use crate::labels::{self, Shared};
use crate::stage::snapshot::Snapshot;
use crate::time::flags::Flag;
use crate::time::log::Log;
use crate::time::throttle::{Due, Topic};
use crate::time::timeline::{Timeline, Track};
use crate::violations::ViolationView;

/// What has to be drawn after a refresh.
pub(crate) enum Redraw {
    Messages,
    Stage,
    Page,
}

pub(crate) struct Monitor {
    snapshot: Snapshot,
    timeline: Timeline,
    logs_all_events: bool,
    /// The parts that the current message has refreshed.
    refreshed: Due,
    skips_painting: bool,
    /// Their outcomes get a toast; those of workloads only appear in the log.
    user_operations: BTreeSet<OperationId>,
    violations: Shared<Vec<ViolationView>>,
    flags: Flags,
}

impl Monitor {
    pub(crate) fn new(session: &Session) -> Self {
        Self {
            snapshot: Snapshot::new(session, Detail::FULL),
            timeline: Timeline::new(session),
            logs_all_events: false,
            refreshed: Due::ALL,
            skips_painting: false,
            user_operations: BTreeSet::new(),
            violations: Shared::new(Vec::new()),
            flags: Flags::default(),
        }
    }

    pub(crate) fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    pub(crate) fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    pub(crate) fn violations(&self) -> Shared<Vec<ViolationView>> {
        self.violations.clone()
    }

    pub(crate) fn flags(&self) -> Shared<Vec<Flag>> {
        self.flags.list()
    }

    pub(crate) fn has_refreshed_panes(&self) -> bool {
        self.refreshed.has(Topic::Panes)
    }

    pub(crate) fn skips_painting(&self) -> bool {
        self.skips_painting
    }

    pub(crate) fn begin_message(&mut self) {
        self.refreshed = Due::default();
        self.skips_painting = false;
    }

    /// Starts over with another run, whose track may be known already.
    pub(crate) fn reset(&mut self, session: &Session, track: Option<&Shared<Track>>) {
        self.snapshot = Snapshot::new(session, Detail::FULL);
        self.user_operations.clear();
        self.reset_timeline(session);
        if let Some(track) = track {
            self.set_track(track);
        }
    }

    pub(crate) fn reset_timeline(&mut self, session: &Session) {
        self.timeline = Timeline::new(session);
        self.timeline.show_all(self.logs_all_events, session);
    }

    pub(crate) fn set_track(&mut self, track: &Shared<Track>) {
        self.timeline.take_track(track);
    }

    pub(crate) fn log_all_events(&mut self, all: bool, session: &Session) {
        self.logs_all_events = all;
        self.timeline.show_all(all, session);
    }

    pub(crate) fn watch(&mut self, operations: Vec<OperationId>) {
        self.user_operations.extend(operations);
        self.hurry();
    }

    /// Makes the next refresh take a new view.
    pub(crate) fn hurry(&mut self) {
        self.snapshot.hurry();
    }

    /// Moves the messages ahead of the session, which waits in this frame.
    pub(crate) fn draw_ahead(&mut self, ahead: Span, skips_painting: bool) {
        self.snapshot.look_ahead(ahead);
        self.skips_painting = skips_painting;
    }

    pub(crate) fn follow_messages(&mut self, session: &Session, ahead: Span) {
        self.snapshot.follow_messages(session);
        self.snapshot.look_ahead(ahead);
    }

    /// Refreshes the parts that are due, and reports any news.
    pub(crate) fn refresh(&mut self, session: &Session, is_playing: bool, due: Due, out: &mut Effects) -> Redraw {
        let before = self.snapshot.frame();
        self.refreshed = due;
        if !is_playing {
            self.snapshot.refresh(session);
        } else if !self.snapshot.follow(session, due) {
            return Redraw::Messages;
        }
        // A variation's result can be due even if nothing has changed.
        out.push(Effect::CheckVariation);
        self.read_events(session, due, out);
        let is_text_due = !is_playing || !due.is_none();
        if before == self.snapshot.frame() {
            return if is_text_due { Redraw::Page } else { Redraw::Messages };
        }
        let outcomes = self.outcomes_since(&before.view, session);
        for outcome in &outcomes {
            out.announce(outcome);
        }
        if let Some(last) = outcomes.last() {
            out.notify(Notification::MinorToast(last.clone()));
        }
        if is_text_due || !outcomes.is_empty() { Redraw::Page } else { Redraw::Stage }
    }

    /// Reads one more batch of a long run's events.
    pub(crate) fn index(&mut self, session: &Session, out: &mut Effects) {
        if self.timeline.is_behind(session) {
            self.read_events(session, Due::default(), out);
        }
    }

    fn read_events(&mut self, session: &Session, due: Due, out: &mut Effects) {
        for line in self.timeline.refresh(session, due) {
            out.announce(&line.sentence);
        }
    }

    /// A sentence for each of the user's operations that has ended since an earlier view.
    fn outcomes_since(&self, before: &View, session: &Session) -> Vec<String> {
        let has_just_ended = |operation: &&OperationView| {
            operation.outcome != OutcomeView::Pending
                && self.user_operations.contains(&operation.id)
                && before.operations.iter().any(|old| old.id == operation.id && old.outcome == OutcomeView::Pending)
        };
        let describe = |operation: &OperationView| {
            let verb = labels::operation_verb(operation.kind);
            let outcome = labels::outcome(operation, session.failure(operation.id), session.description());
            format!("{verb} {}: {}.", operation.name, outcome.trim_end_matches('.'))
        };
        self.snapshot.live.operations.iter().filter(has_just_ended).map(describe).collect()
    }

    /// Records the invariant violations so far, and reports the new ones if this run `is_shown`.
    pub(crate) fn check_violations(&mut self, session: &Session, is_shown: bool, out: &mut Effects) {
        let Some(violations) = ViolationView::updated(session, &self.violations) else { return };
        if is_shown {
            for notice in violations.iter().skip(self.violations.len()).map(ViolationView::notice) {
                out.error(&notice);
                out.announce(notice);
            }
        }
        self.violations = Shared::new(violations);
    }

    /// The flags are hidden while an exercise may ask about them.
    pub(crate) fn sync_flags(&mut self, session: &Session, causality: &Causality, is_hidden: bool) {
        if is_hidden {
            self.flags.sync(session, causality, &[], &[]);
        } else {
            self.flags.sync(session, causality, causality.losses(), &self.violations);
        }
    }

    pub(crate) fn view_log(&self, session: &Session, playing: bool, act: &Callback<Act>) -> Html {
        html! { <Log key="log" lines={self.timeline.lines.clone()} start={session.start()} all={self.logs_all_events} {playing} act={act.clone()} /> }
    }
}
