//! The values of one system's settings.

use std::fmt;

use toml_writer::{ToTomlValue as _, TomlStringBuilder};

use crate::setting::{Kind, Setting, Source};
use crate::system::System;
use crate::value::{self, StandbyNames, Value};

/// A setting that is unknown, invalid, or in conflict with another.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SettingError {
    /// The name of the setting.
    pub name: String,
    /// The problem and its cure. It includes the name, and never an invalid value.
    pub message: String,
    /// The other settings in a conflict.
    pub(crate) related: Vec<&'static str>,
}

impl SettingError {
    pub(crate) fn new(name: &str, message: impl Into<String>) -> Self {
        Self { name: name.to_owned(), message: message.into(), related: Vec::new() }
    }
}

impl fmt::Display for SettingError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl std::error::Error for SettingError {}

/// A system with a valid value for each of its settings.
///
/// For a setting that the system lacks, the getters return an empty text, `false` or 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Configuration {
    system: System,
    values: Vec<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    name: &'static str,
    value: Value,
}

impl Entry {
    fn with_default(setting: &Setting) -> Self {
        let value = Value::parse(setting, setting.default).expect("the catalog's defaults are valid");
        Self { name: setting.name, value }
    }
}

impl Configuration {
    /// The system with its defaults.
    #[must_use]
    pub fn new(system: System) -> Self {
        Self { system, values: system.undescribed().iter().map(Entry::with_default).collect() }
    }

    /// The system.
    #[must_use]
    pub fn system(&self) -> System {
        self.system
    }

    /// Changes a setting. `text` is the value in the system's own syntax, without the quotes of its file format.
    ///
    /// # Errors
    /// If the setting is unknown or the value is invalid. Nothing changes then.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), SettingError> {
        let setting = self.system.find(name).ok_or_else(|| self.unknown(name))?;
        let value = Value::parse(setting, text)
            .map_err(|expected| SettingError::new(setting.name, format!("`{name}` must be {expected}")))?;
        if let Some(entry) = self.values.iter_mut().find(|entry| entry.name == setting.name) {
            entry.value = value;
        }
        Ok(())
    }

    fn unknown(&self, name: &str) -> SettingError {
        let names: Vec<&str> = self.values.iter().map(|entry| entry.name).collect();
        let cure = match self.system.similar_name(name) {
            Some(similar) => format!("did you mean `{similar}`?"),
            None => format!("it has {}", names.join(", ")),
        };
        let name: String = name.chars().take(64).flat_map(char::escape_debug).collect();
        SettingError::new(&name, format!("the model of {} has no setting `{name}`; {cure}", self.system.title()))
    }

    fn value(&self, name: &str) -> Option<&Value> {
        let name = self.system.find(name)?.name;
        self.values.iter().find(|entry| entry.name == name).map(|entry| &entry.value)
    }

    /// A value in canonical form, which [`Self::set`] accepts.
    #[must_use]
    pub fn text(&self, name: &str) -> &str {
        self.value(name).map_or("", |value| &value.text)
    }

    /// Whether a flag is on, or a choice is other than off or none.
    #[must_use]
    pub fn flag(&self, name: &str) -> bool {
        self.number(name) != 0
    }

    /// A number, or a duration in the setting's own unit.
    #[must_use]
    pub fn number(&self, name: &str) -> i64 {
        self.value(name).map_or(0, |value| value.number)
    }

    /// A duration in microseconds, or `u64::MAX` if it is longer than that.
    #[must_use]
    pub fn micros(&self, name: &str) -> u64 {
        match self.system.find(name).map(|setting| setting.kind) {
            Some(Kind::Duration { unit, .. }) => self.number(name).unsigned_abs().saturating_mul(unit.unsigned_abs()),
            _ => 0,
        }
    }

    /// PostgreSQL's `synchronous_standby_names`, unless it is empty.
    #[must_use]
    pub fn standby_names(&self) -> Option<StandbyNames> {
        StandbyNames::parse(self.text("synchronous_standby_names"))
    }

    /// Redis's `save`, as pairs of seconds and changes.
    #[must_use]
    pub fn save_points(&self) -> Vec<(u64, u64)> {
        value::save_points(self.text("save")).unwrap_or_default()
    }

    /// Whether there are replicas, and a write is acknowledged without waiting for any of them.
    #[must_use]
    pub fn is_asynchronous(&self) -> bool {
        match self.system() {
            System::PostgreSql | System::Patroni => {
                let names_standbys = self.standby_names().is_some() || self.flag("synchronous_mode");
                let commits_locally = matches!(self.text("synchronous_commit"), "off" | "local");
                self.flag("standbys") && (commits_locally || !names_standbys)
            }
            System::MySql | System::MariaDb => self.flag("replicas") && !self.flag("rpl_semi_sync_master_enabled"),
            System::Redis => self.flag("replicas") && !self.flag("wait"),
            System::MongoDb => self.number("members") > 1 && matches!(self.write_concern(), "0" | "1"),
            System::Kafka => self.number("replication.factor") > 1 && self.text("acks") != "all",
            System::Cassandra => {
                self.number("replication_factor") > 1 && matches!(self.text("write_consistency"), "ANY" | "ONE")
            }
            System::Etcd => false,
        }
    }

    /// The names and values that differ from the defaults.
    #[must_use]
    pub fn changed(&self) -> Vec<(&'static str, &str)> {
        let changed = self.system.undescribed().iter().filter(|setting| self.text(setting.name) != setting.default);
        changed.map(|setting| (setting.name, self.text(setting.name))).collect()
    }

    /// A setting as it is written in the system's own file, or as `name = value` if no file holds it.
    #[must_use]
    pub fn line(&self, name: &str) -> String {
        let Some(&Setting { name, source, kind, .. }) = self.system.find(name) else { return String::new() };
        let text = self.text(name);
        let is_list = kind == Kind::StandbyNames;
        match source {
            _ if name == "version" && text == self.system.find(name).map_or("", |setting| setting.default) => {
                format!("version = {text} or later")
            }
            Source::PostgreSql if self.system == System::Patroni => format!("{name}: '{}'", text.replace('\'', "''")),
            Source::PostgreSql if is_list => format!("{name} = '{}'", text.replace('\\', "\\\\").replace('\'', "''")),
            Source::PostgreSql | Source::MySql | Source::Deployment => format!("{name} = {text}"),
            Source::Patroni | Source::Etcd | Source::Cassandra | Source::MongoDb | Source::ReplicaSet => {
                format!("{name}: {text}")
            }
            Source::Broker | Source::Producer => format!("{name}={text}"),
            Source::Redis if text.is_empty() => format!("{name} \"\""),
            Source::Redis => format!("{name} {text}"),
            Source::Sentinel if name == "quorum" => format!("sentinel monitor NAME HOST PORT {text}"),
            Source::Sentinel => format!("sentinel {name} NAME {text}"),
        }
    }

    /// The `[system]` table of a scenario, with the settings that differ from the defaults.
    #[must_use]
    pub fn to_toml(&self) -> String {
        let line = |(name, text): (&str, &str)| {
            if text.parse::<i64>().is_ok() {
                format!("{name} = {text}\n")
            } else {
                format!("{name} = {}\n", toml_string(text))
            }
        };
        let mut toml = format!("[system]\nname = {}\n", toml_string(self.system.name()));
        toml.extend(self.changed().into_iter().map(line));
        toml
    }
}

pub(crate) fn toml_string(text: &str) -> String {
    TomlStringBuilder::new(text).as_basic().to_toml_value()
}
