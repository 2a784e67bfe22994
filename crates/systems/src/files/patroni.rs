//! Patroni's local file and its dynamic configuration.
//!
//! - The output of `show-config` replaces all of `bootstrap.dcs`. A file without local keys such as `scope` or
//!   `restapi` is taken for that output.
//! - PostgreSQL's parameters come from `postgresql.conf`, the dynamic configuration, the local file and
//!   `postgresql.auto.conf`. The later one wins.
//! - `synchronous_mode` and the timers have no effect at the top of the local file.
//! - `ttl`, `loop_wait` and `retry_timeout` are adjusted as Patroni adjusts them.

use super::collector::{Collector, Layer, Rank};
use super::file::{File, Priority};
use super::names::Names;
use super::postgresql;
use super::reading::FileError;
use super::syntax::yaml::{self, Pair};
use crate::setting::{Setting, Source};
use crate::system::System;
use crate::value;

pub(super) const DYNAMIC_FILE: &str = "dynamic.yml";

/// Top-level keys that the output of `patronictl show-config` never has.
const LOCAL_KEYS: Names = Names("scope restapi bootstrap etcd etcd3 consul zookeeper kubernetes raft tags watchdog");

/// Patroni passes these on PostgreSQL's command line, from the dynamic configuration only.
const COMMAND_LINE: [&str; 3] = ["wal_level", "hot_standby", "max_wal_senders"];
const ONLY_DYNAMIC: &str = "Patroni takes it only from the dynamic configuration.";

#[derive(Clone, Copy, PartialEq)]
enum Scope {
    Dynamic,
    Local,
    /// `bootstrap.dcs`, when the current dynamic configuration is known.
    Superseded,
}

impl Scope {
    fn rank(self) -> Rank {
        if self == Self::Local { Rank::PatroniLocal } else { Rank::PatroniDynamic }
    }
}

/// The section in which Patroni looks for a setting.
struct Section {
    path: &'static str,
    advice: &'static str,
}

impl Section {
    fn from_setting(setting: &Setting) -> Self {
        match setting.name {
            "recovery_min_apply_delay" => {
                Self { path: "postgresql/recovery_conf/", advice: "It belongs under postgresql.recovery_conf." }
            }
            "use_pg_rewind" => Self { path: "postgresql/", advice: "It belongs directly under postgresql." },
            _ if setting.source == Source::PostgreSql => {
                Self { path: "postgresql/parameters/", advice: "It belongs under postgresql.parameters." }
            }
            _ => Self {
                path: "",
                advice: "It belongs directly under bootstrap.dcs, or at the top of the dynamic configuration.",
            },
        }
    }
}

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let is_conf =
        |file: &&File| file.format.map_or(file.base_name.contains(".conf"), |format| format == System::PostgreSql);
    let (confs, documents): (Vec<&File>, Vec<&File>) = files.iter().copied().partition(is_conf);
    postgresql::collect(&confs, collector)?;
    let is_live = confs.iter().any(|file| file.priority == Priority::Live);
    if !is_live {
        for name in COMMAND_LINE {
            for entry in collector.take(name) {
                collector.ignore(entry.place, name, ONLY_DYNAMIC);
            }
        }
    }
    read_documents(&documents, collector)?;
    let is_synchronous = match collector.get("synchronous_mode") {
        Some(entry) => collector.validate(entry.place, entry.name, &entry.value)? != "off",
        None => false,
    };
    if is_synchronous {
        for entry in collector.take("synchronous_standby_names") {
            if entry.place.file.base_name.contains(".auto.") {
                return Err(entry
                    .place
                    .error("this overrides the standbys that Patroni chooses; remove it with ALTER SYSTEM RESET"));
            }
            collector.ignore(entry.place, entry.name, "Patroni chooses the standbys in synchronous mode.");
        }
    }
    collector.apply()?;
    fit_timeouts(collector)?;
    let least = if is_synchronous { collector.configuration.number("synchronous_node_count") } else { 1 };
    postgresql::conclude(collector, least)
}

fn read_documents<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let parsed = files.iter().map(|file| yaml::pairs(file)).collect::<Result<Vec<_>, _>>()?;
    let has_dynamic = parsed.iter().any(|pairs| !pairs.is_empty() && !is_local(pairs));
    let bootstrap_scope = if has_dynamic { Scope::Superseded } else { Scope::Dynamic };
    let mut dynamic_files = Vec::new();
    let mut local_files = Vec::new();
    for (file, pairs) in files.iter().zip(&parsed) {
        let scope = if is_local(pairs) {
            local_files.push(*file);
            Scope::Local
        } else {
            dynamic_files.push(*file);
            Scope::Dynamic
        };
        for pair in pairs {
            match pair.section.strip_prefix("bootstrap/dcs/") {
                Some(section) => add(pair, bootstrap_scope, section, collector)?,
                None => add(pair, scope, &pair.section, collector)?,
            }
        }
    }
    collector.report_merged(&dynamic_files);
    collector.report_merged(&local_files);
    if !has_dynamic {
        let advice = "Add the output of `patronictl show-config` for the current values.";
        collector.note(format!("Patroni reads bootstrap.dcs only when it creates the cluster. {advice}"));
    }
    Ok(())
}

