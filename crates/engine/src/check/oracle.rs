//! The global view of a world that the checks need, and that no server or client has.

use crate::replication::{
    ConsensusLog, ConsensusState, Contract, ControlPolicy, Copy, Description, Epoch, GroupSpec, GroupStatus, Held,
    Membership, OperationOptions, Promises, Revision, Version,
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

/// The true state of a world, as far as the checks need it. Tests implement it with fake worlds.
pub trait Oracle {
    /// The policy for handling failures, which all groups share.
    fn policy(&self) -> &ControlPolicy;

    /// A group's contract.
    fn contract(&self, group: GroupId) -> Contract;

    /// A group's contract until a server loses writes that counted as on disk before they were synced.
    fn contract_while_synced(&self, group: GroupId) -> Contract {
        self.contract(group)
    }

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

    /// A group's specification, if the group exists.
    fn group_spec(&self, group: GroupId) -> Option<&GroupSpec>;

    /// The group of a file; none if there is no such file.
    fn group_of(&self, file: FileId) -> Option<GroupId>;

    /// The name of a file.
    fn file_name(&self, file: FileId) -> &str;

    /// What the coordinator has decided about a group; none for a group that has no coordinator.
    fn membership(&self, group: GroupId) -> Option<&Membership>;

    /// A group's leader and members. `None` for a leaderless group.
    fn group_status(&self, group: GroupId) -> Option<GroupStatus> {
        self.membership(group).map(GroupStatus::from)
    }

    /// The role and term of a running server in a group that elects its own leader.
    fn consensus_state(&self, _server: ServerId, _group: GroupId) -> Option<ConsensusState> {
        None
    }

    /// A server's log in a group that elects its own leader: from memory if the server is running, otherwise from disk.
    fn consensus_log(&self, _server: ServerId, _group: GroupId) -> Option<&dyn ConsensusLog> {
        None
    }

    /// Whether an operator has forced a new configuration, and servers of the old cluster still have their disks.
    fn is_split(&self, _group: GroupId) -> bool {
        false
    }

    /// The members of an unmanaged group, except those removed from the cluster.
    fn fixed_members(&self, group: GroupId) -> Vec<ServerId>;

    /// Whether a server runs as the group's primary, and reaches a majority of the nodes that choose the primary.
    fn is_working_primary(&self, server: ServerId, _group: GroupId) -> bool {
        self.is_up(server)
    }

    /// Whether the cluster has files or services, but none in this group.
    fn is_unused(&self, _group: GroupId) -> bool {
        false
    }

    /// Whether a server is running.
    fn is_up(&self, server: ServerId) -> bool;

    /// Whether a server has the disk that it had when the coordinator last decided about a group.
    fn has_known_disk(&self, server: ServerId, group: GroupId) -> bool;

    /// A file's copy on a server's disk, which survives a crash.
    fn copy_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// What a server's disk has of a file of a group: a copy, several, or a shard.
    fn held_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Held<'_>;

    /// Whether the disks of these servers together have this revision of a file, or a descendant, intact.
    fn have_together(
        &self,
        servers: impl Iterator<Item = ServerId>,
        group: GroupId,
        file: FileId,
        revision: Revision,
    ) -> bool;

    /// The copy in a running server's memory.
    fn copy_in_memory(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// The copy that a running server returns to readers.
    fn copy_shown(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy>;

    /// All copies of a group in a running server's memory.
    fn copies_in_memory(&self, server: ServerId, group: GroupId) -> Vec<(FileId, &Copy)>;

    /// The epoch in which a running server leads, if it would answer a client's read as the primary at this moment.
    fn answers_reads_in(&self, server: ServerId, group: GroupId) -> Option<Epoch>;

    /// Whether a change stores corrupt bytes, as an edit of a corrupt copy does.
    fn writes_corrupt_data(&self, _operation: OperationId) -> bool {
        false
    }

    /// Whether a change was reported as refused. False if the operation is no longer remembered.
    fn was_refused(&self, operation: OperationId) -> bool;

    /// The acknowledged writes of a file that no other acknowledged write has replaced. Several if they are concurrent.
    fn frontier(&self, file: FileId) -> &[Revision];

    /// How many acknowledged versions of a file were lost and replaced by others.
    fn overwritten_by_loss(&self, file: FileId) -> usize;

    /// Whether this write may be one of those that [`Self::overwritten_by_loss`] counts.
    fn may_be_overwritten(&self, _file: FileId, _write: Revision) -> bool {
        true
    }

    /// Whether `revision` is `ancestor` or one of its descendants.
    fn descends_from(&self, file: FileId, revision: Revision, ancestor: Revision) -> bool;

    /// Whether only a primary may answer a read. False if the operation is not a read, or is no longer remembered.
    fn asks_primary(&self, operation: OperationId) -> bool;

    /// An operation's options, with those of its client. Empty if the operation is no longer remembered.
    fn options(&self, _operation: OperationId) -> OperationOptions {
        OperationOptions::default()
    }

    /// The number of the last update of a group on a server's disk; 0 if there is none.
    fn last_on_disk(&self, server: ServerId, group: GroupId) -> u64;

    /// The first `count` files that were written.
    fn first_files(&self, count: usize) -> Vec<FileId>;

    /// How many servers, up or down, have the last acknowledged version of a file on disk, intact.
    fn fresh_copies(&self, file: FileId) -> usize;

    /// The size of a write in a group without a leader, whose coordinating server need not keep a whole copy.
    fn coordinated_bytes(&self, _operation: OperationId) -> Option<u64> {
        None
    }

    /// The bytes sent, written and stored until now.
    fn bytes(&self) -> ByteCounts;

    /// How often the clients have sent a read again, because it got no answer.
    fn resent_reads(&self) -> u64 {
        0
    }

    /// How often the clients have sent a call to this service again, because it got no answer.
    fn resent_calls(&self, _service: FileId) -> u64 {
        0
    }

    /// Whether a call that has just ended returned a stale copy of its service's file.
    fn has_stale_answer(&self, _call: OperationId) -> bool {
        false
    }

    /// Whether a read may correctly find no file, even though no server has a tombstone.
    fn may_be_absent(&self, _file: FileId) -> bool {
        false
    }

    /// An acknowledged write that a read missed, where the version numbers don't show that.
    fn missed_by(&self, _read: OperationId) -> Option<Version> {
        None
    }

    /// The version that a read found: 0 if there was no copy, and the tombstone's for a deleted file. `None` until the
    /// read ends.
    fn version_found(&self, operation: OperationId) -> Option<Version>;
}
