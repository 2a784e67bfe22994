//! The moments at which a criterion's commands are tried, as delays after the first.

use replicarium_engine::sim::Span;
use replicarium_engine::world::EventKind;
use replicarium_scenario::{Condition, RecoveryMeasure, Scenario};
use replicarium_session::Session;

use crate::exercise::criterion::Criterion;

const SHORTEST_CYCLE: Span = Span::from_millis(1_000);
const CYCLE_LIMIT: Span = Span::from_millis(120_000);
/// More critical moments than this are thinned out evenly.
const CRITICAL_LIMIT: usize = 200;

/// The time over which the moments are spread: one cycle of the design's slowest backup schedule.
pub(crate) fn cycle(scenario: &Scenario) -> Span {
    let intervals = scenario.backups.iter().flat_map(|backup| [backup.every, backup.log_archive]).flatten();
    intervals.max().unwrap_or_default().clamp(SHORTEST_CYCLE, CYCLE_LIMIT)
}

pub(crate) fn even(cycle: Span, moments: u8) -> Vec<Span> {
    let delay = |number: u8| Span::from_millis(cycle.as_micros() / 1_000 * u64::from(number) / u64::from(moments));
    (1..moments).map(delay).collect()
}

/// Adds the moments at which a result can jump, from a run without the criterion's commands. The first command then comes
/// as a request begins, or just before a backup is updated. A check before the end comes as a snapshot expires.
pub(crate) fn with_critical(mut delays: Vec<Span>, criterion: &Criterion, run: &Session, cycle: Span) -> Vec<Span> {
    let first = criterion.begins_at().as_micros();
    let mut critical = Vec::new();
    let checks = criterion.expectations.iter().filter(|one| one.at + cycle < run.scenario().until);
    for event in run.events().iter().filter(|event| event.at >= run.start()) {
        let at = event.at.since(run.start()).as_micros();
        match event.kind {
            EventKind::OperationStarted { .. } => critical.push(at.checked_sub(first)),
            EventKind::LogArchived { .. } | EventKind::BackupTaken { .. } => critical.push(at.checked_sub(first + 1)),
            _ => {}
        }
        if matches!(event.kind, EventKind::BackupTaken { .. }) {
            critical.extend(checks.clone().map(|check| at.checked_sub(check.at.as_micros())));
        }
    }
    let critical: Vec<Span> = critical
        .into_iter()
        .flatten()
        .map(Span::from_micros)
        .filter(|delay| (Span::from_micros(1)..cycle).contains(delay))
        .collect();
    delays.extend(critical.iter().step_by(critical.len().div_ceil(CRITICAL_LIMIT).max(1)));
    delays.sort_unstable();
    delays.dedup();
    delays
}

/// What the criterion measures of a run's last restore, if anything.
pub(crate) fn measure(criterion: &Criterion, run: &Session) -> Option<Span> {
    let Condition::Recovery { measure, .. } = criterion.expectations.first()?.condition else { return None };
    let recovery = run.recoveries().last()?;
    if measure == RecoveryMeasure::DataLost { Some(recovery.lost_span) } else { recovery.time_to_recover() }
}
