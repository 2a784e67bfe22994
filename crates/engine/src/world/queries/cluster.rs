//! Questions about servers, groups, links and events.

use core::ops::Range;
use std::collections::BTreeMap;

use crate::client::Client;
use crate::event::{Event, MAIN_GROUP};
use crate::replication::{Description, Instance};
use crate::sim::{ClientId, DiskCondition, FileId, GroupId, MessageId, NodeId, OperationId, ServerId, Time};
use crate::world::engine::World;
use crate::world::requests::CLIENT;
use crate::world::view::consensus::ConsensusView;
use crate::world::view::server_state::WindowView;
use crate::world::view::types::{MessageView, View, WaitingView};

impl World {
    /// The name of a file.
    #[must_use]
    pub fn file_name(&self, file: FileId) -> &str {
        self.cluster.file_name(file)
    }

    /// How the protocol of a group describes itself, with the group's own number of copies.
    #[must_use]
    pub fn description(&self, group: GroupId) -> Description {
        self.cluster.description(group)
    }

    /// Whether the coordinator chooses the leader of a group.
    #[must_use]
    pub fn is_appointed(&self, group: GroupId) -> bool {
        self.cluster.is_appointed(group)
    }

    /// Whether the members of a group elect their own leader.
    #[must_use]
    pub fn elects_leader(&self, group: GroupId) -> bool {
        self.cluster.elects_leader(group)
    }

    /// With fewer members than this, a group would acknowledge no write.
    #[must_use]
    pub fn fewest_members(&self, group: GroupId) -> usize {
        self.cluster.fewest_members(group)
    }

    /// The servers of a group with a fixed placement.
    #[must_use]
    pub fn fixed_servers(&self, group: GroupId) -> Option<&[ServerId]> {
        self.cluster.fixed_servers(group)
    }

    /// Whether a group has no files, in a cluster with adjustable files. Its roles and events then concern nobody.
    #[must_use]
    pub fn is_bypassed(&self, group: GroupId) -> bool {
        self.cluster.is_bypassed(group)
    }

    /// Whether the link between two nodes is cut in at least one direction.
    #[must_use]
    pub fn is_cut(&self, first: NodeId, second: NodeId) -> bool {
        self.cluster.is_cut(first, second)
    }

    /// Whether a client can reach a running coordinator node.
    #[must_use]
    pub fn reaches_coordinator(&self, client: ClientId) -> bool {
        self.cluster.reaches_coordinator(client)
    }

    /// Whether a majority of the coordinator's nodes is running, which it needs for any decision.
    #[must_use]
    pub fn has_coordinator_majority(&self) -> bool {
        self.cluster.has_coordinator_majority()
    }

    /// The server to which clients send their reads, if it is not the group's primary.
    #[must_use]
    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        self.cluster.reader(group)
    }

    /// The servers that may answer a group's requests, up or down: the primary, or all in-sync servers if any member
    /// will do. For an unmanaged group without a leader, its members.
    #[must_use]
    pub fn answering(&self, group: GroupId, any_member: bool) -> Vec<ServerId> {
        self.cluster.answering(group, any_member)
    }

    /// Whether the group is electing a primary or a leader.
    #[must_use]
    pub fn is_electing(&self, group: GroupId) -> bool {
        self.cluster.is_electing(group)
    }

    /// Whether the group's failover is waiting for an operator, as far as the coordinator knows.
    #[must_use]
    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.cluster.waits_for_operator(group)
    }

    /// Whether the coordinator could promote a server, but waits for a replica that may have more acknowledged writes.
    #[must_use]
    pub fn is_failover_deferred(&self) -> bool {
        self.cluster.is_failover_deferred()
    }

    /// Whether a server is being brought up to date in some group, as far as the coordinator knows.
    #[must_use]
    pub fn is_repairing(&self) -> bool {
        self.cluster.is_repairing()
    }

    /// Whether a server would answer a client's read of the group of all servers as its primary.
    #[must_use]
    pub fn answers_reads(&self, server: ServerId) -> bool {
        let Some(found) = self.cluster.servers.get(server).filter(|found| found.is_up()) else { return false };
        let now = found.clock.reading(self.now);
        found.instance(MAIN_GROUP).is_some_and(|instance| instance.answers_reads(now))
    }

    /// Whether a server is in the cluster, and is not being removed.
    #[must_use]
    pub fn is_staying(&self, server: ServerId) -> bool {
        self.planner().is_staying(server)
    }

    /// Whether a server has been killed, and not restarted since.
    #[must_use]
    pub fn is_killed(&self, server: ServerId) -> bool {
        self.cluster.is_killed(server)
    }

    /// The faults of a server's disk; none if there is no such server.
    #[must_use]
    pub fn disk_condition(&self, server: ServerId) -> Option<DiskCondition> {
        Some(self.cluster.servers.get(server)?.disk_condition())
    }

    /// The number of protocol instances. Each server runs one for each of its groups.
    #[must_use]
    pub fn instance_count(&self) -> usize {
        self.cluster.servers.iter().map(|(_, server)| server.instances().count()).sum()
    }

    /// All servers that are a part of the cluster, up or down, in the order of their ids.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.cluster.servers.ids()
    }

    /// All clients, in the order of their ids.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + '_ {
        self.cluster.clients.iter().map(Client::id)
    }

    /// The client that sends the requests of commands.
    #[must_use]
    pub fn client(&self) -> NodeId {
        NodeId::Client(CLIENT)
    }

    /// How many link directions to or from a node are cut.
    #[must_use]
    pub fn cuts_of(&self, node: NodeId) -> usize {
        self.cluster.network.cuts().filter(|(from, to)| *from == node || *to == node).count()
    }

    /// The members of a group without a coordinator, in the order in which its protocol knows them.
    #[must_use]
    pub fn placed_members(&self, group: GroupId) -> &[ServerId] {
        self.cluster.catalogue.members(group)
    }

    /// What a server's own clock shows.
    #[must_use]
    pub fn clock(&self, server: ServerId) -> Option<Time> {
        Some(self.cluster.servers.get(server)?.clock.reading(self.now))
    }

    /// The protocol's details about a server in one group. Empty if it is not a member.
    #[must_use]
    pub fn server_lines_of(&self, server: ServerId, group: GroupId) -> Vec<(&'static str, String)> {
        self.cluster.servers.instance(server, group).map_or_default(Instance::lines)
    }

    /// Whether it has services and has never had a file.
    #[must_use]
    pub fn serves_only(&self) -> bool {
        !self.cluster.settings.services.is_empty()
            && self.cluster.catalogue.services().count() == self.cluster.catalogue.len()
    }

    /// The bytes that were sent to restore copies and shards.
    #[must_use]
    pub fn repair_bytes(&self) -> u64 {
        self.repair_bytes
    }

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

    /// Whether a message in flight carries several updates, of any files.
    #[must_use]
    pub fn is_batch(&self, message: MessageId) -> bool {
        self.viewer().is_batch(message)
    }

    /// The operation that a message asks for, or the writes that it carries to another server.
    #[must_use]
    pub fn operations_in(&self, message: MessageId) -> Vec<OperationId> {
        self.viewer().operations_in(message)
    }
}
