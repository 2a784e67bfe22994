//! `my.cnf`, of MySQL or MariaDB.

use super::collector::{Collector, Layer};
use super::file::{File, Place, Priority};
use super::ignored::among;
use super::includes::{self, DEPTH_LIMIT, INCLUDES_LIMIT};
use super::reading::FileError;
use crate::setting::{Kind, Source};
use crate::system::System;

const FILTERS: &str = "binlog_do_db binlog_ignore_db replicate_do_db replicate_ignore_db replicate_do_table \
                       replicate_ignore_table replicate_wild_do_table replicate_wild_ignore_table";
/// Keys that are no settings, but may change one.
const UNREAD: &str = "init_file defaults_file defaults_extra_file defaults_group_suffix innodb_read_only debug_no_sync";

/// Whether the server reads a group's lines.
#[derive(Clone, Copy, PartialEq)]
enum Group {
    Server,
    Client,
    /// It depends on the release, or on how the server is started.
    Unknown,
}

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut included = Vec::new();
    for file in files {
        for (index, line) in
            file.text.lines().enumerate().filter(|(_, line)| line.contains("!include")).take(INCLUDES_LIMIT)
        {
            included.extend(include(file.at(index + 1), line.trim_ascii(), files)?.unwrap_or_default());
        }
    }
    let roots: Vec<&File> =
        (0..).zip(files).filter(|(index, _)| !included.contains(index)).map(|(_, file)| *file).collect();
    // A cycle has no root.
    for root in if roots.is_empty() { files } else { &roots } {
        Reader { files, layer: Layer::of(root, 0), includes: 0, collector }.file(root, 0)?;
    }
    collector.report_merged(&roots);
    refuse_groups(collector)?;
    collector.apply()?;
    let configuration = &collector.configuration;
    let is_live = files.iter().any(|file| file.priority == Priority::Live);
    let awaited = configuration.number("rpl_semi_sync_master_wait_for_slave_count").clamp(1, 8);
    let follows =
        !is_live && collector.has_any("relay_log report_host replicate_do_db") && configuration.flag("log_bin");
    let waits = configuration.flag("rpl_semi_sync_master_enabled");
    let has_log = configuration.flag("log_bin");
    collector.estimate("replicas", if waits && has_log { awaited } else { follows.into() })?;
    if let Some(entry) = collector.get(enabled(collector)).filter(|_| waits && !has_log).cloned() {
        collector.warn(entry.place, "Without `log_bin` nothing is replicated, and commits don't wait.");
    }
    for entry in collector.entries.clone() {
        let is_unsafe = match (entry.name, entry.value.to_ascii_lowercase().as_str()) {
            ("innodb_flush_method", value) => value == "nosync",
            ("innodb_doublewrite", value) => among("on 1 true fast detect_and_recover", value).is_none(),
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
        collector.note("SET GLOBAL, SET PERSIST and command-line options override these files.".into());
    }
    Ok(())
}

pub(super) fn has_only_groups(file: &File) -> bool {
    file.text.lines().map(str::trim_ascii).all(|line| line.is_empty() || line.starts_with(['#', ';', '[']))
}

fn enabled(collector: &Collector) -> &'static str {
    collector.system().setting_name("rpl_semi_sync_master_enabled").unwrap_or_default()
}

/// The files that a line includes. None if it is no such directive.
fn include(place: Place, line: &str, files: &[&File]) -> Result<Option<Vec<usize>>, FileError> {
    let path = match line.split_once([' ', '\t']) {
        Some(("!include", path)) => path.trim_ascii().to_owned(),
        Some(("!includedir", path)) => format!("{}/*.cnf", path.trim_ascii()),
        _ => return Ok(None),
    };
    includes::resolve(place, &path, files).map(Some)
}

/// Reads one file with all that it includes, in the server's order.
struct Reader<'r, 'a> {
    files: &'r [&'a File<'a>],
    layer: Layer,
    includes: usize,
    collector: &'r mut Collector<'a>,
}

