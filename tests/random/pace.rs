//! The speed of a scripted run: one factor scales all its timers, faults and operations.

use replicarium_engine::sim::{Purpose, Span, Streams};
use replicarium_scenario::{RUN_LIMIT, exact_span};

/// The longest scripted run at the default pace. The slowest pace stretches it to a scenario's limit of one hour.
const RUN_MS_LIMIT: u64 = 18_000;
/// Links and disks slow down with the timers only this far, so slower runs also have timers far above their round trips.
const SLOWEST_LINKS: Pace = Pace { percent: 2_000 };

/// The length of every duration, as a percentage of its default.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pace {
    percent: u64,
}

impl Pace {
    pub const DEFAULT: Self = Self { percent: 100 };

    /// Half of the seeds keep the default. The others have heartbeats from 1 ms to 10 s, evenly on a logarithmic scale.
    pub fn from_seed(seed: u64) -> Self {
        // The lowest three bits choose the faults and the settings.
        if seed & 8 != 0 {
            return Self::DEFAULT;
        }
        let mut stream = Streams::new(seed).stream(Purpose::Exercise, (1, 0));
        let least = 2 << stream.below(14);
        Self { percent: (least + stream.below(least)).min(RUN_LIMIT.as_micros() / (10 * RUN_MS_LIMIT)) }
    }

    pub fn stretch(self, span: Span) -> Span {
        Span::from_micros(span.as_micros() * self.percent / 100)
    }

    /// A duration at the default pace, scaled and written as a scenario value.
    pub fn time(self, milliseconds: u64) -> String {
        format!("\"{}\"", exact_span(self.stretch(Span::from_millis(milliseconds))))
    }

    /// The interval of a periodic task, which may never run.
    pub fn period(self, milliseconds: Option<u64>) -> String {
        milliseconds.map_or_else(|| "\"never\"".to_owned(), |milliseconds| self.time(milliseconds))
    }

    /// A rate per second at the default pace, scaled and written as a scenario value.
    pub fn rate(self, per_second: u64) -> String {
        let hundredths = per_second * 10_000 / self.percent;
        format!("{}.{:02}", hundredths / 100, hundredths % 100)
    }

    /// The pace of links, disks and processors.
    pub fn hardware_pace(self) -> Self {
        self.min(SLOWEST_LINKS)
    }

    /// The default `[network]`, `[disk]` and `[policy]` at this pace. More keys of `[policy]` may follow.
    pub fn sections(self) -> String {
        let hardware = self.hardware_pace();
        let latency =
            |least, above| format!("{{ least = {}, mean_above = {} }}", hardware.time(least), hardware.time(above));
        format!(
            "[network]\nwithin_zone = {}\nbetween_zones = {}\noutside_zones = {}\n[disk]\nsync_time = {}\n\
             [policy]\nheartbeat_every = {}\n",
            latency(4, 1),
            latency(14, 3),
            latency(8, 2),
            latency(2, 1),
            self.time(50),
        )
    }
}

#[test]
fn the_default_seeds_span_timeouts_from_milliseconds_to_minutes() {
    let timeouts = || (0..120).map(|seed| Pace::from_seed(seed).stretch(Span::from_millis(600)));
    assert!(timeouts().any(|timeout| timeout < Span::from_millis(25)));
    assert!(timeouts().any(|timeout| timeout > Span::from_millis(60_000)));
}
