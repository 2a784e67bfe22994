//! Tells a failing run as the steps of a story.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use replicarium_engine::event::label;
use replicarium_engine::replication::{Describe as _, Importance, Property};
use replicarium_engine::sim::{EventId, NodeId, OperationId, Span, Time};
use replicarium_engine::text::turns_direction;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_scenario::{STEP_TEXT_LIMIT_CHARACTERS, STEPS_LIMIT, exact_span, toml_string};

use super::targets::Target;
use crate::analysis::Step;
use crate::analysis::experiment::moment::WritePhase;
use crate::session::Session;
use crate::session::events::traits::Sort;
use crate::session::events::{Place, Traits};

/// One step of a counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CounterexampleStep {
    /// Its time since the start of the scenario.
    pub at: Span,
    /// What happens.
    pub text: String,
    nodes: Vec<NodeId>,
    /// Whether the coordinator decides something in it.
    pub(super) is_coordinated: bool,
}

impl CounterexampleStep {
    fn new(at: Span, text: &str, node: Option<NodeId>) -> Self {
        Self { at, text: text.to_owned(), nodes: node.into_iter().collect(), is_coordinated: false }
    }
}

/// The commands after the first `known` events, what they led to, and the steps of the explanation.
pub(super) fn steps(session: &Session, known: usize, target: &Target, explained: &[Step]) -> Vec<CounterexampleStep> {
    let mut steps: Vec<CounterexampleStep> = Vec::new();
    let first = explained.iter().find(|step| step.at >= session.start()).map(|step| step.event);
    let own = session.events().get(known).map_or(EventId(u64::MAX), |event| event.id);
    let is_explained_read = |event: &Event| {
        matches!(event.kind, EventKind::OperationFound { .. }) && explained.iter().any(|step| step.event == event.id)
    };
    let last_read = session.events().iter().filter(is_explained_read).last().map(|event| event.id);
    let is_handler = |event: &Event| matches!(&event.kind, EventKind::Protocol { group, fact, .. } if fact.importance() != Importance::Routine && session.world.description(*group).has(Property::Opaque));
    let requests: BTreeSet<OperationId> = session.view().operations.iter().map(|operation| operation.id).collect();
    let is_of_traffic = |event: &Event| {
        event.kind.is_read_of_instance() || call_of(&event.kind).is_some_and(|call| !requests.contains(&call))
    };
    let mut leader = target.roles.leader;
    let mut last: Option<Event> = None;
    let mut untold_retries = count_retries(session, known);
    let events = session.events().skip(session.events().before_time(session.start()).len());
    for event in events.iter().skip_while(|event| event.id < first.map_or(own, |first| first.min(own))) {
        if let Some((WritePhase::NewLeader, server)) = WritePhase::new(&event.kind, target.group) {
            leader = server;
        }
        // A violation has no explanation that would pick the entries.
        let is_of_log = explained.is_empty()
            && match event.kind {
                EventKind::Committed { server, .. } => Some(server) == leader,
                EventKind::UpdateLogged { .. } => true,
                _ => false,
            };
        let sentence = match explained.iter().find(|step| step.event == event.id) {
            // What the explanation adds to an earlier event is hindsight, and may name a later version.
            Some(step) if Some(event.id) == last_read => step.sentence.clone(),
            Some(_) => session.sentence(&event),
            None if is_of_traffic(&event) => continue,
            None if event.id >= own && retried(&event).is_some() => {
                match retried(&event).and_then(|operation| untold_retries.remove(&operation)) {
                    None => continue,
                    Some(1) => session.sentence(&event),
                    Some(count) => format!("{} It retries {count} times in all.", session.sentence(&event)),
                }
            }
            None if event.id >= own && (is_of_log || is_narrated(&event, target) || is_handler(&event)) => {
                session.sentence(&event)
            }
            None => continue,
        };
        let sentence = last.as_ref().and_then(|last| repeated_request(session, last, &event)).unwrap_or(sentence);
        let traits = Traits::from_kind(&event.kind);
        let node = if let Place::At(node @ NodeId::Server(_)) = traits.place { Some(node) } else { None };
        add(&mut steps, event.at.since(session.start()), &sentence, node);
        if let Some(step) = steps.last_mut() {
            step.is_coordinated |= traits.place == Place::Coordinator && traits.sort == Sort::Decision;
        }
        last = Some(event);
    }
    // Two are left for the conclusion and the remedy.
    steps.drain(..steps.len().saturating_sub(STEPS_LIMIT - 2));
    steps
}

