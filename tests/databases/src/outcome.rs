//! What clients saw and what survived, without times or the results of elections.

use std::collections::{BTreeMap, BTreeSet};
use std::{fmt, fs};

use anyhow::{Context as _, Error, Result, bail};
use serde::Deserialize;

use crate::step::Node;
use crate::system::System;

/// What a client saw.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub enum Answer {
    /// The write succeeded.
    Acknowledged,
    /// The commit succeeded, with a warning that it may not have been replicated.
    Warned,
    /// The write succeeded, and `WAIT` or `WAITAOF` returned these numbers.
    Counted(Vec<u32>),
    /// The server is holding the commit back until a standby confirms it.
    Waiting,
    /// The server refused the write, because it is not a primary.
    ReadOnly,
    /// The server refused the write, because it has too few replicas.
    TooFewReplicas,
    /// The request timed out or lost its connection. A write may have been applied.
    Failed,
    /// A read returned these keys.
    Keys(BTreeSet<String>),
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Acknowledged => f.write_str("acknowledged"),
            Self::Warned => f.write_str("acknowledged with a warning"),
            Self::Counted(counts) => {
                f.write_str("acknowledged, count")?;
                counts.iter().try_for_each(|count| write!(f, " {count}"))
            }
            Self::Waiting => f.write_str("waiting"),
            Self::ReadOnly => f.write_str("refused: read-only"),
            Self::TooFewReplicas => f.write_str("refused: too few replicas"),
            Self::Failed => f.write_str("failed"),
            Self::Keys(keys) if keys.is_empty() => f.write_str("no keys"),
            Self::Keys(keys) => {
                f.write_str("keys")?;
                keys.iter().try_for_each(|key| write!(f, " {key}"))
            }
        }
    }
}

impl TryFrom<String> for Answer {
    type Error = Error;

    fn try_from(text: String) -> Result<Self> {
        if let Some(counts) = text.strip_prefix("acknowledged, count ") {
            return Ok(Self::Counted(counts.split(' ').map(str::parse).collect::<Result<_, _>>()?));
        }
        if let Some(keys) = text.strip_prefix("keys ") {
            return Ok(Self::Keys(keys.split(' ').map(str::to_owned).collect()));
        }
        let no_keys = Self::Keys(BTreeSet::new());
        let others = [
            Self::Acknowledged,
            Self::Warned,
            Self::Waiting,
            Self::ReadOnly,
            Self::TooFewReplicas,
            Self::Failed,
            no_keys,
        ];
        let Some(answer) = others.into_iter().find(|answer| answer.to_string() == text) else {
            bail!("`{text}` is not an answer")
        };
        Ok(answer)
    }
}

/// The result of one case.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Outcome {
    /// The checksum of the case that was run.
    pub checksum: String,
    /// The text of each recorded step, with its answer.
    pub answers: Vec<(String, Answer)>,
    /// The keys on each node that holds data and is running at the end, read locally.
    pub survivors: BTreeMap<Node, BTreeSet<String>>,
}

/// Formats the outcome as the body of a TOML table.
impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "checksum = \"{}\"\nanswers = [", self.checksum)?;
        for (step, answer) in &self.answers {
            writeln!(f, "  [{step:?}, \"{answer}\"],")?;
        }
        let survivors = self.survivors.iter().map(|(node, keys)| format!("{node} = {:?}", Vec::from_iter(keys)));
        writeln!(f, "]\nsurvivors = {{ {} }}", survivors.collect::<Vec<_>>().join(", "))
    }
}

/// The outcomes of one system on real servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recording {
    /// The name and version of each server program.
    pub versions: Vec<String>,
    /// The outcomes, by the name of the case.
    #[serde(default)]
    pub outcomes: BTreeMap<String, Outcome>,
}

impl Recording {
    /// Reads a system's file in `outcomes/`.
    ///
    /// # Errors
    /// If the file can't be read or is invalid.
    pub fn load(system: System) -> Result<Self> {
        let path = system.file_in("outcomes");
        let load = || -> Result<Self> { Ok(toml::from_str(&fs::read_to_string(&path)?)?) };
        load().with_context(|| path.display().to_string())
    }

    /// Replaces that file.
    ///
    /// # Errors
    /// If the file can't be written.
    pub fn save(&self, system: System) -> Result<()> {
        let path = system.file_in("outcomes");
        fs::write(&path, self.to_string()).with_context(|| format!("{} can't be written", path.display()))
    }
}

impl fmt::Display for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "# Recorded from real servers by `REPLICARIUM_BLESS=1 cargo xtask test databases`. Do not edit.")?;
        writeln!(f, "versions = {:?}", self.versions)?;
        self.outcomes.iter().try_for_each(|(name, outcome)| write!(f, "\n[outcomes.{name}]\n{outcome}"))
    }
}
