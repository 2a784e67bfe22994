//! What was extracted for one system from a file that its server doesn't read, such as a status or a Compose file.

use std::str::FromStr;

use crate::files::collector::Collector;
use crate::files::fault_kind::FaultKind;
use crate::files::file::{File, Priority};
use crate::files::reading::FileError;
use crate::files::syntax::listing::{self, Row};
use crate::files::syntax::yaml::Item;
use crate::files::{ignored, kafka};
use crate::manager::Manager;
use crate::system::System;

/// How far below its key a value's words are looked for.
const SEARCHED_LINES: usize = 200;

/// Text in the system's own format, with the given file's line for each of its own.
struct Part {
    name: String,
    priority: Priority,
    text: String,
    lines: Vec<usize>,
}

struct Finding {
    line: usize,
    kind: FindingKind,
}

enum FindingKind {
    /// A key gives a value to a setting.
    Given {
        key: &'static str,
        setting: &'static str,
        value: String,
    },
    /// A value that the file only suggests.
    Suggested {
        setting: &'static str,
        value: String,
    },
    Warning(String),
    Gap {
        sentence: String,
        setting: Option<&'static str>,
    },
    /// A gap that a server's status can't close.
    Storage(String),
    /// What a server does, where its settings suggest otherwise.
    Difference(String),
    PresentFault(FaultKind, String),
}

pub(in crate::files) struct Extract<'a> {
    pub file: &'a File<'a>,
    pub system: System,
    /// Whether an image or a chart names the system.
    pub names_system: bool,
    /// What writes the servers' own files.
    pub manager: Option<Manager>,
    /// The priority of the settings that it writes.
    pub priority: Priority,
    /// Only a server's status has it.
    pub observed_version: Option<String>,
    pub image_version: Option<u8>,
    /// Why the status doesn't show the replicas' lag.
    pub unknown_lag: Option<&'static str>,
    /// What else limits an answer from this status.
    pub limits: Vec<&'static str>,
    /// The lines that were read under another name than their setting's.
    pub used_lines: Vec<usize>,
    /// The line of the first container, if it loads no file of settings.
    pub loads_no_file: Option<usize>,
    /// Why there is no answer for this system. The file's other systems may have one.
    pub refusal: Option<FileError>,
    given_lines: Vec<&'a str>,
    parts: Vec<Part>,
    findings: Vec<Finding>,
}

/// The extract of a system, which is added if there is none.
pub(super) fn extract_of<'u, 'a>(
    extracts: &'u mut Vec<Extract<'a>>,
    file: &'a File<'a>,
    system: System,
    manager: Manager,
) -> &'u mut Extract<'a> {
    let index = extracts.iter().position(|extract| extract.system == system).unwrap_or_else(|| {
        extracts.push(Extract::new(file, system, Some(manager)));
        extracts.len() - 1
    });
    &mut extracts[index]
}

impl<'a> Extract<'a> {
    pub fn new(file: &'a File<'a>, system: System, manager: Option<Manager>) -> Self {
        Self {
            file,
            system,
            names_system: manager == Some(Manager::Helm),
            manager,
            priority: Priority::Option,
            observed_version: None,
            image_version: None,
            unknown_lag: None,
            limits: Vec::new(),
            used_lines: Vec::new(),
            loads_no_file: None,
            refusal: None,
            given_lines: file.text.lines().collect(),
            parts: Vec::new(),
            findings: Vec::new(),
        }
    }

    /// For what a running server prints.
    pub fn live(file: &'a File<'a>, system: System) -> Self {
        Self { priority: Priority::Live, ..Self::new(file, system, None) }
    }

    pub fn is_live(&self) -> bool {
        self.priority == Priority::Live
    }

    /// Adds a line to the file with this name.
    pub fn push(&mut self, name: &str, priority: Priority, line: usize, text: &str) {
        let index =
            self.parts.iter().position(|part| part.name == name && part.priority == priority).unwrap_or_else(|| {
                self.parts.push(Part { name: name.to_owned(), priority, text: String::new(), lines: Vec::new() });
                self.parts.len() - 1
            });
        let part = &mut self.parts[index];
        part.text.push_str(&text.replace(['\n', '\r'], " "));
        part.text.push('\n');
        part.lines.push(line);
    }

    /// Adds a value that is a whole file.
    pub fn embed(&mut self, name: &str, value: Item) {
        for (line, text) in (value.first_line()..).zip(value.text().lines()) {
            self.push(name, Priority::File, line, text);
        }
    }

