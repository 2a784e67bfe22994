//! Why the real system may do worse than the runs of a row, so that the row's figure is no bound.

use replicarium_systems::Reading;

use super::deployment::{Deployment, HOLD_LIMIT};
use super::failure::DatabaseFailure;
use super::impact::{DataLoss, WriteOutage};

/// Why a loss or an outage is not known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// Some input was not read or not simulated.
    UnreadInput,
    /// The loss grows with the replication lag, which was not measured.
    UnknownLag,
    /// The fault ends before the system's timeouts do.
    LongTimeouts,
}

impl Doubt {
    /// The reason, as a clause.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Self::UnreadInput => "some input was not read or not simulated",
            Self::UnknownLag => "the loss grows with the replication lag, which was not measured",
            Self::LongTimeouts => "the timeouts are longer than a simulated fault can last",
        }
    }
}

/// What the input leaves open.
#[derive(Clone, Copy, Default)]
pub(super) struct Unknowns {
    may_hide_a_loss: bool,
    may_prevent_failover: bool,
    is_lag_unknown: bool,
}

impl Unknowns {
    pub(super) fn new(reading: &Reading) -> Self {
        Self {
            may_hide_a_loss: reading.may_hide_a_loss(),
            may_prevent_failover: reading.gaps.iter().any(|gap| gap.affects_only_failover),
            is_lag_unknown: reading.unknown_lag.is_some(),
        }
    }

    /// None if the loss is established, or has no bound anyway.
    pub(super) fn loss_doubt(self, deployment: &Deployment, failure: DatabaseFailure, loss: DataLoss) -> Option<Doubt> {
        loss.bound()?;
        if self.may_hide_a_loss {
            Some(Doubt::UnreadInput)
        } else if self.is_lag_unknown && grows_with_lag(deployment, failure, loss) {
            Some(Doubt::UnknownLag)
        } else {
            ends_too_early(deployment, failure).then_some(Doubt::LongTimeouts)
        }
    }

    /// None if the outage is established, or has no bound anyway.
    pub(super) fn outage_doubt(self, failure: DatabaseFailure, outage: WriteOutage) -> Option<Doubt> {
        outage.bound()?;
        let is_unread = self.may_hide_a_loss || (self.may_prevent_failover && failure.takes_primary_machine());
        is_unread.then_some(Doubt::UnreadInput)
    }
}

/// Whether the data that survives may come from a replica that writes don't wait for.
fn grows_with_lag(deployment: &Deployment, failure: DatabaseFailure, loss: DataLoss) -> bool {
    let preset = &deployment.preset;
    if preset.servers.len() == 1 || matches!(loss, DataLoss::NotFound | DataLoss::SinceBackup(_)) {
        return false;
    }
    if matches!(failure, DatabaseFailure::ProcessCrash | DatabaseFailure::PowerCut) {
        // Every disk survives, so a replica's data counts only if it takes over.
        let has_leader = !preset.words.leader.is_empty();
        return has_leader && !preset.is_failover_manual && deployment.configuration.is_asynchronous();
    }
    true
}

/// Whether the failure is meant to last until the timeouts expire, but can't.
fn ends_too_early(deployment: &Deployment, failure: DatabaseFailure) -> bool {
    let awaits_timeouts = match failure {
        DatabaseFailure::Partition
        | DatabaseFailure::LastCopyDestroyed
        | DatabaseFailure::StaleReplica
        | DatabaseFailure::CoordinatorDown => true,
        DatabaseFailure::ProcessCrash => !deployment.preset.is_failover_manual,
        _ => false,
    };
    awaits_timeouts && deployment.preset.servers.len() > 1 && deployment.reaction_time() > HOLD_LIMIT
}
