//! What has happened last. The table marks its result until the next request, fault or change of the cluster.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Event, EventKind, View};
use replicarium_session::Session;

/// The last fault, backup or change of the servers, unless a request has followed it.
pub fn last_change<'a>(session: &'a Session, view: &View) -> Option<&'a Event> {
    let last_request = view.operations.last().map(|operation| operation.started);
    let mut since = session.events().incidents().iter().rev().take_while(|event| Some(event.at) >= last_request);
    since.find(|event| {
        matches!(
            event.kind,
            EventKind::ServerKilled { .. }
                | EventKind::ServerCrashed { .. }
                | EventKind::ServerPaused { .. }
                | EventKind::Partitioned { .. }
                | EventKind::ServerAdded { .. }
                | EventKind::ServerLeaves { .. }
                | EventKind::ServerRestarted { .. }
                | EventKind::BackupTaken { .. }
        )
    })
}

pub(super) fn last_killed(session: &Session, view: &View) -> Option<ServerId> {
    match last_change(session, view)?.kind {
        EventKind::ServerKilled { server } => Some(server),
        _ => None,
    }
}
