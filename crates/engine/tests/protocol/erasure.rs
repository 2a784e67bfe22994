//! The guards of erasure coding. Unless a test says otherwise, the code is 2 + 1 and a quorum is two servers.

use replicarium_engine::replication::erasure::{Ask, Erasure, Fact, Message, Reply, Settings, Timer};
use replicarium_engine::replication::{
    Answer, ControlPolicy, Copy, Observed as _, Protocol as _, Stored as _, Version,
};
use replicarium_engine::sim::ServerId;
use wasm_bindgen_test::wasm_bindgen_test;

use super::group;
use super::lab::{FILE, S4, write};
use super::{S1, S2, S3};

type Group = group::Group<Erasure>;
type Server = group::Server<Erasure>;

const ALL: [ServerId; 3] = [S1, S2, S3];

fn code(parity_shards: usize, extra_shards: usize) -> Settings {
    Settings { data_shards: 2, parity_shards, extra_shards, ..Settings::default() }
}

fn group() -> Group {
    Group::new(3, 3, code(1, 0))
}

/// A code of 2 + 2, whose quorum is three servers.
fn group_of_four() -> Group {
    Group::new(4, 4, code(2, 0))
}

fn done(version: u64) -> Answer {
    Answer::Done { version: Version(version) }
}

/// These servers get a coordinator's requests and reply. Its other requests are lost.
fn phase(group: &mut Group, coordinator: ServerId, servers: &[ServerId]) {
    for server in servers {
        group.deliver(coordinator, *server);
    }
    group[coordinator].sent.clear();
    for server in servers {
        group.deliver(*server, coordinator);
    }
}

fn stop_waiting(server: &mut Server) {
    server.expire(|timer| matches!(timer, Timer::Stragglers(_)));
}

/// A whole write that the first of these servers coordinates. Messages to the others stay undelivered.
fn write_on(group: &mut Group, operation: u64, servers: &[ServerId]) {
    group[servers[0]].request(operation, write(operation));
    group.exchange(servers);
    stop_waiting(&mut group[servers[0]]);
    group.exchange(servers);
    assert!(matches!(group[servers[0]].answers()[..], [Answer::Done { .. }]));
}

/// The first of these servers coordinates a read.
fn read_on(group: &mut Group, servers: &[ServerId]) -> Copy {
    group[servers[0]].request_read();
    group.exchange(servers);
    match &group[servers[0]].answers()[..] {
        [Answer::Found(Some(copy))] => copy.clone(),
        other => panic!("the answers are {other:?}"),
    }
}

fn replies(server: &mut Server, to: ServerId) -> Vec<Reply> {
    let reply = |message| if let Message::Reply { reply, .. } = message { Some(reply) } else { None };
    server.take(to).into_iter().filter_map(reply).collect()
}

fn has_sent(server: &Server, is_wanted: impl Fn(&Ask) -> bool) -> bool {
    server.sent.iter().any(|(_, message)| matches!(message, Message::Ask { ask, .. } if is_wanted(ask)))
}

fn is_store(ask: &Ask) -> bool {
    matches!(ask, Ask::Store { .. })
}

fn is_commit(ask: &Ask) -> bool {
    matches!(ask, Ask::Commit { .. } | Ask::CommitWrite(_))
}

fn committed(server: &Server) -> Option<u64> {
    server.disk.held(FILE).committed().first().map(|shard| shard.version.0)
}

