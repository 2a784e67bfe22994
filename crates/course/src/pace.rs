//! How fast a run is shown: slow around what happens, so that one can watch it, and faster where one only waits.

use replicarium_engine::sim::Span;

/// The speeds that an exercise may name: those of the page, fastest first.
pub const SPEEDS: [&str; 14] =
    ["60", "20", "10", "5", "2", "1", "1/2", "1/5", "1/10", "1/25", "1/50", "1/100", "1/250", "1/1000"];
/// The speed of an exercise that names none.
const USUAL: &str = "1/25";

/// A speed, and from when on the run is shown with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pace {
    /// From when on, counted from when the learner enters.
    pub from: Span,
    /// One of [`SPEEDS`].
    pub speed: String,
}

/// What is watched after the prediction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// What to look at.
    pub text: String,
    /// How long the run goes on, counted from when the learner enters.
    pub until: Span,
    /// How fast it is shown, in the order of time.
    pub paces: Vec<Pace>,
}

impl Observation {
    /// The speed with which the run is shown at a moment.
    #[must_use]
    pub fn speed_at(&self, time: Span) -> &str {
        let pace = self.paces.iter().rev().find(|pace| pace.from <= time);
        pace.map_or(USUAL, |pace| &pace.speed)
    }

    /// How long the run takes from one moment to another for whoever watches it.
    pub(super) fn watched(&self, from: Span, to: Span) -> Span {
        let changes = self.paces.iter().map(|pace| pace.from).filter(|change| from < *change && *change < to);
        let mut at = from;
        let mut micros = 0;
        for next in changes.chain([to]) {
            let (times, divided_by) = factor(self.speed_at(at));
            micros += next.as_micros().saturating_sub(at.as_micros()) * divided_by / times;
            at = next;
        }
        Span::from_micros(micros)
    }
}

/// How many times as fast as the wall clock, and that divided by how many.
fn factor(speed: &str) -> (u64, u64) {
    let (times, divided_by) = speed.split_once('/').unwrap_or((speed, "1"));
    let number = |digits: &str| digits.parse().unwrap_or(1).max(1);
    (number(times), number(divided_by))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_of_a_watcher_is_counted_pace_by_pace() {
        let pace = |from, speed: &str| Pace { from: Span::from_millis(from), speed: speed.to_owned() };
        let observation = Observation {
            text: String::new(),
            until: Span::from_millis(2_000),
            paces: vec![pace(0, "1/10"), pace(500, "1/2"), pace(900, "2")],
        };
        let watched = |from, to| observation.watched(Span::from_millis(from), Span::from_millis(to)).as_micros();
        assert_eq!(watched(450, 500), 500_000);
        assert_eq!(watched(450, 1_100), 500_000 + 800_000 + 100_000);
        assert_eq!((watched(700, 700), observation.speed_at(Span::from_millis(500))), (0, "1/2"));
    }
}
