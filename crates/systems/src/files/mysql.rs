//! `my.cnf`, of MySQL or MariaDB.

use super::collector::{Collector, Layer};
use super::file::{File, Place, Priority};
use super::includes::{self, DEPTH_LIMIT, INCLUDES_LIMIT};
use super::names::Names;
use super::reading::FileError;
use super::syntax::mysql::OptionLine;
use crate::setting::{Kind, Setting, Source};
use crate::system::System;

const FILTERS: Names = Names(
    "binlog_do_db binlog_ignore_db replicate_do_db replicate_ignore_db replicate_do_table replicate_ignore_table \
     replicate_wild_do_table replicate_wild_ignore_table",
);
/// Keys that are no settings, but may change one.
const UNREAD: Names =
    Names("init_file defaults_file defaults_extra_file defaults_group_suffix innodb_read_only debug_no_sync");

/// Common keys that are no settings, and that MariaDB lacks.
const MYSQL_ALONE: Names = Names("gtid_mode enforce_gtid_consistency");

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
        Reader { files, layer: Layer::base(root), includes: 0, collector }.file(root, 0)?;
    }
    collector.report_merged(&roots);
    refuse_multi_primary(collector)?;
    collector.apply()?;
    let is_live = files.iter().any(|file| file.priority == Priority::Live);
    estimate_replicas(is_live, collector)?;
    report_unsafe_values(collector);
    if !is_live {
        collector.note("SET GLOBAL, SET PERSIST and command-line options override these files.".into());
    }
    Ok(())
}

fn estimate_replicas(is_live: bool, collector: &mut Collector) -> Result<(), FileError> {
    let waits = collector.configuration.flag(semi_sync_switch(collector));
    if !collector.configuration.flag("log_bin") {
        if waits && let Some(entry) = collector.get(semi_sync_switch(collector)) {
            collector.warn(entry.place, "Without `log_bin` nothing is replicated, and commits don't wait.");
        }
        return collector.estimate("replicas", 0);
    }
    let awaited = collector.configuration.number("rpl_semi_sync_master_wait_for_slave_count").clamp(1, 8);
    let has_replica_keys = !is_live && collector.has_any(&["relay_log", "report_host", "replicate_do_db"]);
    collector.estimate("replicas", if waits { awaited } else { has_replica_keys.into() })
}

fn report_unsafe_values(collector: &mut Collector) {
    for entry in collector.entries.clone() {
        let is_unsafe = match (entry.name, entry.value.to_ascii_lowercase().as_str()) {
            ("innodb_flush_method", value) => value == "nosync",
            ("innodb_doublewrite", value) => !matches!(value, "on" | "1" | "true" | "fast" | "detect_and_recover"),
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
        } else if FILTERS.contains(entry.name) && !entry.value.is_empty() {
            let sentence = "Filters are not simulated. A table that this one leaves out has no copy on a replica.";
            collector.gap(entry.place, sentence, None);
        }
    }
}

pub(super) fn has_only_groups(file: &File) -> bool {
    file.text.lines().map(str::trim_ascii).all(|line| line.is_empty() || line.starts_with(['#', ';', '[']))
}

/// Whether a file has a key that would stop MariaDB.
pub(super) fn has_key_of_mysql_alone(file: &File) -> bool {
    let is_of_mysql = |name: &str| {
        MYSQL_ALONE.contains(name) || (System::MySql.setting(name).is_some() && System::MariaDb.setting(name).is_none())
    };
    let mut options = file.text.lines().filter_map(|line| OptionLine::parse(line.trim_ascii()).ok());
    options.any(|option| !option.is_loose && is_of_mysql(&option.name))
}

