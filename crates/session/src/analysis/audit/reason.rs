//! Why a file or a request was harmed.

use replicarium_engine::check::{Claim, Oracle as _};
use replicarium_engine::sim::{FileId, OperationId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{EventKind, World};

use super::report::Mechanism;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Reason {
    pub(super) mechanism: Mechanism,
    pub(super) clause: String,
}

impl Reason {
    pub(super) fn by_faults(clause: String) -> Self {
        Self { mechanism: Mechanism::Faults, clause }
    }

    pub(super) fn by_writes(clause: String) -> Self {
        Self { mechanism: Mechanism::Writes, clause }
    }
}

/// The operation that an event ends, and why it failed, if it did.
pub(super) fn ended_operation(world: &World, kind: &EventKind) -> Option<(OperationId, Option<Reason>)> {
    let (operation, reason) = match kind {
        EventKind::OperationFound { operation, corrupt: true, .. } => {
            (operation, Reason { mechanism: Mechanism::CorruptRead, clause: CORRUPT.to_owned() })
        }
        EventKind::OperationFound { operation, version: None, .. } => {
            (operation, Reason::by_faults(NO_SUCH_FILE.to_owned()))
        }
        EventKind::OperationDone { operation, .. } | EventKind::OperationFound { operation, .. } => {
            return Some((*operation, None));
        }
        EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
            let clause = world.failure(*operation).map_or_else(|| NO_ANSWER.to_owned(), ToString::to_string);
            (operation, Reason::by_faults(clause))
        }
        _ => return None,
    };
    Some((*operation, Some(reason)))
}

/// The ledger's reason, if no running server has the file. The request's own error is then irrelevant.
pub(super) fn offline_reason(world: &World, file: FileId) -> Option<String> {
    let (verdict, reason) = world.ledger_reason(file);
    let is_offline =
        verdict == Verdict::Unavailable && reason.claims().any(|claim| matches!(claim, Claim::StoppedHolders { .. }));
    is_offline.then(|| reason.clause())
}

/// Why no write can succeed, if fewer servers are running than its quorum needs. Which of them the client asked first
/// is then irrelevant.
pub(super) fn missing_quorum_reason(world: &World, file: FileId) -> Option<String> {
    let needed = world.description(world.group_of(file)?).quorums()?.write;
    let running = world.servers().filter(|server| world.is_up(*server)).count();
    let are = if running == 1 { "is" } else { "are" };
    let has_usual_level = world.settings().policy.clients.iter().next().is_none();
    (running < needed && has_usual_level)
        .then(|| format!("a write needs {needed} servers, and {running} {are} running"))
}

const CORRUPT: &str = "a server returns a corrupt copy without noticing";
const NO_SUCH_FILE: &str = "the responding server does not have the file";
pub(super) const NO_ANSWER: &str = "the client gets no answer while the audit waits";
