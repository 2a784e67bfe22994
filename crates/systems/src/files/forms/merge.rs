//! Merges YAML documents of which the later ones override the earlier.

use std::collections::BTreeSet;

use super::extract::Extract;
use crate::files::syntax::yaml::{Item, Member, Node};
use crate::system::System;

/// How the two values of a key combine.
pub(super) enum Rule {
    Replace,
    /// Mappings are merged by key, and anything else is replaced.
    Merge,
    /// Like `Merge`, but a null value changes nothing.
    MergeUnlessNull,
    /// Each value is a mapping, or a list of `NAME=VALUE`.
    Variables,
    /// Lists are joined. An item replaces an earlier one for which the function returns the same.
    Append(fn(Item<'_>) -> &str),
}

pub(super) struct Merger {
    /// Takes the keys that lead to a value.
    rule: fn(&[&str]) -> Rule,
    /// The lines on which an overridden value begins.
    overridden: BTreeSet<usize>,
}

impl Merger {
    pub fn new(rule: fn(&[&str]) -> Rule) -> Self {
        Self { rule, overridden: BTreeSet::new() }
    }

    pub fn merge_all(&mut self, documents: &[Node]) -> Node {
        documents.iter().fold(Node::Null, |earlier, later| self.merge(&earlier, later, &[]))
    }

    pub fn merge(&mut self, earlier: &Node, later: &Node, path: &[&str]) -> Node {
        match ((self.rule)(path), earlier, later) {
            (_, Node::Override(earlier), _) => self.merge(earlier, later, path),
            (_, _, Node::Override(_) | Node::Reset) => self.replace(earlier, later),
            (Rule::MergeUnlessNull | Rule::Variables | Rule::Append(_), _, Node::Null) => earlier.clone(),
            (Rule::Merge | Rule::MergeUnlessNull, Node::Mapping(earlier), Node::Mapping(later)) => {
                self.merge_members(earlier.to_vec(), later, path)
            }
            (Rule::Variables, ..) => self.merge_members(variables(earlier), &variables(later), path),
            (Rule::Append(identity), ..) => {
                let replaced: BTreeSet<&str> = list(later).iter().map(Item::root).map(identity).collect();
                let mut items = list(earlier).to_vec();
                for item in items.extract_if(.., |item| replaced.contains(identity(Item::root(item)))) {
                    self.discard(Item::root(&item));
                }
                items.extend_from_slice(list(later));
                Node::Sequence(items.into())
            }
            _ => self.replace(earlier, later),
        }
    }

    fn merge_members(&mut self, mut members: Vec<Member>, later: &[Member], path: &[&str]) -> Node {
        for member in later {
            let Some(earlier) = members.iter_mut().rfind(|earlier| earlier.key == member.key) else {
                members.push(member.clone());
                continue;
            };
            earlier.value = self.merge(&earlier.value, &member.value, &[path, &[&*member.key]].concat());
            if !matches!(earlier.value, Node::Mapping(_)) {
                earlier.line = member.line;
            }
        }
        Node::Mapping(members.into())
    }

    fn replace(&mut self, earlier: &Node, later: &Node) -> Node {
        let earlier = Item::root(earlier);
        if earlier.text().is_empty() || earlier.text() != Item::root(later).text() {
            self.discard(earlier);
        }
        later.clone()
    }

    fn discard(&mut self, item: Item) {
        if !item.text().is_empty() {
            self.overridden.insert(item.first_line());
        }
        for inner in item.items().chain(item.members().map(|(_, value)| value)) {
            self.discard(inner);
        }
    }

    /// Reports the order of the files, and marks the lines that no longer count.
    pub fn report(&self, extract: &mut Extract) {
        let file = extract.file;
        for (earlier, later) in file.segments.iter().zip(file.segments.iter().skip(1)) {
            let line = later.lines_before + 1;
            extract.warn(
                line,
                &format!(
                    "This file is merged after {}, and overrides it. Change a setting in the last file that has it.",
                    earlier.file.name
                ),
            );
            if later.file.is_base_layer() && !self.overridden.is_empty() {
                extract.gap(
                    line,
                    "A file with this name usually comes first. Give the files in the order of `-f`.",
                    None,
                );
            }
        }
        let mut is_overridden = false;
        for (line, text) in (1..).zip(file.text.lines()) {
            // A value continues until the next key or list item.
            let continues = !text.contains(':') && !text.trim_ascii_start().starts_with("- ");
            is_overridden = self.overridden.contains(&line) || (is_overridden && continues);
            if !is_overridden {
                continue;
            }
            extract.used_lines.push(line);
            // Connection strings are taken from the text, not from the merged values.
            if extract.system == System::MongoDb && text.contains("mongodb") && text.contains('?') {
                extract.gap(line, "This connection string is overridden, so its options may not hold.", None);
            }
        }
    }
}

fn list(node: &Node) -> &[Node] {
    match node {
        Node::Sequence(items) => items,
        Node::Null | Node::Reset => &[],
        _ => std::slice::from_ref(node),
    }
}

fn variables(node: &Node) -> Vec<Member> {
    if let Node::Mapping(members) = node {
        return members.to_vec();
    }
    let variable = |item: Item| {
        let line = item.line;
        match item.text().split_once('=') {
            Some((name, text)) => {
                Member { key: name.into(), line, value: Node::Scalar { text: text.into(), is_quoted: true, line } }
            }
            None => Member { key: item.text().into(), line, value: Node::Null },
        }
    };
    Item::root(node).items().map(variable).collect()
}
