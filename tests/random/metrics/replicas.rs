//! Replication lag and repairs.

use replicarium_engine::check::{Metrics, Oracle as _, Repairs, ReplicaLag};
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Event, EventKind};

use super::{Checked, Trace, same, same_times};

pub(super) fn check(trace: &Trace<'_>, metrics: &Metrics) -> Checked {
    for lag in &metrics.lags {
        let times = trace.measured.iter().filter_map(|event| time_to_disk(trace, lag, event));
        same_times(&format!("time to the disk of {}", lag.server), &lag.time, times.collect())?;
        if let Some(expected) = updates_behind(trace, lag) {
            same(&format!("lag of {} at {}", lag.server, metrics.until), &lag.updates_behind, &expected)?;
        }
    }
    check_repairs(trace, "rebuilds", &metrics.repairs, |kind| matches!(kind, EventKind::RepairStarted { .. }))?;
    check_repairs(trace, "bit rot repairs", &metrics.rot_repairs, |kind| matches!(kind, EventKind::RotFound { .. }))
}

fn time_to_disk(trace: &Trace<'_>, lag: &ReplicaLag, arrival: &Event) -> Option<Span> {
    let EventKind::UpdateOnDisk { server, group, operation, epoch, index, .. } = arrival.kind else { return None };
    if server != lag.server || group != lag.group {
        return None;
    }
    let update = (operation, epoch, index);
    let logged = trace.measured.iter().find(|event| {
        matches!(event.kind, EventKind::UpdateLogged { server, operation, epoch, index, .. }
            if server != lag.server && (operation, epoch, index) == update)
    })?;
    Some(arrival.at.since(logged.at))
}

/// `None` while the latest primary is not working, since its log may be gone. The ends of the logs on disk come from the
/// disks, because the event of a full copy has no index.
fn updates_behind(trace: &Trace<'_>, lag: &ReplicaLag) -> Option<u64> {
    let world = trace.session.world();
    let primaries = trace.all.iter().filter_map(|event| match event.kind {
        EventKind::BecamePrimary { server, group, epoch } if group == lag.group => Some((epoch, server)),
        _ => None,
    });
    let (latest, primary) = primaries.max()?;
    if !world.is_working_primary(primary, lag.group) {
        return None;
    }
    let logged = trace.all.iter().filter_map(|event| match event.kind {
        EventKind::UpdateLogged { group, epoch, index, .. } if group == lag.group && epoch == latest => Some(index),
        _ => None,
    });
    let log_end = logged.fold(world.last_on_disk(primary, lag.group), u64::max);
    Some(log_end.saturating_sub(world.last_on_disk(lag.server, lag.group)))
}

fn check_repairs(trace: &Trace<'_>, metric: &str, reported: &Repairs, is_start: fn(&EventKind) -> bool) -> Checked {
    let mut started = 0;
    let mut durations = Vec::new();
    for (index, start) in trace.measured.iter().enumerate().filter(|(_, event)| is_start(&event.kind)) {
        let (before, after) = trace.measured.split_at(index);
        let is_end = |event: &&Event| finishes(&start.kind, &event.kind) || abandons(&start.kind, &event.kind);
        let is_repeated = before.iter().rev().take_while(|one| !is_end(one)).any(|one| one.kind == start.kind);
        if is_repeated {
            continue;
        }
        started += 1;
        let finish = after.iter().find(is_end).filter(|end| finishes(&start.kind, &end.kind));
        durations.extend(finish.map(|end| end.at.since(start.at)));
    }
    same(metric, &reported.started, &started)?;
    same_times(metric, &reported.time, durations)
}

fn finishes(start: &EventKind, event: &EventKind) -> bool {
    match *event {
        EventKind::RepairFinished { server, group } => *start == EventKind::RepairStarted { server, group },
        EventKind::InSyncChanged { group, ref servers } => {
            servers.iter().any(|&server| *start == EventKind::RepairStarted { server, group })
        }
        EventKind::RotRepaired { server, file, .. } => *start == EventKind::RotFound { server, file },
        _ => false,
    }
}

fn abandons(start: &EventKind, event: &EventKind) -> bool {
    match *event {
        EventKind::Trimmed { server, group } => *start == EventKind::RepairStarted { server, group },
        EventKind::CopyRotted { server, file, .. } => *start == EventKind::RotFound { server, file },
        _ => false,
    }
}
