//! Compares two runs side by side on one clock, with the same seed, faults and operations. It finds their first
//! difference and compares their outcomes.
//!
//! Each link, disk and workload has its own random stream. Two designs therefore get the same faults and latencies, and
//! any difference comes from the designs.

mod contender;
mod first;
mod happening;
mod identity;
mod latency;
mod measure;
mod outcome;
mod setup;
mod situation;
mod table;
mod timeline;

#[cfg(test)]
mod tests;

pub use contender::{Contender, Side};
pub use first::{FirstDifference, Parting};
pub use happening::{Happening, Landmark, TOLD_LIMIT};
pub use measure::{Favours, Judgement, Measure};
use replicarium_engine::sim::Span;
pub use setup::{Contrast, Setup, Shared};
pub use situation::{Mood, Situation};
pub use table::OutcomeRow;

use self::first::FirstSearch;
use self::identity::Names;
use self::outcome::RunOutcome;
use self::timeline::{Signatures, Timeline, Timelines};
use crate::analysis::Progress;
use crate::session::{RunIsFull, Session};

/// The virtual time per step.
const SLICE: Span = Span::from_millis(20);

/// Two runs, compared from when the learner enters to a common end.
#[derive(Clone, Debug)]
pub struct Comparison {
    worlds: [Contender; 2],
    setup: Setup,
    length: Span,
    /// The time that both runs have reached.
    reached: Span,
    /// The run that reached a size limit, if one did.
    full: Option<(Side, RunIsFull)>,
    names: Names,
    signatures: Signatures,
    first: FirstSearch,
    timelines: Timelines,
    /// The final outcomes; none until the comparison has finished.
    end: Option<[RunOutcome; 2]>,
    ends: Option<[Situation; 2]>,
}

impl Comparison {
    /// Starts to compare two runs over `length`, counted from when the learner enters.
    #[must_use]
    pub fn new(a: Contender, b: Contender, length: Span) -> Self {
        let worlds = [a, b];
        let mut comparison = Self {
            setup: Setup::from_worlds(&worlds),
            first: FirstSearch::new(&worlds),
            timelines: Timelines { of: [Timeline::new(worlds[0].session()), Timeline::new(worlds[1].session())] },
            worlds,
            length,
            reached: Span::ZERO,
            full: None,
            names: Names::default(),
            signatures: Signatures::default(),
            end: None,
            ends: None,
        };
        comparison.read_new_events();
        comparison
    }

    /// The default length of a comparison: the longest of both scenarios' durations and both runs' recorded lengths.
    #[must_use]
    pub fn usual_length(a: &Session, b: &Session) -> Span {
        let of = |session: &Session| session.scenario().until.max(session.end().since(session.start()));
        of(a).max(of(b))
    }

    /// Advances both runs by one step; none once the comparison has finished.
    pub fn step(&mut self) -> Option<Progress> {
        if self.end.is_some() {
            return None;
        }
        // Computing the outcomes takes a step of its own.
        if self.full.is_some() || self.reached >= self.length {
            self.finish();
            return None;
        }
        let until = (self.reached + SLICE).min(self.length);
        for world in &mut self.worlds {
            world.advance(until);
        }
        self.check_room();
        self.reached = if self.full.is_some() { self.earliest_clock() } else { until };
        self.read_new_events();
        Some(self.progress())
    }

    /// The progress, in milliseconds of virtual time.
    #[must_use]
    pub fn progress(&self) -> Progress {
        let milliseconds = |span: Span| usize::try_from(span.as_micros() / 1_000).unwrap_or(usize::MAX);
        Progress { done: milliseconds(self.reached), total: milliseconds(self.length) }
    }

