//! Anti-entropy: two replicas walk down their Merkle trees where the hashes differ, and exchange only those files
//! (§4.7).

use std::collections::{BTreeMap, BTreeSet};

use super::merkle::{MerkleTree, Node, ROOT, children, leaf_of};
use super::{Fact, Message, Quorum};
use crate::replication::Out;
use crate::replication::mutation::{Mutation, broken};
use crate::sim::{FileId, ServerId};

impl Quorum {
    fn digests(&self) -> impl Iterator<Item = (FileId, u64)> + '_ {
        self.entries.all.iter().map(|(file, entry)| (*file, entry.siblings.digest()))
    }

    fn digests_under<'a>(&'a self, leaves: &'a [Node]) -> impl Iterator<Item = (FileId, u64)> + 'a {
        self.digests().filter(|(file, _)| leaves.contains(&leaf_of(*file)))
    }

    pub(super) fn compare_with_next(&mut self, out: &mut Out<Self>) {
        let others: Vec<ServerId> = self.other_members().collect();
        self.rounds += 1;
        if !others.is_empty() {
            self.compare_with(others[(self.rounds + usize::from(self.server.0)) % others.len()], out);
        }
    }

    pub(super) fn compare_with(&self, other: ServerId, out: &mut Out<Self>) {
        if self.members.contains(&self.server) {
            out.send(other, Message::Hashes(vec![(ROOT, MerkleTree::new(self.digests()).hash(ROOT))]));
        }
    }

    pub(super) fn on_hashes(&self, from: ServerId, hashes: &[(Node, u64)], out: &mut Out<Self>) {
        let tree = MerkleTree::new(self.digests());
        let differing = hashes.iter().filter(|(node, hash)| tree.hash(*node) != *hash).map(|(node, _)| *node);
        let (leaves, inner): (Vec<Node>, Vec<Node>) = differing.partition(|node| children(*node).is_empty());
        if !inner.is_empty() {
            let below =
                inner.into_iter().flat_map(|node| children(node).skip(usize::from(broken(Mutation::SkipMerkleChild))));
            out.send(from, Message::Hashes(below.map(|node| (node, tree.hash(node))).collect()));
        }
        if !leaves.is_empty() {
            let files = self.digests_under(&leaves).collect();
            out.send(from, Message::Digests { leaves, files });
        }
    }

    /// A digest doesn't say which side is newer, so each sends what it has.
    pub(super) fn on_digests(&self, other: ServerId, leaves: &[Node], theirs: Vec<(FileId, u64)>, out: &mut Out<Self>) {
        let own: BTreeMap<_, _> = self.digests_under(leaves).collect();
        let theirs: BTreeMap<_, _> = theirs.into_iter().collect();
        let differs = |file: &FileId| own.get(file) != theirs.get(file);
        let files: BTreeSet<FileId> = own.keys().chain(theirs.keys()).copied().filter(differs).collect();
        if !files.is_empty() {
            out.fact(Fact::TreesDiffer { other, files: files.len() });
        }
        for file in files {
            self.push(other, file, out);
            if theirs.contains_key(&file) {
                out.send(other, Message::Pull { file });
            }
        }
    }
}
