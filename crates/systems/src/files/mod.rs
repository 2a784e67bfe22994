//! Reads the systems' own configuration files.
//!
//! Files hold passwords. Only valid values of settings that the simulation uses leave this module, so no message may
//! quote a file.

mod cassandra;
mod collector;
mod cross_checks;
mod detect;
mod etcd;
mod file;
mod forms;
mod ignored;
mod includes;
mod kafka;
mod mongodb;
mod mysql;
mod patroni;
mod postgresql;
mod reading;
mod redis;
mod status;
mod syntax;
#[cfg(test)]
mod tests;
mod unapplied;

pub use reading::{FileError, Gap, Key, Origin, Reading};

use crate::system::System;
use collector::Collector;
use file::File;
use forms::{Layers, Unit};

/// The most bytes that [`read_files`] takes, in all files together.
pub const MAX_FILE_BYTES: usize = 1 << 20;

const FILES_LIMIT: usize = 64;

/// Reads the output of [`System::status_command`], or the files of one server and its client, as pairs of name and text.
///
/// Without `system`, it is recognized from the names or the content. Pasted text may have an empty name. Nothing is
/// opened: an include is followed only to another of `files`.
///
/// # Errors
/// If the system is unclear, it would reject a file, the files contradict each other, or they are too large.
pub fn read_files(files: &[(&str, &str)], system: Option<System>) -> Result<Reading, FileError> {
    if !(1..=FILES_LIMIT).contains(&files.len()) {
        return Err(FileError::general(format!("give 1 to {FILES_LIMIT} configuration files")));
    }
    if files.iter().map(|(_, text)| text.len()).sum::<usize>() > MAX_FILE_BYTES {
        return Err(FileError::general("the configuration is larger than the limit of 1 MiB"));
    }
    if system.is_none() && files.iter().all(|(_, text)| text.trim_ascii().is_empty()) {
        return Err(FileError::general(
            "the input is empty; if it is a command's output, check that the command can connect",
        ));
    }
    let files = files.iter().enumerate().map(|(index, (name, text))| File::new(index, name, text));
    let given = files.collect::<Result<Vec<File>, FileError>>()?;
    let layers = Layers::of(&given)?;
    let inputs = layers.replace_in(&given);
    let mut own = Vec::new();
    let mut units = Vec::new();
    for file in &inputs {
        match forms::units(file, &given, system, status::unit)? {
            Some(found) => file.refuse_lone_returns().map(|()| units.extend(found))?,
            None => own.push(file.clone()),
        }
    }
    let wanted = forms::choose(&mut units, &own, system)?;
    own.extend(units.iter().flat_map(Unit::files).zip(given.len()..).map(|(file, index)| File { index, ..file }));
    own.iter().try_for_each(File::refuse_template)?;
    let system = detect::system(&mut own, wanted)?;
    let files: Vec<&File> = own.iter().collect();
    forms::refuse_second_status(&units)?;
    let mut collector = Collector::new(system);
    let status = units.iter().find(|unit| unit.observed_version.is_some());
    units.iter().try_for_each(|unit| unit.report(status.is_some(), &mut collector))?;
    match system {
        System::PostgreSql => postgresql::read(&files, &mut collector),
        System::Patroni => patroni::read(&files, &mut collector),
        System::Kafka => kafka::read(&files, &mut collector),
        System::Redis => redis::read(&files, &mut collector),
        System::Etcd => etcd::read(&files, &mut collector),
        System::Cassandra => cassandra::read(&files, &mut collector),
        System::MySql | System::MariaDb => mysql::read(&files, &mut collector),
        System::MongoDb => mongodb::read(&files, &mut collector),
    }?;
    collector.list_entries()?;
    cross_checks::report_unloaded(&files, &units, &mut collector);
    if units.is_empty() {
        cross_checks::report_temporary_folders(&files, &mut collector);
    }
    if let Some(status) = status {
        cross_checks::report_drift(&given, status.file, &mut collector);
    }
    for file in &inputs {
        let unit = units.iter().find(|unit| unit.file.index == file.index);
        let is_recognized = own.iter().any(|own| own.index == file.index && own.format.is_some())
            || (matches!(system, System::MySql | System::MariaDb) && mysql::has_only_groups(file));
        if status.is_none() && unit.map_or(system == System::Kafka, |unit| !unit.is_live()) {
            unapplied::report(file, unit.map(|unit| &unit.used_lines[..]), &mut collector);
        }
        if unit.is_none_or(Unit::is_live) {
            collector.check_used(file, unit.is_some() || is_recognized);
        }
    }
    let mut reading = collector.finish();
    // Files tell more exactly than a server what starts it.
    reading.manager = units.iter().filter(|unit| !unit.is_live()).chain(&units).find_map(|unit| unit.manager);
    reading.observed_version = status.and_then(|unit| unit.observed_version.clone());
    reading.differences = units.iter().flat_map(Unit::differences).collect();
    Ok(reading)
}
