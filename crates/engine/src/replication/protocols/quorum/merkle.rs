//! A Merkle tree over the files of one key range (§4.7).

use core::ops::Range;

use crate::sim::{FileId, mixed};

const FANOUT: u8 = 8;
/// The nodes are numbered level by level: the root, its eight children, and their 64 leaves.
const FIRST_LEAF: u8 = 1 + FANOUT;
const LEAVES: u8 = FANOUT * FANOUT;

/// A node of the tree.
pub(super) type Node = u8;

pub(super) const ROOT: Node = 0;

/// The hash of each node.
#[derive(Clone, Debug)]
pub(super) struct MerkleTree([u64; (FIRST_LEAF + LEAVES) as usize]);

impl MerkleTree {
    /// The tree of files with these digests, given in the order of their ids.
    pub fn new(digests: impl Iterator<Item = (FileId, u64)>) -> Self {
        let mut tree = Self([0; _]);
        for (file, digest) in digests {
            let leaf = &mut tree.0[usize::from(leaf_of(file))];
            *leaf = mixed(mixed(*leaf ^ u64::from(file.0)) ^ digest);
        }
        for node in (ROOT..FIRST_LEAF).rev() {
            tree.0[usize::from(node)] = children(node).fold(0, |hash, child| mixed(hash ^ tree.hash(child)));
        }
        tree
    }

    pub fn hash(&self, node: Node) -> u64 {
        self.0[usize::from(node)]
    }
}

/// The children of a node; a leaf has none.
pub(super) const fn children(node: Node) -> Range<Node> {
    if node < FIRST_LEAF { node * FANOUT + 1..(node + 1) * FANOUT + 1 } else { 0..0 }
}

pub(super) fn leaf_of(file: FileId) -> Node {
    FIRST_LEAF + u8::try_from(file.0 % u32::from(LEAVES)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_different_file_changes_one_path_from_the_root_to_its_leaf() {
        let tree = |odd: u32| MerkleTree::new((0..500).map(|file| (FileId(file), 7 + u64::from(file == odd))));
        let same = tree(500);
        for odd in 0..130 {
            let other = tree(odd);
            let differing: Vec<Node> =
                (ROOT..FIRST_LEAF + LEAVES).filter(|node| same.hash(*node) != other.hash(*node)).collect();
            let [root, middle, leaf] = differing[..] else { panic!("{differing:?} differ") };
            assert_eq!((root, leaf), (ROOT, leaf_of(FileId(odd))));
            assert!(children(root).contains(&middle) && children(middle).contains(&leaf));
        }
    }
}
