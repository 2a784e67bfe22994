//! Figure 16 of the Raft paper: the time from a leader's crash to the next leader.
//!
//! As in the paper, the heartbeat interval is half the shortest timeout, the leader crashes at a uniformly random point
//! of it, and the logs differ in length.
//!
//! The paper gives a broadcast time of about 15 ms, but no latency distribution. Here each message takes half the mean
//! round trip, plus or minus up to a third, uniformly. The four survivors have four different log lengths, so two of
//! them can't win. Both are our assumptions.
//!
//! - **Without randomness** no leader is elected, as in the paper. All servers time out before any vote request
//!   arrives.
//! - **At a round trip of 15 ms we are slower than the paper**, by a factor of 1.5 to 3.7. A vote request then takes 5
//!   to 10 ms, which is longer than the whole range of 150–155 ms, so votes split until the timers drift apart. With
//!   12–24 ms, candidates often time out before their votes return.
//! - **At 6 to 8 ms the figures are close.** No row matches all four, and these round trips were picked after seeing
//!   the results.
//! - **The likely cause is the network model.** A real broadcast time includes disk writes and processing. Only the
//!   delay until a rival sees the vote request causes split votes, and that may be much less than half of it. Real
//!   timers also jitter, which adds randomness. We have not tested either explanation.
//! - **The worst of 1,000 trials is noisy.** One more split vote adds a whole timeout, so its columns don't rise
//!   steadily.

use replicarium_engine::sim::{Purpose, Streams};

use crate::trial::Setup;

const TRIALS: u64 = 1_000;
/// The paper also runs fewer trials without randomness, because each takes the full ten seconds.
const TRIALS_WITHOUT_RANDOMNESS: u64 = 100;
const TIMEOUTS_MS: [(u64, u64); 10] =
    [(150, 150), (150, 151), (150, 155), (150, 175), (150, 200), (150, 300), (12, 24), (25, 50), (50, 100), (100, 200)];
/// The paper's broadcast time, taken as the mean round trip.
const PAPER_ROUND_TRIP_MS: u64 = 15;
const ROUND_TRIPS_MS: [u64; 7] = [1, 2, 4, 6, 8, 10, PAPER_ROUND_TRIP_MS];

/// The downtime of each trial in microseconds, in ascending order. Trials without a leader are only counted.
struct Downtimes {
    finished: Vec<u64>,
    unfinished: usize,
}

impl Downtimes {
    fn measure(timeout_ms: (u64, u64), round_trip_ms: u64) -> Self {
        let one_way = round_trip_ms * 500;
        // A candidate needs three of the four votes, so the two shortest logs can't win.
        let log_lengths = &[1, 2, 3, 4];
        let setup = Setup { timeout_ms, latency_micros: (one_way * 2 / 3, one_way * 4 / 3), log_lengths };
        let trials = if timeout_ms.0 == timeout_ms.1 { TRIALS_WITHOUT_RANDOMNESS } else { TRIALS };
        let heartbeat_interval = timeout_ms.0 * 500;
        let mut downtimes = Self { finished: Vec::new(), unfinished: 0 };
        for streams in (0..trials).map(Streams::new) {
            let crashed_at = streams.stream(Purpose::Chaos, (0, 0)).below(heartbeat_interval);
            match setup.run(streams) {
                Some(election) => downtimes.finished.push(election.won_at.as_micros() - crashed_at),
                None => downtimes.unfinished += 1,
            }
        }
        downtimes.finished.sort_unstable();
        downtimes
    }

    fn trials(&self) -> usize {
        self.finished.len() + self.unfinished
    }

    fn percentile(&self, percent: usize) -> String {
        let rank = (self.trials() * percent).div_ceil(100);
        self.finished.get(rank - 1).map_or_else(|| "> 10 s".to_owned(), |&micros| milliseconds(micros))
    }

    fn mean(&self) -> String {
        if self.unfinished > 0 {
            return "–".to_owned();
        }
        milliseconds(self.finished.iter().sum::<u64>() / self.finished.len() as u64)
    }

    fn unfinished_share(&self) -> String {
        format!("{} of {}", self.unfinished, self.trials())
    }
}

fn milliseconds(micros: u64) -> String {
    format!("{} ms", (micros + 500) / 1_000)
}

pub fn print_by_round_trip() {
    println!(
        "| round trip | 150–150: no leader in 10 s | 150–155: median | 150–200: worst | 12–24: mean | 12–24: worst |"
    );
    println!("|---|---|---|---|---|---|");
    println!("| **paper** (broadcast time about 15 ms) | consistently | 287 ms | 513 ms | 35 ms | 152 ms |");
    for round_trip_ms in ROUND_TRIPS_MS {
        let [fixed, narrow, wide, short] =
            [(150, 150), (150, 155), (150, 200), (12, 24)].map(|timeout| Downtimes::measure(timeout, round_trip_ms));
        let cells = [
            fixed.unfinished_share(),
            narrow.percentile(50),
            wide.percentile(100),
            short.mean(),
            short.percentile(100),
        ];
        println!("| {round_trip_ms} ms | {} |", cells.join(" | "));
    }
}

pub fn print_by_timeout() {
    println!("| election timeout | median | mean | 99th percentile | worst | no leader in 10 s |");
    println!("|---|---|---|---|---|---|");
    for (shortest, longest) in TIMEOUTS_MS {
        let times = Downtimes::measure((shortest, longest), PAPER_ROUND_TRIP_MS);
        let cells =
            [times.percentile(50), times.mean(), times.percentile(99), times.percentile(100), times.unfinished_share()];
        println!("| {shortest}–{longest} ms | {} |", cells.join(" | "));
    }
}
