//! The views of a world, and the sentences about it.

use core::ops::Range;
use std::collections::BTreeMap;

use crate::event::Event;
use crate::replication::VersionedCopy;
use crate::sim::{ClientId, FileId, GroupId, MessageId, OperationId, ServerId, Time};
use crate::world::engine::World;
use crate::world::view::consensus::ConsensusView;
use crate::world::view::file::{FileDescription, SpreadView};
use crate::world::view::server_state::WindowView;
use crate::world::view::types::{MessageView, View, WaitingView};

impl World {
    /// A view of the first group that elects its own leader, if there is one.
    #[must_use]
    pub fn consensus_view(&self) -> Option<ConsensusView> {
        self.viewer().consensus_view()
    }

    /// A view of this group, if it elects its own leader.
    #[must_use]
    pub fn consensus_view_of(&self, group: GroupId) -> Option<ConsensusView> {
        self.viewer().consensus_view_of(group)
    }

    /// Describes a file; none if there is no such file.
    #[must_use]
    pub fn describe(&self, file: FileId) -> Option<FileDescription> {
        self.viewer().describe(file)
    }

    /// How a file is spread over the servers; none if its protocol has a leader.
    #[must_use]
    pub fn spread(&self, file: FileId) -> Option<SpreadView> {
        self.viewer().spread(file)
    }

    /// The groups for which a client knows a server to ask, each with its presumed primary. A client always knows the
    /// unmanaged groups.
    #[must_use]
    pub fn groups_known_to(&self, client: ClientId) -> BTreeMap<GroupId, Option<ServerId>> {
        self.viewer().groups_known_to(client)
    }

    /// The sentence of an event of this world.
    #[must_use]
    pub fn sentence(&self, event: &Event) -> String {
        self.viewer().sentence(event)
    }

    /// A text about this world, with the protocol's own words for a primary, a replica and an epoch. File names are kept.
    #[must_use]
    pub fn reword(&self, text: String) -> String {
        self.viewer().reword(text)
    }

    /// A server's latest read lease by its own clock, even if that has expired. `None` if it would serve no reads
    /// under one.
    #[must_use]
    pub fn lease(&self, server: ServerId) -> Option<Range<Time>> {
        self.viewer().lease(server)
    }

    /// The window of a server that takes writes. If it leads several groups, this is the fullest one.
    #[must_use]
    pub fn window(&self, server: ServerId) -> Option<WindowView> {
        self.viewer().window(server)
    }

    /// What a server waits for in the group of this file.
    #[doc(hidden)]
    #[must_use]
    pub fn waiting(&self, server: ServerId, file: FileId) -> Option<WaitingView> {
        self.viewer().waiting(server, file)
    }

    /// A snapshot of the world.
    #[must_use]
    pub fn view(&self) -> View {
        self.viewer().view()
    }

    /// The messages in flight, in the order in which they were sent. This part of the view changes all the time.
    #[must_use]
    pub fn messages(&self) -> Vec<MessageView> {
        self.viewer().messages()
    }

    /// The protocol's details about a server, as labels and values. Empty if the server stores files of several groups.
    #[must_use]
    pub fn server_lines(&self, server: ServerId) -> Vec<(&'static str, String)> {
        self.viewer().server_lines(server)
    }

    /// Whether a server's copy of a file, in memory or on disk, is the intact result of this write. A shard is not.
    #[doc(hidden)]
    #[must_use]
    pub fn holds_write(&self, server: ServerId, file: FileId, write: OperationId) -> bool {
        self.viewer().holds_write(server, file, write)
    }

    /// Whether a message in flight carries several updates, of any files.
    #[doc(hidden)]
    #[must_use]
    pub fn is_batch(&self, message: MessageId) -> bool {
        self.viewer().is_batch(message)
    }

    /// The operation that a message asks for, or the writes that it carries to another server.
    #[doc(hidden)]
    #[must_use]
    pub fn operations_in(&self, message: MessageId) -> Vec<OperationId> {
        self.viewer().operations_in(message)
    }

    /// A running server's values of a file, if version vectors decide which of them to keep.
    #[doc(hidden)]
    #[must_use]
    pub fn version_vectors(&self, server: ServerId, file: FileId) -> Vec<VersionedCopy> {
        self.viewer().version_vectors(server, file)
    }
}
