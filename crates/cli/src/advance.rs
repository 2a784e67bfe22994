//! Advances a run to a given time, unless it is interrupted or reaches a size limit.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::{RunIsFull, Session};

use crate::host::Host;

/// The interval between checks for an interruption and of the size limits.
const SLICE: Span = Span::from_millis(100);

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunEnd {
    /// It reached the requested time.
    Complete,
    /// It reached a size limit. The session is at the last whole millisecond within the limit.
    Full(RunIsFull),
    /// A signal stopped it.
    Interrupted,
}

/// Advances the session to `until`.
pub fn run_to(host: &dyn Host, session: &mut Session, until: Time) -> RunEnd {
    loop {
        if let Err(full) = session.check_room() {
            // Events past the limit differ from those of an unlimited run, so go back to before it.
            if let Some(room_for) = full.room_for() {
                session.seek(session.start() + room_for);
            }
            return RunEnd::Full(full);
        }
        if session.now() >= until {
            return RunEnd::Complete;
        }
        if host.is_interrupted() {
            return RunEnd::Interrupted;
        }
        session.advance(until.min(session.now() + SLICE));
    }
}
