//! The result of a client's last operation, and any anomaly in it.

use std::collections::BTreeSet;

use replicarium_engine::replication::{Importance, Version};
use replicarium_engine::sim::{ClientId, FileId, OperationId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, OperationKind, OperationView, OutcomeView, View};
use replicarium_session::{Anomaly, Session};

use super::loss;
use crate::contents::{edit_label, short_text};
use crate::reply::answered_by;
use crate::words::{list, operation_noun, short_name, shortened};

/// Under a workload, an operation counts as waiting only after this long. Otherwise no result would stay in sight.
const NOTICEABLE_WAIT: Span = Span::from_millis(150);
/// The number of writes that are searched for an earlier loss. Only files with a lost write count.
const WRITES_LIMIT: usize = 20;
const VALUE_CHARACTERS: usize = 26;

/// A result this recent stays: a fault puts "write ok" to the test, and a replica catches up just after a stale read.
const RECENT: Span = Span::from_millis(300);

/// A write can be repeated more than once.
pub(super) const APPLIED_AGAIN: &str = "applied again";

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The text that was written or read, or else the file and its version.
    pub subject: String,
    /// What became of it: "write ok", "stale read".
    pub status: String,
    /// The same for a client's box, which has room for only a few words.
    pub brief_status: String,
    /// `good`, `bad` for an anomaly, `doomed`, `unsuccessful`, `waiting`, or `unjudged`.
    pub tone: &'static str,
    /// An earlier write of the same client that is lost or doomed.
    pub earlier_loss: Option<String>,
    /// The servers that have answered a read, and any others of that file that ended at the same moment.
    pub read_from: Vec<ServerId>,
    /// The same in words: "from S3".
    pub source: Option<String>,
    /// Whether that write is only doomed so far.
    pub(crate) is_earlier_loss_pending: bool,
    pub(super) operation: OperationId,
    /// The status as far as the client knows.
    pub(super) reported_status: String,
    /// The version that a retry added.
    pub(super) duplicate: Option<(FileId, Version)>,
}

pub(super) fn lost_files(view: &View) -> Vec<FileId> {
    view.ledger.rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).map(|row| row.file).collect()
}

impl Outcome {
    /// The outcome of a client's last operation since the start of the run, unless it is outdated. If the client
    /// `is_busy`, an operation that has only just begun doesn't count.
    #[must_use]
    pub fn new(client: ClientId, session: &Session, view: &View, is_busy: bool) -> Option<Self> {
        let own = || view.operations.iter().rev().filter(|one| one.client == client && one.started >= session.start());
        let settings = session.settings().clients.get(usize::from(client.0).wrapping_sub(1));
        let is_busy = is_busy || settings.is_some_and(|settings| settings.workload.is_some());
        let counts =
            |one: &&OperationView| one.ended.is_some() || !is_busy || view.now.since(one.started) >= NOTICEABLE_WAIT;
        // A response stays in sight if the next request leaves at the same moment.
        let latest =
            || own().filter(counts).max_by_key(|one| (one.ended.unwrap_or(one.started), one.ended.is_some(), one.id));
        // The visitor's own write stays in sight until it is answered.
        let is_given =
            |one: &OperationView| session.commands().binary_search_by_key(&one.started, |timed| timed.at).is_ok();
        let is_awaited =
            |one: &&OperationView| one.kind == OperationKind::Write && one.ended.is_none() && is_given(one);
        let last = own().find(is_awaited).or_else(latest)?;
        let anomaly = session.anomaly(last);
        let lost = lost_files(view);
        let mut writes =
            own().filter(|one| one.kind != OperationKind::Read && lost.contains(&one.file)).take(WRITES_LIMIT);
        let earlier = writes.find(|one| session.anomaly(one) == Some(Anomaly::Lost)).filter(|one| one.id != last.id);
        let pending = |write: &OperationView| loss::pending(session, write.file, write.id);
        let reported_status = status(last, None).0;
        let pending_loss = if anomaly == Some(Anomaly::Lost) { pending(last) } else { None };
        let (status, tone) = match pending_loss {
            Some(word) => (format!("ok, but {word}"), "doomed"),
            None if anomaly == Some(Anomaly::Stale) && is_destroyed(last, view) => ("file is lost".to_owned(), "bad"),
            // It missed no acknowledged write, but an earlier read had returned a newer value.
            None if anomaly == Some(Anomaly::Stale) && session.missed_by(last.id).is_none() => {
                ("back in time".to_owned(), "bad")
            }
            None => status(last, anomaly),
        };
        let brief_status = match (pending_loss, anomaly) {
            (Some(word), _) => word.to_owned(),
            (None, Some(Anomaly::Lost)) if last.kind == OperationKind::Write => "write lost".to_owned(),
            (None, Some(Anomaly::Lost)) => "lost".to_owned(),
            _ => status.clone(),
        };
        if earlier.is_none() && is_outdated(last, anomaly, session, view) {
            return None;
        }
        let alike = own().filter(|one| one.kind == last.kind && one.file == last.file && one.ended == last.ended);
        let reads = alike.filter(|one| one.kind == OperationKind::Read);
        let read_from: BTreeSet<ServerId> = reads.filter_map(|read| answered_by(read, session)).collect();
        let names: Vec<String> = read_from.iter().map(|server| session.names().label(*server)).collect();
        let version = if let OutcomeView::Ok { version, .. } = last.outcome { version } else { None };
        Some(Self {
            subject: subject(last, session),
            status,
            brief_status,
            tone,
            reported_status,
            read_from: read_from.into_iter().collect(),
            source: (!names.is_empty()).then(|| format!("from {}", list(&names, 3, "servers"))),
            operation: last.id,
            is_earlier_loss_pending: earlier.and_then(pending).is_some(),
            earlier_loss: earlier.map(|write| {
                let what = if write.kind == OperationKind::Delete {
                    "the deletion".to_owned()
                } else {
                    subject(write, session)
                };
                format!("{what} {}", pending(write).unwrap_or("is lost"))
            }),
            duplicate: if anomaly == Some(Anomaly::AppliedTwice) {
                version.map(|version| (last.file, version))
            } else {
                None
            },
        })
    }
}

