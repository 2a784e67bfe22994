//! The advice that a page may offer, since it has made the verdict better in a copy of the world.

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::{ServiceRecovery, ServiceRow, ServiceVerdict, SinglePoint};
use replicarium_engine::world::{Advice, Command};
use replicarium_session::Session;

/// A new instance or copy is ready after this time.
const START: Span = Span::from_millis(500);

/// The engine's advice on a service that is down or overloaded. Neither a standby nor a shared load adds capacity by
/// itself, so the steps against an overload come together.
pub(super) fn steps(row: &ServiceRow) -> Vec<Advice> {
    let advice = row.recovery.iter().flat_map(ServiceRecovery::advice).cloned();
    if row.verdict == ServiceVerdict::Overloaded { advice.collect() } else { advice.take(1).collect() }
}

/// A server may have both the only instance and the only copy. A second instance then removes one of two causes.
pub(super) fn is_relief(session: &Session, service: &str, point: &SinglePoint, command: &Command) -> bool {
    let mut world = session.copy_of_world();
    if world.apply(command.clone()).is_err() {
        return false;
    }
    world.advance(world.now() + START);
    let Some(left) = world.single_point(service, point.server) else { return true };
    point.trouble.is_worse_than(&left.trouble) || (left.trouble.lacks_file && !point.trouble.lacks_file)
}
