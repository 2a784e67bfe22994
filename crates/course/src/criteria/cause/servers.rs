//! Why a server is running or not.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Event, EventKind};
use replicarium_session::Session;

use super::run::{clock, events, failure, stopped};

pub(super) fn of_status(session: &Session, id: ServerId) -> Option<String> {
    let is_return = |event: &Event| match event.kind {
        EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } => server == id,
        _ => false,
    };
    let change = events(session).rfind(|event| stopped(event) == Some(id) || is_return(event))?;
    let time = clock(session, change.at);
    if is_return(&change) {
        return Some(format!("{id} came back at {time}."));
    }
    Some(format!("{} at {time}.", failure(session, &change)?))
}
