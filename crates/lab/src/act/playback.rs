//! The messages that move the run through time.

use replicarium_engine::sim::Time;
use replicarium_session::Stop;

#[derive(Clone, Copy)]
pub(crate) enum PlaybackAct {
    TogglePlay,
    /// Steps to the next event of the selected kind.
    Step,
    StepBack,
    /// Selects the kind of event that a step stops at.
    StopAt(Stop),
    /// Continues the search for that event.
    StepSlice,
    /// Cancels the search.
    StopStep,
    ToStart,
    Seek(Time),
    /// Goes to a time, which may not have been reached yet, and gives the commands that are due then.
    ShowStep(Time),
    SetSpeed(usize),
    Faster,
    Slower,
    ResetSpeed,
    Play,
    Pause,
    /// Moves the clock, once a seek has paused the run.
    FinishSeek(Time),
    /// Announces where a step back has led.
    SteppedBack,
    /// Simulates up to a time, without showing it.
    Advance(Time),
}
