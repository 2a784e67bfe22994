//! Reads Jepsen's log and `history.txt`: after any prefix, a process, a type, a function, a value and perhaps an error.

use super::decoder::INVALID;
use super::entry::{Entry, Kind};
use super::error::ReadError;
use super::events::Events;
use super::file::HistoryFile;
use super::input::{NOT_TEXT, Size, Window, too_long};
use super::{Format, edn};
use crate::wording::count;

const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
/// The loggers of operations, in older and newer versions of Jepsen.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const TYPE_COLUMNS: [&str; 4] = ["\t:invoke\t", "\t:ok\t", "\t:fail\t", "\t:info\t"];
/// About how many characters the shortest operation has.
const SHORTEST_OPERATION: usize = 12;

/// What a line without an operation may be, given the lines before it.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Context {
    /// A mistake, in a file that has only operations.
    #[default]
    Operations,
    /// The next line of an operation's error.
    Error,
    /// Any message of a whole log.
    Log,
}

#[derive(Default)]
pub(super) struct Log {
    events: Events,
    /// Whether an operation or a message of Jepsen was read.
    pub is_jepsen: bool,
    context: Context,
    /// The text before that, which is limited because it may be anything.
    unrecognized: Size,
    /// Whether the next text is the rest of a line that was too long for the window.
    is_in_long_line: bool,
    /// Whether Jepsen's own logger has written an operation. Other loggers then only quote them.
    has_logged_operations: bool,
    other_lines: usize,
    last_other_line: usize,
    quotes: usize,
    first_quote: Option<usize>,
    first_stray_line: Option<usize>,
    first_invalid_line: Option<usize>,
    second_test: Option<usize>,
    /// The first ignored line that may have had an operation before it was overwritten, as by a crash.
    first_blanked_line: Option<usize>,
    /// The last line, if it ends in a read's result without a line end.
    unterminated_read: Option<usize>,
}

/// A line that has a process, a type and a function in a row.
struct Columns<'a> {
    prefix: &'a str,
    /// `None` for the nemesis.
    process: Option<i64>,
    kind: Kind,
    function: &'a str,
    rest: &'a str,
}

impl Log {
    /// Reads one line, or a part of a very long one, and returns its length.
    pub fn step(&mut self, window: Window) -> Result<usize, ReadError> {
        let (text, is_complete) = window.first_line();
        if !std::mem::replace(&mut self.is_in_long_line, !is_complete) && !text.trim().is_empty() {
            self.add(text.trim_end(), window.line, is_complete)?;
            let is_result = |line: Columns| line.kind == Kind::Ok && matches!(line.function, "read" | "get");
            if is_complete && !text.ends_with(char::is_whitespace) && columns(text).is_some_and(is_result) {
                self.unterminated_read = Some(window.line);
            }
        }
        if !self.is_jepsen {
            self.first_invalid_line = self.first_invalid_line.or(text.contains(INVALID).then_some(window.line));
            self.unrecognized.add(text.len()).map_err(|_| self.not_recognized())?;
        }
        Ok(text.len())
    }

    pub fn finish(self) -> Result<HistoryFile, ReadError> {
        if !self.is_jepsen {
            return Err(self.not_recognized());
        }
        if let Some(line) = self.first_stray_line
            && self.context != Context::Log
        {
            return Err(damaged(line));
        }
        if self.events.is_empty() && self.other_lines > 0 {
            let message = "The log ends with no operations of clients. Check that the test ran and logged them.";
            return Err(ReadError::at(self.last_other_line, message));
        }
        let others = (self.other_lines > 0).then(|| format!("Ignored {}.", count(self.other_lines, "other log line")));
        let quotes = self.first_quote.map(|line| {
            format!("Ignored {} that other loggers quoted, the first on line {line}.", count(self.quotes, "operation"))
        });
        let blanked = self.first_blanked_line.map(|line| {
            format!("Line {line} has bytes that are not text. If they replaced operations, the verdict may be wrong.")
        });
        let cut = self
            .unterminated_read
            .map(|line| format!("Line {line} has no line end, so the value that it read may be cut off."));
        self.events.finish(Format::JepsenLog, others.into_iter().chain(quotes).chain(blanked).chain(cut).collect())
    }

    fn not_recognized(&self) -> ReadError {
        const MESSAGE: &str =
            "The format is not recognized. Use JSON lines, Jepsen's log, EDN or JSON, or Porcupine's key-value text.";
        match self.first_invalid_line {
            Some(line) => ReadError::at(line, NOT_TEXT),
            None => ReadError::at(self.first_stray_line.unwrap_or(1), MESSAGE),
        }
    }

