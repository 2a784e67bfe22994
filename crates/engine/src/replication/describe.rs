//! How those who watch are told of what only one protocol knows of.
//!
//! What ledger, checks and explanations read is common to all protocols: see [`Note`](super::Note). Everything else is a
//! fact of its protocol, which has the words for it.

use serde::{Deserialize, Serialize};

use super::Version;
use crate::sim::{FileId, GroupId, ServerId};

/// The group of all servers, which every world has.
pub const MAIN_GROUP: GroupId = GroupId(0);

/// How much an event matters to someone who watches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// The ordinary traffic.
    Routine,
    /// Worth reading.
    Notable,
    /// An acknowledgement or a good end.
    Good,
    /// Something waits.
    Waiting,
    /// Something broke.
    Fault,
    /// Something was lost, or nobody knows.
    Loss,
    /// A primary fell or rose.
    Failover,
}

/// What a fact is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// An update on its way, of which a run has thousands.
    Traffic,
    /// A copy that is being brought up to date.
    Copying,
    /// A copy that has everything again.
    Recovery,
    /// Who still counts as a member.
    Members,
}

/// The names of files.
pub type FileNames<'a, 'b> = &'b dyn Fn(FileId) -> &'a str;

/// A protocol's own fact, as people are told of it.
pub trait Describe {
    /// What happened at the server, which is a member of the group: one plain sentence.
    fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String;

    /// The same in a few words, as they stand beside the server in a diagram.
    fn label(&self) -> String;

    /// How much it matters.
    fn importance(&self) -> Importance;

    /// What it is about.
    fn topic(&self) -> Topic;

    /// The file that it names, if it names one.
    fn file(&self) -> Option<FileId> {
        None
    }

    /// The same for who gives the file another number.
    fn file_mut(&mut self) -> Option<&mut FileId> {
        None
    }

    /// The version of its file that the server has deliberately discarded, if it has.
    fn discards(&self) -> Option<Version> {
        None
    }

    /// Whether the server no longer remembers that its file was deleted.
    fn forgets_deletion(&self) -> bool {
        false
    }

    /// Whether the server has delivered its file to the member that it kept it for.
    fn hands_over(&self) -> bool {
        false
    }

    /// What an update waits for from now on until the next one is sent, in a few words, if one does.
    fn waits_for(&self) -> Option<String> {
        None
    }

    /// The servers in the order in which updates go from one to the next from now on, if it tells that.
    fn order(&self) -> Option<&[ServerId]> {
        None
    }
}

/// The facts of a protocol that has none of its own: there is no value of this type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NoFact {}

impl Describe for NoFact {
    fn sentence(&self, _: ServerId, _: GroupId, _: FileNames<'_, '_>) -> String {
        match *self {}
    }

    fn label(&self) -> String {
        match *self {}
    }

    fn importance(&self) -> Importance {
        match *self {}
    }

    fn topic(&self) -> Topic {
        match *self {}
    }
}

/// A group after a noun, as in " of group 3"; nothing for the one of all servers, which goes without saying.
#[must_use]
pub fn of_group(group: GroupId) -> String {
    if group == MAIN_GROUP { String::new() } else { format!(" of {group}") }
}

/// A place in a group, as in " in group 3"; nothing for the one of all servers.
#[must_use]
pub fn in_group(group: GroupId) -> String {
    if group == MAIN_GROUP { String::new() } else { format!(" in {group}") }
}

/// So many of something, as in "1 update" and "2 updates".
#[must_use]
pub fn counted(number: u64, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}
