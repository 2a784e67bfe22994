//! A toy that needs nobody to say who leads: the members of a service elect one of them.
//!
//! It is there in tests only, to show that a group can decide on itself, without a coordinator, and is held to that. Who has heard
//! of no leader for a while asks the others for their votes in the next epoch, and leads once more than half have voted for
//! it. Only the leader answers calls.

#[cfg(test)]
mod tests;

use core::convert::Infallible;
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{
    AfterSync, Answer, Cargo, ControlPolicy, DecidedBy, Epoch, Identity, MessageKind, NoFact, Note, Observed, Out,
    Payload, Promises, Protocol, Rank, Request, Stored,
};
use crate::sim::{Durable, NodeId, OperationId, ServerId, Span, Time};

/// How long the first member waits for news of a leader; each of the others waits longer than the one before.
const PATIENCE: Span = Span::from_millis(200);

/// How members vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Votes {
    /// Once in each epoch.
    Once,
    /// For whoever asks, which breaks the contract.
    ForAll,
}

/// The epoch in which a member has voted last.
#[derive(Clone, Copy, Debug, Default)]
pub struct Voted(pub Epoch);

/// What the members tell one another, each in an epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Message {
    /// Vote for me.
    Ask(Epoch),
    /// I vote for you.
    Vote(Epoch),
    /// I lead.
    Lead(Epoch),
}

/// One member.
#[derive(Clone, Debug)]
pub struct Elected {
    server: ServerId,
    voting: Votes,
    members: Vec<ServerId>,
    /// The highest epoch of which it has heard.
    epoch: Epoch,
    leads: bool,
    /// Who has voted for it in this epoch.
    votes: BTreeSet<ServerId>,
    /// When it last heard of a leader, or asked for votes.
    heard: Option<Time>,
    /// Whom it votes for once its disk knows that.
    after_sync: AfterSync<(ServerId, Epoch)>,
}

impl Stored for Voted {
    fn epoch(&self) -> Epoch {
        self.0
    }
}

impl Durable for Voted {
    type Record = Epoch;

    fn apply(&mut self, epoch: Epoch) {
        self.0 = epoch;
    }

    fn size_bytes(&self) -> u64 {
        8
    }
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        8
    }

    fn cargo(&self) -> Cargo {
        Cargo::plain(MessageKind::Election)
    }

    fn brings_data(&self) -> bool {
        false
    }
}

impl Elected {
    /// Hears of an epoch; whoever leads in an earlier one steps down.
    fn hear_of(&mut self, epoch: Epoch, out: &mut Out<Self>) {
        if epoch > self.epoch {
            if core::mem::take(&mut self.leads) {
                out.note(Note::SteppedDown { epoch: self.epoch, newer: epoch });
            }
            self.epoch = epoch;
            self.votes.clear();
        }
    }

    /// Votes for a member as soon as the disk will remember that.
    fn vote(&mut self, candidate: ServerId, epoch: Epoch, out: &mut Out<Self>) {
        out.write(epoch);
        self.after_sync.on_written();
        self.after_sync.put_off((candidate, epoch));
    }

    fn on_vote(&mut self, from: ServerId, epoch: Epoch, out: &mut Out<Self>) {
        if epoch == self.epoch && self.votes.insert(from) && !self.leads && 2 * self.votes.len() > self.members.len() {
            self.leads = true;
            out.note(Note::BecamePrimary(epoch));
        }
    }

    fn tell_others(&self, message: Message, out: &mut Out<Self>) {
        for other in self.members.iter().filter(|other| **other != self.server) {
            out.send(*other, message);
        }
    }

    fn patience(&self) -> Span {
        let place = self.members.iter().position(|member| *member == self.server).unwrap_or(0);
        let turns = if self.voting == Votes::Once { 1 + place as u64 } else { 1 };
        Span::from_micros(turns * PATIENCE.as_micros())
    }
}

impl Protocol for Elected {
    type Settings = ();
    type Variant = Votes;
    type Durable = Voted;
    type Message = Message;
    type Timer = Infallible;
    type Fact = NoFact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = false;
    const DECIDED_BY: DecidedBy = DecidedBy::Protocol;

    fn title(_: Votes) -> &'static str {
        "elected"
    }

    fn promises(_: &ControlPolicy, (): &()) -> Promises {
        Promises::NONE
    }

    fn rows(control: &ControlPolicy, (): &()) -> Vec<(&'static str, String)> {
        control.unusual_rows()
    }

    fn record_size_bytes(_: &Epoch) -> u64 {
        8
    }

    fn on_start(identity: Identity<()>, disk: &Voted, _: &mut Out<Self>) -> Self {
        Self {
            server: identity.server,
            voting: Votes::Once,
            members: Vec::new(),
            epoch: disk.0,
            leads: false,
            votes: BTreeSet::new(),
            heard: None,
            after_sync: AfterSync::default(),
        }
    }

    fn with_variant(self, voting: Votes) -> Self {
        Self { voting, ..self }
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.members = members.to_vec();
    }

    fn set_policy(&mut self, _: ControlPolicy, (): ()) {}

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Ask(epoch) if epoch > self.epoch || self.voting == Votes::ForAll => {
                self.hear_of(epoch, out);
                self.heard = Some(now);
                self.vote(from, epoch, out);
            }
            // It has voted in that epoch, or heard of a later one.
            Message::Ask(_) => {}
            Message::Vote(epoch) => self.on_vote(from, epoch, out),
            Message::Lead(epoch) => {
                self.hear_of(epoch, out);
                if epoch == self.epoch {
                    self.heard = Some(now);
                }
            }
        }
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, _: Request, out: &mut Out<Self>) {
        out.answer(client, operation, if self.leads { Answer::Served } else { Answer::NotPrimary });
    }

    fn on_tick(&mut self, now: Time, out: &mut Out<Self>) {
        let heard = *self.heard.get_or_insert(now);
        if self.leads {
            self.tell_others(Message::Lead(self.epoch), out);
        } else if now.since(heard) >= self.patience() {
            self.heard = Some(now);
            let epoch = self.epoch.next();
            self.hear_of(epoch, out);
            self.vote(self.server, epoch, out);
            self.tell_others(Message::Ask(epoch), out);
        }
    }

    fn on_timer(&mut self, _: Time, timer: Infallible, _: &mut Out<Self>) {
        match timer {}
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some((candidate, epoch)) = self.after_sync.next_due() {
            if candidate == self.server {
                self.on_vote(candidate, epoch, out);
            } else {
                out.send(candidate, Message::Vote(epoch));
            }
        }
    }
}

impl Observed for Elected {
    fn rank(&self) -> Option<Rank> {
        Some(Rank { is_primary: self.leads, epoch: self.epoch })
    }
}