/// Whether the cluster has changed so much that the result would mislead. What is lost stays lost.
fn is_outdated(operation: &OperationView, anomaly: Option<Anomaly>, session: &Session, view: &View) -> bool {
    let Some(ended) = operation.ended else { return false };
    let since = || session.events().incidents().iter().rev().take_while(|event| event.at > ended);
    let is_overwritten = || {
        let mut changes =
            view.operations.iter().filter(|one| one.file == operation.file && one.kind != OperationKind::Read);
        changes.any(|one| one.started > ended && matches!(one.outcome, OutcomeView::Ok { .. }))
    };
    match (operation.kind, &operation.outcome, anomaly) {
        (OperationKind::Write | OperationKind::Delete, OutcomeView::Unknown, _) => false,
        (_, OutcomeView::Refused(_) | OutcomeView::Unknown, _) => since().any(is_recovery),
        (OperationKind::Read, _, None) => since().any(is_fault) || is_overwritten(),
        (OperationKind::Read, OutcomeView::Ok { content: Some(content), .. }, Some(Anomaly::Stale)) => {
            let server = view.servers.iter().find(|server| Some(server.id) == answered_by(operation, session));
            let mut copies = server.into_iter().flat_map(|server| &server.copies);
            view.now >= ended + RECENT && copies.any(|copy| copy.file == operation.file && copy.content != *content)
        }
        (OperationKind::Call, ..) => since().any(is_fault),
        (_, _, None) => since().any(|event| is_fault(event) && event.at >= ended + RECENT),
        (_, _, Some(_)) => false,
    }
}

fn is_fault(event: &Event) -> bool {
    let is_detection = matches!(event.kind, EventKind::Suspected { .. } | EventKind::RotFound { .. });
    event.importance() == Importance::Fault && !is_detection
}

fn is_recovery(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::ServerRestarted { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::ZoneReturned { .. }
            | EventKind::LinkHealed { .. }
            | EventKind::AllHealed
            | EventKind::RotRepaired { .. }
            | EventKind::RestoreFinished { .. }
    )
}

/// Whether a read found nothing because its file is lost. It then returned no old value that could be called stale.
fn is_destroyed(read: &OperationView, view: &View) -> bool {
    matches!(read.outcome, OutcomeView::Ok { content: None, .. }) && lost_files(view).contains(&read.file)
}

fn subject(operation: &OperationView, session: &Session) -> String {
    let (version, read) = match &operation.outcome {
        OutcomeView::Ok { version, content } => (*version, content.as_ref()),
        _ => (None, None),
    };
    if let Some(edit) = session.edit_of(operation.id) {
        return edit_label(edit);
    }
    let name = short_name(&operation.name);
    match (read.or_else(|| session.written_by(operation.id)).and_then(short_text), version) {
        _ if operation.siblings.len() > 1 => format!("{} siblings", operation.siblings.len()),
        (Some(text), _) => format!("“{}”", shortened(&text, VALUE_CHARACTERS)),
        (None, Some(version)) if operation.kind != OperationKind::Delete => format!("{name} {version}"),
        _ if operation.kind == OperationKind::Read && matches!(operation.outcome, OutcomeView::Ok { .. }) => {
            format!("no {name}")
        }
        _ => name,
    }
}

fn status(operation: &OperationView, anomaly: Option<Anomaly>) -> (String, &'static str) {
    let noun = operation_noun(operation.kind);
    let doing = match operation.kind {
        OperationKind::Write => "writing",
        OperationKind::Read => "reading",
        OperationKind::Delete => "deleting",
        OperationKind::Call => "calling",
    };
    match (&operation.outcome, anomaly) {
        (OutcomeView::Pending, _) => (doing.to_owned(), "waiting"),
        // These also end in this way if no server answers.
        (OutcomeView::Refused(_), _) if matches!(operation.kind, OperationKind::Read | OperationKind::Call) => {
            (format!("{noun} failed"), "unsuccessful")
        }
        (OutcomeView::Refused(_), _) => (format!("{noun} refused"), "unsuccessful"),
        (OutcomeView::Unknown, _) => (format!("{noun}: no reply"), "unsuccessful"),
        (_, None) => (format!("{noun} ok"), "good"),
        (_, Some(Anomaly::Stale)) => ("stale read".to_owned(), "bad"),
        (_, Some(Anomaly::Corrupt)) => ("corrupt read".to_owned(), "bad"),
        (_, Some(Anomaly::AppliedTwice)) => (APPLIED_AGAIN.to_owned(), "bad"),
        (_, Some(_)) => (format!("{noun} ok, but lost"), "bad"),
    }
}
