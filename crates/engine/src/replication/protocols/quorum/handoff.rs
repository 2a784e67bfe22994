//! Hinted handoff: a server delivers what it keeps for others, and then forgets what doesn't belong to it (§4.6).
//!
//! A server that the ring has moved a file away from hands it to all of its new replicas in the same way.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::disk::{Entry, HintExpiry};
use super::siblings::Siblings;
use super::{Fact, Message, Quorum};
use crate::replication::Out;
use crate::replication::mutation::{Mutation, broken};
use crate::sim::{FileId, ServerId, Time};

impl Quorum {
    /// Asks each replica for which there are hints whether it is back.
    pub(super) fn offer_hints(&mut self, out: &mut Out<Self>) {
        let redirected = |(file, entry): (&FileId, &Entry)| {
            Some((*file, Entry { hints: self.hints_after_rebalancing(entry)?, ..entry.clone() }))
        };
        for (file, entry) in self.entries.all.iter().filter_map(redirected).collect::<Vec<_>>() {
            self.save(file, entry, 0, out);
        }
        let owners: BTreeSet<ServerId> = self.entries.all.values().flat_map(|entry| &entry.hints).copied().collect();
        for owner in owners {
            out.send(owner, Message::Ping);
        }
    }

    /// The hints that an entry should have, if a change of the ring has invalidated its current ones.
    fn hints_after_rebalancing(&self, entry: &Entry) -> Option<Vec<ServerId>> {
        let is_right = entry.hints.iter().all(|owner| self.members.contains(owner));
        if self.members.contains(&self.server) {
            (!is_right).then(|| entry.hints.iter().copied().filter(|owner| self.members.contains(owner)).collect())
        } else {
            (!is_right || entry.hints.is_empty()).then(|| self.members.clone())
        }
    }

    pub(super) fn hand_off(&mut self, owner: ServerId, out: &mut Out<Self>) {
        let hinted = self.entries.all.iter().filter(|(_, entry)| entry.hints.contains(&owner));
        for (file, siblings) in hinted.map(|(file, entry)| (*file, Arc::clone(&entry.siblings))).collect::<Vec<_>>() {
            if broken(Mutation::DropHintEarly) {
                self.on_handoff_stored(owner, file, siblings.digest(), out);
            }
            out.send(owner, Message::Handoff { file, siblings });
        }
    }

    pub(super) fn on_handoff(&mut self, from: ServerId, file: FileId, siblings: &Siblings, out: &mut Out<Self>) {
        self.store(from, file, siblings, None, out);
        // The sender is about to drop its copy, so this one must be intact and must stay here.
        if self.members.contains(&self.server) && !self.is_corrupt(&self.entries.get(file).siblings) {
            self.send_after_sync(from, Message::HandoffStored { file, digest: siblings.digest() }, out);
        }
    }

    pub(super) fn on_handoff_stored(&mut self, owner: ServerId, file: FileId, digest: u64, out: &mut Out<Self>) {
        let mut entry = self.entries.get(file);
        // Values that have arrived since then must still be delivered.
        if entry.siblings.digest() != digest || !entry.hints.contains(&owner) || !self.members.contains(&owner) {
            return;
        }
        entry.hints.retain(|other| *other != owner);
        if entry.hints.is_empty() {
            entry.expiry = None;
        }
        let is_needed = !entry.hints.is_empty() || self.members.contains(&self.server);
        self.save(file, if is_needed { entry } else { Entry::default() }, 0, out);
        out.fact(Fact::HintDelivered { file, owner });
    }

    /// The expiry of an entry's hints after it has merged these values.
    pub(super) fn expiry_after(&self, entry: &Entry, incoming: &Siblings, is_hinted: bool) -> Option<HintExpiry> {
        self.control.hint_lifetime?;
        if !is_hinted {
            // The values are this server's own now, and a write quorum may count on them.
            return entry.expiry.map(|expiry| HintExpiry { drops_values: false, ..expiry });
        }
        let since = entry.expiry.map(|expiry| expiry.since).max(incoming.written_at())?;
        let is_only_hinted = entry.siblings.copies().is_empty() || entry.expiry.is_some_and(|old| old.drops_values);
        Some(HintExpiry { since, drops_values: is_only_hinted && !self.members.contains(&self.server) })
    }

    pub(super) fn expire_hints(&mut self, now: Time, out: &mut Out<Self>) {
        let Some(lifetime) = self.control.hint_lifetime else { return };
        let expired = |(file, entry): (&FileId, &Entry)| {
            entry.expiry.filter(|expiry| now.since(expiry.since) >= lifetime).map(|expiry| (*file, expiry))
        };
        for (file, expiry) in self.entries.all.iter().filter_map(expired).collect::<Vec<_>>() {
            let Entry { siblings, hints, .. } = self.entries.get(file);
            for owner in hints {
                out.fact(Fact::HintExpired { file, owner });
            }
            let mut entry = Entry::default();
            if expiry.drops_values && !self.members.contains(&self.server) {
                for copy in siblings.copies() {
                    out.fact(Fact::HintedCopyDropped { file, version: copy.version });
                }
            } else {
                entry.siblings = siblings;
            }
            self.save(file, entry, 0, out);
        }
    }
}
