//! The primary's duties that are not part of the exercise: resending its log to backups that miss updates, and bringing
//! returning servers up to date.

use std::sync::Arc;

use super::member::{Member, Then};
use super::{Actions, Listed, Message};
use crate::replication::{Incarnation, MemberReport, Membership, Note, Out};
use crate::sim::{ServerId, Span, Time};

/// The log is resent to a lagging backup that has been silent for this long.
pub(super) const RESEND_AFTER: Span = Span::from_millis(150);

/// What a primary knows about a member, which may be itself.
#[derive(Clone, Copy, Debug)]
pub(super) struct Known {
    /// All updates up to here are on its disk.
    pub on_disk: u64,
    /// The incarnation that sent the last ack.
    incarnation: Incarnation,
    /// Whether the log was sent to it in this epoch.
    has_log: bool,
    /// When it last sent an ack, was sent the log, or was up to date.
    heard: Time,
}

impl Known {
    fn nothing(now: Time) -> Self {
        Self { on_disk: 0, incarnation: Incarnation::FIRST, has_log: false, heard: now }
    }
}

impl<S: Listed> Member<S> {
    /// The coordinator has named this server the primary, or has changed its group's members.
    pub(super) fn on_named(&mut self, now: Time, out: &mut Out<Self>) {
        let me = self.group.me;
        let epoch = self.group.epoch;
        let Membership { in_sync, joining, incarnations, .. } = &*self.membership;
        if self.group.is_primary {
            // A server that has caught up counts even before the coordinator knows, unless its disk has changed.
            let has_disk = |member: &ServerId| {
                let disks = (self.known.get(member), incarnations.get(member));
                matches!(disks, (Some(known), Some(named)) if known.incarnation.disk == named.disk)
            };
            let stays = |member: &ServerId| in_sync.contains(member) || (joining.contains(member) && has_disk(member));
            self.group.members.retain(stays);
            self.group.members.extend(in_sync);
            self.known.retain(|member, _| self.group.members.contains(member));
            // Writes that waited for a removed member may be complete now.
            let own = self.known.get(&me).map_or(0, |known| known.on_disk);
            self.on_member_ack(now, me, own, out);
            return;
        }
        self.group.is_primary = true;
        self.group.members.clone_from(in_sync);
        self.known.clear();
        self.follow(epoch, out);
        // Discard what the server knew about the others in an earlier epoch.
        self.server = S::start(self.variant, &self.written);
        out.note(Note::BecamePrimary(epoch));
        let mut actions = Actions::default();
        self.server.on_primary(&self.group, &mut actions);
        self.carry_out(now, actions, out);
        self.after_sync(now, Then::Inherited { epoch, number: self.written.end() }, out);
    }

    pub(super) fn send_log(&mut self, now: Time, to: ServerId, out: &mut Out<Self>) {
        let known = self.known.entry(to).or_insert(Known::nothing(now));
        (known.has_log, known.heard) = (true, now);
        let epoch = self.group.epoch;
        let log = Arc::new(self.written.clone());
        let membership = self.membership.number;
        out.send(to, Message::Log { epoch, log, membership });
    }

    /// Handles an ack from a member or a joining server.
    pub(super) fn on_ack(
        &mut self,
        now: Time,
        from: ServerId,
        number: u64,
        incarnation: Incarnation,
        out: &mut Out<Self>,
    ) {
        let membership = &self.membership;
        let named = membership.incarnation_of(from);
        let is_joining = membership.joining.contains(&from);
        // Ignore a member with a new disk, which the coordinator will remove. A joining server may have any disk, but
        // starts over if its disk changes.
        if !is_joining && (named.disk != incarnation.disk || !membership.in_sync.contains(&from)) {
            return;
        }
        let known = self.known.entry(from).or_insert(Known::nothing(now));
        if is_joining && known.incarnation.disk != incarnation.disk {
            *known = Known { on_disk: 0, ..*known };
            self.group.members.remove(&from);
        }
        // An ack in this epoch implies that the sender has the log.
        (known.incarnation, known.heard, known.has_log) = (incarnation, now, true);
        known.on_disk = known.on_disk.max(number);
        let on_disk = known.on_disk;
        if self.group.members.contains(&from) {
            self.on_member_ack(now, from, number, out);
        } else if on_disk >= self.everywhere() {
            // It has every acknowledged write, so later writes wait for it too.
            self.group.members.insert(from);
            self.report_caught_up(out);
            self.on_member_ack(now, from, on_disk, out);
        }
    }

    pub(super) fn on_member_ack(&mut self, now: Time, from: ServerId, number: u64, out: &mut Out<Self>) {
        let known = self.known.entry(from).or_insert(Known::nothing(now));
        known.on_disk = known.on_disk.max(number);
        if from != self.group.me {
            let has_it = |member: &ServerId| self.known.get(member).is_some_and(|known| known.on_disk >= number);
            let acks = self.group.backups().filter(has_it).count();
            let acks_needed = self.group.members.len() - 1;
            out.note(Note::Acknowledged { by: from, index: number, acks, acks_needed });
        }
        let mut actions = Actions::default();
        self.server.on_ack(&self.group, from, number, &mut actions);
        self.carry_out(now, actions, out);
    }

    /// The highest number up to which all updates are on every member's disk.
    fn everywhere(&self) -> u64 {
        let on_disk = |member: &ServerId| self.known.get(member).map_or(0, |known| known.on_disk);
        self.group.members.iter().map(on_disk).min().unwrap_or(0)
    }

    fn report_caught_up(&self, out: &mut Out<Self>) {
        let epoch = self.group.epoch;
        let membership = self.membership.number;
        for replica in self.group.members.intersection(&self.membership.joining).copied() {
            if let Some(Known { incarnation, .. }) = self.known.get(&replica).copied() {
                out.report(MemberReport::CaughtUp { epoch, membership, replica, incarnation });
            }
        }
    }

    /// Resends the log to lagging members, and sends it to returning servers.
    pub(super) fn watch_members(&mut self, now: Time, out: &mut Out<Self>) {
        let me = self.group.me;
        let end = self.written.end();
        let others = self.group.members.union(&self.membership.joining).copied().filter(|member| *member != me);
        for member in others.collect::<Vec<_>>() {
            let comes_back = !self.group.members.contains(&member);
            let known = self.known.entry(member).or_insert(Known::nothing(now));
            if known.has_log && known.on_disk >= end {
                known.heard = now;
            }
            let is_silent = known.has_log && now.since(known.heard) >= RESEND_AFTER;
            if is_silent || (comes_back && !known.has_log) {
                self.send_log(now, member, out);
            }
        }
        self.report_caught_up(out);
        // Every member has all acknowledged writes, so any of them may leave.
        let epoch = self.group.epoch;
        let membership = self.membership.number;
        for replica in self.membership.leaving.iter().chain(&self.membership.departed).copied() {
            out.report(MemberReport::MayLeave { epoch, membership, replica });
        }
    }
}
