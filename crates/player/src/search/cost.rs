//! What a design costs: its copies, the time that a write takes, and how soon it refuses writes.
//!
//! The time is the mean of five writes without a fault. To find when writes fail, the page crashes a file's first
//! server, then its first two, and then its first three, and tries a write 3 s later each time. It doesn't try other
//! combinations of servers.

use replicarium_engine::replication::counted;
use replicarium_engine::sim::Span;
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, World};
use replicarium_session::Session;
use replicarium_session::analysis::write_probe::{refuses_writes, timed_write};
use replicarium_table::grid::Grid;
use replicarium_table::grid::service::Service;

/// Long enough for new servers to get their copies.
const SETTLING: Span = Span::from_millis(2_000);
/// The number of files that are measured. Each gets `WRITES` writes.
const FILES: usize = 6;
const WRITES: u64 = 5;

/// The most servers that are crashed.
const DOWN_LIMIT: usize = 3;

const NOT_MEASURED: &str = "not measured";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cost {
    /// The fewest and the most for a file, as "1–3".
    pub(crate) copies: String,
    /// The range of the files' mean write latencies, such as "31–62 ms".
    pub(crate) latency: String,
    /// The fewest crashed servers at which a write to some file failed, as "with 2 servers down".
    pub(crate) refusal: String,
}

impl Cost {
    pub(crate) fn from_session(session: &Session) -> Self {
        let mut world = session.copy_of_world();
        world.silence_clients();
        let mut rows = world.ledger().rows;
        rows.retain(|row| row.verdict != Verdict::Deleted);
        let unit = if session.description().splits_files() { " shards" } else { "" };
        let copies = range(rows.iter().map(|row| row.copies.len() as u64), unit);
        let measured = &rows[..rows.len().min(FILES)];
        let refusal = match (0..=DOWN_LIMIT).find(|down| measured.iter().any(|row| refuses_writes(&world, row, *down)))
        {
            _ if measured.is_empty() => NOT_MEASURED.to_owned(),
            Some(down) => format!("with {} down", counted(down as u64, "server")),
            None => format!("not even with {DOWN_LIMIT} servers down"),
        };
        let latencies = measured.iter().filter_map(|row| latency(&mut world, &row.name));
        Self { copies, latency: range(latencies, " ms"), refusal }
    }

    /// What has changed since an earlier design, in sentences.
    pub(crate) fn since(&self, before: &Self) -> String {
        let mut sentences = Vec::new();
        let has_changed = |new: &str, old: &str| new != old && new != NOT_MEASURED && old != NOT_MEASURED;
        if has_changed(&self.latency, &before.latency) {
            sentences.push(format!("A write takes {} instead of {}.", self.latency, before.latency));
        }
        if has_changed(&self.refusal, &before.refusal) {
            sentences.push(format!("Writes are refused {}.", self.refusal));
        }
        sentences.join(" ")
    }
}

/// What the commands of a fix cost, as a sentence. It is empty if nothing that is measured gets worse.
pub(super) fn cost_sentence(before: &Session, commands: &[Command]) -> String {
    let mut after = before.clone();
    if commands.iter().any(|command| after.apply(command.clone()).is_err()) {
        return String::new();
    }
    after.advance(after.now() + SETTLING);
    let (old, new) = (Grid::now(before), Grid::now(&after));
    let more = |noun: &str, count: fn(&Grid) -> usize| {
        let added = count(&new).checked_sub(count(&old)).filter(|added| *added > 0)?;
        Some(format!("{added} more {}", if added == 1 { noun.to_owned() } else { plural(noun) }))
    };
    let parts = [
        // One that is only restarted or reconnected is there already.
        more("server", |grid| grid.columns.len()),
        more("instance", |grid| grid.services.iter().map(Service::ready).sum()),
        more("copy", |grid| grid.files().map(|row| row.contents().count()).sum()),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let mut sentences = Vec::new();
    if !parts.is_empty() {
        sentences.push(format!("It costs {}.", listed(&parts)));
    }
    if commands.iter().any(|command| matches!(command, Command::SetPolicy { .. }))
        && let Some(down) = fewest_down_for_refusal(&after.copy_of_world())
    {
        sentences.push(format!("Writes fail with {} down.", counted(down as u64, "server")));
    }
    sentences.join(" ")
}

fn plural(noun: &str) -> String {
    noun.strip_suffix('y').map_or_else(|| format!("{noun}s"), |stem| format!("{stem}ies"))
}

fn fewest_down_for_refusal(world: &World) -> Option<usize> {
    let mut rows = world.ledger().rows;
    rows.retain(|row| row.verdict.is_intact() && row.verdict != Verdict::Deleted);
    (0..=DOWN_LIMIT).find(|down| rows.iter().take(FILES).any(|row| refuses_writes(world, row, *down)))
}

/// The mean write latency in milliseconds, or `None` if a write fails.
fn latency(world: &mut World, file: &str) -> Option<u64> {
    let micros: u64 = (0..WRITES).map(|_| timed_write(world, file, None).map(Span::as_micros)).sum::<Option<u64>>()?;
    Some((micros / WRITES + 500) / 1_000)
}

fn range(values: impl Iterator<Item = u64>, unit: &str) -> String {
    let values: Vec<u64> = values.collect();
    match values.iter().min().zip(values.iter().max()) {
        None => NOT_MEASURED.to_owned(),
        Some((min, max)) if min == max => format!("{min}{unit}"),
        Some((min, max)) => format!("{min}–{max}{unit}"),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Direction;
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn only_a_new_server_costs_a_server() {
        let server = ServerId(3);
        let cut = Command::Partition { side: vec![server.into()], direction: Direction::Both };
        for (fault, repair) in [(cut, Command::HealAll), (Command::Crash { server }, Command::Restart { server })] {
            let mut session = Session::new(&Arc::new(Scenario::free_play()), 61);
            session.advance(session.now() + SETTLING);
            session.apply(fault).unwrap();
            session.advance(session.now() + SETTLING);
            let cost = cost_sentence(&session, &[repair]);
            assert!(!cost.contains("server"), "{cost}");
            let cost = cost_sentence(&session, &[Command::AddServer { zone: None }]);
            assert!(cost.starts_with("It costs 1 more server"), "{cost}");
        }
    }
}
