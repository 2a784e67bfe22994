//! Compares what the page says about a service with its verdict, and with the calls that its visitors make in a clone.

use replicarium_engine::client::Outcome;
use replicarium_engine::sim::{Content, ServerId, Span, Time};
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict};
use replicarium_engine::world::{Command, Duty, Placement, ServerStatus};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_table::Table;
use replicarium_table::claim::guide::GuideFact;
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::claim::{AllClear, AttackFact};
use replicarium_table::grid::Grid;
use replicarium_table::trial::Stoppage;
use replicarium_table::website::FEW;

use crate::search::attack::Attack;

pub(super) fn holds(session: &Session, name: &str, fact: &ServiceFact) -> bool {
    let view = session.view();
    let Some(service) = view.services.iter().find(|service| service.name == name) else { return false };
    let described = session.world().describe_service(name).unwrap();
    let does = |server: &ServerId, duty| service.instances.iter().any(|one| one.server == *server && one.duty == duty);
    let serve = |servers: &[ServerId]| !servers.is_empty() && servers.iter().all(|server| does(server, Duty::Serves));
    let trouble = session.world().service_trouble(name);
    let verdict = trouble.as_ref().map(|trouble| trouble.verdict);
    let is_down = verdict == Some(ServiceVerdict::Down);
    let is_cut = |server: &ServerId| {
        let links = if described.balancers.is_empty() { &view.client_cuts } else { &view.links };
        let is_entry_cut = described.balancers.iter().any(|balancer| {
            balancer.has_visitors
                && view.client_cuts.iter().any(|link| link.cut && link.first == balancer.server.into())
        });
        is_entry_cut || links.iter().any(|link| link.cut && [link.first, link.second].contains(&(*server).into()))
    };
    match fact {
        ServiceFact::Down | ServiceFact::Guide(GuideFact::Unanswered | GuideFact::WouldStop(_)) => is_down,
        ServiceFact::NoBalancer => {
            let is_up = |server| {
                view.servers
                    .iter()
                    .any(|one| one.id == server && one.status == replicarium_engine::world::ServerStatus::Up)
            };
            is_down
                && !described.balancers.is_empty()
                && described.balancers.iter().all(|balancer| !is_up(balancer.server))
        }
        ServiceFact::Starting => is_down && session.world().lasting_service_trouble(name).is_none(),
        ServiceFact::AwaitsFailover { .. } => {
            let later = session.world().lasting_service_trouble(name);
            is_down && later.is_none_or(|trouble| trouble.verdict != ServiceVerdict::Down)
        }
        ServiceFact::CutOff(servers) => is_down && serve(servers) && servers.iter().all(is_cut),
        ServiceFact::LacksFile(file) => {
            trouble.is_some_and(|trouble| trouble.lacks_file)
                && described.reads.is_some_and(|read| session.file_name(read) == file)
        }
        ServiceFact::PartlyLacksFile(_, servers) => {
            is_down && serve(servers) && described.active.iter().any(|server| !servers.contains(server))
        }
        ServiceFact::Overloaded { active, .. } => {
            verdict == Some(ServiceVerdict::Overloaded) && active.iter().all(|server| does(server, Duty::Serves))
        }
        ServiceFact::Guide(GuideFact::WouldOverload(_)) => verdict == Some(ServiceVerdict::Overloaded),
        ServiceFact::Guide(GuideFact::Killing(target)) => {
            session.commands().last().is_some_and(|last| last.command == target.fault())
        }
        // All other facts say that the service works.
        _ if verdict.is_some() => false,
        ServiceFact::TookOver(server) | ServiceFact::Replaced(server) => serve(&[*server]),
        ServiceFact::Guide(GuideFact::Goal | GuideFact::ZoneGoal) => true,
        ServiceFact::Guide(GuideFact::BalancerOn(servers)) => {
            described.balancers.iter().map(|one| &one.server).eq(servers)
        }
        ServiceFact::Guide(GuideFact::CoordinatorOn(servers)) => {
            let hosts: Vec<ServerId> = view.coordinator.nodes.iter().filter_map(|node| node.server).collect();
            hosts.len() == servers.len() && servers.iter().all(|server| hosts.contains(server))
        }
        ServiceFact::Guide(GuideFact::TookAddress(server)) => {
            session.world().traffic(described.id).iter().rev().find_map(|call| call.balancer) == Some(*server)
        }
        ServiceFact::Guide(GuideFact::SurvivedOutage(zone)) => {
            view.servers.iter().all(|server| server.zone != *zone || server.status != ServerStatus::Up)
                && calls_after(session, name, &[]).are_all_served()
        }
        ServiceFact::Guide(GuideFact::SurvivesEachZone) => view.servers.iter().all(|server| {
            let outage = TimedCommand { at: Time::ZERO, command: Command::ZoneOutage { zone: server.zone } };
            calls_after(session, name, &[outage]).are_all_served()
        }),
        ServiceFact::Guide(GuideFact::Copes(servers)) => serve(servers),
        ServiceFact::Guide(GuideFact::WritesTo(server)) => {
            described.reads.and_then(|file| session.describe(file)?.leader) == Some(*server)
        }
        ServiceFact::Guide(GuideFact::StaleRead) => has_stale_read(session, name),
        ServiceFact::Guide(GuideFact::NoStaleRead) => !has_stale_read(session, name),
        ServiceFact::Guide(GuideFact::SurvivesEachKill | GuideFact::NoSinglePoint) => {
            view.servers.iter().all(|server| {
                let kill = TimedCommand { at: Time::ZERO, command: Command::Kill { server: server.id } };
                calls_after(session, name, &[kill]).are_all_served()
            })
        }
        ServiceFact::Shared(servers) => described.shares_load && serve(servers),
        ServiceFact::Reads(target) => described.read_from == *target,
        ServiceFact::HandsOver => described.active.iter().all(is_cut),
        ServiceFact::Runs { active, standbys } => {
            serve(active) && standbys.iter().all(|server| does(server, Duty::StandsBy))
        }
    }
}

