//! The result of a client's last operation, and any anomaly in it.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{ClientId, FileId, OperationId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{OperationKind, OperationView, OutcomeView, View};
use replicarium_session::{Anomaly, Session};

use super::detail::Detail;
use super::loss;
use crate::contents::{edit_label, short_text};
use crate::words::{short_name, shortened};

/// Under a workload, an operation counts as waiting only after this long. Otherwise no result would stay in sight.
const NOTICEABLE_WAIT: Span = Span::from_millis(150);
/// The number of writes that are searched for an earlier loss. Only files with a lost write count.
const WRITES_LIMIT: usize = 20;
const VALUE_CHARACTERS: usize = 26;

/// A write can be repeated more than once.
pub(super) const APPLIED_AGAIN: &str = "applied again";

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The text that was written or read, or else the file and its version.
    pub subject: String,
    /// What became of it: "write ok", "stale read".
    pub status: String,
    /// `good`, `bad` for an anomaly, `doomed`, `unsuccessful`, `waiting`, or `unjudged`.
    pub tone: &'static str,
    /// An earlier write of the same client that is lost or doomed.
    pub earlier_loss: Option<String>,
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
    /// The outcome of a client's last operation since the start of the run.
    pub(super) fn of(client: ClientId, session: &Session, view: &View, detail: Detail) -> Option<Self> {
        let own = || view.operations.iter().rev().filter(|one| one.client == client && one.started >= session.start());
        let settings = session.settings().clients.get(usize::from(client.0).wrapping_sub(1));
        let is_busy = detail.is_full || settings.is_some_and(|settings| settings.workload.is_some());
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
        let version = if let OutcomeView::Ok { version, .. } = last.outcome { version } else { None };
        Some(Self {
            subject: subject(last, session),
            status,
            tone,
            reported_status,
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
    let (noun, doing) = match operation.kind {
        OperationKind::Write => ("write", "writing"),
        OperationKind::Read => ("read", "reading"),
        OperationKind::Delete => ("deletion", "deleting"),
        OperationKind::Call => ("call", "calling"),
    };
    match (&operation.outcome, anomaly) {
        (OutcomeView::Pending, _) => (doing.to_owned(), "waiting"),
        (OutcomeView::Refused(_), _) => (format!("{noun} refused"), "unsuccessful"),
        (OutcomeView::Unknown, _) => (format!("{noun}: no reply"), "unsuccessful"),
        (_, None) => (format!("{noun} ok"), "good"),
        (_, Some(Anomaly::Stale)) => ("stale read".to_owned(), "bad"),
        (_, Some(Anomaly::Corrupt)) => ("corrupt read".to_owned(), "bad"),
        (_, Some(Anomaly::AppliedTwice)) => (APPLIED_AGAIN.to_owned(), "bad"),
        (_, Some(_)) => (format!("{noun} ok, but lost"), "bad"),
    }
}
