//! Reads and writes our own format: one JSON object per line.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value as Json;

use super::Format;
use super::decoder::INVALID;
use super::error::ReadError;
use super::file::{HistoryFile, Notation};
use super::input::{NOT_TEXT, OPERATIONS_LIMIT, Size, Window, push, too_long, too_many};
use super::json::reason;
use crate::history::{Call, Edit, History, HistoryTime, Operation, Outcome, TimeUnit, Value};
use crate::wording::shown;

const FORMAT: &str = "replicarium-history";
/// Version 2 adds edits. A history without any is still written as version 1.
const VERSION: u64 = 2;

/// Any line: the header, an initial value or an operation.
#[derive(Default, PartialEq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
struct Line {
    #[serde(skip_serializing_if = "Option::is_none")]
    format: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    initial: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    op: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    from: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    value: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    start: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    end: Option<Json>,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rolled_back: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<Json>,
}

/// Distinguishes `null` from a missing field.
fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Json>, D::Error> {
    Json::deserialize(deserializer).map(Some)
}

#[derive(Default)]
pub(super) struct JsonLines {
    history: History,
    initial: BTreeMap<String, Option<Value>>,
    size: Size,
    has_lines: bool,
}

impl JsonLines {
    /// Reads one line and returns its length.
    pub fn step(&mut self, window: Window) -> Result<usize, ReadError> {
        let (text, is_complete) = window.first_line();
        self.size.add(text.len())?;
        if !is_complete {
            return Err(too_long(window.line));
        }
        if text.contains(INVALID) {
            return Err(ReadError::at(window.line, NOT_TEXT));
        }
        if !text.trim().is_empty() {
            self.add(text.trim(), window.line)?;
            self.has_lines = true;
        }
        Ok(text.len())
    }

    fn add(&mut self, text: &str, number: usize) -> Result<(), ReadError> {
        let error = |message: String| ReadError::at(number, message);
        let line = parse(text).map_err(error)?;
        if line.format.is_some() {
            if self.has_lines {
                return Err(error("The header must be the first line. Put each history in its own file.".to_owned()));
            }
            self.history = header(line).map_err(error)?;
        } else if line.initial.is_some() {
            let (key, value) = initial_value(line).map_err(error)?;
            if self.initial.len() == OPERATIONS_LIMIT {
                return Err(too_many(number));
            }
            if self.initial.insert(key, value).is_some() {
                return Err(error("This key already has an initial value. Remove one of them.".to_owned()));
            }
        } else {
            push(&mut self.history, operation(&line).map_err(error)?, number)?;
        }
        Ok(())
    }

    /// The history may be empty, as after a run without clients.
    pub fn finish(self) -> Result<HistoryFile, ReadError> {
        let Self { mut history, initial, .. } = self;
        let has_initial = !initial.is_empty() || history.default_initial.is_some();
        for (key, value) in initial {
            match value {
                Some(value) => history.set_initial(&key, value),
                None if history.default_initial.is_none() => {}
                None => {
                    return Err(ReadError::whole(
                        "A key can't start absent if the header has \"initial\". Remove one of the two.",
                    ));
                }
            }
        }
        let format = Format::JsonLines;
        let notation = Notation::Plain;
        Ok(HistoryFile {
            history,
            format,
            notes: Vec::new(),
            notation,
            has_initial,
            additions: None,
            failed_cas: Vec::new(),
        })
    }
}

fn parse(text: &str) -> Result<Line, String> {
    const FIX: &str = "Write one complete JSON object per line.";
    if !text.starts_with('{') {
        return Err(format!("This line is not an object. {FIX}"));
    }
    serde_json::from_str(text).map_err(|error| {
        let reason = reason(&error);
        let fix = if error.is_data() { "Fix or remove that field." } else { FIX };
        format!("Invalid JSON at column {}: {reason}. {fix}", error.column())
    })
}

fn header(line: Line) -> Result<History, String> {
    if line.format.as_deref() != Some(FORMAT) || !matches!(line.version, Some(1..=VERSION)) {
        return Err(format!(
            "The header needs \"format\": \"{FORMAT}\" and \"version\": 1 or {VERSION}. A later version needs a newer Replicarium."
        ));
    }
    let mut history = History::new(match line.time.as_deref() {
        Some("microseconds") => TimeUnit::Microseconds,
        Some("order") | None => TimeUnit::Order,
        Some(_) => return Err("\"time\" must be \"microseconds\", or \"order\" for any other unit.".to_owned()),
    });
    if line.initial.is_some() {
        history.default_initial = value("initial", line.initial.as_ref())?;
    }
    if (Line { format: None, version: None, time: None, initial: None, note: None, ..line }) != Line::default() {
        return Err("The header has fields of an operation. Move them to their own line.".to_owned());
    }
    Ok(history)
}

