//! The server that coordinates a read: it fetches the data shards, falls back on parity, and decodes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::shards::{Shards, Stripe};
use super::{Ask, Erasure, Fact, Reply, Timer};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, Copy, Note, Out, RequestId, Wait};
use crate::sim::{Content, FileId, NodeId, OperationId, ServerId};

/// Who gets the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reader {
    Client(NodeId, OperationId),
    /// This server, to rebuild its own shard.
    Repair,
}

/// A file that was decoded from its shards.
#[derive(Clone, Debug)]
pub(super) struct Decoded {
    pub whole: Copy,
    pub stripe: Arc<Stripe>,
    /// The servers whose shards were used, by their indices.
    pub sources: BTreeMap<u8, ServerId>,
    /// What all replying servers have. A rebuild copies their receipts.
    pub replies: Vec<Arc<Shards>>,
}

/// A read in progress.
#[derive(Clone, Debug)]
pub(super) struct Read {
    pub reader: Reader,
    pub file: FileId,
    asked: BTreeSet<u8>,
    replies: BTreeMap<u8, (ServerId, Arc<Shards>)>,
    /// The result, while it waits for more servers to commit it, and those that have.
    write_back: Option<(Decoded, BTreeSet<u8>)>,
}

impl Read {
    /// The shards that it has fetched so far.
    pub(super) fn shards(&self) -> impl Iterator<Item = (u8, Copy)> {
        self.replies.iter().flat_map(|(index, (_, shards))| shards.indexed(*index))
    }
}

impl Erasure {
    pub(super) fn begin_read(&mut self, reader: Reader, file: FileId, out: &mut Out<Self>) {
        let request = self.last_request.advance();
        self.reads
            .insert(request, Read { reader, file, asked: BTreeSet::new(), replies: BTreeMap::new(), write_back: None });
        let own = if reader == Reader::Repair { self.index() } else { None };
        let first = self.indices().filter(|index| Some(*index) != own).take(self.settings.data_shards);
        self.fetch(request, first, out);
        out.set_timer(self.settings.straggler_wait, Timer::Stragglers(request));
        out.set_timer(self.resend_after(), Timer::Resend(request));
        out.set_timer(self.settings.request_timeout, Timer::Timeout(request));
    }

    /// Asks for those of these shards that it has not asked for yet.
    fn fetch(&mut self, request: RequestId, indices: impl Iterator<Item = u8>, out: &mut Out<Self>) {
        let Some(read) = self.reads.get_mut(&request).filter(|read| read.write_back.is_none()) else { return };
        let file = read.file;
        let is_repair = read.reader == Reader::Repair;
        for index in indices.filter(|index| read.asked.insert(*index)).collect::<Vec<_>>() {
            self.ask(request, file, index, Ask::Fetch { is_repair }, out);
        }
    }

    pub(super) fn fetch_all(&mut self, request: RequestId, out: &mut Out<Self>) {
        self.fetch(request, self.indices(), out);
    }

    /// Asks the silent servers again, and those whose reply may have come before the newest version did.
    pub(super) fn resend_read(&mut self, request: RequestId, out: &mut Out<Self>) {
        let Some(read) = self.reads.get_mut(&request) else { return };
        let newest = read.replies.values().map(|(_, shards)| shards.committed_round()).max().unwrap_or(0);
        read.asked.retain(|index| read.replies.get(index).is_some_and(|(_, shards)| shards.get(newest).is_some()));
        self.fetch_all(request, out);
        self.write_back(request, out);
        out.set_timer(self.resend_after(), Timer::Resend(request));
    }

    pub(super) fn on_read_reply(
        &mut self,
        from: ServerId,
        request: RequestId,
        index: u8,
        reply: Reply,
        out: &mut Out<Self>,
    ) {
        let Some(mut read) = self.reads.remove(&request) else { return };
        let was_decoded = read.write_back.is_some();
        match (reply, &mut read.write_back) {
            (Reply::Committed, Some((_, committed))) => drop(committed.insert(index)),
            (Reply::Shards { shards, .. }, None) => {
                read.replies.insert(index, (from, shards));
                read.write_back = self.decode(&read).map(|decoded| {
                    let has_committed = |shards: &Shards| shards.committed_round() >= decoded.stripe.round;
                    let committed = read
                        .replies
                        .iter()
                        .filter(|(_, (_, shards))| has_committed(shards))
                        .map(|(index, _)| *index)
                        .collect();
                    (decoded, committed)
                });
            }
            _ => {}
        }
        // Once k servers have committed a version, too few shards of earlier ones are left for a later read.
        let is_settled = |committed: &BTreeSet<u8>| {
            read.reader == Reader::Repair
                || committed.len() >= self.settings.data_shards
                || broken(Mutation::SkipWriteBack)
        };
        let is_absent = read.replies.len() >= self.settings.least_quorum()
            && read.replies.values().all(|(_, shards)| shards.committed().is_none());
        if let Some((decoded, _)) = read.write_back.take_if(|(_, committed)| is_settled(committed)) {
            return self.finish_read(&read, Some(decoded), out);
        }
        if is_absent {
            return self.finish_read(&read, None, out);
        }
        let is_stuck = read.asked.iter().all(|index| read.replies.contains_key(index));
        self.reads.insert(request, read);
        if is_stuck {
            self.fetch_all(request, out);
        }
        if !was_decoded {
            self.write_back(request, out);
        }
    }