/// S3 learns that it lacks a round, and asks S1 and S2 for their shards.
fn begin_rebuild(group: &mut Group, round: u64) {
    group[S3].receive(S1, Message::Manifest { rounds: vec![(FILE, round)], is_reply: true });
    assert!(group.deliver(S3, S1) && group.deliver(S3, S2));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_round_is_promised_to_one_coordinator_even_across_a_restart() {
    let mut group = group();
    group[S1].request(1, write(1));
    group[S3].request(2, write(2));
    group.deliver(S1, S2);
    assert_eq!(replies(&mut group[S2], S1), [Reply::Promised(Vec::new())]);
    group[S2].restart();
    group.deliver(S3, S2);
    assert_eq!(replies(&mut group[S2], S3), [Reply::Preempted { round: 1 }]);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_shard_of_a_later_round_ends_an_earlier_promise() {
    let mut group = group();
    group[S1].request(1, write(1));
    let prepare = group[S1].take(S2);
    group[S2].receive_all(S1, &prepare);
    group.deliver(S1, S3);
    group.lose_messages();
    group[S3].request(2, write(2));
    phase(&mut group, S3, &[S1]);
    group.deliver(S3, S2);
    group[S2].receive_all(S1, &prepare);
    assert_eq!(replies(&mut group[S2], S1), [Reply::Preempted { round: 2 }]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_rebuilt_shard_refuses_earlier_rounds_and_confirms_their_commits() {
    let mut abandoned = group();
    abandoned[S1].request(3, write(3));
    let mut group = group();
    write_on(&mut group, 1, &[S1, S2]);
    let late = group[S1].take(S3);
    write_on(&mut group, 2, &[S1, S2]);
    group.lose_messages();
    begin_rebuild(&mut group, 2);
    group.exchange(&ALL);
    group[S3].receive_all(S1, &late);
    let found = replies(&mut group[S3], S1);
    assert!(matches!(found[..], [Reply::Repeated(_), Reply::Preempted { round: 2 }, Reply::Committed]), "{found:?}");
    group[S3].receive_all(S1, &abandoned[S1].take(S3));
    assert_eq!(replies(&mut group[S3], S1), [Reply::Preempted { round: 2 }]);
    assert_eq!(group[S3].versions(), [2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repeated_shard_is_not_written_again() {
    let mut group = group();
    group[S1].request(1, write(1));
    phase(&mut group, S1, &[S2]);
    let store = group[S1].take(S2);
    group[S2].receive_all(S1, &store);
    group[S2].has_slow_disk = true;
    group[S2].receive_all(S1, &store);
    assert_eq!(replies(&mut group[S2], S1), vec![Reply::Stored(Version(1)); 2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_commit_is_not_confirmed_without_its_shard() {
    let mut group = group();
    write_on(&mut group, 1, &[S1, S2]);
    let [_, _, commit] = &group[S1].take(S3)[..] else { panic!("a write has three phases") };
    group[S3].receive(S1, commit.clone());
    assert_eq!(group[S3].sent, []);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_whose_shard_has_moved_is_silent() {
    let mut group = group();
    group[S1].request(1, write(1));
    group[S2].state.on_members(&[S1, S4, S3]);
    group.deliver(S1, S2);
    group[S2].receive(S1, Message::Manifest { rounds: vec![(FILE, 1)], is_reply: false });
    assert_eq!(group[S2].sent, []);
}

#[wasm_bindgen_test(unsupported = test)]
fn each_phase_of_a_write_needs_a_quorum_of_its_own() {
    let mut group = group_of_four();
    group[S1].request(1, write(1));
    let mut progress = Vec::new();
    for server in [S2, S3, S2, S3, S2, S3] {
        group.deliver(S1, server);
        group.deliver(server, S1);
        stop_waiting(&mut group[S1]);
        let answers = group[S1].answers();
        progress.push([has_sent(&group[S1], is_store), has_sent(&group[S1], is_commit), answers == [done(1)]]);
    }
    let phases: Vec<usize> = progress.iter().map(|reached| reached.iter().filter(|is_it| **is_it).count()).collect();
    assert_eq!(phases, [0, 1, 1, 2, 2, 3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_quorum_that_is_raised_applies_to_a_write_under_way() {
    let mut group = group();
    group[S1].request(1, write(1));
    group.exchange(&[S1, S2]);
    group[S1].state.set_policy(ControlPolicy::default(), code(1, 1));
    stop_waiting(&mut group[S1]);
    assert!(!has_sent(&group[S1], is_commit));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_preempted_write_commits_only_if_a_quorum_has_stored_it() {
    for (stored_on, commits) in [(&[S2, S3][..], true), (&[S3], false)] {
        let mut group = group();
        group[S1].request(1, write(1));
        phase(&mut group, S1, &[S2, S3]);
        group[S3].request(2, write(2));
        group[S3].sent.clear();
        phase(&mut group, S1, stored_on);
        assert_eq!(has_sent(&group[S1], is_commit), commits);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_coordinator_that_missed_writes_continues_after_the_latest_round_and_version() {
    let mut group = group();
    for operation in 1..=3 {
        write_on(&mut group, operation, &[S2, S3]);
    }
    group.lose_messages();
    group[S1].request(4, write(4));
    group.exchange(&ALL);
    group[S1].expire(|timer| matches!(timer, Timer::Retry(_)));
    group.exchange(&ALL);
    assert_eq!(group[S1].answers(), [done(4)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_coordinator_carries_out_each_write_once_and_in_order() {
    let mut group = group();
    for operation in [1, 1, 2] {
        group[S1].request(operation, write(operation));
    }
    group.exchange(&ALL);
    assert_eq!(group[S1].answers(), [done(1), done(2)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_times_out_is_refused_only_if_no_shard_was_sent() {
    for (reached, answer) in [(&[][..], Answer::TooFewInSync), (&[S2], Answer::NotConfirmed)] {
        let mut group = group();
        group[S1].request(1, write(1));
        phase(&mut group, S1, reached);
        group[S1].expire(|timer| matches!(timer, Timer::Timeout(_)));
        assert_eq!(group[S1].answers(), [answer]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_promise_from_before_a_restart_does_not_count() {
    let mut group = group();
    group[S1].request(1, write(1));
    group.deliver(S1, S2);
    group[S1].restart();
    group[S1].request(2, write(2));
    group.deliver(S2, S1);
    assert!(!has_sent(&group[S1], is_store));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_file_is_absent_only_if_a_quorum_has_no_shard() {
    let mut group = group_of_four();
    group[S1].request_read();
    group.exchange(&[S1, S2]);
    assert_eq!(group[S1].answers(), []);
    group.exchange(&[S1, S3]);
    assert_eq!(group[S1].answers(), [Answer::Found(None)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_goes_past_a_server_that_missed_the_write() {
    let mut group = group();
    write_on(&mut group, 1, &[S2, S3]);
    group.lose_messages();
    assert_eq!(read_on(&mut group, &ALL).version, Version(1));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_ignores_shards_that_nobody_has_committed() {
    let mut group = group();
    write_on(&mut group, 1, &ALL);
    group[S1].request(2, write(2));
    phase(&mut group, S1, &[S2, S3]);
    group.deliver(S1, S2);
    group.lose_messages();
    assert_eq!(read_on(&mut group, &[S2, S1]).version, Version(1));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_that_can_decode_two_versions_returns_the_newer() {
    let mut group = group_of_four();
    write_on(&mut group, 1, &[S1, S2, S3, S4]);
    group[S1].request(2, write(2));
    phase(&mut group, S1, &[S3, S4]);
    phase(&mut group, S1, &[S3, S4]);
    stop_waiting(&mut group[S1]);
    group.lose_messages();
    assert_eq!(ALL.map(|server| committed(&group[server])), [Some(2), Some(1), Some(1)]);
    assert_eq!(read_on(&mut group, &ALL).version, Version(2));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_that_times_out_reports_corruption_only_if_that_is_the_cause() {
    for (reached, answers) in [(&[S1][..], vec![]), (&[S1, S2], vec![Answer::Corrupt])] {
        let mut group = group();
        write_on(&mut group, 1, &ALL);
        group[S2].rot();
        group[S1].request_read();
        group.exchange(reached);
        group[S1].expire(|timer| matches!(timer, Timer::Timeout(_)));
        assert_eq!(group[S1].answers(), answers);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_returns_the_bytes_that_it_decoded_and_not_those_of_an_earlier_read() {
    let mut group = group();
    write_on(&mut group, 1, &ALL);
    group[S1].state.set_policy(ControlPolicy { checksums: false, ..ControlPolicy::default() }, code(1, 0));
    assert!(read_on(&mut group, &[S1, S2]).is_sound());
    group[S2].rot();
    assert!(!read_on(&mut group, &[S1, S2]).is_sound());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_rebuild_that_a_write_has_overtaken_stores_nothing() {
    for version in [1, 2] {
        let mut group = group();
        write_on(&mut group, 1, &[S1, S2]);
        let mut late = group[S1].take(S3);
        begin_rebuild(&mut group, 1);
        let shards = [S1, S2].map(|server| (server, group[server].take(S3)));
        if version == 2 {
            write_on(&mut group, 2, &[S1, S2]);
            late = group[S1].take(S3);
        }
        group[S3].receive_all(S1, &late);
        for (server, reply) in shards {
            group[S3].receive_all(server, &reply);
        }
        assert_eq!(committed(&group[S3]), Some(version));
        assert!(!group[S3].facts.iter().any(|fact| matches!(fact, Fact::ShardRebuilt { .. })));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn rot_does_not_reach_a_shard_on_its_way_to_the_disk() {
    let mut group = group();
    write_on(&mut group, 1, &ALL);
    group[S2].has_slow_disk = true;
    group[S2].request(2, write(2));
    group[S2].rot();
    group[S2].sync();
    assert_eq!(group[S2].state.files(), group[S2].disk.files());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_attempt_gets_the_first_answer_and_undoes_no_later_write() {
    let mut group = group();
    write_on(&mut group, 1, &[S1, S2]);
    write_on(&mut group, 2, &ALL);
    group[S3].request(1, write(1));
    group.exchange(&ALL);
    assert_eq!(group[S3].answers(), [done(1)]);
    assert_eq!(read_on(&mut group, &ALL).version, Version(2));
}
