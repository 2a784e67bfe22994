//! Pairs the invocations and completions of Jepsen and Porcupine into operations.

use std::collections::BTreeMap;

use super::Format;
use super::additions::Additions;
use super::datum::Datum;
use super::entry::{Entry, Event, Function, Kind};
use super::error::ReadError;
use super::file::{HistoryFile, Notation};
use super::input::{OPERATIONS_LIMIT, Size, no_operations, push, too_many};
use super::models;
use crate::history::{Call, History, HistoryTime, Operation, Outcome, TimeUnit, Value};
use crate::wording::count;

#[derive(Default)]
pub(super) struct Events {
    list: Vec<Event>,
    size: Size,
    pub nemesis_entries: usize,
}

impl Events {
    pub fn add(&mut self, entry: &Entry) -> Result<(), ReadError> {
        let &Entry { line, process, kind, has_error, .. } = entry;

        models::refuse_transaction(entry.value, line)?;

        let function = Function::parse(entry.function).ok_or_else(|| models::other_function(entry.function, line))?;
        let needs_value = match function {
            Function::Read | Function::Get => kind == Kind::Ok,
            Function::Delete => false,
            _ => kind == Kind::Invoke,
        };
        if needs_value && entry.value.is_none() {
            return Err(ReadError::at(
                line,
                "The operation needs a value. Use nil, or null in JSON, for an absent one.",
            ));
        }
        if self.list.len() == 2 * OPERATIONS_LIMIT {
            return Err(too_many(line));
        }
        let datum = |form| Datum::new(form).map_err(|problem| ReadError::at(line, problem));
        let key = entry.key.map(datum).transpose()?;
        let value = entry.value.map_or(Ok(Datum::Nil), datum)?;
        self.size.add(key.as_ref().map_or(0, Datum::size) + value.size())?;
        self.list.push(Event { line, process, kind, function, key, value, has_error });
        Ok(())
    }

    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    fn invocations(&self) -> impl Iterator<Item = &Event> {
        self.list.iter().filter(|event| event.kind == Kind::Invoke)
    }

    /// Whether values are Jepsen's `[key value]` tuples.
    fn has_tuples(&self) -> bool {
        let is_keyed = |event: &Event| match (event.function, event.value.pair()) {
            (Function::Read | Function::Get, Some([_, value])) => *value == Datum::Nil,
            (Function::Cas, Some([key, value])) => *key != Datum::Nil && key.pair().is_none() && value.pair().is_some(),
            _ => false,
        };
        // No plain register's read is invoked with a key, but its compare-and-set may replace a number by a pair.
        let has_keyed_read = self.invocations().any(|event| event.function.is_read() && is_keyed(event));
        let all_are_pairs = self.invocations().all(|event| event.value.pair().is_some());
        (has_keyed_read || (all_are_pairs && self.invocations().any(is_keyed)))
            && self.invocations().all(|event| event.key.is_none())
    }

    /// `notes` say what the format's parser ignored.
    pub fn finish(mut self, format: Format, notes: Vec<String>) -> Result<HistoryFile, ReadError> {
        if self.list.is_empty() {
            return Err(no_operations());
        }
        let has_tuples = self.has_tuples();
        if has_tuples {
            self.list.iter_mut().try_for_each(split_tuple)?;
        }
        let (completions, unfinished) = self.completions()?;
        let reads = self.list.iter().zip(&completions).filter_map(|(event, &end)| Some((event, &self.list[end?])));
        let reads = reads.filter(|(event, end)| event.function.is_read() && end.kind == Kind::Ok);
        let additions = Additions::from_events(&self.list)?;
        if additions.is_none() {
            models::refuse_other_reads(self.invocations(), reads)?;
        }

        // Porcupine's store holds strings, which start empty.
        let strings = self.list.iter().any(|event| match event.function {
            Function::Get | Function::Put => !has_tuples,
            function => function == Function::Append,
        });
        let (history, failed_cas) = self.history(&completions, strings, additions)?;
        let counted = |text, number, noun| (number > 0).then(|| format!("{text} {}.", count(number, noun)));
        let notes = (has_tuples.then(|| "Values were read as [key value] tuples of independent keys.".to_owned()))
            .into_iter()
            .chain(additions.map(Additions::note))
            .chain(counted("Ignored", self.nemesis_entries, "nemesis event"))
            .chain(notes)
            .chain(counted("Assumed an unknown outcome for", unfinished, "unfinished operation"))
            .collect();
        let format = if strings && format == Format::JepsenEdn { Format::PorcupineKeyValue } else { format };
        let notation = if strings { Notation::Plain } else { Notation::Edn };
        Ok(HistoryFile { history, format, notes, notation, has_initial: false, additions, failed_cas })
    }

