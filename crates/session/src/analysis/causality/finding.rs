//! Conclusions drawn from the causal past of an event, as sentences.

use std::collections::BTreeSet;

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{EventId, FileId, GroupId, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Event, EventKind, MessageKind, OperationKind};

use super::Causality;
use super::chain::causes;
use super::cone::{Cone, Heartbeats, past};
use super::diagram::lane_order;
use super::known::Known;
use crate::session::Session;
use crate::session::events::traits::{Sort, Traits};

/// The maximum number of events searched for one finding. Conclusions that need more are omitted.
const SEARCH_LIMIT_EVENTS: u64 = 60_000;

/// What the causal past of an event shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conclusion {
    /// One sentence about which nodes could have influenced the event.
    pub headline: String,
    /// Further conclusions, as sentences.
    pub details: Vec<String>,
}

pub(super) fn finding(causality: &Causality, session: &Session, id: EventId) -> Conclusion {
    let search = FindingSearch { causality, session, known: causality.known(session) };
    let Some(event) = search.known.find(id) else { return Conclusion::default() };
    let root = search.root(&event);
    let mut details = Vec::new();
    match &event.kind {
        EventKind::OperationDone { operation, client, kind: OperationKind::Write, version, .. } => {
            details.extend(search.explain_ack(&event, root, *operation, *client, *version));
        }
        EventKind::OperationFound { operation, file, version, corrupt: false, .. } if search.is_stale(*operation) => {
            details.extend(search.explain_stale_read(&event, root, *file, *version));
        }
        EventKind::Promoted { group, server, .. } => details.extend(search.explain_promotion(&event, *group, *server)),
        _ => {}
    }
    details.extend(search.losses(&event));
    let details = details.into_iter().map(|detail| session.named(session.reword(detail))).collect();
    Conclusion { headline: session.named(search.headline(&event, root)), details }
}

struct FindingSearch<'a> {
    causality: &'a Causality,
    session: &'a Session,
    known: Known<'a>,
}

