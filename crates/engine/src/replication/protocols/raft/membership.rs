//! Membership changes, one server at a time (thesis §4), and leadership transfer (thesis §3.10).

use super::leadership::{Progress, Transfer};
use super::{Fact, Operation, Raft, RaftOut, Rpc};
use crate::replication::{ConsensusLog as _, Voter};
use crate::sim::{ServerId, Time};

/// A change of the configuration.
#[derive(Clone, Copy)]
enum ConfigurationStep {
    Add(Voter),
    Remove(Voter),
}

impl Raft {
    pub(super) fn set_wanted(&mut self, members: &[ServerId]) {
        if self.wanted != members
            && let Some(leadership) = self.leadership_mut()
        {
            leadership.round_before_change = leadership.round.number;
        }
        self.wanted = members.to_vec();
    }

    /// The leader replicates to the voters, to the learners, and to a removed server until that knows of its removal.
    pub(super) fn update_peers(&mut self) {
        let Some(mut peers) = self.leadership_mut().map(|leadership| core::mem::take(&mut leadership.peers)) else {
            return;
        };
        let voters = self.log.voters();
        let changed_at = self.log.configuration_index();
        peers.retain(|peer| {
            let server = peer.voter.server;
            let is_informed = peer.match_index.min(self.commit_index) >= changed_at;
            self.wanted.contains(&server)
                || voters.iter().any(|voter| voter.server == server)
                || (!is_informed && self.is_within_timeout(peer.silent_intervals))
        });
        // A learner's first reply tells which disk it has.
        let learners = self.wanted.iter().map(|server| self.voter(*server, 0));
        for voter in voters.iter().copied().chain(learners) {
            if voter.server != self.identity.server && !peers.iter().any(|peer| peer.voter.server == voter.server) {
                peers.push(Progress::new(voter, self.log.last().index + 1));
            }
        }
        if let Some(leadership) = self.leadership_mut() {
            leadership.peers = peers;
        }
    }

    /// Takes the next step from the current configuration to the wanted one.
    pub(super) fn change_membership(&mut self, out: &mut RaftOut) {
        if self.leadership().is_some_and(|leadership| leadership.transfer.is_some()) {
            return;
        }
        let Some(step) = self.next_step() else { return };
        // Majorities of two configurations overlap only if they differ by one server. So the previous change must be
        // committed, and so must an entry of this term, which rules out an earlier leader's competing change.
        // The thesis lacked the second condition until 2015.
        let is_pending = self.log.configuration_index() > self.commit_index;
        if is_pending || (self.identity.control.commit_before_change && !self.has_committed_in_term()) {
            if self.log.last().epoch != self.term {
                self.propose(Operation::NoOp, out);
            }
            return;
        }
        let mut voters = self.log.voters().to_vec();
        match step {
            ConfigurationStep::Add(learner) => {
                voters.insert(voters.partition_point(|voter| voter.server < learner.server), learner);
                out.fact(Fact::VoterAdded { server: learner.server });
            }
            ConfigurationStep::Remove(voter) if self.is_needed(voter) => return,
            ConfigurationStep::Remove(voter) if voter == self.me() => return self.hand_over(out),
            ConfigurationStep::Remove(voter) => {
                voters.retain(|other| *other != voter);
                out.fact(Fact::VoterRemoved { server: voter.server, lost_disk: self.wanted.contains(&voter.server) });
            }
        }
        self.propose(Operation::Configuration(voters.into()), out);
    }

    /// Servers are added before others are removed, and a learner gets its vote only after it has caught up (§4.2.1).
    fn next_step(&self) -> Option<ConfigurationStep> {
        let voters = self.log.voters();
        let is_learner = |peer: &&Progress| {
            !voters.contains(&peer.voter)
                && self.wanted.contains(&peer.voter.server)
                && self.is_within_timeout(peer.silent_intervals)
        };
        let mut learners = self.leadership()?.peers.iter().filter(is_learner).peekable();
        if learners.peek().is_some() {
            let learner = learners.find(|peer| self.is_ready_to_vote(peer))?.voter;
            let old_self = voters.iter().find(|voter| voter.server == learner.server);
            return Some(old_self.map_or(ConfigurationStep::Add(learner), |old| ConfigurationStep::Remove(*old)));
        }
        let unwanted = voters.iter().filter(|voter| !self.wanted.contains(&voter.server));
        // Silent voters must go first if the others would have no majority otherwise.
        let first = unwanted.min_by_key(|voter| (**voter == self.me(), self.is_needed(**voter)));
        first.map(|voter| ConfigurationStep::Remove(*voter))
    }

