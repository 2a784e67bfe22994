//! What Bitnami's charts have in common.

use super::keys::{self, NOT_READ, boolean};
use crate::files::forms::command_line::{self, Options, ServerOption, Word};
use crate::files::forms::extract::Extract;
use crate::files::forms::{environment, storage};
use crate::files::names::Names;
use crate::files::syntax::yaml::Item;
use crate::system::System;

const PERSISTENCE_KEYS: Names = Names(
    "enabled size sizeLimit medium storageClass accessMode* existingClaim selector subPath* volumeName \
     resourcePolicy commitStorageClass commitLogsize",
);

pub(super) struct Chart<'n, 'a> {
    pub values: Item<'n>,
    pub extract: Extract<'a>,
}

impl Chart<'_, '_> {
    pub fn flag(&mut self, section: Item, key: &str, default: bool) -> bool {
        if !section.has(key) {
            return default;
        }
        let item = section.get(key);
        if item.exists() && boolean(item).is_none() {
            self.extract.gap(item.line, "This was not read. Write true or false, without quotes.", None);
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
            self.extract.refuse(architecture.line, &format!("`architecture` must be standalone or {word}"));
        }
        architecture.text() == word
    }

    pub fn pod_count(&mut self, pods: Item, default: usize) -> usize {
        let count = pods.get("replicaCount");
        if pods.has("replicaCount") && !count.exists() {
            self.extract.gap(count.line, NOT_READ, None);
        }
        self.extract.number(count, default)
    }

    /// Takes a setting from the number of pods. The chart's default remains an assumption.
    pub fn count(&mut self, pods: Item, setting: &'static str, default: usize) {
        let count = self.pod_count(pods, default);
        match pods.find("replicaCount") {
            Some(item) => self.extract.give(item.line, "replicaCount", setting, count),
            None => self.extract.suggest(pods.line, setting, count),
        }
    }

    pub fn count_no_replicas(&mut self, setting: &'static str) {
        match self.values.find("architecture") {
            Some(item) => self.extract.give(item.line, "architecture", setting, 0),
            None => self.extract.suggest(self.values.line, setting, 0),
        }
    }

    /// The path at which the chart mounts its claim.
    fn volume(&self) -> String {
        match self.extract.system {
            System::Redis => "/data".to_owned(),
            system => format!("/bitnami/{}", system.name()),
        }
    }

    pub fn check_top_level(&mut self, known: &[Names]) {
        self.check_pods(self.values, &[known, &[Names("enabled image backup")]].concat());
        let backup = self.values.get("backup");
        if self.flag(backup, "enabled", false) {
            self.extract.warn(backup.line, "Backups are not read. If they work, set `backups`.");
        }
    }

    /// Checks the storage, the variables and the keys of a group of pods. `known` may name variables too.
    pub fn check_pods(&mut self, pods: Item, known: &[Names]) {
        keys::report_unknown(pods, &[known, &[Names("persistence extraEnvVars")]].concat(), &mut self.extract);
        let persistence = pods.get("persistence");
        let volume = self.volume();
        let default_paths = format!("mountPath={volume} path={volume}");
        keys::report_unknown(persistence, &[PERSISTENCE_KEYS, Names(&default_paths)], &mut self.extract);
        if !self.flag(persistence, "enabled", true) {
            let sentence = "Without persistence, a pod that is deleted or moved loses all its data.";
            self.extract.storage_gap(persistence.get("enabled").line, sentence);
        }
        let variables = pods.get("extraEnvVars");
        if !variables.is_empty() && variables.items().next().is_none() {
            self.extract.gap(variables.line, NOT_READ, None);
        }
        for variable in variables.items() {
            let name = variable.get("name").text();
            let is_read = known.iter().any(|names| names.matches(name)) && !variable.get("value").is_empty();
            if !is_read && self.may_matter(variable.line, name) {
                self.extract.gap(variable.line, "This variable was not read, and may change any setting.", None);
            }
        }
    }

    fn may_matter(&mut self, line: usize, variable: &str) -> bool {
        if let Some(key) = environment::key_of(line, variable, &mut self.extract) {
            return self.extract.knows(&key) || Names("*dir *dirs config-file initial-cluster").matches(&key);
        }
        variable.is_empty()
            || environment::may_matter(variable)
            || ["REPLICA", "CLUSTER", "{{"].iter().any(|word| variable.contains(word))
    }

    /// The options in `extraFlags`, which is a text or a list.
    pub fn extra_flags(&mut self, pods: Item) -> Options {
        let flags = pods.get("extraFlags");
        if flags.members().next().is_some() {
            self.extract.gap(flags.line, NOT_READ, None);
        }
        let mut words = Word::split(flags.line, flags.text());
        words.extend(flags.items().map(Word::from_item));
        let options = command_line::parse(&words, &mut self.extract);
        storage::check_paths(&options, &self.volume(), &mut self.extract);
        options
    }

    /// The options in a value that becomes a server's file. Only Kafka's may be a mapping.
    pub fn file_options(&mut self, value: Item) -> Options {
        let mut options = storage::options_in(value.text());
        for option in &mut options {
            option.line += value.first_line() - 1;
        }
        if self.extract.system == System::Kafka {
            options.extend(value.members().map(|(key, item)| ServerOption::new(item.line, key, item.text())));
        }
        let is_unread = options.is_empty() && value.text().is_empty() && !value.is_empty();
        if is_unread || value.text().lines().any(|line| line.trim_ascii_start().starts_with("{{")) {
            self.extract.gap(value.line, NOT_READ, None);
        }
        storage::check_paths(&options, &self.volume(), &mut self.extract);
        options
    }

    /// Appends a value to a file of the simulated server, and returns its options.
    pub fn embed(&mut self, name: &str, value: Item) -> Options {
        self.extract.embed(name, value);
        self.file_options(value)
    }

    /// A file that replaces the chart's own must still put the data on the volume.
    pub fn require_data_folder(&mut self, file: Item, options: &Options) {
        if !file.is_empty() && !storage::names_data_folder(options) {
            let sentence =
                "This replaces the chart's file and names no folder for the data, which may then not be kept.";
            self.extract.storage_gap(file.line, sentence);
        }
    }
}
