//! What the clients saw, and what one server without any fault could have answered.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, Edit};
use replicarium_engine::sim::{EventId, OperationId};
use replicarium_engine::world::{EventKind, FileRequest, OperationKind};
use replicarium_session::{Session, Subject};

use super::draw::{DataType, read};

/// The contents of the file, or none if it is absent.
pub type Value = Option<String>;

pub struct Operation {
    pub id: OperationId,
    pub request: FileRequest,
    is_retried: bool,
    start: EventId,
    /// None if the outcome is unknown.
    end: Option<EventId>,
    /// What a read returned. The last one is the newest.
    pub values: Vec<Value>,
}

/// The operations that were not refused, without the reads that got no answer.
pub struct Seen {
    data_type: DataType,
    pub operations: Vec<Operation>,
}

impl Seen {
    pub fn new(session: &Session, data_type: DataType, requests: &BTreeMap<OperationId, FileRequest>) -> Self {
        let world = session.copy_of_world();
        let text =
            |copy: &Copy| copy.content.as_ref().map(|content| String::from_utf8_lossy(content.bytes()).into_owned());
        let file = world.files().next().expect("there is a file");
        let operations = session.events().about(Subject::File(file)).filter_map(|event| {
            let EventKind::OperationStarted { operation: id, kind, .. } = event.kind else { return None };
            let request = if kind == OperationKind::Read { read() } else { requests.get(&id)?.clone() };
            let is_end =
                |kind: &EventKind| matches!(kind, EventKind::OperationDone { .. } | EventKind::OperationFound { .. });
            let end =
                session.events().about(Subject::Operation(id)).find(|event| is_end(&event.kind)).map(|event| event.id);
            let values = match world.outcome_of(id) {
                Some(Outcome::Found(copy)) => {
                    world.siblings(id).iter().map(text).chain([copy.as_ref().and_then(text)]).collect()
                }
                Some(Outcome::Refused(_)) => return None,
                _ if kind == OperationKind::Read => return None,
                _ => Vec::new(),
            };
            let is_retried = session
                .events()
                .about(Subject::Operation(id))
                .any(|event| matches!(event.kind, EventKind::OperationRetried { .. }));
            Some(Operation { id, request, is_retried, start: event.id, end, values })
        });
        Self { data_type, operations: operations.collect() }
    }

    /// The reads that began with this operation or later.
    pub fn reads_from(&self, first: OperationId) -> impl Iterator<Item = &Operation> {
        self.operations.iter().filter(move |one| one.id >= first && !one.values.is_empty())
    }

    fn changes(&self) -> impl Iterator<Item = &Operation> {
        self.operations.iter().filter(|one| one.values.is_empty())
    }

    pub fn is_each_change_acknowledged_at_once(&self) -> bool {
        self.changes().all(|change| change.end.is_some() && !change.is_retried)
    }

    /// The acknowledged change that began last.
    pub fn last_change(&self) -> Option<&Operation> {
        self.changes().filter(|one| one.end.is_some()).last()
    }

    /// Whether some order of the operations explains every read, by trying all of them.
    pub fn is_linearizable(&self) -> bool {
        let mut waiting = vec![(0_u64, Some(self.data_type.initial().to_owned()))];
        let mut visited = BTreeSet::new();
        while let Some((done, value)) = waiting.pop() {
            let open = || self.operations.iter().enumerate().filter(move |(place, _)| done >> place & 1 == 0);
            let Some(first_end) = open().filter_map(|(_, one)| one.end).min() else { return true };
            for (place, one) in open().filter(|(_, one)| one.start < first_end) {
                let next = match one.values.last() {
                    Some(seen) if self.sorted(seen.as_deref()) == self.sorted(value.as_deref()) => value.clone(),
                    Some(_) => continue,
                    None => applied(&one.request, value.clone().unwrap_or_default()),
                };
                let state = (done | 1 << place, next);
                if visited.insert(state.clone()) {
                    waiting.push(state);
                }
            }
        }
        false
    }

