//! Playback: its speed, the event history, and the controls for moving through time.

pub(crate) mod flags;
pub(crate) mod full;
pub(crate) mod log;
pub(crate) mod outcome;
pub(crate) mod speed;
pub(crate) mod throttle;
pub(crate) mod timeline;
pub(crate) mod track;
pub(crate) mod transport;
pub(crate) mod tree;
