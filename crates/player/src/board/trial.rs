//! Faults that were only tried, in a copy of the world.

use std::rc::Rc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

use super::row::Row;

/// Files are given by name. One that is in none of the lists has no verdict yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Trial {
    pub(crate) killed: Vec<ServerId>,
    /// The servers with another fault, and the words below their names.
    pub(crate) disturbed: Vec<(ServerId, &'static str)>,
    /// No server has their latest version afterwards.
    pub(crate) lost: Vec<String>,
    /// They still have copies, but an acknowledged write is gone.
    pub(crate) outdated: Vec<String>,
    pub(crate) surviving: Vec<String>,
    pub(crate) stoppage: Option<Stoppage>,
}

/// A service that is still down or overloaded once a failover has had its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Stoppage {
    pub(crate) service: String,
    pub(crate) is_overload: bool,
}

impl Trial {
    /// The words below the name of a server that the trial strikes.
    pub(crate) fn fault_of(&self, server: ServerId) -> Option<&'static str> {
        let disturbed = || self.disturbed.iter().find(|(other, _)| *other == server).map(|(_, words)| *words);
        self.killed.contains(&server).then_some("if killed").or_else(disturbed)
    }
}

/// The trials that the table shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShownTrials {
    pub(crate) passed: Vec<Trial>,
    /// The one whose servers are dimmed.
    pub(crate) current: Option<Trial>,
    /// The steps of an attack so far, or how far its search has come.
    pub(crate) attack: Vec<String>,
}

/// One command of an attack, and the copies after it.
#[derive(Clone, Debug)]
pub(crate) struct AttackStep {
    pub(crate) label: String,
    /// If it is a write that its client never saw succeed, the servers that have it in the end.
    pub(crate) unacknowledged_on: Option<Vec<ServerId>>,
    pub(crate) rows: Vec<Rc<Row>>,
    pub(crate) trial: Trial,
}

/// The last acknowledged write that an attack takes from a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Loss {
    pub(crate) file: String,
    /// The beginning of its contents, if they are a text.
    pub(crate) text: Option<String>,
    pub(crate) is_whole_file: bool,
    pub(crate) is_in_backup: bool,
}

/// A change with which the cluster has survived an attack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fix {
    /// It completes a sentence, as in "keep 3 copies of draft.txt".
    pub(crate) description: String,
    pub(crate) commands: Vec<Command>,
    /// A sentence about its price.
    pub(crate) cost: String,
}
