//! What the ledger, the invariants and the views can see of a running server.

use core::ops::Range;

use super::{ConsensusLog, ConsensusState, Epoch, FileMap, Inquiry, Position, Protocol, Version, Wait};
use crate::sim::{FileId, NodeId, ServerId, Time};

/// A value with its version vector, which has a counter for each site or client that has written.
pub type VersionedCopy = (super::Copy, Vec<(NodeId, u64)>);

/// The writes that wait at a primary, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// The files of the requests that wait for the window, in order.
    pub queued: Vec<FileId>,
    /// The file of the oldest update in flight.
    pub file: FileId,
    /// Its version.
    pub version: Version,
    /// How many acknowledgements it has.
    pub acks: usize,
    /// How many it needs.
    pub acks_needed: usize,
    /// The servers that count and have not acknowledged it.
    pub missing: Vec<ServerId>,
    /// How many updates may be in flight at once.
    pub window: usize,
}

impl From<Waiting> for Wait {
    fn from(waiting: Waiting) -> Self {
        if waiting.acks < waiting.acks_needed {
            Self::acks(waiting.acks, waiting.acks_needed, waiting.missing)
        } else {
            Self::Rule("acknowledge a write without storing it on its own disk first")
        }
    }
}

/// A server's own view of its role in a group that has a primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rank {
    /// Whether it believes it is the primary.
    pub is_primary: bool,
    /// The highest epoch that it has seen.
    pub epoch: Epoch,
}

/// A server's place in a chain, where updates pass from one server to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Station {
    /// The name of its role.
    pub title: &'static str,
    /// Its successor.
    pub next: Option<ServerId>,
}

/// The state of a running server that observers can see. Servers and clients have no access to it.
pub trait Observed: Protocol {
    /// The files in memory, if it keeps any.
    fn files(&self) -> Option<&FileMap> {
        None
    }

    /// The files that readers see here.
    fn files_shown(&self) -> Option<&FileMap> {
        self.files()
    }

    /// The end of the log in memory, if the protocol has one.
    fn log_end(&self) -> Option<Position> {
        None
    }

    /// The file and version that the update at `index` of the log wrote. An ack of that index is labelled with them.
    fn written_at(&self, _index: u64) -> Option<(FileId, Version)> {
        None
    }

    /// The server's own view of its role, if the group has a primary.
    fn rank(&self) -> Option<Rank> {
        None
    }

    /// Its role, term, votes and timer, if the members elect their own leader.
    fn consensus_state(&self) -> Option<ConsensusState> {
        None
    }

    /// The log in memory, if the members agree on one by majority.
    fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        None
    }

    /// Its place in the chain, if updates pass from one server to the next.
    fn station(&self) -> Option<Station> {
        None
    }

    /// The writes that wait here, if any.
    fn waiting(&self) -> Option<Waiting> {
        None
    }

    /// Why it can't finish a request that it has received, if it knows.
    fn wait(&self, _now: Time, inquiry: Inquiry) -> Option<Wait> {
        if inquiry.is_write { self.waiting().map(Wait::from) } else { None }
    }

    /// Whether it would answer a client's read now, as the primary or as the tail of a chain.
    fn answers_reads(&self, _now: Time) -> bool {
        false
    }

    /// The server to which this primary forwards reads, if any.
    fn reader(&self) -> Option<ServerId> {
        None
    }

    /// Whether a read of this file must wait here for a message from another member.
    fn holds_back(&self, _file: FileId) -> bool {
        false
    }

    /// The member that it asks for the current version before it answers any reader, if it has to.
    fn consults(&self, _file: FileId) -> Option<ServerId> {
        None
    }

    /// Whether it is the leader of its epoch, but has stopped serving clients until it is confirmed again.
    fn has_stepped_down(&self) -> bool {
        false
    }

    /// Whether it has stopped following its leader for good, because it has updates that the leader lacks.
    fn has_diverged(&self) -> bool {
        false
    }

    /// The update of a file that it has just logged, if the protocol merges changes.
    fn crdt_update(&self, _file: FileId) -> Option<std::sync::Arc<dyn super::value::CrdtUpdate>> {
        None
    }

    /// Whether its values include an operation, if the protocol merges changes.
    fn has_applied(&self, _operation: crate::sim::OperationId) -> bool {
        false
    }

    /// Whether it serves acknowledged data to any reader, although it is not the primary.
    fn answers_anyone(&self) -> bool {
        false
    }

    /// The members for which it keeps a file until they answer again.
    fn hints(&self, _file: FileId) -> &[ServerId] {
        &[]
    }

    /// Its latest read lease by its own clock, even if that has expired. `None` if it would serve no reads under one.
    fn lease(&self) -> Option<Range<Time>> {
        None
    }

    /// How many updates it may have in flight at once, if it takes the writes and has such a limit.
    fn window(&self) -> Option<usize> {
        None
    }

    /// The timestamp of its copy of a version, if timestamps decide between writes.
    fn timestamp(&self, _file: FileId, _version: Version) -> Option<Time> {
        None
    }

    /// What an operation has added to a counter here, if the protocol merges counters.
    fn increment_of(&self, _operation: crate::sim::OperationId) -> Option<i64> {
        None
    }

    /// Its values of a file, oldest first, if version vectors decide which of them to keep.
    fn version_vectors(&self, _file: FileId) -> Vec<VersionedCopy> {
        Vec::new()
    }

    /// The copies of a file that a message carries, each with the index of its shard, or 0 if it is whole.
    fn carried(_message: &Self::Message, _file: FileId) -> Vec<(u8, super::Copy)> {
        Vec::new()
    }

    /// The copies or shards in its memory that it may still write to some disk, apart from [`Observed::files`].
    fn pending(&self, _file: FileId) -> Vec<(u8, super::Copy)> {
        Vec::new()
    }

    /// Protocol-specific label and value pairs for the inspector.
    fn lines(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// The total size of the files here, including unsynced writes and queued requests.
    fn held_bytes(&self) -> u64 {
        self.files().map_or(0, FileMap::size_bytes)
    }

    /// What [`Observed::held_bytes`] would be after a message, or `None` if it has no effect. The member may not exist
    /// yet.
    fn held_bytes_after(_member: Option<&Self>, _message: &Self::Message) -> Option<u64> {
        None
    }
}