fn initial_value(line: Line) -> Result<(String, Option<Value>), String> {
    let pair = (key(&line)?, value("initial", line.initial.as_ref())?);
    if (Line { key: None, initial: None, note: None, ..line }) != Line::default() {
        return Err("A line with \"initial\" takes only \"key\". Move the other fields to their own line.".to_owned());
    }
    Ok(pair)
}

fn item(value: Value) -> Result<Value, String> {
    let is_line = !value.identity().is_empty() && !value.identity().contains('\n');
    if is_line { Ok(value) } else { Err("An item of a set is one line that is not empty. Fix this value.".to_owned()) }
}

fn operation(line: &Line) -> Result<Operation, String> {
    const NO_INTEGER: &str = "\"value\" must be an integer: the step of an increment, of at most 64 bits, or the characters to erase, from 0 to 4294967295.";
    let written = || {
        value("value", line.value.as_ref())?
            .ok_or("\"value\" is null. Use \"op\": \"delete\" to remove a value.".to_owned())
    };
    let call = match line.op.as_deref() {
        Some("read") => Call::Read,
        Some("write") => Call::Write(written()?),
        Some("delete") if line.value.as_ref().is_none_or(Json::is_null) => Call::Delete,
        Some("delete") => return Err("A delete has no \"value\". Remove it.".to_owned()),
        Some("cas") => Call::CompareAndSet { from: value("from", line.from.as_ref())?, to: written()? },
        Some("append") => Call::Append(written()?),
        Some("increment") => Call::Edit(Edit::Increment(line.value.as_ref().and_then(Json::as_i64).ok_or(NO_INTEGER)?)),
        Some("add") => Call::Edit(Edit::Add(item(written()?)?)),
        Some("remove") => Call::Edit(Edit::Remove(item(written()?)?)),
        Some("insert") => {
            Call::Edit(Edit::Insert { at: line.at.unwrap_or(u32::MAX), text: written()?.identity().to_owned() })
        }
        Some("erase") => {
            let count = line.value.as_ref().and_then(Json::as_u64).and_then(|count| count.try_into().ok());
            let at = line.at.ok_or("An erase needs \"at\", the number of characters before those to erase.")?;
            Call::Edit(Edit::Erase { at, count: count.ok_or(NO_INTEGER)? })
        }
        other => {
            let found = other.map_or("missing".to_owned(), shown);
            return Err(format!(
                "\"op\" is {found}. Use \"read\", \"write\", \"delete\", \"cas\", \"append\", \"increment\", \"add\", \"remove\", \"insert\" or \"erase\"."
            ));
        }
    };
    if line.from.as_ref().is_some_and(|from| !from.is_null()) && !matches!(call, Call::CompareAndSet { .. }) {
        return Err("Only a \"cas\" has \"from\". Remove it.".to_owned());
    }
    if line.at.is_some() && !matches!(call, Call::Edit(Edit::Insert { .. } | Edit::Erase { .. })) {
        return Err("Only an \"insert\" or an \"erase\" has \"at\". Remove it.".to_owned());
    }
    if line.version.is_some() || line.time.is_some() {
        return Err("\"version\" and \"time\" belong in the header. An operation has \"start\" and \"end\".".to_owned());
    }
    let end = || {
        moment("end", line.end.as_ref())
            .map_err(|problem| problem + " Without a response, write \"outcome\": \"unknown\".")
    };
    let outcome = match line.outcome.as_deref().unwrap_or("ok") {
        "ok" if call == Call::Read => Outcome::Read(end()?, value("value", line.value.as_ref())?),
        "ok" => Outcome::Ok(end()?),
        "failed" => Outcome::Failed(end()?),
        "mismatch" => Outcome::Mismatch(end()?),
        "unknown" => Outcome::Unknown,
        other => {
            return Err(format!(
                "\"outcome\" is {}. Use \"ok\", \"failed\", \"mismatch\" or \"unknown\".",
                shown(other)
            ));
        }
    };
    let client = name("client", line.client.as_ref())?;
    let start = moment("start", line.start.as_ref())?;
    Ok(Operation::new(client, key(line)?, call, start, outcome).with_rolled_back(line.rolled_back == Some(true)))
}

fn key(line: &Line) -> Result<String, String> {
    name("key", line.key.as_ref())
}

fn name(field: &str, json: Option<&Json>) -> Result<String, String> {
    match json {
        Some(Json::String(text)) => Ok(text.clone()),
        Some(Json::Number(number)) if !number.is_f64() => Ok(number.to_string()),
        _ => Err(format!("\"{field}\" must be given as a string or an integer.")),
    }
}

