//! The visitor's action comes first: it ends the scenario's script, and a write waits behind nothing.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{Command, CommandError};

use super::{AwaitedWrite, Run};
use crate::action::{Action, is_service};
use crate::story::takeover_time;

/// While a write is on its way to a server, the speed doubles in this time.
const DOUBLING_MS: f64 = 400.0;
/// After this long, the run jumps to the write's arrival.
const TRAVEL_MS_LIMIT: f64 = 1_300.0;

/// An update crosses any usual link between sites in this time.
const BETWEEN_WRITES: Span = Span::from_millis(300);

impl Run {
    /// Carries out an action of a visitor who is free to do anything. Lessons and challenges keep their script.
    ///
    /// # Errors
    /// If the engine refuses it; nothing changes then.
    pub(crate) fn take_over(&mut self, action: Action) -> Result<(), CommandError> {
        let is_write = action.is_write() && !is_service(&self.view);
        let command = action.command(&self.session, &self.view);
        let has_taken_over = takeover_time(&self.session).is_some();
        let is_idle = !self.narrator.is_following() && !self.session.is_followed_by_commands();
        if is_write && has_taken_over && self.scene().protocol.has(Property::AnswersLocally) && is_idle {
            // Two writes that a visitor makes one after the other would otherwise be concurrent even without a fault.
            self.session.advance(self.session.now() + BETWEEN_WRITES);
        }
        // The narrator would take what the script sets up at this very moment for the visitor's action.
        let has_set_up = self.session.scenario().plan.first().is_some_and(|timed| timed.at == Time::ZERO);
        if has_set_up && self.session.now() == self.session.start() && self.narrator.number() == 0 {
            self.session.advance(self.session.now() + Span::from_micros(1));
        }
        let commands = if has_taken_over { vec![command] } else { vec![Command::EndPlan, command] };
        let operation = self.apply_all(commands)?;
        // The second of two writes at once is meant to be seen waiting.
        let is_second = self.awaited.is_some_and(|write| write.elapsed_ms == 0.0);
        if is_write && !is_second {
            self.awaited = operation.map(|operation| AwaitedWrite { operation, elapsed_ms: 0.0 });
        }
        Ok(())
    }

    /// Lets a frame pass ever faster, until a server has the write or the client has given up.
    pub(super) fn hurry_write(&mut self, write: OperationId, moved_ms: f64, frame_ms: f64) {
        let is_awaited = |run: &Self| run.narrator.is_in_flight(write) && run.session.check_room().is_ok();
        if moved_ms < TRAVEL_MS_LIMIT {
            let speed = (1.0 + moved_ms / DOUBLING_MS).exp2();
            // The run stops at each beat, so a fast one needs several ticks for a frame.
            let ticks = speed.ceil();
            for _ in (0_u8..).take_while(|tick| f64::from(*tick) < ticks) {
                if is_awaited(self) {
                    self.unread_ms = 0.0;
                    self.tick_until(frame_ms * speed / ticks, Time::from_micros(u64::MAX));
                }
            }
        } else {
            let since = self.session.now();
            while is_awaited(self) {
                // The steps grow, because a client may wait for minutes.
                let step = Span::from_micros(500 + self.session.now().since(since).as_micros() / 32);
                self.session.advance(self.session.now() + step);
                self.narrator.read(&self.session);
            }
            self.extend_horizon();
            self.show_beat();
        }
        self.awaited = is_awaited(self).then_some(AwaitedWrite { operation: write, elapsed_ms: moved_ms + frame_ms });
    }
}
