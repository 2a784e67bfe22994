//! The lines and tables that the databases' clients print.

use crate::files::file::File;

/// A table's header must be within this many lines.
const HEADER_LINES_LIMIT: usize = 20;

#[derive(Clone, Copy)]
pub(in crate::files) struct Line<'t> {
    pub number: usize,
    pub text: &'t str,
}

/// A key with its value.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::files) struct Row<'t> {
    pub line: usize,
    pub key: &'t str,
    pub value: &'t str,
}

impl<'t> Line<'t> {
    /// Splits the line at the first separator.
    pub fn row(self, separator: &str) -> Option<Row<'t>> {
        let (key, value) = self.text.split_once(separator)?;
        Some(Row { line: self.number, key, value })
    }
}

/// The trimmed lines, without comments.
pub(in crate::files) fn lines<'a>(file: &File<'a>) -> Vec<Line<'a>> {
    let all = (1..).zip(file.text.lines()).map(|(number, text)| Line { number, text: text.trim_ascii() });
    all.filter(|line| !line.text.starts_with('#')).collect()
}

pub(in crate::files) fn find<'t>(rows: &[Row<'t>], key: &str) -> Option<Row<'t>> {
    rows.iter().copied().find(|row| row.key == key)
}

/// The rows of a table with these two columns, as psql and mysql print it: aligned, unaligned or as CSV.
pub(in crate::files) fn table<'t>(lines: &[Line<'t>], key_title: &str, value_title: &str) -> Option<Vec<Row<'t>>> {
    let mut lines = lines.iter();
    let header =
        lines.by_ref().take(HEADER_LINES_LIMIT).find_map(|line| Header::parse(line.text, key_title, value_title))?;
    Some(lines.filter_map(|line| header.row(*line)).collect())
}

struct Header {
    separator: char,
    key_column: usize,
    value_column: usize,
}

impl Header {
    fn parse(text: &str, key_title: &str, value_title: &str) -> Option<Self> {
        let separator = ['|', '\t', ','].into_iter().find(|separator| text.contains(*separator))?;
        let column = |title| cells(text, separator).position(|cell| cell.eq_ignore_ascii_case(title));
        Some(Self { separator, key_column: column(key_title)?, value_column: column(value_title)? })
    }

    fn row<'t>(&self, line: Line<'t>) -> Option<Row<'t>> {
        let key = cells(line.text, self.separator).nth(self.key_column)?;
        let mut value = cells(line.text, self.separator).nth(self.value_column).unwrap_or_default();
        // A list of standbys is quoted, because it has commas of its own.
        if self.separator == ','
            && self.value_column == 1
            && let Some((_, rest)) = line.text.split_once(',')
            && let Some(quoted) = rest.strip_prefix('"')
        {
            value = quoted.split("\",").next().unwrap_or_default().trim_end_matches('"');
        }
        Some(Row { line: line.number, key, value })
    }
}

fn cells(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let without_border = text.strip_prefix(separator).unwrap_or(text);
    without_border.split(separator).map(|cell| cell.trim_ascii().trim_matches('"'))
}
