//! Records the start of the front page's run for the picture that plays it while the program downloads.

use std::fmt::Write as _;

use replicarium_engine::sim::NodeId;
use replicarium_engine::world::MessageKind;

use super::Visit;
use crate::suggestion::OPENING;

/// The picture rests after the first update's acks.
const LAST_CAPTION: &str = "allows the next update";

fn recording() -> String {
    let mut visit = Visit::new(OPENING);
    let start = visit.run.session().start();
    let (mut frames, mut messages, mut last) = (String::new(), Vec::new(), String::new());
    loop {
        let (run, scene) = (&visit.run, visit.run.scene());
        let copies: Vec<_> = scene.cards.iter().map(|card| &card.chips[0]).collect();
        let copy = |index: usize| {
            let (chip, value) = (copies[index], &copies[index].values[0]);
            [value.text.clone().unwrap(), value.version.to_string(), chip.state.to_owned()]
        };
        let told = scene.clients[0].outcome.as_ref().unwrap();
        let frame = format!(
            "caption: {:?}, copies: {:?}, told: {:?}, waiting: {:?}",
            run.caption().text(),
            [0, 1, 2].map(copy),
            [told.subject.as_str(), &told.status, told.tone],
            scene.waiting.as_ref().map_or("", |(_, text)| text),
        );
        if frame != last {
            let (ms, micros) = (visit.seconds * 1_000.0, run.clock().as_micros());
            writeln!(frames, "  {{ ms: {ms:.0}, micros: {micros}, {frame} }},").unwrap();
            last = frame;
        }
        for message in run.traffic().messages {
            // The places are those of the three servers, and then the client.
            let place = |node| if let NodeId::Server(server) = node { server.0 - 1 } else { 3 };
            let label = match message.kind {
                MessageKind::Update => format!("“{}”", copy(0)[0]),
                MessageKind::Ack => format!("ack {}", message.label),
                _ => String::new(),
            };
            let line = format!(
                "  {{ from: {}, to: {}, sent: {}, arrives: {}, shape: {:?}, label: {label:?} }},\n",
                place(message.from),
                place(message.to),
                message.sent.since(start).as_micros(),
                message.arrives.since(start).as_micros(),
                format!("{:?}", message.kind).to_lowercase(),
            );
            if messages.iter().all(|(id, _)| *id != message.id) {
                messages.push((message.id, line));
            }
        }
        if visit.has_seen(LAST_CAPTION) {
            let messages: String = messages.into_iter().map(|(_, line)| line).collect();
            return format!(
                "// Recorded by crates/player/src/tests/placeholder.rs. `ms` is the wall clock, and all other times are the run's.\n\n\
                 export const FRAMES = [\n{frames}];\n\nexport const MESSAGES = [\n{messages}];\n"
            );
        }
        visit.frame();
    }
}

/// `REPLICARIUM_BLESS=1` records it again.
#[test]
fn the_placeholder_plays_what_the_engine_does() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../static/placeholder/recording.js");
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        std::fs::write(path, recording()).unwrap();
    }
    assert_eq!(std::fs::read_to_string(path).unwrap(), recording(), "run it once with REPLICARIUM_BLESS=1");
}
