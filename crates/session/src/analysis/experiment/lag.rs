//! Replicas that lag when a fault strikes. A message that has been sent outlives its sender, so without lag even an
//! asynchronous primary would seem to lose nothing.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

/// The ways to lag, each as the replica that keeps up: none of them, and then each in turn.
pub(crate) fn variants(replicas: &[ServerId]) -> impl Iterator<Item = Option<ServerId>> + '_ {
    let spared = replicas.iter().copied().filter(|_| replicas.len() > 1).map(Some);
    replicas.first().map(|_| None).into_iter().chain(spared)
}

/// The commands after which nothing from a server reaches its replicas, except the spared one.
pub(crate) fn commands(server: ServerId, replicas: &[ServerId], spared: Option<ServerId>) -> Vec<Command> {
    let lagging = replicas.iter().copied().filter(|replica| Some(*replica) != spared);
    lagging.map(|replica| Command::CutOneWay { from: server.into(), to: replica.into() }).collect()
}
