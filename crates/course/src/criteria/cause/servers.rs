//! Why a server is running or not.

use replicarium_engine::sim::ServerId;
use replicarium_session::Session;

use super::run::{clock, events, failure, returned, stopped};

pub(super) fn of_status(session: &Session, server: ServerId) -> Option<String> {
    let change = events(session).rfind(|event| stopped(event).or_else(|| returned(event)) == Some(server))?;
    let time = clock(session, change.at);
    if returned(&change).is_some() {
        return Some(format!("{server} came back at {time}."));
    }
    Some(format!("{} at {time}.", failure(session, &change)?))
}
