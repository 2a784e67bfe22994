//! The adapter for the `raft` crate.

use raft::eraftpb::{Entry, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};

use crate::cluster::{Input, Node, State};

pub struct Theirs {
    node: RawNode<MemStorage>,
    config: Config,
}

impl Theirs {
    pub fn new(server: usize, size: usize, pre_vote: bool) -> Self {
        let config = Config { pre_vote, max_size_per_msg: raft::NO_LIMIT, ..Config::new(server as u64 + 1) };
        let disk = MemStorage::new_with_conf_state((1..=size as u64, []));
        Self { node: start(&config, disk), config }
    }

    fn sync(&mut self) -> Vec<Message> {
        let mut sent = Vec::new();
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            self.node.store().wl().append(ready.entries()).expect("the entries continue the log");
            if let Some(hard_state) = ready.hs() {
                self.node.store().wl().set_hardstate(hard_state.clone());
            }
            sent.extend(ready.take_messages());
            sent.extend(ready.take_persisted_messages());
            sent.extend(self.node.advance(ready).take_messages());
            self.node.advance_apply();
        }
        sent
    }
}

fn start(config: &Config, disk: MemStorage) -> RawNode<MemStorage> {
    RawNode::new(config, disk, &slog::Logger::root(slog::Discard, slog::o!())).expect("the configuration is valid")
}

impl Node for Theirs {
    type Message = Message;

    fn is_about_votes(message: &Message) -> bool {
        use MessageType::{MsgRequestPreVote, MsgRequestPreVoteResponse, MsgRequestVote, MsgRequestVoteResponse};
        matches!(
            message.msg_type,
            MsgRequestVote | MsgRequestVoteResponse | MsgRequestPreVote | MsgRequestPreVoteResponse
        )
    }

    fn handle(&mut self, input: Input<Message>) -> Vec<(usize, Message)> {
        match input {
            Input::Timeout => self.node.campaign().expect("a voter may campaign"),
            Input::Heartbeat => self.node.ping(),
            Input::Proposal(number) => {
                self.node.propose(Vec::new(), number.to_le_bytes().to_vec()).expect("a leader takes proposals");
            }
            Input::Message(_, message) if message.msg_type == MessageType::MsgRequestPreVote && self.is_leader() => {}
            Input::Message(_, mut message) => {
                if Self::is_about_votes(&message) {
                    (message.commit, message.commit_term) = (0, 0);
                }
                self.node.step(message).expect("the message is from a peer");
            }
        }
        let addressed = |message: Message| (usize::try_from(message.to - 1).expect("ids are small"), message);
        self.sync().into_iter().map(addressed).collect()
    }

    fn reload(&mut self) {
        let disk = self.node.store().clone();
        disk.wl().mut_hard_state().commit = 0;
        self.node = start(&self.config, disk);
    }

    fn is_leader(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    fn state(&self, is_up: bool) -> State {
        let raft = &self.node.raft;
        let compared = |entry: &Entry| (entry.term, entry.data[..].try_into().ok().map(u64::from_le_bytes));
        let log = raft.raft_log.all_entries().iter().map(compared).collect();
        State { is_up, is_leader: self.is_leader(), term: raft.term, commit_index: raft.raft_log.committed, log }
    }
}
