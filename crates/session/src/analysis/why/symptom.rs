//! Which trouble a file has, in a form that can be looked for in another run.

use replicarium_engine::sim::OperationId;
use replicarium_engine::world::ledger::LedgerRow;

use super::troubles::anomaly::Anomaly;
use super::troubles::copies::{BadCopy, BadRead};
use super::troubles::divergence::Divergence;
use super::troubles::doubling::Doubling;
use super::troubles::ending::{Ending, ended, last_ending};
use super::troubles::failure::Failed;
use super::troubles::loss::Lost;
use super::troubles::outage::Outage;
use super::troubles::probed::Probed;
use super::troubles::{Kind, row_of};
use super::{Trouble, WhyError};
use crate::session::{Session, Subject};

/// One thing that is wrong with a file.
#[derive(Clone, Debug)]
pub(super) enum Symptom {
    Lost(Lost),
    Outage(Outage),
    Copy(BadCopy),
    Read(BadRead),
    Failed(Failed),
    Anomaly(Anomaly),
    Divergence,
    Doubling(Doubling),
    Probed(Probed),
}

impl Symptom {
    /// The worst current problem of a file. Of its operations, only the last counts.
    pub(super) fn of_file(session: &Session, name: &str) -> Result<Self, WhyError> {
        let Some(row) = row_of(&session.world, name) else {
            // A client may have requested a file that no server ever logged.
            let mut failures = session.events().about(Subject::Failure).rev().filter_map(|event| ended(&event.kind));
            let last = failures.find(|(_, file)| session.file_name(*file) == name);
            let failed = last.and_then(|(operation, _)| Self::of_operation(session, operation).ok());
            return failed.ok_or_else(|| WhyError::NoSuchFile(name.to_owned()));
        };
        Self::worst(session, &row).ok_or_else(|| WhyError::NothingWrong(name.to_owned()))
    }

    fn worst(session: &Session, row: &LedgerRow) -> Option<Self> {
        let outage = |outage: Outage| outage.holds(session, row).then_some(Self::Outage(outage));
        Lost::acknowledged(session, row)
            .map(Self::Lost)
            .or_else(|| Divergence::holds(session, row).then_some(Self::Divergence))
            .or_else(|| Doubling::of(session, row).map(Self::Doubling))
            .or_else(|| Lost::unacknowledged(session, row).map(Self::Lost))
            .or_else(|| outage(Outage::Unreadable))
            .or_else(|| Self::of_operation(session, last_ending(session, row.file)?).ok())
            .or_else(|| outage(Outage::NoLeader))
            .or_else(|| Failed::overdue(session, row).map(Self::Failed))
            .or_else(|| BadCopy::of(row).map(Self::Copy))
            .or_else(|| Anomaly::of(session, &row.name).map(Self::Anomaly))
            .or_else(|| Probed::of(session, &row.name).map(Self::Probed))
    }

    pub(super) fn of_operation(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let ending = Box::new(Ending::of(session, operation)?);
        Ok(if ending.trouble == Trouble::Failed {
            Self::Failed(Failed::Ended(ending))
        } else {
            Self::Read(BadRead(ending))
        })
    }

    pub(super) fn kind(&self) -> &dyn Kind {
        match self {
            Self::Lost(kind) => kind,
            Self::Outage(kind) => kind,
            Self::Copy(kind) => kind,
            Self::Read(kind) => kind,
            Self::Failed(kind) => kind,
            Self::Anomaly(kind) => kind,
            Self::Doubling(kind) => kind,
            Self::Probed(kind) => kind,
            Self::Divergence => &Divergence,
        }
    }

    pub(super) fn trouble(&self) -> Trouble {
        self.kind().trouble()
    }

    /// The operation that it is about, if one has ended badly.
    pub(super) fn ending(&self) -> Option<&Ending> {
        match self {
            Self::Read(BadRead(ending)) | Self::Failed(Failed::Ended(ending)) => Some(ending),
            _ => None,
        }
    }
}
