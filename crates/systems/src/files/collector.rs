//! Collects the keys of all files, and decides which values are in effect.

use super::file::{File, Place, Priority};
use super::ignored;
use super::reading::{FileError, Gap, Key, Origin, Reading};
use crate::configuration::Configuration;
use crate::setting::{Setting, Source, Support};
use crate::system::System;

const KEYS_LIMIT: usize = 5_000;

/// Decides between two lines that set the same key.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Layer {
    /// The higher rank wins.
    pub rank: (u8, Priority),
    /// The file that holds or includes the line. Within it the last line wins, and two such files must agree.
    pub root: usize,
}

impl Layer {
    pub fn of(file: &File, rank: u8) -> Self {
        Self { rank: (rank, file.priority), root: file.index }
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
    /// Keys that are no entries, by the index of their file.
    keys: Vec<(usize, Key)>,
    notes: Vec<String>,
    gaps: Vec<Gap>,
    /// The settings that are given by something other than an entry.
    given: Vec<(&'static str, Origin)>,
    /// The settings that have a value from something other than an entry, even if that is a guess.
    estimated: Vec<&'static str>,
    seen: usize,
}

impl<'a> Collector<'a> {
    pub fn new(system: System) -> Self {
        let configuration = Configuration::new(system);
        let (entries, keys, notes, gaps, given, estimated) = Default::default();
        Self { configuration, entries, keys, notes, gaps, given, estimated, seen: 0 }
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
            self.setting(key).map(|setting| setting.name).or_else(|| Some(ignored::find(self.system(), key)?.0));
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
    pub fn gap(&mut self, place: impl std::fmt::Display, sentence: &str, setting: Option<&'static str>) {
        let note = format!("{place}: {sentence}");
        if !self.notes.contains(&note) {
            self.notes.push(note.clone());
            self.gaps.push(Gap { note, setting });
        }
    }

    /// The keys that are listed for a line, and whether a gap is reported there.
    pub fn reported_at(&self, place: Place) -> (Vec<&'static str>, bool) {
        let keys = self.keys.iter().filter(|(index, key)| *index == place.source.origin && key.line == place.line);
        let start = format!("{place}: ");
        (keys.map(|(_, key)| key.key).collect(), self.gaps.iter().any(|gap| gap.note.starts_with(&start)))
    }

    fn list(&mut self, place: Place, key: &'static str, value: Option<String>, support: Support, reason: &str) {
        let file = place.source.name.clone();
        let reason = reason.to_owned();
        self.keys.push((place.source.origin, Key { file, line: place.line, key, value, support, reason }));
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
        self.entries.iter().filter(|entry| entry.name == name).max_by_key(|entry| entry.layer.rank)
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
        if origin != winner && self.given.contains(&(name, winner)) {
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
        self.given.push((name, origin));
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
        self.given.iter().any(|(given, _)| *given == name)
    }

    /// Whether one of these keys, which are separated by spaces, has a value.
    pub fn has_any(&self, keys: &str) -> bool {
        keys.split(' ').any(|key| self.get(key).is_some_and(|entry| !entry.value.is_empty()))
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
            for other in
                self.entries.iter().rev().filter(|other| other.name == name && other.layer.rank == winner.layer.rank)
            {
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
            self.gap(
                second.at(1),
                &format!("This file and {} were merged. {cure}", first.at(1)).replace(", line 1 ", " "),
                None,
            );
        }
    }

    /// Checks that the settings fit together, and lists the entries.
    pub fn list_entries(&mut self) -> Result<(), FileError> {
        if let Err(error) = self.configuration.check() {
            let written = error.message.split('`').find(|name| self.get(name).is_some());
            return Err(self.error(written.unwrap_or_default(), &error.message));
        }
        for index in 0..self.entries.len() {
            let entry = &self.entries[index];
            let place = entry.place;
            let name = entry.name;
            match (self.get(name).filter(|winner| !std::ptr::eq(*winner, entry)), self.setting(name)) {
                (_, None) => self.ignore(place, name, ignored::find(self.system(), name).unwrap_or_default().1),
                (Some(winner), _) => {
                    let reason = format!("Overridden by {}.", winner.place);
                    let is_invalid = self.validate(place, name, &entry.value).is_err();
                    self.ignore(place, name, &reason);
                    if is_invalid {
                        self.gap(
                            place,
                            "This value is invalid, and can stop the server although another line overrides it.",
                            None,
                        );
                    }
                }
                (_, Some(setting)) if setting.support == Support::Ignored => {
                    if self.validate(place, name, &entry.value)? != setting.default {
                        self.warn(place, &format!("`{name}` is changed but not simulated. {}", setting.reason));
                    }
                    self.ignore(place, name, setting.reason);
                }
                (_, Some(setting)) => {
                    let value = self.configuration.text(name).to_owned();
                    self.list(place, name, Some(value), setting.support, setting.reason);
                }
            }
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
            self.gap(&file.name, "It is empty, or has only comments.", None);
        } else if self.keys.iter().all(|(index, _)| *index != file.index) {
            if is_recognized {
                self.note(format!("No setting was taken from {}.", file.name));
            } else {
                self.gap(&file.name, &format!("Nothing in it is a setting of {}.", self.system().title()), None);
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
        let written = self.system().settings().iter().filter_map(|setting| self.get(setting.name));
        let written = written.map(|entry| (entry.name, entry.place.file.priority.origin()));
        let origins = self.given.iter().copied().chain(written).collect();
        let lacks_binary_log = self.system() == System::MariaDb && !self.configuration.flag("log_bin");
        let mut keys = self.keys;
        keys.sort_by_key(|(file, key)| (*file, key.line));
        let keys = keys.into_iter().map(|(_, key)| key).collect();
        let notes = self.notes;
        let gaps = self.gaps;
        let mut reading =
            Reading { keys, notes, assumed, gaps, origins, lacks_binary_log, ..self.configuration.into() };
        reading.check_binary_log();
        reading
    }
}
