//! Claims: what a sentence says about one file, as data that a test can check against the world.

use std::collections::BTreeSet;
use std::fmt;

use super::{CopyHealth, Obstacle};
use crate::notation::exact;
use crate::replication::{Version, Wait, counted};
use crate::sim::{EventId, NodeId, ServerId, Span};
use crate::text::listed;

/// One fact about a file, its servers or an operation on it. "The data" is what was acknowledged last.
///
/// A claim that carries a server, a version or a count prints it, so no sentence can name one without claiming
/// something about it. The others are worded by their [`Statement`](super::Statement).
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant's comment covers its fields")]
pub enum Claim {
    /// The last acknowledged version, and the number of acknowledged writes that are concurrent with each other.
    Acknowledged { version: Version, writes: usize },
    /// Each of these servers has the data or its part of it, intact, on disk or in memory.
    Holders(Vec<ServerId>),
    /// Like [`Self::Holders`], and no other server has any of the data on disk.
    OnlyHolders(Vec<ServerId>),
    /// These servers have the data in memory, but not on disk.
    InMemory(Vec<ServerId>),
    /// These servers have the data on disk but are not running. `paused` of them are paused.
    StoppedHolders { servers: Vec<ServerId>, paused: usize },
    /// These servers' copies of the file have this health.
    Copies { servers: Vec<ServerId>, health: CopyHealth },
    /// This server does not have the data.
    Lacks(ServerId),
    /// This server has this version.
    Has { server: ServerId, version: Version },
    /// `left` intact shards of the data are on disk, out of `all`.
    Shards { left: usize, all: usize },
    /// The number of shards needed to rebuild the file.
    ShardsNeeded(usize),
    /// The number of servers that a read waits for.
    ReadNeeds(usize),
    /// The maximum number of servers that a read can use.
    ReadReaches(usize),
    /// A client can read the data from each of these servers.
    Readers(Vec<ServerId>),
    /// No client can reach any other running server that has the data.
    OnlyInReach(ServerId),
    /// No client gets the data from the server that is meant to answer.
    Obstacle(Obstacle),
    /// This version was acknowledged, and no server had it any more when another write replaced it.
    Replaced(Version),
    /// This version was acknowledged, but another one has a later timestamp.
    Outranked { version: Version, winner: Version },
    /// The disks no longer have the data, not even together.
    Gone,
    /// What the disks lack of the data is in the memory of these servers, or in flight to them.
    InTransit(Vec<ServerId>),
    /// The copies on these servers are corrupt, but each has the data intact in its log.
    InLog(Vec<ServerId>),
    /// These servers have written the data, but not synced it.
    Unsynced(Vec<ServerId>),
    /// The data survives the loss of any one disk.
    SurvivesOneLoss,
    /// A client can still read the data after any one server has stopped.
    SurvivesOneFailure,
    /// The loss of one particular disk would lose the data.
    CouldLose,
    /// The failure of one particular server would make the data unreadable.
    CouldBlock,

    /// This server is down, or paused.
    Stopped { server: ServerId, is_paused: bool },
    /// This server's disk accepts no more data.
    DiskFull(ServerId),
    /// The link from the first node to the second is cut in at least one direction.
    Cut(NodeId, NodeId),
    /// The number of in-sync servers that the policy requires.
    InSyncNeeded(usize),
    /// The file's group has no working leader.
    NoLeader,
    /// A majority needs `needed` voters, and `running` are running.
    Voters { needed: usize, running: usize },
    /// Too few voters have their disks to form a majority.
    VotersLost,
    /// Too few coordinator nodes are running to decide anything.
    CoordinatorDown,
    /// The coordinator does not suspect the leader.
    Undetected,
    /// The coordinator waits for an operator.
    WaitsForOperator,
    /// This client has no working link to a running node of the coordinator.
    CutFromCoordinator(NodeId),
    /// This client sent its request to no server.
    NothingSent(NodeId),
    /// This client's last request did not arrive at this server.
    NotDelivered { client: NodeId, server: ServerId },
    /// This server received the request.
    Received(ServerId),
    /// This server sent the client an answer.
    Answered(ServerId),
    /// This server's own account of what held up the operation.
    Waited { server: ServerId, wait: Wait },

