//! What a protocol promises under its policy, so that nothing is blamed for what it never promised.

use super::{AckTerms, Acks, Description, Layout, Redundancy, Roles};

const MAJORITY_READS: &str =
    "Reads from a majority are monotonic as long as no disk is lost and no server is added or removed.";

/// What an acknowledged write survives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keeps {
    /// Nothing is promised: a failover or a crash may lose it.
    Nothing,
    /// Crashes of its server, but not the loss of that disk, nor a corrupt copy.
    Crashes,
    /// Crashes, and the loss of up to this many disks (or copies, through rot) since it was logged.
    LostDisks(usize),
    /// Crashes, and the loss of disks (or copies, by rot), as long as one in-sync server keeps its own.
    WhileOneInSync,
    /// Crashes, and the loss of any minority of the disks: a majority has it before it is acknowledged.
    Majority,
}

/// When reads from the primary are monotonic: a read that begins after another has ended returns the same version or a
/// later one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadsForward {
    /// Never: there is nothing to read.
    Never,
    /// As long as no election has begun, and no disk is lost between the reads.
    WhileOnePrimary,
    /// Across failovers too, because the primary holds a read lease, as long as no clock is skewed. A disk lost between
    /// the reads is an exception, and with a fixed number of acks it ends the promise.
    UnderLease,
    /// The tail of a chain serves reads instead of the primary, with the promise of [`Self::WhileOnePrimary`]. A
    /// removed tail is an exception, since it serves reads until it learns of its removal.
    FromTail,
    /// Always, and whatever the clocks do: a majority confirms the leader before it answers.
    Confirmed,
    /// There is no primary, but a read stores its result on its whole quorum before it is answered. So reads from
    /// majorities are monotonic, as long as no disk is lost and the ring does not change. Concurrent writes are not
    /// ordered by their versions, so no invariant checks this.
    AfterRepair,
}

/// What is promised to clients that read from any member of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadsAnywhere {
    /// Nothing: they may get a stale version.
    Unpromised,
    /// What reads from the primary get, as long as no server is removed from the group. A removed server keeps
    /// serving reads until it learns of its removal.
    AsFromPrimary,
    /// They may get a stale version indefinitely, because no background process repairs stale copies.
    MayStayStale,
    /// They may get a stale version, but servers that have the same updates have the same contents.
    Convergent,
    /// Even servers that have the same updates may have different contents.
    MayDiverge,
}

/// How the acknowledged writes of a file are ordered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WriteOrder {
    /// In a single sequence, each based on the previous one. Of two concurrent writes, one is lost.
    #[default]
    OneLine,
    /// Writes may be concurrent. All of them are kept until a later write replaces them.
    Concurrent,
    /// Writes may be concurrent. Only the one with the latest timestamp is kept.
    LastWriterWins,
    /// The user's own code decides. Only a write that begins after another was acknowledged is known to replace it.
    Unknown,
}

/// What a protocol promises under its policy. A manual promotion voids it for all earlier writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promises {
    /// What an acknowledged write survives.
    pub keeps: Keeps,
    /// When reads from the primary are monotonic.
    pub reads: ReadsForward,
    /// What is promised to clients that read from any server.
    pub reads_anywhere: ReadsAnywhere,
    /// Whether a copy with a bad checksum is never served.
    pub corrupt_unserved: bool,
    /// The conditions for acknowledging a write to the client.
    pub acks: AckTerms,
}

/// Who decides on the members of a group, and on which of them leads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecidedBy {
    /// Nobody: they follow from the placement, and none of them leads.
    Nobody,
    /// The protocol itself: its members agree on it.
    Protocol,
    /// The coordinator's manager.
    Manager,
}

