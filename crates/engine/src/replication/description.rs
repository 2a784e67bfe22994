//! How a protocol describes itself. The ledger, the analyses and the views read this, and never ask which protocol it
//! is.

use super::property::Properties;
use super::{DataType, Property, Redundancy, SiteTopology, Sites};
use crate::sim::{FileId, OperationId, ServerId};

/// How a protocol keeps a file, what an operation needs, and what it calls things.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Description {
    layout: Layout,
    roles: Option<Roles>,
    quorums: Option<Quorums>,
    servers: Option<usize>,
    shards_needed: Option<usize>,
    sites: Option<Sites>,
    properties: Properties,
}

/// How a picture should arrange the servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    /// One server beside all the others.
    Fan,
    /// Each server after the one that passes updates to it.
    Line,
    /// A circle of peers.
    Ring,
    /// A column of peers, with room to mark quorums.
    Column,
    /// A row, in the order of the shards.
    Row,
    /// Peers that each have their own clients beside them.
    Sites,
}

/// The roles in a group that has a leader, in the protocol's own words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Roles {
    /// The server that takes writes.
    pub leader: &'static str,
    /// Any other server.
    pub follower: &'static str,
    /// The number that grows with each new leader.
    pub epoch: &'static str,
    /// Whether the coordinator chooses the leader. Otherwise the members elect it.
    pub is_appointed: bool,
}

impl Roles {
    /// A primary that the coordinator appoints, and its replicas.
    pub const PRIMARY: Self = Self { leader: "primary", follower: "replica", epoch: "epoch", is_appointed: true };
    /// An elected leader, and its followers.
    pub const ELECTED: Self = Self { leader: "leader", follower: "follower", epoch: "term", is_appointed: false };

    /// Sets the word for the leader.
    #[must_use]
    pub const fn led_by(self, leader: &'static str) -> Self {
        Self { leader, ..self }
    }

    /// Rewrites a text about primaries, replicas and epochs in the words of these roles.
    #[must_use]
    pub fn reword(self, text: &str) -> String {
        let usual = Self::PRIMARY;
        let mut text = text.to_owned();
        let pairs = [(usual.leader, self.leader), (usual.follower, self.follower), (usual.epoch, self.epoch)];
        for (old, new) in pairs.into_iter().filter(|(old, new)| old != new) {
            // Most texts have none of a word's forms, and a diagram has thousands of texts.
            if !text.contains(&old[1..old.len() - 1]) {
                continue;
            }
            let capital = |word: &str| word[..1].to_ascii_uppercase() + &word[1..];
            for (old, new) in [(old.to_owned(), new.to_owned()), (plural(old), plural(new))] {
                text = replace_word(&replace_word(&text, &old, &new), &capital(&old), &capital(&new));
            }
        }
        text
    }

    /// The plural of [`Self::follower`].
    #[must_use]
    pub fn followers(self) -> String {
        plural(self.follower)
    }
}

fn plural(role: &str) -> String {
    role.strip_suffix("ary").map_or_else(|| format!("{role}s"), |stem| format!("{stem}aries"))
}

/// Replaces a whole word, but not a part of `replicated`, `primary-replica` or `primary.txt`.
fn replace_word(text: &str, old: &str, new: &str) -> String {
    let joins = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '–' | '_');
    let mut result = String::new();
    let mut copied = 0;
    for (at, _) in text.match_indices(old) {
        let after = &text[at + old.len()..];
        if !text[..at].ends_with(joins) && !after.strip_prefix('.').unwrap_or(after).starts_with(joins) {
            result.push_str(&text[copied..at]);
            result.push_str(new);
            copied = at + old.len();
        }
    }
    result + &text[copied..]
}

/// How many servers an operation waits for, where any member coordinates it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorums {
    /// For a read.
    pub read: usize,
    /// For a write.
    pub write: usize,
}

impl Description {
    /// Whole copies, on the servers that the file's placement names, and no leader.
    #[must_use]
    pub const fn new(layout: Layout) -> Self {
        Self {
            layout,
            roles: None,
            quorums: None,
            servers: None,
            shards_needed: None,
            sites: None,
            properties: Properties::NONE,
        }
    }

    /// Gives the group a leader.
    #[must_use]
    pub const fn with_roles(self, roles: Roles) -> Self {
        Self { roles: Some(roles), ..self }
    }

    /// Puts each file on `servers` servers of the ring, with these read and write quorums.
    #[must_use]
    pub const fn with_quorums(self, servers: usize, read: usize, write: usize) -> Self {
        Self { servers: Some(servers), quorums: Some(Quorums { read, write }), ..self }
            .with(Property::AnyMemberServes)
            .with(Property::CountsOnlyDisks)
    }

    /// Puts one shard on each server, of which `needed` rebuild the file.
    #[must_use]
    pub const fn with_shards(self, needed: usize) -> Self {
        Self { shards_needed: Some(needed), ..self }
    }

    /// Lets each server accept writes by itself.
    #[must_use]
    pub const fn with_sites(self, sites: Sites) -> Self {
        Self { sites: Some(sites), ..self }
            .with(Property::AnyMemberServes)
            .with(Property::CountsOnlyDisks)
            .with(Property::AnswersLocally)
            .with(Property::CanDiverge)
    }

    /// Adds a property.
    #[must_use]
    pub const fn with(self, property: Property) -> Self {
        Self { properties: self.properties.with(property), ..self }
    }

    /// Whether the protocol declares a property.
    #[must_use]
    pub const fn has(self, property: Property) -> bool {
        self.properties.has(property)
    }

    /// What every file is, if concurrent changes are merged.
    #[must_use]
    pub fn data_type(self) -> Option<DataType> {
        self.sites?.data_type
    }

