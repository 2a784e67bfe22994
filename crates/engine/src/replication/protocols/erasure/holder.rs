//! The server of a shard: it promises, stores, commits and serves, and replies once that is on its disk.

use std::sync::Arc;

use super::disk::Record;
use super::shards::{Ballot, Receipt, Shards};
use super::{Ask, Deferred, Erasure, Message, Reply};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Note, Out, RequestId};
use crate::sim::{FileId, ServerId};

impl Erasure {
    pub(super) fn on_ask(
        &mut self,
        from: ServerId,
        request: RequestId,
        file: FileId,
        index: u8,
        ask: Ask,
        out: &mut Out<Self>,
    ) {
        // The shard has moved to a spare server since the message was sent.
        if self.index() != Some(index) {
            return;
        }
        let mut shards = self.store.get(file);
        let reply = match ask {
            Ask::Prepare(ballot) => self.on_prepare(file, shards, ballot, out),
            // A quorum has promised this round, so another ballot of the same round can't matter any more.
            Ask::Store { ballot, shard, stripe } if may_store(&shards, ballot.round) => {
                let version = shard.version;
                let round = stripe.round;
                let update = shard.update(file);
                if shards.get(round).is_none() {
                    let changed = Arc::make_mut(&mut shards);
                    let size_bytes = shard.size_bytes();
                    changed.promised = changed.promised.filter(|promised| promised.round > round).or(Some(ballot));
                    changed.insert(shard, stripe);
                    if broken(Mutation::OverwriteInPlace) {
                        changed.commit(round);
                    }
                    self.save(file, shards, size_bytes, out);
                    self.after_sync.put_off(Deferred::Note(Note::OnDisk(update)));
                }
                Reply::Stored(version)
            }
            Ask::Store { .. } => Reply::Preempted { round: shards.latest_round() },
            Ask::Commit { round } if self.commit(file, round, out) => Reply::Committed,
            Ask::CommitWrite(receipt) if self.commit(file, receipt.round, out) => {
                self.keep_receipt(file, receipt, out);
                Reply::Committed
            }
            Ask::Commit { .. } | Ask::CommitWrite(_) => return,
            Ask::Fetch { is_repair } => {
                self.check_for_rot(file, out);
                Reply::Shards { shards, is_repair }
            }
        };
        let message = Message::Reply { request, file, index, reply };
        if self.after_sync.is_synced() || broken(Mutation::StoreAckBeforeDisk) {
            self.send(from, message, out);
        } else {
            self.after_sync.put_off(Deferred::Send(from, message));
        }
    }

    fn on_prepare(&mut self, file: FileId, mut shards: Arc<Shards>, ballot: Ballot, out: &mut Out<Self>) -> Reply {
        if let Some(receipt) = shards.receipt(ballot.write) {
            return Reply::Repeated(receipt);
        }
        let has_promised = shards.promised == Some(ballot);
        if !has_promised && ballot.round <= shards.latest_round() {
            return Reply::Preempted { round: shards.latest_round() };
        }
        let revisions = shards.iter().map(|(shard, _)| shard.revision()).collect();
        if !has_promised {
            Arc::make_mut(&mut shards).promised = Some(ballot);
            self.save(file, shards, 0, out);
        }
        Reply::Promised(revisions)
    }

    fn keep_receipt(&mut self, file: FileId, receipt: Receipt, out: &mut Out<Self>) {
        let mut shards = self.store.get(file);
        if shards.receipt(receipt.write).is_none() {
            Arc::make_mut(&mut shards).add_receipt(receipt);
            self.save(file, shards, 0, out);
        }
    }

    /// Commits a round if it has its shard. Returns whether that round or a later one is committed now.
    pub(super) fn commit(&mut self, file: FileId, round: u64, out: &mut Out<Self>) -> bool {
        let mut shards = self.store.get(file);
        if shards.committed_round() >= round {
            return true;
        }
        let has_shard = Arc::make_mut(&mut shards).commit(round);
        if has_shard {
            self.save(file, shards, 0, out);
        }
        has_shard
    }

    pub(super) fn save(&mut self, file: FileId, mut shards: Arc<Shards>, size_bytes: u64, out: &mut Out<Self>) {
        let needed = u8::try_from(self.settings.data_shards).unwrap_or(u8::MAX);
        Arc::make_mut(&mut shards).place = (self.index().unwrap_or(0), needed);
        self.store.set(file, Arc::clone(&shards));
        out.write(Record { file, shards, size_bytes });
        *self.unsynced.entry(file).or_default() += 1;
        self.after_sync.on_written();
        self.after_sync.put_off(Deferred::Synced(file));
    }
}

fn may_store(shards: &Shards, round: u64) -> bool {
    round >= shards.latest_round() || (round > shards.committed_round() && broken(Mutation::IgnorePromise))
}
