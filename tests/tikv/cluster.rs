//! The network that runs a script on either implementation.

use std::collections::VecDeque;

use crate::script::Step;

/// What is compared of one server.
#[derive(Debug, PartialEq, Eq)]
pub struct State {
    pub is_up: bool,
    pub is_leader: bool,
    pub term: u64,
    pub commit_index: u64,
    /// Each entry's term, and its proposal unless it is a no-op.
    pub log: Vec<(u64, Option<u64>)>,
}

pub enum Input<M> {
    Timeout,
    Heartbeat,
    Proposal(u64),
    Message(usize, M),
}

/// One server of an implementation.
pub trait Node {
    type Message;

    fn is_about_votes(message: &Self::Message) -> bool;
    /// Handles an input, syncs the disk, and returns the messages to send with their receivers.
    fn handle(&mut self, input: Input<Self::Message>) -> Vec<(usize, Self::Message)>;
    /// Forgets everything that is not on disk.
    fn reload(&mut self);
    fn is_leader(&self) -> bool;
    fn state(&self, is_up: bool) -> State;
}

pub struct Cluster<N: Node> {
    nodes: Vec<N>,
    is_up: Vec<bool>,
    in_flight: VecDeque<(usize, usize, N::Message)>,
    proposals: u64,
}

impl<N: Node> Cluster<N> {
    pub fn new(nodes: impl Iterator<Item = N>) -> Self {
        let nodes: Vec<N> = nodes.collect();
        Self { is_up: vec![true; nodes.len()], nodes, in_flight: VecDeque::new(), proposals: 0 }
    }

    pub fn states(&self) -> Vec<State> {
        self.nodes.iter().zip(&self.is_up).map(|(node, &is_up)| node.state(is_up)).collect()
    }

    pub fn run(&mut self, step: &Step) {
        match *step {
            Step::Election { ref candidates, ref lost_links } => {
                for &candidate in candidates {
                    self.handle(candidate, Input::Timeout);
                }
                self.deliver(|link, message| N::is_about_votes(message) && !lost_links.contains(&link));
            }
            Step::Replication { leader, proposals, ref followers } => self.replicate(leader, proposals, followers),
            Step::Crash(server) => {
                self.nodes[server].reload();
                self.is_up[server] = false;
            }
            Step::Restart(server) => self.is_up[server] = true,
        }
        self.in_flight.clear();
    }

    fn replicate(&mut self, leader: usize, proposals: u64, followers: &[usize]) {
        for _ in 0..proposals {
            self.proposals += 1;
            self.handle(leader, Input::Proposal(self.proposals));
        }
        for &follower in followers.iter().flat_map(|follower| [follower; 2]) {
            // How much a deposed leader still has in flight depends on its flow control.
            if !self.nodes[leader].is_leader() {
                return;
            }
            self.handle(leader, Input::Heartbeat);
            self.deliver(|(from, to), _| from == follower || to == follower);
        }
    }

    /// Delivers the chosen messages and those they cause, oldest first. The others stay in flight.
    fn deliver(&mut self, is_chosen: impl Fn((usize, usize), &N::Message) -> bool) {
        let mut delayed = VecDeque::new();
        while let Some((from, to, message)) = self.in_flight.pop_front() {
            if is_chosen((from, to), &message) {
                self.handle(to, Input::Message(from, message));
            } else {
                delayed.push_back((from, to, message));
            }
        }
        self.in_flight = delayed;
    }

    fn handle(&mut self, server: usize, input: Input<N::Message>) {
        if self.is_up[server] {
            let mut sent = self.nodes[server].handle(input);
            // The order of a broadcast is arbitrary, but it decides who gets a vote.
            sent.sort_by_key(|(to, _)| *to);
            self.in_flight.extend(sent.into_iter().map(|(to, message)| (server, to, message)));
        }
    }
}
