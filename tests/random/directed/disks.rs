//! Disks that are lost, corrupt or slow at the wrong moment.

use replicarium_engine::replication::mutation::Mutation;
use replicarium_engine::sim::NodeId;
use replicarium_engine::world::Command;

use super::{CLIENT, COORDINATOR, Directed, S1, S2, S3, cut, disk, write, write_to};

pub fn runs() -> Vec<Directed> {
    vec![
        Directed::new(Mutation::ForgetForgetful, "acknowledged-is-kept", forgotten_holder()),
        Directed::new(Mutation::ForgetDeparted, "acknowledged-is-kept", departed_holder()),
        Directed::new(Mutation::CountNewDisk, "acknowledged-is-kept", new_disk()),
        Directed::new(Mutation::PromiseBeforeDisk, "the ledger", promise_lost_in_crash()),
        Directed::new(Mutation::SendCorrupt, "the ledger", corrupt_full_copy()),
    ]
}

/// Only S2 acknowledges the write, and then loses its disk. While S1 is down, S3 must not lead: it never had the write.
fn forgotten_holder() -> Vec<(Command, u64)> {
    vec![
        (cut(S1, S3), 200),
        (write(), 200),
        (cut(S1, S2), 200),
        (Command::Kill { server: S2 }, 200),
        (Command::Restart { server: S2 }, 200),
        (Command::Crash { server: S1 }, 200),
    ]
}

/// Only S2 acknowledges the write. Then it is killed and removed from the cluster.
fn departed_holder() -> Vec<(Command, u64)> {
    vec![
        (cut(S1, S3), 200),
        (write(), 200),
        (Command::Kill { server: S2 }, 200),
        (Command::RemoveServer { server: S2 }, 200),
        (Command::Crash { server: S1 }, 200),
    ]
}

/// While the coordinator is down, S2 gets a new disk and catches up. Then S1 loses its disk.
fn new_disk() -> Vec<(Command, u64)> {
    vec![
        (disk(S3, true, 1), 50),
        (Command::CrashCoordinator { node: COORDINATOR }, 50),
        (Command::Wipe { server: S2 }, 500),
        (write(), 500),
        (Command::Wipe { server: S1 }, 100),
        (Command::RestartCoordinator { node: COORDINATOR }, 500),
    ]
}

/// S2 promises to follow only S3, and crashes before the promise is on disk. Neither S1 nor the client knows about S3.
fn promise_lost_in_crash() -> Vec<(Command, u64)> {
    vec![
        (cut(S1, S2), 0),
        (write(), 200),
        (disk(S2, false, 100), 0),
        (cut(S1, S3), 0),
        (cut(CLIENT, COORDINATOR), 0),
        (cut(S1, COORDINATOR), 220),
        (Command::Crash { server: S2 }, 0),
        (disk(S2, false, 1), 0),
        (cut(S2, S3), 0),
        (cut(S2, COORDINATOR), 0),
        (Command::HealLink { first: NodeId::Server(S1), second: NodeId::Server(S2) }, 0),
        (Command::Restart { server: S2 }, 200),
        (write(), 500),
        (Command::HealAll, 500),
    ]
}

/// S1 overwrites an acknowledged version with one that only S1 has, and that copy rots after the log is trimmed. The
/// replicas must not replace their intact older version with it.
fn corrupt_full_copy() -> Vec<(Command, u64)> {
    let mut commands = vec![(write(), 300), (cut(S1, S2), 0), (cut(S1, S3), 0), (write(), 20)];
    // Each primary logs at most one window of updates, and the log holds two windows.
    for term in 0..3 {
        commands.extend((0..7).map(|file| (write_to(&format!("{term}-{file}.txt")), 20)));
        commands.push((Command::Crash { server: S1 }, 10));
        commands.push((Command::Restart { server: S1 }, 300));
    }
    commands.push((Command::Rot { server: S1, file: "notes.txt".to_owned(), bit: 3 }, 0));
    commands.push((Command::HealAll, 500));
    commands
}
