//! What each client has last read or written of a file: its causal context, and the values that it would merge.

use std::collections::BTreeSet;

use litemap::LiteMap;

use crate::replication::{Copy, Revision, Revisions, Sibling, Version, VersionVector, WriteContext};
use crate::sim::{ClientId, Content, FileId, SharedMap};

/// What one client knows of one file.
#[derive(Clone, Debug, Default)]
struct SeenFile {
    vector: VersionVector,
    /// Its last write, and what it has read since.
    revisions: BTreeSet<Revision>,
    /// The values that it knows and that no other one replaces. A stale read takes none of them away.
    values: Vec<(VersionVector, Option<Content>)>,
    /// The vector of its last write. Its next write replaces at least what that one did.
    written_vector: VersionVector,
    written_revision: Option<Revision>,
}

/// What all clients know of one file.
#[derive(Clone, Debug, Default)]
struct FileContexts {
    /// How many writes were issued.
    writes: u64,
    clients: LiteMap<ClientId, SeenFile>,
}

/// The contexts of all clients for all files. Clones share them until they change.
#[derive(Clone, Debug, Default)]
pub(crate) struct Contexts(SharedMap<FileId, FileContexts>);

impl Contexts {
    fn file(&mut self, file: FileId) -> &mut FileContexts {
        self.0.get_or_insert_default(&file)
    }

    /// The context of a client's next write, and the revisions that it replaces.
    pub fn next_write(&mut self, client: ClientId, file: FileId) -> (WriteContext, Revisions) {
        let contexts = self.file(file);
        contexts.writes += 1;
        let version = Version(contexts.writes);
        let seen = contexts.clients.entry(client).or_default();
        seen.vector = seen.vector.merged(&VersionVector::new(client, version));
        (
            WriteContext { version, vector: seen.vector.clone() },
            core::mem::take(&mut seen.revisions).into_iter().collect(),
        )
    }

    /// Makes a client's next write replace every write so far, of which these revisions still matter.
    pub fn learn_all(&mut self, client: ClientId, file: FileId, revisions: impl Iterator<Item = Revision>) {
        let clients = &mut self.file(file).clients;
        let vector = clients.values().fold(VersionVector::default(), |all, seen| all.merged(&seen.vector));
        let seen = clients.entry(client).or_default();
        seen.vector = vector;
        seen.revisions.extend(revisions);
    }

    /// A client has issued a write. `revision` is known where clients send their context.
    pub fn on_written(&mut self, client: ClientId, file: FileId, revision: Option<Revision>, value: Option<Content>) {
        let seen = self.file(file).clients.entry(client).or_default();
        seen.revisions.extend(revision);
        seen.written_vector = seen.vector.clone();
        seen.written_revision = revision;
        seen.values = vec![(seen.vector.clone(), value)];
    }

    /// A client has read one value from a protocol that keeps one.
    pub fn on_found(&mut self, client: ClientId, file: FileId, copy: Option<&Copy>) {
        let seen = self.file(file).clients.entry(client).or_default();
        seen.values = vec![(VersionVector::default(), copy.and_then(|copy| copy.content.clone()))];
    }

    /// A client has read these siblings. Revisions for which `is_superseded` holds are dropped.
    pub fn on_siblings(
        &mut self,
        client: ClientId,
        file: FileId,
        siblings: &[Sibling],
        is_superseded: impl Fn(Revision) -> bool,
    ) {
        let seen = self.file(file).clients.entry(client).or_default();
        seen.revisions.retain(|revision| !is_superseded(*revision));
        for Sibling { copy, vector } in siblings {
            seen.vector = seen.vector.merged(vector);
            if !seen.values.iter().any(|(known, _)| known.has_seen(vector)) {
                seen.values.retain(|(known, _)| !vector.has_seen(known));
                seen.values.push((vector.clone(), copy.content.clone()));
            }
            seen.revisions.insert(copy.revision());
        }
    }

    /// Chooses the sibling that a client edits, and makes its next write leave the other values alone.
    ///
    /// A vector has one entry per client, so a write always replaces its own client's earlier writes. If one of those
    /// is among the siblings, the client edits that one, and otherwise the newest.
    pub fn begin_edit(&mut self, client: ClientId, file: FileId, siblings: &[Sibling]) -> Option<Revision> {
        let seen = self.file(file).clients.entry(client).or_default();
        let values = || siblings.iter().filter(|sibling| sibling.copy.content.is_some());
        let own = values().filter(|sibling| seen.written_vector.has_seen(&sibling.vector));
        let base = Copy::newest(own.map(|sibling| &sibling.copy))
            .or_else(|| Copy::newest(values().map(|sibling| &sibling.copy)))
            .map(Copy::revision);
        seen.vector = seen.written_vector.clone();
        seen.revisions = seen.written_revision.into_iter().collect();
        for Sibling { copy, vector } in siblings {
            if copy.content.is_none() || Some(copy.revision()) == base {
                seen.vector = seen.vector.merged(vector);
                seen.revisions.insert(copy.revision());
            }
        }
        base
    }

    /// A client has read what a site has, and forgets what it knew before.
    pub fn on_site_read(&mut self, client: ClientId, file: FileId, siblings: &[Sibling]) {
        let seen = self.file(file).clients.entry(client).or_default();
        seen.vector = siblings.iter().fold(seen.vector.clone(), |all, sibling| all.merged(&sibling.vector));
        seen.values = siblings.iter().map(|sibling| (sibling.vector.clone(), sibling.copy.content.clone())).collect();
    }

    /// A site has given a write this version, which no later write may get.
    pub fn on_labelled(&mut self, file: FileId, version: Version) {
        let contexts = self.file(file);
        contexts.writes = contexts.writes.max(version.0);
    }

    /// The union of the lines in the values that a client knows, followed by `new_lines`, without duplicates.
    pub fn merged(&self, client: ClientId, file: FileId, new_lines: &str) -> Vec<u8> {
        let seen = self.0.get(&file).and_then(|contexts| contexts.clients.get(&client));
        let values = seen
            .into_iter()
            .flat_map(|seen| &seen.values)
            .filter_map(|(_, value)| value.as_ref())
            .map(Content::bytes)
            .chain([new_lines.as_bytes()]);
        let mut known = BTreeSet::new();
        let lines = values.flat_map(|bytes| bytes.split(|byte| *byte == b'\n'));
        lines.filter(|line| !line.is_empty() && known.insert(*line)).collect::<Vec<_>>().join(&b'\n')
    }
}
