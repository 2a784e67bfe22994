//! A draft of an exercise: the fields of its file as a tree.
//!
//! It may lack fields that an [`Exercise`](crate::Exercise) needs, and it preserves those that the editor has no
//! control for. Field paths are the same as in error messages, and count from 1: `criterion[1].title`.

mod comments;
mod write;

use replicarium_scenario::embedding::Document;
use toml::de::{DeTable, DeValue};

use self::comments::Comments;
use crate::error::ExerciseError;
use crate::limits::EXERCISE_SIZE_LIMIT_BYTES;

/// A TOML value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Field {
    /// A string.
    Text(String),
    /// A number, a boolean or a date, as written.
    Plain(String),
    /// A list.
    List(Vec<Field>),
    /// A table, in the order of the file.
    Table(Vec<(String, Field)>),
}

/// A draft of an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Manuscript {
    root: Field,
    comments: Comments,
}

/// One segment of a field path: a key, or a zero-based list index.
enum Step<'a> {
    Key(&'a str),
    Entry(usize),
}

fn steps(path: &str) -> impl Iterator<Item = Step<'_>> {
    path.split('.').flat_map(|part| {
        let (key, entry) = part.split_once('[').map_or((part, None), |(key, rest)| (key, Some(rest)));
        let entry = entry.and_then(|rest| rest.trim_end_matches(']').parse::<usize>().ok());
        let entry = entry.map(|number| Step::Entry(number.saturating_sub(1)));
        core::iter::once(Step::Key(key)).chain(entry)
    })
}

impl Field {
    /// A string field.
    #[must_use]
    pub fn text(text: &str) -> Self {
        Self::Text(text.to_owned())
    }

    /// A table of these fields.
    #[must_use]
    pub fn table<const N: usize>(fields: [(&str, Self); N]) -> Self {
        Self::Table(fields.into_iter().map(|(key, field)| (key.to_owned(), field)).collect())
    }

    /// Parses the contents of an inline table, without the braces. `None` if they are not valid TOML.
    #[must_use]
    pub fn entry(fields: &str) -> Option<Self> {
        let line = format!("entry = {{ {fields} }}");
        let root = DeTable::parse(&line).ok()?;
        root.get_ref().get("entry").map(|entry| Self::from_value(entry.get_ref()))
    }

    /// Formats a table as the contents of an inline table, without the braces.
    #[must_use]
    pub fn between_braces(&self) -> String {
        match self {
            Self::Table(fields) => write::between_braces(fields),
            Self::Text(_) | Self::Plain(_) | Self::List(_) => String::new(),
        }
    }

    /// A scalar's text as written. Empty for a list or a table.
    #[must_use]
    pub fn said(&self) -> &str {
        match self {
            Self::Text(text) | Self::Plain(text) => text,
            Self::List(_) | Self::Table(_) => "",
        }
    }

    /// The field at a path.
    #[must_use]
    pub fn get(&self, path: &str) -> Option<&Self> {
        steps(path).try_fold(self, |field, step| match (step, field) {
            (Step::Key(key), Self::Table(fields)) => fields.iter().find(|(name, _)| name == key).map(|(_, of)| of),
            (Step::Entry(index), Self::List(entries)) => entries.get(index),
            (Step::Key(_) | Step::Entry(_), _) => None,
        })
    }

    /// The entries of a list. Empty for anything else.
    #[must_use]
    pub fn entries(&self) -> &[Self] {
        match self {
            Self::List(entries) => entries,
            Self::Text(_) | Self::Plain(_) | Self::Table(_) => &[],
        }
    }

    fn from_value(value: &DeValue<'_>) -> Self {
        match value {
            DeValue::String(text) => Self::Text(text.to_string()),
            DeValue::Integer(number) => Self::Plain(number.to_string()),
            DeValue::Float(number) => Self::Plain(number.to_string()),
            DeValue::Boolean(is_true) => Self::Plain(is_true.to_string()),
            DeValue::Datetime(date) => Self::Plain(date.to_string()),
            DeValue::Array(entries) => {
                Self::List(entries.iter().map(|entry| Self::from_value(entry.get_ref())).collect())
            }
            DeValue::Table(table) => Self::from_table(table),
        }
    }

