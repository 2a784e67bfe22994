//! What is wrong at the end of a run, but concerns no file or service.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::EventKind;
use replicarium_session::Session;

pub fn all(session: &Session) -> Vec<String> {
    let world = session.world();
    let leaving = world.servers().filter(|server| !world.is_staying(*server));
    leaving.map(|server| unfinished_removal(session, server)).collect()
}

fn unfinished_removal(session: &Session, leaving: ServerId) -> String {
    let wait = session.events().incidents().iter().rev().find(|event| match event.kind {
        EventKind::RemovalWaits { server, .. } | EventKind::RemovalWaitsForService { server, .. } => server == leaving,
        _ => false,
    });
    let reason = wait.map(|event| format!(" When it began: “{}”", session.world().sentence(event)));
    session.named(format!("The removal of {leaving} has not finished.{}", reason.unwrap_or_default()))
}
