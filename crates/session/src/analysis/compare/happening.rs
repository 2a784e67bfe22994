//! The notable events of a compared run, with their times on the visible clock.

use replicarium_engine::sim::Span;
use replicarium_engine::world::{Event, EventKind, Importance, OperationKind};

/// The maximum number of notable events kept per run. Later ones are dropped.
pub const TOLD_LIMIT: usize = 20_000;

/// The kind of marker on a run's timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Landmark {
    /// A write was acknowledged, or a call was answered.
    ToldOk,
    /// A request was refused.
    Refused,
    /// A request ended with an unknown outcome.
    Unknown,
    /// A fault occurred.
    Fault,
    /// An acknowledged write is lost.
    Loss,
    /// A group has a new primary.
    NewPrimary,
    /// A fault ended.
    Restart,
}

/// A notable event in one of the runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Happening {
    /// The time on the visible clock.
    pub at: Span,
    /// What happened, as a sentence.
    pub sentence: String,
    /// How much it matters.
    pub importance: Importance,
    /// Its marker on the timeline, if it has one.
    pub landmark: Option<Landmark>,
    /// Whether it is a read that failed.
    pub(super) is_failed_read: bool,
    /// Identifies the event's content. Events that differ only in time have the same signature in both runs.
    pub(super) signature: u32,
    /// The number of earlier events in this run with the same signature.
    pub(super) occurrence: u32,
}

/// Excludes routine events, and the individual steps of replicating an update, which would drown out the rest.
pub(super) fn is_notable(event: &Event) -> bool {
    let is_step = matches!(
        event.kind,
        EventKind::UpdateLogged { .. } | EventKind::UpdateOnDisk { .. } | EventKind::AckCounted { .. }
    );
    event.importance() != Importance::Routine && !is_step
}

pub(super) fn is_failed_read(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::OperationRefused { kind: OperationKind::Read, .. }
            | EventKind::OperationUnknown { kind: OperationKind::Read, .. }
    )
}

pub(super) fn landmark(event: &Event) -> Option<Landmark> {
    match &event.kind {
        EventKind::OperationDone { .. } | EventKind::OperationServed { .. } => Some(Landmark::ToldOk),
        EventKind::OperationRefused { .. } => Some(Landmark::Refused),
        EventKind::OperationUnknown { .. } => Some(Landmark::Unknown),
        EventKind::BecamePrimary { .. } => Some(Landmark::NewPrimary),
        EventKind::ServerRestarted { .. }
        | EventKind::ServerResumed { .. }
        | EventKind::ZoneReturned { .. }
        | EventKind::LinkHealed { .. }
        | EventKind::AllHealed
        | EventKind::CoordinatorRestarted { .. } => Some(Landmark::Restart),
        // Detecting a fault is not itself a fault.
        EventKind::Suspected { .. } | EventKind::RotFound { .. } => None,
        _ => (event.importance() == Importance::Fault).then_some(Landmark::Fault),
    }
}