    /// The parser sorts keys, so restore the file's order from their positions.
    fn from_table(table: &DeTable<'_>) -> Self {
        let mut fields: Vec<(usize, (String, Self))> = table
            .iter()
            .map(|(key, value)| (key.span().start, (key.get_ref().to_string(), Self::from_value(value.get_ref()))))
            .collect();
        fields.sort_by_key(|(place, _)| *place);
        Self::Table(fields.into_iter().map(|(_, field)| field).collect())
    }
}

impl Manuscript {
    /// A draft with these fields.
    #[must_use]
    pub fn new<const N: usize>(fields: [(&str, Field); N]) -> Self {
        Self { root: Field::table(fields), comments: Comments::default() }
    }

    /// Parses a file, even if it is incomplete.
    ///
    /// # Errors
    /// If it is too big, or not valid TOML.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let size = source.len();
        let limit = EXERCISE_SIZE_LIMIT_BYTES;
        if size > limit {
            return Err(ExerciseError::TooBig { file: file.to_owned(), size, limit });
        }
        let document = Document::parse(file, source, &[], &[])?;
        Ok(Self { root: Field::from_table(document.root()), comments: Comments::read(source, document.root()) })
    }

    /// The field at a path.
    #[must_use]
    pub fn get(&self, path: &str) -> Option<&Field> {
        self.root.get(path)
    }

    /// A field's text. Empty if the field is missing.
    #[must_use]
    pub fn said(&self, path: &str) -> &str {
        self.get(path).map_or("", Field::said)
    }

    /// The entries of a list. Empty if the list is missing.
    #[must_use]
    pub fn entries(&self, path: &str) -> &[Field] {
        self.get(path).map_or(&[], Field::entries)
    }

    /// Sets a field, creating any missing tables and lists on its path.
    pub fn set(&mut self, path: &str, to: Field) {
        *self.get_or_create(path) = to;
    }

    fn get_or_create(&mut self, path: &str) -> &mut Field {
        let mut place = &mut self.root;
        for step in steps(path) {
            place = match step {
                Step::Key(key) => place.field(key),
                Step::Entry(index) => place.nth(index),
            };
        }
        place
    }

    /// Appends an entry to a list, creating the list if needed.
    pub fn push(&mut self, path: &str, entry: Field) {
        let next = self.entries(path).len() + 1;
        self.set(&format!("{path}[{next}]"), entry);
    }

    /// Inserts an entry at the start of a list, creating the list if needed.
    pub fn push_front(&mut self, path: &str, entry: Field) {
        let entries = core::iter::once(entry).chain(self.entries(path).iter().cloned()).collect();
        self.set(path, Field::List(entries));
        self.comments.renumber(path, |number| Some(number + 1));
    }

    /// Removes a field or a list entry. A list or a named table that becomes empty is removed too.
    pub fn remove(&mut self, path: &str) {
        if self.get(path).is_none() {
            return;
        }
        let (outer, last) = match path.rsplit_once(['.', '[']) {
            Some((outer, last)) => (outer, last),
            None => ("", path),
        };
        let is_entry = path.ends_with(']');
        let place = if outer.is_empty() { &mut self.root } else { self.get_or_create(outer) };
        match place {
            Field::Table(fields) => {
                fields.retain(|(key, _)| key != last);
                if fields.is_empty() && !outer.ends_with(']') {
                    self.remove(outer);
                }
            }
            Field::List(entries) if is_entry => {
                let number: usize = last.trim_end_matches(']').parse().unwrap_or_default();
                if (1..=entries.len()).contains(&number) {
                    entries.remove(number - 1);
                    self.comments.renumber(outer, |old| (old != number).then(|| old - usize::from(old > number)));
                }
                if self.entries(outer).is_empty() {
                    self.remove(outer);
                }
            }
            Field::List(_) | Field::Text(_) | Field::Plain(_) => {}
        }
    }

    /// The text of its file.
    #[must_use]
    pub fn text(&self) -> String {
        write::file(&self.root, self.comments.clone())
    }
}

