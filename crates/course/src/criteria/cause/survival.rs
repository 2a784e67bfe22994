//! Why no acknowledged write was lost.

use replicarium_engine::check::{Claim, CopyHealth};
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind};
use replicarium_session::Session;

use super::run::{Write, events, failure, first_sentence, having, is_up, leader, new_leader, row, stopped, subject};

/// Why the last write to this file, or to any, is not lost.
pub(super) fn of(session: &Session, file: Option<&str>) -> Option<String> {
    let write = Write::last_acknowledged(session, file).or_else(|| Write::last(session, file));
    let Some(write) = write else { return of_unwritten(session, file) };
    let row = row(session, session.file_name(write.file))?;
    if write.acknowledged_at(session).is_none() {
        return Some(format!(
            "{} was never acknowledged, so it doesn't count as a lost acknowledged write.",
            write.name
        ));
    }
    if session.description().splits_files() {
        return of_shards(session, &row, &write.name);
    }
    of_copies(session, &row, &write).or_else(|| Some(reason(&row)))
}

/// Why the first file that lacks the `expected` verdict has its own. If all have it, this is about the first file.
pub(super) fn of_verdict(session: &Session, file: Option<&str>, expected: Verdict) -> Option<String> {
    let mut rows = session.ledger().rows;
    rows.retain(|row| file.is_none_or(|file| row.name == file));
    rows.iter().find(|row| row.verdict != expected).or(rows.first()).map(reason)
}

fn of_unwritten(session: &Session, file: Option<&str>) -> Option<String> {
    let mut rows = session.ledger().rows;
    rows.retain(|row| file.is_none_or(|file| row.name == file));
    let [row] = rows.as_slice() else { return Some("No server received a write, so none was lost.".to_owned()) };
    if session.description().splits_files() {
        return of_shards(session, row, &row.name);
    }
    let holders = having(row, CopyHealth::Fresh);
    if holders.is_empty() {
        return Some(reason(row));
    }
    Some(format!(
        "No server received a new write to {}, and the old version is still on {}.",
        row.name,
        listed(&holders)
    ))
}

/// The ledger's first sentence. Its later ones give advice, which a challenge may not allow.
fn reason(row: &LedgerRow) -> String {
    let reason = first_sentence(&row.reason);
    if let Some(rest) = reason.strip_prefix("Its only copy ") {
        return format!("The only copy of {} {rest}.", row.name);
    }
    let begins_with_version = row.acknowledged.is_some_and(|version| reason.starts_with(&version.to_string()));
    if begins_with_version { format!("{} {reason}.", row.name) } else { format!("{reason}.") }
}

fn of_shards(session: &Session, row: &LedgerRow, write: &str) -> Option<String> {
    let needed = session.description().shards_needed()?;
    let holders = having(row, CopyHealth::Fresh);
    let shards = counted(holders.len() as u64, "shard");
    if holders.len() >= needed && row.verdict != Verdict::LostUnacknowledged {
        let down: Vec<ServerId> = holders.iter().copied().filter(|server| !is_up(session, *server)).collect();
        return Some(if down.is_empty() {
            format!("{write} still has {shards}, on {}, and {needed} are enough to rebuild it.", listed(&holders))
        } else {
            let kept = subject(&down, "is down but keeps its disk", "are down but keep their disks");
            format!("{kept}, so {write} still has {shards}, and {needed} are enough to rebuild it.")
        });
    }
    let waiting = session.ledger_reason(row.file).1.claims().find_map(|claim| match claim {
        Claim::InTransit(servers) => Some(listed(servers)),
        _ => None,
    });
    Some(waiting.map_or_else(
        || reason(row),
        |servers| format!("{write} is not lost, because the shard that was sent to {servers} is still waiting there."),
    ))
}

fn of_copies(session: &Session, row: &LedgerRow, write: &Write) -> Option<String> {
    let name = &write.name;
    let holders = having(row, CopyHealth::Fresh);
    if holders.is_empty() || row.acknowledged != Some(write.version) {
        return None;
    }
    if holders.iter().all(|server| !is_up(session, *server)) {
        let kept = subject(&holders, "is down, but its disk still has", "are down, but their disks still have");
        return Some(format!("{kept} {name}, so it is not lost."));
    }
    let origin = write.origin;
    let is_stop = |event: &Event| event.at >= write.at && stopped(event) == Some(origin);
    let Some(stop) = events(session).find(is_stop) else { return Some(without_failure(session, write, &holders)) };
    let failure = failure(session, &stop)?;
    let others = || holders.iter().copied().filter(|server| *server != origin);
    let in_time: Vec<ServerId> =
        others().filter(|server| write.stored_at(session, *server).is_some_and(|at| at <= stop.at)).collect();
    if !in_time.is_empty() {
        return Some(format!("{} already had {name} on disk when {failure}, so it survived.", listed(&in_time)));
    }
    let is_sent = |event: &Event| {
        matches!(&event.kind, EventKind::MessageSent { from, cargo, .. }
            if *from == origin.into() && (cargo.file, cargo.version) == (Some(write.file), Some(write.version)))
    };
    let is_back = holders.contains(&origin);
    let was_sent = events(session).take_while(|event| event.id < stop.id).any(|event| is_sent(&event));
    Some(if was_sent && !is_back {
        format!("{origin} had already sent {name} when {failure}, so it still reached {}.", listed(&holders))
    } else {
        format!("{failure}, but {name} is still on {}.", listed(&holders))
    })
}

fn without_failure(session: &Session, write: &Write, holders: &[ServerId]) -> String {
    let Write { name, origin, .. } = write;
    let new_leader = |event: &Event| new_leader(session, write.file, event);
    let later = events(session).filter(|event| event.at > write.at);
    let successor = later.filter_map(|event| new_leader(&event)).find(|server| server != origin);
    let role = leader(session);
    let took_over = events(session).any(|event| event.at > session.start() && new_leader(&event) == Some(*origin));
    let has_failed = events(session).any(|event| stopped(&event) == Some(*origin));
    match successor {
        Some(server) if holders.contains(&server) => format!("The new {role}, {server}, has {name}, so it survived."),
        None if took_over && holders.contains(origin) => {
            format!("{name} went to {origin}, which was {role} after the failover and still has it.")
        }
        None if !has_failed && holders.contains(origin) && session.description().has_leader() => {
            format!("{origin} never failed and remained {role}, so it still has {name}.")
        }
        _ => format!("{name} is still on {}, so it is not lost.", listed(holders)),
    }
}