fn semi_sync_switch(collector: &Collector) -> &'static str {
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
                let (name, _) =
                    name.split_once(']').ok_or_else(|| place.error("the name of this group has no closing ]"))?;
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
        let option = OptionLine::parse(line).map_err(|message| place.error(message))?;
        let name = option.name.as_str();
        let is_misspelled = name.starts_with("maximum_") || option.has_uppercase;
        if is_misspelled
            && group != Group::Client
            && self.collector.setting(name.trim_start_matches("maximum_")).is_some()
        {
            let sentence = "A server may not accept this spelling. Write only the name, in lower case.";
            self.collector.gap(place, sentence, None);
            return Ok(());
        }
        let Some(setting) = self.collector.setting(name) else {
            if group != Group::Client {
                self.other_key(place, name, option.is_loose);
            }
            // Galera's group counts once Galera is on.
            if group == Group::Server || name.starts_with("wsrep_") {
                self.collector.add(place, self.layer, name, option.implied_value())?;
            }
            return Ok(());
        };
        match group {
            Group::Client => self.collector.no_effect(place, setting.name, "It belongs in the group [mysqld]."),
            Group::Unknown => {
                let sentence = "Not every server reads this line's group, so it was not applied. If yours does, set the value yourself.";
                self.collector.gap(place, sentence, Some(setting.name));
            }
            Group::Server => {
                let value = self.value(place, &option, setting)?;
                if option.is_loose && setting.name == semi_sync_switch(self.collector) && !self.has_plugin() {
                    let sentence = "Nothing here loads the plugin. Unless it was installed, the server skips this line and is asynchronous.";
                    self.collector.gap(place, sentence, Some(setting.name));
                }
                self.collector.add(place, self.layer, name, value)?;
            }
        }
        Ok(())
    }

    /// The value that the server takes from an option.
    fn value<'t>(&mut self, place: Place, option: &OptionLine<'t>, setting: &Setting) -> Result<&'t str, FileError> {
        let name = setting.name;
        let is_flag = setting.kind == Kind::Flag;
        let value = match option.value {
            None if is_flag => return Ok(option.implied_value()),
            None => return Err(place.error(format!("`{name}` needs a value"))),
            Some(_) if option.modifier.is_some() => {
                return Err(place.error("a key with skip, disable or enable takes no value"));
            }
            Some(value) => value,
        };
        // In a file, its value is the name of the log.
        if name == "log_bin" && place.file.priority != Priority::Live {
            return Ok("ON");
        }
        let is_boolean = matches!(&*value.to_ascii_lowercase(), "on" | "off" | "true" | "false" | "1" | "0");
        let is_placeholder = value.contains(['$', '{']);
        if is_flag && !is_boolean && !is_placeholder {
            self.collector
                .warn(place, &format!("The server doesn't know this value, and turns `{name}` off. Write ON."));
            return Ok("OFF");
        }
        // All such timeouts outlast any run.
        if name.ends_with("timeout") && value.parse::<u64>().is_ok_and(|number| number > u32::MAX.into()) {
            return Ok("4294967295");
        }
        Ok(value)
    }

    /// Whether semi-synchronous replication is built in, or a file loads its plugin.
    fn has_plugin(&self) -> bool {
        let loads_plugin = |line: &str| line.contains("semisync_") && !line.trim_ascii_start().starts_with(['#', ';']);
        self.collector.system() == System::MariaDb || self.files.iter().any(|file| file.text.lines().any(loads_plugin))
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
            None if UNREAD.contains(key) => "This may change any setting. Ask the server instead.",
            None => return,
        };
        self.collector.gap(place, sentence, shortened);
    }
}

/// These replicate in another way, so an answer for them would be wrong.
fn refuse_multi_primary(collector: &Collector) -> Result<(), FileError> {
    let given = |key| {
        collector
            .get(key)
            .filter(|entry| !matches!(&*entry.value.to_ascii_lowercase(), "" | "none" | "off" | "0" | "false"))
    };
    let galera = if collector.get("wsrep_on").is_some() { given("wsrep_on") } else { given("wsrep_provider") };
    let Some(entry) = galera.or(given("group_replication_group_name")) else { return Ok(()) };
    let name = if galera.is_some() { "Galera" } else { "Group Replication" };
    let message =
        format!("this is {name}, which has no model; only asynchronous and semi-synchronous replication have one");
    Err(entry.place.error(message))
}
