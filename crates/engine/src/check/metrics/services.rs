//! The metrics of each service.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;

use super::operations::{Ending, OperationRecorder, Operations};
use crate::check::Oracle;
use crate::event::{Event, EventKind, OperationKind};
use crate::sim::{FileId, Time};

/// The metrics of one service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ServiceMetrics {
    /// Its name.
    pub name: String,
    /// Its calls, including those of its traffic.
    pub calls: Operations,
    /// How many of the successful calls returned a stale copy of its file.
    pub stale_answers: u64,
}

#[derive(Clone, Debug, Default)]
struct ServiceRecorder {
    calls: OperationRecorder,
    stale_answers: u64,
    /// The world's count of resent calls before the first measured call.
    earlier_resends: u64,
}

/// Records the calls of each service. Clones share their state until it changes.
#[derive(Clone, Debug, Default)]
pub(super) struct ServiceRecorders {
    services: BTreeMap<FileId, Arc<ServiceRecorder>>,
}

impl ServiceRecorders {
    #[inline]
    pub fn observe(&mut self, world: &impl Oracle, event: &Event) {
        let (operation, client, file, ending) = match event.kind {
            EventKind::OperationStarted { operation, client, kind: OperationKind::Call, file } => {
                let new = || {
                    Arc::new(ServiceRecorder {
                        earlier_resends: world.resent_calls(file),
                        ..ServiceRecorder::default()
                    })
                };
                let recorder = Arc::make_mut(self.services.entry(file).or_insert_with(new));
                return recorder.calls.on_started(event.at, client, operation);
            }
            EventKind::OperationServed { operation, client, file } => (operation, client, file, Ending::Ok),
            EventKind::OperationRefused { operation, client, kind: OperationKind::Call, file, .. } => {
                (operation, client, file, Ending::Refused)
            }
            EventKind::OperationUnknown { operation, client, kind: OperationKind::Call, file } => {
                (operation, client, file, Ending::Unknown)
            }
            _ => return,
        };
        if let Some(recorder) = self.services.get_mut(&file).map(Arc::make_mut) {
            recorder.calls.on_ended(event.at, client, operation, ending);
            recorder.stale_answers += u64::from(ending == Ending::Ok && world.has_stale_answer(operation));
        }
    }

    /// The retries of the calls to all services, including removed ones.
    pub fn all_retries(&self, world: &impl Oracle) -> u64 {
        self.services.keys().map(|service| self.retries(world, *service)).sum()
    }

    fn retries(&self, world: &impl Oracle, service: FileId) -> u64 {
        self.services
            .get(&service)
            .map_or(0, |recorder| world.resent_calls(service).saturating_sub(recorder.earlier_resends))
    }

    pub fn metrics(&self, world: &impl Oracle, service: FileId, from: Time, until: Time) -> ServiceMetrics {
        let recorder = self.services.get(&service).cloned().unwrap_or_default();
        ServiceMetrics {
            name: world.file_name(service).to_owned(),
            calls: Operations { retries: self.retries(world, service), ..recorder.calls.operations(from, until) },
            stale_answers: recorder.stale_answers,
        }
    }
}
