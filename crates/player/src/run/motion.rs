//! How a run moves through virtual time: at the pace of its captions, or ever faster towards a step.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{MessageKind, MessageView};
use replicarium_stage::scene::Topology;
use replicarium_stage::service_queue::ServiceQueue;
use replicarium_table::caption::Topic;
use replicarium_table::origin::has_workload;
use replicarium_table::time::milliseconds;

use super::{Run, Target};
use crate::pace::PaceInput;
use crate::story::QUIET;

/// A run moves to a step this much faster than it is narrated, at first.
const HURRIED_SPEED: f64 = 1.5;
/// The hurried speed doubles in this time, so that even a distant step is reached in a few seconds.
const HURRY_DOUBLING_MS: f64 = 800.0;
/// After this long, the run jumps to its target.
const HURRY_MS_LIMIT: f64 = 4_000.0;
/// A failover or a backup on the table is not hurried further, and only this share of its time counts towards the limit.
const WATCHED_SHARE: f64 = 0.25;

/// A whole scenario about a service takes this long on screen.
const STREAM_MS: f64 = 14_000.0;

impl Run {
    /// Advances by one frame, at the usual speed.
    pub fn tick(&mut self, frame_ms: f64) {
        match self.awaited {
            Some(write) => self.hurry_write(write.operation, write.elapsed_ms, frame_ms),
            None => self.tick_until(frame_ms, Time::from_micros(u64::MAX)),
        }
    }

    pub(crate) fn limit_rate(&mut self, highest_rate: f64) {
        self.pace.limit_rate(highest_rate);
    }

    /// Advances by one frame, but stops virtual time at `limit`.
    pub(super) fn tick_until(&mut self, frame_ms: f64, limit: Time) {
        if self.awaits_verdicts() {
            return;
        }
        self.unread_ms -= frame_ms;
        self.written_ms += frame_ms;
        if self.is_caption_current() {
            let now = self.session.now();
            let is_following = self.narrator.is_following();
            let timeout = self.scene().timers.iter().map(|(_, timer)| timer.expires.since(timer.set)).max();
            let steady_rate = self.is_steady().then(|| milliseconds(self.session.scenario().until) / STREAM_MS);
            let wait = self.shortest_wait();
            let messages = &self.messages;
            let unread_ms = self.unread_ms;
            let shows_heartbeats = self.shows_heartbeats();
            let moment =
                PaceInput { now, messages, unread_ms, is_following, shows_heartbeats, timeout, wait, steady_rate };
            let step = self.pace.step(frame_ms, moment);
            self.advance((now + step).min(self.horizon).min(limit));
        }
        if !self.is_caption_current() && self.unread_ms <= 0.0 && !self.awaits_verdicts() {
            self.show_beat();
        }
    }

    /// A stream of calls is only seen to be steady if time passes evenly.
    #[must_use]
    pub fn is_steady(&self) -> bool {
        self.scene().topology == Topology::Pair && self.hidden.captions
    }

    /// The shortest countdown or service time that is drawn.
    fn shortest_wait(&self) -> Option<Span> {
        let countdowns = self.scene().cards.iter().filter_map(|card| card.countdown.as_ref()?.draining_length());
        // Under a workload there is always a queue.
        if has_workload(&self.session) {
            return countdowns.min();
        }
        countdowns.chain(self.scene().queues.iter().map(ServiceQueue::service_time)).min()
    }

    /// Whether time slows down for the coordinator's heartbeats: only while there is a caption to read beside them.
    fn shows_heartbeats(&self) -> bool {
        !self.scene().coordinators.is_empty() && self.unread_ms > 0.0
    }

    /// Starts to play to a time, which may be past the scenario's end. [`Self::approach`] moves it.
    pub fn play_to(&mut self, target: Time) {
        self.target = Some(Target { at: target, hurried_ms: None });
    }

    /// Starts moving to `target` at increasing speed. If that time has passed, it jumps there.
    pub fn hurry_to(&mut self, target: Time) {
        if target > self.session.now() {
            self.target = Some(Target { at: target, hurried_ms: Some(0.0) });
        } else {
            self.seek(target);
        }
    }

    /// Whether the run is moving to a target time.
    #[must_use]
    pub fn is_moving(&self) -> bool {
        self.target.is_some()
    }

