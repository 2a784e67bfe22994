//! Raft under random faults and operator actions: the invariants and linearizability hold, and the cluster recovers.

use replicarium_consistency::{Answer, Level};
use replicarium_engine::sim::{Content, DiskCondition, NodeId, ServerId, Stream};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind, Placement};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::depth;
use super::model::{Failure, failure};
use super::options::pick;
use super::pace::Pace;
use super::scripted::{Draft, Run, Scripted, none_of};
use super::seeds::{inspect_each_seed, number_from_environment, passed};

pub const ALL_FAULTS: Scripted = Scripted { name: "raft::safe_and_live_under_all_faults", draft, judge };

pub const FORCED: Scripted =
    Scripted { name: "raft::forced_configurations_and_stalled_disks", draft: draft_forced, judge };

/// How long new faults keep starting.
const FAULTS_MS: u64 = 6_000;

const FAULTS: &str = r#"
crash = { per_minute = 8, lasts = "400 ms" }
kill = { per_minute = 0.5, lasts = "500 ms" }
wipe = { per_minute = 0.5, lasts = "500 ms" }
pause = { per_minute = 5, lasts = "400 ms" }
rot = { per_minute = 3, lasts = "1 s" }
slow_disk = { per_minute = 3, lasts = "600 ms" }
full_disk = { per_minute = 2, lasts = "600 ms" }
cut = { per_minute = 8, lasts = "600 ms" }
one_way_cut = { per_minute = 8, lasts = "600 ms" }
bad_link = { per_minute = 20, lasts = "1 s" }
loss = { per_minute = 5, lasts = "600 ms" }
slow_link = { per_minute = 8, lasts = "600 ms" }
zone_outage = { per_minute = 2, lasts = "400 ms" }
"#;

fn draft(_: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let read_mode = pick(stream, &["read index", "read index", "lease"]);
    // Deposed leaders are then left with entries that nobody else has, and catch up one entry at a time.
    let has_many_partitions = stream.below(3) == 0;
    let servers = pick(stream, if has_many_partitions { &[3, 5] } else { &[2, 3, 3, 4, 5, 5] });
    let client = format!("[[clients]]\ntime_out = {}\nattempt_time_out = {}", pace.time(800), pace.time(150));
    let workload = format!(
        "workload = {{ rate = {}, read_percent = 50, files = 3, until = {} }}",
        pace.rate(15),
        pace.time(7_000)
    );
    let sections = format!(
        r#"[cluster]
servers = {servers}
service_time = {service_time}
[protocol]
name = "raft"
election_timeout_min = {shortest}
election_timeout_max = {longest}
read_mode = "{read_mode}"
pre_vote = {pre_vote}
check_quorum = {check_quorum}
no_op_on_election = {no_op}
quick_start = {quick_start}
entries_per_append = {batch}
snapshot_after = {snapshot_after}
{at_pace}scrub_every = {scrub_every}
{client}
attempts = 4
{client}
attempts = 4
{workload}
{client}
{workload}"#,
        service_time = pace.hardware_pace().time(pick(stream, &[0, 0, 2])),
        shortest = pace.time(150),
        longest = pace.time(300),
        pre_vote = pick(stream, &[true, false]),
        check_quorum = pick(stream, &[true, false]),
        no_op = pick(stream, &[true, true, false]),
        quick_start = pick(stream, &[true, false]),
        batch = if has_many_partitions { 1 } else { pick(stream, &[1, 3, 64]) },
        snapshot_after = if has_many_partitions { 128 } else { pick(stream, &[1, 4, 16, 128]) },
        at_pace = pace.sections(),
        scrub_every = pace.time(100),
    );
    // A lease depends on the clocks.
    let has_lease = read_mode == "lease";
    let chaos = format!(
        "until = \"{FAULTS_MS} ms\"{FAULTS}partition = {{ per_minute = {}, lasts = \"600 ms\" }}\n{}",
        if has_many_partitions { 300 } else { 8 },
        if has_lease { "" } else { "clock_skew = { per_minute = 4, lasts = \"1 s\" }" },
    );
    Draft { sections, chaos, commands: interventions(stream, servers, has_lease) }
}

/// Adds stalled disks, and forced configurations after which the operator wipes none, some or all of the others.
fn draft_forced(seed: u64, pace: Pace, stream: &mut Stream) -> Draft {
    let mut draft = draft(seed, pace, stream);
    let timeout = format!("disk_timeout = {}\nscrub_every", pace.period(pick(stream, &[None, Some(200), Some(200)])));
    draft.sections = draft.sections.replacen("scrub_every", &timeout, 1);
    for _ in 0..3 {
        let server = ServerId(pick(stream, &[1, 2, 3]));
        let at = stream.below(FAULTS_MS);
        draft.commands.push((at, Command::SetDisk { server, condition: DiskCondition::STALLED }));
        draft.commands.push((at + 700, Command::SetDisk { server, condition: DiskCondition::default() }));
    }
    for _ in 0..stream.below(3) {
        let survivor = pick(stream, &[1, 2, 3]);
        let at = stream.below(FAULTS_MS - 1_000);
        draft.commands.push((at, Command::ForceConfiguration { server: ServerId(survivor) }));
        let last_wiped = pick(stream, &[0, 2, 9, 9]);
        let wiped_at = at + stream.below(1_000);
        let others = (1..=last_wiped).filter(|other| *other != survivor);
        draft.commands.extend(others.map(|other| (wiped_at, Command::Wipe { server: ServerId(other) })));
    }
    draft
}