impl DecidedBy {
    /// The description of a protocol that gives none of its own.
    pub(crate) const fn description(self, redundancy: Redundancy) -> Description {
        match (redundancy, self) {
            (Redundancy::Quorums { replicas, read, write }, _) => {
                Description::new(Layout::Column).with_quorums(replicas, read, write)
            }
            (Redundancy::Shards { data, parity }, _) => {
                Description::new(Layout::Row).with_quorums(data + parity, data, data).with_shards(data)
            }
            (Redundancy::Replicas, Self::Manager) => Description::new(Layout::Fan).with_roles(Roles::PRIMARY),
            (Redundancy::Replicas, Self::Protocol) => Description::new(Layout::Ring).with_roles(Roles::ELECTED),
            (Redundancy::Replicas, Self::Nobody) => Description::new(Layout::Fan),
        }
    }
}

/// The consistency of reads that the group answers as a whole, which is at the primary if it has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consistency {
    /// As if there were a single copy: a read sees every write acknowledged before it.
    Linearizable,
    /// Linearizable, as long as no election begins.
    LinearizableUntilFailover,
    /// A read may miss acknowledged writes. Once writes stop, all copies converge.
    Eventual,
}

/// All the guarantees that a group is checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contract {
    /// What survives which faults, when reads are monotonic, and what an acknowledgement means.
    pub promises: Promises,
    /// How the acknowledged writes of a file are ordered.
    pub writes: WriteOrder,
    /// Who decides on its members.
    pub members: DecidedBy,
}

impl Contract {
    /// The contract of a group that keeps nothing.
    pub const NONE: Self = Self { promises: Promises::NONE, writes: WriteOrder::OneLine, members: DecidedBy::Nobody };

    /// Whether any member takes a write, and waits for a fixed number of others.
    #[must_use]
    pub fn is_leaderless(&self) -> bool {
        self.members == DecidedBy::Nobody && self.promises.acks.by != Acks::All
    }

    /// The little that a contract says about its protocol.
    pub(crate) fn description(&self) -> Description {
        let description = self.members.description(Redundancy::Replicas);
        let write = self.promises.acks.in_sync_min;
        if self.is_leaderless() { description.with_quorums(write, 1, write) } else { description }
    }

    /// The roles in the group, if a server leads it.
    pub(crate) const fn roles(&self) -> Option<Roles> {
        self.members.description(Redundancy::Replicas).roles()
    }

    /// Which consistency is promised under these settings.
    #[must_use]
    pub fn consistency(&self) -> Consistency {
        match (self.writes, self.promises.reads) {
            (WriteOrder::OneLine, ReadsForward::UnderLease | ReadsForward::Confirmed)
                if self.promises.keeps != Keeps::Nothing =>
            {
                Consistency::Linearizable
            }
            (
                WriteOrder::OneLine,
                ReadsForward::Confirmed
                | ReadsForward::UnderLease
                | ReadsForward::WhileOnePrimary
                | ReadsForward::FromTail,
            ) => Consistency::LinearizableUntilFailover,
            (WriteOrder::OneLine, ReadsForward::Never | ReadsForward::AfterRepair)
            | (WriteOrder::Concurrent | WriteOrder::LastWriterWins | WriteOrder::Unknown, _) => Consistency::Eventual,
        }
    }

    /// The contract as sentences, for display.
    #[must_use]
    pub fn sentences(&self) -> Vec<String> {
        if self.writes == WriteOrder::Unknown {
            return vec!["Nothing is promised, because the protocol is your own code.".to_owned()];
        }
        if self.is_leaderless() {
            return self.leaderless_sentences();
        }
        let mut sentences = self.promises.sentences();
        let consistency = match self.consistency() {
            Consistency::Linearizable => "Reads are linearizable.",
            Consistency::LinearizableUntilFailover if self.promises.reads == ReadsForward::FromTail => {
                "Reads are linearizable as long as neither the head nor the tail is replaced."
            }
            Consistency::LinearizableUntilFailover => "Reads are linearizable as long as no failover begins.",
            Consistency::Eventual => "Reads are eventually consistent.",
        };
        sentences.push(consistency.to_owned());
        if self.promises.reads_anywhere == ReadsAnywhere::AsFromPrimary {
            sentences.push(
                "The same holds for reads from any other server, as long as no server is removed from the group."
                    .to_owned(),
            );
        }
        if self.writes == WriteOrder::Concurrent {
            sentences.push("All concurrent writes are kept.".to_owned());
        }
        let members = match self.members {
            DecidedBy::Nobody => Some("Membership is fixed, and there is no leader."),
            DecidedBy::Protocol => Some("The members agree on membership and elect their own leader."),
            // This is the default, so it is not mentioned.
            DecidedBy::Manager => None,
        };
        sentences.extend(members.map(str::to_owned));
        sentences
    }

