//! *Why* on scenario files: causes in links and disks, and remedies as overrides of the file's settings.

use std::sync::Arc;

use replicarium_engine::replication::ControlRemedy;
use replicarium_engine::replication::primary_replica::SettingRemedy as Own;
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use replicarium_session::analysis::{Remedy, Trouble};

use super::{causes, control, explained, kinds, own, remedy};

const HEAD: &str = "version = 1\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\nseed = 7\n";

pub(super) fn run_scenario(scenario: Scenario) -> Session {
    let scenario = Arc::new(scenario);
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

pub(super) fn run_text(text: &str) -> Session {
    run_scenario(Scenario::parse("t.toml", &format!("{HEAD}{text}")).expect("the scenario is sound"))
}

/// One planned command and its time.
pub(super) fn at(time: &str, command: &str) -> String {
    format!("[[at]]\ntime = \"{time}\"\n{command}\n")
}

pub(super) const FILE: &str = "[[files]]\nname = \"a\"\ntext = \"x\"\n";

pub(super) fn write_a(time: &str) -> String {
    at(time, "write = { file = \"a\", text = \"two\" }")
}

/// The remedy for a file. Applies its settings as the command line would, and checks that a run with the same seed
/// matches the evidence.
pub(super) fn remedy_by_settings(session: &Session, file: &str) -> Remedy {
    remedy_with_caveat(session, file, "")
}

/// Like `remedy_by_settings`, for evidence that has a caveat after the ledger's reason.
pub(super) fn remedy_with_caveat(session: &Session, file: &str, caveat: &str) -> Remedy {
    let found = remedy(session, file).remedy.expect("something saves the file");
    assert_eq!(found.sentence.split(". ").count(), 2, "what to change, and what that costs: {}", found.sentence);
    check_settings(session, file, &found, caveat);
    found
}

fn check_settings(session: &Session, file: &str, found: &Remedy, caveat: &str) {
    let trouble = session.why(file).expect("something is wrong with the file").summary;
    assert!(!found.settings.is_empty(), "{found:#?}");
    let scenario = session.scenario();
    let lines = found.settings.iter().map(|setting| {
        let line = setting.to_string();
        let (key, value) = line.split_once('=').expect("a line has a key and a value");
        Override { key: key.to_owned(), value: value.to_owned() }
    });
    let all: Vec<Override> = scenario.overrides.iter().cloned().chain(lines).collect();
    let changed = Scenario::parse_with("t.toml", &scenario.source, &all).expect("the settings can be set");
    let saved = run_scenario(changed);
    let row = saved.view().ledger.rows.into_iter().find(|row| row.name == file).expect("the file has a row");
    if found.evidence.sentence.starts_with("With this change, no acknowledged write is lost") {
        assert!(found.withholds && row.verdict.is_intact(), "{found:#?}\n{row:#?}");
    } else {
        let ending = format!("{}{caveat}", row.reason);
        assert!(found.evidence.sentence.ends_with(&ending), "{found:#?}\n{row:#?}");
    }
    assert_eq!(found.evidence.with.version, row.acknowledged);
    assert_ne!(row.verdict, Verdict::Pending);
    assert_ne!(saved.why(file).map(|why| why.summary), Ok(trouble));
    if !found.withholds {
        assert!(found.evidence.with.version >= found.evidence.before.version, "{found:#?}");
    }
}

pub(super) fn lines(found: &Remedy) -> Vec<String> {
    found.settings.iter().map(ToString::to_string).collect()
}

#[test]
fn a_cut_between_client_and_coordinator_is_the_cause_and_not_a_crash_elsewhere() {
    let text = [
        "until = \"6 s\"\n",
        FILE,
        &at("100 ms", "cut = [\"client 1\", \"coordinator\"]"),
        &at("2 s", "crash = \"S1\""),
        &at("4500 ms", "write = { file = \"b\", text = \"x\", copies = 2 }"),
    ];
    let session = run_text(&text.concat());
    let found = explained(&session, "b");
    assert_eq!(kinds(&session, &found), ["LinkCut", "OperationStarted", "OperationRefused"]);
    assert!(
        found.summary.ends_with("because C1 could not reach the coordinator to look up the primary."),
        "{found:#?}"
    );
    assert_eq!(remedy(&session, "b").remedy, None, "the client would be cut off from more nodes, too");
}

#[test]
fn a_link_that_loses_all_requests_is_the_cause() {
    let bad = at("100 ms", "link = { from = \"client 1\", to = \"S1\", loss_percent = 100 }");
    let session = run_text(&["until = \"4 s\"\n", FILE, &bad, &write_a("1 s")].concat());
    assert_eq!(kinds(&session, &explained(&session, "a")), ["OperationDone", "LinkChanged"]);
    let write = session.view().operations.pop().expect("there was a write").id;
    let found = session.why_operation(write).expect("it has failed");
    assert_eq!(kinds(&session, &found), ["LinkChanged", "OperationStarted", "OperationUnknown"]);
    assert!(found.summary.ends_with("because the request from C1 did not reach S1 in time."), "{found:#?}");
}

#[test]
fn lossy_links_and_slow_disks_are_causes_of_missing_acks() {
    for (fault, kind, clause) in [
        ("link = { from = \"S1\", to = \"S3\", loss_percent = 100 }", "LinkChanged", "loses 100 %"),
        ("link = { from = \"S1\", to = \"S3\", slow_factor = 200 }", "LinkChanged", "takes 200 times as long"),
        ("disk = { server = \"S3\", slow_factor = 1000 }", "DiskChanged", "1000 times slower"),
        ("disk = { server = \"S3\", full = true }", "DiskChanged", "is full"),
    ] {
        let start = "until = \"4 s\"\n[policy]\nacks = 2\n";
        let session = run_text(&[start, FILE, &at("100 ms", fault), &write_a("1 s")].concat());
        let found = explained(&session, "a");
        let expected = [kind, "OperationStarted", "UpdateLogged", "OperationUnknown"];
        assert_eq!(kinds(&session, &found), expected, "{fault}");
        assert!(matches!(&causes(&session, &found)[..], [one] if one.contains(clause)), "{found:#?}");
        let full = if clause == "is full" { ", while the disk of S3 was full" } else { "" };
        let end = format!("S1 needed 2 acks and got only 1, waiting for S3{full}.");
        assert!(found.summary.ends_with(&end), "{}", found.summary);
    }
}

#[test]
fn requiring_more_acks_than_replicas_is_explained() {
    // A scenario with this write in its plan is rejected, but a user can still send it.
    let mut session = run_text("until = \"1 s\"\n[policy]\nacks = 2\n");
    let content = Content::new(b"x");
    let write = Command::Write { file: "b".to_owned(), content, placement: Placement::Ring { factor: 2 } };
    session.apply(write).expect("it can be asked for");
    session.advance(session.now() + Span::from_millis(4_000));
    let found = explained(&session, "b");
    assert!(found.summary.ends_with("could not collect more acks than the file has replicas."), "{found:#?}");
}

#[test]
fn a_late_answer_on_a_slow_link_is_explained() {
    // The client found the primary before the link slowed down, and only the link from that server is slow.
    let slow = at("100 ms", "link = { from = \"S1\", to = \"client 1\", both_ways = false, slow_factor = 200 }");
    let session = run_text(&["until = \"4 s\"\n", FILE, &slow, &write_a("1 s")].concat());
    let found = explained(&session, "a");
    assert!(found.summary.contains("the answer from S1 did not arrive in time"), "{}", found.summary);
    assert_eq!(kinds(&session, &found)[0], "LinkChanged");
}

#[test]
fn a_healed_link_is_not_a_cause() {
    let text = [
        "until = \"4 s\"\n[policy]\nacks = 2\n",
        FILE,
        &at("100 ms", "partition = { side = [\"S2\"] }"),
        &at("100 ms", "link = { from = \"S1\", to = \"S2\", loss_percent = 50 }"),
        &at("400 ms", "heal_all = true"),
        &at("500 ms", "disk = { server = \"S3\", slow_factor = 1000 }"),
        &write_a("1500 ms"),
    ];
    let session = run_text(&text.concat());
    let found = explained(&session, "a");
    assert_eq!(causes(&session, &found), ["The disk on S3 is 1000 times slower than normal."]);
}

#[test]
fn the_slow_link_of_the_stale_reads_is_named() {
    let scenario = Scenario::by_slug("stale-reads@1").expect("it is built in").set("until", "1300 ms");
    // The plan and the expectations all come before that time.
    let session = run_scenario(scenario.expect("it can end earlier"));
    let found = explained(&session, "w0001.txt");
    assert_eq!(found.trouble, Trouble::Stale);
    assert_eq!(kinds(&session, &found)[0], "LinkChanged");
    assert!(
        matches!(&causes(&session, &found)[..], [one] if one.contains("S1") && one.contains("S3 is degraded")),
        "{found:#?}"
    );
    let found = remedy_by_settings(&session, "w0001.txt");
    assert_eq!(lines(&found), ["clients[2].read_from=primary"]);
}

#[test]
fn a_write_that_stays_pending_does_not_count_as_saved() {
    let text = [
        "until = \"4 s\"\n[policy]\nacks = 1\n",
        &at("100 ms", "cut = [\"S1\", \"S3\"]"),
        &write_a("200 ms"),
        &at("2 s", "crash = \"S1\""),
        &at("2 s", "crash = \"S2\""),
    ];
    let session = run_text(&text.concat());
    assert_eq!(explained(&session, "a").trouble, Trouble::Unavailable);
    let report = remedy(&session, "a");
    if let Some(found) = &report.remedy {
        // If both replicas had to acknowledge, no write would ever succeed.
        assert_ne!(found.fix.changes(), [own(Own::AcksOf { replicas: 2 })]);
        assert!(!found.withholds && found.evidence.with.version >= found.evidence.before.version, "{found:#?}");
        assert!(!found.evidence.sentence.contains("not acknowledged yet"), "{found:#?}");
    }
}

#[test]
fn a_server_in_a_new_zone_is_not_a_remedy_if_every_zone_fails() {
    let zones =
        |event: &str, time: &str| ["A", "B", "C"].map(|zone| at(time, &format!("{event} = \"{zone}\""))).concat();
    let text = [
        "until = \"3 s\"\n[disk]\nsync_time = \"100 ms\"\n[policy]\nack_when = \"in memory\"\n",
        FILE,
        &write_a("200 ms"),
        &zones("zone_outage", "290 ms"),
        &zones("zone_return", "600 ms"),
    ];
    let session = run_text(&text.concat());
    assert_eq!(explained(&session, "a").trouble, Trouble::Lost);
    let found = remedy_by_settings(&session, "a");
    // With acks from disk the write is not acknowledged before the outage.
    assert_eq!((found.fix.changes(), found.withholds), ([own(Own::AckOnDisk)].as_slice(), true));
    assert_eq!(lines(&found), ["protocol.ack_when=\"on disk\""]);
}

#[test]
fn a_remedy_that_withholds_the_ack_says_so() {
    let text = [
        "until = \"5 s\"\n[policy]\nacks = 1\nwhen_short = { go_async = \"200 ms\" }\n",
        FILE,
        &at("100 ms", "partition = { side = [\"S1\", \"client 1\"] }"),
        &write_a("150 ms"),
        &at("1 s", "kill = \"S1\""),
        &at("2 s", "heal_all = true"),
    ];
    let session = run_text(&text.concat());
    assert_eq!(explained(&session, "a").trouble, Trouble::Lost);
    let found = remedy_by_settings(&session, "a");
    assert_eq!((found.fix.changes(), found.withholds), ([own(Own::WaitForAcks)].as_slice(), true));
    assert!(
        found.sentence.ends_with("plus one fewer acknowledged write or deletion in this run."),
        "{}",
        found.sentence
    );
    assert_eq!((found.evidence.before.acknowledged, found.evidence.with.acknowledged), (2, 1));
    assert_eq!(lines(&found), ["protocol.when_short=wait"]);
}

#[test]
fn a_remedys_settings_reproduce_its_evidence() {
    let on_every_server = [
        (
            "[policy]\nchecksums = false\n",
            [at("100 ms", "rot = { server = \"S1\", file = \"a\", bit = 9 }"), at("500 ms", "read = { file = \"a\" }")]
                .concat(),
            "policy.checksums=true",
        ),
        ("[policy]\nfailover = \"manual\"\n", at("500 ms", "crash = \"S1\""), "policy.failover=automatic"),
        (
            "[policy]\nacks = \"none\"\nwindow = 1\n",
            [
                write_a("200 ms"),
                at("201 ms", "write = { file = \"a\", text = \"three\" }"),
                at("230 ms", "kill = \"S1\""),
            ]
            .concat(),
            "protocol.acks=1",
        ),
        (
            "[policy]\nacks = 1\n",
            [at("500 ms", "crash = \"S1\""), at("500 ms", "crash = \"S2\"")].concat(),
            "protocol.acks=all",
        ),
        (
            "",
            [
                at("100 ms", "rot = { server = \"S2\", file = \"a\", bit = 9 }"),
                at("2 s", "kill = \"S1\""),
                at("2 s", "kill = \"S3\""),
            ]
            .concat(),
            "policy.scrub_every=\"100 ms\"",
        ),
        (
            "",
            [
                at("100 ms", "cut = [\"S1\", \"S3\"]"),
                at("100 ms", "cut = [\"S2\", \"S3\"]"),
                at("100 ms", "cut = [\"coordinator\", \"S3\"]"),
                write_a("1 s"),
                at("2 s", "read = { file = \"a\", from = \"S3\" }"),
            ]
            .concat(),
            "at[5].read.from=primary",
        ),
        (
            "",
            [at("100 ms", "crash_coordinator = \"coordinator\""), at("200 ms", "kill = \"S1\"")].concat(),
            "cluster.coordinators=3",
        ),
        ("[cluster]\nservers = 1\n", at("500 ms", "crash = \"S1\""), "cluster.zones=[\"A\", \"B\"] cluster.servers=2"),
    ];
    for (policy, plan, expected) in on_every_server {
        let session = run_text(&["until = \"4 s\"\n", policy, FILE, &plan].concat());
        assert_eq!(lines(&remedy_by_settings(&session, "a")).join(" "), expected);
    }
}

#[test]
fn copies_are_overridden_where_the_scenario_sets_them() {
    let kill = at("1 s", "kill = \"S1\"");
    let opening = format!("until = \"3 s\"\n{FILE}copies = \"one server S1\"\n{kill}");
    let found = remedy_by_settings(&run_text(&opening), "a");
    assert_eq!(found.fix.changes(), [super::copies("a", 2)]);
    assert_eq!(lines(&found), ["files[1].copies=\"2 including S1\""]);
    let write = at("100 ms", "write = { file = \"b\", text = \"x\", copies = \"one server S1\" }");
    let planned = format!("until = \"3 s\"\n{FILE}{write}{kill}");
    assert_eq!(lines(&remedy_by_settings(&run_text(&planned), "b")), ["at[1].write.copies=\"2 including S1\""]);
}

#[test]
fn a_remedy_that_settings_cannot_express_has_no_settings() {
    let text = [
        "until = \"6 s\"\n[policy]\nfailover = \"manual\"\n",
        FILE,
        &at("100 ms", "crash = \"S3\""),
        &write_a("1 s"),
        &at("2 s", "crash = \"S1\""),
        &at("2 s", "crash = \"S2\""),
        &at("2 s", "restart = \"S3\""),
        &at("2500 ms", "promote = \"S3\""),
        &at("3500 ms", "write = { file = \"a\", text = \"in its place\" }"),
    ];
    let session = run_text(&text.concat());
    let found = remedy(&session, "a").remedy.expect("no promotion by hand keeps it");
    assert_eq!(found.fix.changes(), [control(ControlRemedy::AutomaticFailover)]);
    assert_eq!(found.settings, [], "the promotion that the scenario plans has to be left out too");
}
