//! Collects the keys of all files, and decides which values are in effect.

use std::collections::BTreeMap;

use super::fault_kind::FaultKind;
use super::file::{File, Place, Priority};
use super::ignored;
use super::reading::{FileError, Gap, Key, Origin, Reading};
use crate::configuration::Configuration;
use crate::setting::{Setting, Source, Support};
use crate::system::System;

const KEYS_LIMIT: usize = 5_000;

/// The kinds of line that override each other within a system. Later variants override earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Base,
    PatroniDynamic,
    PatroniLocal,
    /// PostgreSQL's `ALTER SYSTEM`, its command line and its status.
    AlterSystem,
    KafkaController,
    KafkaTopic,
    /// A producer's key with a framework's prefix. A higher number is more specific.
    KafkaPrefix(usize),
}

/// Decides between two lines that set the same key: first by rank, and then by priority.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Precedence {
    pub rank: Rank,
    pub priority: Priority,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) struct Layer {
    pub precedence: Precedence,
    /// The file that holds or includes the line. Within it the last line wins, and two such files must agree.
    pub root: usize,
}

impl Layer {
    pub fn base(file: &File) -> Self {
        Self::new(file, Rank::Base)
    }

    pub fn new(file: &File, rank: Rank) -> Self {
        Self { precedence: Precedence { rank, priority: file.priority }, root: file.index }
    }
}

/// A line of a given file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    file: usize,
    line: usize,
}

impl Position {
    fn from_place(place: Place) -> Self {
        Self { file: place.source.origin, line: place.line }
    }
}

#[derive(Clone)]
pub(super) struct Entry<'a> {
    pub place: Place<'a>,
    pub name: &'static str,
    pub value: String,
    pub layer: Layer,
}

pub(super) struct Collector<'a> {
    pub configuration: Configuration,
    pub entries: Vec<Entry<'a>>,
    /// What the server's status can't show.
    pub limits: Vec<&'static str>,
    keys: BTreeMap<Position, Vec<Key>>,
    notes: Vec<String>,
    differences: Vec<String>,
    present_fault: Option<String>,
    fault_kind: Option<FaultKind>,
    gaps: Vec<Gap>,
    gap_positions: Vec<Position>,
    /// The settings that are given by something other than an entry.
    given: BTreeMap<&'static str, Origin>,
    /// The settings that have a value from something other than an entry, even if that is a guess.
    estimated: Vec<&'static str>,
    seen: usize,
}

impl<'a> Collector<'a> {
    pub fn new(system: System) -> Self {
        Self {
            configuration: Configuration::new(system),
            entries: Vec::new(),
            limits: Vec::new(),
            keys: BTreeMap::new(),
            notes: Vec::new(),
            differences: Vec::new(),
            present_fault: None,
            fault_kind: None,
            gaps: Vec::new(),
            gap_positions: Vec::new(),
            given: BTreeMap::new(),
            estimated: Vec::new(),
            seen: 0,
        }
    }

    pub fn system(&self) -> System {
        self.configuration.system()
    }

