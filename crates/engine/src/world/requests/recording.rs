//! Fills the record of [values](super::values) as operations begin and end.

use super::Requests;
use super::values::NEVER;
use crate::replication::{
    Answer, Change, ClientMessage, Copy, DataType, Edit, Property, Revision, Update, Version, WriteOrder, edit,
};
use crate::sim::{FileId, OperationId, ServerId};
use crate::world::cluster::ClusterState;

/// How many earlier changes are checked one by one, where a retry means that the last one proves nothing about them.
const IN_DOUBT_LIMIT: usize = 64;

impl Requests {
    pub fn records_values(&self, file: FileId) -> bool {
        self.history.unaccounted(file).is_some()
    }

    pub fn record_request(&mut self, cluster: &ClusterState, operation: OperationId, file: FileId, change: &Change) {
        let data_type = cluster.data_type(file);
        if !self.records_values(file) {
            if data_type.is_none() && !matches!(change, Change::Edit(_)) {
                return;
            }
            self.begin_recording(cluster, file);
        }
        let recorded = self.values.entry(operation);
        recorded.ended_before = Some(NEVER);
        match change {
            Change::Put(content) if data_type == Some(DataType::Counter) && edit::number(content.bytes()).is_none() => {
                recorded.edit = Some(Edit::Increment(1));
            }
            Change::Put(content) => recorded.content = Some(content.clone()),
            Change::Edit(edit) => recorded.edit = Some(edit.clone()),
            Change::Delete => {}
        }
    }

    /// An edit may start from any earlier write that is still around.
    fn begin_recording(&mut self, cluster: &ClusterState, file: FileId) {
        for (id, earlier) in self.operations.iter().filter(|(_, earlier)| earlier.file == file) {
            self.values.keep(id, earlier.content.as_ref());
            if earlier.ended.is_none() {
                self.values.entry(id).ended_before = Some(NEVER);
            }
        }
        if let Some(group) = cluster.catalogue.group(file).filter(|group| !cluster.description(*group).splits_files()) {
            for copy in cluster.servers.instances_of(group).flat_map(|(_, one)| one.held_on_disk(file).all()) {
                self.values.keep(copy.write.operation, copy.content.as_ref());
            }
        }
        self.history.set_unaccounted(file, self.history.frontier(file).to_vec());
    }

    /// A server has logged an update, which may be the result of an edit.
    pub(super) fn record_update(&mut self, cluster: &ClusterState, update: &Update) {
        let operation = update.write.operation;
        if !self.values.is_edit(operation) || cluster.data_type(update.file).is_some() {
            return;
        }
        let read = self.values.entry(operation).read;
        let content = update.copy().content;
        if read.is_none() {
            self.operations.set_content(operation, content.clone());
        }
        // A retry that reaches another site may replace the first result, and drop what only that one included.
        if let Some(included) = self.values.acknowledged_base(operation)
            && read.is_none()
            && cluster.can_lose_updates(update.file)
        {
            let changes = self.history.unaccounted(update.file).into_iter().flatten().copied().chain([included]);
            self.history.set_unaccounted(update.file, changes.collect());
        }
        let base = read.unwrap_or(update.replaces.as_slice().first().copied());
        self.values.on_edited(update.revision(), base, content);
    }

    /// A request may wait in the network or at a paused server until long after its retry was acknowledged.
    pub(super) fn record_repetition(&mut self, cluster: &ClusterState, update: &Update) {
        let operation = update.write.operation;
        let file = update.file;
        if let Some((latest, _)) = self.history.latest(file).filter(|(latest, _)| operation <= *latest)
            && let Some(next) = self.operations.get(operation).map_or(Some(latest), |one| one.trail.acknowledged_before)
            && !self.values.is_edit(operation)
            && cluster.data_type(file).is_none()
            && cluster.write_order(file) != WriteOrder::Unknown
        {
            self.history.on_repeated(file, update.revision(), next);
        }
    }