/// Whether, since the last command, a call has begun after another had ended, and has returned an older version.
fn has_stale_read(session: &Session, name: &str) -> bool {
    let since = session.commands()[session.given() - 1].at;
    let calls = session.world().traffic(session.world().describe_service(name).unwrap().id);
    let served = || {
        let answers =
            calls.iter().filter_map(|call| Some((call.started, call.ended.as_ref()?.0, call.copy.as_ref()?.version)));
        answers.filter(|(_, ended, _)| *ended >= since)
    };
    served().any(|(_, ended, new)| served().any(|(started, _, old)| started > ended && old < new))
}

/// The verdicts and their marks are those that a reload would give, however long the page has kept them.
pub(super) fn check_rows(session: &Session, table: &Table) -> Result<(), String> {
    let Some(monitor) = &table.monitor else { return Ok(()) };
    for row in monitor.verdicts.rows() {
        let shown = Some(row.verdict).filter(|verdict| *verdict >= ServiceVerdict::Overloaded);
        let trouble = session.world().service_trouble(&row.name);
        if shown != trouble.as_ref().map(|trouble| trouble.verdict) {
            return Err(format!("{} is shown as {}, but its trouble is {trouble:?}", row.name, row.verdict));
        }
    }
    // The kills take most of the time, so only the deep level repeats them for every picture.
    if std::env::var_os("REPLICARIUM_DEEP").is_none() && !session.world().event_count().is_multiple_of(8) {
        return Ok(());
    }
    let gist = |row: &ServiceRow| {
        let marks: Vec<_> = row.single_points.iter().map(|point| (point.server, point.trouble.verdict)).collect();
        (row.name.clone(), row.verdict, marks, row.critical_zones.as_ref().map(Vec::len))
    };
    let kept: Vec<_> = monitor.verdicts.rows().map(gist).collect();
    let fresh: Vec<_> = session.service_rows().iter().map(gist).collect();
    if kept == fresh { Ok(()) } else { Err(format!("the page has kept {kept:?}, but a new trial gives {fresh:?}")) }
}

