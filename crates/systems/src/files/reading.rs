//! The result of reading files.

use std::collections::BTreeMap;
use std::fmt;

use super::fault_kind::FaultKind;
use crate::configuration::{Configuration, SettingError};
use crate::setting::{Source, Support};
use crate::system::System;

const UNMEASURED_LAG: &str = "Nothing here shows how far the replicas are behind, so a failover may lose more.";
const UNCLEAR_SYSTEM: &str = "These settings were read as MySQL's, but they fit MariaDB too, whose defaults give another answer. Name the system with `--system`, or when you paste them.";
const NO_BINARY_LOG: &str =
    "Without `log_bin` nothing is replicated, but the answer counts replicas. Set `log_bin` if it is on.";

/// What a set of files says.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reading {
    /// The values in effect, with defaults for the rest. It passes [`Configuration::check`].
    pub configuration: Configuration,
    /// The keys that bear on replication, by file and line.
    pub keys: Vec<Key>,
    /// Warnings and assumptions, as sentences. Show all of them with any result.
    pub notes: Vec<String>,
    /// The settings that describe the deployment or its clients, and that nothing gives.
    pub assumed: Vec<&'static str>,
    /// The notes that report input which was not read or not used. With any, an answer may be about another system.
    pub gaps: Vec<Gap>,
    /// What writes the servers' own files, such as `the Compose file`. A change must be made there.
    pub manager: Option<&'static str>,
    /// The notes that say where the replication that is happening differs from the settings.
    pub differences: Vec<String>,
    /// What is wrong with the server now, as a sentence, if its status shows that. It is also one of the differences.
    pub present_fault: Option<String>,
    /// The version of the server, if the input has the output of [`System::status_command`].
    pub observed_version: Option<String>,
    /// The major version in the tag of the server's image, if it is not the one that is modelled.
    pub image_version: Option<u8>,
    /// Why it is not known how far the replicas are behind, unless a status has measured that. A failover may then lose
    /// any amount.
    pub unknown_lag: Option<&'static str>,
    pub(super) fault_kind: Option<FaultKind>,
    pub(super) status_limits: Vec<&'static str>,
    /// The settings that are not assumed.
    pub(super) origins: BTreeMap<&'static str, Origin>,
    /// Whether the files show that no binary log is written.
    pub(super) lacks_binary_log: bool,
    /// What MariaDB would make of the files, if nothing shows that they are MySQL's.
    pub(super) as_mariadb: Option<Configuration>,
}

/// Where the value of a setting comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Origin {
    /// A running server reported it.
    Observed,
    /// A file has it.
    File,
    /// The user set it.
    Given,
    /// It is a default or an estimate.
    Assumed,
}

impl Origin {
    /// The word in reports.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Observed => "observed",
            Self::File => "read",
            Self::Given => "given",
            Self::Assumed => "assumed",
        }
    }
}

/// Input that may change the answer, but was not used.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Gap {
    /// The note that reports it.
    pub note: String,
    /// The setting that it is about, if there is only one.
    pub setting: Option<&'static str>,
    /// Whether it can only prevent a failover, and so lengthen an outage but hide no loss.
    pub affects_only_failover: bool,
    /// Whether it follows from the settings, and so must be checked again when one changes.
    pub(super) is_derived: bool,
}

/// Without files, every default that describes the deployment is an assumption.
impl From<Configuration> for Reading {
    fn from(configuration: Configuration) -> Self {
        let is_assumed = |source| matches!(source, Source::Deployment | Source::Producer);
        let settings = configuration.system().settings().iter();
        let assumed = settings.filter(|one| is_assumed(one.source) && configuration.text(one.name) == one.default);
        let assumed = assumed.map(|setting| setting.name).collect();
        let origins = configuration.changed().into_iter().map(|(name, _)| (name, Origin::Given)).collect();
        Self {
            configuration,
            keys: Vec::new(),
            notes: Vec::new(),
            assumed,
            gaps: Vec::new(),
            manager: None,
            differences: Vec::new(),
            present_fault: None,
            fault_kind: None,
            observed_version: None,
            image_version: None,
            unknown_lag: Some(UNMEASURED_LAG),
            status_limits: Vec::new(),
            origins,
            lacks_binary_log: false,
            as_mariadb: None,
        }
    }
}

impl Reading {
    /// Whether input that was not used could cause a loss that the simulation doesn't show.
    #[must_use]
    pub fn may_hide_a_loss(&self) -> bool {
        self.gaps.iter().any(|gap| !gap.affects_only_failover)
    }

