//! Reads Jepsen's maps, in EDN or JSON, either one after another or in one vector.

use super::datum::ODD_MAP;
use super::edn::{self, Form};
use super::entry::{Entry, Kind};
use super::error::ReadError;
use super::events::Events;
use super::file::HistoryFile;
use super::input::{Window, too_long};
use super::{Format, json, models};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Syntax {
    Edn,
    Json,
}

#[derive(Clone, Copy)]
enum Position {
    Start,
    /// Among the maps, with the bracket that will close them.
    Inside(Option<char>),
    End,
}

pub(super) struct Maps {
    syntax: Syntax,
    position: Position,
    events: Events,
    /// Whether a map with one of Jepsen's types was read.
    pub is_jepsen: bool,
}

/// The length of the whitespace or the comment at the start.
pub(super) fn leading_blanks(window: Window) -> Result<usize, ReadError> {
    if !window.text.starts_with(';') {
        return Ok(window.text.len() - window.text.trim_start_matches(edn::is_blank).len());
    }
    let (comment, is_complete) = window.first_line();
    if is_complete { Ok(comment.len()) } else { Err(too_long(window.line)) }
}

impl Maps {
    pub fn new(syntax: Syntax) -> Self {
        Self { syntax, position: Position::Start, events: Events::default(), is_jepsen: false }
    }

    /// Reads blanks, a bracket or a map, and returns its length.
    pub fn step(&mut self, window: Window) -> Result<usize, ReadError> {
        let Window { text, line, is_last } = window;
        let blanks = leading_blanks(window)?;
        if blanks > 0 {
            return Ok(blanks);
        }
        let parse_edn = |text| edn::parse(text).map_err(|error| error.at(line, is_last));
        if let Some(discarded) = text.strip_prefix("#_") {
            return Ok(text.len() - parse_edn(discarded)?.1.len());
        }
        match self.position {
            Position::Start => {
                let closing = [('[', ']'), ('(', ')')].into_iter().find(|(opening, _)| text.starts_with(*opening));
                self.position = Position::Inside(closing.map(|(_, closing)| closing));
                Ok(usize::from(closing.is_some()))
            }
            Position::Inside(Some(closing)) if text.starts_with(closing) => {
                self.position = Position::End;
                Ok(1)
            }
            Position::Inside(_) => {
                let (form, rest) = if self.syntax == Syntax::Json { json::parse(window)? } else { parse_edn(text)? };
                self.add(&form, line)?;
                Ok(text.len() - rest.len())
            }
            Position::End => {
                Err(ReadError::at(line, "There is text after the history. Put each history in its own file."))
            }
        }
    }

    /// `line` is the last one of the file.
    pub fn finish(self, line: usize) -> Result<HistoryFile, ReadError> {
        if let Position::Inside(Some(closing)) = self.position {
            let message = format!("The closing {closing} is missing. Check that the file is complete.");
            return Err(ReadError::at(line, message));
        }
        self.events.finish(if self.syntax == Syntax::Json { Format::JepsenJson } else { Format::JepsenEdn }, Vec::new())
    }

    fn add(&mut self, form: &Form, line: usize) -> Result<(), ReadError> {
        let error = |edn: &str, json: &str| ReadError::at(line, if self.syntax == Syntax::Json { json } else { edn });
        // Newer versions of Jepsen print records, which are tagged maps.
        let items = match if let Form::Tagged(_, inner) = form { inner } else { form } {
            Form::Map(items) if items.len().is_multiple_of(2) => items,
            Form::Map(_) => return Err(ReadError::at(line, ODD_MAP)),
            Form::Invalid(reason) => return Err(ReadError::at(line, *reason)),
            _ => {
                return Err(error(
                    "Expected a map such as {:process 0, :type :invoke, :f :read, :value nil}.",
                    r#"Expected an object such as {"process":0,"type":"invoke","f":"read","value":null}."#,
                ));
            }
        };
        let field = |name: &str| {
            let mut values = items.chunks(2).filter(|entry| entry[0].name() == Some(name)).map(|entry| &entry[1]);
            match (values.next(), values.next()) {
                (value, None) => Ok(value),
                _ => Err(ReadError::at(line, format!("This entry has the key \"{name}\" twice. Remove one."))),
            }
        };
        if field("valid?")?.is_some() && field("process")?.is_none() {
            return Err(error(
                "This is a Jepsen test's results file. Give the history.edn in the same folder.",
                "This is a Jepsen test's results file. Give the history in the same folder.",
            ));
        }
        let kind = field("type")?.and_then(Form::name).and_then(Kind::parse);
        self.is_jepsen |= kind.is_some();
        let process = field("process")?;
        let function = field("f")?.and_then(Form::name);
        let value = field("value")?;
        if process.and_then(Form::name) == Some("nemesis") {
            self.events.nemesis_entries += 1;
            return Ok(());
        }
        // Histories of transactions often have no function or no process.
        models::refuse_transaction(value, line)?;
        let process =
            if let Some(Form::Atom(number)) = process { number.trim_end_matches('N').parse().ok() } else { None };
        let process = process.ok_or_else(|| {
            error(
                "The map needs a :process that is an integer or :nemesis.",
                r#"The object needs a "process" that is an integer or "nemesis"."#,
            )
        })?;
        let kind = kind.ok_or_else(|| {
            error(
                "The map needs a :type that is :invoke, :ok, :fail or :info.",
                r#"The object needs a "type" that is "invoke", "ok", "fail" or "info"."#,
            )
        })?;
        let function = function.ok_or_else(|| {
            error(
                "The map needs an :f such as :read or :write.",
                r#"The object needs an "f" such as "read" or "write"."#,
            )
        })?;
        let has_error =
            [field("error")?, field("exception")?].into_iter().flatten().any(|form| !matches!(form, Form::Nil));
        self.events.add(&Entry { line, process, kind, function, key: field("key")?, value, has_error })
    }
}
