//! The sentences about what is left of the files. They come from the ledger as it is now.

use replicarium_engine::check::{self, CopyHealth, LostWrite};
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{EventKind, OperationKind, ServerStatus, ServerView, View};
use replicarium_session::Session;
use replicarium_stage::scene::loss;
use replicarium_table::caption::{Caption, StoryClaim, Tone};
use replicarium_table::grid::unreplicated::UnreplicatedWrite;

use super::takeover_time;
use super::words::{list, short_name};
use super::write_names::{WriteNames, quoted};

/// After more letters than this, a caption has no room for both a loss and its reason.
const SHORT_SENTENCE: usize = 45;

/// The running servers that have the acknowledged version of a file.
pub(crate) fn live_copies(row: &LedgerRow, view: &View) -> Vec<ServerId> {
    let is_up = |id: ServerId| view.servers.iter().any(|server| server.id == id && server.status == ServerStatus::Up);
    row.copies.iter().filter(|(id, health)| *health == CopyHealth::Fresh && is_up(*id)).map(|(id, _)| *id).collect()
}

/// The files that were acknowledged, and are neither lost nor deleted.
fn intact(view: &View) -> impl Iterator<Item = &LedgerRow> {
    view.ledger.rows.iter().filter(|row| matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable))
}

/// The subject of a sentence about these files, and which of two verb forms goes with it.
fn subject<'a>(rows: &[&LedgerRow], singular: &'a str, plural: &'a str) -> (String, &'a str) {
    let names: Vec<String> = rows.iter().map(|row| short_name(&row.name)).collect();
    (list(&names, 2, "files"), if rows.len() == 1 { singular } else { plural })
}

/// Makes the same claim about each of these files; returns its words.
fn claim_each(caption: &mut Caption, rows: &[&LedgerRow], claim: &dyn Fn(FileId) -> StoryClaim) -> String {
    rows.iter().fold(String::new(), |_, row| caption.claim(claim(row.file)))
}

/// After a failure: what survives, and what doesn't.
pub(super) fn outlook(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames) {
    let (live, stranded): (Vec<&LedgerRow>, Vec<&LedgerRow>) =
        intact(view).partition(|row| !live_copies(row, view).is_empty());
    let unreplicated = |row: &LedgerRow| UnreplicatedWrite::find(row.file, &live_copies(row, view), session, view);
    let (behind, live): (Vec<&LedgerRow>, Vec<&LedgerRow>) =
        live.into_iter().partition(|row| unreplicated(row).is_some());
    for (row, write) in behind.into_iter().filter_map(|row| Some((row, unreplicated(row)?))) {
        without_write(caption, session, view, row, write);
    }
    if let Some(first) = live.first() {
        let servers = live_copies(first, view);
        let (files, verb) = subject(&live, "survives", "survive");
        let place = if live.iter().all(|row| live_copies(row, view) == servers) {
            claim_each(caption, &live, &|file| StoryClaim::RunningCopies { file, servers: servers.clone() })
        } else {
            claim_each(caption, &live, &|file| StoryClaim::RunningCount { file, count: 1, is_exact: false });
            "other servers".to_owned()
        };
        caption.sentence(Tone::Good, &format!("{files} {verb}")).then(&format!(" on {place}."));
    }
    without_running_copies(caption, session, &stranded);
    losses(caption, session, view, writes, true);
}

/// Describes a file whose running copies lack a write that is about to be acknowledged.
fn without_write(caption: &mut Caption, session: &Session, view: &View, row: &LedgerRow, write: UnreplicatedWrite) {
    let place = caption.claim(StoryClaim::RunningCopies { file: row.file, servers: live_copies(row, view) });
    caption.claim(StoryClaim::Pending(write.operation));
    let text = quoted(write.operation, session).unwrap_or_else(|| "the latest write".to_owned());
    caption.say(&format!("{} is on {place}, ", short_name(&row.name)));
    if write.is_in_transit {
        caption.then(&format!("but {text} is still in flight."));
    } else {
        caption.parts.push((Tone::Bad, format!("but without {text}")));
        caption.then(", whose ack is on its way.");
    }
}