/// Operator actions and faults that chaos doesn't generate.
fn interventions(stream: &mut Stream, mut last_server: u16, has_lease: bool) -> Vec<(u64, Command)> {
    let mut servers: Vec<ServerId> = (1..=last_server).map(ServerId).collect();
    let intervention = |at| {
        let server = pick(stream, &servers);
        let other = pick(stream, &servers);
        let command = match stream.below(16) {
            0 if servers.len() < 7 => {
                last_server += 1;
                servers.push(ServerId(last_server));
                Command::AddServer { zone: None }
            }
            1 if servers.len() > 2 => {
                servers.retain(|kept| *kept != server);
                Command::RemoveServer { server }
            }
            2 | 3 => Command::Promote { server },
            4..=6 if !has_lease => Command::ForceTimeout { server },
            7..=10 => Command::DropMessage { from: NodeId::Server(server), to: NodeId::Server(other), message: None },
            _ => return None,
        };
        Some((at, command))
    };
    (150..=FAULTS_MS).step_by(150).filter_map(intervention).collect()
}

/// Whether the cluster still has a majority of its disks, and so has to recover.
fn can_recover(session: &Session) -> bool {
    !session.consensus_view().expect("the group elects its leader").status.has_lost_quorum()
}

fn judge(run: &mut Run) -> Result<(), Failure> {
    // Without a no-op, the first write may commit the leader's own removal, and its successor needs another write.
    let writes = if run.session.settings().policy.raft.no_op_on_election { 1 } else { 2 };
    for _ in 0..writes {
        let file = "last.txt".to_owned();
        let content = Content::new(b"last");
        run.give(Command::Write { file, content, placement: Placement::EveryServer });
        run.wait(1_500);
    }
    let session = &run.session;
    none_of(session.violations())?;
    if session.events().incidents().iter().any(|event| matches!(event.kind, EventKind::ConfigurationForced { .. })) {
        // Clients may use either cluster. Each must be safe by itself, and the newest must converge.
        return if can_recover(session) { none_of(&session.check_settled()) } else { Ok(()) };
    }
    if let Some(key) =
        session.consistency().report.keys.iter().find(|key| key.holds(Level::Linearizable) != Answer::Yes)
    {
        return failure("linearizable", format!("{}: {}", key.key, key.sentence()));
    }
    if !can_recover(session) {
        return Ok(());
    }
    none_of(&session.check_settled())?;
    match session.ledger().rows.into_iter().find(|row| row.name == "last.txt") {
        Some(row) if matches!(row.verdict, Verdict::Safe | Verdict::AtRisk) => Ok(()),
        last => failure("comes-right-again", format!("the last write ended as {last:?}")),
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn safe_and_live_under_all_faults() {
    let mut recovered = 0;
    let mut all = 0;
    inspect_each_seed(ALL_FAULTS, depth::count(50, 150), |session| {
        recovered += u64::from(can_recover(session));
        all += 1;
    });
    assert!(2 * recovered >= all, "only {recovered} of {all} runs kept a majority of their disks");
}

#[wasm_bindgen_test(unsupported = test)]
fn forced_configurations_and_stalled_disks() {
    inspect_each_seed(FORCED, 30, |_| {});
}

/// A student can switch any rule off and then cause any fault. The logs may diverge, but the engine must not panic.
#[test]
fn disabling_a_safety_rule_causes_violations_but_no_panics() {
    let rules = [
        "election_restriction",
        "compare_last_term",
        "commit_own_term_only",
        "check_heartbeats",
        "truncate_conflicts_only",
        "ignore_stale_replies",
        "persist_votes",
        "new_disk_new_member",
        "deduplicate_requests",
        "reset_timer_on_grant_only",
    ];
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(0).max(depth::count(30, 100));
    let runs = (0..count).zip(rules.iter().cycle());
    let play =
        |seed, rule| ALL_FAULTS.script(seed, Pace::from_seed(seed)).play_with(&format!("protocol.{rule}"), "false");
    assert!(runs.filter(|(seed, rule)| !play(*seed, *rule).session.violations().is_empty()).count() > 0);
}

#[test]
fn a_removal_that_waits_for_the_next_write_is_finished_before_the_run_is_judged() {
    passed(&ALL_FAULTS.script(1_436, Pace::DEFAULT));
}