    /// A learner that raises the majority must be known to run, so a reply from before the change is not enough.
    fn is_ready_to_vote(&self, learner: &Progress) -> bool {
        let Some(leadership) = self.leadership() else { return false };
        let raises_majority = !self.log.voters().len().is_multiple_of(2);
        let last_ignored_round = if raises_majority { leadership.round_before_change } else { 0 };
        learner.round.number > last_ignored_round && learner.match_index >= self.commit_index
    }

    /// Whether the other voters might have no majority. A configuration applies before it is committed, so a wrong
    /// removal can't be taken back. Only a voter that has replied since the change was asked for is known to run.
    fn is_needed(&self, voter: Voter) -> bool {
        let Some(leadership) = self.leadership() else { return true };
        // With an even number of voters, the removal also lowers the majority.
        let lowers_majority = self.log.voters().len().is_multiple_of(2);
        let is_confirmed = |peer: &Progress| {
            (lowers_majority || peer.round.number > leadership.round_before_change)
                && self.is_within_timeout(peer.silent_intervals)
        };
        let others: Vec<Voter> = self.log.voters().iter().copied().filter(|other| *other != voter).collect();
        !self.majority_value(&others, true, is_confirmed)
    }

    /// A leader that is to be removed lets its successor do that.
    fn hand_over(&mut self, out: &mut RaftOut) {
        let peers = self.leadership().into_iter().flat_map(|leadership| &leadership.peers);
        let active = peers.filter(|peer| self.is_within_timeout(peer.silent_intervals));
        let best = active.filter(|peer| self.log.voters().contains(&peer.voter)).max_by_key(|peer| peer.match_index);
        if let Some(server) = best.map(|peer| peer.voter.server) {
            self.begin_transfer(server, out);
        }
    }

    /// Thesis §4.2.2: a leader that is not in the configuration steps down once that is committed.
    pub(super) fn step_down_if_removed(&mut self, now: Time, out: &mut RaftOut) {
        if self.log.configuration_index() <= self.commit_index && !self.log.voters().contains(&self.me()) {
            self.become_follower(now, self.term, out);
        }
    }

    pub(super) fn begin_transfer(&mut self, server: ServerId, out: &mut RaftOut) {
        let target = self.log.voters().iter().copied().find(|voter| voter.server == server && *voter != self.me());
        if let (Some(to), Some(leadership)) = (target, self.leadership_mut()) {
            leadership.transfer = Some(Transfer { to, intervals: 0 });
            out.fact(Fact::TransferStarted { to: server });
            self.continue_transfer(out);
        }
    }

    /// Once the target has the whole log, it is told to start an election.
    pub(super) fn continue_transfer(&mut self, out: &mut RaftOut) {
        let last_index = self.log.last().index;
        let Some(leadership) = self.leadership_mut() else { return };
        let Some(Transfer { to, .. }) = leadership.transfer else { return };
        if leadership.peer(to).is_some_and(|peer| peer.match_index == last_index) {
            leadership.has_sent_timeout_now = true;
            out.send(to.server, self.message(Rpc::TimeoutNow));
        }
    }

    /// A transfer that takes longer than an election timeout is abandoned.
    pub(super) fn expire_transfer(&mut self, out: &mut RaftOut) {
        let Some(Transfer { to, intervals }) = self.leadership().and_then(|leadership| leadership.transfer) else {
            return;
        };
        let transfer = self.is_within_timeout(intervals).then_some(Transfer { to, intervals: intervals + 1 });
        if transfer.is_none() {
            out.fact(Fact::TransferAbandoned { to: to.server });
        }
        if let Some(leadership) = self.leadership_mut() {
            leadership.transfer = transfer;
        }
    }
}
