//! What the table's caption says about a run, as data. Each claim prints its own words, so a test judges the claim and
//! never parses English.
//!
//! The [`writer`] lists the claims of a moment, and [`crate::lines::fit`] chooses those that its two lines have room for.

mod attack;
pub mod guide;
mod rank;
pub mod service;
pub mod writer;

use replicarium_engine::check::SiteDifference;
use replicarium_engine::client::Refusal;
use replicarium_engine::replication::Roles;
use replicarium_engine::sim::{Content, ServerId, Span, ZoneId};
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::OperationKind;
use replicarium_stage::scene::short_text;
use replicarium_stage::words::{list, short_name};

pub use self::attack::{AllClear, AttackFact};
use self::service::ServiceFact;
use crate::caption::{Caption, HEADLINE_LIMIT, Tone, Topic};
use crate::grid::column::ServerState;
use crate::grid::service::title;
use crate::trial::Trial;

/// Files whose names take more characters together are counted.
const NAMES_LIMIT: usize = 23;

/// One outcome, perhaps with a remark. Files are named in full.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TableClaim {
    Server(ServerId, ServerFact),
    /// Each of these servers is in this state.
    Servers(Vec<ServerId>, ServerState),
    File(String, FileFact),
    /// Something that is true of each of these files.
    Files(Vec<String>, Fate),
    /// About the visitor's last request, which was for this file.
    Request(String, OperationKind, RequestFact),
    Cluster(ClusterFact),
    Attack(AttackFact),
    OfService(String, ServiceFact),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServerFact {
    /// It had this role, and has no successor yet.
    Silent(&'static str),
    Joined,
    Leaving,
    Removed,
    Restarted {
        is_empty: bool,
    },
    /// It has restarted with its old disk, and follows another server. Without `files`, it does so for all of its files.
    Rejoined {
        roles: Roles,
        primary: ServerId,
        files: Option<Vec<String>>,
    },
    AskedToLead,
    /// It has this role for these files.
    Leads(&'static str, Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileFact {
    /// Exactly these running servers have its latest version. There may be none.
    StoredOn(Vec<ServerId>),
    /// Only these servers have its latest version, and each is stopped or cut off from the others.
    OfflineOn(Vec<ServerId>),
    /// Exactly these running servers have a shard of its latest version.
    ShardsOn(Vec<ServerId>),
    OnlyOn(ServerId),
    /// Several running servers have its latest version.
    Redundant,
    /// It has several copies, and each is the latest version.
    UpToDate,
    SurvivesUnacknowledged(Vec<ServerId>),
    InBackup,
    /// So many of its copies or shards are corrupt.
    Corrupt(usize),
    /// Two sites have different contents of it.
    Differs(SiteDifference),
    /// The last action has killed this server, and neither another nor the backup had the file.
    HadLastCopy(ServerId),
    /// The last action has killed a server that had the file, and another still has it.
    SavedByCopy,
    /// One server has it, and another is getting it.
    Exposed,
    Copying {
        from: ServerId,
        to: Vec<ServerId>,
    },
    WrittenTwice {
        primary: ServerId,
        phase: WritePhase,
    },
}

/// How far the first of two writes has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WritePhase {
    Requested,
    Replicating,
    AwaitingAcks,
    Answered,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Lost,
    WriteLost,
    Unavailable,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestFact {
    Pending,
    NoServerAnswers,
    /// None if there is no such file.
    Returned(Option<Content>),
    /// The read has missed a write that was acknowledged before it began.
    Stale,
    Corrupt,
    Siblings(usize),
    Deleted {
        has_backup: bool,
    },
    Acknowledged,
    /// The time until its client was answered.
    Took(Span),
    Refused(Refusal),
    TimedOut,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterFact {
    Holds {
        servers: usize,
        files: usize,
    },
    LinksCut(usize),
    ZoneWithoutPower(ZoneId),
    ZoneCutOff(ZoneId),
    /// No node of the coordinator reaches a majority. If it is down, none runs.
    NoMajority {
        is_down: bool,
    },
    Healed,
    /// Some file awaits a server with this role.
    Electing(&'static str),
    /// Without `files`, the servers lead every file.
    TookOver {
        role: &'static str,
        servers: Vec<ServerId>,
        files: Option<Vec<String>>,
    },
    /// Names the takeover.
    IsFailover,
    TryingPairs,
    WouldLose(Trial),
    SurvivesAnyPair,
    CopyingSeveral,
    SafeFiles {
        safe: usize,
        total: usize,
    },
    NoFiles,
    WriteUnanswered,
    BackedUp,
    BackedUpExcept(Vec<String>),
    Restoring,
    /// One file, or all.
    Restored(Option<String>),
    RestoreFailed,
    WaitsForAcks(bool),
    /// How long the same write took in two copies of the cluster.
    WriteWaits {
        with_acks: Span,
        without_acks: Span,
    },
}

fn file_names(files: &[String]) -> String {
    let names = list(&files.iter().map(|name| short_name(name)).collect::<Vec<_>>(), 2, "files");
    if names.chars().count() <= NAMES_LIMIT { names } else { counted(files.len() as u64, "file") }
}

fn server_names(servers: &[ServerId]) -> String {
    list(servers, 3, "servers")
}

/// The full wording, if a headline has room for it.
fn full_or(full: String, short: String) -> String {
    if full.chars().count() <= HEADLINE_LIMIT { full } else { short }
}

/// All that the claims say, without a limit.
pub fn caption(claims: &[TableClaim]) -> Caption {
    let mut caption = Caption::empty(Topic::Summary);
    for claim in claims {
        caption.sentence(claim.tone(), &claim.sentence());
    }
    caption
}

impl TableClaim {
    /// Its outcome with its remark.
    pub fn sentence(&self) -> String {
        self.words().replace('\n', " ")
    }

    /// The outcome fits a headline. A line break precedes the remark.
    pub(crate) fn words(&self) -> String {
        match self {
            Self::Server(server, fact) => fact.words(*server),
            Self::Servers(servers, state) => state_words(servers, *state),
            Self::File(file, fact) => fact.words(&short_name(file)),
            Self::Files(files, fate) => fate.words(&file_names(files), files.len()),
            Self::Request(file, kind, fact) => fact.words(&short_name(file), *kind),
            Self::Cluster(fact) => fact.words(),
            Self::Attack(fact) => fact.words(),
            Self::OfService(name, fact) => fact.words(name),
        }
    }

    /// For a line that is crowded with bad news. The rows have the names and the reasons.
    pub(crate) fn brief(&self) -> String {
        match self {
            Self::Files(files, Fate::WriteLost) => format!("{} lost a write.", counted(files.len() as u64, "file")),
            Self::Files(files, fate) => fate.words(&counted(files.len() as u64, "file"), files.len()),
            Self::File(file, FileFact::SurvivesUnacknowledged(_)) => {
                format!("{} survives, but got no ack.", short_name(file))
            }
            Self::OfService(name, ServiceFact::Overloaded { .. }) => format!("{} is overloaded.", title(name)),
            Self::OfService(name, fact) if fact.is_outage() => ServiceFact::Down.words(name),
            Self::Attack(AttackFact::Survived { .. }) => "No write is lost now.".to_owned(),
            _ => self.sentence(),
        }
    }

    pub fn is_bad_news(&self) -> bool {
        matches!(self.tone(), Tone::Bad | Tone::Strong)
            || matches!(
                self,
                Self::File(_, FileFact::SurvivesUnacknowledged(_))
                    | Self::Request(.., RequestFact::NoServerAnswers)
                    | Self::Cluster(
                        ClusterFact::WriteUnanswered | ClusterFact::BackedUpExcept(_) | ClusterFact::NoMajority { .. }
                    )
            )
    }

    pub(crate) fn tone(&self) -> Tone {
        match self {
            Self::File(_, FileFact::SurvivesUnacknowledged(_))
            | Self::Attack(AttackFact::Survived { .. } | AttackFact::StaysUp { .. })
            | Self::Request(.., RequestFact::Acknowledged)
            | Self::Cluster(ClusterFact::Restored(_) | ClusterFact::SurvivesAnyPair) => Tone::Good,
            Self::Files(_, Fate::Lost | Fate::WriteLost)
            | Self::File(_, FileFact::Corrupt(_) | FileFact::Differs(SiteDifference { has_same_updates: true, .. }))
            | Self::Attack(AttackFact::WouldLose(_) | AttackFact::WouldStop(_))
            | Self::Request(
                ..,
                RequestFact::Refused(_) | RequestFact::TimedOut | RequestFact::Stale | RequestFact::Corrupt,
            )
            | Self::Cluster(ClusterFact::RestoreFailed | ClusterFact::WouldLose(_)) => Tone::Bad,
            Self::OfService(_, fact) if fact.is_trouble() => Tone::Bad,
            Self::Files(_, Fate::Unavailable) => Tone::Strong,
            _ => Tone::Plain,
        }
    }
}

fn state_words(servers: &[ServerId], state: ServerState) -> String {
    let [singular, plural] = match state {
        ServerState::Killed => ["is gone, and so is its disk", "are gone, and so are their disks"],
        ServerState::Crashed => ["has crashed, but its disk is intact", "have crashed, but their disks are intact"],
        ServerState::Paused => ["is paused", "are paused"],
        ServerState::CutOff => ["is cut off from the network", "are cut off from the rest"],
        ServerState::Running => ["is running", "are running"],
    };
    format!("{} {}.", server_names(servers), if servers.len() == 1 { singular } else { plural })
}

impl ServerFact {
    fn words(&self, server: ServerId) -> String {
        match self {
            Self::Silent(role) => format!("{server}, the {role}, stopped answering."),
            Self::Joined => format!("{server} has joined."),
            Self::Leaving => format!("{server} is leaving."),
            Self::Removed => format!("{server} has been removed."),
            Self::Restarted { is_empty: true } => format!("{server} restarted with an empty disk."),
            Self::Restarted { is_empty: false } => format!("{server} restarted with its old disk."),
            Self::Rejoined { roles: Roles { leader, follower, .. }, primary, files: None } => {
                format!("{server} is back as a {follower}.\n{primary} stays {leader}.")
            }
            Self::Rejoined { roles: Roles { leader, follower, .. }, primary, files: Some(files) } => {
                let pronoun = if files.len() == 1 { "its" } else { "their" };
                format!(
                    "{server} is back as a {follower} of {}.\n{primary} stays {pronoun} {leader}.",
                    file_names(files)
                )
            }
            Self::AskedToLead => format!("{server} was asked to take over."),
            Self::Leads(role, files) => format!("{server} is the {role} of {}.", file_names(files)),
        }
    }
}

impl FileFact {
    fn words(&self, name: &str) -> String {
        match self {
            Self::StoredOn(servers) if servers.is_empty() => format!("No running server has the latest {name}."),
            Self::StoredOn(servers) => format!("{name} is on {}.", list(servers, 4, "servers")),
            Self::OfflineOn(servers) => format!("The latest {name} is only on {}.", server_names(servers)),
            Self::ShardsOn(servers) => format!("{name} has shards on {}.", list(servers, 4, "servers")),
            Self::OnlyOn(server) => format!("{name} is only on {server}."),
            Self::Redundant => format!("{name} has a spare copy.\nThat is redundancy."),
            Self::UpToDate => format!("All copies of {name} match."),
            Self::SurvivesUnacknowledged(servers) => {
                format!("{name} survives on {}.\nThe client never got an ack.", server_names(servers))
            }
            Self::InBackup => format!("The backup still has {name}."),
            Self::Corrupt(count) => format!("{name} is corrupt on {}.", counted(*count as u64, "server")),
            Self::Differs(SiteDifference { sites, has_same_updates: true, .. }) => {
                format!("{} have diverged on {name}.", listed(sites))
            }
            Self::Differs(SiteDifference { sites, .. }) => format!("{} disagree about {name}.", listed(sites)),
            Self::HadLastCopy(server) => format!("{server} had the only copy of {name}: a single point of failure."),
            Self::SavedByCopy => format!("The second copy saved {name}."),
            Self::Exposed => format!("Until the new copy is on disk, one failure can still lose {name}."),
            Self::Copying { from, to } => format!("{from} is copying {name} to {}.", server_names(to)),
            Self::WrittenTwice { primary, phase } => phase.words(name, *primary),
        }
    }
}

impl WritePhase {
    fn words(self, name: &str, primary: ServerId) -> String {
        match self {
            Self::Requested => format!("Both writes of {name} go to {primary}."),
            Self::Replicating => format!("{primary} updates its replicas.\nThat is replication."),
            Self::AwaitingAcks => "The next update waits for each replica's ack.".to_owned(),
            Self::Answered => format!("The acks have arrived, so {primary} sends the next update."),
        }
    }
}

impl Fate {
    fn words(self, names: &str, count: usize) -> String {
        let verb = if count == 1 { "is" } else { "are" };
        match self {
            Self::Lost => format!("{names} {verb} lost."),
            Self::WriteLost if count == 1 => format!("An acknowledged write of {names} was lost."),
            Self::WriteLost => format!("Acknowledged writes of {names} were lost."),
            Self::Unavailable => format!("{names} {verb} unavailable."),
        }
    }
}

impl RequestFact {
    fn words(&self, name: &str, kind: OperationKind) -> String {
        let (noun, verb) = match kind {
            OperationKind::Write => ("write", "writes"),
            OperationKind::Delete => ("deletion", "deletes"),
            _ => ("read", "reads"),
        };
        match self {
            Self::Pending => format!("The client {verb} {name}."),
            Self::NoServerAnswers => format!("No server of {name} can answer."),
            Self::Returned(Some(content)) => {
                let short = format!("The client read {name}.");
                match short_text(content) {
                    Some(text) => full_or(format!("The client read “{text}” from {name}."), short),
                    None => short,
                }
            }
            Self::Returned(None) => format!("The client found no file named {name}."),
            Self::Stale => format!("The read of {name} was stale.\nIt missed an acknowledged write."),
            Self::Corrupt => format!("The read of {name} returned corrupt data."),
            Self::Siblings(count) => format!("The client read {count} siblings of {name}.\nIt has to merge them."),
            Self::Deleted { has_backup: true } => format!("{name} is deleted."),
            Self::Deleted { has_backup: false } => {
                format!("{name} is deleted.\nA deletion is replicated too, so only a backup protects against it.")
            }
            Self::Acknowledged => "The write is acknowledged.".to_owned(),
            Self::Took(span) => format!("That took {} ms.", span.as_micros() / 1_000),
            Self::Refused(Refusal::TooFewInSync) => {
                format!("The {noun} of {name} was refused.\nToo few servers are in sync.")
            }
            Self::Refused(Refusal::Restoring) => format!("The {noun} of {name} was refused.\nA restore was running."),
            Self::Refused(_) => format!("The {noun} of {name} failed."),
            Self::TimedOut => format!("The {noun} of {name} timed out."),
        }
    }
}

impl ClusterFact {
    fn words(&self) -> String {
        match self {
            Self::Holds { servers, files } => format!("{servers} servers hold {files} files."),
            Self::LinksCut(1) => "One link is cut.".to_owned(),
            Self::LinksCut(count) => format!("{count} links are cut."),
            Self::ZoneWithoutPower(zone) => format!("{zone} has no power."),
            Self::ZoneCutOff(zone) => format!("{zone} is cut off from the network."),
            Self::NoMajority { is_down } => {
                let state = if *is_down { "is down" } else { "has no majority" };
                format!("The coordinator {state}.\nNo new primary can be chosen.")
            }
            Self::Healed => "The network is restored.".to_owned(),
            Self::Electing(role) => format!("A new {role} is being chosen."),
            Self::TookOver { servers, .. } if servers.len() > 1 => {
                format!("{} took over different files.", server_names(servers))
            }
            Self::TookOver { role, servers, files: None } => format!("{} took over as {role}.", listed(servers)),
            Self::TookOver { role, servers, files: Some(files) } => {
                format!("{} took over as {role} of {}.", listed(servers), file_names(files))
            }
            Self::IsFailover => "That is a failover.".to_owned(),
            Self::TryingPairs => "What if two die at once?".to_owned(),
            Self::WouldLose(Trial { killed, lost, restorable, .. }) => {
                let for_good: Vec<String> = lost.iter().filter(|file| !restorable.contains(file)).cloned().collect();
                if for_good.is_empty() {
                    let short = format!("{} would need a restore.", file_names(lost));
                    full_or(format!("Without {}, {short}", listed(killed)), short)
                } else {
                    format!("Killing {} would lose {}.", listed(killed), file_names(&for_good))
                }
            }
            Self::SurvivesAnyPair => "Every file survives any two kills.".to_owned(),
            Self::CopyingSeveral => "Several files are being copied.".to_owned(),
            Self::SafeFiles { safe: 0, total } => format!("None of the {total} files is safe from one more failure."),
            Self::SafeFiles { safe, total } => format!("{safe} of {total} files would survive one more failure."),
            Self::NoFiles => "No running server has a file.".to_owned(),
            Self::WriteUnanswered => "A write got no ack.".to_owned(),
            Self::BackedUp => "Later changes won't reach this backup.".to_owned(),
            Self::BackedUpExcept(files) => {
                format!("The backup could not read {}.\nIt copied only the rest.", file_names(files))
            }
            Self::Restoring => "The backup is being restored.".to_owned(),
            Self::Restored(Some(file)) => format!("{} is back from the backup.", short_name(file)),
            Self::Restored(None) => "Every file is back as it was in the backup.".to_owned(),
            Self::RestoreFailed => "The restore failed, because a file could not be written.".to_owned(),
            Self::WriteWaits { with_acks, without_acks } => {
                let [with, without] = [with_acks, without_acks].map(|span| span.as_micros() / 1_000);
                format!("A write takes {with} ms with acks, and {without} ms without.")
            }
            Self::WaitsForAcks(true) => "Writes wait for the replicas' acks again.".to_owned(),
            Self::WaitsForAcks(false) => {
                "Writes no longer wait for acks.\nThey are quicker, but a kill can lose one.".to_owned()
            }
        }
    }
}
