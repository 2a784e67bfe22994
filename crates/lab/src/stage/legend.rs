//! The legend: everything that the stage draws, in one place.

use replicarium_engine::replication::Description;
use replicarium_engine::world::MessageKind;
use replicarium_stage::scene::Topology;
use replicarium_stage::shapes::{LOST_PATH, path};
use yew::prelude::*;

use crate::glossary::explained;
use crate::labels;

/// A shape, and what it means.
struct LegendEntry {
    class: &'static str,
    path: &'static str,
    meaning: &'static str,
}

const fn entry(class: &'static str, path: &'static str, meaning: &'static str) -> LegendEntry {
    LegendEntry { class, path, meaning }
}

const BRACKET: &str = "M-4 -9 h8 v18 h-8";
const LINE: &str = "M-12 0 H12";
const CARD: &str = "M-11 -6 h22 v12 h-22 Z";

const MESSAGES: [LegendEntry; 10] = [
    entry("l-update", path(MessageKind::Update), "update"),
    entry("l-ack", path(MessageKind::Ack), "ack"),
    entry("l-refused", path(MessageKind::VoteRefused), "refused vote"),
    entry("l-beat", path(MessageKind::Heartbeat), "heartbeat"),
    entry("l-vote", path(MessageKind::Election), "election"),
    entry("l-copy", path(MessageKind::FullCopy), "full copy"),
    entry("l-ask", path(MessageKind::Request), "request"),
    entry("l-answer", path(MessageKind::Answer), "reply"),
    entry("l-control", path(MessageKind::Control), "other message"),
    entry("l-lost", LOST_PATH, "lost, or about to be (red)"),
];

const SERVERS: [LegendEntry; 7] = [
    entry("l-server", CARD, "running server"),
    entry("l-leader", CARD, "the one that takes writes"),
    entry("l-paused", CARD, "paused"),
    entry("l-crashed", CARD, "crashed"),
    entry("l-down", CARD, "killed"),
    entry(
        "l-timer",
        "M0 -9 h4 a5 5 0 0 1 5 5 v8 a5 5 0 0 1 -5 5 h-8 a5 5 0 0 1 -5 -5 v-4",
        "time left until an election",
    ),
    entry("l-bar", "M-11 -2 h14 v4 h-14 Z", "bar: its last 64 updates"),
];

const COPIES: [LegendEntry; 9] = [
    entry("l-data", CARD, "data shard"),
    entry("l-parity", CARD, "parity shard"),
    entry("l-written", BRACKET, "quorum of the last write"),
    entry("l-read", BRACKET, "quorum of the read after it"),
    entry("l-fresh", CARD, "fresh copy"),
    entry("l-stale", CARD, "behind, stale or gone"),
    entry("l-corrupt", "M-11 -6 h22 v12 h-22 Z M-8 6 l8 -12 M0 6 l8 -12", "corrupt copy"),
    entry("l-arriving", CARD, "arriving or dirty"),
    entry("l-leading", CARD, "takes this file's writes"),
];

const LINKS: [LegendEntry; 5] = [
    entry("l-main", LINE, "carries data"),
    entry("l-thread", LINE, "carries no data"),
    entry("l-bad", LINE, "lossy or slow link"),
    entry("l-cut", "M-12 0 H-5 M5 0 H12 M-3 -3 L3 3 M-3 3 L3 -3", "cut link"),
    entry("l-wall", "M-12 -5 H12 M-12 5 H12 M-10 5 L-4 -5 M-3 5 L3 -5 M4 5 L10 -5", "partition"),
];

