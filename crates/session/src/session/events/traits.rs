//! One table for all event kinds: their sort, where they happen, and what they refer to.

use replicarium_engine::replication::{Describe as _, Topic, Version};
use replicarium_engine::sim::{FileId, GroupId, MessageId, NodeId, OperationId};
use replicarium_engine::world::EventKind;

/// The category of an event, which determines its shape in a diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sort {
    /// A message was sent or arrived.
    Message,
    /// A client sent a request or got a result.
    Client,
    /// Something was logged or is on disk.
    Data,
    /// A fault was injected or repaired.
    Fault,
    /// A role or a membership changed.
    Decision,
}

/// Where an event happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    At(NodeId),
    /// At the coordinator node that made the decision.
    Coordinator,
    /// In the network or a whole zone, and not in any process.
    Nowhere,
}

/// What the session needs to know about an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Traits {
    pub sort: Sort,
    pub place: Place,
    pub operation: Option<OperationId>,
    pub file: Option<FileId>,
    pub version: Option<Version>,
    /// The group whose leader or in-sync set it is about.
    pub led: Option<GroupId>,
    /// False for routine traffic, of which a run has thousands of events per second.
    pub is_incident: bool,
}

/// The IDs in an event that can differ between two otherwise identical runs.
#[derive(Debug, Default)]
pub(crate) struct Numbers<'a> {
    pub operation: Option<&'a mut OperationId>,
    pub message: Option<&'a mut MessageId>,
    pub file: Option<&'a mut FileId>,
}

/// Generates `Traits::from_kind` and `Numbers::from_kind` from one table. A row lists event kinds, their sort and place, and in
/// brackets the fields to extract.
macro_rules! table {
    ($($($kind:pat_param)|+ => $traits:expr, [$($field:ident)*];)+) => {
        impl Traits {
            #[allow(clippy::match_same_arms, reason = "a table for two functions")]
            pub(crate) fn from_kind(kind: &EventKind) -> Self {
                match kind {
                    $($($kind)|+ => { let traits: Self = $traits; $(let traits = table!(@read traits $field $field);)* traits })+
                }
            }
        }

        impl<'a> Numbers<'a> {
            #[allow(unused_variables, clippy::match_same_arms, reason = "a table for two functions")]
            pub(crate) fn from_kind(kind: &'a mut EventKind) -> Self {
                match kind {
                    $($($kind)|+ => { let numbers = Self::default(); $(let numbers = table!(@lend numbers $field $field);)* numbers })+
                }
            }
        }
    };
    (@read $traits:ident operation $value:ident) => { Traits { operation: Some(*$value), ..$traits } };
    (@read $traits:ident file $value:ident) => { Traits { file: Some(*$value), ..$traits } };
    (@read $traits:ident version $value:ident) => { Traits { version: (*$value).into(), ..$traits } };
    (@read $traits:ident group $value:ident) => { Traits { led: Some(*$value), ..$traits } };
    (@read $traits:ident message $value:ident) => { { let _ = $value; $traits } };
    (@read $traits:ident cargo $value:ident) => { Traits { file: $value.file, version: $value.version, ..$traits } };
    (@read $traits:ident fact $value:ident) => { Traits { file: $value.file(), version: $value.discards(), ..$traits } };
    (@lend $numbers:ident operation $value:ident) => { Numbers { operation: Some($value), ..$numbers } };
    (@lend $numbers:ident file $value:ident) => { Numbers { file: Some($value), ..$numbers } };
    (@lend $numbers:ident message $value:ident) => { Numbers { message: Some($value), ..$numbers } };
    (@lend $numbers:ident cargo $value:ident) => { Numbers { file: $value.file.as_mut(), ..$numbers } };
    (@lend $numbers:ident fact $value:ident) => { Numbers { file: $value.file_mut(), ..$numbers } };
    (@lend $numbers:ident $other:ident $value:ident) => { $numbers };
}

use EventKind as Kind;
use Place::{Coordinator, Nowhere};
use Sort::{Client, Data, Decision, Fault, Message};

