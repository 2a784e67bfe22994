//! The words for the writes and reads of a quorum system.

use replicarium_engine::replication::{Description, OperationOptions, Quorums, Version};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{OperationKind, View};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, StoryClaim, Tone};

use super::answers::Versions;
use super::beat::{Beat, Gathered, Request};
use super::survival::losses;
use super::words::{client_subject, excerpt, list, short_name, the_client};
use super::write_names::{WriteNames, written};
use crate::settings;

/// The number of replicas, and the sizes of the write and read quorums.
struct Sizes {
    n: usize,
    w: usize,
    r: usize,
}

/// Claims N, W and R, and returns them; none for a file that has no quorums.
fn claim_sizes(caption: &mut Caption, protocol: Description, own: OperationOptions) -> Option<Sizes> {
    let (members, Quorums { read, write, .. }) = protocol.servers().zip(protocol.quorums())?;
    let write = own.write_quorum.map_or(write, |size| size.server_count(members));
    let read = own.read_quorum.map_or(read, |size| size.server_count(members));
    caption.claim(StoryClaim::Members(members));
    caption.claim(StoryClaim::QuorumSize { is_write: true, count: write });
    caption.claim(StoryClaim::QuorumSize { is_write: false, count: read });
    Some(Sizes { n: members, w: write, r: read })
}

/// Writes the caption of a beat that has its own words in a quorum system; returns whether it has.
pub(super) fn write(caption: &mut Caption, beat: &Beat, session: &Session, view: &View, writes: &WriteNames) -> bool {
    let name = |file| short_name(session.file_name(file));
    let sizes = |caption: &mut Caption, file, own| claim_sizes(caption, session.describe(file)?.protocol, own);
    match *beat {
        Beat::Opening
            if settings::is_changed(session.scenario())
                && session.settings().policy.clients.iter().next().is_none() =>
        {
            let Some(Sizes { n, w, r }) = claim_sizes(caption, session.description(), OperationOptions::default())
            else {
                return false;
            };
            caption.say(&format!("The same story with N = {n}, W = {w} and R = {r}."));
            caption.say(if w + r > n {
                "W + R is more than N, so any W of these replicas overlap with any R."
            } else {
                "W + R is not more than N, so a read can miss a write."
            });
        }
        Beat::Request(request @ Request { client, kind, file, operation }) if kind != OperationKind::Call => {
            let Some(Sizes { n, w, r }) = sizes(caption, file, session.options(operation)) else { return false };
            let (verb, wait) = match kind {
                OperationKind::Read => ("reads", format!("{r} of the {n} replicas to answer (R = {r})")),
                OperationKind::Delete => ("deletes", format!("{w} of the {n} replicas to store a tombstone")),
                _ => ("writes", format!("{w} of the {n} replicas to store it (W = {w})")),
            };
            let client = client_subject(client, session, view);
            let object = if kind == OperationKind::Write { written(request, session) } else { name(file) };
            caption.say(&format!("{client} {verb} {object}. The server that it asks waits for {wait}."));
        }
        Beat::Stored { server, file, version, ref servers } => {
            let verb = if servers.len() == 1 { "has" } else { "have" };
            let servers = caption.claim(StoryClaim::WriteQuorum { file, version, servers: servers.clone() });
            let write = version.map_or_else(|| name(file), |version| writes.write(file, version, session));
            caption.say(&format!("{servers} {verb} acknowledged {write},"));
            caption.say(&format!("so {server} confirms the write."));
        }
        Beat::Read { request, found, acknowledged, is_corrupt: false, gathered: Some(ref gathered) } => {
            let client = client_subject(request.client, session, view);
            let read = request.operation;
            let row = view.ledger.rows.iter().find(|row| row.file == request.file);
            let text = |version| writes.version(request.file, version, session);
            let got = |caption: &mut Caption| {
                let number = caption.claim(StoryClaim::Found { read, version: found });
                found.and_then(text).unwrap_or(number)
            };
            if gathered.siblings.len() > 1 {
                let count = caption.claim(StoryClaim::Siblings { read, count: gathered.siblings.len() });
                let sibling =
                    |version: &Version| text(*version).unwrap_or_else(|| with_lines(*version, request, session));
                let versions = list(&gathered.siblings.iter().map(sibling).collect::<Vec<_>>(), 3, "versions");
                caption.say(&format!("{client} reads {} and gets", name(request.file)));
                caption.sentence(Tone::Strong, &format!("{count} siblings:")).then(&format!(" {versions}."));
                caption.say(&format!("They were concurrent, so {} must merge them.", the_client(session, view)));
            } else if row.is_some_and(|row| row.verdict == Verdict::LostAcknowledged) {
                let got = got(caption);
                caption.say(&format!("{client} reads {} and gets {got}.", name(request.file)));
                losses(caption, session, view, writes, false);
            } else {
                let Some(Sizes { w, r, .. }) = sizes(caption, request.file, gathered.options) else { return false };
                quorum_sets(caption, request, gathered, (w, r));
                let got = got(caption);
                overlap(
                    caption,
                    got,
                    &the_client(session, view),
                    request,
                    gathered,
                    Versions { found, acknowledged },
                    row.is_some_and(|row| row.is_deletion),
                );
            }
        }
        _ => return false,
    }
    true
}