/// Describes the files that only data in transit can still save, and returns the others.
fn in_doubt<'a>(caption: &mut Caption, session: &Session, rows: &[&'a LedgerRow]) -> Vec<&'a LedgerRow> {
    let mut doubtful = Vec::new();
    let mut kept = Vec::new();
    for row in rows {
        let (_, reason) = session.ledger_reason(row.file);
        if let Some(claim) = reason.claims().find(|claim| matches!(claim, check::Claim::InTransit(_))) {
            caption.claim(StoryClaim::Ledger(row.file, claim.clone()));
            doubtful.push(*row);
        } else {
            kept.push(*row);
        }
    }
    if !doubtful.is_empty() {
        let (files, verb) = subject(&doubtful, "depends", "depend");
        caption.sentence(Tone::Bad, &format!("{files} now {verb} on data in memory or in flight."));
    }
    kept
}

fn without_running_copies(caption: &mut Caption, session: &Session, rows: &[&LedgerRow]) {
    let rows = &in_doubt(caption, session, rows);
    if !rows.is_empty() {
        let (files, verb) = subject(rows, "is", "are");
        claim_each(caption, rows, &StoryClaim::NotLost);
        claim_each(caption, rows, &|file| StoryClaim::RunningCount { file, count: 0, is_exact: true });
        caption.say(&format!("{files} {verb} not lost, but no running server has an up-to-date copy on disk."));
    }
}

/// The acknowledged data that is lost, if any is.
pub(super) fn losses(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames, with_reason: bool) {
    let (rotten, lost): (Vec<&LedgerRow>, Vec<&LedgerRow>) = (view.ledger.rows.iter())
        .filter(|row| row.verdict == Verdict::LostAcknowledged)
        .partition(|row| is_corrupted(session, row));
    // Such a file need not be lost for good, because a log may still have its update intact.
    if !rotten.is_empty() {
        claim_each(caption, &rotten, &StoryClaim::NoIntactCopy);
        caption.sentence(Tone::Bad, &format!("No up-to-date copy of {} is intact.", subject(&rotten, "", "").0));
    }
    let is_gone =
        |row: &LedgerRow| !row.is_deletion && row.copies.iter().all(|(_, health)| *health == CopyHealth::Missing);
    let (files, verb) = subject(&lost, "is", "are");
    claim_each(caption, &lost, &|file| StoryClaim::Lost { file, version: None });
    match lost.as_slice() {
        [] => {}
        [row] if !is_gone(row) => lost_write(caption, session, writes, row.file, &files),
        rows if rows.iter().all(|row| is_gone(row)) => {
            claim_each(caption, rows, &StoryClaim::NoCopyLeft);
            caption.sentence(Tone::Bad, &format!("{files} {verb} lost{}", if with_reason { ":" } else { "." }));
            let has_backup = !session.backups().is_empty();
            match rows {
                _ if !with_reason => {}
                [LedgerRow { file, copies, .. }]
                    if copies.len() == 1 && has_never_moved(*file, session) && !has_backup =>
                {
                    let server = caption.claim(StoryClaim::HadOnlyCopy { file: *file, server: copies[0].0 });
                    caption.then(&format!(" {server} had the only copy."));
                }
                _ => {
                    caption.then(if has_backup { " no server has a copy." } else { " no copy is left." });
                }
            }
        }
        _ => {
            let verb = if lost.iter().any(|row| loss::is_pending(session, row.file)) { "will be" } else { "are" };
            caption.sentence(Tone::Bad, &format!("Acknowledged writes to {files} {verb} lost."));
        }
    }
}

/// The one member of a larger group may have replaced the servers that had the file.
fn has_never_moved(id: FileId, session: &Session) -> bool {
    let mut incidents = session.events().incidents().iter();
    let was_placed = incidents.any(|event| matches!(event.kind, EventKind::CopiesPlaced { file, .. } if file == id));
    session.describe(id).is_some_and(|file| !file.protocol.has_leader() || file.wanted.is_some() && !was_placed)
}

