//! Raises the ack levels that clients and single operations ask for.

use replicarium_engine::replication::{Acks, OperationOptions, Policy, QuorumSize};

/// The protocol's default ack level. If that is no acks, this returns one ack, which can help together with a changed rule.
pub(super) fn default_ack_level(policy: &Policy) -> OperationOptions {
    let terms = policy.promises().acks;
    let quorums = policy.description().quorums();
    let mut options = OperationOptions::default();
    options.acks = Some(if terms.by == Acks::None { Acks::Count(1) } else { terms.by });
    options.ack_when = Some(terms.when);
    options.write_quorum = quorums.map(|quorums| QuorumSize::Count(quorums.write));
    options.read_quorum = quorums.map(|quorums| QuorumSize::Count(quorums.read));
    options
}

/// Raises each option that is set to at least its value in `least`.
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