/// One of a read's siblings. Each of two has its lines, if they are few and short.
fn with_lines(version: Version, read: Request, session: &Session) -> String {
    let copies = session.siblings(read.operation);
    let copy = copies.iter().find(|copy| copy.version == version).filter(|_| copies.len() == 2);
    let lines = copy.and_then(|copy| excerpt(copy.content.as_ref()?));
    lines.map_or_else(|| version.to_string(), |lines| format!("{version} ({lines})"))
}

fn quorum_sets(caption: &mut Caption, request: Request, gathered: &Gathered, (w, r): (usize, usize)) {
    let Gathered { sets, written, .. } = gathered;
    if !sets.written.is_empty() {
        let servers = sets.written.clone();
        let servers = caption.claim(StoryClaim::WriteQuorum { file: request.file, version: *written, servers });
        caption.say(&format!("The write went to {servers} (W = {w})."));
    }
    let servers = caption.claim(StoryClaim::ReadQuorum { read: request.operation, servers: sets.read.clone() });
    caption.say(&format!("The read asks {servers} (R = {r})."));
}

fn overlap(
    caption: &mut Caption,
    got: String,
    client: &str,
    request: Request,
    gathered: &Gathered,
    versions: Versions,
    is_deleted: bool,
) {
    let read = request.operation;
    let Versions { found, acknowledged } = versions;
    let Some(written) = gathered.written.filter(|written| found <= Some(*written)) else {
        caption.say(&format!("The read returns {got}."));
        return;
    };
    let shared = caption.claim(StoryClaim::Overlap(gathered.sets.overlap()));
    let is_latest = found == Some(written) || (is_deleted && found.is_none());
    let missed =
        if found < acknowledged { acknowledged } else { (is_deleted && !gathered.is_concurrent).then_some(written) };
    match (is_latest, shared.is_empty(), missed) {
        (true, false, _) => {
            caption.sentence(Tone::Good, &format!("They overlap in {shared},"));
            caption.then(&format!(" so {client} gets {got}."));
        }
        (true, true, _) => {
            let spread = if found.is_some() { "but the write has spread since, so" } else { "and" };
            caption.sentence(Tone::Strong, "They don't overlap,").then(&format!(" {spread} {client} gets {got}."));
        }
        (false, is_disjoint, Some(version)) => {
            caption.claim(StoryClaim::Missed { read, version });
            if is_disjoint {
                let got = if found.is_some() { format!("the stale {got}") } else { got };
                caption.sentence(Tone::Bad, "They don't overlap,").then(&format!(" so {client} gets {got}."));
            } else {
                caption.say(&format!("They overlap in {shared},"));
                caption.sentence(Tone::Bad, &format!("yet {client} gets {got}."));
            }
        }
        (false, _, None) if gathered.is_concurrent => {
            caption.claim(StoryClaim::Concurrent { read, version: written });
            caption.say(&format!("The read began before the write was acknowledged, and {client} gets {got}."));
        }
        (false, _, None) => {
            caption.say(&format!("The read returns {got}."));
        }
    }
}
