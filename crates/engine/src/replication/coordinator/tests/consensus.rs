//! Consensus among three nodes, while messages are lost, duplicated and reordered, and nodes stop and start.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::replication::coordinator::consensus::Consensus;
use crate::replication::coordinator::{CoordinatorEffect, CoordinatorOut};
use crate::replication::{ConsensusMessage, ControlMessage, Decisions};
use crate::sim::{CoordinatorId, GroupId, NodeId, Purpose, Span, Stream, Streams, Time};

const NODES: [CoordinatorId; 3] = [CoordinatorId(1), CoordinatorId(2), CoordinatorId(3)];
const SEEDS: u64 = 40;
const TICK: Span = Span::from_millis(5);
/// The maximum delay of a message, in ticks.
const DELAY_TICKS_LIMIT: u64 = 6;

struct InFlight {
    arrives: Time,
    from: CoordinatorId,
    to: CoordinatorId,
    message: ConsensusMessage,
}

/// The nodes, the messages in flight, and the committed decisions.
struct Nodes {
    now: Time,
    by_id: BTreeMap<CoordinatorId, Consensus>,
    is_up: BTreeMap<CoordinatorId, bool>,
    cut_off: Option<CoordinatorId>,
    loss_percent: u64,
    in_flight: Vec<InFlight>,
    stream: Stream,
    leaders: BTreeMap<u64, CoordinatorId>,
    /// Each decision has all groups of the earlier ones, and one more.
    decided: BTreeMap<u64, Arc<Decisions>>,
    proposed: u16,
}

impl Nodes {
    fn new(seed: u64) -> Self {
        let by_id = NODES.map(|id| (id, Consensus::new(id, 3))).into_iter().collect();
        let mut all = Self {
            now: Time::ZERO,
            by_id,
            is_up: NODES.map(|id| (id, true)).into_iter().collect(),
            cut_off: None,
            loss_percent: 0,
            in_flight: Vec::new(),
            stream: Streams::new(seed).stream(Purpose::Chaos, (1, 0)),
            leaders: BTreeMap::new(),
            decided: BTreeMap::new(),
            proposed: 0,
        };
        for id in NODES {
            let leads = all.input(id, Consensus::on_start);
            assert_eq!(leads, id == NODES[0], "at the very beginning the first node leads");
        }
        all
    }

    fn input<T>(&mut self, id: CoordinatorId, input: impl FnOnce(&mut Consensus, Time, &mut CoordinatorOut) -> T) -> T {
        let mut out = CoordinatorOut::default();
        let node = self.by_id.get_mut(&id).expect("one of three");
        let result = input(node, self.now, &mut out);
        for effect in out.effects {
            let CoordinatorEffect::Send { to: NodeId::Coordinator(to), message, .. } = effect else { continue };
            let ControlMessage::Consensus(message) = message else { continue };
            let is_cut = [id, to].into_iter().any(|end| self.cut_off == Some(end));
            for _ in 0..=u64::from(self.stream.below(20) == 0) {
                let delay = Span::from_micros(TICK.as_micros() * (1 + self.stream.below(DELAY_TICKS_LIMIT)));
                if !is_cut && self.stream.below(100) >= self.loss_percent {
                    let message = message.clone();
                    self.in_flight.push(InFlight { arrives: self.now + delay, from: id, to, message });
                }
            }
        }
        self.check(id);
        result
    }

    /// Checks that each term has one leader, committed decisions are never lost, and a confirmed leader is the only
    /// one.
    fn check(&mut self, id: CoordinatorId) {
        let node = &self.by_id[&id];
        if node.leads() {
            let leader = *self.leaders.entry(node.term()).or_insert(id);
            assert_eq!(leader, id, "term {} has two leaders", node.term());
        }
        let decisions = node.decided();
        let known = self.decided.entry(decisions.number).or_insert_with(|| Arc::clone(decisions));
        assert_eq!(known, decisions, "decision {} is committed twice", decisions.number);
        let before = self.decided.range(..decisions.number).next_back();
        let keeps = before
            .is_none_or(|(_, before)| before.memberships.keys().all(|group| decisions.memberships.contains_key(group)));
        assert!(keeps, "a committed decision was lost");
        if node.is_up_to_date_leader(self.now) {
            let last = self.decided.keys().next_back();
            assert_eq!(last, Some(&decisions.number), "{id} claims to be up to date, but lacks the last decision");
        }
        let confirmed = |other: &&CoordinatorId| self.is_up[*other] && self.by_id[*other].is_confirmed(self.now);
        for confirmed in NODES.iter().filter(confirmed) {
            let term = self.by_id[confirmed].term();
            let later = self.leaders.keys().next_back().copied().unwrap_or(0);
            assert!(later <= term, "{confirmed} is the confirmed leader of term {term}, but term {later} has a leader");
        }
    }

    fn tick(&mut self) {
        self.now = self.now + TICK;
        let now = self.now;
        let (due, later) = core::mem::take(&mut self.in_flight).into_iter().partition(|one| one.arrives <= now);
        self.in_flight = later;
        for InFlight { from, to, message, .. } in due {
            if self.is_up[&to] {
                self.input(to, |node, now, out| node.on_message(now, from, message, out));
            }
        }
        if self.now.as_micros().is_multiple_of(5 * TICK.as_micros()) {
            for id in NODES.into_iter().filter(|id| self.is_up[id]).collect::<Vec<_>>() {
                self.input(id, Consensus::on_timer);
            }
        }
    }