    /// Whether the system's reader has a use for a key.
    pub fn knows(&self, key: &str) -> bool {
        let key = if self.system == System::Kafka { kafka::without_prefix(key) } else { key };
        let is_plain = key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"._-".contains(&letter));
        let is_setting = key != "version" && self.system.setting_name(key).is_some();
        is_plain && (is_setting || ignored::find(self.system, key).is_some())
    }

    /// Adds a setting that overrides the files.
    pub fn set(&mut self, line: usize, key: &str, value: &str) {
        self.write(if self.system == System::Kafka { kafka::BROKER_FILE } else { "options" }, line, key, value);
    }

    pub fn set_all(&mut self, rows: &[Row]) {
        for row in rows {
            self.set(row.line, row.key, row.value);
        }
    }

    /// Reports a listing that lacks one of the settings that decide most.
    pub fn require(&mut self, rows: &[Row], settings: &[&'static str]) {
        for name in settings.iter().filter(|name| listing::find(rows, name).is_none()) {
            let sentence = format!("The listing lacks `{name}`, so its default was used. Give all settings.");
            self.gap(1, &sentence, Some(name));
        }
    }

    /// The number in a row of a status. Any other value is reported.
    pub fn parse<T: FromStr>(&mut self, row: Option<Row>) -> Option<T> {
        let row = row?;
        let Ok(number) = row.value.parse() else {
            self.gap(row.line, "A number was expected here. Give the status command's output unchanged.", None);
            return None;
        };
        Some(number)
    }

    /// Adds a setting to the file with this name, in the system's syntax.
    pub fn write(&mut self, name: &str, line: usize, key: &str, value: &str) {
        if !self.knows(key) && key != "initial-cluster" {
            return;
        }
        let is_word = value.bytes().all(|letter| letter.is_ascii_alphanumeric());
        let text = match self.system {
            System::PostgreSql | System::Patroni => {
                format!("{key} = '{}'", value.replace('\\', "\\\\").replace('\'', "''"))
            }
            System::Kafka => format!("{key}={}", value.replace('\\', "\\\\")),
            System::MySql | System::MariaDb => format!("{key}={value}"),
            System::Redis if key == "save" && !value.is_empty() => format!("save {value}"),
            System::Redis => format!("{key} \"{}\"", value.replace(['\\', '"'], "")),
            _ if is_word => format!("{key}: {value}"),
            _ => format!("{key}: '{}'", value.replace('\'', "''")),
        };
        self.push(name, self.priority, line, &text);
    }

    /// The first line from this one on that has a word.
    pub fn locate(&self, first: usize, word: &str) -> usize {
        let mut below = self.given_lines.iter().skip(first.saturating_sub(1)).take(SEARCHED_LINES);
        first + below.position(|line| line.contains(word)).unwrap_or(0)
    }

    pub fn give(&mut self, line: usize, key: &'static str, name: &'static str, value: impl ToString + Copy) {
        self.findings.push(Finding { line, kind: FindingKind::Given { key, setting: name, value: value.to_string() } });
    }

    pub fn suggest(&mut self, line: usize, name: &'static str, value: impl ToString + Copy) {
        self.findings.push(Finding { line, kind: FindingKind::Suggested { setting: name, value: value.to_string() } });
    }

    pub fn warn(&mut self, line: usize, sentence: &str) {
        self.findings.push(Finding { line, kind: FindingKind::Warning(sentence.to_owned()) });
    }

    pub fn gap(&mut self, line: usize, sentence: &str, setting: Option<&'static str>) {
        self.findings.push(Finding { line, kind: FindingKind::Gap { sentence: sentence.to_owned(), setting } });
    }

    pub fn storage_gap(&mut self, line: usize, sentence: &str) {
        self.findings.push(Finding { line, kind: FindingKind::Storage(sentence.to_owned()) });
    }

    pub fn difference(&mut self, sentence: &str) {
        self.findings.push(Finding { line: 1, kind: FindingKind::Difference(sentence.to_owned()) });
    }

    pub fn present_fault(&mut self, kind: FaultKind, sentence: &str) {
        self.findings.push(Finding { line: 1, kind: FindingKind::PresentFault(kind, sentence.to_owned()) });
    }

    pub fn refuse(&mut self, line: usize, message: &str) {
        let place = self.file.at(line);
        self.refusal.get_or_insert_with(|| place.refusal(message));
    }

    /// A number of servers, or `default` if the item doesn't exist.
    pub fn number(&mut self, item: Item, default: usize) -> usize {
        match item.text().parse::<u16>() {
            Ok(number) => number.into(),
            Err(_) if item.exists() => {
                self.refusal.get_or_insert_with(|| self.file.at(item.line).error("this must be a whole number"));
                default
            }
            Err(_) => default,
        }
    }

    /// The files that the server would read.
    pub fn files(&self) -> impl Iterator<Item = File<'_>> {
        self.parts.iter().map(|part| File {
            base_name: part.name.to_ascii_lowercase(),
            text: &part.text,
            lines: &part.lines,
            priority: part.priority,
            has_byte_order_mark: false,
            format: Some(if self.system == System::Patroni && !part.name.contains(".y") {
                System::PostgreSql
            } else {
                self.system
            }),
            ..self.file.clone()
        })
    }

    /// `is_observed` tells whether a server's status is among the input.
    pub fn report(&self, is_observed: bool, collector: &mut Collector) -> Result<(), FileError> {
        let file = File { priority: self.priority, ..self.file.clone() };
        collector.limits.extend(&self.limits);
        for Finding { line, kind } in &self.findings {
            let place = file.at(*line);
            match kind {
                // The status shows the settings that a container or a chart leaves in doubt.
                FindingKind::Gap { .. } if is_observed && self.manager.is_some() && !self.is_live() => {}
                FindingKind::Storage(sentence) => collector.gap(place, sentence, None),
                FindingKind::Difference(sentence) => collector.difference(sentence),
                FindingKind::PresentFault(kind, sentence) => collector.present_fault(*kind, sentence),
                FindingKind::Given { key, setting, value } => collector.give(place, key, setting, value.as_str())?,
                FindingKind::Suggested { setting, value } => {
                    collector.estimate(setting, value.as_str()).map_err(|error| place.error(error.message))?;
                }
                FindingKind::Warning(sentence) => collector.warn(place, sentence),
                FindingKind::Gap { sentence, setting } => collector.gap(place, sentence, *setting),
            }
        }
        Ok(())
    }
}