    /// Moves towards the target time for one frame.
    pub fn approach(&mut self, frame_ms: f64) {
        let target = self.target;
        match target {
            Some(Target { at: target, hurried_ms: None }) if self.tick_towards(frame_ms, target) => self.target = None,
            Some(Target { at: target, hurried_ms: Some(moved_ms) }) => {
                let is_watched = self.pace.is_limited();
                let counted_ms = if is_watched { frame_ms * WATCHED_SHARE } else { frame_ms };
                self.target = Some(Target { at: target, hurried_ms: Some(moved_ms + counted_ms) });
                let speed = HURRIED_SPEED * if is_watched { 1.0 } else { (moved_ms / HURRY_DOUBLING_MS).exp2() };
                // The run stops at each beat, so a fast one needs several ticks for a frame.
                let ticks = speed.ceil();
                let mut parts = (0_u8..).take_while(|part| f64::from(*part) < ticks);
                if moved_ms >= HURRY_MS_LIMIT || parts.any(|_| self.tick_towards(frame_ms * speed / ticks, target)) {
                    self.arrive();
                }
            }
            _ => {}
        }
    }

    /// Jumps to the target time.
    pub fn arrive(&mut self) {
        if let Some(target) = self.target {
            self.seek(target.at);
        }
    }

    /// Returns whether the run has reached `target`.
    fn tick_towards(&mut self, frame_ms: f64, target: Time) -> bool {
        self.horizon = self.horizon.max(target + Span::from_micros(1));
        self.tick_until(frame_ms, target);
        let is_read = self.glance_ms <= 0.0 || self.unread_ms <= 0.0;
        is_read && self.is_caption_current() && (self.session.now() >= target || self.session.check_room().is_err())
    }

    /// Advances in small steps, and stops early at a new beat or at the first message after a wait.
    fn advance(&mut self, until: Time) {
        let step = Span::from_micros((until.since(self.session.now()).as_micros() / 32).max(500));
        let scene = &self.shown.scene;
        let shows_heartbeats = self.shows_heartbeats();
        let is_paced = |message: &MessageView| {
            (shows_heartbeats || message.kind != MessageKind::Heartbeat) && scene.draws(message)
        };
        let was_idle = !self.messages.iter().any(is_paced);
        let mut has_changed = false;
        let events = self.session.events().len();
        while self.session.now() < until && self.session.check_room().is_ok() {
            self.session.advance((self.session.now() + step).min(until));
            let is_new = self.narrator.read(&self.session);
            has_changed |= is_new;
            let has_message = was_idle && (is_new || shows_heartbeats) && self.session.messages().iter().any(is_paced);
            if has_message || !self.is_caption_current() {
                break;
            }
        }
        self.extend_horizon();
        self.stop_for_verdicts();
        if !self.is_caption_current() || self.awaits_verdicts() {
            // The picture waits for the caption or the verdicts.
            self.view = self.session.view();
            return;
        }
        // A lost message fades without any further event.
        if has_changed || self.is_over() || self.messages.iter().any(|message| message.arrives <= self.session.now()) {
            self.show_change();
        } else if self.session.events().len() > events && self.shows_waits() {
            // A heartbeat refills a timeout, and a request joins a queue.
            self.refresh_view();
        }
    }

    pub(super) fn show_change(&mut self) {
        self.refresh_view();
        // A summary under a workload would change too often to be read.
        let is_due = self.caption.topic != Topic::Summary || self.written_ms >= self.caption.reading_ms();
        if is_due || self.is_over() {
            self.write_caption();
        }
    }

    fn shows_waits(&self) -> bool {
        let scene = self.scene();
        !scene.coordinators.is_empty()
            || !scene.queues.is_empty()
            || scene.cards.iter().any(|card| card.countdown.is_some())
    }

    pub(super) fn extend_horizon(&mut self) {
        let now = self.session.now();
        if !self.narrator.is_lasting() {
            self.horizon = self.horizon.max(self.narrator.at() + QUIET);
        }
        if self.narrator.is_following() || self.narrator.is_catching_up() || self.session.is_restoring() {
            self.horizon = self.horizon.max(now + Span::from_millis(100));
        }
    }
}
