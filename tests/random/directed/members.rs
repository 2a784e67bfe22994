//! In-sync sets, removals and failovers, with delayed messages and with logs that are longer but older.

use replicarium_engine::replication::mutation::Mutation;
use replicarium_engine::replication::{Acks, Detector, Policy};
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, CopyCount, Placement, WorldSettings};

use super::{COORDINATOR, Directed, S1, S2, S3, S4, constant_latency, cut, disk, heal, link, write, write_to};

pub fn runs() -> Vec<Directed> {
    let acks_of_all = |policy: &mut Policy| policy.primary_replica.acks = Acks::All;
    // The coordinator must not suspect a server whose heartbeats are only delayed.
    let patient = |policy: &mut Policy| policy.control.detector = Detector::TimeOut { after: Span::from_millis(1_700) };
    let four_servers = |settings: &mut WorldSettings| {
        settings.servers = WorldSettings::with_servers(4).servers;
        constant_latency(settings);
    };
    vec![
        Directed::new(Mutation::CompareIndexOnly, "acknowledged-is-kept", long_and_old()).with(constant_latency),
        Directed::new(Mutation::TakeOldCaughtUp, "acknowledged-is-kept", caught_up_some_time_ago())
            .with(constant_latency)
            .with_policy(acks_of_all)
            .with_policy(patient),
        Directed::new(Mutation::CountOldAcks, "acknowledged-is-kept", ack_of_a_dropped_copy())
            .with(constant_latency)
            .with_policy(acks_of_all),
        Directed::new(Mutation::TakeOldLeave, "acknowledged-is-kept", needed_again())
            .with(four_servers)
            .with_policy(patient),
        Directed::new(Mutation::CountJoining, "ack-means-what-it-says", only_one_in_sync())
            .with(constant_latency)
            .with_policy(acks_of_all)
            .with_policy(|policy| policy.primary_replica.min_in_sync = 2),
    ]
}

/// S1 has a long unacknowledged log tail. S3 has a short, acknowledged one from a later epoch.
fn long_and_old() -> Vec<(Command, u64)> {
    let mut commands = vec![(cut(S1, S2), 0), (cut(S1, S3), 0), (cut(S1, COORDINATOR), 0)];
    commands.extend((0..5).map(|number| (write_to(&format!("{number}.txt")), 10)));
    commands.last_mut().expect("there are commands").1 = 1_000;
    commands.extend([(write(), 200), (heal(S1, COORDINATOR), 100), (Command::Crash { server: S2 }, 1_000)]);
    commands
}

/// S2 catches up, which is reported to the coordinator twice. The second report arrives after S2 has been cut off and
/// missed an update.
fn caught_up_some_time_ago() -> Vec<(Command, u64)> {
    vec![
        (Command::Crash { server: S2 }, 600),
        (link(S1, COORDINATOR, 375, true), 0),
        (Command::Restart { server: S2 }, 250),
        (link(S1, COORDINATOR, 1, false), 100),
        (cut(S1, S2), 650),
        (write(), 50),
        (Command::Crash { server: S1 }, 0),
        (Command::Crash { server: S3 }, 4_000),
    ]
}

/// An ack of S2 is delayed until S2 has dropped its copy and is joining again. S2 can't catch up, so it must not replace S1.
fn ack_of_a_dropped_copy() -> Vec<(Command, u64)> {
    let file = || "draft.txt".to_owned();
    let copies = |count| Command::SetCopies { file: file(), copies: CopyCount::Exactly(count), server: Some(S2) };
    let placement = Placement::OneServer(S1).adjustable();
    vec![
        (Command::Write { file: file(), content: Content::new(b"the first version"), placement }, 200),
        (copies(2), 300),
        (link(S2, S1, 375, true), 0),
        (write_to(&file()), 20),
        (link(S2, S1, 1, false), 400),
        (copies(1), 500),
        (Command::CutOneWay { from: S1.into(), to: S2.into() }, 0),
        (copies(2), 800),
        (Command::Crash { server: S1 }, 500),
    ]
}

/// S4 may be removed, since the others have everything. Before the coordinator learns that, S3 loses its disk, so S4
/// stays. Then only S4 acknowledges an update.
fn needed_again() -> Vec<(Command, u64)> {
    vec![
        (link(S1, COORDINATOR, 375, true), 0),
        (Command::RemoveServer { server: S4 }, 30),
        (Command::Wipe { server: S3 }, 30),
        (link(S1, COORDINATOR, 150, false), 20),
        (cut(S1, S2), 0),
        (cut(S1, S3), 0),
        (write(), 2_000),
    ]
}

/// S2 has lost its disk and catches up slowly; S3 is down. A write would be on one server only.
fn only_one_in_sync() -> Vec<(Command, u64)> {
    vec![
        (Command::Crash { server: S3 }, 0),
        (Command::Kill { server: S2 }, 800),
        (disk(S2, false, 300), 0),
        (Command::Restart { server: S2 }, 60),
        (write(), 300),
    ]
}
