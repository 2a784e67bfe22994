//! An author's comments, each kept with the field that it is about.

use std::collections::BTreeMap;

use toml::de::{DeTable, DeValue};
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

/// Whole lines of comments, by the path of their field. Those at the end of the file have the empty path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Comments(BTreeMap<String, String>);

/// The path of the field that begins at each byte offset.
type Starts = BTreeMap<usize, String>;

impl Comments {
    /// A comment at the end of a line is about the field before it, and any other about the field after it.
    pub fn read(source: &str, root: &DeTable<'_>) -> Self {
        let mut starts = Starts::new();
        find_fields("", root, &mut starts);
        let mut comments = Self::default();
        for token in Source::new(source).lex().filter(|token| token.kind() == TokenKind::Comment) {
            let start = token.span().start();
            let is_trailing = source[..start]
                .rsplit('\n')
                .next()
                .is_some_and(|line| !line.trim_start_matches('\u{feff}').trim().is_empty());
            let field = if is_trailing { starts.range(..start).next_back() } else { starts.range(start..).next() };
            let lines = comments.0.entry(field.map_or_default(|(_, path)| path.clone())).or_default();
            lines.push_str(source[start..token.span().end()].trim_end());
            lines.push('\n');
        }
        comments
    }

    /// Moves the comments of a list's entries to their new numbers. An entry without one loses its comments.
    pub fn renumber(&mut self, list: &str, new_number: impl Fn(usize) -> Option<usize>) {
        let prefix = format!("{list}[");
        for (path, lines) in core::mem::take(&mut self.0) {
            let entry = path.strip_prefix(&prefix).and_then(|rest| rest.split_once(']'));
            let path = match entry.map(|(number, rest)| (number.parse::<usize>(), rest)) {
                Some((Ok(number), rest)) => {
                    let Some(number) = new_number(number) else { continue };
                    format!("{prefix}{number}]{rest}")
                }
                _ => path,
            };
            self.0.insert(path, lines);
        }
    }

    pub fn take(&mut self, path: &str) -> String {
        self.0.remove(path).unwrap_or_default()
    }

    /// Takes the comments of a field and of everything in it.
    pub fn take_nested(&mut self, path: &str) -> String {
        let mut paths = vec![path.to_owned()];
        for prefix in [format!("{path}."), format!("{path}[")] {
            let later = self.0.range(prefix.clone()..).map(|(inner, _)| inner);
            paths.extend(later.take_while(|inner| inner.starts_with(&prefix)).cloned());
        }
        paths.iter().map(|path| self.take(path)).collect()
    }

    pub fn into_rest(self) -> String {
        self.0.into_values().collect()
    }
}

pub(super) fn child_path(outer: &str, key: &str) -> String {
    if outer.is_empty() { key.to_owned() } else { format!("{outer}.{key}") }
}

fn find_fields(outer: &str, table: &DeTable<'_>, starts: &mut Starts) {
    for (key, value) in table {
        let path = child_path(outer, key.get_ref());
        find_nested(&path, value.get_ref(), starts);
        starts.insert(key.span().start, path);
    }
}

fn find_nested(path: &str, value: &DeValue<'_>, starts: &mut Starts) {
    if let DeValue::Table(table) = value {
        find_fields(path, table, starts);
    } else if let DeValue::Array(entries) = value {
        for (number, entry) in (1..).zip(entries) {
            let path = format!("{path}[{number}]");
            find_nested(&path, entry.get_ref(), starts);
            starts.insert(entry.span().start, path);
        }
    }
}
