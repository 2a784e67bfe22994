//! The one search for a remedy: which changes are candidates, in which order they are tested, and which one is chosen.
//!
//! A candidate becomes a [`Fix`], which lists everything that differs afterwards. The same value is tested, put into words
//! and applied.
//!
//! *Why*, the search and the database answer differ only in how they test a candidate. Each repeats what showed the
//! trouble, and reports a [`Verdict`].
//!
//! Almost any change shifts the timing a little, so a fault may miss the write by luck. When *why* and the search can't
//! rule that out, they try only the changes that the protocol or the database recommends. *Why* does so if the problem
//! doesn't come back under another seed, because passing under other seeds would then prove nothing. The search does so
//! if finding the failure took more than one fault, or if `--schedules` is too low to try every single fault again.

mod ack_level;
mod candidates;
mod change;
mod copies;
mod defaults;
mod design;
mod fix;
mod offers;
mod order;
pub(super) mod policy;
mod requirements;
mod running;
mod running_test;
mod setting;
mod system;

use replicarium_systems::{Configuration, Safeguard};

pub(super) use self::candidates::{helpful, with_one_more_server};
pub use self::change::{BackupChange, RemedyChange, ServiceChange, SiteChange};
pub(super) use self::copies::FileCopies;
pub(super) use self::design::Design;
pub use self::fix::Fix;
pub use self::offers::SettingValue;
pub(super) use self::requirements::{Requirements, serving};
pub(super) use self::running::{Goal, RunningCluster};
pub(super) use self::running_test::RunningTest;
use super::Progress;

/// How a candidate did in its test.
pub(super) enum Verdict<R> {
    Fails,
    /// It helps, but is chosen only if nothing works.
    Helps(R),
    Works(R),
}

/// The candidates that are left, and the best so far.
#[derive(Clone, Debug)]
pub(super) struct Selection<R> {
    /// The next one is last.
    waiting: Vec<Vec<RemedyChange>>,
    total: usize,
    pub tested: usize,
    /// Whether a candidate that works is tested again without each of its changes, the most costly first.
    minimizes: bool,
    pub best: Option<R>,
    /// The first candidate that only helps.
    pub fallback: Option<R>,
}

fn is_speculative(changes: &[RemedyChange]) -> bool {
    changes.iter().any(RemedyChange::is_speculative)
}

/// Added replicas and the settings that wait for them can be left out only together. Empty if none are added.
fn without_replicas(changes: &[RemedyChange]) -> Vec<RemedyChange> {
    let has = |change: &RemedyChange, is: fn(Safeguard) -> bool| change.safeguard().is_some_and(is);
    let adds_replicas = changes.iter().any(|change| has(change, Safeguard::adds_copies));
    changes.iter().filter(|change| adds_replicas && !has(change, Safeguard::needs_replicas)).cloned().collect()
}

impl<R> Selection<R> {
    /// Chooses the first of these sets of changes that works.
    pub(super) fn new(mut sets: Vec<Vec<RemedyChange>>) -> Self {
        sets.reverse();
        Self { total: sets.len(), tested: 0, waiting: sets, minimizes: false, best: None, fallback: None }
    }

    /// A test of a database takes long, so it begins with all safeguards at once. Its other settings follow.
    pub(super) fn for_database(configuration: &Configuration) -> Self {
        let safeguards = configuration.safeguards().into_iter().map(RemedyChange::System).collect();
        let others = configuration.alternatives().into_iter().filter(|one| !one.weakens() && !one.adds_copies());
        let sets = [safeguards].into_iter().chain(others.map(|one| vec![RemedyChange::System(one)]));
        Self { minimizes: true, ..Self::new(sets.collect()) }
    }

    /// The candidate to test; none once the search has ended.
    pub(super) fn current(&self) -> Option<&[RemedyChange]> {
        if self.best.is_some() && !self.minimizes {
            return None;
        }
        self.waiting.last().map(Vec::as_slice)
    }

    /// Ends the test of the current candidate.
    pub(super) fn conclude(&mut self, verdict: Verdict<R>) {
        let Some(changes) = self.waiting.pop() else { return };
        self.tested += 1;
        match verdict {
            Verdict::Fails => {}
            Verdict::Helps(remedy) => {
                self.fallback.get_or_insert(remedy);
                // A recommended change removes the cause, while any other may only narrow the window for it.
                self.waiting.retain(|other| is_speculative(&changes) || !is_speculative(other));
            }
            Verdict::Works(remedy) => {
                if self.minimizes {
                    let untested =
                        if self.best.is_some() { self.waiting.len().saturating_sub(1) } else { changes.len() };
                    let without_one = (0..untested).map(|index| [&changes[..index], &changes[index + 1..]].concat());
                    self.waiting = [without_replicas(&changes)].into_iter().chain(without_one).collect();
                }
                self.best = Some(remedy);
            }
        }
    }

    /// Puts the current candidate behind all the recommended ones.
    pub(super) fn postpone(&mut self) {
        let Some(changes) = self.waiting.pop() else { return };
        let speculative = self.waiting.iter().take_while(|other| is_speculative(other)).count();
        self.waiting.insert(speculative, changes);
    }

    /// Drops the changes that the protocol doesn't recommend. They may only shift the timing, and no test can rule that out.
    pub(super) fn drop_speculative(&mut self) {
        self.waiting.retain(|changes| !is_speculative(changes));
    }

    /// Leaves out the changes that give a file its own group of fewer than so many servers.
    pub(super) fn drop_copies_below(&mut self, servers: usize) {
        let is_partial = |change: &RemedyChange| matches!(change, RemedyChange::Copies { copies, .. } if usize::from(*copies) < servers);
        self.waiting.retain(|changes| !changes.iter().any(is_partial));
    }

    pub(super) fn progress(&self) -> Progress {
        Progress { done: self.total.saturating_sub(self.waiting.len()), total: self.total }
    }
}
