//! A given file, and places in it.

use std::fmt;

use super::reading::{FileError, Origin};
use crate::system::System;

const PLACEHOLDERS: [&str; 5] = ["{{", "{%", "<%", "${", "$("];
const TEMPLATE: &str = "this line is part of a template; give the rendered file, as the server reads it, or the output of `helm template` or `docker compose config`";

#[derive(Clone)]
pub(super) struct File<'a> {
    pub index: usize,
    /// The index of the given file that it was taken from, or its own.
    pub origin: usize,
    /// For each of its lines, the line of the given file that it came from. Empty for a given file.
    pub lines: &'a [usize],
    /// The given files whose lines it joins. Empty unless there are several.
    pub segments: &'a [Segment<'a>],
    pub priority: Priority,
    pub name: String,
    /// Whether it was given without a name.
    pub is_pasted: bool,
    /// The name without folders, in lower case.
    pub base_name: String,
    /// The text without a byte order mark.
    pub text: &'a str,
    pub has_byte_order_mark: bool,
    /// The system whose format it has, if that was recognized.
    pub format: Option<System>,
}

/// A given file within a joined text.
pub(super) struct Segment<'a> {
    pub file: &'a File<'a>,
    pub lines_before: usize,
}

/// Where a value was written. Later variants override earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Priority {
    File,
    /// A command line or an environment variable.
    Option,
    /// What a running server reports.
    Live,
}

impl Priority {
    pub fn origin(self) -> Origin {
        if self == Self::Live { Origin::Observed } else { Origin::File }
    }
}

#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub file: &'a File<'a>,
    /// The file to name in messages. It differs from `file` if that joins several.
    pub source: &'a File<'a>,
    /// The line in the given file.
    pub line: usize,
    /// The line in the text of `file`.
    row: usize,
}

impl<'a> File<'a> {
    pub fn new(index: usize, name: &str, text: &'a str) -> Result<Self, FileError> {
        let is_pasted = name.is_empty();
        let name = if is_pasted { "pasted text" } else { name }.replace(char::is_control, "?");
        let base_name = name.rsplit(['/', '\\']).next().unwrap_or_default().to_ascii_lowercase();
        let bare = text.strip_prefix('\u{feff}');
        let file = Self {
            index,
            origin: index,
            lines: &[],
            segments: &[],
            priority: Priority::File,
            name,
            is_pasted,
            base_name,
            text: bare.unwrap_or(text),
            has_byte_order_mark: bare.is_some(),
            format: None,
        };
        if text.contains('\0') {
            return Err(file.error("this is binary data or UTF-16; save the file as UTF-8 text"));
        }
        Ok(file)
    }

    /// A condition or loop decides which of the other lines count.
    pub fn refuse_template(&self) -> Result<(), FileError> {
        let is_directive = |line: &str| PLACEHOLDERS.iter().any(|mark| line.trim_ascii_start().starts_with(mark));
        self.text.lines().position(is_directive).map_or(Ok(()), |index| Err(self.at(index + 1).error(TEMPLATE)))
    }

    pub fn refuse_lone_returns(&self) -> Result<(), FileError> {
        if !self.text.trim_ascii().contains('\n') && self.text.trim_ascii().contains('\r') {
            return Err(self.at(1).error("the server does not end a line at CR alone; save the file with LF or CRLF"));
        }
        Ok(())
    }

    /// Whether it has the name of the file that Compose or Helm starts from.
    pub fn is_base_layer(&self) -> bool {
        matches!(self.base_name.split_once('.'), Some(("compose" | "docker-compose" | "values", "yaml" | "yml")))
    }

    pub fn at(&self, row: usize) -> Place<'_> {
        let line = self.lines.get(row.saturating_sub(1)).copied().unwrap_or(row);
        match self.segments.iter().rfind(|segment| segment.lines_before < line) {
            Some(segment) => Place { file: self, source: segment.file, line: line - segment.lines_before, row },
            None => Place { file: self, source: self, line, row },
        }
    }

    pub fn error(&self, message: impl Into<String>) -> FileError {
        FileError { file: self.name.clone(), ..FileError::general(message) }
    }
}

impl Place<'_> {
    /// An error that rendering a template would not cure.
    pub fn refusal(self, message: impl Into<String>) -> FileError {
        FileError { line: Some(self.line), ..self.source.error(message) }
    }

    /// An error in the line's text, unless a template's placeholder explains it.
    pub fn error(self, message: impl Into<String>) -> FileError {
        let line = self.file.text.lines().nth(self.row.saturating_sub(1)).unwrap_or_default();
        let code = line.split('#').next().unwrap_or_default();
        let is_template = PLACEHOLDERS.iter().any(|mark| code.contains(mark));
        if is_template { self.refusal(TEMPLATE) } else { self.refusal(message) }
    }
}

impl fmt::Display for Place<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}, line {}", self.source.name, self.line)
    }
}
