//! What a design costs while nothing fails: its copies, and the time that a write takes.

use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, OutcomeView, Placement, World};
use replicarium_session::Session;

/// So many files are measured, and each with so many writes.
const FILES: usize = 6;
const WRITES: u64 = 5;
/// A write that takes longer than this many slices counts as failed.
const SLICES: usize = 20;
const SLICE: Span = Span::from_millis(250);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cost {
    /// The fewest and the most for a file, as "1–3".
    pub(super) copies: String,
    /// The same for the mean time of a write, as "31–62 ms".
    pub(super) latency: String,
}

impl Cost {
    pub(super) fn of(session: &Session) -> Self {
        let mut world = session.copy_of_world();
        world.silence_clients();
        let rows = world.ledger().rows;
        let unit = if session.description().splits_files() { " shards" } else { "" };
        let copies = range(rows.iter().map(|row| row.copies.len() as u64), unit);
        let latencies = rows.iter().take(FILES).filter_map(|row| latency(&mut world, &row.name));
        Self { copies, latency: range(latencies, " ms") }
    }
}

/// In milliseconds; none if a write fails.
fn latency(world: &mut World, file: &str) -> Option<u64> {
    let mut micros = 0;
    for _ in 0..WRITES {
        let write =
            Command::Write { file: file.to_owned(), content: Content::new(b"1"), placement: Placement::EveryServer };
        let id = world.apply(write).ok()??;
        (0..SLICES).find(|_| {
            world.advance(world.now() + SLICE);
            world.drop_events();
            world.outcome_of(id).is_some()
        })?;
        let write = world
            .view()
            .operations
            .into_iter()
            .find(|one| one.id == id && matches!(one.outcome, OutcomeView::Ok { .. }))?;
        micros += write.ended?.since(write.started).as_micros();
    }
    Some((micros / WRITES + 500) / 1_000)
}

fn range(values: impl Iterator<Item = u64>, unit: &str) -> String {
    let values: Vec<u64> = values.collect();
    match values.iter().min().zip(values.iter().max()) {
        None => "not measured".to_owned(),
        Some((least, most)) if least == most => format!("{least}{unit}"),
        Some((least, most)) => format!("{least}–{most}{unit}"),
    }
}
