//! Raises the ack levels that clients and single operations ask for.

use replicarium_engine::replication::{Acks, OperationOptions, Policy, QuorumSize};
use replicarium_engine::world::{Command, FileRequest};
use replicarium_scenario::{Override, Scenario};

/// The level of an operation that asks for none. Where that is no acks, it is one, which helps together with a rule.
pub(super) fn of_protocol(policy: &Policy) -> OperationOptions {
    let (terms, quorums) = (policy.promises().acks, policy.description().quorums());
    let mut options = OperationOptions::default();
    options.acks = Some(if terms.by == Acks::None { Acks::Count(1) } else { terms.by });
    options.ack_when = Some(terms.when);
    options.write_quorum = quorums.map(|quorums| QuorumSize::Count(quorums.write));
    options.read_quorum = quorums.map(|quorums| QuorumSize::Count(quorums.read));
    options
}

/// The same options, with each one that is set at least as high as in `least`.
pub(super) fn raised(mut own: OperationOptions, least: OperationOptions) -> OperationOptions {
    let acks = |acks| match acks {
        Acks::None => 0,
        Acks::Count(count) => count,
        Acks::All => usize::MAX,
    };
    let size = |size| if let QuorumSize::Count(count) = size { count } else { usize::MAX };
    own.acks = higher(own.acks, least.acks, acks);
    own.ack_when = higher(own.ack_when, least.ack_when, |when| when);
    own.write_quorum = higher(own.write_quorum, least.write_quorum, size);
    own.read_quorum = higher(own.read_quorum, least.read_quorum, size);
    own
}

fn higher<T: Copy, K: PartialOrd>(own: Option<T>, least: Option<T>, key: impl Fn(T) -> K) -> Option<T> {
    own.map(|own| least.filter(|least| key(*least) > key(own)).unwrap_or(own))
}

pub(super) fn raise_clients(policy: &mut Policy, least: OperationOptions) {
    let before = policy.clients;
    for (client, own) in before.iter() {
        // The client has its entry already, so there is room.
        let _ = policy.clients.set(client, raised(own, least));
    }
}

/// The overrides that raise the levels in a scenario's text.
pub(super) fn overrides(scenario: &Scenario, least: OperationOptions) -> Vec<Override> {
    let clients = scenario.settings.policy.clients.iter().map(|(client, own)| (format!("clients[{}]", client.0), own));
    let planned = scenario.plan.iter().enumerate().filter_map(|(index, timed)| {
        let Command::WithOptions { request, options, .. } = &timed.command else { return None };
        let command = match request {
            FileRequest::Write { .. } => "write",
            FileRequest::Read { .. } => "read",
            FileRequest::Delete { .. } => "delete",
            FileRequest::Merge { .. } => "merge",
        };
        Some((format!("at[{}].{command}", index + 1), *options))
    });
    let mut overrides = Vec::new();
    for (table, own) in clients.chain(planned) {
        for ((name, new), (_, old)) in raised(own, least).values().into_iter().zip(own.values()) {
            let value = new.setting();
            overrides.extend((value != old.setting()).then(|| Override { key: format!("{table}.{name}"), value }));
        }
    }
    overrides
}
