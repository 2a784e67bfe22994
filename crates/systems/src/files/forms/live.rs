//! Listings of a running server's settings, and files of environment variables.

use super::unit::Unit;
use super::{environment, replica_set};
use crate::files::file::File;
use crate::files::reading::FileError;
use crate::system::System;

/// A line's number, and the name and value that it gives.
pub(in crate::files) type Row<'t> = (usize, &'t str, &'t str);

/// None if the text has none of these forms.
pub(super) fn unit<'a>(file: &'a File<'a>, wanted: Option<System>) -> Result<Option<Unit<'a>>, FileError> {
    let lines = lines(file);
    let live = |system, name: &str, rows: &[Row]| {
        let mut unit = Unit::live(file, system);
        for (line, key, value) in rows {
            unit.write(name, *line, key, value);
        }
        unit
    };
    if let Some(rows) = table(&lines, "name", "setting") {
        let rows: Vec<Row> = rows.into_iter().filter(|(_, _, value)| *value != "(disabled)").collect();
        return Ok(Some(partial(
            live(System::PostgreSql, "live", &rows),
            &rows,
            "fsync synchronous_commit synchronous_standby_names",
        )));
    }
    if let Some(rows) = table(&lines, "Variable_name", "Value") {
        let is_mariadb = file.text.contains("MariaDB") || rows.iter().any(|(_, key, _)| key.starts_with("aria_"));
        let system = if is_mariadb || wanted == Some(System::MariaDb) { System::MariaDb } else { System::MySql };
        let mut unit = partial(live(system, "live", &rows), &rows, "sync_binlog innodb_flush_log_at_trx_commit");
        if let Some((line, ..)) = rows.iter().find(|(_, key, _)| key.starts_with("Rpl_semi_sync")) {
            unit.gap(*line, "This state was not read. Give the status command's output unchanged.", None);
        }
        return Ok(Some(unit));
    }
    if let Some(rows) = redis(&lines) {
        return Ok(Some(partial(live(System::Redis, "live", &rows), &rows, "appendonly appendfsync save")));
    }
    let headers: Vec<&(usize, &str)> =
        lines.iter().filter(|(_, line)| line.contains("onfigs for ") && line.contains(" are")).collect();
    if let Some((_, header)) = headers.first() {
        if let Some((line, _)) = headers.get(1) {
            return Err(file.at(*line).error("this describes a second topic or broker; choose one with --entity-name"));
        }
        let settings = lines.iter().flat_map(|&(line, text)| {
            let text = text
                .split_once(" are")
                .filter(|_| text == *header)
                .map_or(text, |(_, rest)| rest.trim_start_matches([':', ' ']));
            text.split(' ')
                .next()
                .unwrap_or_default()
                .split(',')
                .filter_map(move |pair| pair.split_once('=').map(|(key, value)| (line, key, value)))
        });
        let rows: Vec<Row> = settings.filter(|(_, _, value)| *value != "null").collect();
        return Ok(Some(live(
            System::Kafka,
            if header.contains("topic") { "topic.properties" } else { "server.properties" },
            &rows,
        )));
    }
    Ok(replica_set::unit(file).or_else(|| variables(file, &lines)))
}

/// The lines that are no comments, with their numbers.
pub(in crate::files) fn lines<'a>(file: &File<'a>) -> Vec<(usize, &'a str)> {
    (1..).zip(file.text.lines().map(str::trim_ascii)).filter(|(_, line)| !line.starts_with('#')).collect()
}

/// Reports a listing that lacks one of the settings that decide most.
pub(in crate::files) fn partial<'a>(mut unit: Unit<'a>, rows: &[Row], needed: &'static str) -> Unit<'a> {
    for name in needed.split(' ').filter(|name| rows.iter().all(|(_, key, _)| key != name)) {
        unit.gap(1, &format!("The listing lacks `{name}`, so its default was used. Give all settings."), Some(name));
    }
    unit
}

