//! Real clusters that are asked with the product's command, and then put through a failure.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use replicarium_systems::{Reading, read_files};
use serde::Deserialize;

use crate::case::Settings;
use crate::row::RowOutcome;
use crate::system::System;

/// A cluster, what is done to it before it is asked, and what its status must then show.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// The settings that it starts with.
    #[serde(default)]
    pub settings: Settings,
    /// Whether its last server is stopped.
    #[serde(default)]
    pub is_degraded: bool,
    /// A statement for each replica.
    pub on_replicas: Option<String>,
    /// The settings of a remedy, whose steps are carried out as printed.
    #[serde(default)]
    pub remedy: Settings,
    /// The values that must be observed.
    pub observed: Settings,
    /// Words from the one difference that must be reported, if any.
    pub difference: Option<String>,
    /// The row that is run in the end.
    pub failure: String,
}

/// What the command printed, and how the failure ended.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Status {
    /// The outcome of the failure.
    pub outcome: RowOutcome,
    /// The output before the remedy. Empty without one.
    pub before: String,
    /// The output just before the failure.
    pub output: String,
}

impl Asked {
    /// Reads a system's part of `asked/setups.toml`, by name.
    ///
    /// # Errors
    /// If the file can't be read or is invalid.
    pub fn load(system: System) -> Result<BTreeMap<String, Self>> {
        let path = system.file_in("asked").with_file_name("setups.toml");
        let load =
            || -> Result<BTreeMap<String, BTreeMap<String, Self>>> { Ok(toml::from_str(&fs::read_to_string(&path)?)?) };
        Ok(load().with_context(|| path.display().to_string())?.remove(system.name()).unwrap_or_default())
    }

    /// Reads the command's output.
    ///
    /// # Errors
    /// Unless it is read whole, and shows what it must.
    pub fn check(&self, system: System, output: &str) -> Result<Reading> {
        let reading = read_files(&[("", output)], None)?;
        let is_whole = reading.gaps.is_empty() && reading.observed_version.is_some();
        ensure!(is_whole && reading.configuration.system() == system.model(), "{reading:?}");
        let shows_lag = !matches!(system, System::Mysql | System::Mariadb);
        ensure!(reading.unknown_lag.is_none() == shows_lag, "the lag is unknown for {:?}", reading.unknown_lag);
        for (name, value) in &self.observed {
            let found = reading.configuration.text(name);
            let origin = reading.origin(name).name();
            ensure!(found == value && origin == "observed", "{name} is {found} ({origin}), not {value}");
        }
        let is_expected = match (&reading.differences[..], &self.difference) {
            ([found], Some(words)) => found.contains(words),
            (found, expected) => found.is_empty() && expected.is_none(),
        };
        ensure!(is_expected, "the differences are {:?}", reading.differences);
        Ok(reading)
    }
}

impl Status {
    fn path(system: System, name: &str) -> PathBuf {
        system.file_in("asked").with_file_name(format!("{}-{name}.toml", system.name()))
    }

    /// Reads a recording.
    ///
    /// # Errors
    /// If there is none.
    pub fn load(system: System, name: &str) -> Result<Self> {
        let path = Self::path(system, name);
        let load = || -> Result<Self> { Ok(toml::from_str(&fs::read_to_string(&path)?)?) };
        load().with_context(|| path.display().to_string())
    }

    /// Replaces a recording.
    ///
    /// # Errors
    /// If its file can't be written.
    pub fn save(&self, system: System, name: &str) -> Result<()> {
        let Self { outcome, before, output } = self;
        let text = format!(
            "{}\noutcome = {outcome}\nbefore = '''\n{before}'''\noutput = '''\n{output}'''\n",
            crate::row::RECORDED
        );
        Ok(fs::write(Self::path(system, name), text)?)
    }
}
