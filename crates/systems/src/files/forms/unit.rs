//! What one file of another form says about one system.

use std::fmt::Write as _;

use crate::files::collector::Collector;
use crate::files::file::{File, Priority};
use crate::files::reading::FileError;
use crate::files::syntax::yaml::Item;
use crate::files::{ignored, kafka};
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

enum Finding {
    /// A key and the value that it gives to a setting.
    Given(&'static str, &'static str, String),
    /// A value that the file only suggests.
    Suggested(&'static str, String),
    Warning(String),
    Gap(String, Option<&'static str>),
    /// A gap that a server's status can't close.
    Storage(String),
    /// What a server does, where its settings suggest otherwise.
    Difference(String),
}

pub(in crate::files) struct Unit<'a> {
    pub file: &'a File<'a>,
    pub system: System,
    /// What writes the servers' own files.
    pub manager: Option<&'static str>,
    /// That of the settings which it writes.
    pub priority: Priority,
    /// Only a server's status has it.
    pub observed_version: Option<String>,
    /// The lines that were read under another name than their setting's.
    pub used_lines: Vec<usize>,
    /// The line of the first container, if it loads no file of settings.
    pub loads_no_file: Option<usize>,
    /// Why there is no answer for this system. The file's other systems may have one.
    pub refusal: Option<FileError>,
    given_lines: Vec<&'a str>,
    parts: Vec<Part>,
    findings: Vec<(usize, Finding)>,
}

/// The unit of a system, which is added if there is none.
pub(super) fn unit_of<'u, 'a>(
    units: &'u mut Vec<Unit<'a>>,
    file: &'a File<'a>,
    system: System,
    manager: &'static str,
) -> &'u mut Unit<'a> {
    let index = units.iter().position(|unit| unit.system == system).unwrap_or_else(|| {
        units.push(Unit::new(file, system, Some(manager)));
        units.len() - 1
    });
    &mut units[index]
}

impl<'a> Unit<'a> {
    pub fn new(file: &'a File<'a>, system: System, manager: Option<&'static str>) -> Self {
        let (used_lines, parts, findings) = Default::default();
        let given_lines = file.text.lines().collect();
        let priority = Priority::Option;
        let observed_version = None;
        let loads_no_file = None;
        let refusal = None;
        Self {
            file,
            system,
            manager,
            priority,
            observed_version,
            used_lines,
            loads_no_file,
            refusal,
            given_lines,
            parts,
            findings,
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
        let _ = writeln!(self.parts[index].text, "{}", text.replace(['\n', '\r'], " "));
        self.parts[index].lines.push(line);
    }

    /// Adds a value that is a whole file.
    pub fn embed(&mut self, name: &str, value: Item) {
        value
            .text()
            .lines()
            .zip(value.first_line()..)
            .for_each(|(text, line)| self.push(name, Priority::File, line, text));
    }

    /// Whether the system's reader has a use for a key.
    pub fn knows(&self, key: &str) -> bool {
        let key = if self.system == System::Kafka { kafka::without_prefix(key) } else { key };
        let is_plain = key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"._-".contains(&letter));
        is_plain
            && (self.system.setting_name(key).is_some_and(|_| key != "version")
                || ignored::find(self.system, key).is_some())
    }

    /// Adds a setting that overrides the files.
    pub fn set(&mut self, line: usize, key: &str, value: &str) {
        self.write(if self.system == System::Kafka { "server.properties" } else { "options" }, line, key, value);
    }

    /// The same in the file with this name.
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
        self.findings.push((line, Finding::Given(key, name, value.to_string())));
    }

    pub fn suggest(&mut self, line: usize, name: &'static str, value: impl ToString + Copy) {
        self.findings.push((line, Finding::Suggested(name, value.to_string())));
    }

    pub fn warn(&mut self, line: usize, sentence: &str) {
        self.findings.push((line, Finding::Warning(sentence.to_owned())));
    }

    pub fn gap(&mut self, line: usize, sentence: &str, setting: Option<&'static str>) {
        self.findings.push((line, Finding::Gap(sentence.to_owned(), setting)));
    }

    pub fn storage_gap(&mut self, line: usize, sentence: &str) {
        self.findings.push((line, Finding::Storage(sentence.to_owned())));
    }

    pub fn differ(&mut self, sentence: &str) {
        self.findings.push((1, Finding::Difference(sentence.to_owned())));
    }

    pub fn differences(&self) -> impl Iterator<Item = String> {
        self.findings.iter().filter_map(|(_, finding)| match finding {
            Finding::Difference(sentence) => Some(sentence.clone()),
            _ => None,
        })
    }

    pub fn refuse(&mut self, line: usize, message: &str) {
        let place = self.file.at(line);
        self.refusal.get_or_insert_with(|| FileError { line: Some(place.line), ..place.source.error(message) });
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
        for (line, finding) in &self.findings {
            let place = file.at(*line);
            match finding {
                Finding::Gap(..) if is_observed && self.manager.is_some() && !self.is_live() => {}
                Finding::Storage(sentence) => collector.gap(place, sentence, None),
                Finding::Difference(sentence) => collector.note(sentence.clone()),
                Finding::Given(key, name, value) => collector.give(place, key, name, value.as_str())?,
                Finding::Suggested(name, value) => {
                    collector.estimate(name, value.as_str()).map_err(|error| place.error(error.message))?;
                }
                Finding::Warning(sentence) => collector.warn(place, sentence),
                Finding::Gap(sentence, setting) => collector.gap(place, sentence, *setting),
            }
        }
        Ok(())
    }
}
