//! What the systems' documentation says, where no real server was run. Each case has a twin with the opposite outcome.

use super::{played, scenario};

const WRITE: &str = "write = { file = 'a', text = 'two' }";
const LOST: &str = "{ file = 'a', acknowledged = 2 }, { file = 'a', verdict = 'lost' }";
const KEPT: &str = "{ file = 'a', acknowledged = 2 }, { file = 'a', read = 2 }";
const REFUSED: &str = "{ file = 'a', acknowledged = 1 }";
const KAFKA: &str = "name = 'kafka', replication.factor = 3";

/// The commands have their times in milliseconds. The file is read 50 s after the last one.
fn case(system: &str, plan: &[(u64, &str)], expect: &str) {
    let end = plan.last().map_or(0, |(at, _)| *at) + 50_000;
    let read = [(end, "read = 'a'")];
    let plan: Vec<String> =
        plan.iter().chain(&read).map(|(at, command)| format!("{{ time = '{at} ms', {command} }}")).collect();
    played(scenario(&format!(
        "until = '{} ms'\nsystem = {{ {system} }}\nfiles = [{{ name = 'a', text = 'one' }}]\nat = [{}]\nexpect = [{expect}]",
        end + 8_000,
        plan.join(", "),
    )));
}

#[test]
fn a_power_cut_loses_what_is_not_synced_and_a_crash_keeps_the_page_cache() {
    for (system, after_power_cut, after_crash) in [
        ("name = 'postgresql'", KEPT, KEPT),
        ("name = 'postgresql', synchronous_commit = 'off'", LOST, LOST),
        ("name = 'postgresql', fsync = false", LOST, KEPT),
        ("name = 'patroni', synchronous_mode = true", KEPT, KEPT),
        (KAFKA, LOST, KEPT),
        (&format!("{KAFKA}, flush.messages = 1"), KEPT, KEPT),
        ("name = 'redis'", LOST, LOST),
        ("name = 'redis', appendonly = true", LOST, KEPT),
        ("name = 'redis', appendonly = true, appendfsync = 'always'", KEPT, KEPT),
        ("name = 'etcd'", KEPT, KEPT),
        ("name = 'etcd', unsafe-no-fsync = true", LOST, KEPT),
        ("name = 'cassandra', write_consistency = 'ALL'", LOST, LOST),
        ("name = 'cassandra', commitlog_sync = 'batch'", KEPT, KEPT),
    ] {
        for (fault, expect) in [("crash", after_power_cut), ("crash_process", after_crash)] {
            let fault = format!("{fault} = ['S1', 'S2', 'S3']");
            case(system, &[(1_000, WRITE), (1_100, &fault), (3_000, "restart = ['S1', 'S2', 'S3']")], expect);
        }
    }
}

#[test]
fn kafka_elects_a_stale_follower_after_a_crash_only_if_unclean_election_is_on() {
    let plan = [
        (0, "crash_process = ['S2', 'S3']"),
        (15_000, WRITE),
        (16_000, "crash_process = 'S1'"),
        (17_000, "restart = ['S2', 'S3']"),
        (40_000, "restart = 'S1'"),
    ];
    case(KAFKA, &plan, &format!("{{ time = '39 s', primaries = 0 }}, {KEPT}"));
    case(&format!("{KAFKA}, unclean.leader.election.enable = true"), &plan, LOST);
    // The last follower to fall silent is an eligible leader replica, and the producer retries there.
    case(&format!("{KAFKA}, min.insync.replicas = 2"), &plan, &format!("{{ time = '39 s', primaries = 1 }}, {KEPT}"));
}

#[test]
fn kafka_does_not_compare_the_logs_of_in_sync_replicas() {
    for (cut, expect) in [("cut = ['S1', 'S2']", LOST), ("cut = ['S1', 'S3']", KEPT)] {
        case(&format!("{KAFKA}, acks = 1"), &[(0, cut), (100, WRITE), (200, "kill = 'S1'")], expect);
    }
}

#[test]
fn kafka_with_acks_0_loses_a_record_in_a_crash_of_the_process() {
    for (acks, expect) in [(0, LOST), (1, KEPT)] {
        case(
            &format!("name = 'kafka', acks = {acks}"),
            &[(0, WRITE), (3, "crash_process = 'S1'"), (100, "restart = 'S1'")],
            expect,
        );
    }
}

#[test]
fn a_quick_restart_with_less_data_is_copied_by_redis_but_not_by_kafka_or_patroni() {
    let redis = "name = 'redis', appendonly = true, wait = 2";
    for (system, expect) in [(redis, LOST), (KAFKA, KEPT), ("name = 'patroni'", KEPT)] {
        for fault in ["crash = 'S1'", "kill = 'S1'"] {
            case(system, &[(6_000, WRITE), (6_100, fault), (7_000, "restart = 'S1'")], expect);
        }
    }
    case(redis, &[(0, WRITE), (100, "kill = 'S1'"), (40_000, "restart = 'S1'")], KEPT);
}

