//! The adapter for our Raft.

use replicarium_engine::replication::raft::{Campaign, Disk, Message, Rpc, Settings};
use replicarium_engine::replication::{
    Change, Effect, Observed as _, OperatorRequest, Protocol as _, Request, WriteId,
};
use replicarium_engine::sim::{ClientId, Content, FileId, NodeId, OperationId, ServerId, Streams, Time};

use crate::cluster::{Input, Node, State};
use crate::server::Server;

pub struct Ours {
    server: Server,
    id: ServerId,
    members: Vec<ServerId>,
    settings: Settings,
    now: Time,
}

impl Ours {
    pub fn new(server: usize, size: usize, settings: Settings) -> Self {
        let members: Vec<ServerId> = (1..).map(ServerId).take(size).collect();
        let id = members[server];
        let server = Server::start(id, &members, settings, Disk::default(), Streams::new(0));
        Self { server, id, members, settings, now: Time::ZERO }
    }

    /// Whether the other implementation leaves this message unanswered.
    fn is_unanswered(&self, message: &Message) -> bool {
        let is_stale = message.term < self.server.disk.term;
        match message.rpc {
            Rpc::RequestVote { campaign: Campaign::PreVote, .. } => self.is_leader(),
            Rpc::RequestVote { .. } => is_stale,
            Rpc::AppendEntries { .. } => is_stale && !self.settings.pre_vote,
            _ => false,
        }
    }
}

impl Node for Ours {
    type Message = Message;

    fn is_about_votes(message: &Message) -> bool {
        matches!(message.rpc, Rpc::RequestVote { .. } | Rpc::Vote { .. })
    }

    fn handle(&mut self, input: Input<Message>) -> Vec<(usize, Message)> {
        let are_replies_lost = matches!(&input, Input::Message(_, message) if self.is_unanswered(message));
        let now = self.now + self.settings.election_timeout_max;
        self.now = now;
        let effects = self.server.input(now, |raft, out| match input {
            Input::Timeout => raft.on_operator(now, OperatorRequest::TimeOut, out),
            Input::Heartbeat => raft.on_tick(now, out),
            Input::Proposal(number) => {
                let operation = OperationId(number);
                let change = Change::Put(Content::new(b"x"));
                let write = WriteId { operation, attempt: 0 };
                let request = Request::Change { file: FileId(0), change, write };
                raft.on_client(now, NodeId::Client(ClientId(1)), operation, request, out);
            }
            Input::Message(from, message) => raft.on_message(now, self.members[from], message, out),
        });
        let sent = |effect| match effect {
            Effect::Send { to, message } if !are_replies_lost => Some((self.members.binary_search(&to).ok()?, message)),
            _ => None,
        };
        effects.into_iter().filter_map(sent).collect()
    }

    fn reload(&mut self) {
        self.server = Server::start(self.id, &self.members, self.settings, self.server.disk.clone(), Streams::new(0));
    }

    fn is_leader(&self) -> bool {
        self.server.is_leader()
    }

    fn state(&self, is_up: bool) -> State {
        let state = self.server.raft.consensus_state().expect("Raft has a consensus state");
        let log = (1..)
            .map_while(|index| self.server.disk.log.get(index))
            .map(|entry| (entry.position.epoch.0, entry.update().map(|update| update.write.operation.0)))
            .collect();
        State { is_up, is_leader: self.is_leader(), term: state.term.0, commit_index: state.commit_index, log }
    }
}