    fn write_back(&mut self, request: RequestId, out: &mut Out<Self>) {
        let Some(Read { file, write_back: Some((decoded, committed)), .. }) = self.reads.get(&request) else { return };
        let file = *file;
        let round = decoded.stripe.round;
        for index in self.indices().filter(|index| !committed.contains(index)).collect::<Vec<_>>() {
            self.ask(request, file, index, Ask::Commit { round }, out);
        }
    }

    /// The shards of one round that pass their checksums, each with its server.
    fn usable<'a>(&self, read: &'a Read, round: u64) -> impl Iterator<Item = (u8, ServerId, &'a Copy)> + use<'a> {
        let checksums = self.control.checksums;
        read.replies.iter().filter_map(move |(index, (server, shards))| {
            let (shard, _) = match shards.get(round) {
                None if broken(Mutation::MixVersions) => shards.committed()?,
                of_round => of_round?,
            };
            (!(checksums && shard.is_corrupt()) || broken(Mutation::ServeCorrupt)).then_some((*index, *server, shard))
        })
    }

    /// The newest version that some server has committed and of which there are enough shards.
    fn decode(&self, read: &Read) -> Option<Decoded> {
        let needed = self.settings.data_shards;
        let committed = read.replies.values().filter_map(|(_, shards)| shards.committed());
        let is_decodable = |(_, stripe): &(&Copy, &Arc<Stripe>)| self.usable(read, stripe.round).count() >= needed;
        let (shard, stripe) = committed.filter(is_decodable).max_by_key(|(_, stripe)| stripe.round)?;
        let used = || self.usable(read, stripe.round).take(needed);
        let content = if shard.content.is_some() {
            let shards =
                used().filter_map(|(index, _, shard)| Some((usize::from(index), shard.content.as_ref()?))).collect();
            let bytes = self.code().decode(&shards, stripe.size)?;
            let known = self
                .decoded
                .get(&read.file)
                .filter(|known| known.checksum() == stripe.checksum && known.bytes() == bytes);
            Some(known.cloned().unwrap_or_else(|| Content::with_checksum(&bytes, stripe.checksum)))
        } else {
            None
        };
        let sources = used().map(|(index, server, _)| (index, server)).collect();
        let replies = read.replies.values().map(|(_, shards)| Arc::clone(shards)).collect();
        Some(Decoded { whole: Copy { content, ..shard.clone() }, stripe: Arc::clone(stripe), sources, replies })
    }

    fn finish_read(&mut self, read: &Read, decoded: Option<Decoded>, out: &mut Out<Self>) {
        let file = read.file;
        let Reader::Client(client, operation) = read.reader else { return self.finish_rebuild(file, decoded, out) };
        let repliers = || read.replies.iter().map(|(index, (server, _))| (*index, *server)).collect();
        let (whole, sources) =
            decoded.map_or_else(|| (None, repliers()), |decoded| (Some(decoded.whole), decoded.sources));
        let value = whole.as_ref().filter(|whole| whole.content.is_some());
        let missing = sources.keys().filter(|index| usize::from(**index) >= self.settings.data_shards).count();
        if missing > 0 && value.is_some() {
            out.fact(Fact::DegradedRead { file, missing });
        }
        if let Some(content) = value.and_then(|whole| whole.content.clone()) {
            self.decoded.insert(file, content);
        }
        let servers = sources.into_values().collect::<BTreeSet<_>>().into_iter().collect();
        out.note(Note::QuorumReached {
            file,
            operation,
            is_write: false,
            version: value.map(|whole| whole.version),
            servers,
        });
        out.answer(client, operation, Answer::Found(whole));
    }

    pub(super) fn wait_of_read(&self, read: &Read) -> Wait {
        let newest = read.replies.values().map(|(_, shards)| shards.committed_round()).max().unwrap_or(0);
        let has = self.usable(read, newest).count();
        let needed = self.settings.data_shards;
        if read.write_back.is_some() || has >= needed {
            return Wait::Rule("return a version before enough servers have committed it");
        }
        let missing = self.silent(|index| read.replies.contains_key(&index) || !read.asked.contains(&index));
        Wait::Replies { noun: "intact shard", has, needed, missing }
    }

    /// The client gets no refusal, since it may be getting the file from another coordinator.
    pub(super) fn give_up_read(&mut self, request: RequestId, out: &mut Out<Self>) {
        let Some(read) = self.reads.remove(&request) else { return };
        let Reader::Client(client, operation) = read.reader else { return self.finish_rebuild(read.file, None, out) };
        out.note(Note::GaveUp { operation, wait: self.wait_of_read(&read) });
        let newest = read.replies.values().map(|(_, shards)| shards.committed_round()).max().unwrap_or(0);
        let found = self.usable(&read, newest).count();
        let needed = self.settings.data_shards;
        if found < needed {
            out.fact(Fact::TooFewShards { file: read.file, found, needed });
        }
        if found < needed && read.replies.values().filter(|(_, shards)| shards.get(newest).is_some()).count() >= needed
        {
            out.answer(client, operation, Answer::Corrupt);
        }
    }
}