    /// Changes a setting. It is then no longer assumed, and the gaps about it are closed.
    ///
    /// # Errors
    /// As [`Configuration::set`].
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), SettingError> {
        let before = self.configuration.number(name);
        self.configuration.set(name, text)?;
        if let Some((other, setting)) = self.as_mariadb.as_mut().zip(System::MySql.setting(name)) {
            // MariaDB has only the older names. If it refuses the change, the two answers differ.
            other.set(setting.aliases.first().unwrap_or(&setting.name), text).ok();
        }
        let name = self.configuration.system().setting_name(name);
        if let Some(servers @ ("standbys" | "replicas" | "members")) = name
            && self.configuration.number(servers) > before
        {
            self.unknown_lag.get_or_insert(UNMEASURED_LAG);
        }
        self.assumed.retain(|assumed| Some(*assumed) != name);
        self.origins.extend(name.map(|name| (name, Origin::Given)));
        for gap in self.gaps.extract_if(.., |gap| gap.setting == name || gap.is_derived) {
            self.notes.retain(|note| *note != gap.note);
        }
        self.check_binary_log();
        self.check_system();
        Ok(())
    }

    /// MariaDB's model takes the binary log for granted if there are replicas.
    pub(super) fn check_binary_log(&mut self) {
        if self.lacks_binary_log && self.configuration.flag("replicas") && !self.configuration.flag("log_bin") {
            self.add_derived_gap(NO_BINARY_LOG, Some("log_bin"));
        }
    }

    /// Files that fit both MySQL and MariaDB have an answer only if the two behave alike.
    pub(super) fn check_system(&mut self) {
        let Some(mut other) = self.as_mariadb.clone() else { return };
        // This decides only what readers see, so it changes no loss or outage.
        let wait_point = "rpl_semi_sync_master_wait_point";
        other.set(wait_point, self.configuration.text(wait_point)).ok();
        let model = |configuration: &Configuration| configuration.preset().map(|preset| preset.to_toml()).ok();
        if model(&other) != model(&self.configuration) {
            self.add_derived_gap(UNCLEAR_SYSTEM, None);
        }
    }

    fn add_derived_gap(&mut self, note: &str, setting: Option<&'static str>) {
        self.notes.push(note.to_owned());
        self.gaps.push(Gap { note: note.to_owned(), setting, affects_only_failover: false, is_derived: true });
    }

    /// Where the value of a setting comes from.
    #[must_use]
    pub fn origin(&self, name: &str) -> Origin {
        let name = self.configuration.system().setting_name(name);
        name.and_then(|name| self.origins.get(name)).copied().unwrap_or(Origin::Assumed)
    }

    /// The assumptions that an answer rests on most, each in a few words.
    #[must_use]
    pub fn assumptions(&self) -> Vec<String> {
        let configuration = &self.configuration;
        let system = self.configuration.system();
        let is_versioned = system.setting("version").is_some_and(|version| !self.assumed.contains(&version.name));
        let is_observed = self.observed_version.is_some();
        let mut assumptions = Vec::new();
        if !is_versioned && !is_observed {
            let prefix = if self.image_version.is_some() { "the defaults of " } else { "" };
            assumptions.push(format!("{prefix}{} {}", system.title(), configuration.version()));
        }
        assumptions.extend(self.assumed.iter().filter_map(|name| configuration.assumption(name)));
        if !is_observed && configuration.flag("replicas") && configuration.flag("rpl_semi_sync_master_enabled") {
            assumptions.push("semi-synchronous replicas".to_owned());
        }
        let has_no_failover = matches!(system, System::PostgreSql | System::MySql | System::MariaDb)
            && (configuration.flag("standbys") || configuration.flag("replicas"));
        let lacks_quorum = (1..configuration.number("quorum")).contains(&configuration.number("sentinels"));
        if has_no_failover || lacks_quorum {
            assumptions.push("manual failover".to_owned());
        }
        assumptions
    }

    /// What the input can't show, as sentences. Show them with the limits of the model.
    #[must_use]
    pub fn limits(&self) -> Vec<&'static str> {
        let mut limits = self.status_limits.clone();
        if self.configuration.is_asynchronous() {
            limits.extend(self.unknown_lag);
        }
        limits
    }
}

/// A key in a file that bears on replication.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Key {
    /// The name of the file.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The current name of the setting.
    pub key: &'static str,
    /// The value in effect, unless the key is ignored.
    pub value: Option<String>,
    /// How closely the simulation follows this line.
    pub support: Support,
    /// Why it is approximated or ignored.
    pub reason: String,
}

/// Files that can't be read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FileError {
    /// The name of the file. Empty if the error concerns all files.
    pub file: String,
    /// The line, from 1.
    pub line: Option<usize>,
    /// The problem and its cure. It never quotes the file.
    pub message: String,
    /// Whether the cure that it offers is the output of [`System::status_command`].
    pub suggests_status: bool,
}

impl FileError {
    pub(super) fn general(message: impl Into<String>) -> Self {
        Self { file: String::new(), line: None, message: message.into(), suggests_status: false }
    }

    pub(super) fn or_ask_server(self) -> Self {
        Self { message: format!("{}, or ask the server", self.message), suggests_status: true, ..self }
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { file, line, message, .. } = self;
        match line {
            Some(line) => write!(formatter, "{file}, line {line}: {message}"),
            None if file.is_empty() => formatter.write_str(message),
            None => write!(formatter, "{file}: {message}"),
        }
    }
}

impl std::error::Error for FileError {}
