//! Replies to writes that are in flight, were applied by an earlier attempt, or are retried.

use replicarium_engine::client::ClientSettings;
use replicarium_engine::replication::mutation::Mutation;
use replicarium_engine::replication::primary_replica::WhenShort;
use replicarium_engine::replication::{AckWhen, Acks};
use replicarium_engine::sim::{NodeId, Span};
use replicarium_engine::world::{Command, WorldSettings};

use super::{CLIENT, Directed, S1, S2, S3, constant_latency, cut, disk, heal, write, write_to};

pub fn runs() -> Vec<Directed> {
    let retries = |after_ms: u64, with_key: bool| {
        move |settings: &mut WorldSettings| {
            constant_latency(settings);
            let time_out = Span::from_millis(2_500);
            let attempt_time_out = Span::from_millis(after_ms);
            settings.clients =
                vec![ClientSettings { attempts: 2, time_out, attempt_time_out, with_key, ..ClientSettings::default() }];
        }
    };
    let premature_ack = "ack-means-what-it-says";
    vec![
        Directed::new(Mutation::AnswerRepeatedEarly, premature_ack, retry()).with(retries(150, true)),
        Directed::new(Mutation::AnswerRememberedEarly, premature_ack, late_retry())
            .with(retries(400, true))
            .with_policy(|policy| {
                policy.primary_replica.window = 1;
                policy.primary_replica.when_short = WhenShort::TimeOut { after: Span::from_millis(50) };
            }),
        Directed::new(Mutation::TakeCopyForSynced, premature_ack, full_copy_on_its_way_to_the_disk())
            .with(constant_latency)
            .with_policy(|policy| {
                policy.primary_replica.window = 1;
                policy.primary_replica.ack_when = AckWhen::Applied;
            }),
        Directed::new(Mutation::DenyEarlierTry, "refused-means-not-done", applied_by_first_attempt())
            .with(retries(900, false))
            .with_policy(|policy| {
                policy.primary_replica.acks = Acks::All;
                policy.primary_replica.min_in_sync = 2;
            }),
        Directed::new(Mutation::DenyUnderWay, "refused-means-not-done", deposed_with_an_update_under_way())
            .with(constant_latency),
    ]
}

/// No replica acknowledges the update, and the client retries.
fn retry() -> Vec<(Command, u64)> {
    vec![(cut(S1, S2), 0), (cut(S1, S3), 0), (write(), 500)]
}

/// The client gets no reply. By the time it retries, the update is trimmed from the log and still unacknowledged.
fn late_retry() -> Vec<(Command, u64)> {
    let deaf = Command::CutOneWay { from: S1.into(), to: CLIENT };
    vec![
        (cut(S1, S2), 0),
        (cut(S1, S3), 0),
        (deaf, 0),
        (write(), 5),
        (write_to("more.txt"), 5),
        (write_to("third.txt"), 300),
        (heal(NodeId::Server(S1), CLIENT), 300),
    ]
}

/// S2 lags so far that it needs a full copy, which takes a second to reach its disk. S3 is down.
fn full_copy_on_its_way_to_the_disk() -> Vec<(Command, u64)> {
    let mut commands = vec![(cut(S1, S2), 0)];
    commands.extend((0..6).map(|number| (write_to(&format!("{number}.txt")), 50)));
    commands.extend([(Command::Crash { server: S3 }, 0), (disk(S2, false, 400), 0), (heal(S1, S2), 0), (write(), 700)]);
    commands
}

/// The first attempt succeeds, but its reply is lost. Too few replicas are in sync for the second attempt.
fn applied_by_first_attempt() -> Vec<(Command, u64)> {
    let deaf = Command::CutOneWay { from: S1.into(), to: CLIENT };
    vec![
        (deaf, 0),
        (write(), 50),
        (Command::Crash { server: S2 }, 0),
        (Command::Crash { server: S3 }, 700),
        (heal(NodeId::Server(S1), CLIENT), 500),
    ]
}

/// S1 logs an update that no replica acknowledges. Then an operator promotes S2.
fn deposed_with_an_update_under_way() -> Vec<(Command, u64)> {
    vec![(cut(S1, S2), 0), (cut(S1, S3), 0), (write(), 30), (Command::Promote { server: S2 }, 500)]
}
