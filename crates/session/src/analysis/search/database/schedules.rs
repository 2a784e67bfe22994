//! The schedules of each kind of failure: a load of writes, the fault, and what an operator does about it.

use replicarium_engine::sim::{ServerId, Span};

use super::super::fault::ClientSide;
use super::deployment::{Deployment, HOLD_LIMIT};
use super::failure::DatabaseFailure;
use crate::analysis::experiment::lag;

/// How soon a supervisor restarts a process, and how soon an operator acts.
const QUICK_RESTART: Span = Span::from_millis(200);
const OPERATOR_DELAY: Span = Span::from_millis(5_000);
const WARM_UP_WRITES: u64 = 6;
const SHORTEST_WARM_UP: Span = Span::from_millis(120);
pub(super) const LONGEST_WARM_UP: Span = Span::from_millis(60_000);
/// After each event the gaps between writes grow from this, and stay below a tenth of the time since the event.
const SHORTEST_GAP_MICROS: u64 = 100_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Write,
    /// The write during which the fault strikes.
    WriteUnderTest,
    Wait(Span),
    AwaitMoment,
    AwaitResponse,
    /// Nothing from the primary reaches the replicas, except this one.
    Lag(Option<ServerId>),
    EndLag,
    CrashProcess,
    Destroy(ServerId),
    DestroyAll,
    CutPower,
    IsolatePrimary(ClientSide),
    IsolateReplicas,
    IsolateLastReplica,
    /// The processes of all servers but the last replica.
    CrashOthers,
    DeleteAll,
    Promote,
    /// Erases a primary that was replaced by hand.
    Rebuild,
    Heal,
    Restart,
    /// Only if there is a backup, and the old data is gone.
    Restore,
    AwaitRestore,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Schedule {
    pub actions: Vec<Action>,
    /// False if the schedule itself decides how long the client waits.
    pub measures_outage: bool,
}

/// The writes before the fault. They fill most of the interval between two syncs.
pub(super) fn warm_up(deployment: &Deployment) -> Vec<Action> {
    let length =
        (deployment.preset.unsynced_micros / 20 * 19).clamp(SHORTEST_WARM_UP.as_micros(), LONGEST_WARM_UP.as_micros());
    (0..WARM_UP_WRITES)
        .flat_map(|_| [Action::Write, Action::Wait(Span::from_micros(length / WARM_UP_WRITES))])
        .collect()
}

fn load(length: Span) -> Vec<Action> {
    let (mut actions, mut elapsed) = (Vec::new(), 0);
    while elapsed < length.as_micros() {
        let gap = SHORTEST_GAP_MICROS.max(elapsed / 10);
        actions.extend([Action::Write, Action::Wait(Span::from_micros(gap))]);
        elapsed += gap;
    }
    actions
}

/// Every course of the failure, starting at every one of the write's `moments`, and with replicas that lag.
pub(super) fn schedules(deployment: &Deployment, failure: DatabaseFailure, moments: usize) -> Vec<Schedule> {
    use Action::{AwaitMoment, AwaitResponse, EndLag, Lag, WriteUnderTest};
    let mut before = warm_up(deployment);
    let mut onsets = vec![vec![WriteUnderTest, AwaitResponse]];
    let isolation = match failure {
        DatabaseFailure::LastCopyDestroyed => Some(Action::IsolateReplicas),
        DatabaseFailure::StaleReplica => Some(Action::IsolateLastReplica),
        _ => None,
    };
    if let Some(isolation) = isolation {
        before.push(isolation);
        before.extend(load(deployment.hold()));
    } else if !failure.needs_backup() {
        let lags = lag::variants(&deployment.replicas);
        onsets.extend(lags.map(|spared| vec![Lag(spared), WriteUnderTest, AwaitResponse, EndLag]));
        onsets.extend((1..=moments).map(|count| [vec![WriteUnderTest], vec![AwaitMoment; count]].concat()));
    }
    // A server that returns empty takes a moment to erase the other copies.
    let restore = vec![Action::Restore, Action::AwaitRestore];
    let after = [restore.clone(), load(deployment.hold()), restore].concat();
    let mut schedules = Vec::new();
    for onset in &onsets {
        for course in courses(deployment, failure) {
            let actions = [&before[..], onset, &course.actions, &after].concat();
            schedules.push(Schedule { actions, measures_outage: course.measures_outage && !onset.contains(&EndLag) });
        }
    }
    schedules
}

/// The ways in which a failure can go, from the fault to its repair.
fn courses(deployment: &Deployment, failure: DatabaseFailure) -> Vec<Schedule> {
    use Action::{Destroy, Heal, Restart, Wait};
    let course = |parts: &[&[Action]]| Schedule { actions: parts.concat(), measures_outage: true };
    let brief = |fault| Schedule { measures_outage: false, ..course(&[&[fault, Wait(QUICK_RESTART), Restart]]) };
    let (hold, delay) = (load(deployment.hold()), load(OPERATOR_DELAY));
    let is_manual = deployment.preset.is_failover_manual && !deployment.replicas.is_empty();
    let failover = if is_manual { [&delay[..], &[Action::Promote], &hold].concat() } else { hold.clone() };
    match failure {
        DatabaseFailure::ProcessCrash => {
            vec![course(&[&[Action::CrashProcess], &hold, &[Restart]]), brief(Action::CrashProcess)]
        }
        DatabaseFailure::PrimaryDestroyed => vec![course(&[&[Destroy(deployment.primary)], &failover, &[Restart]])],
        DatabaseFailure::ReplicaDestroyed => {
            deployment.replicas.iter().map(|replica| course(&[&[Destroy(*replica)], &hold, &[Restart]])).collect()
        }
        DatabaseFailure::Partition => {
            let repair: &[Action] = if is_manual { &[Action::Rebuild, Heal] } else { &[Heal] };
            let with = |client| Schedule {
                measures_outage: client == ClientSide::Outside,
                ..course(&[&[Action::IsolatePrimary(client)], &failover, repair])
            };
            vec![with(ClientSide::Outside), with(ClientSide::Inside)]
        }
        DatabaseFailure::LastCopyDestroyed => {
            vec![course(&[&[Destroy(deployment.primary), Heal], &failover, &[Restart]])]
        }
        DatabaseFailure::StaleReplica => vec![course(&[&[Action::CrashOthers, Heal], &hold, &[Restart]])],
        DatabaseFailure::PowerCut => vec![course(&[&[Action::CutPower], &hold, &[Restart]]), brief(Action::CutPower)],
        DatabaseFailure::AllDestroyed => vec![course(&[&[Action::DestroyAll], &delay, &[Restart]])],
        DatabaseFailure::Deletion => {
            // The operator lets the log archive catch up.
            let archiving = deployment.backup_interval().filter(|interval| *interval <= HOLD_LIMIT);
            let until_restore = OPERATOR_DELAY + archiving.unwrap_or(Span::ZERO);
            vec![course(&[&[Wait(OPERATOR_DELAY), Action::DeleteAll, Wait(until_restore)]])]
        }
    }
}
