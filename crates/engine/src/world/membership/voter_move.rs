//! Which voters a moving group should have now, as a pure function of its servers' state.

use crate::replication::majority;
use crate::replication::reconfiguration::{MoveStep, Reconfiguration};
use crate::sim::ServerId;

#[derive(Clone, Default)]
pub(super) struct VoterMove<'a> {
    pub wanted: &'a [ServerId],
    /// The members that the group was last told to have.
    pub announced: &'a [ServerId],
    pub voters: Vec<ServerId>,
    pub leader: Option<ServerId>,
    pub is_new: bool,
    pub given_up: Vec<ServerId>,
    /// The servers whose disks are full or stalled. They still answer, so the leader would count on them.
    pub faulty: Vec<ServerId>,
    pub unreachable: Vec<ServerId>,
    /// Whether the file fails its checksum on every wanted server.
    pub is_corrupt: bool,
}

impl VoterMove<'_> {
    fn reconfiguration(&self) -> Reconfiguration<'_> {
        let usable = self.wanted.iter().filter(|id| !self.faulty.contains(id) && !self.unreachable.contains(id));
        let may_stall =
            self.wants_faulty_disk() && (usable.count() < majority(self.wanted.len()) || self.leader.is_none());
        Reconfiguration {
            wanted: self.wanted,
            members: &self.voters,
            standbys: &[],
            leader: self.leader,
            needs_surplus: may_stall || self.is_corrupt,
        }
    }

    fn wants_faulty_disk(&self) -> bool {
        self.wanted.iter().any(|server| self.faulty.contains(server))
    }

    /// A leader that is removed chooses its successor by the logs alone, so it must be told of a healthy one first.
    pub fn needs_transfer(&self) -> bool {
        self.wants_faulty_disk() && matches!(self.reconfiguration().step(), MoveStep::HandOver(_))
    }

    /// The old and the new voters, without those that would only raise the majority.
    pub fn involved(&self) -> Vec<ServerId> {
        let mut all = [self.wanted, &self.reconfiguration().surplus()].concat();
        let may_return = |server: &ServerId| !self.given_up.contains(server);
        if all.iter().any(may_return) {
            all.retain(may_return);
        }
        let is_kept = |server: &ServerId| self.voters.contains(server) && self.announced.contains(server);
        let may_join = |server: &ServerId| is_kept(server) || !self.faulty.contains(server);
        if !self.is_new && all.iter().any(may_join) {
            all.retain(may_join);
        }
        all
    }

    pub fn members(&self) -> Vec<ServerId> {
        if self.reconfiguration().step().is_wait() || self.needs_transfer() {
            return self.involved();
        }
        // A surplus voter that can't store entries leaves first, while the others still make a majority.
        let leaves_first = |server: &ServerId| !self.wanted.contains(server) && self.faulty.contains(server);
        if self.voters.iter().any(leaves_first) {
            self.involved().into_iter().filter(|server| !leaves_first(server)).collect()
        } else {
            self.wanted.to_vec()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);
    const S3: ServerId = ServerId(3);
    const S4: ServerId = ServerId(4);

    #[test]
    fn the_old_voter_stays_until_the_new_ones_can_do_without_it() {
        let all = [S2, S3, S4, S1];
        let ready = || VoterMove {
            wanted: &[S2, S3, S4],
            announced: &all,
            voters: all.to_vec(),
            leader: Some(S1),
            ..VoterMove::default()
        };
        let joining = || VoterMove { voters: vec![S1, S2, S3], ..ready() };
        for (state, members, needs_transfer) in [
            (ready(), &[S2, S3, S4][..], false),
            (joining(), &all, false),
            (VoterMove { given_up: vec![S4], ..joining() }, &[S2, S3, S1], false),
            (VoterMove { faulty: vec![S4], ..joining() }, &[S2, S3, S1], false),
            (VoterMove { is_corrupt: true, ..ready() }, &all, false),
            (VoterMove { faulty: vec![S4], ..ready() }, &all, true),
            (VoterMove { faulty: vec![S4], unreachable: vec![S3], ..ready() }, &all, false),
            (VoterMove { wanted: &[S2], faulty: vec![S4], ..ready() }, &[S2, S3, S1], false),
        ] {
            assert_eq!(state.members(), members);
            assert_eq!(state.needs_transfer(), needs_transfer);
        }
    }
}