    /// Which server sends updates to which, if that is fixed.
    #[must_use]
    pub fn topology(self) -> Option<SiteTopology> {
        Some(self.sites?.topology)
    }

    /// Whether members that have accepted concurrent writes end up with whole values, and don't merge them.
    #[must_use]
    pub fn keeps_concurrent_values(self) -> bool {
        self.has(Property::CanDiverge) && self.data_type().is_none()
    }

    /// How the servers exchange and merge updates, if each of them accepts writes by itself.
    #[must_use]
    pub const fn sites(self) -> Option<Sites> {
        self.sites
    }

    /// Whether the handlers are the user's own.
    #[must_use]
    pub const fn runs_user_code(self) -> bool {
        self.has(Property::Opaque)
    }

    /// Whether every member takes requests, and the disks alone say what the group has of a file.
    #[must_use]
    pub const fn has_peers(self) -> bool {
        self.has(Property::AnyMemberServes)
    }

    /// The description of a file that asks for its own number of copies.
    pub(crate) const fn on_servers(self, servers: usize) -> Self {
        if self.servers.is_some() { Self { servers: Some(servers), ..self } } else { self }
    }

    /// How a picture should arrange the servers.
    #[must_use]
    pub const fn layout(self) -> Layout {
        self.layout
    }

    /// The roles, if a server leads.
    #[must_use]
    pub const fn roles(self) -> Option<Roles> {
        self.roles
    }

    /// What a read and a write wait for, if any member coordinates them.
    #[must_use]
    pub const fn quorums(self) -> Option<Quorums> {
        self.quorums
    }

    /// On how many servers of the ring a file lives, if the protocol decides that.
    #[must_use]
    pub const fn servers(self) -> Option<usize> {
        self.servers
    }

    /// How many shards rebuild a file; none if each server has a whole copy.
    #[must_use]
    pub const fn shards_needed(self) -> Option<usize> {
        self.shards_needed
    }

    /// Whether one server at a time takes the writes.
    #[must_use]
    pub const fn has_leader(self) -> bool {
        self.roles.is_some()
    }

    /// Whether the coordinator chooses the leader.
    #[must_use]
    pub const fn has_appointed_leader(self) -> bool {
        matches!(self.roles, Some(Roles { is_appointed: true, .. }))
    }

    /// Whether the members choose the leader.
    #[must_use]
    pub const fn has_elections(self) -> bool {
        self.has_leader() && !self.has_appointed_leader()
    }

    /// Whether any member coordinates an operation, and waits for the disks of a quorum.
    #[must_use]
    pub const fn waits_for_quorums(self) -> bool {
        self.quorums.is_some()
    }

    /// Whether a read compares the whole copies of several servers, and so can repair them.
    #[must_use]
    pub const fn compares_copies(self) -> bool {
        self.waits_for_quorums() && !self.splits_files()
    }

    /// Whether a server has only a shard of a file.
    #[must_use]
    pub const fn splits_files(self) -> bool {
        self.shards_needed.is_some()
    }

    /// Whether the protocol's settings say on how many servers a file lives.
    #[must_use]
    pub const fn places_files(self) -> bool {
        self.servers.is_some()
    }

    /// How many servers must keep a write for it to survive.
    #[must_use]
    pub const fn holders_needed(self) -> usize {
        if let Some(needed) = self.shards_needed() { needed } else { 1 }
    }

    /// The word for what one server has of a file.
    #[must_use]
    pub const fn piece(self) -> &'static str {
        if self.splits_files() { "shard" } else { "copy" }
    }

    /// This description as a [`Redundancy`].
    #[must_use]
    pub const fn redundancy(self) -> Redundancy {
        match (self.servers, self.quorums, self.shards_needed) {
            (Some(all), _, Some(data)) => Redundancy::Shards { data, parity: all.saturating_sub(data) },
            (Some(replicas), Some(Quorums { read, write }), None) => Redundancy::Quorums { replicas, read, write },
            _ => Redundancy::Replicas,
        }
    }
}

/// The request that a server is asked about in [`Observed::wait`](super::Observed::wait).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Inquiry {
    /// The operation; none for a read that nobody has sent.
    pub operation: Option<OperationId>,
    /// The file.
    pub file: FileId,
    /// Whether it is a write or a deletion.
    pub is_write: bool,
}

/// A server's own account of why it can't finish an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wait {
    /// Too few servers have replied.
    Replies {
        /// What it counts, as in "ack".
        noun: &'static str,
        /// How many it has.
        has: usize,
        /// How many it needs.
        needed: usize,
        /// The servers that it still waits for.
        missing: Vec<ServerId>,
    },
    /// A rule of the protocol stops it. The text continues "S1 can't", as in "serve reads without a lease".
    Rule(&'static str),
}

impl Wait {
    /// It has too few acks.
    #[must_use]
    pub const fn acks(has: usize, needed: usize, missing: Vec<ServerId>) -> Self {
        Self::Replies { noun: "ack", has, needed, missing }
    }

    /// It has too few replies.
    #[must_use]
    pub const fn replies(has: usize, needed: usize, missing: Vec<ServerId>) -> Self {
        Self::Replies { noun: "reply", has, needed, missing }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_words_are_reworded() {
        let text = "Epoch 2: two primaries replicate primary.txt to a replica's disk under primary-replica.";
        let reworded = "Term 2: two leaders replicate primary.txt to a follower's disk under primary-replica.";
        assert_eq!(Roles::ELECTED.reword(text), reworded);
        assert_eq!(Roles::PRIMARY.reword(text), text);
    }
}
