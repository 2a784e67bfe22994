//! Nobody reads what changes with every frame: while time runs, what is read follows a few times a second, and one thing
//! at a time, so that no frame has to draw all of it.
//!
//! The log, the marks and the panes take turns, at most one per frame; when paused, all are exact. While the log
//! follows, only its last lines are in the page.

/// What is read.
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

/// How long each stays at least while there is another one to follow, in milliseconds.
const STAYS_MS: f64 = 215.0;
/// After how long it follows in any case: what is on the screen does not contradict itself for longer.
const LATEST_MS: f64 = 250.0;
/// How far apart their turns begin.
const APART_MS: f64 = 72.0;
/// How many times as long all of this takes in a crowd, where figures and lines come faster than anyone reads.
const SLOWER_IN_CROWD: f64 = 2.0;

/// What may change now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Due([bool; Topic::ALL.len()]);

impl Due {
    /// Everything: time stands still, or a person asked for something.
    pub(crate) const ALL: Self = Self([true; Topic::ALL.len()]);

    pub(crate) fn has(self, topic: Topic) -> bool {
        self.0[topic as usize]
    }

    pub(crate) fn is_none(self) -> bool {
        self == Self::default()
    }
}

/// When each of them changed last, in milliseconds since the page was opened; nothing as long as all are to follow at once.
#[derive(Debug, Default)]
pub(crate) struct Turns {
    last_ms: Option<[f64; Topic::ALL.len()]>,
    /// When the frame before this one was drawn.
    frame_ms: f64,
}

impl Turns {
    /// Everything follows at the next frame.
    pub(crate) fn hurry(&mut self) {
        self.last_ms = None;
    }

    /// Whose turn it is in a frame at `now_ms`, where there is a crowd of messages or not.
    pub(crate) fn at(&mut self, now_ms: f64, is_crowded: bool) -> Due {
        let slower = if is_crowded { SLOWER_IN_CROWD } else { 1.0 };
        let stays_ms = STAYS_MS * slower;
        // What would be late in the next frame follows in this one: that one may be as far off as the last one was.
        let frame_ms = now_ms - std::mem::replace(&mut self.frame_ms, now_ms);
        let latest_ms = LATEST_MS * slower - frame_ms.clamp(0.0, stays_ms);
        let due = self.last_ms.map_or(Due::ALL, |last_ms| {
            let ages = last_ms.map(|last| now_ms - last);
            let oldest = ages.iter().copied().fold(f64::MIN, f64::max);
            Due(ages.map(|age| !(0.0..=latest_ms).contains(&age) || (age >= stays_ms && age >= oldest)))
        });
        // Those that follow together take turns from now on.
        let mut turn_ms = now_ms;
        for (last, is_due) in self.last_ms.get_or_insert_default().iter_mut().zip(due.0) {
            if is_due {
                *last = turn_ms;
                turn_ms -= APART_MS * slower;
            }
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The moments at which each has its turn, in a second of frames that are so far apart.
    fn second(frame_ms: f64, is_crowded: bool) -> [Vec<f64>; 3] {
        let mut turns = Turns::default();
        let mut all = [const { Vec::new() }; 3];
        let mut now_ms = 1_000.0;
        while now_ms < 2_000.0 {
            let due = turns.at(now_ms, is_crowded);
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
    fn each_follows_in_time_and_no_two_in_one_frame() {
        let all = second(16.7, false);
        for moments in &all {
            assert!(moments.len() >= 4, "{moments:?}");
            let gaps = moments.windows(2).map(|two| two[1] - two[0]);
            assert!(gaps.clone().all(|gap| gap <= LATEST_MS), "{moments:?}");
            // After the first one of all.
            assert!(gaps.skip(1).all(|gap| gap >= STAYS_MS), "{moments:?}");
        }
        let mut later: Vec<f64> = all.into_iter().flatten().filter(|moment| *moment > 1_000.0).collect();
        later.sort_by(f64::total_cmp);
        assert!(later.windows(2).all(|two| two[1] > two[0]), "{later:?}");
    }

    #[test]
    fn in_a_crowd_each_follows_half_as_often() {
        let counts = |is_crowded| second(16.7, is_crowded).map(|moments| moments.len() - 1);
        let (usual, crowded) = (counts(false), counts(true));
        assert!(
            crowded.iter().zip(usual).all(|(crowded, usual)| (1..=usual / 2).contains(crowded)),
            "{crowded:?} {usual:?}"
        );
    }

    #[test]
    fn after_a_long_frame_they_take_turns_again() {
        let mut turns = Turns::default();
        turns.at(1_000.0, false);
        assert_eq!(turns.at(1_400.0, false), Due::ALL);
        for frame in 1..60 {
            let due = turns.at(1_400.0 + f64::from(frame) * 16.7, false);
            assert!(due.0.iter().filter(|is_due| **is_due).count() <= 1, "{due:?} in frame {frame}");
        }
    }

    #[test]
    fn slow_frames_keep_nothing_waiting() {
        for moments in second(120.0, false) {
            assert!(moments.windows(2).all(|two| two[1] - two[0] <= LATEST_MS), "{moments:?}");
        }
    }

    #[test]
    fn what_a_person_asked_for_is_seen_at_once() {
        let mut turns = Turns::default();
        assert_eq!(turns.at(1_000.0, false), Due::ALL);
        assert!(turns.at(1_016.0, false).is_none());
        turns.hurry();
        assert_eq!(turns.at(1_032.0, false), Due::ALL);
        assert_eq!(turns.at(10.0, false), Due::ALL, "a clock that was set back keeps nothing waiting");
    }
}