    fn add(&mut self, text: &str, line: usize, is_complete: bool) -> Result<(), ReadError> {
        let Some(columns) = columns(text) else { return self.add_other(text, line) };
        let is_logged = logged_message(columns.prefix) == Some("");
        if !columns.prefix.trim().is_empty() {
            self.context = Context::Log;
            if self.has_logged_operations && !is_logged {
                self.quotes += 1;
                self.first_quote.get_or_insert(line);
                return Ok(());
            }
        }
        self.is_jepsen = true;
        self.has_logged_operations |= is_logged;
        if let Some(line) = self.second_test {
            return Err(ReadError::at(line, "A second test starts here. Put each test's log in its own file."));
        }
        if has_type_column(columns.rest) {
            return Err(ReadError::at(line, "This line has two operations. Put each on its own line."));
        }
        let may_continue = self.add_event(&columns, line, is_complete)?;
        if self.context != Context::Log {
            self.context = if may_continue { Context::Error } else { Context::Operations };
        }
        Ok(())
    }

    /// Returns whether the line ends in free text, which may continue on the next lines.
    fn add_event(&mut self, columns: &Columns, line: usize, is_complete: bool) -> Result<bool, ReadError> {
        let &Columns { process, kind, function, rest, .. } = columns;
        let Some(process) = process else {
            self.events.nemesis_entries += 1;
            return Ok(true);
        };
        let (value, error) = edn::parse(rest).map_err(|error| error.at(line, is_complete))?;
        let has_error = !error.is_empty();
        if !is_complete && !has_error {
            return Err(too_long(line));
        }
        if has_error && (kind == Kind::Invoke || !error.starts_with(char::is_whitespace)) {
            return Err(damaged(line));
        }
        self.events.add(&Entry { line, process, kind, function, key: None, value: Some(&value), has_error })?;
        Ok(has_error)
    }

    fn add_other(&mut self, text: &str, line: usize) -> Result<(), ReadError> {
        if is_damaged_operation(text) && (self.is_jepsen || has_type_column(text)) {
            return Err(damaged(line));
        }
        self.other_lines += 1;
        self.last_other_line = line;
        if text.matches(INVALID).count() >= SHORTEST_OPERATION {
            self.first_blanked_line.get_or_insert(line);
        }
        let mut start = text.split_whitespace().take(4).map(|word| word.trim_matches(['[', ']', ':']));
        if start.any(|word| LEVELS.contains(&word)) {
            self.context = Context::Log;
            self.is_jepsen |= text.contains("jepsen.");
            if self.has_logged_operations && text.contains("jepsen.core") && text.contains("Running test") {
                self.second_test.get_or_insert(line);
            }
        }
        if self.context == Context::Operations {
            self.first_stray_line.get_or_insert(line);
        }
        Ok(())
    }
}

fn damaged(line: usize) -> ReadError {
    ReadError::at(line, "Expected an operation such as `0 :invoke :read nil`. Fix or remove this line.")
}

fn columns(text: &str) -> Option<Columns<'_>> {
    let mut start = text.trim_start();
    while !start.is_empty() {
        let (process, after) = word(start);
        let process = if process == ":nemesis" { Some(None) } else { process.parse().ok().map(Some) };
        if let Some(process) = process
            && let Some(kind) = kind(word(after).0)
        {
            let (function, rest) = word(word(after).1);
            // A nemesis may have any value as its function.
            if let Some(function) = function.strip_prefix(':').or(process.is_none().then_some(function)) {
                return Some(Columns { prefix: &text[..text.len() - start.len()], process, kind, function, rest });
            }
        }
        start = after;
    }
    None
}

/// The message of a line from one of the [`LOGGERS`].
fn logged_message(text: &str) -> Option<&str> {
    let after = LOGGERS.iter().find_map(|logger| Some(text.split_once(logger)?.1))?;
    let message = after.strip_prefix(':').or_else(|| after.trim_start().strip_prefix("- ")).unwrap_or(after);
    (message.len() < after.len() || after.starts_with(char::is_whitespace)).then(|| message.trim_start())
}

/// Whether a line without [`Columns`] starts like an operation or has a part of one.
fn is_damaged_operation(text: &str) -> bool {
    let logged = logged_message(text);
    // Indented text has an empty first word. It is part of a longer message.
    let (first, after) = word(logged.unwrap_or(text));
    let (second, after) = word(after);
    let is_process = first == ":nemesis" || first.parse::<i64>().is_ok();
    has_type_column(text)
        || kind(first).is_some()
        || (is_process && (second.starts_with(':') || (second.is_empty() && logged.is_some())))
        || (!first.is_empty() && !first.ends_with(":type") && kind(second).is_some() && after.starts_with(':'))
}

fn has_type_column(text: &str) -> bool {
    text.contains("\t:") && TYPE_COLUMNS.iter().any(|column| text.contains(column))
}

fn kind(word: &str) -> Option<Kind> {
    word.strip_prefix(':').and_then(Kind::parse)
}

/// The text up to the first whitespace, and the text from the next word on.
fn word(text: &str) -> (&str, &str) {
    text.split_once(char::is_whitespace).map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}
