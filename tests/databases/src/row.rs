//! The rows of `replicarium database` on real servers: which are run, and how they ended.

use std::collections::BTreeMap;
use std::{fmt, fs};

use anyhow::{Context as _, Result};
use serde::Deserialize;

use crate::case::Settings;
use crate::system::System;

pub(crate) const RECORDED: &str =
    "# Recorded from real servers by `REPLICARIUM_BLESS=1 cargo xtask test databases`. Do not edit.";

/// A configuration, and the failures that it is put through.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Setup {
    /// The settings that differ from the defaults, as `replicarium database --set` takes them.
    #[serde(default)]
    pub settings: Settings,
    /// The names of the rows.
    pub failures: Vec<String>,
}

impl Setup {
    /// Reads a system's part of `rows/setups.toml`, by name.
    ///
    /// # Errors
    /// If the file can't be read or is invalid.
    pub fn load(system: System) -> Result<BTreeMap<String, Self>> {
        let path = system.file_in("rows").with_file_name("setups.toml");
        let load =
            || -> Result<BTreeMap<String, BTreeMap<String, Self>>> { Ok(toml::from_str(&fs::read_to_string(&path)?)?) };
        Ok(load().with_context(|| path.display().to_string())?.remove(system.name()).unwrap_or_default())
    }

    /// The ways in which a failure is run. `quick` restarts the servers at once.
    #[must_use]
    pub fn courses(failure: &str) -> Vec<String> {
        let quick = matches!(failure, "process-crash" | "power-cut").then(|| format!("{failure}/quick"));
        [failure.to_owned()].into_iter().chain(quick).collect()
    }
}

/// Which acknowledged writes the primary lacks in the end. A greater value is worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub enum Lost {
    /// It has them all.
    Nothing,
    /// It lacks some of those around the failure.
    Latest,
    /// It lacks even the one from before.
    Everything,
}

/// What it took for writes to succeed again. A greater value is worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub enum Writes {
    /// Nothing, or only time.
    Resume,
    /// An operator's promotion.
    AfterPromotion,
    /// A healed network, a restart or an empty machine.
    AfterRepair,
    /// None of these helped.
    Never,
}

/// How one course of a failure ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RowOutcome {
    /// The loss.
    pub lost: Lost,
    /// The outage.
    pub writes: Writes,
}

impl fmt::Display for RowOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ lost = \"{:?}\", writes = \"{:?}\" }}", self.lost, self.writes)
    }
}

/// The recorded rows of one system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rows {
    /// The name and version of each server program.
    pub versions: Vec<String>,
    /// The outcomes, by [`Self::key`].
    pub rows: BTreeMap<String, RowOutcome>,
}

impl Rows {
    /// It holds the settings, so an edit to a setup leaves it without an outcome.
    #[must_use]
    pub fn key(setup: &Setup, course: &str) -> String {
        let settings = setup.settings.iter().map(|(name, value)| format!(", {name}={value}"));
        [course.to_owned()].into_iter().chain(settings).collect()
    }

    /// Reads a system's file in `rows/`. It is empty if there is none yet.
    ///
    /// # Errors
    /// If the file is invalid.
    pub fn load(system: System) -> Result<Self> {
        let path = system.file_in("rows");
        let text = fs::read_to_string(&path);
        text.map_or_else(|_| Ok(Self::default()), |text| toml::from_str(&text))
            .with_context(|| path.display().to_string())
    }

    /// Replaces that file.
    ///
    /// # Errors
    /// If the file can't be written.
    pub fn save(&self, system: System) -> Result<()> {
        let rows: Vec<String> = self.rows.iter().map(|(key, outcome)| format!("{key:?} = {outcome}\n")).collect();
        let path = system.file_in("rows");
        let text = format!("{RECORDED}\nversions = {:?}\n\n[rows]\n{}", self.versions, rows.concat());
        fs::write(&path, text).with_context(|| format!("{} can't be written", path.display()))
    }
}
