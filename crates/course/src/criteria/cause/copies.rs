//! Why a file's copies are as they are.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::{Event, EventKind, LossReason};
use replicarium_session::Session;

use super::loss;
use super::run::{Write, clock, events, failure, having, is_up, row, stopped};

/// Why so many servers have the last acknowledged version.
pub(super) fn of_count(session: &Session, name: &str) -> Option<String> {
    let row = row(session, name)?;
    let piece = session.description().piece();
    let holders = having(&row, CopyHealth::Fresh);
    let lacking: Vec<ServerId> =
        row.copies.iter().map(|(server, _)| *server).filter(|server| !holders.contains(server)).collect();
    let write = Write::last(session, Some(name));
    let acknowledged = write.and_then(|write| Some((write.acknowledged_at(session)?, write)));
    let Some((acknowledged_at, write)) = acknowledged else {
        let sentence = format!("No new write to {name} was acknowledged, so every server still has its {piece}.");
        return lacking.is_empty().then_some(sentence);
    };
    let name = &write.name;
    if !lacking.is_empty() {
        let has_missed = lacking.iter().all(|server| write.has_missed(session, *server));
        return has_missed.then(|| format!("{} never stored a {piece} of {name}.", listed(&lacking)));
    }
    let was_stopped = |server: &ServerId| events(session).any(|event| stopped(&event) == Some(*server));
    let is_late = |server: &ServerId| write.stored_at(session, *server).is_none_or(|at| at > acknowledged_at);
    let late: Vec<ServerId> = holders.into_iter().filter(was_stopped).filter(is_late).collect();
    Some(if late.is_empty() {
        format!("Every server stored a {piece} of {name}.")
    } else {
        format!("{} missed {name}, but came back and caught up.", listed(&late))
    })
}

/// Why a server's copy is corrupt, gone or intact.
pub(super) fn of_health(session: &Session, name: &str, server: ServerId) -> Option<String> {
    let row = row(session, name)?;
    let (_, health) = *row.copies.iter().find(|(holder, _)| *holder == server)?;
    if health == CopyHealth::Stale {
        return of_contents(session, name, server);
    }
    let change = events(session).rfind(|event| match event.kind {
        EventKind::CopyRotted { server: on, file, .. } | EventKind::RotRepaired { server: on, file, .. } => {
            (on, file) == (server, row.file)
        }
        EventKind::FullCopyTaken { server: on, group, .. } => {
            on == server && session.world().group_of(row.file) == Some(group)
        }
        EventKind::ServerKilled { server: on } | EventKind::DiskWiped { server: on } => on == server,
        _ => false,
    });
    let Some(change) = change else {
        return (health == CopyHealth::Fresh).then(|| {
            format!("No bit of {name} flipped on {server}, and {server} never took a full copy from another server.")
        });
    };
    let state = if health == CopyHealth::Corrupt { "corrupt" } else { "intact" };
    match (&change.kind, health) {
        (EventKind::CopyRotted { .. }, CopyHealth::Corrupt) => {
            Some(format!("A bit of {name} flipped on {server} at {}.", clock(session, change.at)))
        }
        (EventKind::RotRepaired { from, .. }, CopyHealth::Fresh) => {
            Some(format!("{server} repaired {name} with the copy on {from}."))
        }
        (EventKind::FullCopyTaken { .. }, CopyHealth::Fresh | CopyHealth::Corrupt) => {
            Some(format!("{server} took a full copy from {}, where {name} was {state}.", sender(session, &change)?))
        }
        (_, CopyHealth::Missing) => Some(format!("The copy on {server} was lost when {}.", failure(session, &change)?)),
        _ => None,
    }
}

/// The sender of the message that led to an event.
fn sender(session: &Session, event: &Event) -> Option<NodeId> {
    match session.events().find(event.cause?)?.kind {
        EventKind::MessageReceived { from, .. } => Some(from),
        _ => None,
    }
}

/// Why a server's copy doesn't reflect each write exactly once.
pub(super) fn of_contents(session: &Session, name: &str, server: ServerId) -> Option<String> {
    let row = row(session, name)?;
    if let Some(loss) = loss::of(session, Some(name)) {
        return Some(loss);
    }
    if session.has_counted_twice(row.file) {
        return Some(format!("An update to {name} arrived twice, and was applied both times."));
    }
    let siblings = session.version_vectors(server, row.file).len();
    if siblings > 1 {
        return Some(format!(
            "{server} keeps {siblings} concurrent versions of {name} as siblings, and never adds them up."
        ));
    }
    let write = Write::last(session, Some(name)).filter(|write| write.has_missed(session, server))?;
    let Write { name, origin, .. } = &write;
    // Where sites pass updates on, a loss on the way to another server can be the cause.
    let is_on_route = |to: NodeId| to == server.into() || !session.description().has_leader();
    let dead_end = events(session).find_map(|event| match event.kind {
        EventKind::MessageLost { from, to, cargo, reason, .. }
            if cargo.file == Some(write.file) && event.at >= write.at && is_on_route(to) =>
        {
            match reason {
                LossReason::ReceiverDown => Some(format!("{from} sent it to {to}, which was down")),
                LossReason::LinkCut => Some(format!("the link from {from} to {to} was cut")),
                _ => None,
            }
        }
        _ => None,
    });
    Some(match dead_end {
        Some(dead_end) => format!("{name} never reached {server}, because {dead_end}."),
        None => format!("{name} was written on {origin}, and never reached {server}."),
    })
}

/// Why two sites have different contents.
pub(super) fn of_divergence(session: &Session, name: &str) -> Option<String> {
    let difference = session.site_difference(row(session, name)?.file)?;
    difference.sites.into_iter().find_map(|site| of_contents(session, name, site))
}

/// How many times its size the first file takes.
pub(super) fn of_size(session: &Session) -> Option<String> {
    let row = session.ledger().rows.into_iter().next()?;
    let name = &row.name;
    let stored = having(&row, CopyHealth::Fresh).len();
    let needed = session.description().holders_needed().max(1);
    if needed == 1 {
        return (stored > 1).then(|| format!("{name} is stored in full on {}.", counted(stored as u64, "server")));
    }
    let percent = 100 * stored / needed;
    Some(format!(
        "{name} is stored as {stored} shards of which {needed} hold its data, so it takes {percent}% of its size."
    ))
}

/// Says that there are too many servers, but not how many would do.
pub(super) fn of_server_count(session: &Session, most: u64) -> Option<String> {
    let count = session.view().servers.len() as u64;
    (count > most).then(|| format!("The design has {}, which is more than this goal allows.", counted(count, "server")))
}

/// That too few of the servers with a file's shards are running, if so.
pub(super) fn of_missing_shards(session: &Session, name: &str) -> Option<String> {
    let needed = session.description().shards_needed()?;
    let members = row(session, name)?.copies;
    let running = members.iter().filter(|(server, _)| is_up(session, *server)).count();
    let all = members.len();
    (running < needed).then(|| {
        format!(
            "Only {running} of the {all} servers with a shard of {name} were running, and it takes {needed} shards."
        )
    })
}