/// What a backup has of a file, unless a server's disk has an intact copy that is at least as new.
pub(crate) fn better_backup(row: &LedgerRow, session: &Session) -> Option<check::Claim> {
    let claim = session.restorable(row.file)?;
    let check::Claim::Restorable { version, .. } = claim else { return None };
    let intact = row.copies.iter().filter(|(_, health)| *health != CopyHealth::Corrupt);
    let mut on_disks = intact.filter_map(|(server, _)| session.durable_copy(*server, row.file));
    (!on_disks.any(|copy| copy.content.is_some() && copy.version >= version)).then_some(claim)
}

/// What a backup has of the first file that was deleted, or is lost and on no server.
pub(super) fn restorable(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames) {
    let is_gone = |row: &&LedgerRow| {
        row.verdict == Verdict::Deleted || (!row.verdict.is_intact() && live_copies(row, view).is_empty())
    };
    let found = view.ledger.rows.iter().filter(is_gone).find_map(|row| Some((row, better_backup(row, session)?)));
    if let Some((row, claim @ check::Claim::Restorable { version, .. })) = found {
        caption.claim(StoryClaim::Ledger(row.file, claim));
        caption.sentence(Tone::Good, &format!("A backup has {}.", writes.write(row.file, version, session)));
    }
}

/// Whether corruption is why the ledger calls a file lost.
fn is_corrupted(session: &Session, row: &LedgerRow) -> bool {
    let is_corrupt = |claim: &check::Claim| matches!(claim, check::Claim::Copies { health: CopyHealth::Corrupt, .. });
    row.copies.iter().any(|(_, health)| *health == CopyHealth::Corrupt)
        && session.ledger_reason(row.file).1.claims().any(is_corrupt)
}

/// Describes a lost write to a file that still exists. It need not be the last acknowledged write.
fn lost_write(caption: &mut Caption, session: &Session, writes: &WriteNames, file: FileId, name: &str) {
    let lost = session.loss_to_explain(file);
    let is_deletion = lost.is_some_and(|lost| lost.deletes);
    let (_, reason) = session.ledger_reason(file);
    if is_deletion && reason.claims().any(|claim| matches!(claim, check::Claim::Has { .. })) {
        caption.claim(StoryClaim::Undeleted(file));
        caption.sentence(Tone::Bad, &format!("{name} is back")).then(", although its deletion was acknowledged.");
        return;
    }
    caption.claim(StoryClaim::Lost { file, version: lost.map(|lost| lost.version) });
    let write = match lost {
        Some(_) if is_deletion => format!("A deletion of {name}"),
        Some(lost) => takeover_time(session)
            .and_then(|_| quoted(lost.operation, session))
            .unwrap_or_else(|| writes.write(file, lost.version, session)),
        None => format!("A write of {name}"),
    };
    if lost.is_some_and(|lost| lost.by_restore) && session.given() > 0 {
        caption.sentence(Tone::Strong, &format!("{name} is back from the backup")).then(", without its later changes.");
        return;
    }
    let has_room = caption.text().len() < SHORT_SENTENCE;
    let is_held = lost.is_some_and(|lost| is_still_held(session, file, &lost));
    caption
        .sentence(Tone::Bad, &format!("{write} {} lost", if is_held { "will be" } else { "is" }))
        .then(", although it was acknowledged.");
    // Without this, the copies that are still on the stage would contradict the caption.
    if let [lacks @ check::Claim::Lacks(_), .., holders @ check::Claim::Holders(_)] =
        reason.claims().collect::<Vec<_>>()[..]
        && has_room
    {
        let [lacks, holders] = [lacks, holders].map(|claim| caption.claim(StoryClaim::Ledger(file, claim.clone())));
        caption.say(&format!("{lacks} leads without it, so {holders} must discard it."));
    }
}

/// A running server that has discarded a write no longer counts, although its disk takes a moment to follow.
fn is_still_held(session: &Session, file: FileId, lost: &LostWrite) -> bool {
    let has_discarded = |server: &ServerView| {
        server.status == ServerStatus::Up
            && server.copies.iter().any(|copy| copy.file == file && copy.version < lost.version)
    };
    let holds = |server: &ServerView| session.holds_write(server.id, file, lost.operation) && !has_discarded(server);
    session.is_write_held(file, lost.operation) && session.view().servers.iter().any(holds)
}