/// The sentence for a request that is like the one just before it.
fn repeated_request(session: &Session, last: &Event, event: &Event) -> Option<String> {
    let request = |event: &Event| match event.kind {
        EventKind::OperationStarted { client, kind, file, .. } => Some((event.at, client, kind, file)),
        _ => None,
    };
    let (_, client, _, file) = request(event).filter(|own| request(last) == Some(*own))?;
    let asks = label(&event.kind, &|file| session.file_name(file));
    Some(session.named(format!("{client} {asks} {} again.", session.file_name(file))))
}

fn retried(event: &Event) -> Option<OperationId> {
    if let EventKind::OperationRetried { operation, .. } = event.kind { Some(operation) } else { None }
}

/// How often each request was retried after the first `known` events. The story tells them all in one step.
fn count_retries(session: &Session, known: usize) -> BTreeMap<OperationId, usize> {
    let mut counts = BTreeMap::new();
    for operation in session.events().skip(known).iter().filter_map(|event| retried(&event)) {
        *counts.entry(operation).or_default() += 1;
    }
    counts
}

/// The call that an event begins or ends.
fn call_of(kind: &EventKind) -> Option<OperationId> {
    match *kind {
        EventKind::OperationServed { operation, .. }
        | EventKind::OperationStarted { operation, kind: OperationKind::Call, .. }
        | EventKind::OperationRefused { operation, kind: OperationKind::Call, .. }
        | EventKind::OperationUnknown { operation, kind: OperationKind::Call, .. } => Some(operation),
        _ => None,
    }
}

fn is_narrated(event: &Event, target: &Target) -> bool {
    match (&event.kind, WritePhase::new(&event.kind, target.group)) {
        (_, Some((WritePhase::Response | WritePhase::NewLeader, _)))
        | (EventKind::OperationStarted { .. } | EventKind::Truncated { .. } | EventKind::ServerRemoved { .. }, _) => {
            true
        }
        (
            EventKind::WorkloadChanged { .. }
            | EventKind::Protocol { .. }
            | EventKind::SteppedDown { .. }
            | EventKind::BackupTaken { .. }
            | EventKind::BackupFailed { .. }
            | EventKind::BackupIncomplete { .. },
            _,
        ) => false,
        // A command has no cause.
        (kind, moment) => moment.is_none() && event.cause.is_none() && Traits::from_kind(kind).is_incident,
    }
}

/// Events at the same time share a step.
pub(super) fn add(steps: &mut Vec<CounterexampleStep>, at: Span, sentence: &str, node: Option<NodeId>) {
    let fits = |last: &&mut CounterexampleStep| {
        last.at == at && last.text.chars().count() + sentence.chars().count() < STEP_TEXT_LIMIT_CHARACTERS
    };
    match steps.last_mut().filter(fits) {
        Some(last) => {
            last.text = format!("{} {sentence}", last.text);
            let new = node.filter(|node| !last.nodes.contains(node));
            last.nodes.extend(new);
        }
        None => steps.push(CounterexampleStep::new(at, sentence, node)),
    }
}

/// The `[[step]]` tables of plain texts, followed by one with the conclusion.
pub(super) fn tables(session: &Session, steps: &[CounterexampleStep], end: Time, conclusion: &str) -> String {
    // The stars in a name are no markup. Twice, because the matches in a longer row overlap.
    marked_tables(session, steps, (end, conclusion), |text| text.replace("**", "*\\*").replace("**", "*\\*"))
}

/// The story's tables, with the markup that `mark` makes of each text.
pub(super) fn marked_tables(
    session: &Session,
    steps: &[CounterexampleStep],
    (end, conclusion): (Time, &str),
    mark: fn(&str) -> String,
) -> String {
    let is_initial = |node: &&NodeId| matches!(node, NodeId::Server(server) if usize::from(server.0) <= session.scenario().settings.servers.len());
    let last = CounterexampleStep::new(end.since(session.start()), conclusion, None);
    let mut text = String::new();
    for step in steps.iter().chain([&last]) {
        text.push_str(&table(step.at, &mark(&step.text)));
        let nodes: Vec<String> = step.nodes.iter().filter(is_initial).map(|node| format!("\"{node}\"")).collect();
        if !nodes.is_empty() {
            let _ = writeln!(text, "highlight = [{}]", nodes.join(", "));
        }
    }
    text
}

pub(super) fn table(at: Span, text: &str) -> String {
    format!("\n[[step]]\ntime = \"{}\"\ntext = {}\n", exact_span(at), fitted(text, STEP_TEXT_LIMIT_CHARACTERS))
}

/// A text as a TOML string of at most `limit` characters. If it is longer, it ends in an ellipsis.
pub(super) fn fitted(text: &str, limit: usize) -> String {
    let mut text: String = text.chars().filter(|letter| !turns_direction(*letter)).collect();
    if text.chars().count() > limit
        && let Some((end, _)) = text.char_indices().nth(limit - 1)
    {
        text.replace_range(end.., "…");
    }
    toml_string(&text)
}
