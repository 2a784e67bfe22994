//! The primary checks its timeouts with each heartbeat. Where heartbeats are too rare for them, it also sets a timer
//! for as long as one of them is running.

use super::peer::Peer;
use super::{PrimaryReplica, RecordOut, Timer, WhenShort};
use crate::notation::PERIOD_MIN;
use crate::sim::{ServerId, Span, Time};

/// What makes the primary check its timeouts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Heartbeat,
    Timer,
}

impl PrimaryReplica {
    /// The interval of the timer, unless heartbeats are frequent enough.
    pub(super) fn timeout_interval(&self) -> Option<Span> {
        let settings = &self.identity.settings;
        let interval = settings.resend_after.divided_by(2).min(settings.drop_after.divided_by(4));
        let interval = match settings.when_short {
            WhenShort::Wait => interval,
            WhenShort::TimeOut { after } | WhenShort::GoAsync { after } => interval.min(after),
        };
        Some(interval.max(PERIOD_MIN)).filter(|interval| *interval < self.identity.control.heartbeat_every)
    }

    pub(super) fn check_timeouts(&mut self, now: Time, trigger: Trigger, out: &mut RecordOut) {
        self.watch_peers(now, trigger, out);
        self.ask_what_is_applied(now, out);
        if self.identity.control.standbys.servers().next().is_some() {
            // The next standby may have taken the place of a silent one.
            self.advance(now, out);
        }
        self.watch_clients(now, out);
        self.set_timeout_timer(now, out);
    }

    /// Treats a replica as if it had been silent for `drop_after`.
    pub(super) fn give_up_on(&mut self, now: Time, server: ServerId, out: &mut RecordOut) {
        let Some(peer) = self.peer(server) else { return };
        peer.is_disconnected = true;
        self.probe(now, server, out);
        self.check_timeouts(now, Trigger::Timer, out);
    }

    pub(super) fn set_timeout_timer(&mut self, now: Time, out: &mut RecordOut) {
        if self.has_timeout_timer {
            return;
        }
        let Some(leadership) = self.leadership.as_ref() else { return };
        let Some(interval) = self.timeout_interval() else { return };
        let settings = &self.identity.settings;
        // A replica that stays silent after that is only probed with the heartbeats.
        let limit = settings.drop_after.max(settings.resend_after) + interval;
        let is_awaited =
            |peer: &Peer| peer.silent_since.map_or(peer.waiting_since.is_some(), |since| now.since(since) < limit);
        let may_give_up =
            settings.when_short != WhenShort::Wait && !leadership.is_async && !leadership.in_flight.is_empty();
        if may_give_up || leadership.peers.values().any(is_awaited) {
            self.has_timeout_timer = true;
            out.set_timer(interval, Timer::Timeouts);
        }
    }
}
