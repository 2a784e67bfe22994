//! What Bitnami's charts have in common.

use super::keys::{self, NOT_READ, boolean};
use crate::files::forms::command_line::{self, Options};
use crate::files::forms::container::matches_any;
use crate::files::forms::unit::Unit;
use crate::files::forms::{environment, storage};
use crate::files::syntax::shell;
use crate::files::syntax::yaml::Item;
use crate::system::System;

const PERSISTENCE_KEYS: &str = "enabled size sizeLimit medium storageClass accessMode* existingClaim selector subPath* \
    volumeName resourcePolicy commitStorageClass commitLogsize";

pub(super) struct Chart<'n, 'a> {
    pub values: Item<'n>,
    pub unit: Unit<'a>,
}

impl Chart<'_, '_> {
    pub fn flag(&mut self, section: Item, key: &str, default: bool) -> bool {
        if !section.has(key) {
            return default;
        }
        let item = section.get(key);
        if item.exists() && boolean(item).is_none() {
            self.unit.gap(item.line, "This was not read. Write true or false, without quotes.", None);
        }
        // A null value removes the chart's default.
        boolean(item).unwrap_or(false)
    }

    /// `word` is the chart's name for the architecture that has replicas.
    pub fn is_replicated(&mut self, word: &str, default: bool) -> bool {
        if !self.values.has("architecture") {
            return default;
        }
        let architecture = self.values.get("architecture");
        if ![word, "standalone"].contains(&architecture.text()) {
            self.unit.refuse(architecture.line, &format!("`architecture` must be standalone or {word}"));
        }
        architecture.text() == word
    }

    pub fn pod_count(&mut self, pods: Item, default: usize) -> usize {
        let count = pods.get("replicaCount");
        if pods.has("replicaCount") && !count.exists() {
            self.unit.gap(count.line, NOT_READ, None);
        }
        self.unit.number(count, default)
    }

    /// Takes a setting from the number of pods. The chart's default remains an assumption.
    pub fn count(&mut self, pods: Item, setting: &'static str, default: usize) {
        let count = self.pod_count(pods, default);
        match pods.any("replicaCount") {
            Some(item) => self.unit.give(item.line, "replicaCount", setting, count),
            None => self.unit.suggest(pods.line, setting, count),
        }
    }

    pub fn count_no_replicas(&mut self, setting: &'static str) {
        match self.values.any("architecture") {
            Some(item) => self.unit.give(item.line, "architecture", setting, 0),
            None => self.unit.suggest(self.values.line, setting, 0),
        }
    }

    /// The path at which the chart mounts its claim.
    fn volume(&self) -> String {
        match self.unit.system {
            System::Redis => "/data".to_owned(),
            system => format!("/bitnami/{}", system.name()),
        }
    }

    pub fn check_top_level(&mut self, known: &str) {
        self.check_pods(self.values, &format!("enabled image backup {known}"));
        let backup = self.values.get("backup");
        if self.flag(backup, "enabled", false) {
            self.unit.warn(backup.line, "Backups are not read. If they work, set `backups`.");
        }
    }

    /// Checks the storage, the variables and the keys of a group of pods. `known` may name variables too.
    pub fn check_pods(&mut self, pods: Item, known: &str) {
        keys::report_unknown(pods, &format!("persistence extraEnvVars {known}"), &mut self.unit);
        let persistence = pods.get("persistence");
        let volume = self.volume();
        keys::report_unknown(
            persistence,
            &format!("{PERSISTENCE_KEYS} mountPath={volume} path={volume}"),
            &mut self.unit,
        );
        if !self.flag(persistence, "enabled", true) {
            let sentence = "Without persistence, a pod that is deleted or moved loses all its data.";
            self.unit.storage_gap(persistence.get("enabled").line, sentence);
        }
        let variables = pods.get("extraEnvVars");
        if !variables.is_empty() && variables.items().next().is_none() {
            self.unit.gap(variables.line, NOT_READ, None);
        }
        for variable in variables.items() {
            let name = variable.get("name").text();
            let is_read = matches_any(known, name) && !variable.get("value").is_empty();
            if !is_read && self.may_matter(variable.line, name) {
                self.unit.gap(variable.line, "This variable was not read, and may change any setting.", None);
            }
        }
    }

    fn may_matter(&mut self, line: usize, variable: &str) -> bool {
        if let Some(key) = environment::key_of(line, variable, &mut self.unit) {
            return self.unit.knows(&key) || matches_any("*dir *dirs config-file initial-cluster", &key);
        }
        variable.is_empty()
            || environment::may_matter(variable)
            || ["REPLICA", "CLUSTER", "{{"].iter().any(|word| variable.contains(word))
    }

    /// The options in `extraFlags`, which is a text or a list.
    pub fn extra_flags(&mut self, pods: Item) -> Options {
        let flags = pods.get("extraFlags");
        if flags.members().next().is_some() {
            self.unit.gap(flags.line, NOT_READ, None);
        }
        let words = shell::words(flags.text()).into_iter().map(|word| (flags.line, word));
        let words: Vec<_> = words.chain(flags.items().map(|item| (item.line, item.text().to_owned()))).collect();
        let options = command_line::parse(&words, &mut self.unit);
        storage::check_paths(&options, &self.volume(), &mut self.unit);
        options
    }

    /// The options in a value that becomes a server's file. Only Kafka's may be a mapping.
    pub fn file_options(&mut self, value: Item) -> Options {
        let mut options = storage::options_in(value.text());
        for (line, ..) in &mut options {
            *line += value.first_line() - 1;
        }
        if self.unit.system == System::Kafka {
            options.extend(value.members().map(|(key, item)| (item.line, key.to_owned(), item.text().to_owned())));
        }
        let is_unread = options.is_empty() && value.text().is_empty() && !value.is_empty();
        if is_unread || value.text().lines().any(|line| line.trim_ascii_start().starts_with("{{")) {
            self.unit.gap(value.line, NOT_READ, None);
        }
        storage::check_paths(&options, &self.volume(), &mut self.unit);
        options
    }

    /// Appends a value to a file of the simulated server, and returns its options.
    pub fn embed(&mut self, name: &str, value: Item) -> Options {
        self.unit.embed(name, value);
        self.file_options(value)
    }

    /// A file that replaces the chart's own must still put the data on the volume.
    pub fn require_data_folder(&mut self, file: Item, options: &Options) {
        if !file.is_empty() && !storage::names_data_folder(options) {
            let sentence =
                "This replaces the chart's file and names no folder for the data, which may then not be kept.";
            self.unit.storage_gap(file.line, sentence);
        }
    }
}
