//! Tells a file's form from its top-level keys.

use super::helm;
use crate::files::file::File;
use crate::files::names::Names;
use crate::files::syntax::yaml::{self, Item};
use crate::system::System;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Form {
    Manifest,
    Compose,
    /// A Compose file without services.
    ComposeFragment,
    HelmValues,
    Spring,
    /// Variables that only their role or chart can interpret.
    Variables,
    Other,
}

impl Form {
    pub fn from_file(file: &File) -> Self {
        let keys: Vec<&str> =
            file.text.lines().filter_map(|line| line.split_once(':')).map(|(key, _)| key.trim_matches('"')).collect();
        let has = |wanted: Names| keys.iter().any(|key| wanted.contains(key));
        let is_json = file.text.trim_ascii_start().starts_with('{');
        let may_nest_chart = has(Names("replication")) || keys.iter().any(|key| System::from_name(key).is_some());
        if has(Names("apiVersion kind")) || (is_json && file.text.contains("\"apiVersion\"")) {
            Self::Manifest
        } else if has(Names("services")) {
            Self::Compose
        } else if has(Names("spring")) {
            Self::Spring
        } else if has(Names("scope restapi bootstrap ttl loop_wait")) {
            // Patroni has the keys `postgresql` and `etcd` too.
            Self::Other
        } else if has(helm::CHART_KEYS) || (may_nest_chart && has_chart(file)) {
            Self::HelmValues
        } else if keys.iter().any(|key| is_variable(key)) || has(Names("kafka redis mysql mariadb mongodb cassandra")) {
            Self::Variables
        } else if has(Names("volumes networks include")) {
            Self::ComposeFragment
        } else {
            Self::Other
        }
    }
}

/// The reader of the file's actual form reports any syntax error.
fn has_chart(file: &File) -> bool {
    yaml::documents(file).is_ok_and(|documents| documents.iter().map(Item::root).any(helm::has_chart))
}

fn is_variable(key: &str) -> bool {
    key.split_once('_').is_some_and(|(first, rest)| {
        System::from_name(first).is_some()
            && !rest.contains([' ', '='])
            && first.starts_with(|letter: char| letter.is_ascii_lowercase())
    })
}
