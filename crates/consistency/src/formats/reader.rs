//! Reads a file piece by piece: detects its format and passes the text to that format's parser.

use super::decoder::{Decoder, is_unmarked_utf16};
use super::error::ReadError;
use super::file::HistoryFile;
use super::input::{ENTRY_BYTES_LIMIT, Size, Window, no_operations};
use super::json_lines::JsonLines;
use super::log::Log;
use super::maps::{Maps, Syntax, leading_blanks};
use super::{edn, json};

/// The largest entry and its line end.
const WINDOW_BYTES: usize = ENTRY_BYTES_LIMIT + 2;
const UNMARKED_UTF16: &str = "This looks like UTF-16 without a byte order mark. Save the file as UTF-8.";

/// Reads a history from pieces of any size. It keeps only the operations, so a log can be larger than memory.
///
/// ```
/// use replicarium_consistency::formats::Reader;
///
/// let file = Reader::default().feed(b"0 :invoke :write 1\n0 :o")?.feed(b"k :write 1\n")?.finish()?;
/// assert_eq!(file.history.operations().len(), 1);
/// # Ok::<(), replicarium_consistency::formats::ReadError>(())
/// ```
#[derive(Default)]
pub struct Reader {
    decoder: Decoder,
    unread: String,
    lines_read: usize,
    /// Whether lines end in a carriage return alone. The start of the file decides.
    has_return_line_ends: Option<bool>,
    /// The blanks and comments before the first entry.
    blanks: Size,
    parser: Option<Parser>,
}

enum Parser {
    Log(Log),
    Maps(Maps),
    JsonLines(JsonLines),
}

impl Reader {
    /// Takes the next bytes of the file.
    ///
    /// # Errors
    /// As for [`super::read`]. An error in these bytes may only be reported by a later call.
    pub fn feed(mut self, bytes: &[u8]) -> Result<Self, ReadError> {
        for piece in bytes.chunks(WINDOW_BYTES) {
            self.decoder.decode(piece, &mut self.unread);
            if self.unread.len() >= 2 * WINDOW_BYTES {
                self.parse(false).map_err(|error| self.explain(error))?;
            }
        }
        Ok(self)
    }

    /// Ends the file.
    ///
    /// # Errors
    /// As for [`super::read`].
    pub fn finish(mut self) -> Result<HistoryFile, ReadError> {
        self.decoder.decode(&[], &mut self.unread);
        self.parse(true).map_err(|error| self.explain(error))?;
        let is_jepsen = self.is_jepsen();
        let file = match self.parser {
            None => Err(no_operations()),
            Some(Parser::Log(log)) => log.finish(),
            Some(Parser::Maps(maps)) => maps.finish(self.lines_read + 1),
            Some(Parser::JsonLines(lines)) => lines.finish(),
        };
        file.map_err(|error| ReadError { is_jepsen, ..error })
    }

    /// Parses as long as a whole window is left, or to the end of the file.
    fn parse(&mut self, is_complete: bool) -> Result<(), ReadError> {
        if *self.has_return_line_ends.get_or_insert_with(|| has_return_line_ends(first_window(&self.unread))) {
            self.unread = self.unread.replace('\r', "\n");
        }
        let mut rest = self.unread.as_str();
        while rest.len() > if is_complete { 0 } else { WINDOW_BYTES } {
            let text = first_window(rest);
            let window = Window { text, line: self.lines_read + 1, is_last: text.len() == rest.len() };
            let used = match &mut self.parser {
                Some(Parser::Log(log)) => log.step(window)?,
                Some(Parser::Maps(maps)) => maps.step(window)?,
                Some(Parser::JsonLines(lines)) => lines.step(window)?,
                None if is_unmarked_utf16(text) => return Err(ReadError::whole(UNMARKED_UTF16)),
                None => {
                    let blanks = leading_blanks(window)?;
                    self.blanks.add(blanks)?;
                    self.parser = (blanks == 0).then(|| detect(text));
                    blanks
                }
            };
            self.lines_read += rest[..used].matches('\n').count();
            rest = &rest[used..];
        }
        self.unread.drain(..self.unread.len() - rest.len());
        Ok(())
    }

    fn is_jepsen(&self) -> bool {
        match &self.parser {
            Some(Parser::Log(log)) => log.is_jepsen,
            Some(Parser::Maps(maps)) => maps.is_jepsen,
            Some(Parser::JsonLines(_)) | None => false,
        }
    }

    fn explain(&self, error: ReadError) -> ReadError {
        ReadError { is_jepsen: self.is_jepsen(), ..error }
    }
}

fn first_window(text: &str) -> &str {
    let end = (0..=WINDOW_BYTES.min(text.len())).rev().find(|&end| text.is_char_boundary(end));
    &text[..end.unwrap_or(0)]
}

fn has_return_line_ends(text: &str) -> bool {
    text.contains('\r') && !text.contains('\n')
}

fn detect(text: &str) -> Parser {
    let first = text.strip_prefix(['[', '(']).map_or(text, edn::skip_blanks);
    if first.strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with('"')) {
        let is_jepsen = json::is_jepsen(first).unwrap_or(first.len() < text.len());
        return if is_jepsen { Parser::Maps(Maps::new(Syntax::Json)) } else { Parser::JsonLines(JsonLines::default()) };
    }
    let is_tagged =
        first.strip_prefix('#').is_some_and(|rest| rest.starts_with(|next: char| next.is_alphabetic() || next == '_'));
    if is_tagged || first.is_empty() || first.starts_with(['{', ']', ')']) {
        return Parser::Maps(Maps::new(Syntax::Edn));
    }
    Parser::Log(Log::default())
}
