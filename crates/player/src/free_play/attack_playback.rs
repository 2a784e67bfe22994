//! Plays an attack's commands in a copy of the session, with the same messages and pace as a real action.

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_table::Table;
use replicarium_table::time::AFTER_ACTION;

use super::motion::Motion;

/// Each step is shown at least this long, so that its caption can be read.
const STEP_MS: f64 = 1_500.0;
/// A failover is over after this time.
const SERVICE_SETTLING: Span = Span::from_millis(500);
/// The verdict shows the run this long after the last command. By then the queues are full, and calls have timed out.
const AFTERMATH: Span = Span::from_millis(1_200);

#[derive(Clone)]
pub(super) struct Playback {
    session: Session,
    motion: Motion,
    origin: Time,
    /// The index of the last command that was applied.
    step: usize,
    shown_ms: f64,
}

impl Playback {
    pub(super) fn new(real: &Session, commands: &[TimedCommand]) -> Self {
        let mut playback =
            Self { session: real.clone(), motion: Motion::new(real), origin: real.now(), step: 0, shown_ms: 0.0 };
        playback.begin_step(0, commands);
        playback
    }

    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    pub(super) fn step(&self) -> usize {
        self.step
    }

    fn begin_step(&mut self, step: usize, commands: &[TimedCommand]) {
        self.step = step;
        self.shown_ms = 0.0;
        let time = |timed: &TimedCommand| self.origin + timed.at.since(Time::ZERO);
        let Some(timed) = commands.get(step) else {
            return self.session.advance(commands.last().map_or(self.origin, time) + AFTERMATH);
        };
        self.session.advance(time(timed));
        // The cluster has accepted it in the attack's first run.
        self.session.apply(timed.command.clone()).ok();
        if step + 1 == commands.len() {
            // The verdict is about the time before a killed instance is replaced.
            self.session.stop_replacing_instances();
        }
        let settling = if self.session.view().services.is_empty() { AFTER_ACTION } else { SERVICE_SETTLING };
        self.motion.stop_at(commands.get(step + 1).map_or(time(timed) + settling, time));
    }

    /// Lets a frame pass, in which `table` is drawn. Returns whether a new picture is due.
    pub(super) fn tick(&mut self, commands: &[TimedCommand], table: &Table, frame_ms: f64) -> bool {
        if frame_ms.is_infinite() {
            while self.step < commands.len() {
                self.begin_step(self.step + 1, commands);
            }
            return true;
        }
        self.shown_ms += frame_ms;
        if self.session.now() < self.motion.horizon() && self.session.check_room().is_ok() {
            return self.motion.tick(&mut self.session, table, frame_ms);
        }
        let is_read = self.shown_ms >= STEP_MS;
        if is_read {
            self.begin_step(self.step + 1, commands);
        }
        is_read
    }
}
