//! The survival ledger: for each file, what was acknowledged and which copies of it are left.

use std::collections::BTreeSet;

use super::reach::Obstacle;
use crate::replication::Version;
use crate::sim::{FileId, ServerId};

/// How one copy compares with the last acknowledged version of its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CopyHealth {
    /// It has the last acknowledged write.
    Fresh,
    /// It lacks the last acknowledged write.
    Stale,
    /// Its bytes are corrupt.
    Corrupt,
    /// There is no copy on this server, or the disk that had it is lost.
    Missing,
}

/// What became of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// A client can read it, and at least two running servers have what was acknowledged.
    Safe,
    /// A client can read it, but one more failure can lose it or make it unreachable.
    AtRisk,
    /// It is intact, but no client can read it now.
    Unavailable,
    /// An acknowledged write is gone, or an acknowledged deletion was undone.
    LostAcknowledged,
    /// The client was never told ok, and no copy is left.
    LostUnacknowledged,
    /// A write is under way and nothing was acknowledged yet.
    Pending,
    /// It was deleted, as a client had asked.
    Deleted,
}

impl Verdict {
    /// Whether nothing is lost.
    #[must_use]
    pub const fn is_intact(self) -> bool {
        !matches!(self, Self::LostAcknowledged | Self::LostUnacknowledged)
    }
}

/// One file's line in the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LedgerRow {
    /// The file.
    pub file: FileId,
    /// Its name.
    pub name: String,
    /// The last version that a client was told ok for.
    pub acknowledged: Option<Version>,
    /// The health of the copy on each server that should have one (or has), in the order of ids.
    pub copies: Vec<(ServerId, CopyHealth)>,
    /// The verdict.
    pub verdict: Verdict,
    /// The verdict's reason in one sentence.
    pub reason: String,
    /// Whether some client that reads the file gets an answer. It can for a lost file, and may not for an intact one.
    pub is_reachable: bool,
    /// Why it is not reachable although the primary, or its only server, is running.
    pub obstacle: Option<Obstacle>,
    /// Whether the change that the verdict is about deleted the file: the lost one, or else the last acknowledged one.
    pub is_deletion: bool,
}

impl LedgerRow {
    /// What that change is called in a sentence: the name of the file, or its deletion.
    #[must_use]
    pub fn subject(&self) -> String {
        if self.is_deletion { format!("the deletion of {}", self.name) } else { self.name.clone() }
    }
}

/// The survival ledger of a world.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// A row for each file, in the order in which they were first written.
    pub rows: Vec<LedgerRow>,
}

impl Ledger {
    /// The worst that can be said of the acknowledged data, as a headline and a sentence below it.
    #[must_use]
    pub fn headline(&self) -> (Verdict, String, String) {
        let names = |verdict: Verdict| self.subjects(verdict).join(", ");
        let any = |verdict: Verdict| self.rows.iter().any(|row| row.verdict == verdict);
        let survives_one = "Every acknowledged file can survive the loss of one more server.".to_owned();
        let unavailable = || format!("Intact, but unavailable: {}.", names(Verdict::Unavailable));
        if any(Verdict::LostAcknowledged) {
            let lost = format!("Lost: {}.", names(Verdict::LostAcknowledged));
            let detail = if any(Verdict::Unavailable) { format!("{lost} {}", unavailable()) } else { lost };
            (Verdict::LostAcknowledged, "Acknowledged data was lost.".to_owned(), detail)
        } else if any(Verdict::Unavailable) {
            (Verdict::Unavailable, "Some data is unavailable.".to_owned(), unavailable())
        } else if any(Verdict::AtRisk) {
            (Verdict::AtRisk, "No acknowledged data lost.".to_owned(), format!("At risk: {}.", names(Verdict::AtRisk)))
        } else if self.rows.is_empty() {
            (Verdict::Safe, "No files yet.".to_owned(), "Write one to see where its copies go.".to_owned())
        } else {
            (Verdict::Safe, "No acknowledged data lost.".to_owned(), survives_one)
        }
    }

    /// Why invariants can hold although acknowledged data was lost, as a clause; none if nothing was lost. It is true
    /// only while no invariant is broken.
    #[must_use]
    pub fn unpromised_loss(&self) -> Option<String> {
        let what = match self.subjects(Verdict::LostAcknowledged).as_slice() {
            [] => return None,
            [one] => one.clone(),
            several => format!("the {} lost files", several.len()),
        };
        Some(format!("this policy does not guarantee that {what} will survive these faults"))
    }