    fn sorted<'a>(&self, value: Option<&'a str>) -> Option<BTreeSet<&'a str>> {
        value.map(|text| if self.data_type == DataType::Set { text.lines().collect() } else { BTreeSet::from([text]) })
    }

    /// How often a read shows the effect of a change. None if other changes may hide that.
    pub fn count(&self, read: &Operation, change: &Operation) -> Option<usize> {
        let is_plain = |one: &Operation| matches!(&one.request, FileRequest::Edit { edit, .. } if !matches!(edit, Edit::Remove(_) | Edit::Erase { .. }));
        let in_value = |value: &Value| match (&change.request, value.as_deref()) {
            (FileRequest::Write { content, .. }, Some(text)) => usize::from(content.bytes() == text.as_bytes()),
            (FileRequest::Edit { edit: Edit::Increment(by), .. }, Some(text)) => {
                text.parse::<i64>().map_or(0, |sum| usize::try_from(sum / by % 10).unwrap_or(0))
            }
            (FileRequest::Edit { edit: Edit::Add(item), .. }, Some(text)) => {
                text.lines().filter(|line| line == item).count()
            }
            (FileRequest::Edit { edit: Edit::Insert { text: letter, .. }, .. }, Some(text)) => {
                text.matches(letter).count()
            }
            (request, value) => usize::from(value.is_none() && matches!(request, FileRequest::Delete { .. })),
        };
        let is_clear = self.data_type == DataType::Register || self.changes().all(is_plain);
        if is_clear { read.values.iter().map(in_value).max() } else { None }
    }

    /// The changes that were acknowledged before a read began, and that it lacks although nothing replaced them.
    pub fn missed_by<'a>(&'a self, read: &'a Operation) -> impl Iterator<Item = &'a Operation> {
        let precedes = |one: &Operation, other: &Operation| one.end.is_some_and(|end| end < other.start);
        let is_replaced = move |change: &Operation| {
            let may_follow = |other: &Operation| !precedes(other, change) && self.count(read, other) > Some(0);
            self.data_type == DataType::Register && self.changes().any(may_follow)
        };
        let is_missed = move |change: &Operation| {
            precedes(change, read) && self.count(read, change) == Some(0) && !is_replaced(change)
        };
        // If the read misses a deletion, that is the change at fault, and not the write that it deleted.
        let is_deleted = move |change: &Operation| {
            let deletes = |other: &Operation| matches!(other.request, FileRequest::Delete { .. });
            !deletes(change)
                && self.changes().any(|other| deletes(other) && !precedes(other, change) && is_missed(other))
        };
        self.changes().filter(move |change| is_missed(change) && !is_deleted(change))
    }

    pub fn has_doubled(&self, read: &Operation) -> bool {
        let repeats_initial = |value: &String| value.matches('.').count() > DataType::Text.initial().len();
        self.changes().any(|change| self.count(read, change) > Some(1))
            || read.values.iter().flatten().any(repeats_initial)
    }

    /// Whether the counts tell anything.
    pub fn can_count(&self, read: &Operation) -> bool {
        self.changes().all(|change| self.count(read, change).is_some())
    }
}

fn applied(request: &FileRequest, before: String) -> Value {
    let without = |item: &str| before.lines().filter(|line| *line != item).collect::<Vec<_>>().join("\n");
    Some(match request {
        FileRequest::Write { content, .. } => String::from_utf8_lossy(content.bytes()).into_owned(),
        FileRequest::Edit { edit: Edit::Increment(by), .. } => (before.parse().unwrap_or(0) + by).to_string(),
        FileRequest::Edit { edit: Edit::Add(item), .. } => format!("{}\n{item}", without(item)).trim().to_owned(),
        FileRequest::Edit { edit: Edit::Remove(item), .. } => without(item),
        FileRequest::Edit { edit: Edit::Insert { text, .. }, .. } => before + text,
        FileRequest::Edit { .. } => before.chars().skip(1).collect(),
        _ => return None,
    })
}