/// What an attack is said to do to a service is what its visitors get after the same commands.
pub(super) fn holds_of_attack(real: &Session, attack: &Attack, fact: &AttackFact) -> bool {
    let calls = |service: &str| calls_after(real, service, &attack.commands);
    match fact {
        AttackFact::WouldStop(Stoppage { service, is_overload }) => {
            let Calls { failed, served } = calls(service);
            failed > 0 && (served > 0 || !is_overload)
        }
        AttackFact::StaysUp { service, .. } => calls(service).are_all_served(),
        _ => true,
    }
}

/// Tries by hand to lose a write of each file that an all-clear covers. It stops all but so many holders, writes, and
/// kills the others.
pub(super) fn check_all_clear(real: &Session, AllClear { kills, scope, .. }: &AllClear) -> Result<(), String> {
    let grid = Grid::now(real);
    for row in grid.files().filter(|row| row.exists() && scope.omitted_files().all(|name| name != row.name)) {
        let mut holders = row.holders.clone();
        holders.sort_by_key(|server| Some(*server) != row.primary);
        let (victims, others) = holders.split_at(holders.len().min(*kills));
        let content = Content::new(b"By hand");
        let write = Command::Write { file: row.name.clone(), content, placement: Placement::EveryServer };
        let mut world = real.copy_of_world();
        let crashes = others.iter().map(|&server| Command::Crash { server }).collect();
        let kills = victims.iter().map(|&server| Command::Kill { server }).collect();
        for commands in [crashes, vec![write], kills] {
            for command in commands {
                world.apply(command).map_err(|error| error.to_string())?;
            }
            world.advance(world.now() + Span::from_millis(600));
        }
        if world.lost_writes(row.file).len() > real.lost_writes(row.file).len() {
            return Err(format!("the all-clear covers {}, which loses a write with {victims:?}", row.name));
        }
    }
    Ok(())
}

#[derive(Debug)]
pub(super) struct Calls {
    pub(super) failed: usize,
    pub(super) served: usize,
}

impl Calls {
    pub(super) fn are_all_served(&self) -> bool {
        self.failed == 0 && self.served > 0
    }
}

/// What visitors get a while after some commands, whose times are counted from now. Nothing is replaced meanwhile.
pub(super) fn calls_after(session: &Session, name: &str, commands: &[TimedCommand]) -> Calls {
    let mut world = session.copy_of_world();
    let service = world.describe_service(name).unwrap();
    world.stop_replacing_instances();
    if service.calls_per_second == 0 {
        world.apply(Command::SetTraffic { service: name.to_owned(), calls_per_second: FEW }).unwrap();
    }
    for TimedCommand { at, command } in commands {
        world.advance(session.now() + at.since(Time::ZERO));
        world.apply(command.clone()).unwrap();
    }
    let from = world.now() + Span::from_millis(1_500);
    world.advance(from + Span::from_millis(1_000));
    let calls = world.traffic(service.id).into_iter().filter(|call| call.started >= from);
    let (served, failed): (Vec<_>, Vec<_>) =
        calls.filter_map(|call| call.ended).partition(|(_, outcome)| *outcome == Outcome::Served);
    Calls { failed: failed.len(), served: served.len() }
}

/// A marked server's kill makes calls fail. The kill of any other stops nothing, and overloads no service that copes.
pub(super) fn check_marks(session: &Session, table: &Table) -> Result<(), String> {
    let Some((service, monitor)) = table.grid.shown_service().zip(table.monitor.as_ref()) else { return Ok(()) };
    let verdict = monitor.verdicts.get(&service.name).ok_or("the service has no verdict")?;
    if verdict.is_down() || !monitor.has_marks() {
        return Ok(());
    }
    for column in table.grid.columns.iter().filter(|column| column.is_running()) {
        let mark = monitor.mark(column.id).map(|mark| mark.trouble.verdict);
        let kill = TimedCommand { at: Time::ZERO, command: Command::Kill { server: column.id } };
        let calls = calls_after(session, &service.name, &[kill]);
        let is_right = match mark {
            None if verdict.is_overloaded() => calls.served > 0,
            None => calls.are_all_served(),
            Some(ServiceVerdict::Overloaded) => calls.failed > 0 && calls.served > 0,
            Some(_) => calls.failed > 0,
        };
        if !is_right {
            return Err(format!("{} is marked {mark:?}, but its kill gives {calls:?}", column.id));
        }
    }
    Ok(())
}