    /// The operations, and the indices of the failed compare-and-sets that may be mismatches.
    fn history(
        &self,
        completions: &[Option<usize>],
        strings: bool,
        additions: Option<Additions>,
    ) -> Result<(History, Vec<usize>), ReadError> {
        let mut history = History::new(TimeUnit::Order);
        let mut failed_cas = Vec::new();
        if let Some(initial) = additions.map(Additions::zero).or(strings.then(|| Value::new(""))) {
            history.set_default_initial(initial);
        }
        let has_keys = self.list.iter().any(|event| event.key.is_some());
        for (index, event) in self.list.iter().enumerate().filter(|(_, event)| event.kind == Kind::Invoke) {
            if has_keys && event.key.is_none() {
                return Err(ReadError::at(event.line, "This operation has no :key, but others do. Add its key."));
            }
            if completions[index].is_some_and(|end| may_be_mismatch(event, &self.list[end])) {
                failed_cas.push(history.operations().len());
            }
            let call = additions.map_or_else(|| call(event, strings), |additions| additions.call(event))?;
            let mut outcome =
                completions[index].map_or(Outcome::Unknown, |end| outcome(&self.list[end], moment(end), strings));
            if let (Some(additions), Some(end), Outcome::Read(_, result)) =
                (additions, completions[index], &mut outcome)
            {
                *result = additions.value(&self.list[end].value, self.list[end].line)?.or(Some(additions.zero()));
            }
            let key = event
                .key
                .as_ref()
                .map_or_else(|| additions.map_or("register", Additions::noun).to_owned(), Datum::plain);
            let operation = Operation::new(format!("P{}", event.process), key, call, moment(index), outcome);
            push(&mut history, operation, event.line)?;
        }
        Ok((history, failed_cas))
    }

    /// For each invocation the index of its completion, and how many have none.
    fn completions(&self) -> Result<(Vec<Option<usize>>, usize), ReadError> {
        let mut completions = vec![None; self.list.len()];
        let mut pending: BTreeMap<i64, usize> = BTreeMap::new();
        for (index, event) in self.list.iter().enumerate() {
            let error =
                |problem: String| Err(ReadError::at(event.line, format!("Process {} {problem}", event.process)));
            match (event.kind, pending.remove(&event.process)) {
                (Kind::Invoke, None) => drop(pending.insert(event.process, index)),
                (Kind::Invoke, Some(start)) => {
                    let line = self.list[start].line;
                    return error(format!(
                        "has not completed its operation from line {line}. Add an :ok, :fail or :info for it."
                    ));
                }
                (_, None) => {
                    return error("completes an operation that it never invoked. Add the missing :invoke.".to_owned());
                }
                (_, Some(start)) => {
                    let invocation = &self.list[start];
                    let echoes = event.kind == Kind::Ok
                        && !matches!(event.function, Function::Read | Function::Get | Function::Delete);
                    if invocation.function != event.function
                        || (event.key.is_some() && event.key != invocation.key)
                        || (echoes && event.value != Datum::Nil && event.value != invocation.value)
                    {
                        let line = invocation.line;
                        return error(format!(
                            "invoked a different operation on line {line}. Check for missing lines, or a completion that changes the value."
                        ));
                    }
                    completions[start] = Some(index);
                }
            }
        }
        Ok((completions, pending.len()))
    }
}

fn moment(index: usize) -> HistoryTime {
    HistoryTime::from(index as u64 + 1)
}

fn split_tuple(event: &mut Event) -> Result<(), ReadError> {
    match event.value.pair().cloned() {
        Some([key, value]) => (event.key, event.value) = (Some(key), value),
        None if matches!(event.kind, Kind::Fail | Kind::Info) => {}
        None if event.kind == Kind::Ok && !event.function.is_read() && event.value == Datum::Nil => {}
        None => {
            return Err(ReadError::at(
                event.line,
                "Other values are [key value] tuples, but this one is not. Add its key.",
            ));
        }
    }
    Ok(())
}

fn value(datum: &Datum, strings: bool) -> Option<Value> {
    match datum {
        Datum::Nil => strings.then(|| Value::new("")),
        _ => Some(Value::new(if strings { datum.plain() } else { datum.edn() })),
    }
}

fn call(event: &Event, strings: bool) -> Result<Call, ReadError> {
    Ok(match (event.function, &event.value) {
        (Function::Read | Function::Get, _) => Call::Read,
        (Function::Write | Function::Put, datum) => value(datum, strings).map_or(Call::Delete, Call::Write),
        (Function::Delete, _) => value(&Datum::Nil, strings).map_or(Call::Delete, Call::Write),
        (Function::Append, Datum::Text(text)) => Call::Append(Value::new(text)),
        (Function::Append | Function::Add | Function::Remove, _) => return Err(models::list_append(event.line)),
        (Function::Cas, datum) => {
            let invalid = || ReadError::at(event.line, "A :cas needs the value [old new], where new is not nil.");
            let [from, to] = datum.pair().ok_or_else(invalid)?;
            Call::CompareAndSet { from: value(from, strings), to: value(to, strings).ok_or_else(invalid)? }
        }
    })
}

fn outcome(completion: &Event, at: HistoryTime, strings: bool) -> Outcome {
    match completion.kind {
        Kind::Ok if completion.function.is_read() => Outcome::Read(at, value(&completion.value, strings)),
        Kind::Ok => Outcome::Ok(at),
        Kind::Fail => Outcome::Failed(at),
        Kind::Info | Kind::Invoke => Outcome::Unknown,
    }
}

/// With an error, such as a refused connection, the value may never have been compared.
fn may_be_mismatch(invocation: &Event, completion: &Event) -> bool {
    (completion.kind, completion.function) == (Kind::Fail, Function::Cas)
        && !completion.has_error
        && completion.value == invocation.value
}
