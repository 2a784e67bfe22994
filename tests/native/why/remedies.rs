//! A remedy removes the cause of a loss: it is not luck, and nothing cheaper does the same.

use std::sync::Arc;

use replicarium_engine::replication::primary_replica::SettingRemedy as Own;
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{RemedyChange, Trouble};

use super::texts::{FILE, at, lines, remedy_by_settings, run_text, write_a};
use super::{S1, changes, explained, give, own, remedy, run, verdict};

fn each(time: &str, command: &str, targets: &[&str]) -> String {
    targets.iter().map(|target| at(time, &format!("{command} = \"{target}\""))).collect::<Vec<_>>().concat()
}

fn story(setup: &str, plan: &[String]) -> Session {
    run_text(&["until = \"5 s\"\n", setup, FILE, &plan.concat()].concat())
}

/// Asserts that the remedy is to refuse the write, although one more server happens to save the file in this run.
fn assert_refusal_beats_a_server(setup: &str, plan: &[String], zones: &str, expected: Own) {
    let session = story(setup, plan);
    assert_eq!(explained(&session, "a").trouble, Trouble::Lost);
    let bigger = session.scenario().set("cluster.zones", zones).expect("it is sound");
    let mut lucky = Session::new(&Arc::new(bigger), session.seed());
    run(&mut lucky, 5_000);
    assert_ne!(verdict(&lucky, "a"), Verdict::LostAcknowledged);
    let found = remedy_by_settings(&session, "a");
    assert_eq!((found.fix.changes(), found.withholds), ([own(expected)].as_slice(), true));
}

const ALL: [&str; 3] = ["S1", "S2", "S3"];
const FOUR_ZONES: &str = "[\"A\", \"B\", \"C\", \"D\"]";
const LAZY_SYNC: &str = "[disk]\nsync_time = \"200 ms\"\n[policy]\nack_when = \"in memory\"\n";

/// As with NATS: writes are acknowledged before they are synced, and the power fails.
#[test]
fn a_power_failure_before_the_sync_calls_for_acks_from_disk() {
    let crashes = [write_a("500 ms"), each("600 ms", "crash", &ALL), each("1 s", "restart", &ALL)];
    assert_refusal_beats_a_server(LAZY_SYNC, &crashes, FOUR_ZONES, Own::AckOnDisk);
    let outage = [write_a("500 ms"), each("600 ms", "zone_outage", &["A"]), each("1 s", "zone_return", &["A"])];
    let one_zone = format!("[cluster]\nzones = [\"A\", \"A\", \"A\"]\n{LAZY_SYNC}");
    assert_refusal_beats_a_server(&one_zone, &outage, "[\"A\", \"A\", \"A\", \"B\"]", Own::AckOnDisk);
}

/// As at GitLab: replication stops, the primary continues alone, and then its data is removed by mistake.
#[test]
fn a_primary_that_is_wiped_after_replication_stopped_calls_for_acks() {
    let setup = "[cluster]\nzones = [\"A\", \"B\"]\n[policy]\nacks = \"none\"\n";
    let plan = [at("100 ms", "cut = [\"S1\", \"S2\"]"), write_a("200 ms"), at("1 s", "wipe = \"S1\"")];
    assert_refusal_beats_a_server(setup, &plan, "[\"A\", \"B\", \"C\"]", Own::AcksOf { replicas: 1 });
}

/// As with Kafka's `min.insync.replicas = 1`: the in-sync set shrinks to the leader, which then loses its disk.
#[test]
fn an_in_sync_set_of_one_calls_for_a_minimum() {
    let replicas = ["S2", "S3"];
    let crashes = each("100 ms", "crash", &replicas);
    let cuts = replicas.map(|replica| at("100 ms", &format!("cut = [\"S1\", \"{replica}\"]"))).concat();
    let partition = at("100 ms", "partition = { side = [\"S2\", \"S3\"] }");
    for isolation in [crashes, cuts, partition] {
        let plan = [isolation, write_a("1500 ms"), at("3 s", "kill = \"S1\"")];
        assert_refusal_beats_a_server("", &plan, FOUR_ZONES, Own::MinInSync { servers: 2 });
    }
}

#[test]
fn an_added_server_is_not_on_the_side_of_a_primary_that_is_cut_off() {
    // The slow disks are harmless, but they make the primary the server with the fewest faults.
    let slow = ["S2", "S3"].map(|server| at("50 ms", &format!("disk = {{ server = \"{server}\", slow_factor = 2 }}")));
    let partition = at("100 ms", "partition = { side = [\"S2\", \"S3\", \"coordinator\"] }");
    let session = story("[policy]\nacks = \"none\"\n", &[slow.concat(), partition, write_a("150 ms")]);
    assert_eq!(changes(&session, "a"), [own(Own::AcksOf { replicas: 1 })]);
}