impl Field {
    /// A table's field, created if missing. Any other value is replaced with a table first.
    fn field(&mut self, key: &str) -> &mut Self {
        if !matches!(self, Self::Table(_)) {
            *self = Self::Table(Vec::new());
        }
        let Self::Table(fields) = self else { return self };
        let at = fields.iter().position(|(name, _)| name == key).unwrap_or_else(|| {
            fields.push((key.to_owned(), Self::Table(Vec::new())));
            fields.len() - 1
        });
        &mut fields[at].1
    }

    /// A list's entry, or a new last entry if `index` is out of range. Any other value is replaced with a list first.
    fn nth(&mut self, index: usize) -> &mut Self {
        if !matches!(self, Self::List(_)) {
            *self = Self::List(Vec::new());
        }
        let Self::List(entries) = self else { return self };
        let at = index.min(entries.len());
        if at == entries.len() {
            entries.push(Self::Table(Vec::new()));
        }
        &mut entries[at]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_stay_with_their_fields() {
        let source = "# top\nhints = [\n  # first\n  '#1',\n]\ntitle = 'A' # short\n\
                      # about one\n[[criterion]]\nid = 'one'\n# about two\n[[criterion]]\nid = 'two' # keep\n# end";
        let expected = "# short\ntitle = \"A\"\n# top\n# first\nhints = [\"#1\"]\n\n\
                        # about two\n[[criterion]]\n# keep\nid = \"two\"\n# end\n";
        for source in [source.to_owned(), format!("\u{feff}{}", source.replace('\n', "\r\n"))] {
            let mut manuscript = Manuscript::read("a.toml", &source).unwrap();
            manuscript.remove("criterion[1]");
            assert_eq!(manuscript.text(), expected);
        }
        assert_eq!(Manuscript::read("a.toml", expected).unwrap().text(), expected);
    }

    #[test]
    fn a_new_first_entry_takes_no_comment_and_a_cleared_table_disappears() {
        let source = "# mine\n[[solution]]\ntitle = 'A'\n[limits]\nfaults = 1";
        let mut manuscript = Manuscript::read("a.toml", source).unwrap();
        manuscript.push_front("solution", Field::table([("title", Field::text("B"))]));
        manuscript.remove("limits.faults");
        manuscript.remove("teacher.beliefs");
        assert_eq!(manuscript.text(), "[[solution]]\ntitle = \"B\"\n\n# mine\n[[solution]]\ntitle = \"A\"\n");
    }

    #[test]
    fn field_paths_match_those_in_error_messages() {
        let mut manuscript = Manuscript::new([("title", Field::text("A"))]);
        manuscript.set("criterion[1].title", Field::text("One"));
        manuscript.push("criterion", Field::table([("title", Field::text("Two"))]));
        manuscript.push("criterion[2].expect", Field::entry("verdict = \"safe\"").unwrap());
        assert_eq!(manuscript.said("criterion[2].expect[1].verdict"), "safe");
        assert_eq!((manuscript.said("criterion[3].title"), manuscript.entries("hints").len()), ("", 0));
        manuscript.remove("criterion[1]");
        assert_eq!(manuscript.said("criterion[1].title"), "Two");
        manuscript.remove("criterion[1].expect[1]");
        assert!(manuscript.get("criterion[1].expect").is_none());
        manuscript.remove("title");
        assert_eq!(manuscript.text(), "[[criterion]]\ntitle = \"Two\"\n");
    }
}
