//! One trial: a write, a wait, and a read of the same file, in a running world.
//!
//! As in the paper's model, there is no read repair or anti-entropy, and only messages between servers take time. Two
//! servers without a replica coordinate the write and the read, each in a random zone. The next trial starts once every
//! message has arrived.

use std::collections::BTreeMap;

use replicarium_engine::sim::{ClientId, Content, NodeId, Purpose, ServerId, Span, Stream, Streams, Time};
use replicarium_engine::world::{Command, Event, EventKind, FileRequest, Placement, ReadFrom, World};
use replicarium_scenario::Scenario;

/// A world remembers every write, so a new one takes over after this many trials.
const TRIALS_PER_WORLD: usize = 500;

pub struct Trial {
    pub write_latency: Span,
    pub read_latency: Span,
    /// Whether the client's read returned the write.
    pub is_fresh: bool,
    /// The shortest wait with which the read would have been fresh, given the same message delays.
    pub fresh_after: Span,
}

/// Independent trials without end. Each read begins `wait` after its write is acknowledged.
pub fn trials(scenario: &Scenario, wait: Span, seed: u64) -> impl Iterator<Item = Trial> {
    let mut seeds = Streams::new(seed).stream(Purpose::Exercise, (0, 0));
    let clusters = core::iter::repeat_with(move || Cluster::new(scenario, seeds.next_u64()));
    clusters.flat_map(move |mut cluster| (0..TRIALS_PER_WORLD).map(move |_| cluster.trial(wait)))
}

struct Cluster {
    world: World,
    file: (String, Content, Placement),
    /// For each zone, a server that coordinates writes and one that coordinates reads. Neither holds a replica, which it
    /// would reach without delay. They differ because a link keeps order: a read could not overtake the write.
    coordinators: Vec<[ServerId; 2]>,
    zone_choice: Stream,
    in_flight: usize,
    events: Vec<Event>,
}

impl Cluster {
    fn new(scenario: &Scenario, seed: u64) -> Self {
        let mut cluster = Self {
            world: World::new(scenario.settings.clone(), seed),
            file: scenario.files[0].clone(),
            coordinators: Vec::new(),
            zone_choice: Streams::new(seed).stream(Purpose::Exercise, (0, 0)),
            in_flight: 0,
            events: Vec::new(),
        };
        cluster.write(None);
        cluster.drain_network();
        let spread = cluster.world.files().find_map(|file| cluster.world.spread(file)).expect("a leaderless file");
        let mut zones: BTreeMap<_, Vec<ServerId>> = BTreeMap::new();
        for (server, zone) in (1..).map(ServerId).zip(&scenario.settings.servers) {
            if spread.holders.iter().all(|holder| holder.server != server) {
                zones.entry(zone).or_default().push(server);
            }
        }
        let pairs =
            zones.into_values().map(|servers| servers.try_into().expect("two servers per zone hold no replica"));
        cluster.coordinators = pairs.collect();
        cluster
    }

    fn trial(&mut self, wait: Span) -> Trial {
        self.events.clear();
        let [writer, _] = self.draw_zone();
        let [_, reader] = self.draw_zone();
        let write_latency = self.write(Some(writer));
        self.world.advance(self.world.now() + wait);
        let read_latency =
            self.request(Some(reader), FileRequest::Read { file: self.file.0.clone(), from: ReadFrom::Primary });
        self.drain_network();

        let mut written = None;
        let mut found = None;
        let mut responders = [].as_slice();
        for event in &self.events {
            match &event.kind {
                EventKind::OperationDone { version, .. } => written = Some(*version),
                EventKind::OperationFound { version, .. } => found = *version,
                EventKind::QuorumReached { is_write: false, servers, .. } => responders = servers,
                _ => {}
            }
        }
        assert!(written.is_some() && found.is_some(), "an operation failed");
        let needed_wait =
            |replica: &ServerId| (self.arrival(writer, *replica) + wait).since(self.arrival(reader, *replica));
        let fresh_after = responders.iter().map(needed_wait).min().expect("the read reached its quorum");
        let is_fresh = found == written;
        assert_eq!(is_fresh, fresh_after <= wait, "the read contradicts the arrival times");
        Trial { write_latency, read_latency, is_fresh, fresh_after }
    }

    fn draw_zone(&mut self) -> [ServerId; 2] {
        let zone = self.zone_choice.below(self.coordinators.len() as u64);
        self.coordinators[usize::try_from(zone).expect("there are few zones")]
    }

    fn write(&mut self, via: Option<ServerId>) -> Span {
        let (file, content, placement) = self.file.clone();
        self.request(via, FileRequest::Write { file, content, placement })
    }

    /// Runs until the client has its answer, and returns how long that took.
    fn request(&mut self, via: Option<ServerId>, request: FileRequest) -> Span {
        let start = self.world.now();
        let command = Command::ByClient { client: ClientId(1), via, request };
        let operation = self.world.apply(command).expect("a valid request").expect("a request is an operation");
        while self.world.outcome_of(operation).is_none() {
            self.world.step();
        }
        self.world.now().since(start)
    }

    /// Runs until every message has arrived, so that none can delay a message of the next trial.
    fn drain_network(&mut self) {
        loop {
            for event in self.world.fresh_events() {
                match event.kind {
                    EventKind::MessageSent { .. } => self.in_flight += 1,
                    EventKind::MessageReceived { .. } => self.in_flight -= 1,
                    _ => {}
                }
            }
            self.events.extend_from_slice(self.world.fresh_events());
            self.world.drop_events();
            match self.world.next_at() {
                Some(next) if self.in_flight > 0 => self.world.advance(next),
                _ => break,
            }
        }
        // A link delivers at most one message per microsecond.
        self.world.advance(self.world.now() + Span::from_millis(1));
    }

    /// When the coordinator's request reached the replica.
    fn arrival(&self, coordinator: ServerId, replica: ServerId) -> Time {
        let link = (NodeId::Server(coordinator), NodeId::Server(replica));
        let is_request =
            |event: &&Event| matches!(event.kind, EventKind::MessageReceived { from, to, .. } if (from, to) == link);
        self.events.iter().find(is_request).expect("every replica gets every request").at
    }
}
