//! A chip on a server's card.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{Content, FileId, OperationId};

use super::values::Value;

/// A copy on a server, a placeholder for a copy that was lost with the disk, or an instance of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Chip {
    pub file: FileId,
    pub name: String,
    /// `fresh`, `behind` an unacknowledged version, `stale`, `corrupt`, `gone`, or `lost` if no other copy is left either.
    pub state: &'static str,
    /// Several if they are siblings.
    pub versions: Vec<u64>,
    /// A word beside the name, as "tombstone" or "standby".
    pub remark: Option<String>,
    /// `data` or `parity` for a shard, `instance` for a service, `pending` for a copy that a read doesn't get yet,
    /// `survivor` for one that has outranked an acknowledged write.
    pub kind: &'static str,
    /// The content, if it is an intact picture.
    pub picture: Option<Content>,
    /// The text and timestamp of each version, as far as they are shown.
    pub values: Vec<Value>,
    /// What the disk holds, if the copy is only in memory. Version 0 stands for nothing.
    pub on_disk: Option<Value>,
    /// What went wrong with a write of its file, as "v2 lost".
    pub anomaly: Option<String>,
    /// Whether that write is still on this server, and so is not lost yet.
    pub is_doomed: bool,
    /// Whether the anomaly is about the value, and not about a loss.
    pub(super) is_wrong_value: bool,
    pub is_highlighted: bool,
}

impl Chip {
    /// The word for its state; empty if nothing is special about it.
    #[must_use]
    pub fn word(&self) -> &str {
        match (self.state, &self.anomaly, &self.remark) {
            ("corrupt", ..) => self.state,
            (_, Some(word), _) | (_, _, Some(word)) => word,
            ("fresh" | "behind", ..) => "",
            _ => self.state,
        }
    }

    /// A shorter form of a word that quotes a lost write. Cut off, that word would lack its "lost".
    pub(crate) fn short_word(&self) -> &str {
        let names_loss = self.kind == "survivor" || (self.anomaly.is_some() && !self.is_wrong_value);
        if names_loss && !self.is_doomed && self.state != "corrupt" { "write lost" } else { self.word() }
    }

    /// Marks its value as wrong, unless it has the mark of a loss.
    pub(super) fn mark_value(&mut self, label: &str) {
        if self.anomaly.is_none() || self.is_wrong_value {
            self.anomaly = Some(label.to_owned());
            self.is_wrong_value = true;
        }
    }

    pub(super) fn new(file: FileId, name: String, state: &'static str) -> Self {
        Self {
            file,
            name,
            state,
            versions: Vec::new(),
            remark: None,
            kind: "",
            picture: None,
            values: Vec::new(),
            on_disk: None,
            anomaly: None,
            is_doomed: false,
            is_wrong_value: false,
            is_highlighted: false,
        }
    }
}

/// A change that has reached a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppliedChange {
    /// An edit such as "+3", or a whole value such as "= 13".
    pub label: String,
    /// Empty, or `ignored` or `again` for a duplicate.
    pub fate: &'static str,
    pub(super) operation: OperationId,
    pub(super) version: Version,
}
