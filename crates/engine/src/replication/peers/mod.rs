//! A toy without a primary: any member takes any write, and nobody manages the group.
//!
//! It is there in tests only, to show that such groups need no coordinator, and that the ledger judges siblings and shards.
//! Whoever gets a write sends it to all others. Either each member keeps whole copies, of which those of concurrent writes stand
//! beside each other as siblings, or each keeps a shard. Or the last write wins, which breaks the contract.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};

use super::{
    Answer, Cargo, Change, ControlPolicy, Copy, Files, Held, Identity, Keeps, MessageKind, NoFact, Note, Observed, Out,
    Payload, Position, Promises, Protocol, Request, Stored, Update, Version, WriteId, WriteOrder,
};
use crate::sim::{Content, Durable, FileId, NodeId, OperationId, ServerId, Time};

/// What each member keeps of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Sharing {
    /// All of it, in as many copies as there are concurrent writes.
    Siblings,
    /// One shard; all but one make the whole.
    Shards,
    /// One copy, that of the last write, though clients were told ok for concurrent ones too.
    LastWrite,
}

/// What one member gets of an update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    update: Update,
    /// If it is a shard: which, and how many are needed.
    shard: Option<(u8, u8)>,
    /// Whether nothing stands beside it.
    is_alone: bool,
}

/// All pieces of a member, by their files.
#[derive(Clone, Debug, Default)]
pub struct Pieces {
    copies: BTreeMap<FileId, Vec<Copy>>,
    shards: BTreeMap<FileId, (u8, u8)>,
    newest: Files,
}

/// What the members tell one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// Keep this.
    Keep(Piece),
    /// My piece of this write is on disk.
    Kept(WriteId),
}

/// A write whose client waits until enough members have their pieces.
#[derive(Clone, Debug)]
struct Waiting {
    client: NodeId,
    update: Update,
    kept: u8,
    needed: u8,
}

/// One member.
#[derive(Clone, Debug)]
pub struct Peers {
    server: ServerId,
    sharing: Sharing,
    members: Vec<ServerId>,
    pieces: Pieces,
    /// Who is to be told of each record that was written and not synced, oldest first.
    unsynced: VecDeque<(ServerId, Update)>,
    synced_count: u64,
    waiting: BTreeMap<WriteId, Waiting>,
}

impl Durable for Pieces {
    type Record = Piece;

    fn apply(&mut self, Piece { update, shard, is_alone }: Piece) {
        let copies = self.copies.entry(update.file).or_default();
        copies.retain(|known| !update.replaces.as_slice().contains(&known.revision()));
        copies.push(update.copy());
        if let Some(newest) = copies.iter().max_by_key(|copy| copy.revision()) {
            self.newest.insert(update.file, newest.clone());
        }
        copies.retain(|copy| !is_alone || self.newest.get(&update.file) == Some(copy));
        self.shards.extend(shard.map(|shard| (update.file, shard)));
    }

    fn size_bytes(&self) -> u64 {
        self.copies.values().flatten().map(Copy::size_bytes).sum()
    }
}

impl Stored for Pieces {
    fn files(&self) -> Option<&Files> {
        Some(&self.newest)
    }

    fn held(&self, file: FileId) -> Held<'_> {
        match (self.copies.get(&file).map(Vec::as_slice), self.shards.get(&file)) {
            (Some([copy]), Some((index, needed))) => Held::Shard { copy, index: *index, needed: *needed },
            (copies, _) => Held::Siblings(copies.unwrap_or_default()),
        }
    }
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        if let Self::Keep(piece) = self { piece.update.size_bytes() } else { 0 }
    }

    fn cargo(&self) -> Cargo {
        Cargo::plain(if self.brings_data() { MessageKind::Update } else { MessageKind::Ack })
    }

    fn brings_data(&self) -> bool {
        matches!(self, Self::Keep(_))
    }
}

/// The shard that a member gets: a slice of the bytes, or for the last one what all slices make by exclusive or.
fn shard(bytes: &[u8], index: usize, needed: usize) -> Vec<u8> {
    let slice = bytes.len().div_ceil(needed).max(1);
    let at = |place: usize| bytes.get(place).copied().unwrap_or(0);
    let byte = |place: usize| match index {
        parity if parity == needed => (0..needed).fold(0, |sum, index| sum ^ at(index * slice + place)),
        index => at(index * slice + place),
    };
    (0..slice).map(byte).collect()
}

impl Peers {
    /// How many pieces make the whole.
    fn needed(&self) -> u8 {
        match self.sharing {
            Sharing::Siblings | Sharing::LastWrite => 1,
            Sharing::Shards => u8::try_from(self.members.len().saturating_sub(1)).unwrap_or(u8::MAX).max(1),
        }
    }

