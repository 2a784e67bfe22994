//! A job of any size, and how its cost grows.

use crate::timing::seconds;

pub const HEADING: &str = "| job | size | ms | ms at ten times | time ratio | work | work at ten times | work ratio | |\n\
                           |---|---|---|---|---|---|---|---|---|";

/// How many times as long a job may take at ten times its size.
const AIM: f64 = 15.0;
/// The two sizes take turns for at least this many seconds, and the fastest turn of each counts.
const TURNS_SECONDS: f64 = 0.5;

/// What one round of a job took.
#[derive(Clone, Copy)]
pub struct Cost {
    seconds: f64,
    /// The events that it simulated, unless its name says otherwise. They are the same on every machine.
    work: usize,
}

impl Cost {
    /// Times a function that returns the amount of its work.
    pub fn measure(round: impl FnOnce() -> usize) -> Self {
        let begun = seconds();
        let work = round();
        Self { seconds: seconds() - begun, work }
    }
}

pub struct Job {
    pub name: &'static str,
    usual_size: usize,
    round: Box<dyn Fn(usize) -> Cost>,
}

impl Job {
    pub fn new(name: &'static str, usual_size: usize, round: impl Fn(usize) -> Cost + 'static) -> Self {
        Self { name, usual_size, round: Box::new(round) }
    }

    /// Measures both sizes, and returns a row for [`HEADING`].
    pub fn row(&self) -> String {
        let Self { name, usual_size, .. } = self;
        let deadline = seconds() + TURNS_SECONDS;
        let mut usual = self.usual_cost();
        let mut large = self.large_cost();
        while seconds() < deadline {
            usual.seconds = usual.seconds.min(self.usual_cost().seconds);
            large.seconds = large.seconds.min(self.large_cost().seconds);
        }
        let time_ratio = large.seconds / usual.seconds;
        #[allow(clippy::cast_precision_loss, reason = "far below 2^52")]
        let work_ratio = (usual.work > 0).then(|| large.work as f64 / usual.work as f64);
        let remark = if time_ratio <= AIM {
            ""
        } else if work_ratio.is_some_and(|work_ratio| time_ratio / AIM <= work_ratio / 10.0) {
            "its work grows as fast"
        } else {
            "SLOW"
        };
        let times = format!("{:.2} | {:.2} | {time_ratio:.0}", 1_000.0 * usual.seconds, 1_000.0 * large.seconds);
        let work_ratio = work_ratio.map_or_default(|ratio| format!("{ratio:.0}"));
        format!("| {name} | {usual_size} | {times} | {} | {} | {work_ratio} | {remark} |", usual.work, large.work)
    }

    /// The mean of ten rounds. They take as long as one large round, so other work on the machine delays both alike.
    fn usual_cost(&self) -> Cost {
        let rounds: [Cost; 10] = std::array::from_fn(|_| (self.round)(self.usual_size));
        Cost { seconds: rounds.iter().map(|round| round.seconds).sum::<f64>() / 10.0, ..rounds[0] }
    }

    fn large_cost(&self) -> Cost {
        (self.round)(10 * self.usual_size)
    }
}
