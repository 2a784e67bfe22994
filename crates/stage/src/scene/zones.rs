//! The zones, and in a crowd a summary of their servers and messages.

use replicarium_engine::replication::counted;
use replicarium_engine::sim::{NodeId, ZoneId};
use replicarium_engine::world::{MessageKind, MessageView, ServerStatus, View};

/// A zone that has servers.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Zone {
    pub id: ZoneId,
    /// In a crowd: "15 up, 1 crashed".
    pub servers: String,
    /// In a crowd, the messages on their way to its servers: "12 updates, 9 acks".
    pub inbound: String,
}

impl Zone {
    /// All zones, in the order of their first servers.
    pub(super) fn all(view: &View, is_crowd: bool) -> Vec<Self> {
        let mut zones: Vec<Self> = Vec::new();
        for id in view.servers.iter().map(|server| server.zone) {
            if zones.iter().all(|zone| zone.id != id) {
                let (servers, inbound) = if is_crowd { (servers(id, view), inbound(id, view)) } else { <_>::default() };
                zones.push(Self { id, servers, inbound });
            }
        }
        zones
    }
}

/// A status in a word.
pub(super) fn status_word(status: ServerStatus) -> &'static str {
    match status {
        ServerStatus::Up => "up",
        ServerStatus::Paused => "paused",
        ServerStatus::Crashed => "crashed",
        ServerStatus::Killed => "killed",
    }
}

fn servers(zone: ZoneId, view: &View) -> String {
    let part = |status: ServerStatus| {
        let count = view.servers.iter().filter(|server| server.zone == zone && server.status == status).count();
        (count > 0).then(|| format!("{count} {}", status_word(status)))
    };
    let all = [ServerStatus::Up, ServerStatus::Paused, ServerStatus::Crashed, ServerStatus::Killed];
    all.into_iter().filter_map(part).collect::<Vec<_>>().join(", ")
}

fn inbound(zone: ZoneId, view: &View) -> String {
    let is_inbound = |message: &&MessageView| {
        let found = view.servers.binary_search_by_key(&message.to, |server| NodeId::Server(server.id));
        found.is_ok_and(|index| view.servers[index].zone == zone)
    };
    let nouns = ["update", "ack", "request", "doomed message"];
    let mut counts = [0; 4];
    for message in view.messages.iter().filter(is_inbound) {
        match message.kind {
            MessageKind::Heartbeat => {}
            _ if message.doomed => counts[3] += 1,
            MessageKind::Update | MessageKind::FullCopy => counts[0] += 1,
            MessageKind::Ack => counts[1] += 1,
            MessageKind::Request => counts[2] += 1,
            _ => {}
        }
    }
    let parts = counts.into_iter().zip(nouns).filter(|(count, _)| *count > 0);
    parts.map(|(count, noun)| counted(count, noun)).collect::<Vec<_>>().join(", ")
}