    /// Whether the comparison has finished.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.end.is_some()
    }

    /// Finishes the comparison at the time reached so far.
    pub fn finish(&mut self) {
        if self.end.is_some() {
            return;
        }
        self.length = self.reached;
        let reached = self.reached;
        self.seek(reached);
        self.end = Some(self.outcomes());
        self.ends = Some(self.situations());
    }

    /// The run that ended the comparison early by reaching a size limit, if one did.
    #[must_use]
    pub fn full(&self) -> Option<(Side, RunIsFull)> {
        self.full
    }

    /// The common end, on the visible clock.
    #[must_use]
    pub fn length(&self) -> Span {
        self.length
    }

    /// The furthest time that both runs have reached.
    #[must_use]
    pub fn reached(&self) -> Span {
        self.reached
    }

    /// The current time of both runs.
    #[must_use]
    pub fn now(&self) -> Span {
        self.earliest_clock()
    }

    /// Seeks both runs to a time between the start and the time reached.
    pub fn seek(&mut self, to: Span) {
        for side in Side::BOTH {
            self.seek_one(side, to);
        }
    }

    /// Seeks one run. The caller must then seek the other to the same time.
    pub fn seek_one(&mut self, side: Side, to: Span) {
        let [a, b] = &mut self.worlds;
        let world = if side == Side::A { a } else { b };
        world.seek(to.min(self.reached));
    }

    /// One of the two runs.
    #[must_use]
    pub fn world(&self, side: Side) -> &Contender {
        match side {
            Side::A => &self.worlds[0],
            Side::B => &self.worlds[1],
        }
    }

    /// What the runs' inputs have in common, and how they differ.
    #[must_use]
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// The first difference between the runs' events, if there is one so far.
    #[must_use]
    pub fn first_difference(&self) -> Option<&FirstDifference> {
        self.first.found()
    }

    /// A run's notable events, in chronological order.
    #[must_use]
    pub fn told(&self, side: Side) -> &[Happening] {
        &self.timelines.side(side).events
    }

    /// Whether a run has more notable events than [`TOLD_LIMIT`].
    #[must_use]
    pub fn is_cut(&self, side: Side) -> bool {
        self.timelines.side(side).is_cut
    }

    /// A run's epochs, each with its start time.
    #[must_use]
    pub fn epochs(&self, side: Side) -> &[(Span, u64)] {
        &self.timelines.side(side).epochs
    }

    /// The counterpart of an event in the other run: the same occurrence of the same event, at any time.
    #[must_use]
    pub fn like(&self, side: Side, happening: &Happening) -> Option<&Happening> {
        self.told(side.other()).get(self.place_of_like(side, happening)?)
    }

    /// The index of an event's counterpart among the other run's notable events.
    #[must_use]
    pub fn place_of_like(&self, side: Side, happening: &Happening) -> Option<usize> {
        self.timelines.side(side.other()).counterpart(happening)
    }

    /// Whether the event has no counterpart in the other run within a millisecond.
    #[must_use]
    pub fn is_difference(&self, side: Side, happening: &Happening) -> bool {
        !self.timelines.is_shared(side, happening)
    }

    /// The next time after `after` at which the notable events differ or the runs first diverge.
    #[must_use]
    pub fn next_difference(&self, after: Span) -> Option<Span> {
        let times = Side::BOTH.into_iter().filter_map(|side| {
            let events = self.told(side);
            let from = events.partition_point(|happening| happening.at <= after);
            events
                .get(from..)?
                .iter()
                .find(|happening| self.is_difference(side, happening))
                .map(|happening| happening.at)
        });
        let first = self.first_difference().map(|first| first.at).filter(|at| *at > after);
        times.chain(first).min()
    }

    /// The last time before `before` at which the notable events differ or the runs first diverge.
    #[must_use]
    pub fn previous_difference(&self, before: Span) -> Option<Span> {
        let times = Side::BOTH.into_iter().filter_map(|side| {
            let events = self.told(side);
            let until = events.partition_point(|happening| happening.at < before);
            events
                .get(..until)?
                .iter()
                .rfind(|happening| self.is_difference(side, happening))
                .map(|happening| happening.at)
        });
        let first = self.first_difference().map(|first| first.at).filter(|at| *at < before);
        times.chain(first).max()
    }

    /// A run's situation at the current time.
    #[must_use]
    pub fn situation(&self, side: Side) -> Situation {
        situation::situation(self.world(side).session())
    }

    /// A run's situation at the end; none until the comparison has finished.
    #[must_use]
    pub fn situation_at_end(&self, side: Side) -> Option<&Situation> {
        self.ends.as_ref().map(|[a, b]| match side {
            Side::A => a,
            Side::B => b,
        })
    }

    /// The outcomes of both runs at the current time.
    #[must_use]
    pub fn outcome_now(&self) -> Vec<OutcomeRow> {
        let [a, b] = self.outcomes();
        table::rows(&a, &b)
    }

    /// The outcomes of both runs at the end; empty until the comparison has finished.
    #[must_use]
    pub fn outcome_at_end(&self) -> Vec<OutcomeRow> {
        self.end.as_ref().map_or_else(Vec::new, |[a, b]| table::rows(a, b))
    }

    /// A summary of the outcomes, in a few sentences; empty until the comparison has finished.
    #[must_use]
    pub fn summary(&self) -> String {
        self.summary_with(None)
    }

    /// The summary, with the caller's own sentence about lost data if it has one.
    #[must_use]
    pub fn summary_with(&self, losses: Option<String>) -> String {
        let writes = self.timelines.of.each_ref().map(|timeline| &timeline.writes);
        self.end.as_ref().map_or_else(String::new, |[a, b]| table::summary(a, b, writes, losses))
    }

    fn outcomes(&self) -> [RunOutcome; 2] {
        Side::BOTH.map(|side| RunOutcome::new(self.world(side), self.timelines.side(side)))
    }

    fn situations(&self) -> [Situation; 2] {
        Side::BOTH.map(|side| self.situation(side))
    }

    fn earliest_clock(&self) -> Span {
        self.worlds[0].clock().min(self.worlds[1].clock())
    }

    fn check_room(&mut self) {
        for side in Side::BOTH {
            if self.full.is_none()
                && let Err(full) = self.world(side).session().check_room()
            {
                self.full = Some((side, full));
            }
        }
    }

    /// Reads the new events of both runs, up to the time that both have reached.
    fn read_new_events(&mut self) {
        if self.full.is_some() {
            // One run may be ahead, but only the common part is compared.
            let reached = self.reached;
            self.seek(reached);
        }
        self.first.read(&self.worlds, &mut self.names);
        let known = Side::BOTH.map(|side| self.told(side).len());
        let Self { worlds, timelines, names, signatures, .. } = self;
        for (world, timeline) in worlds.iter_mut().zip(&mut timelines.of) {
            timeline.read(world, names, signatures);
        }
        // The ledger may show a loss in one run before any event differs.
        for side in Side::BOTH {
            let events = &self.timelines.side(side).events;
            let is_own_loss =
                |one: &&Happening| one.landmark == Some(Landmark::Loss) && !self.timelines.is_shared(side, one);
            if let Some(loss) = events[known[side as usize]..].iter().find(is_own_loss) {
                self.first.on_loss(side, loss);
            }
        }
    }
}
