//! Why a service is down, overloaded or one failure from down.

use replicarium_engine::world::ledger::{ServiceTrouble, ServiceVerdict};
use replicarium_session::Session;

use super::run::first_sentence;

pub(super) fn of_verdict(session: &Session, name: &str) -> Option<String> {
    if let Some(trouble) = session.world().service_trouble(name) {
        return Some(sentence(session, &trouble));
    }
    let points = session.service_row(name)?.single_points;
    Some(match points.iter().find(|point| point.trouble.verdict == ServiceVerdict::Down) {
        Some(point) => format!("{} is a single point of failure.", point.server),
        None => "None of the kills that were tried stopped its calls.".to_owned(),
    })
}

/// Why the first service that is overloaded now turns calls away.
pub(super) fn of_overload(session: &Session) -> Option<String> {
    let world = session.world();
    let mut troubles = world.service_names().filter_map(|name| world.service_trouble(name));
    troubles.find(|trouble| trouble.verdict == ServiceVerdict::Overloaded).map(|trouble| sentence(session, &trouble))
}

fn sentence(session: &Session, trouble: &ServiceTrouble) -> String {
    let effect = if trouble.verdict == ServiceVerdict::Overloaded { "are turned away" } else { "fail" };
    session.named(format!("Calls to the service {effect}, because {}.", first_sentence(&trouble.cause)))
}
