//! Which faults a problem is attributed to.

use std::collections::BTreeSet;

use replicarium_engine::sim::EventId;
use serde::Serialize;

/// The maximum number of faults to list if the search could not determine which of them are needed.
const UNCONFIRMED_LIMIT: usize = 8;

/// What repeating a run with fewer faults has shown.
///
/// If the search is complete, `necessary` and `contributing` together are a minimal set: they produce the trouble on
/// their own, and no longer do without any one of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Causes {
    /// The faults without which the trouble does not happen. Each is a step of the explanation.
    pub necessary: Vec<EventId>,
    /// Faults that cause it together with the necessary ones, but that other faults of the run can replace. Each is
    /// a step too. Empty if the necessary faults cause it on their own.
    pub contributing: Vec<EventId>,
    /// How many faults occurred until then.
    pub faults: usize,
    /// The number of faults that are known to be needed or not needed.
    pub tested: usize,
    /// False if the search stopped at its limit.
    pub is_complete: bool,
    /// The result in a few sentences.
    pub sentence: String,
}

/// How a search for causes ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum SearchEnd {
    Complete,
    #[default]
    AtLimit,
    /// The rerun with all faults did not show the trouble.
    NotReproduced,
}

/// The faults of a run, by their role in a problem.
#[derive(Clone, Debug, Default)]
pub(super) struct Attribution {
    /// The smallest set of faults that is known to produce it.
    pub sufficient: BTreeSet<EventId>,
    /// The faults in `sufficient` that other faults can replace.
    pub replaceable: BTreeSet<EventId>,
    /// The faults that are not needed to produce it.
    pub irrelevant: BTreeSet<EventId>,
    pub faults: usize,
    pub tested: usize,
    pub end: SearchEnd,
    /// Whether some of them are an operator's actions, such as a restore.
    pub has_operator: bool,
}

impl Attribution {
    /// The faults that the explanation lists.
    pub(super) fn listed(&self) -> BTreeSet<EventId> {
        let is_listed = self.end == SearchEnd::Complete || self.sufficient.len() <= UNCONFIRMED_LIMIT;
        if is_listed { self.sufficient.clone() } else { BTreeSet::new() }
    }

    /// `noun` is what the trouble is called.
    pub(super) fn causes(&self, noun: &str) -> Causes {
        let is_complete = self.end == SearchEnd::Complete;
        let confirmed = if is_complete { self.sufficient.clone() } else { BTreeSet::new() };
        let (contributing, necessary) = confirmed.into_iter().partition(|fault| self.replaceable.contains(fault));
        let sentence = match self.end {
            SearchEnd::Complete => self.conclusion(noun),
            SearchEnd::AtLimit => self.limit(noun),
            SearchEnd::NotReproduced => {
                format!("Repeating the run did not reproduce the {noun}, so no cause is established.")
            }
        };
        Causes { necessary, contributing, faults: self.faults, tested: self.tested, is_complete, sentence }
    }

    fn fault_noun(&self) -> &'static str {
        if self.has_operator { "disruption" } else { "fault" }
    }

    fn limit(&self, noun: &str) -> String {
        let fault = self.fault_noun();
        let Self { tested, faults, .. } = self;
        let open = if self.listed().is_empty() {
            format!("This list may omit a cause or include a {fault} that made no difference.")
        } else {
            format!(
                "The {fault}s in this list are enough to cause the {noun}. Some may not be needed, or others may do the same."
            )
        };
        format!("The search for causes reached its limit after testing {tested} of {faults} {fault}s. {open}")
    }

    fn conclusion(&self, noun: &str) -> String {
        let fault = self.fault_noun();
        let needed = match (self.sufficient.len(), self.replaceable.len()) {
            (0, _) => return self.without_faults(noun),
            (1, 0) => format!("The {noun} does not happen when the run is repeated without the {fault} in this list."),
            (2, 0) => {
                format!("The {noun} needs both {fault}s in this list.")
            }
            (count, 0) => format!("The {noun} needs all {count} {fault}s in this list."),
            (1, _) => {
                return format!(
                    "The {fault} in this list is enough to cause the {noun}. Other {fault}s in this run would cause it too."
                );
            }
            _ => {
                return format!(
                    "Together, the {fault}s in this list cause the {noun}. Other {fault}s in this run could replace some of them."
                );
            }
        };
        match self.irrelevant.len() {
            0 => needed,
            1 => format!("{needed} It still happens without the run's one other {fault}."),
            count => format!("{needed} It still happens without the run's {count} other {fault}s."),
        }
    }

    fn without_faults(&self, noun: &str) -> String {
        let fault = self.fault_noun();
        let evidence = if self.faults == 0 {
            "No fault occurred before".to_owned()
        } else {
            format!("A rerun without any {fault} also has")
        };
        format!("{evidence} the {noun}.")
    }
}
