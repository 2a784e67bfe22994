//! Which trouble a file or a service has, in a form that can be looked for in another run.

use replicarium_engine::sim::OperationId;
use replicarium_engine::world::ServiceDescription;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};

use super::troubles::anomaly::Anomaly;
use super::troubles::copies::{BadCopy, BadRead};
use super::troubles::divergence::Divergence;
use super::troubles::doubling::Doubling;
use super::troubles::ending::{Ending, ended, last_ending};
use super::troubles::failure::Failed;
use super::troubles::loss::Lost;
use super::troubles::outage::Outage;
use super::troubles::probed::Probed;
use super::troubles::service::{SlowCall, Unserved, bad_reads, failed_calls, slowest_call};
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
    /// With the name and the symptom of its file, if that is the cause.
    Unserved(Unserved, Option<Box<(String, Symptom)>>),
    Slow(SlowCall),
}

/// What a question about this name is answered for. A loss of a service's file comes before its failed or slow calls.
pub(super) fn subject<'a>(session: &'a Session, name: &'a str) -> &'a str {
    lost_file(session, name).filter(|_| session.world.service_trouble(name).is_none()).unwrap_or(name)
}

/// The file that a service reads, if an acknowledged write to it is lost.
pub(super) fn lost_file<'a>(session: &'a Session, service: &str) -> Option<&'a str> {
    let file = session.file_name(session.world.describe_service(service)?.reads?);
    (row_of(&session.world, file)?.verdict == Verdict::LostAcknowledged).then_some(file)
}

impl Symptom {
    /// The worst current problem of a file. Of its operations, only the last counts.
    pub(super) fn for_file(session: &Session, name: &str) -> Result<Self, WhyError> {
        if let Some(service) = session.world.describe_service(name) {
            return Self::for_service(session, &service).ok_or_else(|| WhyError::NothingWrong(name.to_owned()));
        }
        let Some(row) = row_of(&session.world, name) else {
            // A client may have requested a file that no server ever logged.
            let mut failures = session.events().about(Subject::Failure).rev().filter_map(|event| ended(&event.kind));
            let last = failures.find(|(_, file)| session.file_name(*file) == name);
            let failed = last.and_then(|(operation, _)| Self::for_operation(session, operation).ok());
            return failed.ok_or_else(|| WhyError::NoSuchFile(name.to_owned()));
        };
        Self::worst(session, &row).ok_or_else(|| WhyError::NothingWrong(name.to_owned()))
    }

    /// Its present trouble, or else its last failed call, its last stale answer or its slowest call.
    fn for_service(session: &Session, service: &ServiceDescription) -> Option<Self> {
        if let Some(unserved) = Unserved::new(session, &service.name) {
            let file = service.reads.filter(|_| unserved.trouble.lacks_file).map(|file| session.file_name(file));
            let of_file = file.and_then(|file| Some(Box::new((file.to_owned(), Self::for_file(session, file).ok()?))));
            return Some(Self::Unserved(unserved, of_file));
        }
        let failed = failed_calls(session, service.id).next_back().and_then(|event| Some(ended(&event.kind)?.0));
        let wrong = failed.or_else(|| bad_reads(session, service).next_back());
        Self::for_operation(session, wrong.or_else(|| slowest_call(session, service.id))?).ok()
    }

    /// Whether a service is free of it in a changed run, and of what it could have turned into.
    pub(super) fn is_served(&self, run: &Session, service: &ServiceDescription) -> bool {
        if let Self::Unserved(unserved, _) = self {
            return unserved.trouble_in(run, &service.name).is_none();
        }
        failed_calls(run, service.id).next().is_none()
            && (self.trouble() != Trouble::Slow || slowest_call(run, service.id).is_none())
            && (!matches!(self, Self::Read(_)) || bad_reads(run, service).next().is_none())
            && run.world.lasting_service_trouble(&service.name).is_none()
    }

    fn worst(session: &Session, row: &LedgerRow) -> Option<Self> {
        let outage = |outage: Outage| outage.holds(session, row).then_some(Self::Outage(outage));
        Lost::acknowledged(session, row)
            .map(Self::Lost)
            .or_else(|| Divergence::holds(session, row).then_some(Self::Divergence))
            .or_else(|| Doubling::new(session, row).map(Self::Doubling))
            .or_else(|| Lost::unacknowledged(session, row).map(Self::Lost))
            .or_else(|| outage(Outage::Unreadable))
            .or_else(|| Self::for_operation(session, last_ending(session, row.file)?).ok())
            .or_else(|| outage(Outage::NoLeader))
            .or_else(|| Failed::overdue(session, row).map(Self::Failed))
            .or_else(|| BadCopy::from_row(row).map(Self::Copy))
            .or_else(|| Anomaly::new(session, &row.name).map(Self::Anomaly))
            .or_else(|| Probed::new(session, &row.name).map(Self::Probed))
    }

    pub(super) fn for_operation(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let ending = Box::new(Ending::new(session, operation)?);
        Ok(match ending.trouble {
            Trouble::Failed => Self::Failed(Failed::Ended(ending)),
            Trouble::Slow => Self::Slow(SlowCall(ending)),
            _ => Self::Read(BadRead(ending)),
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
            Self::Unserved(kind, _) => kind,
            Self::Slow(kind) => kind,
            Self::Divergence => &Divergence,
        }
    }

    pub(super) fn trouble(&self) -> Trouble {
        self.kind().trouble()
    }

    /// The operation that it is about, if one has ended badly.
    pub(super) fn ending(&self) -> Option<&Ending> {
        match self {
            Self::Read(BadRead(ending)) | Self::Failed(Failed::Ended(ending)) | Self::Slow(SlowCall(ending)) => {
                Some(ending)
            }
            _ => None,
        }
    }
}
