//! What is wrong at the end of a run, but concerns no file.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Duty, EventKind};
use replicarium_session::Session;

pub fn all(session: &Session) -> Vec<String> {
    let world = session.world();
    let leaving = world.servers().filter(|server| !world.is_staying(*server));
    let removals = leaving.map(|server| unfinished_removal(session, server));
    stopped_services(session).into_iter().chain(removals).collect()
}

fn stopped_services(session: &Session) -> Vec<String> {
    if session.scenario().settings.services.is_empty() {
        return Vec::new();
    }
    let mut services = session.view().services;
    services.retain(|service| service.instances.iter().all(|instance| instance.duty == Duty::Down));
    services.iter().map(|service| format!("The service {} has no running instance.", service.name)).collect()
}

fn unfinished_removal(session: &Session, leaving: ServerId) -> String {
    let wait = session.events().incidents().iter().rev().find(|event| match event.kind {
        EventKind::RemovalWaits { server, .. } | EventKind::RemovalWaitsForService { server, .. } => server == leaving,
        _ => false,
    });
    let reason = wait.map(|event| format!(" When it began: “{}”", session.world().sentence(event)));
    session.named(format!("The removal of {leaving} has not finished.{}", reason.unwrap_or_default()))
}
