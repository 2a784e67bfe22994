//! Tries advice in a copy of the world, so that a page offers only what makes the verdict better.

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict, SinglePoint};
use replicarium_engine::world::{Advice, Command, World};
use replicarium_session::Session;

/// A new instance or copy is ready after this time.
const START: Span = Span::from_millis(500);
const STEPS_LIMIT: usize = 4;

/// The engine's advice on a service that is down or overloaded.
pub(super) fn steps(session: &Session, row: &ServiceRow) -> Vec<Advice> {
    match (row.verdict, &row.advice) {
        (ServiceVerdict::Down, Some(advice)) => vec![advice.clone()],
        (ServiceVerdict::Overloaded, Some(first)) => steps_against_overload(session, &row.name, first),
        _ => Vec::new(),
    }
}

/// Neither a standby nor a shared load adds capacity by itself. So this follows the advice until the overload ends, or
/// else returns the steps that have made it smallest.
fn steps_against_overload(session: &Session, service: &str, first: &Advice) -> Vec<Advice> {
    let Some(mut smallest) = session.world().service_trouble(service) else { return Vec::new() };
    let mut best = Vec::new();
    let mut steps = vec![first.clone()];
    while steps.len() <= STEPS_LIMIT {
        let Some(world) = after(session, steps.iter().map(Advice::command)) else { break };
        let Some(trouble) = world.service_trouble(service) else { return steps };
        if smallest.is_worse_than(&trouble) {
            smallest = trouble;
            best.clone_from(&steps);
        }
        match world.service_row(service).and_then(|row| row.advice) {
            Some(next) => steps.push(next),
            // The rest happens by itself, such as the replacement of a killed instance.
            None if world.describe_service(service).and_then(|one| world.awaited_replacement(one.id)).is_some() => {
                return steps;
            }
            None => break,
        }
    }
    best
}

/// A server may have both the only instance and the only copy. A second instance then removes one of two causes.
pub(super) fn is_relief(session: &Session, service: &str, point: &SinglePoint, command: &Command) -> bool {
    let Some(world) = after(session, [command.clone()]) else { return false };
    let Some(left) = world.single_point(service, point.server) else { return true };
    point.trouble.is_worse_than(&left.trouble) || (left.trouble.lacks_file && !point.trouble.lacks_file)
}

/// None if a command is refused.
fn after(session: &Session, commands: impl IntoIterator<Item = Command>) -> Option<World> {
    let mut world = session.copy_of_world();
    for command in commands {
        world.apply(command).ok()?;
    }
    world.advance(world.now() + START);
    Some(world)
}
trait Shim {
    fn is_worse_than(&self, other: &Self) -> bool;
}
impl Shim for replicarium_engine::world::ledger::ServiceTrouble {
    fn is_worse_than(&self, other: &Self) -> bool {
        self.verdict > other.verdict
    }
}