    /// A client has an ack for a change.
    pub(super) fn record_ack(
        &mut self,
        cluster: &ClusterState,
        operation: OperationId,
        file: FileId,
        version: Version,
    ) {
        let next = self.operations.peek_id();
        if let Some(found) = self.operations.get_mut(operation) {
            found.trail.acknowledged_before = Some(next);
        }
        let revision = self.history.on_ended(file, (operation, version), next);
        let known_losses = self.history.losses(file).len();
        if let Some(revision) = revision
            && self.operations.get(operation).is_none_or(|found| !found.trail.is_resent)
        {
            self.history.on_only_attempt(file, revision);
        }
        self.history.on_acknowledged(file, operation, version, cluster.write_order(file));
        let Some(mut changes) = self.history.unaccounted(file).map(<[Revision]>::to_vec) else { return };
        self.values.entry(operation).ended_before = Some(next);
        if !cluster.can_lose_updates(file) {
            return;
        }
        changes.extend(revision);
        let frontier = self.history.frontier(file).to_vec();
        // The edit with the later timestamp may have started from another attempt of the one that it outranks.
        self.history.on_kept(file, known_losses, |lost| {
            let has_it = |last: &Revision| {
                self.values.is_edit(last.write.operation)
                    && self.values.accounts_for(*last, (lost.operation, lost.version))
            };
            lost.outranked_by.is_some() && self.values.is_edit(lost.operation) && frontier.iter().any(has_it)
        });
        // A deletion beside a concurrent value is not in the frontier, but it accounts for what it has deleted.
        let mut current = frontier.clone();
        if !self.values.is_edit(operation) {
            current.extend(revision);
        }
        let mut in_siblings = Vec::new();
        for lost in self.overwritten(cluster, file, &changes, &current) {
            if self.sibling_holders(cluster, file, lost).is_empty() {
                self.history.on_lost_update(file, lost);
            } else {
                in_siblings.push(lost.operation);
            }
        }
        let in_doubt: Vec<Revision> = changes
            .iter()
            .rev()
            .take(IN_DOUBT_LIMIT)
            .copied()
            .filter(|change| self.is_in_retried_edit(cluster, file, *change))
            .collect();
        changes.retain(|change| {
            frontier.contains(change) || in_doubt.contains(change) || in_siblings.contains(&change.write.operation)
        });
        self.history.set_unaccounted(file, changes);
    }

    /// The acknowledged changes that a read which begins now must account for, if the file's values are recorded.
    pub(super) fn floors(&self, cluster: &ClusterState, file: FileId) -> Vec<(OperationId, Version)> {
        if !self.records_values(file) {
            return Vec::new();
        }
        let unaccounted =
            if cluster.can_lose_updates(file) { self.history.unaccounted(file).unwrap_or_default() } else { &[] };
        let writes = self.history.frontier(file).iter().chain(unaccounted).chain(self.history.before_retry(file));
        let current = writes.map(|write| (write.write.operation, write.version));
        // A retry may have brought the last lost write back, but not the ones before it.
        let losses = self.history.losses(file).iter().rev().take(IN_DOUBT_LIMIT);
        current.chain(losses.map(|lost| (lost.operation, lost.version))).collect()
    }

    /// A merged value doesn't show which updates it includes, so that is noted when a site answers.
    pub(super) fn record_answer(
        &mut self,
        cluster: &ClusterState,
        server: ServerId,
        message: &ClientMessage,
    ) -> Option<()> {
        let ClientMessage::Answer { operation, answer: Answer::Siblings(_), .. } = message else { return None };
        let read = self.operations.get(*operation).filter(|read| read.ended.is_none())?;
        cluster.data_type(read.file)?;
        let site = cluster.servers.instance(server, cluster.catalogue.group(read.file)?)?;
        let missed = read.floors.iter().find(|(write, _)| !site.has_applied(*write)).map(|(_, version)| *version);
        self.operations.get_mut(*operation)?.missed = missed;
        Some(())
    }

    /// Whether clients can tell that a value is older than an acknowledged write.
    fn precedes(&self, file: FileId, value: Revision, write: (OperationId, Version)) -> bool {
        let next = self.operations.get(value.write.operation).and_then(|found| found.trail.acknowledged_before);
        next.is_some_and(|next| next <= write.0) || self.history.precedes(file, value, write)
    }

    pub(super) fn record_read(
        &mut self,
        cluster: &ClusterState,
        operation: OperationId,
        file: FileId,
        found: Option<&Copy>,
    ) -> Option<()> {
        let found = found?;
        if self.records_values(file) {
            self.values.entry(operation).content.clone_from(&found.content);
            self.values.keep(found.write.operation, found.content.as_ref());
        }
        if cluster.data_type(file).is_some() {
            return None;
        }
        let read = self.operations.get(operation)?;
        let copies = || read.siblings.iter().chain([found]);
        let is_opaque = cluster.description(cluster.catalogue.group(file)?).has(Property::Opaque);
        let lacks = |change: &&(OperationId, Version)| {
            !is_opaque && !copies().any(|copy| self.values.copy_accounts_for(copy, **change))
        };
        let is_behind = |latest: &(OperationId, Version)| {
            copies()
                .map(Copy::revision)
                .all(|value| self.precedes(file, value, *latest) && !self.values.is_edit(value.write.operation))
        };
        let missed = read.floors.iter().find(lacks).copied().or(read.latest.filter(is_behind));
        self.operations.get_mut(operation)?.missed = missed.map(|(_, version)| version);
        Some(())
    }
}
