//! Text output, line by line. Reports are built through it, so that untrusted names and titles can't control the
//! terminal.

use std::fmt::Display;

use replicarium_engine::text::visible;

/// Lines of text with control characters escaped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lines(String);

impl Lines {
    /// Adds a line. Line breaks, terminal controls and bidirectional overrides in it are escaped.
    pub fn add(&mut self, line: impl Display) {
        self.0.push_str(&visible(&line.to_string()));
        self.0.push('\n');
    }

    /// Adds an empty line.
    pub fn blank(&mut self) {
        self.0.push('\n');
    }

    /// Adds a section's heading between two empty lines.
    pub fn head(&mut self, heading: &str) {
        self.blank();
        self.add(heading);
        self.blank();
    }

    /// Adds other lines.
    pub fn append(&mut self, other: &Self) {
        self.0.push_str(&other.0);
    }

    /// All lines, each ending with a line break.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_in_a_line_are_escaped() {
        let mut lines = Lines::default();
        lines.add("a\nb\u{1b}[2J\u{202e}c");
        lines.blank();
        assert_eq!(lines.as_str(), "a\\nb\\u{1b}[2J\\u{202e}c\n\n");
    }
}