/// These files are unavailable, if there are any.
pub(super) fn unavailable(caption: &mut Caption, session: &Session, rows: &[&LedgerRow]) {
    let rows = &in_doubt(caption, session, rows);
    if !rows.is_empty() {
        let (files, verb) = subject(rows, "is", "are");
        claim_each(caption, rows, &StoryClaim::Unavailable);
        claim_each(caption, rows, &StoryClaim::NotLost);
        caption.sentence(Tone::Bad, &format!("{files} {verb} unavailable")).then(", but not lost.");
    }
}

/// The state of a quiet cluster.
pub(super) fn summary(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames) {
    let copies = |row: &LedgerRow| live_copies(row, view).len();
    let (blocked, available): (Vec<&LedgerRow>, Vec<&LedgerRow>) =
        intact(view).partition(|row| row.verdict == Verdict::Unavailable);
    let with_copies = |min: usize, max: usize| -> Vec<&LedgerRow> {
        available.iter().copied().filter(|row| (min..=max).contains(&copies(row))).collect()
    };
    let redundant = with_copies(2, usize::MAX);
    if let Some(count) = redundant.iter().map(|row| copies(row)).min() {
        let (files, verb) = subject(&redundant, "has", "each have");
        let is_exact = redundant.iter().all(|row| copies(row) == count);
        let count = claim_each(caption, &redundant, &|file| StoryClaim::RunningCount { file, count, is_exact });
        caption.say(&format!("{files} {verb} "));
        caption.parts.push((Tone::Good, format!("{count} copies.")));
    }
    single_copies(caption, &with_copies(1, 1), view);
    without_running_copies(caption, session, &with_copies(0, 0));
    unavailable(caption, session, &blocked);
    losses(caption, session, view, writes, false);
    if view.servers.iter().all(|server| server.status != ServerStatus::Up) {
        caption
            .claims
            .extend(view.servers.iter().map(|server| StoryClaim::Running { server: server.id, is_up: false }));
        caption.say("No server is running.");
    } else if (caption.parts.is_empty() && view.services.is_empty())
        || takeover_time(session).is_some() && view.ledger.rows.iter().any(|row| row.verdict == Verdict::Pending)
    {
        nothing_acknowledged(caption, view);
    }
}

fn single_copies(caption: &mut Caption, rows: &[&LedgerRow], view: &View) {
    let Some(first) = rows.first() else { return };
    let (files, verb) = subject(rows, "has", "each have");
    let servers = live_copies(first, view);
    let place = if rows.iter().all(|row| live_copies(row, view) == servers) {
        format!(
            ", on {}",
            claim_each(caption, rows, &|file| StoryClaim::RunningCopies { file, servers: servers.clone() })
        )
    } else {
        claim_each(caption, rows, &|file| StoryClaim::RunningCount { file, count: 1, is_exact: true });
        String::new()
    };
    let is_alone =
        |row: &&LedgerRow| row.copies.iter().filter(|(_, health)| *health != CopyHealth::Missing).count() == 1;
    let kind = if rows.iter().all(is_alone) {
        claim_each(caption, rows, &StoryClaim::OnlyCopy);
        "copy"
    } else {
        "up-to-date copy online"
    };
    caption.say(&format!("{files} {verb} only one {kind}{place}."));
}

fn nothing_acknowledged(caption: &mut Caption, view: &View) {
    let Some(row) = view.ledger.rows.iter().find(|row| row.verdict == Verdict::Pending) else {
        let is_writing = view.operations.iter().any(|one| one.kind == OperationKind::Write && one.ended.is_none());
        caption.say(if is_writing {
            "The cluster stores no files yet. A write is on its way."
        } else {
            "The cluster stores no files."
        });
        return;
    };
    let mut open = view.operations.iter().filter(|one| one.file == row.file && one.ended.is_none());
    let name = short_name(&row.name);
    if open.any(|operation| operation.kind != OperationKind::Read) {
        caption.claim(StoryClaim::UnderWay(row.file));
        caption.say(&format!("A write of {name} is under way."));
    } else if row.is_deletion {
        // This may be a late attempt of a write that was acknowledged before.
        caption.say(&format!("{name} was written again after its deletion."));
    } else {
        caption.claim(StoryClaim::Unacknowledged(row.file));
        caption.say(&format!("A server has stored {name}, but the write was not acknowledged."));
    }
}
