//! What the checks ask of a world: the truth, which no server and no client can see as a whole.

use crate::replication::{
    ConsensusLog, ConsensusState, Contract, ControlPolicy, Copy, Description, Epoch, GroupSpec, GroupStatus, Held,
    Membership, Promises, Revision, Version,
};
use crate::sim::{FileId, GroupId, OperationId, ServerId};

/// The bytes that a world has counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ByteCounts {
    /// Sent over all links.
    pub sent: u64,
    /// Written to all disks.
    pub written: u64,
    /// Stored on all disks now.
    pub stored: u64,
}

/// The truth about a world, as far as the checks need it. A world tells it; a test can lie.
pub trait Oracle {
    /// By which rules failures are handled in all groups.
    fn policy(&self) -> &ControlPolicy;

    /// What a group is held to.
    fn contract(&self, group: GroupId) -> Contract;

    /// The promises in a group's contract.
    fn promises(&self, group: GroupId) -> Promises {
        self.contract(group).promises
    }

    /// How the protocol of a group describes itself.
    fn description(&self, group: GroupId) -> Description {
        self.contract(group).description()
    }

    /// Every group.
    fn groups(&self) -> Vec<GroupId>;

    /// What a group is; none if there is no such group.
    fn group_spec(&self, group: GroupId) -> Option<&GroupSpec>;

    /// The group of a file; none if there is no such file.
    fn group_of(&self, file: FileId) -> Option<GroupId>;

    /// The name of a file.
    fn file_name(&self, file: FileId) -> &str;

    /// What the coordinator has decided about a group; none for a group that has no coordinator.
    fn membership(&self, group: GroupId) -> Option<&Membership>;

    /// Who leads a group and who is in it; none for a group in which nobody ever leads.
    fn group_status(&self, group: GroupId) -> Option<GroupStatus> {
        self.membership(group).map(GroupStatus::from)
    }

    /// The role and term of a running server in a group that elects its own leader.
    fn consensus_state(&self, _server: ServerId, _group: GroupId) -> Option<ConsensusState> {
        None
    }

    /// A server's log in such a group: that in memory while it runs, else that on its disk.
    fn consensus_log(&self, _server: ServerId, _group: GroupId) -> Option<&dyn ConsensusLog> {
        None
    }

    /// The members of a group that nobody manages, without those that were taken out of the cluster.
    fn fixed_members(&self, group: GroupId) -> Vec<ServerId>;

    /// Whether a server runs.
    fn is_up(&self, server: ServerId) -> bool;

    /// Whether a server has the disk that it had when the coordinator last decided about a group.
    fn has_known_disk(&self, server: ServerId, group: GroupId) -> bool;

    /// The copy of a file of a group on a server's disk: what a crash leaves.
    fn copy_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// What a server's disk has of a file of a group: a copy, several, or a shard.
    fn held_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Held<'_>;

    /// Whether the disks of these servers have, all together, this write of a file of a group, or one that came after it, intact.
    fn have_together(
        &self,
        servers: impl Iterator<Item = ServerId>,
        group: GroupId,
        file: FileId,
        revision: Revision,
    ) -> bool;

    /// The copy in a running server's memory.
    fn copy_in_memory(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// The copy that those see who read at a running server.
    fn copy_shown(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// All copies of a group in a running server's memory.
    fn copies_in_memory(&self, server: ServerId, group: GroupId) -> Vec<(FileId, &Copy)>;

    /// The epoch in which a running server leads, if it would answer a client's read as the primary at this moment.
    fn answers_reads_in(&self, server: ServerId, group: GroupId) -> Option<Epoch>;

    /// Whether the client of a change was told that nothing was done. False for what was forgotten.
    fn was_refused(&self, operation: OperationId) -> bool;

    /// The writes of a file that a client was told ok for and no other such write has replaced: several, if they know nothing
    /// of each other.
    fn frontier(&self, file: FileId) -> &[Revision];

    /// How many acknowledged versions of a file were lost and replaced by others.
    fn overwritten_by_loss(&self, file: FileId) -> usize;

    /// Whether `revision` came after `ancestor`, or is it.
    fn descends_from(&self, file: FileId, revision: Revision, ancestor: Revision) -> bool;

    /// Whether a read may be answered by a primary only. False for what is no read or was forgotten.
    fn asks_primary(&self, operation: OperationId) -> bool;

    /// The number of the last update of a group on a server's disk; 0 if there is none.
    fn last_on_disk(&self, server: ServerId, group: GroupId) -> u64;

    /// The first files that were ever written, at most so many.
    fn first_files(&self, count: usize) -> Vec<FileId>;

    /// How many servers, up or down, have the last acknowledged version of a file on disk, intact.
    fn fresh_copies(&self, file: FileId) -> usize;

    /// The size of a write in a group without a leader, whose coordinating server need not keep a whole copy.
    fn coordinated_bytes(&self, _operation: OperationId) -> Option<u64> {
        None
    }

    /// The bytes sent, written and stored until now.
    fn bytes(&self) -> ByteCounts;

    /// Whether a read may rightly find no such file, although no server has a tombstone to show for it.
    fn may_be_absent(&self, _file: FileId) -> bool {
        false
    }

    /// The version that a read found, 0 if there was no copy; a deleted file has one. None before its end.
    fn version_found(&self, operation: OperationId) -> Option<Version>;
}
