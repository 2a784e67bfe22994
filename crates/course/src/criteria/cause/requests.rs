//! Why a request failed, was acknowledged, or took long.

use std::collections::BTreeMap;

use replicarium_engine::sim::{NodeId, OperationId, ServerId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_scenario::{Condition, Counted};
use replicarium_session::Session;

use super::run::{Write, clock, events, failure, leader, new_leader, stopped, why};

pub(crate) fn failed_operation(event: &Event) -> Option<OperationId> {
    match event.kind {
        EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
            Some(operation)
        }
        _ => None,
    }
}

/// The first write that was acknowledged although the condition expects only earlier versions.
pub(crate) fn excess_ack(session: &Session, condition: &Condition) -> Option<(OperationId, Time)> {
    let Condition::Acknowledged { file: name, version: expected } = condition else { return None };
    events(session).find_map(|event| match event.kind {
        EventKind::OperationDone { operation, file, version, .. }
            if version.0 > *expected && session.file_name(file) == name =>
        {
            Some((operation, event.at))
        }
        _ => None,
    })
}

/// Why the last request that failed did so.
pub(super) fn of_last_failure(session: &Session) -> Option<String> {
    let (operation, at) = events(session).rev().find_map(|event| Some((failed_operation(&event)?, event.at)))?;
    why(session, operation, at)
}

/// Why the last request that was refused, or whose outcome is unknown, ended that way.
pub(super) fn of_last_counted(session: &Session, counted: Counted) -> Option<String> {
    let is_counted = |event: &Event| match event.kind {
        EventKind::OperationRefused { .. } => counted == Counted::Refused,
        EventKind::OperationUnknown { .. } => counted == Counted::Unknown,
        _ => false,
    };
    let failure = events(session).rfind(is_counted)?;
    why(session, failed_operation(&failure)?, failure.at)
}

/// Why the last write to a file that failed did so.
pub(super) fn of_missing_ack(session: &Session, name: &str) -> Option<String> {
    let is_failure = |event: &Event| match event.kind {
        EventKind::OperationRefused { kind, file, .. } | EventKind::OperationUnknown { kind, file, .. } => {
            kind != OperationKind::Read && session.file_name(file) == name
        }
        _ => false,
    };
    let failure = events(session).rfind(is_failure)?;
    why(session, failed_operation(&failure)?, failure.at)
}

/// How a write came to be acknowledged despite the faults before it.
pub(super) fn of_ack(session: &Session, write: OperationId) -> Option<String> {
    let done = events(session)
        .find(|event| matches!(event.kind, EventKind::OperationDone { operation, .. } if operation == write))?;
    let EventKind::OperationDone { client, file, version, .. } = done.kind else { return None };
    let name = format!("{} {version}", session.file_name(file));
    let earlier: Vec<Event> = events(session).take_while(|event| event.id < done.id).collect();
    let stalled = stalled_disks(&earlier);
    if session.settings().needs_interpreter() || !session.description().has_leader() {
        let disks = match stalled.as_slice() {
            [] => String::new(),
            [one] => format!(" while the disk of {one} was stalled"),
            several => format!(" while the disks of {} were stalled", listed(several)),
        };
        return Some(format!(
            "At {}, the write of {name} was acknowledged to {client}{disks}.",
            clock(session, done.at)
        ));
    }
    let origin = Write::of(session, write)?.origin;
    let role = leader(session);
    let is_promotion = |event: &&Event| event.at > session.start() && new_leader(session, file, event) == Some(origin);
    if let Some(promotion) = earlier.iter().rfind(is_promotion) {
        let stop = earlier.iter().rfind(|event| event.id < promotion.id && stopped(event).is_some());
        let after = stop.and_then(|stop| failure(session, stop)).map(|failure| format!(" after {failure}"));
        return Some(format!("{origin} took over as {role}{}, and acknowledged {name}.", after.unwrap_or_default()));
    }
    let in_sync = earlier.iter().rev().find_map(|event| match &event.kind {
        EventKind::InSyncChanged { group, servers } if session.world().group_of(file) == Some(*group) => Some(servers),
        _ => None,
    });
    let members = session.ledger().rows.into_iter().find(|row| row.file == file)?.copies;
    let is_dropped = |server: &ServerId| in_sync.is_some_and(|in_sync| !in_sync.contains(server));
    let dropped: Vec<ServerId> = members.into_iter().map(|(server, _)| server).filter(is_dropped).collect();
    Some(if dropped.is_empty() {
        format!("{origin} remained {role} and got every ack that it needed, so it acknowledged {name}.")
    } else {
        format!("{origin} dropped {} from the in-sync set, and then acknowledged {name}.", listed(&dropped))
    })
}

fn stalled_disks(events: &[Event]) -> Vec<ServerId> {
    let mut stalled = Vec::new();
    for event in events {
        if let EventKind::DiskChanged { server, condition } = event.kind {
            stalled.retain(|other| *other != server);
            stalled.extend(condition.is_stalled().then_some(server));
        }
    }
    stalled
}

/// The replica whose ack most often completed a write, and what makes that replica slow.
pub(super) fn of_write_latency(session: &Session) -> Option<String> {
    let mut counts = BTreeMap::new();
    let mut writes = 0;
    let mut ack = None;
    for event in events(session) {
        match event.kind {
            EventKind::AckCounted { by, .. } => ack = Some((event.at, by)),
            EventKind::UpdateAnswered { server, acks, .. } => {
                writes += 1;
                if let Some((_, by)) = ack.filter(|(at, _)| *at == event.at && acks > 0) {
                    *counts.entry((server, by)).or_insert(0) += 1;
                }
            }
            _ => {}
        }
    }
    let Some(((primary, replica), count)) = counts.into_iter().max_by_key(|(_, count)| *count) else {
        return if writes == 0 { of_last_failure(session) } else { None };
    };
    let subject = match writes {
        1 => "The write",
        _ if count == writes => "Every write",
        _ if 2 * count > writes => "Most writes",
        _ => "Some writes",
    };
    let handicap = handicap(session, primary, replica).unwrap_or_default();
    Some(format!("{subject} had to wait for an ack from {replica}{handicap}."))
}

fn handicap(session: &Session, primary: ServerId, replica: ServerId) -> Option<String> {
    let view = session.view();
    let server = |id: ServerId| view.servers.iter().find(|server| server.id == id);
    let ends = [NodeId::from(primary), NodeId::from(replica)];
    let link = session.events().incidents().iter().rev().find_map(|event| match event.kind {
        EventKind::LinkChanged { from, to, quality, .. } if ends.contains(&from) && ends.contains(&to) => Some(quality),
        _ => None,
    });
    let far = server(replica)?;
    if far.disk.slow_factor > 1 {
        Some(", which has a slow disk".to_owned())
    } else if link.is_some_and(|quality| quality.slow_factor > 1) {
        Some(", which is behind a slow link".to_owned())
    } else {
        (far.zone != server(primary)?.zone).then(|| format!(", which is in another zone than {primary}"))
    }
}