    fn run(&mut self, milliseconds: u64) {
        for _ in 0..milliseconds * 1_000 / TICK.as_micros() {
            self.tick();
        }
    }

    fn leader(&self) -> Option<CoordinatorId> {
        let leads = |id: &&CoordinatorId| self.is_up[*id] && self.by_id[*id].leads();
        NODES.iter().filter(leads).max_by_key(|id| self.by_id[*id].term()).copied()
    }

    fn propose(&mut self, id: CoordinatorId) {
        self.proposed += 1;
        let group = GroupId(self.proposed);
        self.input(id, |node, _, out| {
            let mut decisions = (**node.accepted()).clone();
            decisions.number += 1;
            decisions.memberships.insert(group, Arc::default());
            node.propose(Arc::new(decisions), out);
        });
    }

    fn stop(&mut self, id: CoordinatorId) {
        self.is_up.insert(id, false);
    }

    fn start(&mut self, id: CoordinatorId) {
        if !self.is_up.insert(id, true).expect("one of three") {
            self.input(id, Consensus::on_start);
        }
    }
}

#[test]
fn random_faults_leave_one_leader_per_term_and_lose_no_decision() {
    for seed in 0..SEEDS {
        let mut all = Nodes::new(seed);
        for _ in 0..80 {
            let id = NODES[usize::try_from(all.stream.below(3)).expect("one of three")];
            match all.stream.below(10) {
                0 | 1 => all.stop(id),
                2..=4 => all.start(id),
                5 => all.cut_off = Some(id),
                6 => all.cut_off = None,
                7 => all.loss_percent = [0, 10, 40][usize::from(id.0) - 1],
                _ if all.is_up[&id] && all.by_id[&id].leads() => all.propose(id),
                _ => {}
            }
            let ticks = all.stream.below(30);
            all.run(ticks * 5);
        }
        all.cut_off = None;
        all.loss_percent = 0;
        for id in NODES {
            all.start(id);
        }
        all.run(3_000);
        let leader = all.leader().expect("somebody leads in the end");
        all.propose(leader);
        all.run(500);
        let last = all.by_id[&leader].accepted().number;
        for (id, node) in &all.by_id {
            assert_eq!(node.decided().number, last, "seed {seed}: {id} knows what is decided in the end");
        }
        assert!(all.by_id[&leader].is_up_to_date_leader(all.now), "seed {seed}");
    }
}

/// A partitioned node requests votes in ever higher terms, without affecting the others.
#[test]
fn a_partitioned_node_does_not_depose_the_leader() {
    for cut_off in [NODES[1], NODES[2]] {
        let mut all = Nodes::new(7);
        all.run(300);
        all.cut_off = Some(cut_off);
        all.run(2_000);
        assert!(all.by_id[&cut_off].term() > 2, "it has asked more than once");
        let follower = NODES.into_iter().find(|id| *id != NODES[0] && *id != cut_off).expect("one of three");
        let term = all.by_id[&follower].term();
        assert_eq!((all.leader(), term), (Some(NODES[0]), 1));
    }
}

/// A leader can be deposed only if the voters have not heard from it for 200 ms either.
#[test]
fn a_node_votes_once_it_has_not_heard_its_leader_for_a_fifth_of_a_second() {
    for (silence_ms, is_heard) in [(199, false), (200, true)] {
        let mut node = Consensus::new(NODES[1], 3);
        let mut out = CoordinatorOut::default();
        node.on_start(Time::ZERO, &mut out);
        let decide = ConsensusMessage::Decide { term: 1, decisions: Arc::default(), decided: 0 };
        node.on_message(Time::from_millis(10), NODES[0], decide, &mut out);
        out.effects.clear();
        let request = ConsensusMessage::RequestVote { term: 2, accepted: (1, 0) };
        node.on_message(Time::from_millis(10 + silence_ms), NODES[2], request, &mut out);
        assert_eq!(!out.effects.is_empty(), is_heard, "after {silence_ms} ms");
    }
}

#[test]
fn the_election_timeout_is_between_200_and_400_ms() {
    let mut waits = Vec::new();
    for id in &NODES[1..] {
        let mut node = Consensus::new(*id, 3);
        let mut out = CoordinatorOut::default();
        node.on_start(Time::ZERO, &mut out);
        let mut last = Time::ZERO;
        for term in 2..40 {
            let mut now = last;
            while node.term() < term {
                now = now + Span::from_millis(1);
                assert!(!node.on_timer(now, &mut out), "one vote of three is not enough");
            }
            let wait = now.since(last);
            assert!(wait > Span::from_millis(200) && wait <= Span::from_millis(401), "{id} waits for {wait:?}");
            waits.push(wait);
            last = now;
        }
    }
    waits.sort_unstable();
    waits.dedup();
    assert!(waits.len() > 50, "timeouts must be random, or votes would split forever: {waits:?}");
}

#[test]
fn a_single_node_leads_whenever_it_starts_and_decides_by_itself() {
    let mut node = Consensus::new(NODES[0], 1);
    let mut out = CoordinatorOut::default();
    for term in 1..4 {
        assert!(node.on_start(Time::ZERO, &mut out));
        assert_eq!((node.term(), node.leads(), node.is_confirmed(Time::ZERO)), (term, true, true));
        node.propose(Arc::new(Decisions { number: term, ..Decisions::default() }), &mut out);
        assert_eq!(node.decided().number, term);
        assert!(!node.on_timer(Time::from_millis(1_000), &mut out));
    }
    assert!(out.effects.is_empty(), "there are no other nodes");
}
