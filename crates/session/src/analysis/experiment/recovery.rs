//! What an operator does after a failure: repair the cluster, and restore a backup.

use replicarium_engine::check::Verdict;
use replicarium_engine::sim::{CoordinatorId, DiskCondition, Time};
use replicarium_engine::world::{Command, World};

use super::settling::{STEPS_PER_SLICE, settling_limit};

/// Restores every link, and starts every server and coordinator. A lost disk comes back empty.
pub(crate) fn heal(world: &mut World) {
    let of_server = |server| {
        let condition = DiskCondition::default();
        [Command::Resume { server }, Command::Restart { server }, Command::SetDisk { server, condition }]
    };
    let nodes =
        (1..=world.settings().coordinators).map(|number| Command::RestartCoordinator { node: CoordinatorId(number) });
    let commands: Vec<Command> = world.servers().flat_map(of_server).chain(nodes).chain([Command::HealAll]).collect();
    for command in commands {
        // The world refuses to repair what is not broken.
        let _ = world.apply(command);
    }
}

/// A restore of the newest backup, in a repaired copy of a world.
#[derive(Clone, Debug)]
pub(crate) struct Restoration {
    world: World,
    has_started: bool,
    until: Time,
}

impl Restoration {
    /// None if the world has no backups, or is being restored already.
    pub(crate) fn new(world: &World) -> Option<Self> {
        if world.backups().is_empty() || world.is_restoring() {
            return None;
        }
        let mut world = world.clone();
        heal(&mut world);
        let has_started = world.apply(Command::Restore { backup: None, to: None }).is_ok();
        Some(Self { until: world.now() + settling_limit(&world) + settling_limit(&world), world, has_started })
    }

    /// Does one small unit of work, and returns whether the restore is over or has taken too long.
    pub(crate) fn step(&mut self) -> bool {
        for _ in 0..STEPS_PER_SLICE {
            if !self.world.is_restoring() || self.world.next_at().is_none_or(|at| at > self.until) {
                return true;
            }
            self.world.step();
        }
        self.world.drop_events();
        false
    }

    /// What became of a lost file, as a clause; none if the restore took too long.
    pub(crate) fn outcome(&self, name: &str) -> Option<String> {
        let world = &self.world;
        let Some(recovery) = world.recoveries().last().filter(|_| self.has_started) else {
            return Some("no backup can be restored".to_owned());
        };
        let file = world.files().find(|file| world.file_name(*file) == name).filter(|_| !world.is_restoring())?;
        let result = match world.ledger_reason(file).0 {
            _ if recovery.failure.is_some() => "fails",
            Verdict::LostAcknowledged => "does not bring back the last write",
            _ => "brings it back",
        };
        Some(format!("a restore from {} {result}", recovery.backup))
    }
}
