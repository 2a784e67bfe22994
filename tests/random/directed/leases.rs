//! A read lease must not outlive its holder's term as primary.

use replicarium_engine::replication::Acks;
use replicarium_engine::replication::mutation::Mutation;
use replicarium_engine::sim::{CoordinatorId, LinkQuality, NodeId, Span};
use replicarium_engine::world::{Command, Direction, WorldSettings};

use super::{CLIENT, COORDINATOR, Directed, S1, S2, S3, constant_latency, cut, heal, link, write};

pub fn runs() -> Vec<Directed> {
    let run = |mutation, commands| Directed::new(mutation, "leases-hold", commands).with(with_long_leases);
    let of_three = |settings: &mut WorldSettings| settings.coordinators = 3;
    vec![
        run(Mutation::IgnoreLease, alone_with(vec![])),
        run(Mutation::ForgetLeases, leader_lost_with_the_primary()).with(of_three),
        run(Mutation::LeaseUnconfirmed, alone_with(vec![COORDINATOR.into()])).with(of_three),
        run(Mutation::LeaseFromArrival, late_lease()),
        Directed { seeds: 20, ..run(Mutation::LeaseOutdated, lease_after_replacement()) },
        run(Mutation::LeaseReplaced, heartbeat_during_failover()).with(of_three),
    ]
}

fn with_long_leases(settings: &mut WorldSettings) {
    constant_latency(settings);
    settings.policy.primary_replica.acks = Acks::All;
    settings.policy.control.read_lease = Some(Span::from_millis(1_500));
}

fn partition(mut side: Vec<NodeId>) -> Command {
    side.extend([S1.into(), CLIENT]);
    Command::Partition { side, direction: Direction::Both }
}

/// Partitions S1, its client and `others` from the rest. S1 must not be replaced before its lease expires.
fn alone_with(others: Vec<NodeId>) -> Vec<(Command, u64)> {
    vec![(partition(others), 3_000)]
}

/// S1 is cut off, and the coordinator's leader crashes. No other node knows which leases it granted.
fn leader_lost_with_the_primary() -> Vec<(Command, u64)> {
    vec![(partition(vec![]), 0), (Command::CrashCoordinator { node: COORDINATOR }, 3_000)]
}

/// The coordinator's messages take a second to reach S1. Then S1's messages stop arriving.
fn late_lease() -> Vec<(Command, u64)> {
    let silence = Command::CutOneWay { from: S1.into(), to: COORDINATOR.into() };
    vec![(link(COORDINATOR, S1, 1_000, false), 1_500), (cut(S1, S2), 0), (cut(S1, S3), 0), (silence, 3_000)]
}

/// S1 is replaced and then reconnects over a lossy link. It may get a lease but miss the news that it was replaced.
fn lease_after_replacement() -> Vec<(Command, u64)> {
    let quality = LinkQuality { loss_per_mille: 800, ..LinkQuality::default() };
    let lossy = Command::SetLink { from: COORDINATOR.into(), to: S1.into(), both_ways: false, quality };
    let mut commands = vec![(cut(S1, S2), 0), (cut(S1, S3), 0), (cut(S1, COORDINATOR), 2_500), (write(), 1_000)];
    // Healing a link also resets its quality.
    commands.extend([(heal(S1, COORDINATOR), 0), (lossy, 0)]);
    commands.extend((0..30).map(|_| (write(), 20)));
    commands
}

/// The coordinator's decisions take a second to commit. S1's heartbeat arrives while the promotion of S2 is being
/// committed, and S1 is cut off again before the result is announced.
fn heartbeat_during_failover() -> Vec<(Command, u64)> {
    let late_answer = |node| (link(CoordinatorId(node), COORDINATOR, 1_000, false), 0);
    let mut commands = vec![late_answer(2), late_answer(3), (cut(S1, S2), 2_000), (cut(S1, S3), 0)];
    commands.extend([(cut(S1, COORDINATOR), 2_200), (heal(S1, COORDINATOR), 200), (cut(S1, COORDINATOR), 2_000)]);
    commands
}
