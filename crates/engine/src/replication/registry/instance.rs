//! One member of a group, for any protocol.

use core::ops::Range;

use super::member::Member;
use super::{Input, InstanceEffect, PeerMessage, Policy, Step};
use crate::replication::{
    ConsensusLog, ConsensusState, Copy, Epoch, FileMap, Held, Incarnation, Inquiry, Observed, Position, Protocol, Rank,
    Station, Version, VersionVector, VersionedCopy, Wait, Waiting,
};
use crate::sim::{FileId, ServerId, Time};

macro_rules! instances {
    ($($(#[$on:meta])* $field:ident: $name:ident,)+) => {
        $(
            $(#[$on])*
            use crate::replication::protocols::$field::$name;
        )+

        /// One member of a group: its durable state, and its memory while the server is up.
        #[derive(Debug)]
        #[allow(missing_docs, reason = "each variant is named after its protocol")]
        pub enum Instance {
            $($(#[$on])* $name(Box<Member<$name>>)),+
        }

        // A derived one is inline, so each crate that clones a world would compile it for every protocol again.
        impl Clone for Instance {
            fn clone(&self) -> Self {
                match self {
                    $($(#[$on])* Self::$name(member) => Self::$name(member.clone())),+
                }
            }
        }

        impl PeerMessage {
            /// The copies or shards of a file that it carries.
            pub(crate) fn carried(&self, file: FileId) -> Vec<(u8, Copy)> {
                match self {
                    $($(#[$on])* Self::$name(own) => $name::carried(own, file)),+
                }
            }

            /// The bytes that a member would hold after this message, or `None` if it has no effect.
            fn held_bytes_after(&self, instance: Option<&Instance>) -> Option<u64> {
                match self {
                    $($(#[$on])* Self::$name(own) => {
                        let member = instance.and_then(|instance| match instance {
                            Instance::$name(member) => member.state(),
                            #[allow(unreachable_patterns, reason = "there could be one protocol only")]
                            _ => None,
                        });
                        $name::held_bytes_after(member, own)
                    }),+
                }
            }
        }

        /// Evaluates an expression on the member of any protocol.
        macro_rules! with_member {
            ($instance:expr, $member:ident => $result:expr) => {
                match $instance {
                    $($(#[$on])* Instance::$name($member) => $result),+
                }
            };
        }
    };
}

with_protocols!(instances);

impl Instance {
    #[inline]
    pub(super) fn step_any(&mut self, step: Step<'_>) {
        with_member!(self, member => member.step(step));
    }

    /// A hash of the set of updates of a file that the disk has applied, if the protocol keeps one.
    pub(crate) fn applied_updates(&self, file: FileId) -> Option<u64> {
        with_member!(self, member => member.applied_updates(file))
    }

    pub(crate) fn counted_twice(&self, file: FileId) -> Option<crate::sim::OperationId> {
        with_member!(self, member => member.counted_twice(file))
    }

    pub(crate) fn crdt_update(
        &self,
        file: FileId,
    ) -> Option<std::sync::Arc<dyn crate::replication::value::CrdtUpdate>> {
        with_member!(self, member => Observed::crdt_update(member.state()?, file))
    }

    pub(crate) fn has_applied(&self, operation: crate::sim::OperationId) -> bool {
        with_member!(self, member => member.state().is_some_and(|state| Observed::has_applied(state, operation)))
    }

    pub(crate) fn has_diverged(&self) -> bool {
        with_member!(self, member => member.state().is_some_and(Observed::has_diverged))
    }

    pub(crate) fn has_replaced(&self, file: FileId, write: crate::replication::Revision) -> bool {
        with_member!(self, member => member.has_replaced(file, write))
    }

    /// Whether the protocol runs.
    #[must_use]
    pub fn is_started(&self) -> bool {
        with_member!(self, member => member.state().is_some())
    }

    /// Starts the protocol on this server from its disk. `members` is used only if the group is unmanaged.
    pub fn start(
        &mut self,
        server: ServerId,
        incarnation: Incarnation,
        policy: &Policy,
        members: &[ServerId],
        effects: &mut Vec<InstanceEffect>,
    ) {
        self.step(Step::Start { server, incarnation, policy, members, effects });
    }

    /// Replaces the policy.
    pub fn set_policy(&mut self, policy: &Policy) {
        with_member!(self, member => member.set_policy(policy));
    }

    /// Lets the running protocol handle one input; `now` is what the server's own clock shows.
    pub fn handle(&mut self, now: Time, input: Input<'_>, effects: &mut Vec<InstanceEffect>) {
        self.step(Step::Handle(now, input, effects));
    }

    /// The oldest record that was not synced is now on disk.
    pub fn sync_one(&mut self) {
        self.step(Step::Sync { is_cached: false });
    }

    /// The oldest record that was not synced counts as on disk, but a power cut can still undo it.
    pub(crate) fn cache_one(&mut self) {
        self.step(Step::Sync { is_cached: true });
    }

    /// The cached records are flushed to the device, or else undone.
    pub(crate) fn empty_cache(&mut self, is_flushed: bool) {
        with_member!(self, member => member.empty_cache(is_flushed));
    }

    /// The records that only the process has go to the page cache, or else are undone.
    pub(crate) fn empty_buffer(&mut self, is_written_out: bool) {
        with_member!(self, member => member.empty_buffer(is_written_out));
    }

    /// What a power cut would leave of a file, if any records are cached.
    pub(crate) fn held_before_cache(&self, file: FileId) -> Option<Held<'_>> {
        with_member!(self, member => member.held_before_cache(file))
    }

    /// Whether something was written that a crash would lose.
    #[must_use]
    pub fn has_unsynced(&self) -> bool {
        with_member!(self, member => member.has_unsynced())
    }

    /// The server stops: memory and unsynced writes are gone.
    pub fn crash(&mut self) {
        with_member!(self, member => member.crash());
    }

    /// Flips one bit of a copy on the disk, and so in everything read from it. Returns whether there was a bit to flip.
    pub fn rot(&mut self, file: FileId, bit: u64) -> bool {
        with_member!(self, member => member.rot(file, bit))
    }

    /// The number of the membership that it follows; 0 if it follows none.
    #[must_use]
    pub fn membership_number(&self) -> u64 {
        with_member!(self, member => member.state().map_or(0, Protocol::membership_number))
    }

    /// The newest membership that the server knows it belongs to.
    #[must_use]
    pub fn heard_membership(&self) -> u64 {
        with_member!(self, member => member.state().map_or(0, Protocol::heard_membership))
    }

    /// Whether it keeps files in a group whose members the coordinator chooses.
    #[must_use]
    pub fn has_managed_files(&self) -> bool {
        with_member!(self, member => member.has_managed_files())
    }

    /// The copy of a file on the disk.
    #[must_use]
    pub fn copy_on_disk(&self, file: FileId) -> Option<&Copy> {
        with_member!(self, member => member.files_on_disk())?.get(&file)
    }

    /// What the disk has of a file.
    #[must_use]
    pub fn held_on_disk(&self, file: FileId) -> Held<'_> {
        with_member!(self, member => member.held_on_disk(file))
    }

    /// The files in memory while it runs, otherwise those on its disk.
    #[must_use]
    pub fn files(&self) -> Option<&FileMap> {
        with_member!(self, member => member.files())
    }

    /// The copy that readers see here, while it runs.
    #[must_use]
    pub fn copy_shown(&self, file: FileId) -> Option<&Copy> {
        with_member!(self, member => member.files_shown())?.get(&file)
    }

    /// The end of the log on the disk, if the protocol has one.
    #[must_use]
    pub fn log_end_on_disk(&self) -> Option<Position> {
        with_member!(self, member => member.log_end_on_disk())
    }

    /// The end of the log in memory while it runs, otherwise of the log on its disk.
    #[must_use]
    pub fn log_end(&self) -> Option<Position> {
        with_member!(self, member => member.log_end())
    }

    /// The file and version that the update at `index` of the log wrote, while it runs.
    #[must_use]
    pub fn written_at(&self, index: u64) -> Option<(FileId, Version)> {
        with_member!(self, member => member.state().and_then(|state| state.written_at(index)))
    }

    /// The highest epoch that the disk knows of.
    #[must_use]
    pub fn epoch_on_disk(&self) -> Epoch {
        with_member!(self, member => member.epoch_on_disk())
    }

    /// The running server's own view of its role, if the group has a primary.
    #[must_use]
    pub fn rank(&self) -> Option<Rank> {
        with_member!(self, member => member.state().and_then(Observed::rank))
    }

    /// The running server's place in the chain, if updates pass from one server to the next.
    #[must_use]
    pub fn station(&self) -> Option<Station> {
        with_member!(self, member => member.state().and_then(Observed::station))
    }

    pub(crate) fn has_stepped_down(&self) -> bool {
        with_member!(self, member => member.state().is_some_and(Observed::has_stepped_down))
    }

    /// Whether it serves acknowledged data to any reader, although it is not the primary.
    #[must_use]
    pub fn answers_anyone(&self) -> bool {
        with_member!(self, member => member.state().is_some_and(Observed::answers_anyone))
    }

    /// Whether a read of this file must wait here for a message from another member.
    #[must_use]
    pub fn holds_back(&self, file: FileId) -> bool {
        with_member!(self, member => member.state().is_some_and(|state| state.holds_back(file)))
    }

    /// The member that it asks for the current version before it answers any reader, if it has to.
    #[must_use]
    pub fn consults(&self, file: FileId) -> Option<ServerId> {
        with_member!(self, member => member.state().and_then(|state| state.consults(file)))
    }

    /// The members for which it keeps a file until they answer again, while it runs.
    #[must_use]
    pub fn hints(&self, file: FileId) -> &[ServerId] {
        with_member!(self, member => member.state().map_or(&[], |state| state.hints(file)))
    }

    /// Protocol-specific label and value pairs for the inspector, while it runs.
    #[must_use]
    pub fn lines(&self) -> Vec<(&'static str, String)> {
        with_member!(self, member => member.state().map_or_default(Observed::lines))
    }

    /// Its latest read lease by its own clock, while it runs.
    pub(crate) fn lease(&self) -> Option<Range<Time>> {
        with_member!(self, member => member.state().and_then(Observed::lease))
    }

    /// How many updates it may have in flight at once, while it takes the writes.
    pub(crate) fn window(&self) -> Option<usize> {
        with_member!(self, member => member.state().and_then(Observed::window))
    }

    /// The timestamp of its copy of a version, while it runs.
    pub(crate) fn timestamp(&self, file: FileId, version: Version) -> Option<Time> {
        with_member!(self, member => member.state().and_then(|state| state.timestamp(file, version)))
    }

    pub(crate) fn increment_of(&self, operation: crate::sim::OperationId) -> Option<i64> {
        with_member!(self, member => member.state()?.increment_of(operation))
    }

    pub(crate) fn version_vectors(&self, file: FileId) -> Vec<VersionedCopy> {
        with_member!(self, member => member.state().map(|state| state.version_vectors(file))).unwrap_or_default()
    }

    /// The writes that wait here, if any.
    #[must_use]
    pub fn waiting(&self) -> Option<Waiting> {
        with_member!(self, member => member.state().and_then(Observed::waiting))
    }

    /// Why it can't finish a request, while it runs; `now` is what the server's own clock shows.
    pub(crate) fn wait(&self, now: Time, inquiry: Inquiry) -> Option<Wait> {
        with_member!(self, member => member.state().and_then(|state| Observed::wait(state, now, inquiry)))
    }

    /// The copies or shards of a file that it may still write to some disk, while it runs.
    pub(crate) fn pending(&self, file: FileId) -> Vec<(u8, Copy)> {
        with_member!(self, member => member.state().map_or_default(|state| state.pending(file)))
    }

    /// The copy that it would rebuild from the log on its disk.
    pub(crate) fn logged_copy(&self, file: FileId) -> Option<Copy> {
        with_member!(self, member => member.logged_copy(file))
    }

    /// What the writer of a version on the disk had seen.
    pub(crate) fn vector_on_disk(&self, file: FileId, version: Version) -> Option<&VersionVector> {
        with_member!(self, member => member.vector_on_disk(file, version))
    }

    /// Whether it would answer a client's read as the primary; `now` is what the server's own clock shows.
    #[must_use]
    pub fn answers_reads(&self, now: Time) -> bool {
        with_member!(self, member => member.state().is_some_and(|state| state.answers_reads(now)))
    }

    /// The server to which this primary forwards reads, if any.
    #[must_use]
    pub fn reader(&self) -> Option<ServerId> {
        with_member!(self, member => member.state().and_then(Observed::reader))
    }

    /// The bytes of the files on the disk.
    #[must_use]
    pub fn bytes_on_disk(&self) -> u64 {
        with_member!(self, member => member.bytes_on_disk())
    }

    /// The total size of the files, including unsynced writes and queued requests.
    #[must_use]
    pub fn held_bytes(&self) -> u64 {
        with_member!(self, member => member.state().map_or_else(|| member.bytes_on_disk(), Observed::held_bytes))
    }

    /// What [`Self::held_bytes`] would be after a message from another member, or `None` if it has no effect. The
    /// instance may not exist yet.
    #[must_use]
    pub fn held_bytes_after(instance: Option<&Self>, message: &PeerMessage) -> Option<u64> {
        message.held_bytes_after(instance)
    }

    /// Its role, term, votes and timer while it runs, if the members elect their own leader.
    #[must_use]
    pub fn consensus_state(&self) -> Option<ConsensusState> {
        with_member!(self, member => member.state().and_then(Observed::consensus_state))
    }

    /// The consensus log in memory while it runs, otherwise the one on its disk.
    #[must_use]
    pub fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        with_member!(self, member => member.consensus_log())
    }

    /// The vote that the disk remembers.
    #[must_use]
    pub fn vote_on_disk(&self) -> Option<ServerId> {
        with_member!(self, member => member.vote_on_disk())
    }
}
