//! Leader election (§5.2), the election restriction (§5.4.1) and pre-vote (thesis §9.6).

use super::{Campaign, Deferred, Fact, Message, Raft, RaftOut, ReadMode, Role, Rpc, Timer, VoteRefusal};
use crate::replication::{ConsensusLog as _, ElectionTimer, Epoch, Note, Position, Voter};
use crate::sim::{ServerId, Span, Time};

/// The arguments of `RequestVote`.
#[derive(Clone, Copy)]
pub(super) struct VoteRequest {
    pub candidate: ServerId,
    pub term: Epoch,
    pub campaign: Campaign,
    pub last: Position,
    pub voter_disk: u32,
}

impl Raft {
    /// Each timeout is drawn anew, so that split votes are rare and don't repeat.
    pub(super) fn reset_election_timer(&mut self, now: Time, out: &mut RaftOut) {
        let shortest = self.settings().election_timeout_min;
        let spread = self.settings().longest_timeout().as_micros() - shortest.as_micros();
        let after = shortest + Span::from_micros(self.random.as_mut().map_or(0, |random| random.below(spread + 1)));
        self.timer = Some(ElectionTimer { set: now, expires: now + after });
        self.timer_number += 1;
        out.set_timer(after, Timer::Election(self.timer_number));
    }

    /// Thesis §4.2.2: until its removal is committed, a server may have entries without which nobody else can win.
    pub(super) fn may_campaign(&self) -> bool {
        let is_voter =
            [self.log.voters(), self.log.voters_at(self.commit_index)].iter().any(|all| all.contains(&self.me()));
        is_voter && self.leadership().is_none() && !self.is_disk_stalled()
    }

    pub(super) fn on_election_timeout(&mut self, now: Time, out: &mut RaftOut) {
        if self.leadership().is_some() {
            return;
        }
        self.leader = None;
        if !self.may_campaign() {
            return self.reset_election_timer(now, out);
        }
        if matches!(self.role, Role::Candidate) {
            out.fact(Fact::ElectionTimedOut { term: self.term, votes: self.vote_count(), needed: self.quorum() });
        }
        self.campaign(now, if self.settings().pre_vote { Campaign::PreVote } else { Campaign::Election }, out);
    }

    pub(super) fn campaign(&mut self, now: Time, campaign: Campaign, out: &mut RaftOut) {
        self.leader = None;
        self.votes = vec![self.me()];
        self.reset_election_timer(now, out);
        if campaign == Campaign::PreVote {
            self.role = Role::PreCandidate;
            out.fact(Fact::PreVoteStarted { term: self.term.next() });
            return self.request_votes(now, campaign, out);
        }
        self.role = Role::Candidate;
        self.term = self.term.next();
        self.voted_for = Some(self.identity.server);
        out.note(Note::BecameCandidate(self.term));
        self.persist_term_and_vote(out);
        self.after_sync.put_off(Deferred::RequestVotes(self.term, campaign));
    }

    pub(super) fn request_votes(&mut self, now: Time, campaign: Campaign, out: &mut RaftOut) {
        let term = if campaign == Campaign::PreVote { self.term.next() } else { self.term };
        for voter in self.log.voters().iter().filter(|voter| voter.server != self.identity.server) {
            let rpc = Rpc::RequestVote { campaign, last: self.log.last(), voter_disk: voter.disk };
            out.send(voter.server, Message { term, ..self.message(rpc) });
        }
        self.count_votes(now, out);
    }

    pub(super) fn on_request_vote(&mut self, now: Time, request: VoteRequest, out: &mut RaftOut) {
        let VoteRequest { candidate, term, campaign, .. } = request;
        let is_pre_vote = campaign == Campaign::PreVote;
        if let Some(reason) = self.refusal(now, request) {
            out.fact(Fact::VoteRefused { candidate, term, is_pre_vote, reason });
            if !self.settings().reset_timer_on_grant_only && self.leadership().is_none() {
                self.reset_election_timer(now, out);
            }
            return self.reply(candidate, Rpc::Vote { is_pre_vote, is_granted: false }, out);
        }
        out.fact(Fact::VoteGranted { candidate, term, is_pre_vote });
        let vote = Rpc::Vote { is_pre_vote, is_granted: true };
        if is_pre_vote {
            return out.send(candidate, Message { term, ..self.message(vote) });
        }
        self.role = Role::Follower;
        self.votes.clear();
        self.voted_for = Some(candidate);
        self.persist_term_and_vote(out);
        self.reset_election_timer(now, out);
        self.reply(candidate, vote, out);
    }

    fn refusal(&self, now: Time, request: VoteRequest) -> Option<VoteRefusal> {
        let other_vote = self.voted_for.filter(|voted| *voted != request.candidate && request.term == self.term);
        if request.term < self.term {
            Some(VoteRefusal::LaterTerm(self.term))
        } else if request.voter_disk != self.me().disk {
            Some(VoteRefusal::NewDisk)
        } else if let Some(voted) = other_vote {
            Some(VoteRefusal::AlreadyVoted(voted))
        } else if self.protects_leader(now, request.campaign) {
            Some(VoteRefusal::HasLeader)
        } else if !self.is_up_to_date(request.last) {
            Some(if self.settings().compare_last_term { VoteRefusal::NewerLog } else { VoteRefusal::LongerLog })
        } else {
            None
        }
    }

    /// §5.4.1: the log with the later last term is more up to date. With equal terms, the longer one is.
    fn is_up_to_date(&self, candidate: Position) -> bool {
        let own = self.log.last();
        match (self.settings().election_restriction, self.settings().compare_last_term) {
            (false, _) => true,
            (true, false) => candidate.index >= own.index,
            (true, true) => (candidate.epoch, candidate.index) >= (own.epoch, own.index),
        }
    }

    /// Whether the server refuses because it heard from a leader within the minimum election timeout (thesis §4.2.3).
    /// Pre-votes always need this. Real votes need it only if leases depend on it.
    pub(super) fn protects_leader(&self, now: Time, campaign: Campaign) -> bool {
        let applies = match campaign {
            Campaign::PreVote => true,
            Campaign::Election => self.settings().read_mode == ReadMode::Lease,
            Campaign::Transfer => false,
        };
        let is_recent = |heard: Time| heard <= now && now.since(heard) < self.settings().election_timeout_min;
        applies && (self.leadership().is_some() || self.heard_leader_at.is_some_and(is_recent))
    }

    pub(super) fn on_vote(&mut self, now: Time, voter: Voter, term: Epoch, is_pre_vote: bool, out: &mut RaftOut) {
        let is_awaited = match self.role {
            Role::PreCandidate => is_pre_vote && term == self.term.next(),
            Role::Candidate => !is_pre_vote,
            Role::Follower | Role::Leader(_) => false,
        };
        if is_awaited && !self.votes.contains(&voter) {
            self.votes.push(voter);
            let votes = self.vote_count();
            let needed = self.quorum();
            out.fact(Fact::VoteCounted { voter: voter.server, is_pre_vote, votes, needed });
            self.count_votes(now, out);
        }
    }

    fn vote_count(&self) -> usize {
        self.log.voters().iter().filter(|voter| self.votes.contains(voter)).count()
    }

    fn count_votes(&mut self, now: Time, out: &mut RaftOut) {
        if self.vote_count() < self.quorum() {
            return;
        }
        if matches!(self.role, Role::PreCandidate) {
            self.campaign(now, Campaign::Election, out);
        } else {
            self.become_leader(now, out);
        }
    }
}
