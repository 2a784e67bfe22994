//! Tries writes in a copy of a world.

use replicarium_engine::sim::{ClientId, Content, ServerId, Span};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Command, FileRequest, OutcomeView, Placement, World};

/// A write that takes longer than this many slices counts as failed.
const SLICES: usize = 20;
const SLICE: Span = Span::from_millis(250);
/// The time that the running servers get to take over.
const FAILOVER: Span = Span::from_millis(3_000);

/// Whether no server takes a write once the first so many servers of a file have crashed.
#[must_use]
pub fn refuses_writes(world: &World, row: &LedgerRow, down: usize) -> bool {
    let mut world = world.clone();
    for (server, _) in row.copies.iter().take(down) {
        // One that is down already stays so.
        world.apply(Command::Crash { server: *server }).ok();
    }
    world.advance(world.now() + FAILOVER);
    let running = row.copies.iter().skip(down).map(|(server, _)| Some(*server));
    [None].into_iter().chain(running).all(|via| timed_write(&mut world, &row.name, via).is_none())
}

/// The time that a write takes, through this server or else the usual one. None if it fails.
pub fn timed_write(world: &mut World, file: &str, via: Option<ServerId>) -> Option<Span> {
    let request =
        FileRequest::Write { file: file.to_owned(), content: Content::new(b"1"), placement: Placement::EveryServer };
    let id = world.apply(Command::ByClient { client: ClientId(1), via, request }).ok()??;
    (0..SLICES).find(|_| {
        world.advance(world.now() + SLICE);
        world.drop_events();
        world.outcome_of(id).is_some()
    })?;
    let write = world.view().operations.into_iter().find(|one| one.id == id)?;
    if !matches!(write.outcome, OutcomeView::Ok { .. }) {
        return None;
    }
    Some(write.ended?.since(write.started))
}
