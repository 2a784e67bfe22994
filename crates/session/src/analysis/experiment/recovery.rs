//! What an operator does after a failure: end its faults, bring the servers back, and restore a backup.
//!
//! One trial restarts all servers at once. The others restart some servers, wait long enough for a failover, and then
//! restart the rest. With more than five stopped servers, only some orders are tried. A protocol without a leader is
//! tried with one order.

use replicarium_engine::sim::{CoordinatorId, DiskCondition, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, World};

use super::settling::settling_limit;
use super::trial::{Action, Awaited, Trial};

/// With more stopped servers than this, only some orders are tried: each server restarts first once, and last once.
const EVERY_ORDER_LIMIT: usize = 5;

/// The ways for stopped servers to come back: all at once, and then some of them a pause before the others. That is
/// every order that matters, since only the servers that take part in the first election decide what is kept.
pub(super) fn orders(world: &World, stopped: &[ServerId], pause: Option<Span>) -> Vec<Vec<Action>> {
    let mut orders = vec![vec![Action::Restart(stopped.to_vec())]];
    let mut groups = world.files().filter_map(|file| world.group_of(file));
    let Some(pause) = pause else { return orders };
    if !groups.any(|group| world.description(group).has_leader()) {
        return orders;
    }
    let mut add = |is_first: &dyn Fn(usize) -> bool| {
        let part = |wanted| {
            (0..stopped.len()).filter(|index| is_first(*index) == wanted).map(|index| stopped[index]).collect()
        };
        orders.push(vec![Action::Restart(part(true)), Action::Wait(pause), Action::Restart(part(false))]);
    };
    if stopped.len() <= EVERY_ORDER_LIMIT {
        // The sets without the first server come first. It is usually the leader, and its replicas may lack writes.
        let all = (1_u32 << stopped.len()) - 1;
        for set in (1..all).rev().filter(|set| set & 1 == 0).chain((1..all).step_by(2)) {
            add(&|index| set >> index & 1 == 1);
        }
    } else {
        for one in 0..stopped.len() {
            add(&|index| index != one);
            add(&|index| index == one);
        }
    }
    orders
}

/// Restores every link, and starts every server and coordinator. A lost disk comes back empty.
pub(crate) fn repair_all(world: &World) -> Action {
    let of_server = |server| {
        let condition = DiskCondition::default();
        [Command::Resume { server }, Command::Restart { server }, Command::SetDisk { server, condition }]
    };
    let nodes =
        (1..=world.settings().coordinators).map(|number| Command::RestartCoordinator { node: CoordinatorId(number) });
    // The world refuses to repair what is not broken.
    Action::Apply(world.servers().flat_map(of_server).chain(nodes).chain([Command::HealAll]).collect(), String::new())
}

/// A restore of the newest backup, in a repaired copy of a world. None if it has no backups, or is being restored.
pub(crate) fn restoration(world: &World) -> Option<Trial> {
    let restore = Action::Apply(vec![Command::Restore { backup: None, to: None }], String::new());
    let wait = Action::Await(Awaited::Restore, settling_limit(world) + settling_limit(world));
    (!world.backups().is_empty() && !world.is_restoring())
        .then(|| Trial::new(world, vec![repair_all(world), restore, wait]))
}

/// What a finished [`restoration`] did for a lost file, as a clause; none if it took too long.
pub(crate) fn restored(trial: &Trial, name: &str) -> Option<String> {
    let world = &trial.world;
    let started = trial.time_of(|command| matches!(command, Command::Restore { .. }));
    let Some(recovery) = started.and(world.recoveries().last()) else {
        return Some("no backup can be restored".to_owned());
    };
    if world.is_restoring() {
        return None;
    }
    let file = world.files().find(|file| world.file_name(*file) == name)?;
    let result = match world.ledger_reason(file).0 {
        _ if recovery.failure.is_some() => "fails",
        Verdict::LostAcknowledged => "does not bring back every write",
        _ => "brings it back",
    };
    Some(format!("a restore from {} {result}", recovery.backup))
}
