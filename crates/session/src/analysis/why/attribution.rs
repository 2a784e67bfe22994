//! What the reruns have shown about a problem, and how an explanation says it.

use std::collections::BTreeSet;

use replicarium_engine::sim::EventId;
use serde::Serialize;

use super::omissions::{Cause, SearchEnd};
use crate::analysis::Progress;

/// The maximum number of faults to list if the search could not determine which of them are needed.
const UNCONFIRMED_LIMIT: usize = 8;

/// What repeating a run with some of its commands left out has shown. Each cause is a step of the explanation.
///
/// If the search is complete, the `necessary` and the `contributing` faults produce the trouble without any other fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Causes {
    /// The faults without which the trouble does not happen.
    pub necessary: Vec<EventId>,
    /// Faults that cause it together with the necessary ones, but that other faults of the run can replace.
    pub contributing: Vec<EventId>,
    /// The other commands without which it does not happen, such as a deletion or a promotion. This leaves out the
    /// requests that the explanation is about, such as the write that was lost.
    pub actions: Vec<EventId>,
    /// How many faults occurred until then.
    pub faults: usize,
    /// The number of faults that are known to be needed or not needed.
    pub tested: usize,
    /// False if the search stopped at its limit.
    pub is_complete: bool,
    /// The result in a few sentences.
    pub sentence: String,
}

/// The commands of a run, by their role in a problem. By default nothing is known.
#[derive(Clone, Debug, Default)]
pub(super) struct Attribution {
    pub causes: Vec<Cause>,
    /// The faults that are not needed to produce it.
    pub irrelevant: BTreeSet<EventId>,
    /// None before the search.
    pub progress: Option<Progress>,
    pub end: SearchEnd,
    pub skips_later_commands: bool,
}

impl Attribution {
    fn faults(&self) -> impl Iterator<Item = &Cause> {
        self.causes.iter().filter(|cause| cause.command.command.is_fault())
    }

    /// The faults that the explanation lists.
    pub(super) fn listed_faults(&self) -> Vec<EventId> {
        let is_listed = self.end == SearchEnd::Complete || self.faults().count() <= UNCONFIRMED_LIMIT;
        self.faults().filter(|fault| is_listed || fault.is_necessary).map(|fault| fault.event).collect()
    }

    pub(super) fn replaceable_faults(&self) -> Vec<EventId> {
        let replaceable = self.faults().filter(|fault| self.end == SearchEnd::Complete && !fault.is_necessary);
        replaceable.map(|fault| fault.event).collect()
    }

    pub(super) fn necessary_actions(&self) -> impl Iterator<Item = EventId> {
        self.causes.iter().filter(|cause| !cause.command.command.is_fault()).map(|action| action.event)
    }

    /// `noun` is what the trouble is called, and `actions` are those that the explanation lists as causes.
    pub(super) fn causes(&self, noun: &str, actions: Vec<EventId>) -> Option<Causes> {
        let Progress { done: tested, total: faults } = self.progress?;
        let mut sentence = match self.end {
            SearchEnd::Complete => self.conclusion(noun, faults),
            SearchEnd::AtLimit => format!(
                "The search for causes reached its limit after testing {tested} of {faults} faults. {}",
                self.open_question(noun)
            ),
            SearchEnd::NotReproduced => {
                format!("Repeating the run did not reproduce the {noun}, so no cause is established.")
            }
        };
        if self.skips_later_commands {
            sentence.push_str(" This run is long, so its later commands were not examined.");
        }
        Some(Causes {
            necessary: self.faults().filter(|fault| fault.is_necessary).map(|fault| fault.event).collect(),
            contributing: self.replaceable_faults(),
            actions,
            faults,
            tested,
            is_complete: self.end == SearchEnd::Complete,
            sentence,
        })
    }

    fn open_question(&self, noun: &str) -> String {
        if (1..=UNCONFIRMED_LIMIT).contains(&self.faults().count()) {
            format!(
                "The faults in this list are enough to cause the {noun}. Some may not be needed, or others may do the same."
            )
        } else {
            "This list may omit a cause or include a fault that made no difference.".to_owned()
        }
    }

    fn conclusion(&self, noun: &str, faults: usize) -> String {
        let needed = match (self.faults().count(), self.replaceable_faults().len()) {
            (0, _) if faults == 0 => return format!("No fault occurred before the {noun}."),
            (0, _) => return format!("A rerun without any fault also has the {noun}."),
            (1, 0) => format!("The {noun} does not happen when the run is repeated without the fault in this list."),
            (2, 0) => format!("The {noun} needs both faults in this list."),
            (count, 0) => format!("The {noun} needs all {count} faults in this list."),
            (1, _) => {
                return format!(
                    "The fault in this list is enough to cause the {noun}. Other faults in this run would cause it too."
                );
            }
            _ => {
                return format!(
                    "Together, the faults in this list cause the {noun}. Other faults in this run could replace some of them."
                );
            }
        };
        match self.irrelevant.len() {
            0 => needed,
            1 => format!("{needed} It still happens without the run's one other fault."),
            count => format!("{needed} It still happens without the run's {count} other faults."),
        }
    }
}
