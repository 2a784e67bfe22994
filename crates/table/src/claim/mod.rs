//! What the page says about a table, as data. Each claim prints its own sentence, so a test judges the claim and never
//! parses English.

pub mod service;
pub mod writer;

use replicarium_engine::client::Refusal;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::OperationKind;
use replicarium_stage::scene::short_text;
use replicarium_stage::words::{list, short_name};

use self::service::ServiceFact;
use crate::caption::{Caption, Tone, Topic};
use crate::grid::service::{noun, title};
use crate::trial::{Loss, Stoppage, Trial};

/// One sentence. Files are named in full.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TableClaim {
    Server(ServerId, ServerFact),
    File(String, FileFact),
    /// Something that is true of each of these files.
    Files(Vec<String>, Fate),
    /// About the visitor's last request, which was for this file.
    Request(String, OperationKind, RequestFact),
    Cluster(ClusterFact),
    Attack(AttackFact),
    OfService(String, ServiceFact),
}

/// About *Try to break it*, which changes only a copy of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttackFact {
    Searching,
    Step {
        label: String,
        is_first: bool,
    },
    /// There is at least one loss.
    WouldLose(Vec<Loss>),
    /// It loses no write.
    WouldStop(Stoppage),
    /// The attack was repeated after its fix, and this service stays up. Some calls may fail until the faults are noticed.
    StaysUp {
        service: String,
        failed_calls: u64,
    },
    /// The attack was repeated after its fix.
    Survived {
        /// If a write of the attack got no ack, the servers that have it.
        unacknowledged_on: Option<Vec<ServerId>>,
    },
    /// The search's own sentence.
    NothingFound(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServerFact {
    Killed,
    Crashed,
    CutOff,
    /// It was a primary, and has no successor yet.
    Silent,
    Joined,
    Leaving,
    Removed,
    Restarted {
        is_empty: bool,
    },
    AskedToLead,
    Leads(Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileFact {
    /// Exactly these running servers have its latest version. There may be none.
    StoredOn(Vec<ServerId>),
    OnlyOn(ServerId),
    /// Several running servers have its latest version.
    Redundant,
    /// It has several copies, and each is the latest version.
    UpToDate,
    SurvivesUnacknowledged(Vec<ServerId>),
    InBackup,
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
    Split,
    Healed,
    Electing,
    /// Without `files`, the servers lead every file.
    TookOver {
        servers: Vec<ServerId>,
        files: Option<Vec<String>>,
    },
    /// Names the takeover.
    IsFailover,
    TryingPairs,
    WouldLose(Trial),
    SurvivesAnyPair,
    SeveralPrimaries,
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
}

/// The claims' sentences, each with its emphasis.
pub fn caption(claims: &[TableClaim]) -> Caption {
    let mut caption = Caption::plain(Topic::Summary, "");
    caption.parts.clear();
    for claim in claims {
        if !caption.parts.is_empty() {
            caption.parts.push((Tone::Plain, " ".to_owned()));
        }
        caption.parts.push((claim.tone(), claim.sentence()));
    }
    caption
}

fn file_names(files: &[String]) -> String {
    list(&files.iter().map(|name| short_name(name)).collect::<Vec<_>>(), 2, "files")
}

fn server_names(servers: &[ServerId]) -> String {
    list(servers, 4, "servers")
}

impl TableClaim {
    pub fn sentence(&self) -> String {
        match self {
            Self::Server(server, fact) => fact.sentence(*server),
            Self::File(file, fact) => fact.sentence(&short_name(file)),
            Self::Files(files, fate) => fate.sentence(files),
            Self::Request(file, kind, fact) => fact.sentence(&short_name(file), *kind),
            Self::Cluster(fact) => fact.sentence(),
            Self::Attack(fact) => fact.sentence(),
            Self::OfService(name, fact) => fact.sentence(name),
        }
    }

    pub fn is_bad_news(&self) -> bool {
        matches!(self.tone(), Tone::Bad | Tone::Strong)
            || matches!(
                self,
                Self::File(_, FileFact::SurvivesUnacknowledged(_))
                    | Self::Request(.., RequestFact::NoServerAnswers)
                    | Self::Cluster(ClusterFact::WriteUnanswered)
            )
    }

    fn tone(&self) -> Tone {
        match self {
            Self::File(_, FileFact::SurvivesUnacknowledged(_))
            | Self::Attack(AttackFact::Survived { .. } | AttackFact::StaysUp { .. })
            | Self::Request(.., RequestFact::Acknowledged)
            | Self::Cluster(ClusterFact::Restored(_) | ClusterFact::SurvivesAnyPair) => Tone::Good,
            Self::Files(_, Fate::Lost | Fate::WriteLost)
            | Self::Attack(AttackFact::WouldLose(_) | AttackFact::WouldStop(_))
            | Self::Request(.., RequestFact::Refused(_) | RequestFact::TimedOut)
            | Self::Cluster(ClusterFact::RestoreFailed | ClusterFact::WouldLose(_)) => Tone::Bad,
            Self::OfService(_, fact) if fact.is_trouble() => Tone::Bad,
            Self::Files(_, Fate::Unavailable) => Tone::Strong,
            _ => Tone::Plain,
        }
    }
}

impl AttackFact {
    fn sentence(&self) -> String {
        match self {
            Self::Searching => "Searching for a way to lose a write…".to_owned(),
            Self::Step { label, is_first: true } => {
                format!("The attack runs on a copy of your cluster. First: {label}.")
            }
            Self::Step { label, .. } => format!("Then: {label}."),
            Self::WouldLose(losses) => {
                let Loss { file, text, is_whole_file, is_in_backup } = &losses[0];
                let name = short_name(file);
                let what = match (text, is_whole_file) {
                    (Some(text), true) => format!("{name}, which says “{text}”"),
                    (Some(text), false) => format!("“{text}”, the latest write to {name}"),
                    (None, true) => name,
                    (None, false) => format!("the latest write to {name}"),
                };
                match losses.len() - 1 {
                    0 if *is_in_backup => format!("Only the backup would keep {what}."),
                    0 => format!("You would lose {what}."),
                    1 => format!("You would lose {what}, and more in {}.", short_name(&losses[1].file)),
                    more => format!("You would lose {what}, and more in {more} other files."),
                }
            }
            Self::WouldStop(Stoppage { service, is_overload: true }) => {
                format!("That would overload {}.", noun(service))
            }
            Self::WouldStop(Stoppage { service, .. }) => {
                format!("{} would be down.", title(service))
            }
            Self::StaysUp { service, failed_calls: 0 } => format!("{} now survives the same attack.", title(service)),
            Self::StaysUp { service, failed_calls } => format!(
                "{} now recovers from the same attack, after {} got no page.",
                title(service),
                counted(*failed_calls, "visitor")
            ),
            Self::Survived { unacknowledged_on: None } => "The same attack now loses nothing.".to_owned(),
            Self::Survived { unacknowledged_on: Some(holders) } if holders.is_empty() => {
                "The same attack now loses nothing, because its write is never acknowledged.".to_owned()
            }
            Self::Survived { unacknowledged_on: Some(holders) } => {
                let keep = if holders.len() == 1 { "keeps" } else { "keep" };
                format!("The same attack now loses nothing. Its write gets no ack, but {} {keep} it.", listed(holders))
            }
            Self::NothingFound(sentence) => sentence.clone(),
        }
    }
}

impl ServerFact {
    fn sentence(&self, server: ServerId) -> String {
        match self {
            Self::Killed => format!("{server} is gone, and so is its disk."),
            Self::Crashed => format!("{server} has crashed, but its disk is intact."),
            Self::CutOff => format!("{server} is cut off from the network."),
            Self::Silent => format!("{server}, the primary, stopped answering."),
            Self::Joined => format!("{server} has joined."),
            Self::Leaving => format!("{server} is leaving."),
            Self::Removed => format!("{server} has been removed."),
            Self::Restarted { is_empty: true } => format!("{server} restarted with an empty disk."),
            Self::Restarted { is_empty: false } => format!("{server} restarted with its old disk."),
            Self::AskedToLead => format!("{server} was asked to take over as primary."),
            Self::Leads(files) => format!("{server} is the primary of {}.", file_names(files)),
        }
    }
}

impl FileFact {
    fn sentence(&self, name: &str) -> String {
        match self {
            Self::StoredOn(servers) if servers.is_empty() => {
                format!("No running server has the latest version of {name}.")
            }
            Self::StoredOn(servers) => format!("{name} is on {}.", server_names(servers)),
            Self::OnlyOn(server) => format!("{name} is only on {server}."),
            Self::Redundant => format!("{name} has a spare copy. That is redundancy."),
            Self::UpToDate => format!("All copies of {name} match."),
            Self::SurvivesUnacknowledged(servers) => {
                format!("{name} survives on {}, but the client was never told.", server_names(servers))
            }
            Self::InBackup => format!("The backup still has {name}."),
            Self::HadLastCopy(server) => format!("{server} had the only copy of {name}: a single point of failure."),
            Self::SavedByCopy => format!("The second copy saved {name}."),
            Self::Exposed => format!("Until the new copy is on disk, one failure can still lose {name}."),
            Self::Copying { from, to } => format!("{from} is copying {name} to {}.", server_names(to)),
            Self::WrittenTwice { primary, phase } => phase.sentence(name, *primary),
        }
    }
}

impl WritePhase {
    fn sentence(self, name: &str, primary: ServerId) -> String {
        match self {
            Self::Requested => format!("Both writes of {name} go to {primary}."),
            Self::Replicating => {
                format!("{primary} updates its replicas. That is replication.")
            }
            Self::AwaitingAcks => "The next update waits for each replica's ack.".to_owned(),
            Self::Answered => {
                format!("The acks have arrived, so {primary} sends the next update.")
            }
        }
    }
}

impl Fate {
    fn sentence(self, files: &[String]) -> String {
        let names = file_names(files);
        let verb = if files.len() == 1 { "is" } else { "are" };
        match self {
            Self::Lost => format!("{names} {verb} lost."),
            Self::WriteLost => format!("An acknowledged write of {names} was lost."),
            Self::Unavailable => format!("{names} {verb} unavailable."),
        }
    }
}

impl RequestFact {
    fn sentence(&self, name: &str, kind: OperationKind) -> String {
        let (noun, verb) = match kind {
            OperationKind::Write => ("write", "writes"),
            OperationKind::Delete => ("deletion", "deletes"),
            _ => ("read", "reads"),
        };
        match self {
            Self::Pending => format!("The client {verb} {name}."),
            Self::NoServerAnswers => format!("No server of {name} can answer."),
            Self::Returned(Some(content)) => match short_text(content) {
                Some(text) => format!("The client read “{text}” from {name}."),
                None => format!("The client read {name}."),
            },
            Self::Returned(None) => format!("The client found no file named {name}."),
            Self::Deleted { has_backup: true } => {
                format!("{name} is deleted.")
            }
            Self::Deleted { has_backup: false } => {
                format!("{name} is deleted. A deletion is replicated too, so only a backup protects against it.")
            }
            Self::Acknowledged => "The write is acknowledged.".to_owned(),
            Self::Took(span) => format!("That took {} ms.", span.as_micros() / 1_000),
            Self::Refused(Refusal::TooFewInSync) => {
                format!("The {noun} of {name} was refused, because too few servers are in sync.")
            }
            Self::Refused(Refusal::Restoring) => format!("The {noun} of {name} was refused during the restore."),
            Self::Refused(_) => format!("The {noun} of {name} failed."),
            Self::TimedOut => format!("The {noun} of {name} timed out."),
        }
    }
}

impl ClusterFact {
    fn sentence(&self) -> String {
        match self {
            Self::Holds { servers, files } => format!("{servers} servers hold {files} files."),
            Self::Split => "The network is split.".to_owned(),
            Self::Healed => "The network is restored.".to_owned(),
            Self::Electing => "A new primary is being chosen.".to_owned(),
            Self::TookOver { servers, .. } if servers.len() > 1 => {
                format!("{} took over as primaries of different files.", listed(servers))
            }
            Self::TookOver { servers, files: None } => format!("{} took over as primary.", listed(servers)),
            Self::TookOver { servers, files: Some(files) } => {
                format!("{} took over as primary of {}.", listed(servers), file_names(files))
            }
            Self::IsFailover => "That is a failover.".to_owned(),
            Self::TryingPairs => "What if two die at once?".to_owned(),
            Self::WouldLose(Trial { killed, lost, .. }) => {
                format!("Killing {} would lose {}.", listed(killed), file_names(lost))
            }
            Self::SurvivesAnyPair => "Every file survives any two kills.".to_owned(),
            Self::SeveralPrimaries => "Each file has its own primary.".to_owned(),
            Self::CopyingSeveral => "Several files are being copied.".to_owned(),
            Self::SafeFiles { safe: 0, total } => format!("None of the {total} files is safe from one more failure."),
            Self::SafeFiles { safe, total } => format!("{safe} of {total} files would survive one more failure."),
            Self::NoFiles => "No running server has a file.".to_owned(),
            Self::WriteUnanswered => "A write got no ack.".to_owned(),
            Self::BackedUp => "Later changes won't reach this backup.".to_owned(),
            Self::BackedUpExcept(files) => {
                format!("The backup could not read {}, and copied only the rest.", file_names(files))
            }
            Self::Restoring => "The backup is being restored.".to_owned(),
            Self::Restored(Some(file)) => format!("{} is back from the backup.", short_name(file)),
            Self::Restored(None) => "Every file is back as it was in the backup.".to_owned(),
            Self::RestoreFailed => "The restore failed, because a file could not be written.".to_owned(),
            Self::WaitsForAcks(true) => "Writes wait for the replicas' acks again.".to_owned(),
            Self::WaitsForAcks(false) => {
                "Writes no longer wait for acks. They are quicker, but a kill can lose one.".to_owned()
            }
        }
    }
}
