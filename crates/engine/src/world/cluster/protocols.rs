//! What the protocol of a group or a file is like.

use super::ClusterState;
use crate::client::{ReadTarget, Target};
use crate::event::MAIN_GROUP;
use crate::replication::{
    Contract, ControlPolicy, DataType, Description, GroupPlacement, Layout, Promises, Property, ProtocolKind,
    ReadsForward, WriteOrder,
};
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::Placement;

impl ClusterState {
    pub fn policy(&self) -> &ControlPolicy {
        &self.settings.policy.control
    }

    pub fn groups(&self) -> Vec<GroupId> {
        self.catalogue.groups().map(|(group, _)| group).collect()
    }

    pub fn file_name(&self, file: FileId) -> &str {
        self.catalogue.name(file)
    }

    pub fn description(&self, group: GroupId) -> Description {
        let Some(spec) = self.catalogue.spec(group) else { return Description::new(Layout::Fan) };
        let description = spec.protocol.description(&self.settings.policy);
        match spec.placement {
            GroupPlacement::Ring { factor, .. } => description.on_servers(factor),
            GroupPlacement::Everyone | GroupPlacement::Fixed(_) | GroupPlacement::Adjustable(_) => description,
        }
    }

    pub fn contract(&self, group: GroupId) -> Contract {
        let protocol = self.catalogue.protocol(group);
        protocol.map_or(Contract::NONE, |protocol| protocol.contract(&self.settings.policy))
    }

    pub fn promises(&self, group: GroupId) -> Promises {
        self.contract(group).promises
    }

    pub fn is_appointed(&self, group: GroupId) -> bool {
        self.description(group).has_appointed_leader()
    }

    pub fn elects_leader(&self, group: GroupId) -> bool {
        self.catalogue.protocol(group).is_some_and(ProtocolKind::elects_leader)
    }

    pub fn reads_at_tail(&self, group: GroupId) -> bool {
        self.contract(group).promises.reads == ReadsForward::FromTail
    }

    pub fn fewest_members(&self, group: GroupId) -> usize {
        self.catalogue.spec(group).map_or(1, |spec| spec.fewest_members(&self.settings.policy))
    }

    pub fn fixed_servers(&self, group: GroupId) -> Option<&[ServerId]> {
        match &self.catalogue.spec(group)?.placement {
            GroupPlacement::Fixed(servers) => Some(servers),
            GroupPlacement::Everyone | GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_) => None,
        }
    }

    pub fn is_bypassed(&self, group: GroupId) -> bool {
        self.catalogue.has_adjustable_files() && !self.catalogue.is_used(group)
    }

    pub fn protocol_of(&self, file: FileId) -> Option<ProtocolKind> {
        self.catalogue.protocol(self.catalogue.group(file)?)
    }

    pub fn data_type(&self, file: FileId) -> Option<DataType> {
        self.description(self.catalogue.group(file)?).data_type()
    }

    /// How the acknowledged writes of a file are ordered.
    pub fn write_order(&self, file: FileId) -> WriteOrder {
        self.protocol_of(file).map_or(WriteOrder::OneLine, |protocol| protocol.write_order_under(&self.settings.policy))
    }

    pub fn resolves_writes(&self, file: FileId) -> bool {
        self.catalogue.group(file).is_some_and(|group| self.description(group).has(Property::ResolvesWrites))
    }

    /// Whether a write replaces only the updates that the server which accepts it already has.
    pub fn keeps_unseen_updates(&self, file: FileId) -> bool {
        self.resolves_writes(file) && self.write_order(file) == WriteOrder::Concurrent
    }

    /// Whether servers apply an edit to one sibling, so that it replaces no value that it doesn't include.
    pub fn edits_siblings(&self, file: FileId) -> bool {
        self.write_order(file) == WriteOrder::Concurrent
            && self.data_type(file).is_none()
            && self.catalogue.group(file).is_some_and(|group| self.description(group).has(Property::ResolvesWrites))
    }

    /// An edit is safe in a log, and where changes are merged. Nothing is known about a user's own protocol.
    pub fn can_lose_updates(&self, file: FileId) -> bool {
        self.catalogue.group(file).is_some_and(|group| {
            !self.catalogue.has_single_log(group)
                && self.data_type(file).is_none()
                && !self.description(group).has(Property::Opaque)
        })
    }

    pub fn is_in_log(&self, file: FileId) -> bool {
        self.catalogue.group(file).is_some_and(|group| self.catalogue.has_single_log(group))
    }

    /// Where a client sends a request for a file.
    pub fn target(&self, file: FileId, read_target: ReadTarget) -> Target {
        match self.catalogue.entry(file) {
            Some(entry) => match entry.placement {
                Some(Placement::OneServer(server)) => Target::Server(server),
                _ => self.member(entry.group, read_target),
            },
            None => self.member(MAIN_GROUP, read_target),
        }
    }

    /// Where a client sends a request for a group. In some protocols, any member can take a request meant for the
    /// primary.
    pub fn member(&self, group: GroupId, read_target: ReadTarget) -> Target {
        let Some(protocol) = self.catalogue.protocol(group) else { return Target::Group(group, read_target) };
        let description = protocol.description(&self.settings.policy);
        let read_target = match read_target {
            // Coordinating a split file takes work, which clients spread over all members.
            ReadTarget::Primary if description.compares_copies() || description.has(Property::AnswersLocally) => {
                ReadTarget::Nearest
            }
            ReadTarget::Primary if protocol.all_answer() => ReadTarget::Any,
            _ => read_target,
        };
        Target::Group(group, read_target)
    }

    pub fn is_unused(&self, group: GroupId) -> bool {
        self.catalogue.len() > 0 && !self.catalogue.is_used(group)
    }
}
