//! The leader's side of log replication (§5.3), with heartbeats and check-quorum (thesis §6.2).

use super::leadership::{Leadership, Progress};
use super::{AppendResult, Entry, Fact, Operation, Raft, RaftOut, Role, Round, Rpc};
use crate::replication::{ConsensusLog as _, Note, Position, Voter};
use crate::sim::Time;

impl Raft {
    pub(super) fn become_leader(&mut self, now: Time, out: &mut RaftOut) {
        // A candidate's log is on disk before it asks for votes.
        let stored_index = self.log.last().index;
        self.role = Role::Leader(Box::new(Leadership { stored_index, ..Leadership::default() }));
        self.leader = Some(self.identity.server);
        self.timer = None;
        self.timer_number += 1;
        out.note(Note::BecamePrimary(self.term));
        self.update_peers();
        if self.settings().no_op_on_election {
            self.next_round(now);
            self.propose(Operation::NoOp, out);
        } else {
            self.send_heartbeats(now, out);
        }
    }

    pub(super) fn next_position(&self) -> Position {
        Position { epoch: self.term, index: self.log.last().index + 1 }
    }

    /// Appends an entry and sends it, in parallel with the leader's own disk write (thesis §10.2.1).
    pub(super) fn propose(&mut self, operation: Operation, out: &mut RaftOut) {
        self.append(Entry { position: self.next_position(), operation }, out);
        for place in 0..self.peer_count() {
            if self.peer_at(place).is_some_and(|peer| !peer.is_probing) {
                self.send_entries(place, out);
            }
        }
    }

    fn peer_count(&self) -> usize {
        self.leadership().map_or(0, |leadership| leadership.peers.len())
    }

    pub(super) fn peer_at(&mut self, place: usize) -> Option<&mut Progress> {
        self.leadership_mut()?.peers.get_mut(place)
    }

    /// Sends a server the entries from its `next_index` on, or the snapshot if they are gone.
    fn send_entries(&mut self, place: usize, out: &mut RaftOut) {
        let Some(peer) = self.peer_at(place).copied() else { return };
        if peer.next_index <= self.log.snapshot_end().index {
            return self.send_snapshot(place, out);
        }
        let entries = self.log.entries_from(peer.next_index, self.settings().entries_per_append);
        if let Some(peer) = self.peer_at(place).filter(|peer| !peer.is_probing) {
            peer.next_index += entries.len() as u64;
        }
        self.send_append(&peer, entries, out);
    }

    fn send_append(&self, peer: &Progress, entries: Vec<Entry>, out: &mut RaftOut) {
        let index = peer.next_index - 1;
        let (Some(leadership), Some(epoch)) = (self.leadership(), self.log.term_at(index)) else { return };
        let previous = Position { epoch, index };
        let commit_index = self.commit_index;
        let round = leadership.round;
        out.send(peer.voter.server, self.message(Rpc::AppendEntries { previous, entries, commit_index, round }));
    }

    fn next_round(&mut self, now: Time) {
        if let Some(leadership) = self.leadership_mut() {
            leadership.round = Round { number: leadership.round.number + 1, began: now };
        }
    }

    /// A heartbeat goes through the consistency check too, so its reply reveals lost entries.
    pub(super) fn send_heartbeats(&mut self, now: Time, out: &mut RaftOut) {
        self.next_round(now);
        let first_index = self.log.snapshot_end().index + 1;
        for place in 0..self.peer_count() {
            let Some(peer) = self.peer_at(place) else { continue };
            peer.next_index = peer.next_index.max(first_index);
            let peer = *peer;
            self.send_append(&peer, Vec::new(), out);
        }
    }

    pub(super) fn on_heartbeat_interval(&mut self, now: Time, out: &mut RaftOut) {
        if self.leadership().is_none() {
            return;
        }
        if self.settings().check_quorum && !self.has_active_majority(self.log.voters()) {
            out.fact(Fact::QuorumLost);
            return self.become_follower(now, self.term, out);
        }
        self.send_heartbeats(now, out);
        self.update_peers();
        self.expire_transfer(out);
        self.change_membership(out);
        for peer in self.leadership_mut().into_iter().flat_map(|leadership| &mut leadership.peers) {
            peer.silent_intervals += 1;
        }
    }

    /// Whether so many heartbeat intervals are shorter than an election timeout.
    pub(super) fn is_within_timeout(&self, intervals: u64) -> bool {
        intervals.saturating_mul(self.identity.control.heartbeat_every.as_micros())
            < self.settings().longest_timeout().as_micros()
    }

