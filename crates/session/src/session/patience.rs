//! How long a check waits for a client in a copy of a world.

use replicarium_engine::client::ClientSettings;
use replicarium_engine::sim::Span;
use replicarium_engine::world::World;

/// The longest wait for a client, even if its own timeout is longer, because an audit has many cases.
pub(crate) fn client_timeout_limit(world: &World) -> Span {
    world.settings().timing().stretch(Span::from_millis(10_000))
}

/// How long a client waits for an answer.
pub(crate) fn client_timeout(client: Option<&ClientSettings>) -> Span {
    client.map_or(Span::from_millis(1_000), |client| client.time_out)
}
