//! JSON labels for the enums that have no keywords in the scenario format.

use replicarium_engine::notation::labels;
use replicarium_engine::world::{Importance, MessageKind, OperationKind, OutcomeView, Role};
use replicarium_session::Fulfilment;
use replicarium_session::analysis::{Harm, Judgement, Landmark, Mood, Trouble};

labels!(
    /// How B compares with A.
    JudgementLabel(Judgement):
    /// B is better.
    "better" => Better = Judgement::Better,
    /// B is worse.
    "worse" => Worse = Judgement::Worse,
    /// They are equal within the measurement's noise, or neither direction is better.
    "same" => Same = Judgement::Same,
    /// They can't be compared: one of them has nothing to measure.
    "neither" => Neither = Judgement::Neither,
);
labels!(
    /// How good a run's state is.
    MoodLabel(Mood):
    /// Acknowledged data is lost.
    "bad" => Bad = Mood::Bad,
    /// A client is waiting or doesn't know an outcome, or a file is unavailable or at risk.
    "waiting" => Waiting = Mood::Waiting,
    /// All is well.
    "good" => Good = Mood::Good,
);
labels!(
    /// The kind of marker on a run's timeline.
    LandmarkLabel(Landmark):
    /// A write was acknowledged, or a call was answered.
    "told ok" => ToldOk = Landmark::ToldOk,
    /// A request was refused.
    "refused" => Refused = Landmark::Refused,
    /// A request ended with an unknown outcome.
    "outcome unknown" => Unknown = Landmark::Unknown,
    /// A fault occurred.
    "fault" => Fault = Landmark::Fault,
    /// An acknowledged write is lost.
    "acknowledged write lost" => Loss = Landmark::Loss,
    /// A group has a new primary.
    "new primary" => NewPrimary = Landmark::NewPrimary,
    /// A fault ended.
    "restart" => Restart = Landmark::Restart,
);
labels!(
    /// The role that a server believes it has in a group.
    RoleLabel(Role):
    /// The server receives all writes.
    "primary" => Primary = Role::Primary,
    /// The server follows the primary and is in sync.
    "replica" => Replica = Role::Replica,
    /// The server is up, but is still catching up or waiting to be admitted.
    "joining" => Joining = Role::Joining,
    /// The server is not running.
    "down" => Down = Role::Down,
);
labels!(
    /// How much an event matters to an observer.
    ImportanceLabel(Importance):
    /// Ordinary traffic.
    "routine" => Routine = Importance::Routine,
    /// Worth reading.
    "notable" => Notable = Importance::Notable,
    /// An acknowledgement or a successful outcome.
    "good" => Good = Importance::Good,
    /// Something is waiting.
    "waiting" => Waiting = Importance::Waiting,
    /// A fault occurred.
    "fault" => Fault = Importance::Fault,
    /// Something was lost, or its outcome is unknown.
    "loss" => Loss = Importance::Loss,
    /// A primary was deposed or promoted.
    "failover" => Failover = Importance::Failover,
);
labels!(
    /// The kind of a message.
    MessageLabel(MessageKind):
    /// A client's request.
    "request" => Request = MessageKind::Request,
    /// The answer to a client.
    "answer" => Answer = MessageKind::Answer,
    /// An update, from the primary to a replica.
    "update" => Update = MessageKind::Update,
    /// A replica's acknowledgement of an update.
    "ack" => Ack = MessageKind::Ack,
    /// A periodic signal that the sender is alive.
    "heartbeat" => Heartbeat = MessageKind::Heartbeat,
    /// Part of a failover.
    "election" => Election = MessageKind::Election,
    /// A candidate asks for a vote.
    "vote request" => VoteRequest = MessageKind::VoteRequest,
    /// A server grants its vote.
    "vote granted" => VoteGranted = MessageKind::VoteGranted,
    /// A server refuses its vote.
    "vote refused" => VoteRefused = MessageKind::VoteRefused,
    /// A full copy of all files.
    "full copy" => FullCopy = MessageKind::FullCopy,
    /// Any other message between servers.
    "control" => Control = MessageKind::Control,
);
labels!(
    /// The kind of a client's operation.
    OperationLabel(OperationKind):
    /// A write to a file.
    "write" => Write = OperationKind::Write,
    /// A read of a file.
    "read" => Read = OperationKind::Read,
    /// A deletion of a file.
    "delete" => Delete = OperationKind::Delete,
    /// A call to a service.
    "call" => Call = OperationKind::Call,
);
labels!(
    /// The outcome of an operation as the client sees it.
    OutcomeLabel(OutcomeView):
    /// No answer yet.
    "pending" => Pending = OutcomeView::Pending,
    /// The operation succeeded.
    "ok" => Ok = OutcomeView::Ok { .. },
    /// The operation was refused and had no effect.
    "refused" => Refused = OutcomeView::Refused(_),
    /// No answer arrived in time, so the operation may or may not have taken effect.
    "unknown" => Unknown = OutcomeView::Unknown,
);
labels!(
    /// Whether an expectation was met.
    FulfilmentLabel(Fulfilment):
    /// The expectation was met.
    "met" => Met = Fulfilment::Met,
    /// The expectation was not met.
    "failed" => Failed = Fulfilment::Failed,
    /// The run has not reached the expectation's time yet.
    "open" => Open = Fulfilment::Open,
);
labels!(
    /// The harm that faults can cause to clients.
    HarmLabel(Harm):
    /// Acknowledged data is lost.
    "loses data" => LosesData = Harm::LosesData,
    /// A file can't be read, though it may still be intact.
    "stops reads" => StopsReads = Harm::StopsReads,
    /// A file can't be written.
    "stops writes" => StopsWrites = Harm::StopsWrites,
    /// A service answers no calls.
    "stops service" => StopsService = Harm::StopsService,
    /// A service answers, but gets more calls than it can serve.
    "overloads service" => OverloadsService = Harm::OverloadsService,
);
labels!(
    /// What is wrong with a file or a service.
    TroubleLabel(Trouble):
    /// An acknowledged write is lost.
    "lost after it was acknowledged" => Lost = Trouble::Lost,
    /// The file is lost, but was never acknowledged.
    "lost, never acknowledged" => LostUnacknowledged = Trouble::LostUnacknowledged,
    /// The file exists, but no client can read it, or no leader accepts its writes.
    "unavailable" => Unavailable = Trouble::Unavailable,
    /// A read or a copy is older than the last acknowledged version.
    "stale" => Stale = Trouble::Stale,
    /// A read returned corrupt bytes, or a copy is corrupt.
    "corrupt" => Corrupt = Trouble::Corrupt,
    /// A client was refused, or got no answer.
    "failed" => Failed = Trouble::Failed,
    /// The file's history is not linearizable.
    "not linearizable" => Inconsistent = Trouble::Inconsistent,
    /// Sites have the same updates of the file, but different contents.
    "diverged" => Diverged = Trouble::Diverged,
    /// Its contents include one edit more than once.
    "applied twice" => AppliedTwice = Trouble::AppliedTwice,
    /// A service gets more calls than its active instances can serve.
    "overloaded" => Overloaded = Trouble::Overloaded,
    /// A call succeeded, but so late that its client had sent it again.
    "slow" => Slow = Trouble::Slow,
);
