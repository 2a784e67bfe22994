//! How Compose merges the keys that are read.
//!
//! A later command replaces an earlier one, variables are merged by name and mounts by their target, and `!reset` and
//! `!override` apply.

use crate::files::forms::merge::Rule;
use crate::files::syntax::yaml::Item;

pub(super) fn rule(path: &[&str]) -> Rule {
    match path {
        ["services", _, "command" | "entrypoint"] | ["services", _, "environment", _] => Rule::Replace,
        ["services", _, "environment"] => Rule::Variables,
        ["services", _, "volumes" | "configs"] => Rule::Append(|item| MountPaths::from_item(item).target),
        ["services", _, "tmpfs" | "env_file" | "ports"] => Rule::Append(whole_text),
        _ => Rule::MergeUnlessNull,
    }
}

fn whole_text(item: Item<'_>) -> &str {
    item.text()
}

/// A mount in the short or the long syntax. Its target identifies it in a merge.
pub(super) struct MountPaths<'n> {
    pub source: &'n str,
    pub target: &'n str,
}

impl<'n> MountPaths<'n> {
    pub fn from_item(item: Item<'n>) -> Self {
        let text = item.text();
        // The target is the last absolute path, since a source can have colons of its own.
        let paths = match text.rfind(":/") {
            Some(at) => Self { source: &text[..at], target: text[at + 1..].split(':').next().unwrap_or_default() },
            None if text.is_empty() => Self { source: item.get("source").text(), target: item.get("target").text() },
            None => Self { source: "", target: text },
        };
        Self { target: paths.target.trim_end_matches('/'), ..paths }
    }
}
