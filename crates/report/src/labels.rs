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
    /// They are the same, or differ by less than is known, or in what favours neither.
    "same" => Same = Judgement::Same,
    /// They can't be compared: one of them has nothing to measure.
    "neither" => Neither = Judgement::Neither,
);
labels!(
    /// How good it is, what is true of a world.
    MoodLabel(Mood):
    /// What was acknowledged is lost.
    "bad" => Bad = Mood::Bad,
    /// Somebody waits or does not know, or one more failure can lose something.
    "waiting" => Waiting = Mood::Waiting,
    /// All is well.
    "good" => Good = Mood::Good,
);
labels!(
    /// What a moment is marked for.
    LandmarkLabel(Landmark):
    /// A client was told ok.
    "told ok" => ToldOk = Landmark::ToldOk,
    /// A client was told no.
    "refused" => Refused = Landmark::Refused,
    /// A client will never know.
    "outcome unknown" => Unknown = Landmark::Unknown,
    /// Something broke.
    "fault" => Fault = Landmark::Fault,
    /// An acknowledged write is lost.
    "acknowledged write lost" => Loss = Landmark::Loss,
    /// A group has a new primary.
    "new primary" => NewPrimary = Landmark::NewPrimary,
    /// Something that was broken works again.
    "restart" => Restart = Landmark::Restart,
);
labels!(
    /// What a server is in a group, by its own belief.
    RoleLabel(Role):
    /// It gets all the updates.
    "primary" => Primary = Role::Primary,
    /// It follows the primary and has all that was acknowledged.
    "replica" => Replica = Role::Replica,
    /// It catches up.
    "joining" => Joining = Role::Joining,
    /// It does not run.
    "down" => Down = Role::Down,
);
labels!(
    /// How much an event matters to someone who watches.
    ImportanceLabel(Importance):
    /// The ordinary traffic.
    "routine" => Routine = Importance::Routine,
    /// Worth reading.
    "notable" => Notable = Importance::Notable,
    /// An acknowledgement or a good end.
    "good" => Good = Importance::Good,
    /// Something waits.
    "waiting" => Waiting = Importance::Waiting,
    /// Something broke.
    "fault" => Fault = Importance::Fault,
    /// Something was lost, or nobody knows.
    "loss" => Loss = Importance::Loss,
    /// A primary fell or rose.
    "failover" => Failover = Importance::Failover,
);
labels!(
    /// What a message is for.
    MessageLabel(MessageKind):
    /// A client's request.
    "request" => Request = MessageKind::Request,
    /// The answer to a client.
    "answer" => Answer = MessageKind::Answer,
    /// An update, from the primary to a replica.
    "update" => Update = MessageKind::Update,
    /// A replica's message that it has received an update.
    "ack" => Ack = MessageKind::Ack,
    /// A sign of life.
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
    /// Anything else between servers.
    "control" => Control = MessageKind::Control,
);
labels!(
    /// What a client asked for.
    OperationLabel(OperationKind):
    /// To write a file.
    "write" => Write = OperationKind::Write,
    /// To read a file.
    "read" => Read = OperationKind::Read,
    /// To delete a file.
    "delete" => Delete = OperationKind::Delete,
    /// To be served by a service.
    "call" => Call = OperationKind::Call,
);
labels!(
    /// What a client knows of an operation.
    OutcomeLabel(OutcomeView):
    /// No answer yet.
    "pending" => Pending = OutcomeView::Pending,
    /// It was told ok.
    "ok" => Ok = OutcomeView::Ok { .. },
    /// It was told no; nothing was done.
    "refused" => Refused = OutcomeView::Refused(_),
    /// No answer came in time: it may or may not have been done.
    "unknown" => Unknown = OutcomeView::Unknown,
);
labels!(
    /// Whether an expectation came true.
    FulfilmentLabel(Fulfilment):
    /// It came true.
    "met" => Met = Fulfilment::Met,
    /// It did not.
    "failed" => Failed = Fulfilment::Failed,
    /// Its time has not come.
    "open" => Open = Fulfilment::Open,
);
labels!(
    /// What faults can do to clients.
    HarmLabel(Harm):
    /// What a client was told is kept is gone.
    "loses data" => LosesData = Harm::LosesData,
    /// A file can't be read, though it may not be lost.
    "stops reads" => StopsReads = Harm::StopsReads,
    /// A file can't be written.
    "stops writes" => StopsWrites = Harm::StopsWrites,
    /// A service answers no calls.
    "stops service" => StopsService = Harm::StopsService,
);
labels!(
    /// What is wrong with a file.
    TroubleLabel(Trouble):
    /// What a client was told is kept is gone.
    "lost after it was acknowledged" => Lost = Trouble::Lost,
    /// It is gone, and no client was ever told ok.
    "lost, never acknowledged" => LostUnacknowledged = Trouble::LostUnacknowledged,
    /// It exists, and no client can reach it.
    "unavailable" => Unavailable = Trouble::Unavailable,
    /// A read, or a copy, is older than what was acknowledged.
    "stale" => Stale = Trouble::Stale,
    /// A read gave corrupt bytes, or a copy is corrupt.
    "corrupt" => Corrupt = Trouble::Corrupt,
    /// A client was refused, or got no answer.
    "failed" => Failed = Trouble::Failed,
    /// The file's history is not linearizable.
    "not linearizable" => Inconsistent = Trouble::Inconsistent,
);

#[expect(non_upper_case_globals, reason = "earlier releases had variants of these names")]
impl TroubleLabel {
    /// The earlier name of [`Self::Corrupt`].
    pub const Damaged: Self = Self::Corrupt;
}