impl<'a> Reader<'_, 'a> {
    fn file(&mut self, file: &'a File<'a>, depth: usize) -> Result<(), FileError> {
        file.refuse_lone_returns()?;
        // Pasted lines may have no group.
        let mut group = if depth == 0 { Group::Server } else { Group::Unknown };
        for (index, line) in file.text.lines().enumerate() {
            let place = file.at(index + 1);
            let line = line.trim_ascii();
            if let Some(name) = line.strip_prefix('[') {
                let name =
                    name.split_once(']').ok_or_else(|| place.error("the name of this group has no closing ]"))?.0;
                group = self.group(&name.trim_ascii_end().to_ascii_lowercase());
            } else if let Some(included) = include(place, line, self.files)? {
                self.includes += included.len().max(1);
                if depth == DEPTH_LIMIT || self.includes > INCLUDES_LIMIT {
                    return Err(place.error(format!(
                        "includes form a cycle, or exceed the limit of {INCLUDES_LIMIT}, {DEPTH_LIMIT} deep"
                    )));
                }
                if included.is_empty() {
                    self.collector.gap(place, "This includes files that were not given. They may change any setting, so add them, or ask the server.", None);
                }
                included.into_iter().try_for_each(|index| self.file(self.files[index], depth + 1))?;
            } else if !line.is_empty() && !line.starts_with(['#', ';']) {
                self.line(place, line, group)?;
            }
        }
        Ok(())
    }

    fn group(&self, name: &str) -> Group {
        match name {
            "mysqld" | "server" => Group::Server,
            "mariadb" | "mariadbd" | "client-server" if self.collector.system() == System::MariaDb => Group::Server,
            "client" | "mysql" | "mysqldump" | "mysqladmin" | "client-mariadb" | "mariadb-client" => Group::Client,
            _ => Group::Unknown,
        }
    }

    fn line(&mut self, place: Place<'a>, line: &str, group: Group) -> Result<(), FileError> {
        let line = line.split('#').next().unwrap_or_default();
        let (key, value) = line.split_once('=').map_or((line, None), |(key, value)| (key, Some(value.trim_ascii())));
        let unquoted = |value: &'_ str, quote| Some(value.strip_prefix(quote)?.strip_suffix(quote)?.to_owned());
        let value = value.map(|value| unquoted(value, '"').or(unquoted(value, '\'')).unwrap_or(value.to_owned()));
        let written = key.trim_ascii().to_ascii_lowercase().replace('-', "_");
        if !written.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"_.".contains(&letter)) {
            return Err(place.error("expected NAME, NAME = VALUE or [GROUP]"));
        }
        let key = written.strip_prefix("loose_").unwrap_or(&written);
        let is_loose = key != written;
        let modified = ["skip_", "disable_", "enable_"].iter().find_map(|prefix| key.strip_prefix(prefix));
        let name = modified.unwrap_or(key);
        let collector = &mut *self.collector;
        let is_misspelled = name.starts_with("maximum_")
            || line.split('=').next().is_some_and(|key| key.contains(|letter: char| letter.is_ascii_uppercase()));
        if is_misspelled && group != Group::Client && collector.setting(name.trim_start_matches("maximum_")).is_some() {
            collector.gap(place, "A server may not accept this spelling. Write only the name, in lower case.", None);
            return Ok(());
        }
        let Some(setting) = collector.setting(name) else {
            if group != Group::Client {
                self.other_key(place, name, is_loose);
            }
            // Galera's group counts once Galera is on.
            if group == Group::Server || name.starts_with("wsrep_") {
                self.collector.add(
                    place,
                    self.layer,
                    name,
                    if name.len() < key.len() && !key.starts_with('e') {
                        "OFF"
                    } else {
                        value.as_deref().unwrap_or("ON")
                    },
                )?;
            }
            return Ok(());
        };
        let value = match (group, value.as_deref(), modified) {
            (Group::Client, ..) => {
                collector.no_effect(place, setting.name, "It belongs in the group [mysqld].");
                return Ok(());
            }
            (Group::Unknown, ..) => {
                let sentence = "Not every server reads this line's group, so it was not applied. If yours does, set the value yourself.";
                collector.gap(place, sentence, Some(setting.name));
                return Ok(());
            }
            (_, None, _) if setting.kind != Kind::Flag => {
                return Err(place.error(format!("`{}` needs a value", setting.name)));
            }
            (_, Some(_), Some(_)) => return Err(place.error("a key with skip, disable or enable takes no value")),
            (_, None, Some(_)) if !key.starts_with("enable_") => "OFF",
            // In a file, its value is the name of the log.
            (_, Some(_), _) if name == "log_bin" && place.file.priority != Priority::Live => "ON",
            (_, Some(value), _)
                if setting.kind == Kind::Flag
                    && among("on off true false 1 0", &value.to_ascii_lowercase()).is_none()
                    && !value.contains(['$', '{']) =>
            {
                collector.warn(
                    place,
                    &format!("The server doesn't know this value, and turns `{}` off. Write ON.", setting.name),
                );
                "OFF"
            }
            // All such timeouts outlast any run.
            (_, Some(value), _)
                if name.ends_with("timeout") && value.parse::<u64>().is_ok_and(|number| number > u32::MAX.into()) =>
            {
                "4294967295"
            }
            (_, value, _) => value.unwrap_or("ON"),
        };
        let loads_plugin = |file: &&File| {
            file.text.lines().any(|line| line.contains("semisync_") && !line.trim_ascii_start().starts_with(['#', ';']))
        };
        if is_loose
            && collector.system() == System::MySql
            && setting.name == enabled(collector)
            && !self.files.iter().any(loads_plugin)
        {
            collector.gap(place, "Nothing here loads the plugin. Unless it was installed, the server skips this line and is asynchronous.", Some(setting.name));
        }
        collector.add(place, self.layer, name, value)
    }

    /// Reports a key that is no setting, but may change one or stop the server.
    fn other_key(&mut self, place: Place, key: &str, is_loose: bool) {
        let settings = self.collector.system().settings().iter().filter(|setting| setting.source == Source::MySql);
        let is_shortened = |name: &str| key.len() > 4 && key != "innodb" && name.starts_with(key);
        let shortened = settings.map(|setting| setting.name).find(|name| is_shortened(name));
        let sentence = match shortened {
            Some(name) => &format!("MariaDB takes this for `{name}`, but it was not applied. Write the whole name."),
            None if !is_loose && System::MySql.setting(key).is_some_and(|setting| setting.source == Source::MySql) => {
                "This is a setting of MySQL, and stops MariaDB."
            }
            None if among(UNREAD, key).is_some() => "This may change any setting. Ask the server instead.",
            None => return,
        };
        self.collector.gap(place, sentence, shortened);
    }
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