impl FindingSearch<'_> {
    /// The first event in the chain of causes.
    fn root(&self, event: &Event) -> EventId {
        causes(self.known, event.id).first().copied().unwrap_or(event.id)
    }

    fn past(&self, event: &Event, down_to: EventId, heartbeats: Heartbeats) -> Option<Cone> {
        let in_reach = event.id.0.saturating_sub(down_to.0) <= SEARCH_LIMIT_EVENTS;
        in_reach.then(|| past(self.known, &self.causality.landmarks.leaders, event.id, down_to, heartbeats))
    }

    fn headline(&self, event: &Event, root: EventId) -> String {
        if root == event.id {
            return match &event.kind {
                EventKind::OperationStarted { .. } => "This is the start of a request, so no earlier event caused it.",
                EventKind::MessageSent { .. }
                | EventKind::Suspected { .. }
                | EventKind::OperationRetried { .. }
                | EventKind::OperationUnknown { .. }
                | EventKind::OperationRefused { .. } => "A timer triggered this event, not a message.",
                kind if Traits::from_kind(kind).sort == Sort::Fault => {
                    "This fault was injected, so no earlier event caused it."
                }
                _ => "No earlier event caused this one directly.",
            }
            .to_owned();
        }
        let Some(at) = self.known.find(root).map(|root| root.at) else { return String::new() };
        let lanes = |heartbeats| self.past(event, root, heartbeats).map(|cone| cone.lanes().collect::<BTreeSet<_>>());
        let (Some(all), Some(without)) = (lanes(Heartbeats::Counted), lanes(Heartbeats::LeftOut)) else {
            return String::new();
        };
        let since = self.causality.clock(self.session, at);
        let names = list(without.iter());
        match (all == without, self.is_everywhere(&without)) {
            (_, true) => format!("Since {since}, every node could have influenced this event."),
            (true, false) => format!("Since {since}, only {names} could have influenced this event."),
            (false, false) => {
                format!("Since {since}, only {names} could have influenced this event, apart from heartbeats.")
            }
        }
    }

    fn is_everywhere(&self, lanes: &BTreeSet<NodeId>) -> bool {
        self.session.world.servers().all(|server| lanes.contains(&NodeId::Server(server)))
            && lanes.iter().any(|lane| matches!(lane, NodeId::Coordinator(_)))
            && lanes.iter().any(|lane| matches!(lane, NodeId::Client(_)))
    }

    /// For an acknowledged write: which replicas had it, and whether that is in the causal past of the ack.
    fn explain_ack(
        &self,
        event: &Event,
        root: EventId,
        operation: OperationId,
        client: NodeId,
        version: Version,
    ) -> Option<String> {
        let cone = self.past(event, root, Heartbeats::Counted)?;
        let mut primary = None;
        let mut has_log = true;
        let mut unclear = false;
        let mut disks = Vec::new();
        let mut memories = Vec::new();
        let mut file = None;
        for found in self.known.from(root).take_while(|found| found.id < event.id) {
            match &found.kind {
                EventKind::UpdateLogged { server, operation: of, index, file: logged, .. } if *of == operation => {
                    primary = Some(*server);
                    file = Some(*logged);
                    has_log = *index > 0;
                }
                EventKind::UpdateOnDisk { server, operation: of, .. } if *of == operation => {
                    disks.push((*server, cone.contains(found.id)));
                }
                EventKind::MessageReceived { to: NodeId::Server(server), cargo, .. } => match cargo.kind {
                    MessageKind::Update if (cargo.file, cargo.version) == (file, Some(version)) => {
                        memories.push((*server, cone.contains(found.id)));
                    }
                    // A batch or a full copy may contain the write.
                    MessageKind::Update => unclear |= cargo.count > 1,
                    MessageKind::FullCopy => unclear = true,
                    _ => {}
                },
                _ => {}
            }
        }
        let primary = primary?;
        if !has_log {
            return None;
        }
        let others = |found: &[(ServerId, bool)], in_past: bool| -> BTreeSet<NodeId> {
            let wanted = found.iter().filter(|(server, past)| *server != primary && (!in_past || *past));
            wanted.map(|(server, _)| NodeId::Server(*server)).collect()
        };
        let disks_in_past = others(&disks, true);
        let memories_in_past: BTreeSet<NodeId> = others(&memories, true).difference(&disks_in_past).copied().collect();
        let had: BTreeSet<NodeId> = others(&disks, false).union(&others(&memories, false)).copied().collect();
        match (disks_in_past.len(), memories_in_past.len(), had.len()) {
            (0, 0, 0) if unclear => None,
            (0, 0, 0) => Some(format!("No replica had {version} when {client} received the ack.")),
            (0, 0, several) => Some(format!(
                "{} had {version} by then, but the write was acknowledged without hearing from {}.",
                list(had.iter()),
                if several == 1 { "it" } else { "them" }
            )),
            (0, _, _) => Some(format!(
                "{} had {version} in memory before the ack was sent, but the ack did not wait for any replica's disk.",
                list(memories_in_past.iter())
            )),
            _ => Some(format!("{} had {version} on disk before the ack was sent.", list(disks_in_past.iter()))),
        }
    }

    /// The session knows its past reads, and the copy that looks ahead knows the later ones.
    fn is_stale(&self, read: OperationId) -> bool {
        self.session.missed_by(read).is_some()
            || self.causality.ahead.as_ref().is_some_and(|ahead| ahead.is_stale(read))
    }

    /// For a read: whether a newer write was acknowledged before it began, and whether that ack is in its causal past.
    fn explain_stale_read(&self, event: &Event, root: EventId, file: FileId, found: Option<Version>) -> Option<String> {
        let newer = |earlier: &Event| match &earlier.kind {
            EventKind::OperationDone { file: of, kind: OperationKind::Write, version, .. } => {
                *of == file && found.is_none_or(|found| *version > found)
            }
            _ => false,
        };
        let most = usize::try_from(SEARCH_LIMIT_EVENTS).unwrap_or(usize::MAX);
        let acknowledged = self.known.back_from(root).take(most).find(newer)?;
        let EventKind::OperationDone { client, version, .. } = &acknowledged.kind else { return None };
        let EventKind::OperationFound { client: reader, .. } = &event.kind else { return None };
        let earlier = self.known.find(root)?.at.since(acknowledged.at);
        let in_past = self.past(event, acknowledged.id, Heartbeats::Counted)?.contains(acknowledged.id);
        let had = format!(
            "This read is stale. {client} received the ack for {version} {} before the read began.",
            span(earlier)
        );
        Some(match (in_past, client == reader) {
            (true, true) => format!("{had} {reader} therefore missed its own write."),
            (true, false) => {
                format!("{had} A chain of messages links that ack to this read.")
            }
            (false, _) => format!("{had} No chain of messages links that ack to this read."),
        })
    }

    /// For a promotion: the acknowledged writes that are not in its causal past.
    fn explain_promotion(&self, event: &Event, group: GroupId, server: ServerId) -> Option<String> {
        let lowest = EventId(event.id.0.saturating_sub(SEARCH_LIMIT_EVENTS).max(1));
        let cone = self.past(event, lowest, Heartbeats::Counted)?;
        let mut acknowledged: Vec<(OperationId, Event)> = Vec::new();
        let mut unknown: Vec<(Event, Event)> = Vec::new();
        for found in self.known.back_from(event.id).take_while(|found| found.id >= lowest) {
            match &found.kind {
                EventKind::OperationDone { operation, kind: OperationKind::Write, .. } => {
                    acknowledged.push((*operation, found.clone()));
                }
                EventKind::UpdateLogged { operation, group: of, .. } if *of == group && !cone.contains(found.id) => {
                    let done = acknowledged.iter().find(|(done, _)| done == operation).map(|(_, done)| done);
                    unknown.extend(done.map(|done| (found.clone(), done.clone())));
                }
                _ => {}
            }
        }
        let (logged, done) = unknown.first()?;
        let EventKind::UpdateLogged { server: by, version, file, .. } = &logged.kind else { return None };
        let EventKind::OperationDone { client, .. } = &done.kind else { return None };
        let name = self.causality.file_name(self.session, *file);
        let more = match unknown.len() {
            1 => String::new(),
            2 => " The same is true of 1 earlier acknowledged write.".to_owned(),
            several => format!(" The same is true of {} earlier acknowledged writes.", several - 1),
        };
        Some(format!(
            "{client} received the ack for {name} {version} at {}, but {server} was chosen without any knowledge of that write. No message that {by} sent after logging {version} influenced the choice.{more}",
            self.causality.clock(self.session, done.at)
        ))
    }

    /// How the event relates to lost writes.
    fn losses(&self, event: &Event) -> Vec<String> {
        let mut sentences = Vec::new();
        for loss in self.causality.losses() {
            let what = format!("{} {}", self.causality.file_name(self.session, loss.file), loss.version);
            let Some(certain) = self.known.find(loss.certain) else { continue };
            if loss.done == Some(event.id) {
                let sentence = self.causality.sentence(self.session, &certain);
                sentences.push(if certain.at >= event.at {
                    format!(
                        "The loss of {what} became unavoidable {} later. {sentence}",
                        span(certain.at.since(event.at))
                    )
                } else {
                    format!(
                        "The loss of {what} had become unavoidable {} earlier. {sentence}",
                        span(event.at.since(certain.at))
                    )
                });
            }
            if loss.certain == event.id && loss.carried_out == event.id {
                sentences.push(format!("This is when {what} was lost."));
            } else if loss.certain == event.id {
                sentences.push(format!("This is when the loss of {what} became unavoidable."));
            } else if loss.carried_out == event.id {
                sentences.push(format!(
                    "This is when {what} was lost. The loss had become unavoidable {} earlier.",
                    span(event.at.since(certain.at))
                ));
            }
        }
        sentences
    }
}

fn list<'n>(nodes: impl Iterator<Item = &'n NodeId>) -> String {
    let mut nodes: Vec<&NodeId> = nodes.collect();
    nodes.sort_by_key(|node| lane_order(**node));
    if nodes.is_empty() { "no node".to_owned() } else { listed(&nodes) }
}

/// A duration in milliseconds, or in seconds if it is at least one second.
fn span(span: Span) -> String {
    match span.as_micros() {
        0..1_000 => "less than 1 ms".to_owned(),
        micros @ 1_000..1_000_000 => format!("{} ms", micros / 1_000),
        micros => (Time::ZERO + Span::from_micros(micros)).to_string(),
    }
}