    /// This version was written.
    Written(Version),
    /// At this event, the write in question was on exactly these disks.
    WasOnDisks { at: EventId, servers: Vec<ServerId> },
    /// At this event, these servers had the write in question in memory, but no disk had it.
    WasInMemory { at: EventId, servers: Vec<ServerId> },
    /// At this event, these servers did not have the write in question.
    Lacked { at: EventId, servers: Vec<ServerId> },
    /// Each of these servers had the write in question, and lost it at the paired event.
    LostAt(Vec<(ServerId, EventId)>),
    /// These servers supplied the answer to the operation that ended or reached its quorum at this event.
    Sources { at: EventId, servers: Vec<ServerId> },

    /// A restore from this backup, to this time if one is needed, would bring back the content of this version.
    Restorable { backup: String, to: Option<Span>, version: Version },
    /// No restore that can start now would bring back the file.
    NotRestorable,

    /// The leader has stopped, and only an operator can replace it.
    FailoverIsManual,
    /// This leader runs, but has stopped serving clients.
    SteppedDown(ServerId),
    /// These servers have the data, but belong to a cluster that a forced configuration has replaced.
    InOlderCluster(Vec<ServerId>),

    /// An acknowledged write or deletion is lost.
    Lost,
    /// The servers still have the data.
    NotLost,
    /// No client can read the data.
    Unreadable,
    /// The disks of these two sites have different contents.
    Differ(SiteDifference),
    /// This version was acknowledged, but an edit replaced it with a value that was computed without it.
    LostUpdate { version: Version, by: Version },
    /// The contents include one operation's change more than once.
    AppliedTwice,
    /// These servers have updates that their leader lacks, and no longer follow it.
    Diverged(Vec<ServerId>),
    /// The disks of these servers have this version instead of the data. It is newer, and was not acknowledged.
    Unacknowledged { servers: Vec<ServerId>, version: Version },
    /// This primary keeps its role if it restarts with an empty disk.
    ResumesEmpty(ServerId),
    /// This server's disk syncs nothing until it is repaired.
    DiskStalled(ServerId),
}

/// Two running sites whose disks have different contents of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SiteDifference {
    /// The two sites.
    pub sites: [ServerId; 2],
    /// Whether they have applied the same updates. Catching up then can't end the difference.
    pub has_same_updates: bool,
}

const LATER: &str = "which has a later timestamp";