    /// Whether a majority of these voters has replied within an election timeout.
    pub(super) fn has_active_majority(&self, voters: &[Voter]) -> bool {
        self.majority_value(voters, true, |peer| self.is_within_timeout(peer.silent_intervals))
    }

    /// The highest value that a majority of these voters has reached, given the leader's own and that of each follower.
    pub(super) fn majority_value<T: Copy + Default + Ord>(
        &self,
        voters: &[Voter],
        own: T,
        of_peer: impl Fn(&Progress) -> T,
    ) -> T {
        let value = |voter: &Voter| {
            let peer = || self.leadership().and_then(|leadership| leadership.peer(*voter));
            if *voter == self.me() { own } else { peer().map_or_default(&of_peer) }
        };
        let values: Vec<T> = voters.iter().map(value).collect();
        let mut best = T::default();
        for candidate in &values {
            if *candidate > best && 2 * values.iter().filter(|other| *other >= candidate).count() > values.len() {
                best = *candidate;
            }
        }
        best
    }

    pub(super) fn on_append_reply(
        &mut self,
        now: Time,
        sender: Voter,
        result: AppendResult,
        round: Round,
        out: &mut RaftOut,
    ) {
        let Some(place) = self.place_of(sender) else { return };
        let last_index = self.log.last().index;
        let Some(peer) = self.peer_at(place) else { return };
        let before = *peer;
        peer.round = peer.round.max(round);
        peer.silent_intervals = 0;
        match result {
            AppendResult::Matched { index, .. } => {
                peer.match_index = peer.match_index.max(index.min(last_index));
                peer.is_probing &= peer.match_index + 1 < peer.next_index;
                peer.next_index = peer.next_index.max(peer.match_index + 1);
                let after = *peer;
                if after.match_index > before.match_index {
                    self.note_ack(after, out);
                    self.continue_transfer(out);
                }
                if !after.is_probing && after.next_index <= last_index {
                    self.send_entries(place, out);
                }
            }
            AppendResult::Mismatch { previous_index, hint } => {
                let is_outdated =
                    round < before.round || (before.is_probing && previous_index + 1 != before.next_index);
                if !is_outdated {
                    self.back_up(place, hint, out);
                }
            }
        }
        self.advance_commit_index(now, out);
    }

    /// Finds the sender among the peers. A server that has a new disk starts from nothing.
    fn place_of(&mut self, sender: Voter) -> Option<usize> {
        let peers = &mut self.leadership_mut()?.peers;
        let place = peers.iter().position(|peer| peer.voter.server == sender.server)?;
        if sender.disk > peers[place].voter.disk {
            peers[place] = Progress::new(sender, peers[place].next_index);
        }
        (peers[place].voter == sender).then_some(place)
    }

    /// §5.3: after a rejection the leader lowers `next_index` and retries. The hint lets it skip whole terms.
    fn back_up(&mut self, place: usize, hint: Position, out: &mut RaftOut) {
        let mut index = self.log.last_possible_match(hint).index;
        if self.log.term_at(index).is_some_and(|term| term > hint.epoch) {
            // The logs differ even at the end of the snapshot.
            index = index.saturating_sub(1);
        }
        if let Some(peer) = self.peer_at(place) {
            peer.next_index = index + 1;
            peer.match_index = peer.match_index.min(index);
            peer.is_probing = true;
        }
        self.send_entries(place, out);
    }

    /// The other voters that have the entry at an index.
    pub(super) fn acks(&self, index: u64) -> usize {
        let peers = self.leadership().into_iter().flat_map(|leadership| &leadership.peers);
        peers.filter(|peer| peer.match_index >= index && self.log.voters().contains(&peer.voter)).count()
    }

    fn note_ack(&self, peer: Progress, out: &mut RaftOut) {
        let by = peer.voter.server;
        let index = peer.match_index;
        if index > self.commit_index && self.log.voters().contains(&peer.voter) {
            out.note(Note::Acknowledged { by, index, acks: self.acks(index), acks_needed: self.quorum() - 1 });
        }
    }

    /// An entry has reached this server's disk.
    pub(super) fn on_stored(&mut self, entry: &Entry, out: &mut RaftOut) {
        out.note(entry.update().map_or(Note::EntryOnDisk(entry.position), |update| Note::OnDisk((**update).clone())));
        if let Some(leadership) = self.leadership_mut() {
            leadership.stored_index = entry.position.index;
        }
    }
}
