//! The phrases that sentences, labels and reports share.

use crate::history::{Call, Edit, History, Operation, Outcome, TimeUnit, Value};

const SHOWN_CHARACTERS_LIMIT: usize = 40;

/// Outside text on one short line. The middle is cut, since values that grow by appends differ at the end.
pub(crate) fn shown(text: &str) -> String {
    if text.is_empty() {
        return "\"\"".to_owned();
    }
    let length = text.chars().count();
    let half = SHOWN_CHARACTERS_LIMIT / 2;
    let mut result = String::new();
    for (index, character) in text.chars().enumerate() {
        if length <= SHOWN_CHARACTERS_LIMIT || index < half - 1 || index >= length - half {
            let invisible = matches!(character, '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}');
            result.push(if invisible { '\u{fffd}' } else { character });
        } else if index == half {
            result.push('…');
        }
    }
    result
}

/// A value or its absence. Quotes show where a value with spaces ends.
pub(crate) fn value(value: Option<&Value>) -> String {
    match value.map(Value::label) {
        None => "nothing".to_owned(),
        Some(label) if label.contains(' ') && !label.starts_with(['"', '[', '{']) => format!("\"{}\"", shown(label)),
        Some(label) => shown(label),
    }
}

pub(crate) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Microseconds in the largest unit that fits, with up to three decimals.
pub(crate) fn duration(microseconds: u64) -> String {
    let (thousandths, unit) = if microseconds < 1_000_000 { (microseconds, "ms") } else { (microseconds / 1000, "s") };
    let number = format!("{}.{:03}", thousandths / 1000, thousandths % 1000);
    format!("{} {unit}", number.trim_end_matches('0').trim_end_matches('.'))
}

/// When an operation was invoked and where to find it, as far as the history says.
pub(crate) fn place(history: &History, operation: &Operation) -> String {
    let time = (history.unit() == TimeUnit::Microseconds).then(|| duration(operation.invoked.time));
    match (time, history.reference_name.zip(operation.reference)) {
        (Some(time), Some((name, number))) => format!("at {time}, {name} {number}"),
        (Some(time), None) => format!("at {time}"),
        (None, Some((name, number))) => format!("{name} {number}"),
        (None, None) => format!("at {}", operation.invoked.time),
    }
}

/// The label without a failure or an unknown outcome.
pub(crate) fn call_label(operation: &Operation) -> String {
    match (&operation.call, &operation.outcome) {
        (Call::Read, Outcome::Read(_, seen)) => format!("read → {}", value(seen.as_ref())),
        (Call::Read, _) => "read".to_owned(),
        (Call::Write(to), _) => format!("write {}", value(Some(to))),
        (Call::Delete, _) => "delete".to_owned(),
        (Call::CompareAndSet { from, to }, _) => format!("CAS {} to {}", value(from.as_ref()), value(Some(to))),
        (Call::Append(suffix), _) => format!("append {}", value(Some(suffix))),
        (Call::Edit(Edit::Increment(by)), _) => format!("{by:+}"),
        (Call::Edit(Edit::Add(item)), _) => format!("add {}", value(Some(item))),
        (Call::Edit(Edit::Remove(item)), _) => format!("remove {}", value(Some(item))),
        (Call::Edit(Edit::Insert { text, .. }), _) => format!("insert \"{}\"", shown(text)),
        (Call::Edit(Edit::Erase { at, count }), _) => format!("erase {count} at {at}"),
    }
}

/// As in `write v2` or `read → v1`.
pub(crate) fn label(operation: &Operation) -> String {
    let outcome = match operation.outcome {
        Outcome::Ok(_) | Outcome::Read(..) => "",
        Outcome::Failed(_) => " (failed)",
        Outcome::Mismatch(_) => " (mismatch)",
        Outcome::Unknown => " (unknown)",
    };
    call_label(operation) + outcome
}

/// As in `C2 read v1`.
pub(crate) fn past(operation: &Operation) -> String {
    let client = shown(&operation.client);
    match (&operation.call, &operation.outcome) {
        (_, Outcome::Read(_, None)) => format!("{client} found no value"),
        (_, Outcome::Read(_, seen)) => format!("{client} read {}", value(seen.as_ref())),
        (Call::CompareAndSet { from: None, .. }, Outcome::Mismatch(_)) => {
            format!("{client}'s compare-and-set found a value")
        }
        (Call::CompareAndSet { from, .. }, Outcome::Mismatch(_)) => {
            format!("{client}'s compare-and-set did not find {}", value(from.as_ref()))
        }
        (Call::CompareAndSet { from: None, .. }, _) => format!("{client}'s compare-and-set found no value"),
        (Call::CompareAndSet { from, .. }, _) => format!("{client}'s compare-and-set found {}", value(from.as_ref())),
        _ => format!("{client} completed the {}", noun(operation)),
    }
}

/// As in `write of v2`.
pub(crate) fn noun(operation: &Operation) -> String {
    match &operation.call {
        Call::Read => "read".to_owned(),
        Call::Write(to) | Call::CompareAndSet { to, .. } => format!("write of {}", value(Some(to))),
        Call::Delete => "deletion".to_owned(),
        Call::Append(suffix) => format!("append of {}", value(Some(suffix))),
        Call::Edit(Edit::Increment(by)) => format!("increment by {by}"),
        Call::Edit(Edit::Add(item)) => format!("addition of {}", value(Some(item))),
        Call::Edit(Edit::Remove(item)) => format!("removal of {}", value(Some(item))),
        Call::Edit(Edit::Insert { text, .. }) => format!("insertion of \"{}\"", shown(text)),
        Call::Edit(Edit::Erase { count: number, .. }) => format!("erasure of {}", count(*number as usize, "character")),
    }
}

/// As in `C2 read v1 after C1 had already read v2`. `earlier` must have ended before `later` began.
pub(crate) fn after(later: &Operation, earlier: &Operation) -> String {
    let own = later.client == earlier.client;
    let client = if own { "it".to_owned() } else { shown(&earlier.client) };
    let event = match &earlier.outcome {
        Outcome::Read(_, None) => format!("{client} had already found no value"),
        Outcome::Read(_, seen) => format!("{client} had already read {}", value(seen.as_ref())),
        Outcome::Mismatch(_) => past(earlier),
        _ => format!("{} {} had been acknowledged", if own { "its own" } else { "the" }, noun(earlier)),
    };
    format!("{} after {event}", past(later))
}
