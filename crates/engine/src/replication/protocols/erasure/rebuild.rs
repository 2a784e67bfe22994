//! Repair: a server finds that its shard is missing, stale or corrupt, reads k others, and computes it again.

use std::sync::Arc;

use super::read::{Decoded, Reader};
use super::{Deferred, Erasure, Fact, Message, Timer};
use crate::replication::{Copy, Note, Out};
use crate::sim::{Content, FileId, ServerId, mixed};

impl Erasure {
    fn rounds(&self) -> impl Iterator<Item = (FileId, u64)> + '_ {
        self.store.all.iter().map(|(file, shards)| (*file, shards.committed_round())).filter(|(_, round)| *round > 0)
    }

    fn digest(&self) -> u64 {
        self.rounds().fold(1, |digest, (file, round)| mixed(mixed(digest ^ u64::from(file.0)) ^ round))
    }

    /// Asks the next server, or at first all of them, whether it has committed the same rounds.
    pub(super) fn compare_manifests(&mut self, out: &mut Out<Self>) {
        if self.members.len() < 2 {
            return;
        }
        let Some(own) = self.index().map(usize::from) else { return };
        let others = self.members.iter().cycle().skip(own + 1).filter(|other| **other != self.server);
        let (turn, count) = self.comparisons.map_or((0, self.members.len() - 1), |turn| (turn, 1));
        let digest = self.digest();
        for other in others.skip(turn).take(count) {
            out.send(*other, Message::Digest(digest));
        }
        self.comparisons = Some((turn + 1) % (self.members.len() - 1));
    }

    pub(super) fn on_digest(&self, from: ServerId, digest: u64, out: &mut Out<Self>) {
        if digest != self.digest() {
            out.send(from, Message::Manifest { rounds: self.rounds().collect(), is_reply: false });
        }
    }

    pub(super) fn on_manifest(
        &mut self,
        from: ServerId,
        rounds: &[(FileId, u64)],
        is_reply: bool,
        out: &mut Out<Self>,
    ) {
        if self.index().is_none() {
            return;
        }
        for (file, round) in rounds {
            if !self.commit(*file, *round, out) {
                self.want(*file);
            }
        }
        if !is_reply {
            out.send(from, Message::Manifest { rounds: self.rounds().collect(), is_reply: true });
        }
        self.rebuild_next(out);
    }

    pub(super) fn scrub(&mut self, out: &mut Out<Self>) {
        let Some(after) = self.scrubber.go_on(&self.control) else { return };
        out.set_timer(after, Timer::Scrub);
        if let Some(file) = self.scrubber.next_file(&self.store.committed) {
            self.check_for_rot(file, out);
        }
    }

    pub(super) fn check_for_rot(&mut self, file: FileId, out: &mut Out<Self>) {
        if self.has_rot(file) && self.want(file) {
            out.note(Note::RotFound { file });
            self.rebuild_next(out);
        }
    }

    fn has_rot(&self, file: FileId) -> bool {
        self.control.checksums && self.store.committed.get(&file).is_some_and(Copy::is_corrupt)
    }

    fn rebuilding(&self) -> impl Iterator<Item = FileId> + '_ {
        self.reads.values().filter(|read| read.reader == Reader::Repair).map(|read| read.file)
    }

    /// Queues a file for rebuilding. Returns `false` if it is already queued or being rebuilt.
    fn want(&mut self, file: FileId) -> bool {
        self.rebuilding().all(|other| other != file) && self.wanted.insert(file)
    }

    fn rebuild_next(&mut self, out: &mut Out<Self>) {
        while self.rebuilding().count() < self.control.repairs_at_once.max(1)
            && let Some(file) = self.wanted.pop_first()
        {
            if !self.has_rot(file) && !core::mem::replace(&mut self.is_repairing, true) {
                out.note(Note::RepairStarted);
            }
            self.begin_read(Reader::Repair, file, out);
        }
    }

    /// Stores this server's shard of a decoded file. If decoding failed, it is retried when the shard is next found
    /// missing.
    pub(super) fn finish_rebuild(&mut self, file: FileId, decoded: Option<Decoded>, out: &mut Out<Self>) {
        let is_rebuilt = decoded.is_some_and(|decoded| self.store_rebuilt(file, decoded, out).is_some());
        self.rebuild_next(out);
        if is_rebuilt && self.rebuilding().next().is_none() && core::mem::take(&mut self.is_repairing) {
            self.after_sync.put_off(Deferred::Note(Note::RepairFinished));
        }
    }

    fn store_rebuilt(
        &mut self,
        file: FileId,
        Decoded { whole, stripe, sources, replies }: Decoded,
        out: &mut Out<Self>,
    ) -> Option<()> {
        let mut shards = self.store.get(file);
        let index = usize::from(self.index()?);
        let round = stripe.round;
        let is_same_round = shards.committed_round() == round;
        if shards.committed_round() > round || (is_same_round && !self.has_rot(file)) {
            return None;
        }
        let content = match &whole.content {
            Some(content) => Some(Content::with_checksum(
                self.code().encode(content.bytes())?.get(index)?,
                *stripe.checksums.get(index)?,
            )),
            None => None,
        };
        let shard = Copy { content, ..whole };
        let shard_bytes = shard.size_bytes();
        let update = shard.update(file);
        let changed = Arc::make_mut(&mut shards);
        changed.insert(shard, stripe);
        changed.commit(round);
        for other in &replies {
            changed.copy_receipts(other);
        }
        self.save(file, shards, shard_bytes, out);
        let sources: Vec<ServerId> = sources.into_values().collect();
        let note =
            if is_same_round { Note::RotRepaired { file, from: *sources.first()? } } else { Note::OnDisk(update) };
        self.after_sync.put_off(Deferred::Note(note));
        let read_bytes = shard_bytes * sources.len() as u64;
        self.after_sync.put_off(Deferred::Fact(Fact::ShardRebuilt { file, sources, read_bytes, shard_bytes }));
        Some(())
    }
}
