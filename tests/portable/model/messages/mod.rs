//! The exact messages between servers, with none duplicated and none missing. A message takes one millisecond and a
//! sync takes two. Each expected sequence follows from the protocol's description.

mod both;
mod chain;
mod primary_replica;

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Latency, NodeId, Span};
use replicarium_engine::world::{Command, Event, EventKind, MessageKind, WorldSettings};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{Lab, S2};

/// Three servers with constant latencies, and the settings adjusted by `change`.
fn deterministic_lab(change: impl FnOnce(&mut WorldSettings)) -> Lab {
    Lab::new(|settings| {
        let network = &mut settings.network;
        let disk = &mut settings.disk;
        let latency = Latency::Constant(Span::from_millis(1));
        (network.within_zone, network.between_zones, network.outside_zones) = (latency, latency, latency);
        network.bandwidth_bytes_per_second = 1_000_000_000_000;
        disk.sync_time = Latency::Constant(Span::from_millis(2));
        disk.bandwidth_bytes_per_second = 1_000_000_000_000;
        change(settings);
    })
}

/// Whether a message goes from server to server, or is a server's report to the coordinator.
fn is_listed(from: NodeId, to: NodeId, kind: MessageKind) -> bool {
    match (from, to) {
        (NodeId::Server(_), NodeId::Server(_)) => true,
        (NodeId::Server(_), NodeId::Coordinator(_)) => kind == MessageKind::Control,
        _ => false,
    }
}

/// Describes a message, or an event that results from one.
fn describe(event: &Event) -> Option<String> {
    match &event.kind {
        EventKind::MessageSent { from, to, cargo, .. } if is_listed(*from, *to, cargo.kind) => {
            let count = if cargo.count > 0 { format!(" {}", cargo.count) } else { String::new() };
            Some(format!("{from} → {to}: {:?}{count}", cargo.kind))
        }
        EventKind::AckCounted { server, by, index, acks, acks_needed, .. } => {
            Some(format!("{server} has {acks} of {acks_needed} acks of update {index}, the last by {by}"))
        }
        EventKind::UpdateAnswered { server, version, acks, .. } => {
            Some(format!("{server} answers the client of {version} with {acks} acks"))
        }
        EventKind::RotFound { server, .. } => Some(format!("{server} finds damage")),
        EventKind::RotRepaired { server, from, .. } => Some(format!("{server} has a good copy again, of {from}")),
        _ => None,
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_idle_coordinator_sends_only_heartbeats() {
    for files in [ProtocolKind::default(), ProtocolKind::Chain(())] {
        let mut lab = deterministic_lab(|settings| settings.policy.files = files);
        lab.give(Command::Wipe { server: S2 });
        lab.give(Command::AddServer { zone: None });
        lab.run(1_000);
        lab.events.clear();
        lab.run(1_000);
        let says_more = |kind: &EventKind| match kind {
            EventKind::MessageSent { from: NodeId::Coordinator(_), cargo, .. } => cargo.kind != MessageKind::Heartbeat,
            _ => false,
        };
        assert!(!lab.happened(says_more), "{files:?}");
    }
}

/// Runs for `milliseconds`, and returns the messages of that period.
fn messages_during(lab: &mut Lab, milliseconds: u64) -> Vec<String> {
    lab.events.clear();
    lab.run(milliseconds);
    lab.events.iter().filter_map(describe).collect()
}