    /// The sentences for a group in which any member collects the acks of a write.
    fn leaderless_sentences(&self) -> Vec<String> {
        let mut sentences = Promises { reads: ReadsForward::Never, ..self.promises }.sentences();
        let keeps = match (self.promises.keeps, self.writes) {
            (_, WriteOrder::LastWriterWins) => Some("A write with a later timestamp may erase an acknowledged write."),
            (Keeps::Nothing, _) => Some("An acknowledged change may be undone once its tombstones or hints expire."),
            (Keeps::Crashes, _) => {
                Some("An acknowledged write survives crashes, but maybe not a lost or corrupt disk.")
            }
            _ => None,
        };
        if let (Some(first), Some(keeps)) = (sentences.first_mut(), keeps) {
            keeps.clone_into(first);
        }
        let reads = match (self.consistency(), self.promises.reads_anywhere) {
            (Consistency::Linearizable, _) => {
                "Reads are linearizable as long as no disk is lost and no write is sent twice."
            }
            (_, ReadsAnywhere::Convergent) => {
                "Reads may be stale. Sites that have the same updates have the same contents."
            }
            (_, ReadsAnywhere::MayDiverge) => {
                "Reads may be stale, and even sites that have the same updates may differ."
            }
            (_, ReadsAnywhere::MayStayStale) => "Reads may be stale, and a copy that nobody reads may stay stale.",
            _ if self.writes == WriteOrder::OneLine => "Reads are eventually consistent.",
            _ => "Reads are eventually consistent. Even R + W > N does not make them linearizable.",
        };
        sentences.push(reads.to_owned());
        sentences.extend((self.promises.reads == ReadsForward::AfterRepair).then(|| MAJORITY_READS.to_owned()));
        sentences.extend((self.writes == WriteOrder::Concurrent).then(|| "All concurrent writes are kept.".to_owned()));
        if matches!(self.promises.reads_anywhere, ReadsAnywhere::Convergent | ReadsAnywhere::MayDiverge) {
            sentences.push("A write that is retried through another site may bring back a deleted file.".to_owned());
        }
        sentences.push("There is no leader.".to_owned());
        sentences
    }
}

impl Promises {
    /// What can be promised where no data is kept.
    pub const NONE: Self = Self {
        keeps: Keeps::Nothing,
        reads: ReadsForward::Never,
        reads_anywhere: ReadsAnywhere::Unpromised,
        corrupt_unserved: true,
        acks: AckTerms::ALONE,
    };