fn is_local(pairs: &[Pair]) -> bool {
    pairs.iter().any(|pair| match pair.section.as_str() {
        "" => pair.key == "name" || LOCAL_KEYS.contains(&pair.key),
        "postgresql/" => matches!(pair.key.as_str(), "data_dir" | "listen" | "authentication"),
        _ => false,
    })
}

/// Takes a key that is no setting of the model.
fn add_other<'a>(pair: &Pair<'a>, scope: Scope, section: &str, collector: &mut Collector<'a>) -> Result<(), FileError> {
    let place = pair.place;
    let key = pair.key.as_str();

    let text = pair.text().unwrap_or_default();
    let has_conf = |collector: &Collector| {
        collector.entries.iter().any(|entry| entry.place.file.format == Some(System::PostgreSql))
    };
    match (section, key) {
        ("", "bootstrap" | "postgresql") | ("bootstrap/", "dcs") | ("postgresql/", "parameters") => {
            pair.require_mapping()?;
        }
        _ if scope == Scope::Superseded => return Ok(()),
        ("standby_cluster/", "host" | "port" | "restore_command") if scope == Scope::Dynamic && !text.is_empty() => {
            return Err(place.error("a standby cluster takes no writes; give the configuration of the primary cluster"));
        }
        ("", "pause") | ("tags/", "nofailover" | "nosync" | "nostream")
            if value::flag(Source::Patroni, text) == Some(true) =>
        {
            collector.gap(
                place,
                &format!("`{key}` is not simulated. The real cluster may not fail over or replicate as shown."),
                None,
            );
        }
        ("postgresql/", "custom_conf") if !has_conf(collector) => {
            collector.gap(place, "`custom_conf` names a file that may change any setting. Give it too.", None);
        }
        (_, "archive_command" | "archive_library") if section != "postgresql/parameters/" => return Ok(()),
        _ => {}
    }
    collector.add(place, Layer::new(place.file, scope.rank()), key, text)
}

fn add<'a>(pair: &Pair<'a>, scope: Scope, section: &str, collector: &mut Collector<'a>) -> Result<(), FileError> {
    let Some(setting) = collector.setting(&pair.key) else { return add_other(pair, scope, section, collector) };
    let place = pair.place;
    let name = setting.name;
    let expected = Section::from_setting(setting);
    if scope == Scope::Superseded {
        collector.ignore(place, name, "The dynamic configuration has replaced bootstrap.dcs.");
    } else if section != expected.path || (scope == Scope::Local && expected.path.is_empty()) {
        collector.no_effect(place, name, expected.advice);
    } else if scope == Scope::Local && COMMAND_LINE.contains(&name) {
        collector.no_effect(place, name, ONLY_DYNAMIC);
    } else if let Some(text) = pair.scalar()? {
        let replacement = replacement(name, text);
        if let Some(value) = replacement {
            collector.warn(place, &format!("Patroni does not allow this value of `{name}`, and uses {value}."));
        }
        // The current name wins over master_start_timeout, in any order.
        let rank = if pair.key.starts_with("master_") { Rank::Base } else { scope.rank() };
        collector.add(place, Layer::new(place.file, rank), name, replacement.unwrap_or(text))?;
    } else {
        collector.no_effect(place, name, "It has no value.");
    }
    Ok(())
}

/// What Patroni uses instead of a value that is too low.
fn replacement(name: &str, text: &str) -> Option<&'static str> {
    match (name, text.parse::<i64>()) {
        ("ttl", Ok(..20)) => Some("20"),
        ("retry_timeout", Ok(..3)) => Some("3"),
        ("loop_wait", Ok(..1)) => Some("1"),
        ("max_wal_senders", Ok(..3)) => Some("10"),
        ("wal_level", _) if text.eq_ignore_ascii_case("minimal") => Some("replica"),
        _ => None,
    }
}

/// Shortens the intervals until they fit into `ttl`, as Patroni does.
fn fit_timeouts(collector: &mut Collector) -> Result<(), FileError> {
    let [ttl, wait, retry] = ["ttl", "loop_wait", "retry_timeout"].map(|name| collector.configuration.number(name));
    if wait + 2 * retry > ttl {
        let wait = (ttl - 2 * retry).max(1);
        let retry = retry.min((ttl - 1) / 2);
        collector.derive("loop_wait", &wait.to_string(), "ttl")?;
        collector.derive("retry_timeout", &retry.to_string(), "ttl")?;
        collector
            .note(format!("To fit into a ttl of {ttl}, Patroni uses loop_wait: {wait} and retry_timeout: {retry}."));
    }
    Ok(())
}