/// The rows of a table with these two columns, as psql and mysql print it: aligned, unaligned or as CSV.
pub(in crate::files) fn table<'t>(lines: &[(usize, &'t str)], names: &str, values: &str) -> Option<Vec<Row<'t>>> {
    let cells = |line: &'t str, separator| -> Vec<&'t str> {
        let cells = if let Some(rest) = line.strip_prefix(separator) { rest } else { line }.split(separator);
        cells.map(|cell| cell.trim_ascii().trim_matches('"')).collect()
    };
    let (start, separator, name, value) = lines.iter().take(20).enumerate().find_map(|(index, (_, line))| {
        let separator = ['|', '\t', ','].into_iter().find(|separator| line.contains(*separator))?;
        let column = |wanted: &str| cells(line, separator).iter().position(|cell| cell.eq_ignore_ascii_case(wanted));
        Some((index + 1, separator, column(names)?, column(values)?))
    })?;
    let row = |&(number, line): &(usize, &'t str)| {
        let mut cells = cells(line, separator);
        // A list of standbys has commas of its own, and so stands in quotes.
        if separator == ','
            && value == 1
            && let Some((_, rest)) = line.split_once(',').filter(|(_, rest)| rest.starts_with('"'))
        {
            cells[1] = rest[1..].split("\",").next().unwrap_or_default().trim_end_matches('"');
        }
        Some((number, *cells.get(name)?, cells.get(value).copied().unwrap_or_default()))
    };
    Some(lines[start..].iter().filter_map(row).collect())
}

/// The reply to `CONFIG GET`: names and values on alternate lines, or both on one in RESP3.
fn redis<'t>(lines: &[(usize, &'t str)]) -> Option<Vec<Row<'t>>> {
    let item = |line: &'t str, mark| {
        line.split_once(mark).filter(|(number, _)| number.parse::<u32>().is_ok()).map(|(_, text)| text)
    };
    let bare = |text: &'t str| text.trim_matches('"');
    let pairs = lines.iter().filter_map(|(number, line)| {
        item(line, "# ")?.split_once(" => ").map(|(key, value)| (*number, bare(key), bare(value)))
    });
    let mut rows: Vec<Row> = pairs.collect();
    let mut items: Vec<(usize, &str)> =
        lines.iter().filter_map(|(number, line)| Some((*number, bare(item(line, ") ")?)))).collect();
    if items.is_empty()
        && let Some(known) = lines.iter().position(|(_, line)| matches!(*line, "appendonly" | "appendfsync"))
    {
        items = lines[known % 2..].to_vec();
    }
    rows.extend(items.chunks(2).map(|pair| (pair[0].0, pair[0].1, pair.get(1).map_or("", |value| value.1))));
    rows.iter().any(|(_, key, _)| System::Redis.setting_name(key).is_some()).then_some(rows)
}

/// A file such as `/etc/default/etcd`, in which every line sets a variable.
fn variables<'a>(file: &'a File<'a>, lines: &[(usize, &str)]) -> Option<Unit<'a>> {
    let assignments =
        lines.iter().filter(|(_, line)| !line.is_empty() && !line.starts_with('[')).map(|(number, line)| {
            let (name, value) = line.trim_start_matches("export ").split_once('=')?;
            (!name.contains(|letter: char| letter.is_ascii_lowercase()))
                .then(|| (*number, name, value.trim_matches(['"', '\''])))
        });
    let rows: Vec<Row> = assignments.collect::<Option<_>>()?;
    let systems = [("ETCD_", System::Etcd), ("KAFKA_", System::Kafka)];
    let (_, system) = systems.into_iter().find(|(start, _)| rows.iter().any(|(_, name, _)| name.starts_with(start)))?;
    let mut unit = Unit::new(file, system, None);
    for (line, name, value) in rows {
        if let Some(key) = environment::key_of(line, name, &mut unit) {
            unit.set(line, &key, value);
        }
    }
    Some(unit)
}