    fn piece(&self, update: &Update, index: u8) -> Piece {
        let needed = self.needed();
        let (Sharing::Shards, Change::Put(content)) = (self.sharing, &update.change) else {
            return Piece { update: update.clone(), shard: None, is_alone: self.sharing == Sharing::LastWrite };
        };
        let bytes = shard(content.bytes(), usize::from(index), usize::from(needed));
        let update = Update { change: Change::Put(Content::new(&bytes)), ..update.clone() };
        Piece { update, shard: Some((index, needed)), is_alone: false }
    }

    fn keep(&mut self, from: ServerId, piece: Piece, out: &mut Out<Self>) {
        self.unsynced.push_back((from, piece.update.clone()));
        self.pieces.apply(piece.clone());
        out.write(piece);
    }

    fn on_kept(&mut self, write: WriteId, out: &mut Out<Self>) {
        let Some(waiting) = self.waiting.get_mut(&write) else { return };
        waiting.kept += 1;
        if waiting.kept == waiting.needed {
            let (client, update) = (waiting.client, waiting.update.clone());
            let answer = Answer::Done { version: update.version };
            out.note(Note::Answered { update, acks: usize::from(waiting.kept) - 1 });
            out.answer(client, write.operation, answer);
            self.waiting.remove(&write);
        }
    }
}

impl Protocol for Peers {
    type Settings = ();
    type Variant = Sharing;
    type Durable = Pieces;
    type Message = Message;
    type Timer = core::convert::Infallible;
    type Fact = NoFact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const WRITE_ORDER: WriteOrder = WriteOrder::Concurrent;

    fn title(_: Sharing) -> &'static str {
        "peers"
    }

    fn promises(_: &ControlPolicy, (): &()) -> Promises {
        Promises { keeps: Keeps::Crashes, corrupt_unserved: false, ..Promises::NONE }
    }

    fn rows(control: &ControlPolicy, (): &()) -> Vec<(&'static str, String)> {
        control.unusual_rows()
    }

    fn record_size_bytes(piece: &Piece) -> u64 {
        piece.update.size_bytes()
    }

    fn on_start(identity: Identity<()>, disk: &Pieces, _: &mut Out<Self>) -> Self {
        Self {
            server: identity.server,
            sharing: Sharing::Siblings,
            members: Vec::new(),
            pieces: disk.clone(),
            unsynced: VecDeque::new(),
            synced_count: 0,
            waiting: BTreeMap::new(),
        }
    }

    fn with_variant(self, sharing: Sharing) -> Self {
        Self { sharing, ..self }
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.members = members.to_vec();
    }

    fn set_policy(&mut self, _: ControlPolicy, (): ()) {}

    fn on_message(&mut self, _: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Keep(piece) => self.keep(from, piece, out),
            Message::Kept(write) => self.on_kept(write, out),
        }
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Read { file, .. } if self.sharing != Sharing::Shards => {
                out.answer(client, operation, Answer::Found(self.pieces.newest.get(&file).cloned()));
            }
            // The toy puts no shards together.
            Request::Read { .. } | Request::Call => out.answer(client, operation, Answer::NotPrimary),
            Request::Change { file, change, write } => {
                let known = self.pieces.copies.get(&file).map_or(&[][..], Vec::as_slice);
                let version = Version(known.iter().map(|copy| copy.version.0).max().unwrap_or(0) + 1);
                let replaces = known.iter().map(Copy::revision).collect();
                let update = Update { position: Position::default(), file, version, change, write, replaces };
                out.note(Note::Logged(update.clone()));
                let waiting = Waiting { client, update: update.clone(), kept: 0, needed: self.needed() };
                self.waiting.insert(write, waiting);
                for (index, member) in (0..).zip(self.members.clone()) {
                    let piece = self.piece(&update, index);
                    if member == self.server {
                        self.keep(member, piece, out);
                    } else {
                        out.send(member, Message::Keep(piece));
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, _: Time, timer: core::convert::Infallible, _: &mut Out<Self>) {
        match timer {}
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        while self.synced_count < synced_count {
            self.synced_count += 1;
            let Some((from, update)) = self.unsynced.pop_front() else { return };
            let write = update.write;
            out.note(Note::OnDisk(update));
            if from == self.server { self.on_kept(write, out) } else { out.send(from, Message::Kept(write)) }
        }
    }
}

impl Observed for Peers {
    fn files(&self) -> Option<&Files> {
        Some(&self.pieces.newest)
    }
}
