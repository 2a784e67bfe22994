//! `postgresql.conf`, its includes and `postgresql.auto.conf`.
//!
//! `postgresql.auto.conf` overrides the other files, in whatever order they are given.

use super::collector::{Collector, Entry, Layer, Rank};
use super::file::{File, Priority};
use super::ignored::BEFORE_POSTGRESQL_18;
use super::includes::{self, Root};
use super::names::Names;
use super::reading::FileError;
use super::syntax;
use crate::setting::Source;
use crate::system::System;

const LOCAL_PROGRAMS: Names = Names("cp mv test [ gzip bzip2 xz zstd lz4 cat mkdir sync true dd install");

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    collect(files, collector)?;
    collector.apply()?;
    conclude(collector, 0)
}

pub(super) fn collect<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut main_files = Vec::new();
    for Root { file: root, directives } in includes::expand(files, syntax::postgresql::words, collector)? {
        let is_auto = root.priority > Priority::File
            || root.base_name.contains(".auto.")
            || root.text.lines().take(2).any(|line| line.contains("by the ALTER SYSTEM"));
        if !is_auto {
            main_files.push(root);
        }
        let layer = Layer::new(root, if is_auto { Rank::AlterSystem } else { Rank::Base });
        for line in directives {
            if let Some(setting) = collector.setting(&line.key).filter(|setting| setting.source == Source::Patroni) {
                return Err(line.place.error(format!("`{}` belongs in Patroni's configuration", setting.name)));
            }
            collector.add(line.place, layer, &line.key, &line.arguments.concat())?;
        }
    }
    collector.report_merged(&main_files);
    Ok(())
}

/// Derives what follows from several keys.
pub(super) fn conclude(collector: &mut Collector, least_standbys: i64) -> Result<(), FileError> {
    let named = collector.configuration.standby_names().map_or(0, |list| list.count.max(list.names.len()));
    let follows = collector.has_any(&["primary_conninfo", "primary_slot_name", "standby_mode"]);
    let standbys = least_standbys.max(named.try_into().unwrap_or(0)).max(follows.into());
    collector.estimate("standbys", standbys.min(collector.configuration.number("max_wal_senders")).min(8))?;
    let is_rejected =
        |entry: &&Entry| entry.place.file.priority != Priority::Live && BEFORE_POSTGRESQL_18.contains(entry.name);
    // Patroni leaves out what its version of PostgreSQL lacks.
    if collector.system() != System::Patroni
        && let Some(entry) = collector.entries.iter().find(is_rejected)
    {
        let cure = "If the file is for an older version, leave this line out, or give the output of SHOW ALL instead.";
        collector.gap(entry.place, &format!("`{}` stops PostgreSQL 18. {cure}", entry.name), None);
    }

    if collector.configuration.flag("archive_mode")
        && collector.configuration.check().is_ok()
        && let Some(problem) = archive_problem(collector)
    {
        collector.derive("archive_mode", "off", "archive_mode")?;
        for entry in collector.take("archive_mode") {
            collector.no_effect(entry.place, entry.name, problem);
        }
    }
    let is_live = collector.get("synchronous_commit").is_some_and(|entry| entry.place.file.priority == Priority::Live);
    let note = if is_live {
        "A session can override synchronous_commit, which the server can't tell."
    } else {
        "A session, role or database can override synchronous_commit, which no file shows."
    };
    collector.note(note.to_owned());
    Ok(())
}

/// Why the archive would not survive the loss of the machine.
fn archive_problem(collector: &Collector) -> Option<&'static str> {
    let command = |key| collector.get(key).map(|entry| entry.value.as_str()).filter(|command| !does_nothing(command));
    match command("archive_command") {
        None if command("archive_library").is_none() => {
            Some("The files set no archive_command or archive_library that stores WAL.")
        }
        Some(command) if copies_locally(command) => Some(
            "archive_command copies WAL to a folder, which is lost with the machine. If that is on another machine, give archive_mode as on with --set, or in the form.",
        ),
        _ => None,
    }
}

/// Whether a command is one of the usual placeholders for archiving later.
fn does_nothing(command: &str) -> bool {
    let command = command.split('#').next().unwrap_or_default().trim_matches([' ', ';']).to_ascii_lowercase();
    let program = command.split(' ').next().unwrap_or_default().rsplit('/').next().unwrap_or_default();
    let is_single = !command.contains([';', '&', '|']);
    is_single
        && (matches!(program, "" | ":" | "true" | "false" | "cd" | "exit" | "rem" | "echo" | "(disabled)")
            || command.ends_with("%p /dev/null"))
}

/// Whether every program of a command only works with the folders of its own machine.
fn copies_locally(command: &str) -> bool {
    let programs =
        command.split([';', '&', '|']).filter_map(|part| part.split_ascii_whitespace().next()?.rsplit('/').next());
    let is_local = |program| match program {
        "rsync" => !command.contains(':'),
        "copy" => !command.contains("\\\\"),
        _ => LOCAL_PROGRAMS.contains(program),
    };
    programs.into_iter().all(is_local)
}
