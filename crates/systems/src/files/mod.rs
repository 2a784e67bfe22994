//! Reads the systems' own configuration files.
//!
//! A status, a Compose file or a manifest is first reduced to an [`Extract`]: the lines that its server would read, and
//! findings such as the number of replicas. Each system's reader passes those lines, and the system's own files, to the
//! [`Collector`], which decides the values in effect.
//!
//! Files hold passwords. Only valid values of settings that the simulation uses leave this module, so no message may
//! quote a file.
//!
//! Lines end with LF or CRLF, and the last of a repeated key wins. An include is followed only to another of the given
//! files, which is matched by the end of its path. A byte order mark is an error for PostgreSQL and Redis, hides a key
//! on the first line from Kafka, and is skipped in YAML.

mod absent;
mod cassandra;
mod collector;
mod cross_checks;
mod detect;
mod etcd;
mod fault_kind;
mod file;
mod forms;
mod ignored;
mod includes;
mod kafka;
mod mongodb;
mod mysql;
mod names;
mod patroni;
mod postgresql;
mod reading;
mod redis;
mod status;
mod syntax;
#[cfg(test)]
mod tests;
mod unapplied;
mod version;

pub use absent::InputState;
pub use fault_kind::FaultKind;
pub use reading::{FileError, Gap, Key, Origin, Reading};

use crate::manager::Manager;
use crate::system::System;
use collector::Collector;
use file::File;
use forms::{Extract, Layers};

/// The most bytes that [`read_files`] takes, in all files together.
pub const FILE_BYTES_LIMIT: usize = 1 << 20;

const FILES_LIMIT: usize = 64;

// The largest clusters that the models have. A larger one is simulated at this size.
const REPLICAS_LIMIT: usize = 8;
const NODES_LIMIT: usize = 9;
const SENTINELS_LIMIT: usize = 7;

/// Reads the output of [`System::status_command`], or the files of one server and its client, as pairs of name and text.
///
/// Without `system`, it is recognized from the names or the content. Pasted text may have an empty name. Nothing is
/// opened: an include is followed only to another of `files`.
///
/// # Errors
/// If the system is unclear, it would reject a file, the files contradict each other, or they are too large.
pub fn read_files(files: &[(&str, &str)], system: Option<System>) -> Result<Reading, FileError> {
    check_size(files, system)?;
    let given = files.iter().enumerate().map(|(index, (name, text))| File::new(index, name, text));
    let given = given.collect::<Result<Vec<File>, FileError>>()?;
    let layers = Layers::from_given(&given)?;
    let inputs = layers.replace_in(&given);
    let mut own = Vec::new();
    let mut extracts = Vec::new();
    for file in &inputs {
        match forms::extracts(file, &given, system, status::extract)? {
            Some(found) => {
                file.refuse_lone_returns()?;
                extracts.extend(found);
            }
            None => own.push(file.clone()),
        }
    }
    let wanted = forms::choose(&mut extracts, &own, system)?;
    own.extend(extracts.iter().flat_map(Extract::files).zip(given.len()..).map(|(file, index)| File { index, ..file }));
    own.iter().try_for_each(File::refuse_template)?;
    let is_named =
        system.is_some() || extracts.iter().any(|extract| extract.names_system || extract.observed_version.is_some());
    let system = detect::system(&mut own, wanted)?;
    let may_be_mariadb = system == System::MySql && !is_named && !own.iter().any(mysql::has_key_of_mysql_alone);
    let as_mariadb = may_be_mariadb.then(|| read_files(files, Some(System::MariaDb)).ok()).flatten();
    let files: Vec<&File> = own.iter().collect();
    forms::refuse_second_status(&extracts)?;
    let mut collector = Collector::new(system);
    let status = extracts.iter().find(|extract| extract.observed_version.is_some());
    extracts.iter().try_for_each(|extract| extract.report(status.is_some(), &mut collector))?;
    read_own_files(&files, &mut collector)?;
    collector.list_entries()?;
    cross_checks::report_unloaded(&files, &extracts, &mut collector);
    if extracts.is_empty() {
        cross_checks::report_temporary_folders(&files, &mut collector);
    }
    if let Some(status) = status {
        cross_checks::report_drift(&given, status.file, &mut collector);
    }
    for file in &inputs {
        report_unused(file, &own, &extracts, &mut collector);
    }
    let mut reading = collector.finish();
    // Files show more exactly than a server what starts it.
    reading.manager = extracts
        .iter()
        .filter(|extract| !extract.is_live())
        .chain(&extracts)
        .find_map(|extract| extract.manager)
        .map(Manager::name);
    reading.observed_version = status.and_then(|extract| extract.observed_version.clone());
    reading.image_version = extracts.iter().find_map(|extract| extract.image_version);
    if let Some(status) = status {
        reading.unknown_lag = status.unknown_lag;
    }
    reading.as_mariadb = as_mariadb.map(|other| other.configuration);
    reading.check_system();
    Ok(reading)
}

fn check_size(files: &[(&str, &str)], system: Option<System>) -> Result<(), FileError> {
    if !(1..=FILES_LIMIT).contains(&files.len()) {
        return Err(FileError::general(format!("give 1 to {FILES_LIMIT} configuration files")));
    }
    if files.iter().map(|(_, text)| text.len()).sum::<usize>() > FILE_BYTES_LIMIT {
        return Err(FileError::general("the configuration is larger than the limit of 1 MiB"));
    }
    if system.is_none() && files.iter().all(|(_, text)| text.trim_ascii().is_empty()) {
        return Err(FileError::general(
            "the input is empty; if it is a command's output, check that the command can connect",
        ));
    }
    Ok(())
}

fn read_own_files<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    match collector.system() {
        System::PostgreSql => postgresql::read(files, collector),
        System::Patroni => patroni::read(files, collector),
        System::Kafka => kafka::read(files, collector),
        System::Redis => redis::read(files, collector),
        System::Etcd => etcd::read(files, collector),
        System::Cassandra => cassandra::read(files, collector),
        System::MySql | System::MariaDb => mysql::read(files, collector),
        System::MongoDb => mongodb::read(files, collector),
    }
}

/// Reports a given file, or lines in it, from which nothing was taken.
fn report_unused(file: &File, own: &[File], extracts: &[Extract], collector: &mut Collector) {
    let system = collector.system();
    let has_status = extracts.iter().any(|extract| extract.observed_version.is_some());
    match extracts.iter().find(|extract| extract.file.index == file.index) {
        Some(extract) if extract.is_live() => collector.check_used(file, true),
        Some(_) if has_status => {}
        Some(extract) => unapplied::report(file, Some(&extract.used_lines), collector),
        None => {
            if system == System::Kafka && !has_status {
                unapplied::report(file, None, collector);
            }
            let has_format = own.iter().any(|own| own.index == file.index && own.format.is_some());
            let has_only_groups = matches!(system, System::MySql | System::MariaDb) && mysql::has_only_groups(file);
            collector.check_used(file, has_format || has_only_groups);
        }
    }
}