fn value(field: &str, json: Option<&Json>) -> Result<Option<Value>, String> {
    match json {
        None => Err(format!("\"{field}\" is missing. Add it, with null for an absent value.")),
        Some(Json::Null) => Ok(None),
        Some(Json::Array(items)) => {
            let items = items.iter().map(|one| Ok(item(Value::new(name(field, Some(one))?))?.identity().to_owned()));
            let items = items.collect::<Result<Vec<String>, String>>()?;
            Ok(Some(Value::new(items.join("\n")).with_label(format!("{{{}}}", items.join(", ")))))
        }
        Some(Json::Object(map)) if map.len() == 2 => {
            Ok(Some(Value::new(name("id", map.get("id"))?).with_label(name("label", map.get("label"))?)))
        }
        _ => name(field, json).map(|identity| Some(Value::new(identity))),
    }
}

fn moment(field: &str, json: Option<&Json>) -> Result<HistoryTime, String> {
    let moment = match json {
        Some(Json::Array(pair)) if pair.len() == 2 => {
            pair[0].as_u64().zip(pair[1].as_u64()).map(|(time, sequence)| HistoryTime::new(time, sequence))
        }
        _ => json.and_then(Json::as_u64).map(HistoryTime::from),
    };
    moment.ok_or_else(|| format!("\"{field}\" must be given as an integer from 0, or as [time, sequence]."))
}

/// A history as JSON lines. References become notes, since a reader refers to lines instead.
#[must_use]
pub fn write_json_lines(history: &History) -> String {
    let time = if history.unit() == TimeUnit::Microseconds { "microseconds" } else { "order" };
    let header = Line {
        format: Some(FORMAT.to_owned()),
        version: Some(if history.operations().iter().any(|one| matches!(one.call, Call::Edit(_))) {
            VERSION
        } else {
            1
        }),
        time: Some(time.to_owned()),
        initial: history.default_initial.as_ref().map(value_json),
        ..Line::default()
    };
    let initial = history.initial.iter().map(|(key, value)| Line {
        key: Some(key.as_str().into()),
        initial: Some(value_json(value)),
        ..Line::default()
    });
    let operations = history.operations().iter().map(|operation| operation_line(history, operation));
    // Serializing can't fail, since every map has strings as keys.
    [header]
        .into_iter()
        .chain(initial)
        .chain(operations)
        .map(|line| serde_json::to_string(&line).unwrap_or_default() + "\n")
        .collect()
}

fn operation_line(history: &History, operation: &Operation) -> Line {
    let nullable = |value: Option<&Value>| value.map_or(Json::Null, value_json);
    let (op, from, mut value) = match &operation.call {
        Call::Read => ("read", None, None),
        Call::Write(value) => ("write", None, Some(value_json(value))),
        Call::Delete => ("delete", None, None),
        Call::CompareAndSet { from, to } => ("cas", Some(nullable(from.as_ref())), Some(value_json(to))),
        Call::Append(value) => ("append", None, Some(value_json(value))),
        Call::Edit(Edit::Increment(by)) => ("increment", None, Some((*by).into())),
        Call::Edit(Edit::Add(item)) => ("add", None, Some(value_json(item))),
        Call::Edit(Edit::Remove(item)) => ("remove", None, Some(value_json(item))),
        Call::Edit(Edit::Insert { text, .. }) => ("insert", None, Some(text.as_str().into())),
        Call::Edit(Edit::Erase { count, .. }) => ("erase", None, Some((*count).into())),
    };
    let at = match operation.call {
        Call::Edit(Edit::Insert { at, .. }) => (at != u32::MAX).then_some(at),
        Call::Edit(Edit::Erase { at, .. }) => Some(at),
        _ => None,
    };
    let outcome = match &operation.outcome {
        Outcome::Ok(_) => None,
        Outcome::Read(_, seen) => {
            value = Some(nullable(seen.as_ref()));
            None
        }
        Outcome::Failed(_) => Some("failed"),
        Outcome::Mismatch(_) => Some("mismatch"),
        Outcome::Unknown => Some("unknown"),
    };
    let reference_name = history.reference_name.unwrap_or("reference");
    Line {
        client: Some(operation.client.as_str().into()),
        key: Some(operation.key.as_str().into()),
        op: Some(op.to_owned()),
        from,
        value,
        at,
        start: Some(moment_json(operation.invoked)),
        end: operation.outcome.moment().map(moment_json),
        outcome: outcome.map(str::to_owned),
        rolled_back: operation.rolled_back.then_some(true),
        note: operation.reference.map(|number| format!("{reference_name} {number}").into()),
        ..Line::default()
    }
}

fn value_json(value: &Value) -> Json {
    if value.label() == value.identity() {
        value.identity().into()
    } else {
        serde_json::json!({ "id": value.identity(), "label": value.label() })
    }
}

fn moment_json(moment: HistoryTime) -> Json {
    if moment.sequence == 0 { moment.time.into() } else { serde_json::json!([moment.time, moment.sequence]) }
}
