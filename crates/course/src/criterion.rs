//! Criteria: what of an attempt is graded, under one seed or under many.

use replicarium_engine::sim::Span;
use replicarium_scenario::{Expectation, Override, TimedCommand};
use replicarium_session::analysis::Harm;

/// Something that is graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Criterion {
    /// Its short name.
    pub id: String,
    /// What it asks for.
    pub title: String,
    /// What it gives.
    pub points: u32,
    /// Whether it holds when nothing is done, so that it counts only together with the others.
    pub already: bool,
    /// The seeds under which it has to hold; none for that of the attempt alone.
    pub seeds: Option<Seeds>,
    /// What is set beside what the learner sets.
    pub overrides: Vec<Override>,
    /// What is done beside what the learner does.
    pub commands: Vec<TimedCommand>,
    /// What has to be so.
    pub expectations: Vec<Expectation>,
    /// Whether no invariant may be broken.
    pub invariants: bool,
    /// What no faults may do.
    pub audit: Option<Audited>,
    /// What is said where it is missed; may be empty.
    pub because: String,
}

/// A range of seeds, both ends among them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    /// The first.
    pub from: u64,
    /// The last.
    pub to: u64,
}

/// What an audit may not find.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Audited {
    /// When it is made, counted from when the learner enters.
    pub at: Span,
    /// Whether pairs of faults are tried too.
    pub pairs: bool,
    /// The harms that no fault may do.
    pub harms: Vec<Harm>,
    /// Whether what a client suffers by the cut of its own link counts, too. No cluster can help that.
    pub own_links: bool,
}

/// The words of the format for what is to be kept, and the harm that would take it.
pub(super) const KEPT: [(&str, Harm); 4] = [
    ("data", Harm::LosesData),
    ("reads", Harm::StopsReads),
    ("writes", Harm::StopsWrites),
    ("services", Harm::StopsService),
];
