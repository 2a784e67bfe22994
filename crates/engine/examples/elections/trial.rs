//! One trial: the leader of five servers sends a last heartbeat at time zero, and the others elect a new leader.

use std::collections::BTreeMap;

use replicarium_engine::replication::raft::{Disk, Entry, Message, Operation, Record, Round, Rpc, Settings, Timer};
use replicarium_engine::replication::{Effect, Epoch, Incarnation, Position, Protocol as _};
use replicarium_engine::sim::{Durable as _, Purpose, ServerId, Span, Streams, Time};

use crate::server::Server;

pub const MEMBERS: [ServerId; 5] = [ServerId(1), ServerId(2), ServerId(3), ServerId(4), ServerId(5)];
pub const OLD_TERM: Epoch = Epoch(1);
const OLD_LEADER: ServerId = MEMBERS[4];
const TIME_LIMIT: Time = Time::from_millis(10_000);

pub struct Setup<'a> {
    /// The shortest and the longest election timeout.
    pub timeout_ms: (u64, u64),
    /// The lowest and the highest one-way latency. Each message draws its own, uniformly.
    pub latency_micros: (u64, u64),
    /// The log length of each server that is up, from S1 on.
    pub log_lengths: &'a [u64],
}

pub struct Election {
    pub won_at: Time,
    pub term: Epoch,
}

enum Event {
    Message(ServerId, Message),
    Timer(Timer),
}

impl Setup<'_> {
    /// The first election that is won, unless that takes more than ten seconds.
    pub fn run(&self, streams: Streams) -> Option<Election> {
        let mut servers = self.start_servers(streams);
        let mut random = streams.stream(Purpose::LinkLatency, (0, 0));
        let (lowest, highest) = self.latency_micros;
        let mut latency = || Span::from_micros(lowest + random.below(highest - lowest + 1));
        let mut queue = BTreeMap::new();
        let mut sequence = 0..u64::MAX;
        for &to in servers.keys() {
            queue.insert((Time::ZERO + latency(), sequence.next()), (to, Event::Message(OLD_LEADER, heartbeat())));
        }
        while let Some(((now, _), (id, event))) = queue.pop_first().filter(|((time, _), _)| *time <= TIME_LIMIT) {
            let Some(server) = servers.get_mut(&id) else { continue };
            let effects = server.input(now, |raft, out| match event {
                Event::Message(from, message) => raft.on_message(now, from, message, out),
                Event::Timer(timer) => raft.on_timer(now, timer, out),
            });
            if server.is_leader() {
                return Some(Election { won_at: now, term: server.disk.term });
            }
            for effect in effects {
                let (after, to, event) = match effect {
                    Effect::Send { to, message } => (latency(), to, Event::Message(id, message)),
                    Effect::SetTimer { after, timer } => (after, id, Event::Timer(timer)),
                    _ => continue,
                };
                queue.insert((now + after, sequence.next()), (to, event));
            }
        }
        None
    }

    fn start_servers(&self, streams: Streams) -> BTreeMap<ServerId, Server> {
        let settings = Settings {
            election_timeout_min: Span::from_millis(self.timeout_ms.0),
            election_timeout_max: Span::from_millis(self.timeout_ms.1),
            pre_vote: false,
            ..Settings::default()
        };
        let start = |(id, &length)| (id, Server::start(id, &MEMBERS, settings, disk_with(length), streams));
        MEMBERS.into_iter().zip(self.log_lengths).map(start).collect()
    }
}

fn disk_with(log_length: u64) -> Disk {
    let mut disk = Disk { term: OLD_TERM, ..Disk::default() };
    for index in 1..=log_length {
        disk.apply(Record::Append(Entry { position: Position { epoch: OLD_TERM, index }, operation: Operation::NoOp }));
    }
    disk
}

fn heartbeat() -> Message {
    let previous = Position::default();
    let round = Round::default();
    let rpc = Rpc::AppendEntries { previous, entries: Vec::new(), commit_index: 0, round };
    Message { term: OLD_TERM, disk: Incarnation::FIRST.disk, rpc }
}
