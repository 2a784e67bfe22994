//! The part of a lesson's run that is shown after the prediction. The page paces lessons itself, but files may still
//! name speeds.

use replicarium_engine::sim::Span;

/// The speeds that an exercise may name: those of the page, fastest first.
pub const SPEEDS: [&str; 14] =
    ["60", "20", "10", "5", "2", "1", "1/2", "1/5", "1/10", "1/25", "1/50", "1/100", "1/250", "1/1000"];
/// The default speed.
const DEFAULT_SPEED: &str = "1/25";

/// A playback speed and the time at which it starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The start time, counted from when the learner enters.
    pub from: Span,
    /// One of [`SPEEDS`].
    pub speed: String,
}

/// The part of the run that is shown after the prediction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// What to look at.
    pub text: String,
    /// When the run ends, counted from when the learner enters.
    pub until: Span,
    /// The playback speeds, in time order.
    pub paces: Vec<Pace>,
}

impl Observation {
    /// The playback speed at a given time.
    #[must_use]
    pub fn speed_at(&self, time: Span) -> &str {
        let pace = self.paces.iter().rev().find(|pace| pace.from <= time);
        pace.map_or(DEFAULT_SPEED, |pace| &pace.speed)
    }
}
