//! Faults that were only tried, in a copy of the world.

use std::fmt;
use std::rc::Rc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

use crate::grid::row::FileRow;

/// Files are given by name. One that is in none of the lists has no verdict yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trial {
    pub killed: Vec<ServerId>,
    /// The servers with another fault, and the words below their names.
    pub disturbed: Vec<(ServerId, &'static str)>,
    /// No server has their latest version afterwards.
    pub lost: Vec<String>,
    /// Those of `lost` and `outdated` whose latest version the backup has.
    pub restorable: Vec<String>,
    /// They still have copies, but an acknowledged write is gone.
    pub outdated: Vec<String>,
    pub surviving: Vec<String>,
    pub stoppage: Option<Stoppage>,
}

/// A service that is still down or overloaded once a failover has had its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stoppage {
    pub service: String,
    pub is_overload: bool,
}

impl Trial {
    /// The words below the name of a server that the trial strikes.
    pub fn fault_of(&self, server: ServerId) -> Option<&'static str> {
        if self.killed.contains(&server) {
            return Some("if killed");
        }
        self.disturbed.iter().find(|(other, _)| *other == server).map(|(_, words)| *words)
    }
}

/// The trials that the table shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShownTrials {
    pub passed: Vec<Trial>,
    /// The one whose servers are dimmed.
    pub current: Option<Trial>,
    /// The steps of an attack so far, or how far its search has come.
    pub attack: Vec<String>,
}

/// The words for one command of an attack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepLabel {
    /// An imperative, as in "stop S1".
    pub action: String,
    /// A predicate of its object, as in "keeps its disk".
    pub effect: Option<&'static str>,
}

impl fmt::Display for StepLabel {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.action)?;
        self.effect.map_or(Ok(()), |effect| write!(formatter, ", which {effect}"))
    }
}

/// One command of an attack, and the copies after it.
#[derive(Clone, Debug)]
pub struct AttackStep {
    pub label: StepLabel,
    /// If it is a write that its client never saw succeed, the servers that have it in the end.
    pub unacknowledged_on: Option<Vec<ServerId>>,
    pub rows: Vec<Rc<FileRow>>,
    pub trial: Trial,
}

/// The last acknowledged write that an attack takes from a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    pub file: String,
    /// The beginning of its contents, if they are a text.
    pub text: Option<String>,
    pub is_whole_file: bool,
    pub is_in_backup: bool,
}

/// A change with which the cluster has survived an attack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// It completes a sentence, as in "keep 3 copies of draft.txt".
    pub description: String,
    pub commands: Vec<Command>,
    /// The sentences about its price.
    pub cost: String,
}

impl Fix {
    /// The wordings of its advice. The search's report has both the change and its price.
    pub fn wordings(&self) -> Vec<String> {
        let Self { description, cost, .. } = self;
        let wordings = [
            format!("A tested fix: {description}. {cost}"),
            format!("A tested fix: {description}."),
            format!("Fix: {description}."),
            "Details has a tested fix.".to_owned(),
        ];
        wordings.map(|text| text.trim().to_owned()).into()
    }
}
