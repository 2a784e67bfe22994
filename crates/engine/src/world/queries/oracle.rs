//! The world's implementation of [`Oracle`].

use crate::check::{ByteCounts, Oracle};
use crate::client::Outcome;
use crate::replication::{
    ConsensusLog, ConsensusState, Contract, ControlPolicy, Copy, Description, Epoch, GroupSpec, GroupStatus, Held,
    Instance, Membership, OperationOptions, Revision, Version,
};
use crate::sim::{Content, FileId, GroupId, OperationId, ServerId};
use crate::world::engine::World;

impl Oracle for World {
    fn policy(&self) -> &ControlPolicy {
        self.cluster.policy()
    }

    fn contract(&self, group: GroupId) -> Contract {
        self.cluster.contract(group)
    }

    fn contract_while_synced(&self, group: GroupId) -> Contract {
        let protocol = self.cluster.catalogue.protocol(group);
        protocol.map_or(Contract::NONE, |protocol| protocol.contract_while_synced(&self.cluster.settings.policy))
    }

    fn description(&self, group: GroupId) -> Description {
        World::description(self, group)
    }

    fn groups(&self) -> Vec<GroupId> {
        self.cluster.groups()
    }

    fn group_spec(&self, group: GroupId) -> Option<&GroupSpec> {
        self.cluster.catalogue.spec(group)
    }

    fn group_of(&self, file: FileId) -> Option<GroupId> {
        self.cluster.catalogue.group(file)
    }

    fn file_name(&self, file: FileId) -> &str {
        self.cluster.catalogue.name(file)
    }

    fn membership(&self, group: GroupId) -> Option<&Membership> {
        self.cluster.membership(group)
    }

    fn group_status(&self, group: GroupId) -> Option<GroupStatus> {
        self.cluster.group_status(group)
    }

    fn consensus_state(&self, server: ServerId, group: GroupId) -> Option<ConsensusState> {
        self.cluster.consensus_state(server, group)
    }

    fn consensus_log(&self, server: ServerId, group: GroupId) -> Option<&dyn ConsensusLog> {
        self.cluster.consensus_log(server, group)
    }

    fn is_split(&self, group: GroupId) -> bool {
        self.cluster.has_older_cluster(group)
    }

    fn fixed_members(&self, group: GroupId) -> Vec<ServerId> {
        self.cluster.fixed_members(group)
    }

    fn is_working_primary(&self, server: ServerId, group: GroupId) -> bool {
        self.cluster.is_working_primary(server, group)
    }

    fn resent_reads(&self) -> u64 {
        self.resent_reads
    }

    fn resent_calls(&self, service: FileId) -> u64 {
        self.resent_calls.get(&service).copied().unwrap_or(0)
    }

    fn has_stale_answer(&self, call: OperationId) -> bool {
        self.viewer().call(call).is_some_and(|call| call.is_stale)
    }

    fn is_unused(&self, group: GroupId) -> bool {
        self.cluster.is_unused(group)
    }

    fn is_up(&self, server: ServerId) -> bool {
        self.cluster.servers.is_up(server)
    }

    fn copy_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.cluster.copy_on_disk(server, group, file)
    }

    fn held_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Held<'_> {
        self.cluster.held_on_disk(server, group, file)
    }

    fn have_together(
        &self,
        servers: impl Iterator<Item = ServerId>,
        group: GroupId,
        file: FileId,
        revision: Revision,
    ) -> bool {
        self.assessor().have_together(servers, group, file, revision)
    }

    fn copy_in_memory(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.cluster.copy_in_memory(server, group, file)
    }

    fn has_known_disk(&self, server: ServerId, group: GroupId) -> bool {
        self.cluster.has_known_disk(server, group)
    }

    fn copy_shown(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.cluster.copy_shown(server, group, file)
    }

    fn copies_in_memory(&self, server: ServerId, group: GroupId) -> Vec<(FileId, &Copy)> {
        let instance = self.cluster.servers.instance(server, group).filter(|instance| instance.is_started());
        let files = instance.and_then(Instance::files).into_iter().flat_map(crate::replication::FileMap::iter);
        files.map(|(file, copy)| (*file, copy)).collect()
    }

    fn answers_reads_in(&self, server: ServerId, group: GroupId) -> Option<Epoch> {
        self.assessor().answers_reads_in(server, group)
    }

    fn writes_corrupt_data(&self, operation: OperationId) -> bool {
        let content = self.requests.operations().get(operation).and_then(|found| found.content.as_ref());
        content.is_some_and(crate::sim::Content::is_corrupt)
    }

    fn was_refused(&self, operation: OperationId) -> bool {
        let found = self.requests.operations().get(operation);
        found.is_some_and(|found| matches!(found.ended, Some((_, Outcome::Refused(_)))))
    }

    fn frontier(&self, file: FileId) -> &[Revision] {
        self.requests.history().frontier(file)
    }

    fn overwritten_by_loss(&self, file: FileId) -> usize {
        self.requests.history().overwritten_by_loss(file).len()
    }

    fn may_be_overwritten(&self, file: FileId, write: Revision) -> bool {
        self.requests.history().overwritten_by_loss(file).contains(&write.version)
    }

    fn descends_from(&self, file: FileId, revision: Revision, ancestor: Revision) -> bool {
        self.requests.history().descends_from(file, revision, ancestor)
    }

    fn asks_primary(&self, operation: OperationId) -> bool {
        self.requests.operations().get(operation).is_some_and(|found| found.asks_primary)
    }

    fn options(&self, operation: OperationId) -> OperationOptions {
        self.requests.operations().get(operation).map_or_default(|found| found.options)
    }

    fn last_on_disk(&self, server: ServerId, group: GroupId) -> u64 {
        self.cluster.servers.instance(server, group).and_then(Instance::log_end_on_disk).map_or(0, |end| end.index)
    }

    fn first_files(&self, count: usize) -> Vec<FileId> {
        self.requests.history().files().take(count).collect()
    }

    fn fresh_copies(&self, file: FileId) -> usize {
        World::fresh_copies(self, file)
    }

    fn coordinated_bytes(&self, operation: OperationId) -> Option<u64> {
        let found = self.requests.operations().get(operation)?;
        self.cluster
            .catalogue
            .has_quorums(self.cluster.catalogue.group(found.file)?)
            .then(|| found.content.as_ref().map_or(0, Content::size_bytes))
    }

    fn bytes(&self) -> ByteCounts {
        ByteCounts {
            sent: self.cluster.network.sent_bytes(),
            written: self.cluster.servers.written_bytes(),
            stored: self.cluster.servers.used_bytes(),
        }
    }

    fn may_be_absent(&self, file: FileId) -> bool {
        self.requests.history().last_acknowledged(file).is_some_and(|last| last.deletes)
            || self
                .requests
                .history()
                .frontier(file)
                .iter()
                .all(|write| self.requests.history().has_forgotten_deletion(file, *write))
    }

    fn missed_by(&self, read: OperationId) -> Option<Version> {
        self.requests.operations().get(read)?.missed
    }

    fn version_found(&self, operation: OperationId) -> Option<Version> {
        match &self.requests.operations().get(operation)?.ended {
            Some((_, Outcome::Found(copy))) => Some(copy.as_ref().map_or(Version(0), |copy| copy.version)),
            _ => None,
        }
    }
}
