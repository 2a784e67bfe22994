//! Anti-entropy: a site regularly sends its version vector to one of the sites that feed it, and gets what it lacks.

use std::sync::Arc;

use super::message::Known;
use super::update::SiteUpdate;
use super::{Fact, Message, MultiPrimary, Timer};
use crate::replication::Out;
use crate::sim::ServerId;

/// The most updates in one message.
const BATCH_LIMIT: usize = 64;

impl MultiPrimary {
    pub(super) fn ask_next_site(&mut self, out: &mut Out<Self>) {
        out.set_timer(self.settings.catch_up_every, Timer::CatchUp);
        self.log_lengths = [self.log_lengths[1], self.replica.log.len()];
        self.rounds += 1;
        let has_left = !self.members.contains(&self.origin.server);
        let feeds =
            |site: &&ServerId| has_left || self.settings.topology.sends(&self.members, **site, self.origin.server);
        let mut sources = self.members.iter().filter(feeds);
        if let Some(source) = self.rounds.checked_rem(sources.clone().count()).and_then(|turn| sources.nth(turn)) {
            out.send(*source, self.have());
        }
    }

    /// A site that the ring has replaced may have the only copy of an update, so it is asked in return.
    pub(super) fn on_have(&self, from: ServerId, known: &Known, out: &mut Out<Self>) {
        self.send_missing(from, known, out);
        if self.members.contains(&self.origin.server) && !self.members.contains(&from) {
            out.send(from, self.have());
        }
    }

    fn have(&self) -> Message {
        let early = self.applied_early().map(|update| update.dot).collect();
        Message::Have(Known { vector: self.replica.log.vector().clone(), early })
    }

    /// These must spread too, because a lost disk may have had the only copy of an update in their past.
    fn applied_early(&self) -> impl Iterator<Item = &Arc<SiteUpdate>> {
        self.replica.early.values().filter(|update| !self.settings.causal_delivery && update.delta.is_none())
    }

    /// The updates of the last round are left out, because they are probably still on their way.
    fn send_missing(&self, to: ServerId, known: &Known, out: &mut Out<Self>) {
        let early = self.applied_early().filter(|update| !known.vector.has(update.dot));
        let missing = self.replica.log.missing(&known.vector, self.log_lengths[0]).chain(early);
        let missing = missing.filter(|update| !known.early.contains(&update.dot));
        let batch: Vec<Arc<SiteUpdate>> = missing.take(BATCH_LIMIT).cloned().collect();
        if !batch.is_empty() {
            out.send(to, Message::Missing(batch));
        }
    }

    pub(super) fn on_missing(&mut self, from: ServerId, updates: &[Arc<SiteUpdate>], out: &mut Out<Self>) {
        let new = updates.iter().filter(|update| !self.replica.has(update)).count();
        if new > 0 {
            out.fact(Fact::CatchingUp { from, updates: new });
        }
        for update in updates {
            self.receive(from, update, out);
        }
        if new > 0 && updates.len() == BATCH_LIMIT {
            out.send(from, self.have());
        }
    }
}
