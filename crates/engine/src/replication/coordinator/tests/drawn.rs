//! Random inputs to a coordinator. Every decision must satisfy the invariants, and once all servers are healthy the
//! group must converge to its placement.

use super::lab::{GROUP, Lab, everyone, rules, with_data, without_data};
use crate::replication::{Acks, Epoch, Failover, GroupPlacement, MemberReport, Position};
use crate::sim::{Purpose, ServerId, Stream, Streams};

const SEEDS: u64 = 150;
const STEPS: u64 = 60;

fn pick<T: Copy>(stream: &mut Stream, choices: &[T]) -> T {
    let index = usize::try_from(stream.below(choices.len() as u64)).expect("a short list");
    choices[index]
}

fn lab(stream: &mut Stream) -> Lab {
    let count = pick(stream, &[3, 4, 5]);
    let acks = pick(stream, &[Acks::All, Acks::All, Acks::Count(1), Acks::Count(2), Acks::None]);
    let policy = rules(acks, pick(stream, &[Failover::Automatic, Failover::Automatic, Failover::Manual]));
    let fixed = || GroupPlacement::Fixed((1..=count).map(ServerId).collect());
    let spec = match stream.below(4) {
        0 => without_data(fixed()),
        1 => with_data(fixed()),
        _ => everyone(),
    };
    Lab::new(policy, count, spec)
}

/// Applies a random change to the cluster, or sends a report that may be false.
fn step(lab: &mut Lab, stream: &mut Stream, old_reports: &mut Vec<(ServerId, MemberReport)>) {
    let all: Vec<ServerId> = lab.servers.keys().copied().collect();
    let server = pick(stream, &all);
    let replica = pick(stream, &all);
    let membership = lab.membership();
    let epoch = membership.epoch;
    match stream.below(26) {
        0..=2 => lab.server(server).is_heard = false,
        3..=5 => lab.server(server).is_heard = true,
        6 => lab.server(server).restart(false),
        7 => lab.server(server).restart(true),
        8 => lab.server(server).promises = stream.below(2) == 0,
        9..=11 => {
            let epoch = Epoch(epoch.0 - stream.below(epoch.0.min(3)));
            lab.server(server).last = Position { epoch, index: 1 + stream.below(3) };
        }
        12 => lab.drain(server),
        13 if lab.servers.len() > 2 => lab.remove(server),
        14 if lab.servers.len() < 6 => lab.add_server(),
        15 => {
            let report = MemberReport::Refused { current: Epoch(epoch.0 + stream.below(3)) };
            lab.reports(server, GROUP, report);
        }
        16 if lab.policy.control.failover == Failover::Manual => lab.promote(server),
        17 | 18 => {
            let from = membership.primary.unwrap_or(server);
            let report = MemberReport::Lags { epoch, replica };
            old_reports.push((from, report));
            lab.reports(from, GROUP, report);
        }
        _ if !old_reports.is_empty() => {
            let (from, report) = pick(stream, old_reports.as_slice());
            lab.reports(from, GROUP, report);
        }
        _ => {}
    }
    if stream.below(2) == 0 {
        remember_reports(lab, old_reports);
        lab.primary_reports(GROUP);
    }
    lab.run(25 * stream.below(12));
}

/// Records reports to replay later as stale messages.
fn remember_reports(lab: &Lab, old_reports: &mut Vec<(ServerId, MemberReport)>) {
    let membership = lab.membership();
    let epoch = membership.epoch;
    let number = membership.number;
    let Some(primary) = membership.primary else { return };
    for (replica, server) in &lab.servers {
        let incarnation = server.incarnation;
        let replica = *replica;
        old_reports.push((primary, MemberReport::CaughtUp { epoch, membership: number, replica, incarnation }));
        old_reports.push((primary, MemberReport::MayLeave { epoch, membership: number, replica }));
        let last = server.last;
        old_reports.push((replica, MemberReport::Promise { epoch: epoch.next(), incarnation, last }));
    }
}

/// Makes all servers healthy and runs until the group has converged.
fn settle(lab: &mut Lab) {
    // Give every server the most up-to-date log.
    let last = lab.servers.values().map(|server| server.last).max().unwrap_or_default();
    for server in lab.servers.values_mut() {
        server.is_heard = true;
        server.promises = true;
        server.last = last;
    }
    lab.run(500);
    if lab.node.waits_for_operator(GROUP) {
        let named = lab.membership().in_sync.first().copied().or(lab.wanted().first().copied());
        lab.promote(named.expect("some server is not draining"));
    }
    converge(lab);
    // The draining servers have left the group, unless the others can't give a write its acks.
    let are_too_few = matches!(lab.acks(), Acks::Count(count) if lab.wanted().len() <= count);
    for server in lab.draining.clone() {
        assert!(are_too_few || !lab.membership().has(server), "{server} is still needed: {:?}", lab.membership());
        lab.remove(server);
    }
    converge(lab);
}

fn converge(lab: &mut Lab) {
    for _ in 0..40 {
        lab.run(200);
        lab.primary_reports(GROUP);
    }
}

#[test]
#[ignore = "slow"]
fn every_decision_satisfies_the_invariants_and_the_group_converges() {
    for seed in 0..SEEDS {
        let mut stream = Streams::new(seed).stream(Purpose::Chaos, (0, 0));
        let mut lab = lab(&mut stream);
        let mut old_reports = Vec::new();
        for _ in 0..STEPS {
            step(&mut lab, &mut stream, &mut old_reports);
        }
        let wanted = lab.wanted();
        if wanted.is_empty() {
            continue;
        }
        settle(&mut lab);
        let membership = lab.membership();
        assert_eq!(membership.in_sync, wanted, "seed {seed}: {membership:?}");
        assert!(lab.primary().is_some_and(|primary| wanted.contains(&primary)), "seed {seed}: {membership:?}");
        let left_over = [&membership.joining, &membership.leaving, &membership.forgetful, &membership.departed];
        assert!(left_over.iter().all(|servers| servers.is_empty()), "seed {seed}: {membership:?}");
    }
}