    /// The setting that a file sets with this key.
    pub fn setting(&self, key: &str) -> Option<&'static Setting> {
        self.system().setting(key).filter(|setting| setting.source != Source::Deployment)
    }

    /// Takes any key of a file.
    pub fn add(&mut self, place: Place<'a>, layer: Layer, key: &str, value: &str) -> Result<(), FileError> {
        self.seen += 1;
        if self.seen > KEYS_LIMIT {
            return Err(place.error(format!("the files have more than the limit of {KEYS_LIMIT} keys")));
        }
        let known =
            self.setting(key).map(|setting| setting.name).or_else(|| Some(ignored::find(self.system(), key)?.name));
        match known {
            Some(name) => self.entries.push(Entry { place, name, value: value.to_owned(), layer }),
            None => self.report_near_miss(place, key),
        }
        Ok(())
    }

    pub fn report_near_miss(&mut self, place: Place, key: &str) {
        match self.system().similar_name(key) {
            Some(name) if self.setting(name).is_some() => {
                self.gap(place, &format!("This key is unknown and was not used. Did you mean `{name}`?"), None);
            }
            Some(name) if name == key => {
                self.gap(place, &format!("`{name}` is not read from a file. Set it separately."), Some(name));
            }
            _ => {}
        }
    }

    pub fn note(&mut self, note: String) {
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    pub fn warn(&mut self, place: Place, sentence: &str) {
        self.note(format!("{place}: {sentence}"));
    }

    /// Warns of input that may change the answer, but was not used. A value for `setting` makes up for it.
    pub fn gap(&mut self, place: Place, sentence: &str, setting: Option<&'static str>) {
        self.gap_positions.push(Position::from_place(place));
        self.add_gap(format!("{place}: {sentence}"), setting);
    }

    /// Warns that a failover which works in the simulation would not happen.
    pub fn failover_gap(&mut self, place: Place, sentence: &str, setting: &'static str) {
        let known = self.gaps.len();
        self.gap(place, sentence, Some(setting));
        if let Some(added) = self.gaps.get_mut(known) {
            added.affects_only_failover = true;
        }
    }

    /// Reports a gap that concerns a whole file.
    pub fn file_gap(&mut self, file: &File, sentence: &str, setting: Option<&'static str>) {
        self.add_gap(format!("{}: {sentence}", file.name), setting);
    }

    fn add_gap(&mut self, note: String, setting: Option<&'static str>) {
        if !self.notes.contains(&note) {
            self.notes.push(note.clone());
            self.gaps.push(Gap { note, setting, affects_only_failover: false, is_derived: false });
        }
    }

    /// Reports what a server does, where its settings suggest otherwise.
    pub fn difference(&mut self, sentence: &str) {
        self.differences.push(sentence.to_owned());
        self.note(sentence.to_owned());
    }

    /// Reports what is wrong with the server now. The first such fault leads the answer, and the worst gives the kind.
    pub fn present_fault(&mut self, kind: FaultKind, sentence: &str) {
        self.fault_kind = Some(self.fault_kind.map_or(kind, |known| known.min(kind)));
        self.present_fault.get_or_insert_with(|| sentence.to_owned());
        self.difference(sentence);
    }

    pub fn has_gap_at(&self, place: Place) -> bool {
        self.gap_positions.contains(&Position::from_place(place))
    }

    pub fn keys_at(&self, place: Place) -> &[Key] {
        self.keys.get(&Position::from_place(place)).map_or(&[], Vec::as_slice)
    }

    fn list(&mut self, place: Place, key: &'static str, value: Option<String>, support: Support, reason: &str) {
        let key =
            Key { file: place.source.name.clone(), line: place.line, key, value, support, reason: reason.to_owned() };
        self.keys.entry(Position::from_place(place)).or_default().push(key);
    }

    pub fn ignore(&mut self, place: Place, name: &'static str, reason: &str) {
        self.list(place, name, None, Support::Ignored, reason);
    }

    /// Reports a line that has no effect in the real system, although its author probably expects one.
    pub fn no_effect(&mut self, place: Place, name: &'static str, reason: &str) {
        self.ignore(place, name, reason);
        self.warn(place, &format!("`{name}` has no effect. {reason}"));
    }

    /// Removes and returns the entries of a key.
    pub fn take(&mut self, name: &str) -> Vec<Entry<'a>> {
        self.entries.extract_if(.., |entry| entry.name == name).collect()
    }

    /// The entry that is in effect for a key.
    pub fn get(&self, name: &str) -> Option<&Entry<'a>> {
        self.entries.iter().filter(|entry| entry.name == name).max_by_key(|entry| entry.layer.precedence)
    }

    /// An error at the line of a key.
    pub fn error(&self, name: &str, message: &str) -> FileError {
        self.get(name).map_or_else(|| FileError::general(message), |entry| entry.place.error(message))
    }

    /// The canonical form of a value.
    pub fn validate(&self, place: Place, name: &str, value: &str) -> Result<String, FileError> {
        let mut scratch = self.configuration.clone();
        scratch.set(name, value).map_err(|error| place.error(error.message))?;
        Ok(scratch.text(name).to_owned())
    }

    /// Sets a value that follows from the key `cause`.
    pub fn derive(&mut self, name: &str, value: &str, cause: &str) -> Result<(), FileError> {
        self.configuration.set(name, value).map_err(|error| self.error(cause, &format!("in the model, {error}")))
    }

    /// Sets a number of servers, or another setting, from the key `key`.
    pub fn give(
        &mut self,
        place: Place,
        key: &'static str,
        name: &'static str,
        value: impl ToString + Copy,
    ) -> Result<(), FileError> {
        let origin = place.file.priority.origin();
        // A client's own concern overrides the server's default.
        let winner = if matches!(name, "w" | "j" | "readConcernLevel") { Origin::File } else { Origin::Observed };
        if origin != winner && self.given.get(name) == Some(&winner) {
            return Ok(());
        }
        self.configuration
            .set(name, &value.to_string())
            .map_err(|error| place.error(format!("in the model, {error}")))?;
        let value = Some(self.configuration.text(name).to_owned());
        match self.system().setting(key) {
            Some(setting) if key == name => self.list(place, key, value, setting.support, setting.reason),
            _ => self.list(place, key, value, Support::Approximated, &format!("It gives the setting {name}.")),
        }
        self.given.insert(name, origin);
        self.estimated.push(name);
        Ok(())
    }

    /// Sets a value that the files only suggest, unless they have given or suggested one. It remains an assumption.
    pub fn estimate(&mut self, name: &'static str, value: impl ToString + Copy) -> Result<(), FileError> {
        if self.estimated.contains(&name) {
            return Ok(());
        }
        self.estimated.push(name);
        self.derive(name, &value.to_string(), name)
    }

    pub fn is_given(&self, name: &str) -> bool {
        self.given.contains_key(name)
    }

    pub fn is_observed(&self, name: &str) -> bool {
        self.given.get(name) == Some(&Origin::Observed)
    }

    /// The entry that is in effect for a key, unless its value is empty.
    pub fn non_empty(&self, key: &str) -> Option<&Entry<'a>> {
        self.get(key).filter(|entry| !entry.value.is_empty())
    }

    pub fn has_any(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.non_empty(key).is_some())
    }

    /// Checks the entries that are in effect, and puts their values into the configuration.
    pub fn apply(&mut self) -> Result<(), FileError> {
        for &Setting { name, support, .. } in self.system().settings() {
            let Some(winner) = self.get(name) else { continue };
            let value = self.validate(winner.place, name, &winner.value)?;
            if support == Support::Ignored {
                continue;
            }
            let mut roots = vec![winner.layer.root];
            let is_rival = |other: &&Entry| other.name == name && other.layer.precedence == winner.layer.precedence;
            for other in self.entries.iter().rev().filter(is_rival) {
                if !roots.contains(&other.layer.root) && self.validate(other.place, name, &other.value)? != value {
                    let cure = "give the files of one server, with the file that includes them";
                    return Err(winner.place.error(format!("`{name}` has another value in {}; {cure}", other.place)));
                }
                roots.push(other.layer.root);
            }
            self.derive(name, &value, name)?;
        }
        Ok(())
    }

    /// Reports files that the system would not read together.
    pub fn report_merged(&mut self, roots: &[&File]) {
        let mut roots = roots.iter().filter(|file| file.priority == Priority::File);
        if let (Some(first), Some(second)) = (roots.next(), roots.next()) {
            let cure = "Give the file that includes both. If they belong to different servers, check each alone.";
            let start = first.at(1);
            let name = if start.line == 1 { start.source.name.clone() } else { start.to_string() };
            self.gap(second.at(1), &format!("This file and {name} were merged. {cure}"), None);
        }
    }

    /// Checks that the settings fit together, and lists the entries.
    pub fn list_entries(&mut self) -> Result<(), FileError> {
        if let Err(error) = self.configuration.check() {
            let mut involved = std::iter::once(error.name.as_str()).chain(error.related.iter().copied());
            let written = involved.find(|name| self.get(name).is_some());
            return Err(self.error(written.unwrap_or(&error.name), &error.message));
        }
        (0..self.entries.len()).try_for_each(|index| self.list_entry(index))
    }

    fn list_entry(&mut self, index: usize) -> Result<(), FileError> {
        let entry = &self.entries[index];
        let Entry { place, name, .. } = *entry;
        let Some(setting) = self.setting(name) else {
            self.ignore(place, name, ignored::find(self.system(), name).map_or("", |key| key.reason));
            return Ok(());
        };
        let value = self.validate(place, name, &entry.value);
        if let Some(winner) = self.get(name).filter(|winner| !std::ptr::eq(*winner, entry)) {
            self.ignore(place, name, &format!("Overridden by {}.", winner.place));
            if value.is_err() {
                let sentence = "This value is invalid, and can stop the server although another line overrides it.";
                self.gap(place, sentence, None);
            }
        } else if setting.support == Support::Ignored {
            if value? != setting.default {
                self.warn(place, &format!("`{name}` is changed but not simulated."));
            }
            self.ignore(place, name, setting.reason);
        } else {
            let in_effect = self.configuration.text(name).to_owned();
            self.list(place, name, Some(in_effect), setting.support, setting.reason);
        }
        Ok(())
    }

    /// Lists a line whose value is part of a later entry's.
    pub fn contribute(&mut self, place: Place, setting: &Setting, value: String) {
        let value = (setting.support != Support::Ignored).then_some(value);
        self.list(place, setting.name, value, setting.support, setting.reason);
    }

    /// Reports a given file from which nothing was taken. That is no gap if it is a system's file that keeps the defaults.
    pub fn check_used(&mut self, file: &File, is_recognized: bool) {
        let is_empty =
            file.text.lines().map(str::trim_ascii).all(|line| line.is_empty() || line.starts_with(['#', ';']));
        if is_empty {
            self.file_gap(file, "It is empty, or has only comments.", None);
        } else if self.keys.keys().all(|position| position.file != file.index) {
            if is_recognized {
                self.note(format!("No setting was taken from {}.", file.name));
            } else {
                self.file_gap(file, &format!("Nothing in it is a setting of {}.", self.system().title()), None);
            }
        }
    }

    pub fn finish(self) -> Reading {
        let is_assumed = |setting: &&Setting| match setting.source {
            Source::Deployment => !self.is_given(setting.name),
            Source::Producer => setting.is_main && self.get(setting.name).is_none(),
            _ if self.is_given(setting.name) || self.get(setting.name).is_some() => false,
            _ => self.estimated.contains(&setting.name) || setting.name.ends_with("factor"),
        };
        let assumed = self.system().settings().iter().filter(is_assumed).map(|setting| setting.name).collect();
        // An ignored setting keeps its default, so that value was not read.
        let used = self.system().settings().iter().filter(|setting| setting.support != Support::Ignored);
        let written = used.filter_map(|setting| self.get(setting.name));
        let written = written.map(|entry| (entry.name, entry.place.file.priority.origin()));
        let origins = self.given.clone().into_iter().chain(written).collect();
        let lacks_binary_log = self.system() == System::MariaDb && !self.configuration.flag("log_bin");
        let mut reading = Reading {
            keys: self.keys.into_values().flatten().collect(),
            notes: self.notes,
            assumed,
            gaps: self.gaps,
            differences: self.differences,
            present_fault: self.present_fault,
            fault_kind: self.fault_kind,
            status_limits: self.limits,
            origins,
            lacks_binary_log,
            ..self.configuration.into()
        };
        reading.check_binary_log();
        reading
    }
}
