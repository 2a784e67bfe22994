//! Compares what the page says about a service with the calls that its visitors make in a clone.

use replicarium_engine::client::Outcome;
use replicarium_engine::replication::Policy;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, Duty};
use replicarium_session::Session;

use crate::board::service_claim::ServiceFact;
use crate::table::Table;
use crate::website::FEW;

pub(super) fn holds(session: &Session, name: &str, fact: &ServiceFact) -> bool {
    let view = session.view();
    let Some(service) = view.services.iter().find(|service| service.name == name) else { return false };
    let described = session.world().describe_service(name).unwrap();
    let does = |server: &ServerId, duty| service.instances.iter().any(|one| one.server == *server && one.duty == duty);
    let serve = |servers: &[ServerId]| !servers.is_empty() && servers.iter().all(|server| does(server, Duty::Serves));
    let verdict = || session.world().service_trouble(name).map(|trouble| trouble.verdict);
    match fact {
        ServiceFact::Down | ServiceFact::AwaitsFailover { .. } => verdict() == Some(ServiceVerdict::Down),
        ServiceFact::LacksFile(file) => described.reads.is_some_and(|read| session.file_name(read) == file),
        ServiceFact::Overloaded { active, .. } => {
            serve(active) && described.calls_per_second as usize > described.capacity.unwrap() as usize * active.len()
        }
        ServiceFact::TookOver(server) | ServiceFact::Replaced(server) => serve(&[*server]),
        ServiceFact::Shared(servers) => described.shares_load && serve(servers),
        ServiceFact::Reads(target) => described.read_from == *target,
        ServiceFact::Runs { active, standbys } => {
            serve(active) && standbys.iter().all(|server| does(server, Duty::StandsBy))
        }
    }
}

/// How many calls fail, and how many are served, a while after a real kill. Nothing is replaced meanwhile.
fn calls_after_kill(session: &Session, name: &str, server: ServerId) -> [usize; 2] {
    let mut world = session.copy_of_world();
    let service = world.describe_service(name).unwrap();
    let mut patient = Policy::default();
    patient.control.repair_after = Span::from_millis(60_000);
    world.apply(Command::SetPolicy { changes: patient.change("repair_after").into_iter().collect() }).unwrap();
    let calls_per_second = service.calls_per_second.max(FEW);
    world.apply(Command::SetTraffic { service: name.to_owned(), calls_per_second }).unwrap();
    world.apply(Command::Kill { server }).unwrap();
    let from = world.now() + Span::from_millis(1_500);
    world.advance(from + Span::from_millis(1_000));
    let calls = world.traffic(service.id).into_iter().filter(|call| call.started >= from);
    let (served, failed): (Vec<_>, Vec<_>) =
        calls.filter_map(|call| call.ended).partition(|(_, outcome)| *outcome == Outcome::Served);
    [failed.len(), served.len()]
}

/// A marked server's kill makes calls fail. If the service is up, the kill of any other doesn't.
pub(super) fn check_marks(session: &Session, table: &Table) -> Result<(), String> {
    let Some((service, monitor)) = table.board.shown_service().zip(table.monitor.as_ref()) else { return Ok(()) };
    // A replacement that is already due can't be put off.
    let is_replacing = session.world().awaited_replacement(service.id).is_some();
    if is_replacing || monitor.verdict(service).is_none_or(|row| row.verdict >= ServiceVerdict::Overloaded) {
        return Ok(());
    }
    for column in table.board.columns.iter().filter(|column| column.is_running()) {
        let mark = monitor.mark(column.id).map(|mark| mark.trouble.verdict);
        let [failed, served] = calls_after_kill(session, &service.name, column.id);
        let is_right = match mark {
            None => failed == 0 && served > 0,
            Some(ServiceVerdict::Overloaded) => failed > 0 && served > 0,
            Some(_) => failed > 0,
        };
        if !is_right {
            return Err(format!("{} is marked {mark:?}, but {failed} calls fail and {served} are served", column.id));
        }
    }
    Ok(())
}
