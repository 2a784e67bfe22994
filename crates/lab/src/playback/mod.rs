//! Playing, pausing, seeking and stepping.

mod frames;
mod stepping;
mod view;

use replicarium_engine::sim::{Span, Time};
use replicarium_session::Session;

use self::frames::FrameClock;
pub(crate) use self::frames::FrameOutcome;
use self::stepping::Stepper;
use crate::act::{Act, PlaybackAct};
use crate::effect::{Effect, Effects};
use crate::stage::snapshot::Snapshot;
use crate::time::speed::{DEFAULT_SPEED, REAL_TIME, SPEEDS, slowest_within};
use crate::time::throttle::Due;
use crate::time::timeline::Timeline;

/// The longest real time that the user should wait for a variation's result.
const RESULT_WITHIN_SECONDS: u32 = 12;

pub(crate) struct Playback {
    is_playing: bool,
    /// Whether the user's next command ends the pause.
    awaits_command: bool,
    /// An index into [`SPEEDS`].
    speed: usize,
    clock: FrameClock,
    stepper: Stepper,
}

impl Playback {
    pub(crate) fn new(is_playing: bool, speed: usize) -> Self {
        Self { is_playing, awaits_command: false, speed, clock: FrameClock::default(), stepper: Stepper::default() }
    }

    pub(crate) fn is_playing(&self) -> bool {
        self.is_playing
    }

    pub(crate) fn speed(&self) -> usize {
        self.speed
    }

    /// Whether the run is slow enough to follow a single update.
    pub(crate) fn can_follow_updates(&self) -> bool {
        !self.is_playing || self.speed >= DEFAULT_SPEED
    }

    /// `limit` is the next time at which an exercise stops the run.
    pub(crate) fn update(&mut self, act: PlaybackAct, session: &mut Session, limit: Option<Time>, out: &mut Effects) {
        match act {
            PlaybackAct::Play => self.set_playing(true, out),
            PlaybackAct::Pause => self.set_playing(false, out),
            PlaybackAct::TogglePlay => self.set_playing(!self.is_playing, out),
            PlaybackAct::SetSpeed(speed) => self.set_speed(speed, out),
            PlaybackAct::Faster => self.set_speed(self.speed.saturating_sub(1), out),
            PlaybackAct::Slower => self.set_speed(self.speed + 1, out),
            PlaybackAct::ResetSpeed => self.speed = DEFAULT_SPEED,
            PlaybackAct::Step => {
                self.set_playing(false, out);
                out.dismiss_toast();
                self.stepper.begin(session, limit);
                out.send(Act::Playback(PlaybackAct::StepSlice));
            }
            PlaybackAct::StepSlice if !self.is_playing => self.stepper.slice(session, out),
            PlaybackAct::StepSlice | PlaybackAct::StopStep => self.stepper.cancel(),
            PlaybackAct::StopAt(stop) => self.stepper.set_stop(stop),
            PlaybackAct::StepBack => {
                self.seek(Timeline::before(session).unwrap_or(session.start()), out);
                out.send(Act::Playback(PlaybackAct::SteppedBack));
            }
            PlaybackAct::SteppedBack => {
                if let Some(event) = session.events().last() {
                    out.announce(format!("Back to: {}", session.sentence(&event)));
                }
            }
            PlaybackAct::ToStart => self.seek(session.start(), out),
            PlaybackAct::Seek(to) => self.seek(to, out),
            PlaybackAct::FinishSeek(to) => {
                session.seek(to.clamp(session.start(), session.end()));
                out.schedule_save();
                out.push(Effect::Refresh);
            }
            PlaybackAct::ShowStep(to) => {
                self.seek(to, out);
                out.send(Act::Playback(PlaybackAct::Advance(to)));
                out.push(Effect::Refresh);
            }
            PlaybackAct::Advance(to) => {
                session.advance(to);
            }
        }
    }

    fn set_playing(&mut self, is_playing: bool, out: &mut Effects) {
        if self.is_playing && !is_playing {
            out.schedule_save();
        }
        self.is_playing = is_playing;
        self.awaits_command = false;
        self.clock.reset();
        if !is_playing {
            out.push(Effect::Refresh);
        }
    }

    /// An undo shows the moment before an action, so that the user can take another there.
    pub(crate) fn pause_until_command(&mut self, out: &mut Effects) {
        let was_playing = self.is_playing || self.awaits_command;
        self.set_playing(false, out);
        self.awaits_command = was_playing;
    }

    fn set_speed(&mut self, speed: usize, out: &mut Effects) {
        self.speed = speed.min(SPEEDS.len() - 1);
        out.push(Effect::SaveViewSettings);
    }

    /// The clock moves only after the pause's refresh, so that the track has the marks up to the old time.
    fn seek(&mut self, to: Time, out: &mut Effects) {
        self.set_playing(false, out);
        // The toast was about another point in time.
        out.dismiss_toast();
        out.send(Act::Playback(PlaybackAct::FinishSeek(to)));
    }

    /// Slow playback shows each message, but here the user may be waiting for a result.
    pub(crate) fn await_result(&mut self, time_left: Option<Span>) {
        self.speed =
            time_left.map_or(DEFAULT_SPEED, |left| self.speed.min(slowest_within(left, RESULT_WITHIN_SECONDS)));
    }

    pub(crate) fn frame(
        &mut self,
        at_ms: f64,
        session: &mut Session,
        snapshot: &Snapshot,
        limit: Option<Time>,
    ) -> FrameOutcome {
        if !self.is_playing {
            return FrameOutcome::Idle;
        }
        let speed = if is_restore_waiting(session, snapshot) { self.speed.min(REAL_TIME) } else { self.speed };
        self.clock.frame(at_ms, speed, session, snapshot, limit)
    }

    /// The parts of the page that may refresh now. During playback, text changes only a few times a second.
    pub(crate) fn take_due(&mut self, snapshot: &Snapshot) -> Due {
        if self.is_playing { self.clock.take_due(snapshot) } else { Due::ALL }
    }

    /// Shows the result of the user's commands at once, or says why an operation has none yet.
    pub(crate) fn show_commands(&mut self, has_operations: bool, out: &mut Effects) {
        if self.awaits_command {
            self.set_playing(true, out);
        }
        self.clock.hurry();
        out.push(Effect::Refresh);
        if has_operations && !self.is_playing {
            out.info("The run is paused. Play or step to see what happens.");
        }
    }
}

/// A restore can wait seconds for a timeout, which would be minutes of slow motion with nothing to see.
fn is_restore_waiting(session: &Session, snapshot: &Snapshot) -> bool {
    session.world().is_restoring() && snapshot.traffic().messages.iter().all(|message| message.file.is_none())
}

/// The time that is `span` ahead, or the limit if that comes first.
fn time_ahead(session: &Session, span: Span, limit: Option<Time>) -> Time {
    let until = session.now() + span;
    limit.map_or(until, |limit| limit.clamp(session.now(), until))
}
