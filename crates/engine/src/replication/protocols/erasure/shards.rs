//! What one server has of one file: its committed shard, newer ones that wait for their commit, and its promise.

use std::sync::Arc;

use rpds::RedBlackTreeMapSync;

use crate::replication::{Copy, Held, RequestId, Version, WriteId};
use crate::sim::ServerId;

/// One attempt to write a file. Later attempts have higher rounds, and no two get a quorum in the same round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ballot {
    pub(super) round: u64,
    pub(super) coordinator: (ServerId, RequestId),
    pub(super) write: WriteId,
}

/// The record of a committed write. It outlives the write's shards, so that a late attempt can't undo a later write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Receipt {
    pub(super) write: WriteId,
    pub(super) round: u64,
    pub(super) version: Version,
}

/// What all shards of one version have in common.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stripe {
    /// The round in which it was written.
    pub(super) round: u64,
    /// The size of the file, without padding.
    pub(super) size: usize,
    /// The checksum of the file.
    pub(super) checksum: u32,
    /// The checksum of each shard.
    pub(super) checksums: Vec<u32>,
}

/// A server's shards of one file, in the order of their rounds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shards {
    pub(super) promised: Option<Ballot>,
    /// Which shard of each stripe they are, and how many make the file.
    pub(super) place: (u8, u8),
    copies: Vec<Copy>,
    stripes: Vec<Arc<Stripe>>,
    /// Whether the first is committed.
    is_committed: bool,
    receipts: RedBlackTreeMapSync<WriteId, Receipt>,
}

impl Shards {
    pub(super) fn held(&self) -> Held<'_> {
        let (index, needed) = self.place;
        Held::Shards { copies: &self.copies, is_committed: self.is_committed, index, needed }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&Copy, &Arc<Stripe>)> {
        self.copies.iter().zip(&self.stripes)
    }

    /// Its shards of all versions, each with this index.
    pub(super) fn indexed(&self, index: u8) -> impl Iterator<Item = (u8, Copy)> {
        self.iter().map(move |(shard, _)| (index, shard.clone()))
    }

    pub(super) fn get(&self, round: u64) -> Option<(&Copy, &Arc<Stripe>)> {
        self.iter().find(|(_, stripe)| stripe.round == round)
    }

    pub(super) fn committed(&self) -> Option<(&Copy, &Arc<Stripe>)> {
        if self.is_committed { self.iter().next() } else { None }
    }

    /// The round of the committed shard; 0 without one.
    pub(super) fn committed_round(&self) -> u64 {
        self.committed().map_or(0, |(_, stripe)| stripe.round)
    }

    /// The highest round that it has heard of.
    pub(super) fn latest_round(&self) -> u64 {
        self.promised.map_or(0, |ballot| ballot.round).max(self.stripes.last().map_or(0, |stripe| stripe.round))
    }

    pub(super) fn size_bytes(&self) -> u64 {
        self.copies.iter().map(Copy::size_bytes).sum()
    }

    /// Stores a shard beside the others, or in place of that of the same round.
    pub(super) fn insert(&mut self, copy: Copy, stripe: Arc<Stripe>) {
        match self.stripes.binary_search_by_key(&stripe.round, |own| own.round) {
            Ok(place) => self.copies[place] = copy,
            Err(place) => {
                self.copies.insert(place, copy);
                self.stripes.insert(place, stripe);
            }
        }
    }

    /// Commits the shard of a round and deletes all earlier ones. Returns whether there is such a shard.
    pub(super) fn commit(&mut self, round: u64) -> bool {
        let Some(place) = self.stripes.iter().position(|stripe| stripe.round == round) else { return false };
        self.copies.drain(..place);
        self.stripes.drain(..place);
        self.is_committed = true;
        self.add_receipt(Receipt { write: self.copies[0].write, round, version: self.copies[0].version });
        true
    }

    pub(super) fn receipt(&self, write: WriteId) -> Option<Receipt> {
        self.receipts.get(&write).copied()
    }

    pub(super) fn add_receipt(&mut self, receipt: Receipt) {
        if !self.receipts.contains_key(&receipt.write) {
            self.receipts.insert_mut(receipt.write, receipt);
        }
    }

    pub(super) fn copy_receipts(&mut self, other: &Self) {
        for receipt in other.receipts.values() {
            self.add_receipt(*receipt);
        }
    }

    /// One bit of the committed shard flips. Returns whether there was a bit to flip.
    pub(super) fn rot(&mut self, bit: u64) -> bool {
        let committed = if self.is_committed { self.copies.first_mut() } else { None };
        let Some(content) = committed.and_then(|copy| copy.content.as_mut()) else { return false };
        *content = content.with_flipped_bit(bit);
        true
    }
}