table! {
    Kind::MessageSent { from: node, message, cargo, .. } | Kind::MessageReceived { to: node, message, cargo, .. } =>
        traffic(Message, at(*node)), [message cargo];
    Kind::MessageLost { message, cargo, .. } | Kind::MessageDuplicated { message, cargo, .. } =>
        traffic(Message, Nowhere), [message cargo];

    Kind::OperationDone { client, operation, file, version, .. } => traffic(Client, at(*client)), [operation file version];
    Kind::OperationFound { client, operation, file, version, .. } => traffic(Client, at(*client)), [operation file version];
    Kind::OperationStarted { client, operation, file, .. }
    | Kind::SiblingsFound { client, operation, file, .. }
    | Kind::OperationServed { client, operation, file }
    | Kind::OperationRetried { client, operation, file, .. }
    | Kind::OperationRefused { client, operation, file, .. }
    | Kind::OperationUnknown { client, operation, file, .. } => traffic(Client, at(*client)), [operation file];

    Kind::UpdateLogged { server, operation, file, version, .. }
    | Kind::UpdateOnDisk { server, operation, file, version, .. }
    | Kind::UpdateAnswered { server, operation, file, version, .. }
    | Kind::UpdateNotConfirmed { server, operation, file, version } => traffic(Data, at(*server)), [operation file version];
    Kind::QuorumReached { server, operation, file, version, .. } => traffic(Data, at(*server)), [operation file version];
    Kind::RequestRepeated { server, operation, file } => traffic(Data, at(*server)), [operation file];
    Kind::UpdateApplied { server, file, version, .. } => traffic(Data, at(*server)), [file version];
    Kind::EntryOnDisk { server, .. } | Kind::Committed { server, .. } | Kind::AckCounted { server, .. } =>
        traffic(Data, at(*server)), [];
    Kind::RotRepaired { server, file, .. } => incident(Data, at(*server)), [file];
    Kind::Truncated { server, .. }
    | Kind::FullCopySent { server, .. }
    | Kind::FullCopyTaken { server, .. }
    | Kind::DiskSynced { server }
    | Kind::GroupDropped { server, .. } => incident(Data, at(*server)), [];
    Kind::Trimmed { .. } => incident(Data, Coordinator), [];

    Kind::CopyRotted { server, file, version } => incident(Fault, at(*server)), [file version];
    Kind::RotFound { server, file } => incident(Fault, at(*server)), [file];
    Kind::ServerAdded { server, .. }
    | Kind::TierJoined { server, .. }
    | Kind::ServerRemoved { server }
    | Kind::ServerCrashed { server, .. }
    | Kind::ServerKilled { server }
    | Kind::ProcessCrashed { server }
    | Kind::UnsyncedLost { server }
    | Kind::ServerRestarted { server, .. }
    | Kind::ServerPaused { server }
    | Kind::ServerResumed { server }
    | Kind::DiskWiped { server }
    | Kind::DiskChanged { server, .. }
    | Kind::ClockSkewed { server, .. }
    | Kind::TimeoutForced { server } => incident(Fault, at(*server)), [];
    Kind::WorkloadChanged { client, .. } => incident(Fault, at(NodeId::Client(*client))), [];
    Kind::CoordinatorCrashed { node } | Kind::CoordinatorRestarted { node } =>
        incident(Fault, at(NodeId::Coordinator(*node))), [];
    Kind::CoordinatorMoved { node, .. } => incident(Decision, at(NodeId::Coordinator(*node))), [];
    Kind::CopiesPlaced { file, .. } => incident(Data, Coordinator), [file];
    Kind::InstancesPlaced { file, .. } | Kind::ServiceChanged { file, .. } | Kind::ServiceRemoved { file } =>
        incident(Decision, Coordinator), [file];
    Kind::AddressTaken { server, file } | Kind::AddressYielded { server, file, .. } | Kind::TargetsChanged { server, file, .. } =>
        incident(Decision, at(*server)), [file];
    Kind::TrafficChanged { file, .. } => incident(Client, Nowhere), [file];
    Kind::RemovalWaits { .. } | Kind::RemovalWaitsForService { .. } => incident(Data, Coordinator), [];
    Kind::ServerLeaves { .. } => incident(Fault, Coordinator), [];
    Kind::ZoneFailed { .. }
    | Kind::ZoneReturned { .. }
    | Kind::LinkCut { .. }
    | Kind::LinkCutOneWay { .. }
    | Kind::LinkHealed { .. }
    | Kind::LinkChanged { .. }
    | Kind::Partitioned { .. }
    | Kind::AllHealed
    | Kind::DropAsked { .. }
    | Kind::PolicyChanged { .. }
    | Kind::ChaosBegan { .. }
    | Kind::ChaosEnded
    | Kind::CommandRefused { .. } => incident(Fault, Nowhere), [];

    Kind::BecamePrimary { server, group, .. }
    | Kind::SteppedDown { server, group, .. }
    | Kind::ConfigurationForced { server, group }
    | Kind::BecameCandidate { server, group, .. } => incident(Decision, at(*server)), [group];
    Kind::WentAsync { server, .. }
    | Kind::BackInSync { server, .. }
    | Kind::Fenced { server, .. }
    | Kind::RepairFinished { server, .. } => incident(Decision, at(*server)), [];
    Kind::ElectionStarted { group, .. }
    | Kind::Promoted { group, .. }
    | Kind::NoCandidate { group, .. }
    | Kind::WaitsForOperator { group, .. }
    | Kind::InSyncChanged { group, .. } => incident(Decision, Coordinator), [group];
    Kind::PromotionAsked { .. }
    | Kind::Suspected { .. }
    | Kind::HeardAgain { .. }
    | Kind::GivenUp { .. }
    | Kind::RepairStarted { .. } => incident(Decision, Coordinator), [];
    Kind::CoordinatorElected { node, .. } => incident(Decision, at(NodeId::Coordinator(*node))), [];
    Kind::TransferAsked { .. } => incident(Decision, Nowhere), [];
    Kind::FileRestoreStarted { file, .. } => incident(Decision, Nowhere), [file];
    Kind::FileRecreated { server, group, .. } => incident(Decision, at(*server)), [group];

    Kind::LogArchived { .. } => traffic(Data, Nowhere), [];
    Kind::BackupTaken { .. } | Kind::BackupFailed { .. } | Kind::BackupIncomplete { .. } => incident(Data, Nowhere), [];
    Kind::BackupBroken { .. } | Kind::BackupRepaired { .. } | Kind::BackupDestroyed { .. } => incident(Fault, Nowhere), [];
    Kind::RestoreStarted { .. } | Kind::RestoreFinished { .. } | Kind::RestoreFailed { .. } =>
        incident(Decision, Nowhere), [];

    Kind::Protocol { server, fact, .. } => match fact.topic() {
        Topic::Traffic => traffic(Data, at(*server)),
        Topic::Copying => incident(Data, at(*server)),
        Topic::Recovery | Topic::Members => incident(Decision, at(*server)),
    }, [fact];
}

fn at(node: impl Into<NodeId>) -> Place {
    Place::At(node.into())
}

const fn traffic(sort: Sort, place: Place) -> Traits {
    Traits { sort, place, operation: None, file: None, version: None, led: None, is_incident: false }
}

const fn incident(sort: Sort, place: Place) -> Traits {
    Traits { is_incident: true, ..traffic(sort, place) }
}
