//! Jepsen's counters and sets. Both have the function `:add`, so the results of reads tell them apart.

use super::datum::Datum;
use super::edn::{self, Form};
use super::entry::{Event, Function, Kind};
use super::error::ReadError;
use crate::history::{Call, Edit, Value};
use crate::wording::shown;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Additions {
    Counter,
    Set,
}

impl Additions {
    /// None if no operation adds or removes.
    pub fn from_events(events: &[Event]) -> Result<Option<Self>, ReadError> {
        let Some(first) = events.iter().find(|event| matches!(event.function, Function::Add | Function::Remove)) else {
            return Ok(None);
        };
        let is_result =
            |event: &&Event| event.kind == Kind::Ok && event.function.is_read() && event.value != Datum::Nil;
        let message =
            "No read returned a value, so there is nothing to check these additions against. End the test with a read.";
        let result = events.iter().find(is_result).ok_or_else(|| ReadError::at(first.line, message))?;
        Ok(Some(if result.value.is_collection() { Self::Set } else { Self::Counter }))
    }

    pub fn noun(self) -> &'static str {
        match self {
            Self::Counter => "counter",
            Self::Set => "set",
        }
    }

    /// What every key starts with. It also stands for `nil`.
    pub fn zero(self) -> Value {
        match self {
            Self::Counter => Value::new("0"),
            Self::Set => Value::new("").with_label("#{}"),
        }
    }

    pub fn note(self) -> String {
        match self {
            Self::Counter => "Read as a counter, because reads return single values.",
            Self::Set => "Read as a set, because reads return collections.",
        }
        .to_owned()
    }

    pub fn call(self, event: &Event) -> Result<Call, ReadError> {
        let item = || Value::new(event.value.edn());
        Ok(match (self, event.function) {
            (_, Function::Read | Function::Get) => Call::Read,
            (_, Function::Write | Function::Put) => {
                Call::Write(self.value(&event.value, event.line)?.unwrap_or(self.zero()))
            }
            (_, Function::Delete) => Call::Write(self.zero()),
            (Self::Counter, Function::Add) => Call::Edit(Edit::Increment(integer(&event.value, event.line)?)),
            (Self::Set, Function::Add) => Call::Edit(Edit::Add(item())),
            (Self::Set, Function::Remove) => Call::Edit(Edit::Remove(item())),
            _ => {
                return Err(ReadError::at(
                    event.line,
                    "This operation doesn't fit the others. A counter has :add and :read, and a set also :remove.",
                ));
            }
        })
    }

    /// A whole counter or set.
    pub fn value(self, datum: &Datum, line: usize) -> Result<Option<Value>, ReadError> {
        let text = datum.edn();
        let items = match (self, edn::parse(&text)) {
            _ if *datum == Datum::Nil => return Ok(None),
            (Self::Counter, _) => return Ok(Some(Value::new(integer(datum, line)?.to_string()))),
            (Self::Set, Ok((Form::Set(items) | Form::Sequence(items), _))) => items,
            _ => {
                return Err(ReadError::at(
                    line,
                    format!("{} is not a set or a list of items. Fix this value.", shown(&text)),
                ));
            }
        };
        let items: Result<Vec<String>, String> = items.iter().map(|item| Ok(Datum::new(item)?.edn())).collect();
        Ok(Some(Value::new(items.map_err(|problem| ReadError::at(line, problem))?.join("\n")).with_label(shown(&text))))
    }
}

fn integer(datum: &Datum, line: usize) -> Result<i64, ReadError> {
    let text = datum.edn();
    text.parse().map_err(|_| {
        ReadError::at(line, format!("A counter needs a 64-bit integer, not {}. Fix this value.", shown(&text)))
    })
}
