//! What a trial cost: the writes that are gone, and the time without writes.

use replicarium_engine::sim::{FileId, Span, Time};
use replicarium_engine::world::Command;

use super::courses::WARM_UP_LIMIT;
use super::deployment::Deployment;
use super::impact::{DataLoss, WriteOutage};
use crate::analysis::experiment::files::{is_gone, is_old_data_gone};
use crate::analysis::experiment::{Trial, Write};

/// The writes that the application takes for done, each with its file if that is gone.
fn promised<'a>(deployment: &Deployment, trial: &'a Trial) -> Vec<(&'a Write, Option<FileId>)> {
    let is_promised = |write: &&Write| write.acknowledged.is_some() || deployment.preset.is_fire_and_forget;
    let gone = |write: &Write| write.sent.map(|(_, file)| file).filter(|file| is_gone(&trial.world, *file));
    trial.writes.iter().filter(is_promised).map(|write| (write, gone(write))).collect()
}

pub(super) fn lost_files(deployment: &Deployment, trial: &Trial) -> Vec<FileId> {
    let old = trial.world.files().next().filter(|file| is_gone(&trial.world, *file));
    old.into_iter().chain(promised(deployment, trial).into_iter().filter_map(|(_, gone)| gone)).collect()
}

fn has_restored(trial: &Trial) -> bool {
    trial.time_of(|command| matches!(command, Command::Restore { .. })).is_some()
}

/// The loss, and the actions of the writes that show it.
pub(super) fn loss(deployment: &Deployment, trial: &Trial) -> (DataLoss, Vec<usize>) {
    if is_old_data_gone(&trial.world) {
        return (DataLoss::Everything, Vec::new());
    }
    let promised = promised(deployment, trial);
    let series = promised.split(|(_, gone)| gone.is_none()).filter_map(|lost| Some((lost.first()?.0, lost.last()?.0)));
    let Some((first, last)) = series.max_by_key(|(first, last)| last.started.since(first.started)) else {
        return (DataLoss::NotFound, Vec::new());
    };
    // No timeout has ended the series if it lasts for most of the cut.
    let is_unbounded = trial.time_of(|command| *command == Command::HealAll).is_some()
        && last.started.since(first.started).as_micros() > deployment.hold().as_micros() / 4 * 3;
    // The writes before the fault could not fill the interval between two syncs, and all of them are lost.
    let unsynced = Span::from_micros(deployment.preset.unsynced_micros);
    let is_since_sync =
        first.action == trial.writes[0].action && unsynced > WARM_UP_LIMIT && unsynced.as_micros() < u64::MAX;
    let backup_interval = if has_restored(trial) { deployment.backup_interval() } else { None };
    match backup_interval {
        Some(interval) => (DataLoss::SinceBackup(interval), vec![last.action]),
        None if is_since_sync && deployment.preset.has_unbounded_sync => {
            (DataLoss::SinceSnapshot, vec![first.action, last.action])
        }
        None if is_since_sync => (DataLoss::SinceSync(unsynced), vec![first.action, last.action]),
        None if is_unbounded => (DataLoss::WhileCutOff, vec![first.action, last.action]),
        None => (DataLoss::Writes(last.started.since(first.started)), vec![first.action, last.action]),
    }
}

/// The worst outage, and the actions of the writes with which it begins and ends. Unless the trial `is_measured`, only
/// an outage without an end counts.
pub(super) fn outage(trial: &Trial, is_measured: bool) -> (WriteOutage, Vec<usize>) {
    let repair = |command: &Command| match command {
        Command::Promote { .. } => Some(WriteOutage::UntilPromotion),
        Command::HealAll => Some(WriteOutage::UntilHealed),
        Command::Restart { .. } | Command::RestartCoordinator { .. } => Some(WriteOutage::UntilRestart),
        _ => None,
    };
    let repairs = trial.applied.iter().filter_map(|applied| Some((applied.at, repair(applied.commands.first()?)?)));
    let repairs: Vec<_> = repairs.collect();
    let mut worst = (if has_restored(trial) { WriteOutage::UntilRestore } else { WriteOutage::NotFound }, Vec::new());
    let has_failed = |write: &&Write| write.sent.is_some_and(|(operation, _)| trial.world.failure(operation).is_some());
    let last_failed = trial.writes.iter().rfind(has_failed);
    let mut next_ack: Option<(Time, usize)> = None;
    for write in trial.writes.iter().rev() {
        next_ack = next_ack.into_iter().chain(write.acknowledged.map(|at| (at, write.action))).min();
        let outage = WriteOutage::new(write.started, next_ack.map(|(at, _)| at), &repairs);
        if (is_measured || outage == WriteOutage::Indefinite) && outage >= worst.0 && outage != WriteOutage::NotFound {
            let end = next_ack.map_or(last_failed.unwrap_or(write).action, |(_, action)| action);
            worst = (outage, vec![write.action, end]);
        }
    }
    worst
}

/// Why the last write failed, as a clause.
pub(super) fn last_failure(deployment: &Deployment, trial: &Trial) -> Option<String> {
    let failure = trial.world.failure(trial.writes.last()?.sent?.0)?;
    Some(deployment.session.named(failure.in_the_past()))
}
