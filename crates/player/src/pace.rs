//! How fast virtual time runs: slowly while a message travels, and quickly through the waits between messages.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{MessageKind, MessageView};
use replicarium_table::time::milliseconds;

/// How long a message takes on screen, in milliseconds.
const FLIGHT_MS: f64 = 1_300.0;
/// The time on screen of a background message, once such traffic has lasted a while.
const FASTEST_FLIGHT_MS: f64 = 180.0;
/// The time on screen of a heartbeat.
const HEARTBEAT_FLIGHT_MS: f64 = 400.0;
/// The rate doubles in this time while messages travel, and while none does.
const DOUBLING_MS: f64 = 700.0;
const IDLE_DOUBLING_MS: f64 = 110.0;
/// A long scenario's waits take this long in all, at most.
const ALL_WAITS_MS: f64 = 8_000.0;
/// Background traffic alone fills a scenario for about this long.
const ALL_BACKGROUND_MS: f64 = 14_000.0;
/// Traffic counts as background once the caption has been read for this long; twice that if it follows an operation.
const PATIENCE_MS: f64 = 2_000.0;
/// An election timer takes this long to run down on screen.
const TIMEOUT_MS: f64 = 2_500.0;

/// A countdown or a server's work on one request takes at least this long on screen.
const WAIT_MS: f64 = 1_200.0;

/// What the pace depends on.
#[derive(Clone, Copy)]
pub(crate) struct PaceInput<'a> {
    pub(crate) now: Time,
    /// The messages that are drawn.
    pub(crate) messages: &'a [MessageView],
    /// How much longer the caption needs to be read, in milliseconds; negative once it has been.
    pub(crate) unread_ms: f64,
    /// Whether the caption follows one operation.
    pub(crate) is_following: bool,
    /// Whether heartbeats are to be followed too.
    pub(crate) shows_heartbeats: bool,
    /// The longest election timeout that is running.
    pub(crate) timeout: Option<Span>,
    /// The shortest countdown or service time that is drawn.
    pub(crate) wait: Option<Span>,
    /// The rate, if it must not vary.
    pub(crate) steady_rate: Option<f64>,
}

/// Virtual time per time on the wall clock.
#[derive(Clone)]
pub(crate) struct Pace {
    rate: f64,
    idle_rate: f64,
    background_rate: f64,
    highest_rate: f64,
}

impl Pace {
    pub(crate) fn new(length: Span) -> Self {
        let length_ms = milliseconds(length);
        Self {
            rate: 0.01,
            idle_rate: (length_ms / ALL_WAITS_MS).max(1.0),
            background_rate: length_ms / ALL_BACKGROUND_MS,
            highest_rate: f64::INFINITY,
        }
    }

    /// Keeps it slow enough for what a table shows.
    pub(crate) fn limit_rate(&mut self, highest_rate: f64) {
        self.highest_rate = highest_rate;
    }

    pub(crate) fn is_limited(&self) -> bool {
        self.highest_rate.is_finite()
    }

    /// The virtual time for a frame of so many milliseconds.
    pub(crate) fn step(&mut self, frame_ms: f64, moment: PaceInput<'_>) -> Span {
        let is_background = -moment.unread_ms > if moment.is_following { 2.0 * PATIENCE_MS } else { PATIENCE_MS };
        let of_timers = moment.timeout.map(|timeout| milliseconds(timeout) / TIMEOUT_MS);
        let (limit, doubling_ms) = match limit(moment) {
            Some(limit) if is_background => (limit.max(self.background_rate), DOUBLING_MS),
            Some(limit) => (limit, DOUBLING_MS),
            None => match of_timers {
                Some(rate) if is_background => (rate.max(self.background_rate * 2.0), IDLE_DOUBLING_MS),
                rate => (rate.unwrap_or(self.idle_rate), IDLE_DOUBLING_MS),
            },
        };
        // It slows down at once and speeds up gradually, so that a slow link still looks slow.
        let of_wait = moment.wait.map_or(f64::INFINITY, |wait| milliseconds(wait) / WAIT_MS);
        let rate = (self.rate * (frame_ms / doubling_ms).exp2()).min(limit).min(self.highest_rate).min(of_wait);
        self.rate = moment.steady_rate.unwrap_or(rate).max(1e-5);
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is small and positive")]
        Span::from_micros(((self.rate * frame_ms * 1_000.0) as u64).max(1))
    }
}

/// The rate at which the quickest message can be followed, and arrives when the caption has been read.
fn limit(PaceInput { now, messages, unread_ms, is_following, shows_heartbeats, .. }: PaceInput<'_>) -> Option<f64> {
    let bored_ms = if is_following { 0.0 } else { (-unread_ms).max(0.0) };
    let flight_ms = (FLIGHT_MS / (bored_ms / 1_500.0).exp2()).max(FASTEST_FLIGHT_MS);
    let rates = messages.iter().filter(|message| message.kind != MessageKind::Heartbeat).map(|message| {
        let whole = milliseconds(message.arrives.since(message.sent));
        let left = milliseconds(message.arrives.since(now)).max(whole / 20.0);
        if unread_ms > 0.0 {
            (whole / flight_ms).min((left / unread_ms).max(whole / 6_000.0))
        } else {
            whole / flight_ms
        }
    });
    if !shows_heartbeats {
        return rates.reduce(f64::min);
    }
    let of_heartbeats =
        messages.iter().map(|message| milliseconds(message.arrives.since(message.sent)) / HEARTBEAT_FLIGHT_MS);
    rates.reduce(f64::min).or_else(|| of_heartbeats.reduce(f64::min))
}
