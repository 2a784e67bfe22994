//! Recognizes histories of other models than registers, counters and sets. Judging one as a register would give a wrong verdict.

use super::datum::Datum;
use super::edn::Form;
use super::entry::{Event, Function};
use super::error::ReadError;
use crate::wording::shown;

#[derive(Clone, Copy)]
enum Model {
    Transactions,
    Lists,
    Set,
    Counter,
    Bank,
    Records,
    Queue,
    Lock,
    MessageLog,
    UniqueIds,
    SeveralKeys,
}

impl Model {
    fn refusal(self, line: usize, evidence: &str) -> ReadError {
        let (name, checker) = match self {
            Self::Transactions => ("transactions", "Elle"),
            Self::Lists => ("lists", "Elle"),
            Self::Set => ("a set", "Jepsen's set checker"),
            Self::Counter => ("a counter", "Jepsen's counter checker"),

            Self::Bank => ("a bank", "Jepsen's bank checker"),
            Self::Records => ("records, such as versioned values", "a checker for that model"),
            Self::Queue => ("a queue", "Jepsen's queue checker"),
            Self::Lock => ("a lock", "Knossos's mutex model"),
            Self::MessageLog => ("a message log", "Jepsen's Kafka checker"),
            Self::UniqueIds => ("an ID generator", "Jepsen's unique-ids checker"),
            Self::SeveralKeys => ("several keys at once", "Elle or Knossos's multi-register model"),
        };
        let message = format!(
            "This looks like a history of {name}, because {evidence}. Only registers are supported, and counters and sets with :add. Use {checker} instead."
        );
        ReadError::at(line, message)
    }
}

/// The error for a function that no register has.
pub(super) fn other_function(name: &str, line: usize) -> ReadError {
    let model = match name {
        "txn" => Model::Transactions,
        "transfer" | "deposit" | "withdraw" | "credit" | "debit" | "balance" | "read-balance" => Model::Bank,
        "enqueue" | "dequeue" | "drain" => Model::Queue,
        "inc" | "incr" | "increment" | "dec" | "decr" | "decrement" => Model::Counter,
        "acquire" | "release" | "lock" | "unlock" => Model::Lock,
        "send" | "poll" | "assign" | "subscribe" => Model::MessageLog,
        "generate" => Model::UniqueIds,
        _ => {
            let known = ":read, :write, :cas, :delete, :get, :put, :append, :add or :remove";
            let message = format!("The function :{} is not supported. Use {known}.", shown(name));
            return ReadError::at(line, message);
        }
    };
    model.refusal(line, &format!("it has the function :{name}"))
}

pub(super) fn list_append(line: usize) -> ReadError {
    Model::Lists.refusal(line, "it appends a value that is not a string")
}

/// Refuses a value such as `[[:r 1 nil] [:w 2 3]]`, also in a `[key value]` tuple.
pub(super) fn refuse_transaction(value: Option<&Form>, line: usize) -> Result<(), ReadError> {
    let is_micro_operation = |form: &Form| {
        matches!(form, Form::Sequence(parts) if parts.len() == 3
            && matches!(parts[0].name(), Some("r" | "w" | "append" | "read" | "write")))
    };
    let is_transaction = |form: &Form| matches!(form, Form::Sequence(items) if !items.is_empty() && items.iter().all(is_micro_operation));
    if value.into_iter().chain(value.and_then(tuple_value)).any(is_transaction) {
        return Err(Model::Transactions.refusal(line, "its value is a list of micro-operations"));
    }
    Ok(())
}

fn tuple_value<'a>(form: &'a Form<'a>) -> Option<&'a Form<'a>> {
    if let Form::Sequence(items) = form
        && let [_, value] = &items[..]
    {
        Some(value)
    } else {
        None
    }
}

/// Refuses models that use only a register's function names. `reads` has the two events of each successful read.
pub(super) fn refuse_other_reads<'a>(
    invocations: impl Iterator<Item = &'a Event>,
    reads: impl Iterator<Item = (&'a Event, &'a Event)>,
) -> Result<(), ReadError> {
    let mut first_collection = None;
    let mut has_scalar_result = false;
    for (invocation, result) in reads.filter(|(_, result)| result.value != Datum::Nil) {
        // Knossos copies a read's result into its invocation. Any other collection there is an argument.
        if invocation.value.is_collection() && invocation.value != result.value {
            return Err(Model::SeveralKeys.refusal(invocation.line, "this read is invoked with a collection"));
        }
        if invocation.value != Datum::Nil && result.value.pair().is_some_and(|[key, _]| *key == invocation.value) {
            let message = "This read is invoked with a key alone. Write [key nil] for a read of an independent key.";
            return Err(ReadError::at(invocation.line, message));
        }
        if result.value.is_collection() {
            first_collection.get_or_insert(result);
        } else {
            has_scalar_result = true;
        }
    }
    let writes: Vec<&Event> = invocations.filter(|invocation| !invocation.function.is_read()).collect();
    let is_written = writes.iter().copied().any(writes_collection);
    match first_collection {
        Some(result) if !has_scalar_result && !is_written => Err(if result.value.is_map() {
            let model = if writes.is_empty() { Model::Bank } else { Model::Records };
            model.refusal(result.line, "its reads return maps and no operation writes one")
        } else {
            Model::Set.refusal(result.line, "its reads return collections and no operation writes one")
        }),
        _ => Ok(()),
    }
}

fn writes_collection(invocation: &Event) -> bool {
    match invocation.function {
        Function::Write | Function::Put => invocation.value.is_collection(),
        Function::Cas => invocation.value.pair().is_some_and(|[_, new]| new.is_collection()),
        _ => false,
    }
}