impl fmt::Display for Claim {
    /// The claim's part of a sentence. The alternate form is in the past tense.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let past = formatter.alternate();
        let tense = |now, then| if past { then } else { now };
        let is = tense("is", "was");
        match self {
            Self::Acknowledged { version, writes: 0 | 1 } | Self::Replaced(version) | Self::Written(version) => {
                write!(formatter, "{version}")
            }
            Self::Acknowledged { writes, .. } => write!(formatter, "{writes} concurrent writes"),
            Self::Holders(servers)
            | Self::OnlyHolders(servers)
            | Self::InMemory(servers)
            | Self::InTransit(servers)
            | Self::InLog(servers)
            | Self::Diverged(servers)
            | Self::InOlderCluster(servers)
            | Self::Unsynced(servers)
            | Self::Copies { servers, .. }
            | Self::Readers(servers)
            | Self::WasOnDisks { servers, .. }
            | Self::WasInMemory { servers, .. }
            | Self::Lacked { servers, .. }
            | Self::Sources { servers, .. } => formatter.write_str(&named(servers)),
            Self::LostAt(losses) => {
                formatter.write_str(&named(&losses.iter().map(|(server, _)| *server).collect::<Vec<_>>()))
            }
            Self::StoppedHolders { servers, paused } => write_stopped(formatter, servers, *paused),
            Self::Lacks(server)
            | Self::ResumesEmpty(server)
            | Self::OnlyInReach(server)
            | Self::Received(server)
            | Self::Answered(server) => {
                write!(formatter, "{server}")
            }
            Self::Differ(difference) => formatter.write_str(&named(&difference.sites)),
            Self::Has { server, version } => write!(formatter, "{server} has {version}"),
            Self::Unacknowledged { servers, version } => {
                let have = if servers.len() == 1 { "has" } else { "have" };
                write!(formatter, "{} {have} {version}, which was not acknowledged", named(servers))
            }
            Self::Shards { left: 0, all } => write!(formatter, "none of its {all} shards"),
            Self::Shards { left, all } => write!(formatter, "{left} of its {all} shards"),
            Self::ShardsNeeded(count) | Self::InSyncNeeded(count) | Self::ReadReaches(count) => {
                write!(formatter, "{count}")
            }
            Self::ReadNeeds(count) => write!(formatter, "a read needs {}", counted(*count as u64, "server")),
            Self::Obstacle(Obstacle::NoQuorum(leader)) if past => {
                write!(formatter, "the leader {leader} could not reach a majority")
            }
            Self::Obstacle(obstacle) => write!(formatter, "{obstacle}"),
            Self::Outranked { version, winner } => {
                let kept = if version == winner { "keeps another" } else { "keeps" };
                write!(formatter, "{version} was acknowledged, but last-writer-wins {kept} {winner}, {LATER}")
            }
            Self::LostUpdate { version, by } => write!(
                formatter,
                "{version} was acknowledged, but the edit that made {by} started from a value without it (a lost update)"
            ),
            Self::Stopped { server, is_paused } => {
                write!(formatter, "{server} {is} {}", if *is_paused { "paused" } else { "down" })
            }
            Self::SteppedDown(server) => write!(formatter, "{server} {} stepped down", tense("has", "had")),
            Self::DiskFull(server) => write!(formatter, "the disk of {server} {is} full"),
            Self::DiskStalled(server) => write!(formatter, "the disk of {server} {is} stalled"),
            Self::Cut(first, second) => write!(formatter, "{first} {} reach {second}", tense("can't", "could not")),
            Self::Voters { needed, running } => write_voters(formatter, *needed, *running),
            Self::CutFromCoordinator(client) => {
                write!(formatter, "{client} {} reach the coordinator", tense("can't", "could not"))
            }
            Self::NothingSent(client) => {
                write!(formatter, "{client} {} no server to ask", tense("finds", "found"))
            }
            Self::NotDelivered { client, server } => {
                write!(formatter, "the request from {client} {} reach {server}", tense("does not", "did not"))
            }
            Self::Waited { server, wait } => write_wait(formatter, *server, wait),
            Self::Restorable { backup, to, version } => {
                let to = to.map_or_default(|to| format!(" to {}", exact(to)));
                write!(formatter, "A restore from {backup}{to} would bring back {version}")
            }
            Self::Gone
            | Self::Lost
            | Self::NotLost
            | Self::AppliedTwice
            | Self::Unreadable
            | Self::NotRestorable
            | Self::SurvivesOneLoss
            | Self::SurvivesOneFailure
            | Self::CouldLose
            | Self::CouldBlock
            | Self::NoLeader
            | Self::VotersLost
            | Self::CoordinatorDown
            | Self::Undetected
            | Self::FailoverIsManual
            | Self::WaitsForOperator => Ok(()),
        }
    }
}

fn write_stopped(formatter: &mut fmt::Formatter<'_>, servers: &[ServerId], paused: usize) -> fmt::Result {
    let state = match paused {
        0 => "down",
        all if all == servers.len() => "paused",
        _ => "down or paused",
    };
    match servers {
        [one] => write!(formatter, "the disk of {one}, which is {state}"),
        more => write!(formatter, "the disks of {}, which are {state}", named(more)),
    }
}

fn write_voters(formatter: &mut fmt::Formatter<'_>, needed: usize, running: usize) -> fmt::Result {
    let needs = if formatter.alternate() { "needed" } else { "needs" };
    let has = if formatter.alternate() { "had" } else { "has" };
    let voters = if needed == 1 { "voter" } else { "voters" };
    write!(formatter, "a majority {needs} {needed} running {voters} and {has} {running}")
}

fn write_wait(formatter: &mut fmt::Formatter<'_>, server: ServerId, wait: &Wait) -> fmt::Result {
    let (cannot, needs, gets) =
        if formatter.alternate() { ("could not", "needed", "got") } else { ("can't", "needs", "gets") };
    match wait {
        Wait::Rule(rule) => write!(formatter, "{server} {cannot} {rule}"),
        Wait::Replies { noun, has, needed, missing } => {
            let got = if *has == 0 { "none".to_owned() } else { format!("only {has}") };
            write!(formatter, "{server} {needs} {} and {gets} {got}", count_of(*needed, noun))?;
            if missing.is_empty() {
                return Ok(());
            }
            write!(
                formatter,
                ", waiting for {}",
                listed(&Vec::from_iter(missing.iter().collect::<BTreeSet<&ServerId>>()))
            )
        }
    }
}

fn count_of(count: usize, noun: &str) -> String {
    match noun.strip_suffix('y') {
        Some(stem) if count != 1 => format!("{count} {stem}ies"),
        _ => counted(count as u64, noun),
    }
}

fn named(servers: &[ServerId]) -> String {
    if servers.is_empty() { "no server".to_owned() } else { listed(servers) }
}
