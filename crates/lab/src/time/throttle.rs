//! Throttles text updates during playback, because text that changes with every frame is unreadable.
//!
//! The log, the marks and the panes each update a few times a second. They take turns, so that no frame has to render
//! all of them. When paused, all are exact.

/// A part of the page that is throttled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    /// The panes at the right, and the hint.
    Panes,
    /// The lines of the log.
    Log,
    /// The marks and the epochs on the track.
    Track,
}

impl Topic {
    const ALL: [Self; 3] = [Self::Panes, Self::Log, Self::Track];
}

/// The minimum interval between updates of one part, in milliseconds.
const MIN_INTERVAL_MS: f64 = 215.0;
/// The maximum interval, which limits how long the parts can disagree with each other.
const INTERVAL_MS_LIMIT: f64 = 250.0;
/// The offset between the updates of different parts.
const STAGGER_MS: f64 = 72.0;
/// The factor on these intervals under heavy traffic, when numbers and lines change too fast to read.
const HEAVY_TRAFFIC_FACTOR: f64 = 2.0;

/// The parts that may update in this frame.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Due([bool; Topic::ALL.len()]);

impl Due {
    /// All parts, for when playback is paused or the user has acted.
    pub(crate) const ALL: Self = Self([true; Topic::ALL.len()]);

    pub(crate) fn has(self, topic: Topic) -> bool {
        self.0[topic as usize]
    }

    pub(crate) fn is_none(self) -> bool {
        self == Self::default()
    }
}

/// When each part was last updated, in milliseconds since the page was opened. `None` makes all of them due.
#[derive(Debug, Default)]
pub(crate) struct UpdateThrottle {
    last_ms: Option<[f64; Topic::ALL.len()]>,
    /// The time of the previous frame.
    frame_ms: f64,
}

impl UpdateThrottle {
    /// Makes all parts due in the next frame.
    pub(crate) fn hurry(&mut self) {
        self.last_ms = None;
    }

    /// The parts that are due in the frame at `now_ms`. `is_crowded` means heavy message traffic.
    pub(crate) fn at(&mut self, now_ms: f64, is_crowded: bool) -> Due {
        let slower = if is_crowded { HEAVY_TRAFFIC_FACTOR } else { 1.0 };
        let min_interval_ms = MIN_INTERVAL_MS * slower;
        // Update now whatever would be overdue in the next frame, assuming that it takes as long as the last one.
        let frame_ms = now_ms - std::mem::replace(&mut self.frame_ms, now_ms);
        let max_interval_ms = INTERVAL_MS_LIMIT * slower - frame_ms.clamp(0.0, min_interval_ms);
        let due = self.last_ms.map_or(Due::ALL, |last_ms| {
            let ages = last_ms.map(|last| now_ms - last);
            let oldest = ages.iter().copied().fold(f64::MIN, f64::max);
            Due(ages.map(|age| !(0.0..=max_interval_ms).contains(&age) || (age >= min_interval_ms && age >= oldest)))
        });
        // Stagger the parts that update together, so that they take turns from now on.
        let mut turn_ms = now_ms;
        for (last, is_due) in self.last_ms.get_or_insert_default().iter_mut().zip(due.0) {
            if is_due {
                *last = turn_ms;
                turn_ms -= STAGGER_MS * slower;
            }
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The update times of each part during one second of frames, `frame_ms` apart.
    fn second(frame_ms: f64, is_crowded: bool) -> [Vec<f64>; 3] {
        let mut throttle = UpdateThrottle::default();
        let mut all = [const { Vec::new() }; 3];
        let mut now_ms = 1_000.0;
        while now_ms < 2_000.0 {
            let due = throttle.at(now_ms, is_crowded);
            for topic in Topic::ALL {
                if due.has(topic) {
                    all[topic as usize].push(now_ms);
                }
            }
            now_ms += frame_ms;
        }
        all
    }

    #[test]
    fn parts_update_on_time_and_in_separate_frames() {
        let all = second(16.7, false);
        for moments in &all {
            assert!(moments.len() >= 4, "{moments:?}");
            let gaps = moments.windows(2).map(|two| two[1] - two[0]);
            assert!(gaps.clone().all(|gap| gap <= INTERVAL_MS_LIMIT), "{moments:?}");
            // Skip the first gap, which staggering shortens.
            assert!(gaps.skip(1).all(|gap| gap >= MIN_INTERVAL_MS), "{moments:?}");
        }
        let mut later: Vec<f64> = all.into_iter().flatten().filter(|moment| *moment > 1_000.0).collect();
        later.sort_by(f64::total_cmp);
        assert!(later.windows(2).all(|two| two[1] > two[0]), "{later:?}");
    }

    #[test]
    fn heavy_traffic_halves_the_update_rate() {
        let counts = |is_crowded| second(16.7, is_crowded).map(|moments| moments.len() - 1);
        let usual = counts(false);
        let crowded = counts(true);
        assert!(
            crowded.iter().zip(usual).all(|(crowded, usual)| (1..=usual / 2).contains(crowded)),
            "{crowded:?} {usual:?}"
        );
    }

    #[test]
    fn after_a_long_frame_they_take_turns_again() {
        let mut throttle = UpdateThrottle::default();
        throttle.at(1_000.0, false);
        assert_eq!(throttle.at(1_400.0, false), Due::ALL);
        for frame in 1..60 {
            let due = throttle.at(1_400.0 + f64::from(frame) * 16.7, false);
            assert!(due.0.iter().filter(|is_due| **is_due).count() <= 1, "{due:?} in frame {frame}");
        }
    }

    #[test]
    fn slow_frames_do_not_delay_updates() {
        for moments in second(120.0, false) {
            assert!(moments.windows(2).all(|two| two[1] - two[0] <= INTERVAL_MS_LIMIT), "{moments:?}");
        }
    }

    #[test]
    fn a_user_action_updates_everything_at_once() {
        let mut throttle = UpdateThrottle::default();
        assert_eq!(throttle.at(1_000.0, false), Due::ALL);
        assert!(throttle.at(1_016.0, false).is_none());
        throttle.hurry();
        assert_eq!(throttle.at(1_032.0, false), Due::ALL);
        assert_eq!(throttle.at(10.0, false), Due::ALL, "a clock that was set back keeps nothing waiting");
    }
}