#[test]
fn an_isolated_patroni_primary_commits_until_it_demotes_itself() {
    for (mode, at, expect) in [("off", 15_000, LOST), ("off", 21_000, REFUSED), ("on", 15_000, REFUSED)] {
        let plan = [(0, "partition = ['S1', 'C1']"), (at, WRITE), (60_000, "heal_all = true")];
        case(&format!("name = 'patroni', synchronous_mode = '{mode}'"), &plan, expect);
    }
}

#[test]
fn patroni_commits_without_standbys_unless_it_is_strict() {
    let plan =
        [(0, "crash = ['S2', 'S3']"), (45_000, WRITE), (46_000, "kill = 'S1'"), (47_000, "restart = ['S2', 'S3']")];
    let system = "name = 'patroni', synchronous_mode = true";
    case(system, &plan, &format!("{LOST}, {{ primaries = 0 }}"));
    case(&format!("{system}, synchronous_mode_strict = true"), &plan, REFUSED);
    case("name = 'patroni'", &plan, &format!("{LOST}, {{ primaries = 1 }}"));
}

#[test]
fn patroni_waits_for_its_synchronous_standbys_only_and_replaces_them() {
    let system = "name = 'patroni', synchronous_mode = true, synchronous_mode_strict = true";
    let plan = [(6_000, "cut = ['S1', 'S3']"), (6_100, WRITE), (7_000, "kill = ['S1', 'S2']")];
    case(system, &plan, LOST);
    case(&format!("{system}, synchronous_node_count = 2"), &plan, REFUSED);
    case(system, &[(0, "kill = 'S2'"), (45_000, WRITE), (46_000, "kill = 'S1'")], KEPT);
}

#[test]
fn a_first_standby_blocks_commits_only_if_its_connection_stays_open() {
    let system = "name = 'postgresql', synchronous_standby_names = 'east, west'";
    for (fault, version) in [("crash_process = 'east'", 2), ("crash = 'east'", 1)] {
        case(
            system,
            &[(0, fault), (1, WRITE)],
            &format!("{{ time = '100 ms', file = 'a', acknowledged = {version} }}"),
        );
    }
}

#[test]
fn cassandra_repairs_a_replica_with_hints() {
    let plan = [(0, "crash = 'S3'"), (100, WRITE), (20_000, "restart = 'S3'")];
    for (setting, version) in
        [("max_hint_window = '3h'", 2), ("max_hint_window = '5s'", 1), ("hinted_handoff_enabled = false", 1)]
    {
        case(
            &format!("name = 'cassandra', {setting}"),
            &plan,
            &format!("{{ time = '60 s', file = 'a', server = 'S3', version = {version} }}"),
        );
    }
}

#[test]
fn a_restore_brings_back_what_the_backups_of_the_system_hold() {
    let plan = |restore| [(1_000, WRITE), (10_000, "delete = 'a'"), (11_000, restore)];
    for (system, text) in [
        ("name = 'postgresql', backups = 'nightly'", "one"),
        ("name = 'postgresql', backups = 'nightly', archive_mode = true", "one"),
        ("name = 'postgresql', backups = 'nightly', archive_mode = true, archive_timeout = 5", "two"),
        ("name = 'postgresql', recovery_min_apply_delay = '1h'", "two"),
        ("name = 'patroni', synchronous_mode = true, backups = 'weekly'", "one"),
        ("name = 'kafka', backups = 'hourly'", "one"),
        ("name = 'redis', backups = 'hourly'", "one"),
        ("name = 'etcd', backups = 'hourly'", "one"),
        ("name = 'cassandra', backups = 'hourly'", "one"),
    ] {
        case(system, &plan("restore = { to = '9 s' }"), &format!("{{ file = 'a', server = 'S1', text = '{text}' }}"));
    }
}

#[test]
fn synchronous_patroni_leaves_an_asynchronous_standby_to_the_operator() {
    let synchronous = "name = 'patroni', synchronous_mode = true";
    let plan = [
        (1_000, WRITE),
        (2_000, "kill = ['S1', 'S2']"),
        (60_000, "restart = ['S1', 'S2']"),
        (120_000, "promote = 'S3'"),
    ];
    case(synchronous, &plan[..3], "{ primaries = 0 }");
    case(synchronous, &plan, KEPT);
    case("name = 'patroni'", &plan[..3], KEPT);
}
