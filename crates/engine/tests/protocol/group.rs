//! Servers with disks and timers, between which a test carries each message by hand.

use std::ops::{Index, IndexMut};

use replicarium_engine::replication::{
    Answer, ControlPolicy, Effect, Identity, Incarnation, Note, Out, Protocol, RecordOf, Request, Startup, Stored as _,
    Voter,
};
use replicarium_engine::sim::{Durable as _, OperationId, Purpose, ServerId, Streams, Time};

use super::lab::{CLIENT, FILE};

/// The servers from S1 on.
pub fn first_servers(count: usize) -> Vec<ServerId> {
    (1..).map(ServerId).take(count).collect()
}

/// A state machine, its disk, and the effects that the test has not taken yet.
pub struct Server<P: Protocol> {
    pub state: P,
    pub disk: P::Durable,
    pub now: Time,
    /// Whether records wait for [`Self::sync`]. Otherwise they reach the disk at once.
    pub has_slow_disk: bool,
    pub sent: Vec<(ServerId, P::Message)>,
    pub notes: Vec<Note>,
    pub facts: Vec<P::Fact>,
    answers: Vec<Answer>,
    timers: Vec<P::Timer>,
    unsynced: Vec<RecordOf<P>>,
    synced_count: u64,
    identity: Identity<P::Settings>,
    members: Vec<ServerId>,
}

impl<P: Protocol> Server<P> {
    pub fn new(server: ServerId, members: &[ServerId], settings: P::Settings) -> Self {
        let control = ControlPolicy::default();
        let identity = Identity { server, incarnation: Incarnation::FIRST, control, settings };
        Self::start(identity, members.to_vec(), P::Durable::default(), Time::ZERO)
    }

    fn start(identity: Identity<P::Settings>, members: Vec<ServerId>, disk: P::Durable, now: Time) -> Self {
        let mut state = P::on_start(identity, &disk, &mut Out::new());
        state.on_members(&members);
        let random = Streams::new(0).stream(Purpose::Protocol, (identity.server.0.into(), 0));
        let founders = members.iter().map(|&server| Voter { server, disk: Incarnation::FIRST.disk }).collect();
        let mut server = Self {
            state,
            disk,
            now,
            has_slow_disk: false,
            sent: Vec::new(),
            notes: Vec::new(),
            facts: Vec::new(),
            answers: Vec::new(),
            timers: Vec::new(),
            unsynced: Vec::new(),
            synced_count: 0,
            identity,
            members,
        };
        server.input(|state, now, out| state.on_started(now, Startup { random, founders }, out));
        server
    }

    /// Crashes, and starts again with what is on its disk.
    pub fn restart(&mut self) {
        self.identity.incarnation.start += 1;
        *self = Self::start(self.identity, self.members.clone(), self.disk.clone(), self.now);
    }

    pub fn input(&mut self, input: impl FnOnce(&mut P, Time, &mut Out<P>)) {
        self.handle(input);
        while !self.has_slow_disk && !self.unsynced.is_empty() {
            self.sync_one();
        }
    }

    fn handle(&mut self, input: impl FnOnce(&mut P, Time, &mut Out<P>)) {
        let mut out = Out::new();
        input(&mut self.state, self.now, &mut out);
        self.state.assert_sound();
        for effect in out.effects {
            match effect {
                Effect::Send { to, message } => self.sent.push((to, message)),
                Effect::Answer { answer, .. } => self.answers.push(answer),
                Effect::Write(record) => self.unsynced.push(record),
                Effect::SetTimer { timer, .. } => self.timers.push(timer),
                Effect::Note(note) => self.notes.push(note),
                Effect::Fact(fact) => self.facts.push(fact),
                Effect::Report { .. } => panic!("there is no coordinator"),
            }
        }
    }

    /// The oldest record that waits reaches the disk.
    pub fn sync_one(&mut self) {
        self.disk.apply(self.unsynced.remove(0));
        self.synced_count += 1;
        let count = self.synced_count;
        self.handle(|state, now, out| state.on_synced(now, count, out));
    }

    pub fn sync(&mut self) {
        while !self.unsynced.is_empty() {
            self.sync_one();
        }
    }

    pub fn receive(&mut self, from: ServerId, message: P::Message) {
        self.input(|state, now, out| state.on_message(now, from, message, out));
    }

    pub fn receive_all(&mut self, from: ServerId, messages: &[P::Message]) {
        assert!(!messages.is_empty(), "{from} has sent nothing");
        for message in messages {
            self.receive(from, message.clone());
        }
    }

    pub fn request(&mut self, operation: u64, request: Request) {
        self.input(|state, now, out| state.on_client(now, CLIENT, OperationId(operation), request, out));
    }

    pub fn request_read(&mut self) {
        self.request(99, Request::Read { file: FILE, any_server: false });
    }

    /// The running timers of a kind expire, oldest first.
    pub fn expire(&mut self, is_due: impl Fn(&P::Timer) -> bool) {
        let due: Vec<P::Timer> = self.timers.extract_if(.., |timer| is_due(timer)).collect();
        for timer in due {
            self.input(|state, now, out| state.on_timer(now, timer, out));
        }
    }

    /// A bit of the file flips, as the world does it: on the disk, and in what was read from there.
    pub fn rot(&mut self) {
        assert!(self.disk.rot(FILE, 0), "there is no copy");
        self.state.on_rot(FILE, 0);
    }

    /// Takes the messages that it has sent to a server.
    pub fn take(&mut self, to: ServerId) -> Vec<P::Message> {
        self.sent.extract_if(.., |(receiver, _)| *receiver == to).map(|(_, message)| message).collect()
    }

    /// Takes its answers to clients.
    pub fn answers(&mut self) -> Vec<Answer> {
        std::mem::take(&mut self.answers)
    }

    /// The versions of the copies or shards on its disk.
    pub fn versions(&self) -> Vec<u64> {
        self.disk.held(FILE).all().iter().map(|copy| copy.version.0).collect()
    }
}

/// Several servers. A message stays with its sender until the test delivers or loses it.
pub struct Group<P: Protocol>(Vec<Server<P>>);

impl<P: Protocol> Group<P> {
    /// `servers` servers, of which the first `members` are members.
    pub fn new(servers: usize, members: usize, settings: P::Settings) -> Self {
        let members = first_servers(members);
        Self(first_servers(servers).into_iter().map(|server| Server::new(server, &members, settings)).collect())
    }

    /// Delivers what waits on one link. Returns whether there was anything.
    pub fn deliver(&mut self, from: ServerId, to: ServerId) -> bool {
        let messages = self[from].take(to);
        for message in &messages {
            self[to].receive(from, message.clone());
        }
        !messages.is_empty()
    }

    /// Delivers messages between these servers until there are none.
    pub fn exchange(&mut self, servers: &[ServerId]) {
        let links = || servers.iter().flat_map(|from| servers.iter().map(|to| (*from, *to)));
        while links().filter(|(from, to)| self.deliver(*from, *to)).count() > 0 {}
    }

    pub fn lose_messages(&mut self) {
        for server in &mut self.0 {
            server.sent.clear();
        }
    }
}

impl<P: Protocol> Index<ServerId> for Group<P> {
    type Output = Server<P>;

    fn index(&self, server: ServerId) -> &Server<P> {
        &self.0[usize::from(server.0) - 1]
    }
}

impl<P: Protocol> IndexMut<ServerId> for Group<P> {
    fn index_mut(&mut self, server: ServerId) -> &mut Server<P> {
        &mut self.0[usize::from(server.0) - 1]
    }
}