    /// The promises as sentences, for display.
    #[must_use]
    pub fn sentences(&self) -> Vec<String> {
        let keeps = match self.keeps {
            Keeps::Nothing => "A failover or a crash may lose an acknowledged write.".to_owned(),
            Keeps::Crashes => {
                "An acknowledged write survives a crash of its server, but not the loss of its disk.".to_owned()
            }
            Keeps::LostDisks(1) => "An acknowledged write survives crashes and the loss of any one disk.".to_owned(),
            Keeps::LostDisks(count) => {
                format!("An acknowledged write survives crashes and the loss of any {count} disks.")
            }
            Keeps::Majority => {
                "An acknowledged write survives crashes and the loss of a minority of the disks.".to_owned()
            }
            Keeps::WhileOneInSync => {
                "An acknowledged write survives as long as one in-sync server keeps its disk.".to_owned()
            }
        };
        let reads = match self.reads {
            ReadsForward::Never => None,
            ReadsForward::AfterRepair => Some(MAJORITY_READS),
            ReadsForward::WhileOnePrimary => {
                Some("Reads from the primary are monotonic as long as no failover begins.")
            }
            ReadsForward::Confirmed | ReadsForward::UnderLease => {
                Some("Reads from the primary are monotonic, even across a failover.")
            }
            ReadsForward::FromTail => Some("Reads from the current tail are monotonic as long as no failover begins."),
        };
        let corrupt =
            if self.corrupt_unserved { "A corrupt copy is never served." } else { "A corrupt copy may be served." };
        let mut sentences = vec![keeps];
        sentences.extend(reads.map(str::to_owned));
        sentences.push(corrupt.to_owned());
        sentences
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contract_adds_sentences_for_unusual_properties() {
        let sentences_for = |writes, members| Contract { writes, members, ..Contract::NONE }.sentences().split_off(3);
        assert_eq!(sentences_for(WriteOrder::OneLine, DecidedBy::Manager), [""; 0]);
        let unusual = sentences_for(WriteOrder::Concurrent, DecidedBy::Nobody);
        assert_eq!(unusual, ["All concurrent writes are kept.", "Membership is fixed, and there is no leader.",]);
    }

    #[test]
    fn a_contract_says_whether_any_server_answers_as_the_primary_does() {
        let sentences_for = |reads_anywhere| {
            let promises = Promises { reads: ReadsForward::WhileOnePrimary, reads_anywhere, ..Promises::NONE };
            Contract { promises, members: DecidedBy::Manager, ..Contract::NONE }.sentences().split_off(3)
        };
        let from_primary = "Reads are linearizable as long as no failover begins.";
        let anywhere =
            "The same holds for reads from any other server, as long as no server is removed from the group.";
        assert_eq!(sentences_for(ReadsAnywhere::Unpromised), [from_primary]);
        assert_eq!(sentences_for(ReadsAnywhere::AsFromPrimary), [from_primary, anywhere]);
    }

    #[test]
    fn settings_say_which_consistency_is_promised() {
        let found = |keeps, reads, writes| {
            let promises = Promises { keeps, reads, ..Promises::NONE };
            Contract { promises, writes, members: DecidedBy::Manager }.consistency()
        };
        let one_line = WriteOrder::OneLine;
        let kept = Keeps::WhileOneInSync;
        assert_eq!(found(kept, ReadsForward::UnderLease, one_line), Consistency::Linearizable);
        // A read after a failover misses the writes that the failover lost.
        let until_failover = Consistency::LinearizableUntilFailover;
        assert_eq!(found(Keeps::Nothing, ReadsForward::UnderLease, one_line), until_failover);
        assert_eq!(found(kept, ReadsForward::WhileOnePrimary, one_line), until_failover);
        assert_eq!(found(kept, ReadsForward::Never, one_line), Consistency::Eventual);
        assert_eq!(found(kept, ReadsForward::UnderLease, WriteOrder::Concurrent), Consistency::Eventual);
    }

    #[test]
    fn promises_are_described_in_sentences() {
        let sentences_for =
            |keeps, reads, corrupt_unserved| Promises { keeps, reads, corrupt_unserved, ..Promises::NONE }.sentences();
        assert_eq!(
            sentences_for(Keeps::LostDisks(1), ReadsForward::WhileOnePrimary, true),
            [
                "An acknowledged write survives crashes and the loss of any one disk.",
                "Reads from the primary are monotonic as long as no failover begins.",
                "A corrupt copy is never served.",
            ]
        );
        assert_eq!(
            sentences_for(Keeps::Nothing, ReadsForward::Never, false),
            ["A failover or a crash may lose an acknowledged write.", "A corrupt copy may be served."]
        );
    }
}