const TRACK: [LegendEntry; 7] = [
    entry("l-certain", "M-4.5 -4 a4.5 4.5 0 1 0 9 0 a4.5 4.5 0 1 0 -9 0 M0 .5 V9", "loss became unavoidable"),
    entry("l-carried", "M-4.5 -4 a4.5 4.5 0 1 0 9 0 a4.5 4.5 0 1 0 -9 0 M0 .5 V9", "data was lost"),
    entry("l-promise", "M-5 -9h10v9h-10z M0 0 V9", "guarantee violated"),
    entry("l-track-fault", "M0 -6 L6 0 L0 6 L-6 0 Z", "fault"),
    entry("l-track-failover", "M0 -6 L7 6 H-7 Z", "failover"),
    entry("l-track-loss", "M-5 0 a5 5 0 1 0 10 0 a5 5 0 1 0 -10 0", "loss"),
    entry("l-track-good", "M-3.5 0 a3.5 3.5 0 1 0 7 0 a3.5 3.5 0 1 0 -7 0", "success"),
];

const SQUARE: &str = "M-6 -6h12v12h-12z";

/// The cells of the heat map.
const CELLS: [LegendEntry; 5] = [
    entry("l-cell-fresh", SQUARE, "up to date"),
    entry("l-cell-behind", SQUARE, "behind or faulty"),
    entry("l-cell-leader", SQUARE, "takes writes"),
    entry("l-cell-empty", SQUARE, "joining"),
    entry("l-down", SQUARE, "paused, crashed or killed"),
];

/// Whether the stage can draw an entry under this protocol and topology.
fn applies(entry: &LegendEntry, protocol: Description, topology: Topology) -> bool {
    let has_shards = protocol.splits_files();
    match entry.class {
        "l-vote" | "l-beat" | "l-copy" | "l-leader" | "l-track-failover" | "l-arriving" => protocol.has_leader(),
        "l-refused" => protocol.has_elections(),
        "l-timer" => topology == Topology::Ring,
        "l-leading" => topology == Topology::Mesh,
        "l-bar" => topology == Topology::Crowd && protocol.has_leader(),
        "l-written" | "l-read" => topology == Topology::Column,
        "l-data" | "l-parity" => has_shards,
        "l-fresh" => !has_shards,
        _ => true,
    }
}

/// The symbols that apply, in groups.
pub(crate) fn draw(protocol: Description, topology: Topology) -> Html {
    let mut groups: Vec<(&str, &[LegendEntry])> = vec![
        ("Messages", &MESSAGES),
        ("Servers", &SERVERS),
        ("Copies", &COPIES),
        ("Links", &LINKS),
        ("Timeline", &TRACK),
    ];
    if topology == Topology::Crowd {
        groups.push(("Heat map", &CELLS));
    }
    let groups = groups.into_iter().map(|(title, entries)| {
        html! {
            <section key={title}>
                <h3>{ labels::reword(title, protocol) }</h3>
                <ul>
                    { for entries.iter().filter(|entry| applies(entry, protocol, topology)).map(|entry| html! {
                        <li key={entry.meaning}>
                            <svg viewBox="-14 -14 28 28" class={entry.class} aria-hidden="true"><path d={entry.path} /></svg>
                            { explained(&labels::reword(entry.meaning, protocol), 1) }
                        </li>
                    }) }
                </ul>
            </section>
        }
    });
    html! { <div class="legend-body">{ for groups }</div> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mark_has_a_row() {
        for kind in [
            MessageKind::Request,
            MessageKind::Answer,
            MessageKind::Update,
            MessageKind::Ack,
            MessageKind::Heartbeat,
            MessageKind::Election,
            MessageKind::FullCopy,
            MessageKind::Control,
        ] {
            assert!(MESSAGES.iter().any(|entry| entry.path == path(kind)), "{kind:?}");
        }
    }

    #[test]
    fn no_mark_means_two_things() {
        let groups: [&[LegendEntry]; 6] = [&MESSAGES, &SERVERS, &COPIES, &LINKS, &TRACK, &CELLS];
        for entries in groups {
            for (place, entry) in entries.iter().enumerate() {
                let earlier = &entries[..place];
                assert!(!earlier.iter().any(|other| other.class == entry.class), "{}", entry.class);
            }
        }
    }
}
