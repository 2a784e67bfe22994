//! `my.cnf`, of MySQL or MariaDB.

use super::collector::{Collector, Layer};
use super::file::{File, Place, Priority};
use super::reading::FileError;
use crate::setting::{Kind, Source};
use crate::system::System;
use crate::value;

const FILTERS: &str = "binlog_do_db binlog_ignore_db replicate_do_db replicate_ignore_db replicate_do_table \
                       replicate_ignore_table replicate_wild_do_table replicate_wild_ignore_table";

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let includes = |file: &File| file.text.lines().any(|line| line.starts_with("!include"));
    for file in files {
        // Includes usually come last, and so win.
        read_file(file, files, Layer::of(file, u8::from(!includes(file))), collector)?;
    }
    if !files.iter().any(|file| includes(file)) {
        collector.warn_if_merged(files);
    }
    refuse_groups(collector)?;
    collector.apply()?;
    let configuration = &collector.configuration;
    let is_live = files.iter().any(|file| file.priority == Priority::Live);
    let awaited = configuration.number("rpl_semi_sync_master_wait_for_slave_count").clamp(1, 8);
    let follows =
        !is_live && collector.has_any("relay_log report_host replicate_do_db") && configuration.flag("log_bin");
    collector.estimate(
        "replicas",
        if configuration.flag("rpl_semi_sync_master_enabled") { awaited } else { follows.into() },
    )?;
    for entry in collector.entries.clone() {
        let is_unsafe = match (entry.name, entry.value.to_ascii_lowercase().as_str()) {
            ("innodb_flush_method", value) => value == "nosync",
            ("innodb_doublewrite", value) => value::flag(Source::MySql, value) == Some(false),
            ("innodb_flush_log_at_timeout", value) => {
                value != "1" && collector.configuration.number("innodb_flush_log_at_trx_commit") != 1
            }
            ("default_storage_engine", value) => value != "innodb",
            _ => false,
        };
        if is_unsafe {
            collector.gap(
                entry.place,
                &format!("This value of `{}` is not simulated, and a power cut can lose more.", entry.name),
                None,
            );
        } else if FILTERS.split(' ').any(|key| key == entry.name) && !entry.value.is_empty() {
            collector.warn(entry.place, "The answer holds only for the tables that this filter lets through.");
        }
    }
    if !is_live {
        collector.note("SET GLOBAL, SET PERSIST and command-line options override these files. Give the output of SHOW VARIABLES to be sure.".into());
    }
    Ok(())
}

fn read_file<'a>(
    file: &'a File<'a>,
    all: &[&File],
    layer: Layer,
    collector: &mut Collector<'a>,
) -> Result<(), FileError> {
    file.refuse_lone_returns()?;
    // Pasted lines may have no group.
    let mut is_for_server = true;
    for (index, line) in file.text.lines().enumerate() {
        let (place, line) = (file.at(index + 1), line.trim_ascii());
        if let Some(group) = line.strip_prefix('[') {
            let group = group.split_once(']').ok_or_else(|| place.error("the name of this group has no closing ]"))?.0;
            is_for_server = is_server_group(&group.trim_ascii().to_ascii_lowercase(), collector.system());
        } else if let Some((directive, path)) = line.strip_prefix('!').and_then(|line| line.split_once([' ', '\t'])) {
            let is_meant =
                |other: &&File| directive == "includedir" || path.to_ascii_lowercase().ends_with(&other.base_name);
            if !all
                .iter()
                .any(|other| other.index != file.index && other.priority != Priority::Option && is_meant(other))
            {
                collector.gap(place, "This includes files that were not given. They may change any setting, so add them, or give the live settings.", None);
            }
        } else if !line.is_empty() && !line.starts_with(['#', ';']) {
            add(place, line, is_for_server, layer, collector)?;
        }
    }
    Ok(())
}

fn is_server_group(group: &str, system: System) -> bool {
    let name = group.split_once('-').filter(|(_, version)| version.starts_with(|first: char| first.is_ascii_digit()));
    match name.map_or(group, |(name, _)| name) {
        "mysqld" | "server" => true,
        "mariadb" | "mariadbd" | "galera" | "client-server" => system == System::MariaDb || group == "galera",
        _ => false,
    }
}

fn add<'a>(
    place: Place<'a>,
    line: &str,
    is_for_server: bool,
    layer: Layer,
    collector: &mut Collector<'a>,
) -> Result<(), FileError> {
    let line = line.split('#').next().unwrap_or_default();
    let (key, value) = line
        .split_once('=')
        .map_or((line, None), |(key, value)| (key, Some(value.trim_ascii().trim_matches(['"', '\'']))));
    let key = key.trim_ascii().to_ascii_lowercase().replace('-', "_");
    if !key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"_.".contains(&letter)) {
        return Err(place.error("expected NAME, NAME = VALUE or [GROUP]"));
    }
    let key = key.strip_prefix("loose_").unwrap_or(&key);
    let (key, value) = match ["skip_", "disable_"].iter().find_map(|prefix| key.strip_prefix(prefix)) {
        Some(key) => (key, "OFF"),
        // In a file, its value is the name of the log.
        None if key == "log_bin" && place.file.priority != Priority::Live => (key, "ON"),
        None => (key.strip_prefix("enable_").unwrap_or(key), value.unwrap_or("ON")),
    };
    match collector.setting(key) {
        Some(setting) if !is_for_server => {
            collector.no_effect(place, setting.name, "It belongs in the group [mysqld].");
        }
        Some(setting) if setting.kind != Kind::Flag && !line.contains('=') => {
            return Err(place.error(format!("`{}` needs a value", setting.name)));
        }
        None if !is_for_server => {}
        _ => collector.add(place, layer, key, value)?,
    }
    Ok(())
}

/// These replicate in another way, so an answer for them would be wrong.
fn refuse_groups(collector: &Collector) -> Result<(), FileError> {
    let given = |key| {
        collector
            .get(key)
            .filter(|entry| !matches!(&*entry.value.to_ascii_lowercase(), "" | "none" | "off" | "0" | "false"))
    };
    let galera = if collector.get("wsrep_on").is_some() { given("wsrep_on") } else { given("wsrep_provider") };
    let found = galera
        .map(|entry| (entry, "Galera"))
        .or(given("group_replication_group_name").map(|entry| (entry, "Group Replication")));
    found.map_or(Ok(()), |(entry, name)| {
        Err(entry.place.error(format!(
            "this is {name}, which has no model; only asynchronous and semi-synchronous replication have one"
        )))
    })
}
