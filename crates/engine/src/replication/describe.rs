//! How protocol-specific events are described to observers.
//!
//! The events that the ledger, the checks and the explanations read are common to all protocols: see
//! [`Note`](super::Note). Every other event is a fact, which its own protocol describes.

use serde::{Deserialize, Serialize};

use super::Version;
use crate::sim::{FileId, GroupId, ServerId};

/// The group of all servers, which every world has.
pub const MAIN_GROUP: GroupId = GroupId(0);

/// How much an event matters to an observer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// The ordinary traffic.
    Routine,
    /// Worth reading.
    Notable,
    /// An acknowledgement or a successful outcome.
    Good,
    /// Something waits.
    Waiting,
    /// Something broke.
    Fault,
    /// Something was lost, or its outcome is unknown.
    Loss,
    /// A primary was deposed or promoted.
    Failover,
}

/// What a fact is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// An update in flight. A run has thousands of them.
    Traffic,
    /// A copy that is being brought up to date.
    Copying,
    /// A copy that has caught up.
    Recovery,
    /// A change of membership.
    Members,
}

/// The names of files.
pub type FileNames<'a, 'b> = &'b dyn Fn(FileId) -> &'a str;

/// How a protocol-specific fact is presented.
pub trait Describe {
    /// What happened at the server, which is a member of the group: one plain sentence.
    fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String;

    /// What happened, in a few words, to show beside the server in a diagram.
    fn label(&self) -> String;

    /// How much it matters.
    fn importance(&self) -> Importance;

    /// What it is about.
    fn topic(&self) -> Topic;

    /// The file that it names, if it names one.
    fn file(&self) -> Option<FileId> {
        None
    }

    /// The file that it names, mutably, for renumbering files.
    fn file_mut(&mut self) -> Option<&mut FileId> {
        None
    }

    /// The version of its file that the server has deliberately discarded, if it has.
    fn discards(&self) -> Option<Version> {
        None
    }

    /// What the server did and why, in a few words for the stage, if its copies don't show that.
    fn annotation(&self) -> Option<String> {
        None
    }

    /// The version of its file that has reached the server a second time, and whether the server applied it again.
    fn duplicate(&self) -> Option<(Version, bool)> {
        None
    }

    /// Whether the server no longer remembers that its file was deleted.
    fn forgets_deletion(&self) -> bool {
        false
    }

    /// Whether the user's own code has failed.
    fn is_error(&self) -> bool {
        false
    }

    /// Whether the server has delivered its file to the member that it kept it for.
    fn hands_over(&self) -> bool {
        false
    }

    /// Whether the leader serves clients from now on, if the fact reports that it stops or resumes in its epoch.
    fn serves_clients(&self) -> Option<bool> {
        None
    }

    /// What a queued update waits for, in a few words, if the fact reports one. This lasts until the next update is
    /// sent.
    fn waits_for(&self) -> Option<String> {
        None
    }

    /// The new order in which updates pass through the servers, if the fact reports one.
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

/// A suffix such as " of group 3". It is empty for the main group.
#[must_use]
pub fn group_suffix(group: GroupId) -> String {
    if group == MAIN_GROUP { String::new() } else { format!(" of {group}") }
}

/// A suffix such as " in group 3". It is empty for the main group.
#[must_use]
pub fn in_group(group: GroupId) -> String {
    if group == MAIN_GROUP { String::new() } else { format!(" in {group}") }
}
