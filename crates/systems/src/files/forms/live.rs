//! Listings of a running server's settings, and files of environment variables.

use super::extract::Extract;
use super::{environment, replica_set};
use crate::files::file::File;
use crate::files::kafka::{BROKER_FILE, TOPIC_FILE};
use crate::files::reading::FileError;
use crate::files::syntax::listing::{self, Line, Row};
use crate::system::System;

/// None if the text has none of these forms.
pub(in crate::files) fn extract<'a>(
    file: &'a File<'a>,
    wanted: Option<System>,
) -> Result<Option<Extract<'a>>, FileError> {
    let lines = listing::lines(file);
    if let Some(extract) =
        postgresql(file, &lines).or_else(|| mysql(file, &lines, wanted)).or_else(|| redis(file, &lines))
    {
        return Ok(Some(extract));
    }
    Ok(kafka(file, &lines)?.or_else(|| replica_set::extract(file)).or_else(|| variables(file, &lines)))
}

/// The output of `SHOW ALL`.
fn postgresql<'a>(file: &'a File<'a>, lines: &[Line]) -> Option<Extract<'a>> {
    let mut rows = listing::table(lines, "name", "setting")?;
    rows.retain(|row| row.value != "(disabled)");
    let mut extract = Extract::live(file, System::PostgreSql);
    extract.set_all(&rows);
    extract.require(&rows, &["fsync", "synchronous_commit", "synchronous_standby_names"]);
    Some(extract)
}

/// The output of `SHOW VARIABLES`.
fn mysql<'a>(file: &'a File<'a>, lines: &[Line], wanted: Option<System>) -> Option<Extract<'a>> {
    let rows = listing::table(lines, "Variable_name", "Value")?;
    let is_mariadb = wanted == Some(System::MariaDb)
        || file.text.contains("MariaDB")
        || rows.iter().any(|row| row.key.starts_with("aria_"));
    let mut extract = Extract::live(file, if is_mariadb { System::MariaDb } else { System::MySql });
    extract.set_all(&rows);
    extract.require(&rows, &["sync_binlog", "innodb_flush_log_at_trx_commit"]);
    if let Some(row) = rows.iter().find(|row| row.key.starts_with("Rpl_semi_sync")) {
        extract.gap(row.line, "This state was not read. Give the status command's output unchanged.", None);
    }
    Some(extract)
}

/// The reply to `CONFIG GET`: names and values on alternate lines, or both on one in RESP3.
fn redis<'a>(file: &'a File<'a>, lines: &[Line]) -> Option<Extract<'a>> {
    let mut rows: Vec<Row> = lines.iter().filter_map(|line| numbered_item(*line, "# ")?.row(" => ")).collect();
    let mut items: Vec<Line> = lines.iter().filter_map(|line| numbered_item(*line, ") ")).collect();
    // Raw output has no numbers, so a known key shows which lines are keys.
    if items.is_empty()
        && let Some(known) = lines.iter().position(|line| matches!(line.text, "appendonly" | "appendfsync"))
    {
        items = lines[known % 2..].to_vec();
    }
    let mut items = items.into_iter();
    while let Some(key) = items.next() {
        rows.push(Row { line: key.number, key: key.text, value: items.next().map_or("", |value| value.text) });
    }
    for row in &mut rows {
        row.key = row.key.trim_matches('"');
        row.value = row.value.trim_matches('"');
    }
    if rows.iter().all(|row| System::Redis.setting_name(row.key).is_none()) {
        return None;
    }
    let mut extract = Extract::live(file, System::Redis);
    extract.set_all(&rows);
    extract.require(&rows, &["appendonly", "appendfsync", "save"]);
    Some(extract)
}

/// A line such as `1) "save"` without its number.
fn numbered_item<'t>(line: Line<'t>, mark: &str) -> Option<Line<'t>> {
    let (number, text) = line.text.split_once(mark)?;
    number.parse::<u32>().is_ok().then_some(Line { text, ..line })
}

/// The output of `kafka-configs.sh --describe`.
fn kafka<'a>(file: &'a File<'a>, lines: &[Line]) -> Result<Option<Extract<'a>>, FileError> {
    let mut headers = lines.iter().filter(|line| line.text.contains("onfigs for ") && line.text.contains(" are"));
    let Some(header) = headers.next() else { return Ok(None) };
    if let Some(second) = headers.next() {
        let message = "this describes a second topic or broker; add `--entity-name NAME` to `kafka-configs.sh`";
        return Err(file.at(second.number).error(message));
    }
    let name = if header.text.contains("topic") { TOPIC_FILE } else { BROKER_FILE };
    let mut extract = Extract::live(file, System::Kafka);
    for line in lines {
        // Old versions list the settings in the header.
        let text = match line.text.split_once(" are") {
            Some((_, rest)) if line.number == header.number => rest.trim_start_matches([':', ' ']),
            _ => line.text,
        };
        for pair in text.split(' ').next().unwrap_or_default().split(',') {
            if let Some((key, value)) = pair.split_once('=')
                && value != "null"
            {
                extract.write(name, line.number, key, value);
            }
        }
    }
    Ok(Some(extract))
}

/// A file such as `/etc/default/etcd`, in which every line sets a variable.
fn variables<'a>(file: &'a File<'a>, lines: &[Line]) -> Option<Extract<'a>> {
    let mut rows = Vec::new();
    for line in lines.iter().filter(|line| !line.text.is_empty() && !line.text.starts_with('[')) {
        let (key, value) = line.text.trim_start_matches("export ").split_once('=')?;
        if key.contains(|letter: char| letter.is_ascii_lowercase()) {
            return None;
        }
        rows.push(Row { line: line.number, key, value: value.trim_matches(['"', '\'']) });
    }
    let is_named = |system: &System| rows.iter().any(|row| environment::system_of(row.key) == Some(*system));
    let system = [System::Etcd, System::Kafka].into_iter().find(is_named)?;
    let mut extract = Extract::new(file, system, None);
    for row in rows {
        if let Some(key) = environment::key_of(row.line, row.key, &mut extract) {
            extract.set(row.line, &key, row.value);
        }
    }
    Some(extract)
}