    fn subjects(&self, verdict: Verdict) -> Vec<String> {
        self.rows.iter().filter(|row| row.verdict == verdict).map(LedgerRow::subject).collect()
    }
}

/// What a server can give to make a file whole again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Share {
    /// Nothing that was acknowledged last.
    Nothing,
    /// All of it.
    All,
    /// Some of several acknowledged writes that know nothing of each other, by their places among these.
    Siblings(Vec<usize>),
    /// A shard: so many different ones make the whole.
    Shard {
        /// Which one it is.
        index: u8,
        /// How many are needed.
        needed: u8,
    },
}

/// What the ledger must know of what one server has to judge its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holding {
    /// The server.
    pub server: ServerId,
    /// Whether the server runs.
    pub is_up: bool,
    /// How what is on its disk compares with what was acknowledged.
    pub health: CopyHealth,
    /// What of it is left there; in its memory, if no running server has it on disk.
    pub share: Share,
}

impl Holding {
    /// A whole copy of this health.
    #[must_use]
    pub fn copy(server: ServerId, is_up: bool, health: CopyHealth) -> Self {
        let share = if health == CopyHealth::Fresh { Share::All } else { Share::Nothing };
        Self { server, is_up, health, share }
    }
}

/// Whether what these servers have makes up all of so many acknowledged writes.
pub(super) fn is_whole<'a>(holdings: impl Iterator<Item = &'a Holding>, writes: usize) -> bool {
    let (mut siblings, mut shards) = (BTreeSet::new(), BTreeSet::new());
    for holding in holdings {
        match &holding.share {
            Share::Nothing => {}
            Share::All => return true,
            Share::Siblings(places) => siblings.extend(places.iter().copied()),
            Share::Shard { index, needed } => {
                shards.insert(*index);
                if shards.len() >= usize::from(*needed) {
                    return true;
                }
            }
        }
    }
    writes > 0 && (0..writes).all(|place| siblings.contains(&place))
}

/// Who answers clients about a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServedBy {
    /// The current primary, if one runs, and the health of its copy.
    Primary(Option<(ServerId, CopyHealth)>),
    /// The only server that is to have it, by choice.
    OnlyServer,
    /// Any member, as long as so many run.
    Members {
        /// How many.
        needed: usize,
    },
}

/// What is known of a file's deletion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deletion {
    /// The last acknowledged change was a deletion.
    Acknowledged,
    /// The primary has deleted the file since the last acknowledged change, and the client that asked for it was not told.
    Untold,
    /// The last acknowledged change was a deletion, but an earlier version has taken its place.
    Undone {
        /// The primary, or without one a server that has the earlier version.
        server: ServerId,
        /// The earlier version.
        version: Version,
    },
    /// The primary has a new version since the acknowledged deletion, and that write is not acknowledged.
    Rewritten,
}

/// What the ledger must know of one file to judge it.
#[derive(Clone, Debug)]
pub struct FileEvidence {
    /// The last acknowledged version, unless nothing was acknowledged.
    pub acknowledged: Option<Version>,
    /// How many acknowledged writes there are that no other one has replaced: several, if they know nothing of each other.
    pub writes: usize,
    /// Whether it was deleted.
    pub deletion: Option<Deletion>,
    /// Whether a change of it is still under way.
    pub under_way: bool,
    /// What is on disks.
    pub holdings: Vec<Holding>,
    /// The servers that are paused: they do not run, and yet they are not down.
    pub paused: Vec<ServerId>,
    /// Who answers clients.
    pub served_by: ServedBy,
    /// While no primary can be read from, the servers that give what was acknowledged to readers who ask any server.
    pub readers: Vec<ServerId>,
    /// The server that answers readers, if its copy is corrupt.
    pub corrupt_reader: Option<ServerId>,
    /// Servers that have a later version than the primary has and clients were told ok for, while no change is under way.
    pub ahead: Vec<(ServerId, Version)>,
    /// Acknowledged versions that were lost and replaced by others since.
    pub lost_before: Vec<Version>,
}

#[cfg(test)]
mod tests;