#[test]
fn refusing_the_first_write_of_a_new_file_is_a_remedy() {
    let write = at("1500 ms", "write = { file = \"b\", text = \"new\" }");
    let session = story("", &[each("100 ms", "crash", &["S2", "S3"]), write, at("3 s", "kill = \"S1\"")]);
    let found = remedy(&session, "b").remedy.expect("a refusal");
    assert_eq!((found.fix.changes(), found.withholds), ([own(Own::MinInSync { servers: 2 })].as_slice(), true));
    assert_eq!(found.evidence.with.acknowledged, 0);
}

#[test]
fn refusing_every_write_is_not_a_remedy() {
    // With two copies, a minimum of three servers in sync would refuse writes in a healthy cluster too.
    let write = at("100 ms", "write = { file = \"b\", text = \"new\", copies = 2 }");
    let report = remedy(&story("", &[write, each("1 s", "kill", &ALL)]), "b");
    assert_eq!((report.remedy, report.alternative), (None, None));
}

#[test]
fn a_server_in_another_zone_keeps_a_cluster_in_one_zone_available() {
    for protocol in ["", "[protocol]\nname = \"chain\"\n"] {
        let setup = format!("[cluster]\nzones = [\"A\", \"A\", \"A\"]\n{protocol}");
        let session = story(&setup, &[at("1 s", "zone_outage = \"A\"")]);
        assert_eq!(explained(&session, "a").trouble, Trouble::Unavailable);
        assert_eq!(remedy_by_settings(&session, "a").fix.changes(), [RemedyChange::OneMoreServer]);
    }
}

#[test]
fn a_chain_is_not_saved_by_a_server_that_no_fault_names() {
    let plan = [each("100 ms", "crash", &["S1", "S2"]), write_a("1500 ms"), at("3 s", "kill = \"S3\"")];
    let report = remedy(&story("[protocol]\nname = \"chain\"\n", &plan), "a");
    assert_eq!(report.remedy, None);
    assert!(report.sentence.contains("helped in this run, but other seeds or similar failures"), "{}", report.sentence);
}

#[test]
fn two_copies_are_enough_for_the_draft_on_the_front_page() {
    let scenario = Scenario::by_slug("three-copies").expect("it is built in");
    let mut session = Session::new(scenario, scenario.seed);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 1_000);
    let found = remedy(&session, "draft.txt").remedy.expect("a second copy saves it");
    assert_eq!(lines(&found), ["files[2].copies=\"2 including S1\""]);
    assert!(found.evidence.sentence.contains("draft.txt is intact, but at risk"), "{}", found.evidence.sentence);
}

#[test]
fn copies_that_merely_land_on_other_servers_are_not_a_remedy() {
    for protocol in ["", "[protocol]\nname = \"chain\"\n"] {
        let setup = format!("until = \"3 s\"\n[cluster]\nservers = 6\n{protocol}{FILE}copies = 2\n");
        let rows = run_text(&setup).view().ledger.rows;
        let kills = rows[0].copies.iter().map(|(server, _)| at("1 s", &format!("kill = \"{server}\"")));
        let session = run_text(&[setup, kills.collect::<Vec<_>>().concat()].concat());
        assert_eq!(changes(&session, "a"), [super::copies("a", 3)]);
    }
}

#[test]
fn two_settings_are_cheaper_than_a_machine() {
    // The write needs a replica's ack, and the replica must send it only after syncing.
    let setup =
        "[cluster]\nservers = 2\n[disk]\nsync_time = \"200 ms\"\n[policy]\nacks = \"none\"\nack_when = \"in memory\"\n";
    let plan = [
        at("100 ms", "disk = { server = \"S2\", slow_factor = 5 }"),
        write_a("500 ms"),
        at("1 s", "kill = \"S1\""),
        at("1 s", "crash = \"S2\""),
        at("1500 ms", "restart = \"S2\""),
    ];
    assert_eq!(changes(&story(setup, &plan), "a"), [own(Own::AcksOf { replicas: 1 }), own(Own::AckOnDisk)]);
}

#[test]
fn a_change_that_only_delays_the_ack_past_the_fault_is_not_a_remedy() {
    // With acks from disk the kill comes before the ack. A little later it would lose the write again.
    let setup = "[cluster]\nservers = 2\n[disk]\nsync_time = \"100 ms\"\n[policy]\nack_when = \"in memory\"\n";
    let plan = [at("100 ms", "crash = \"S2\""), write_a("1500 ms"), at("1580 ms", "kill = \"S1\"")];
    assert_eq!(changes(&story(setup, &plan), "a"), [own(Own::MinInSync { servers: 2 })]);
}
