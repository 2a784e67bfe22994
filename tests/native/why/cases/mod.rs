//! Stories from public bug reports, each of which was once explained incorrectly.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{
    CauseSearch, Comparison, Contender, Explanation, Measure, Remedies, RemediesFound, Side, Trouble, WhyError,
};
use replicarium_session::{Fulfilment, Session};

use super::texts::{FILE, at, lines, run_text, write_a};
use super::{causes, explained, remedy};

fn opened(name: &str) -> Session {
    let path = format!("{}/tests/native/why/cases/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    let scenario = Arc::new(Scenario::parse(&path, &text).expect("the scenario is sound"));
    Session::new(&scenario, scenario.seed)
}

/// Runs a case to its end. Its expectations must be met, and every invariant must hold.
fn case(name: &str) -> Session {
    let mut session = opened(name);
    session.advance(session.start() + session.scenario().until);
    for result in session.check_expectations() {
        assert_eq!(result.fulfilment, Fulfilment::Met, "{name}: {}", result.sentence);
    }
    assert_eq!(session.violations(), [], "{name}");
    session
}

fn why(session: &Session) -> Explanation {
    explained(session, &session.ledger().rows[0].name)
}

fn compared(name: &str) -> Comparison {
    let [a, b] = [0, 1].map(|_| Contender::new("run", opened(name)));
    let until = a.session().scenario().until;
    let mut comparison = Comparison::new(a, b, until);
    while comparison.step().is_some() {}
    comparison
}

#[test]
fn the_ledger_gives_the_right_verdict_and_reason() {
    for (name, verdict, reason) in [
        ("false-undone-deletion", Verdict::Deleted, "Its deletion was acknowledged."),
        ("loss-forgotten", Verdict::LostAcknowledged, "v1 was acknowledged, then lost and replaced by another write."),
        ("untold-deletion-expires", Verdict::Deleted, "It was deleted, but the deletion was not acknowledged."),
        (
            "ledger-blames-lww",
            Verdict::LostAcknowledged,
            "v2 was acknowledged, then lost and replaced by another write.",
        ),
        (
            "safe-behind-one-server",
            Verdict::AtRisk,
            "v1 is on S1, S2 and S3, but one more failure could put it out of the clients' reach.",
        ),
        (
            "shards-to-spare",
            Verdict::AtRisk,
            "v1 has 6 of its 6 shards, but a read can reach only 4, with none to spare.",
        ),
    ] {
        let session = case(name);
        let (found, why) = session.world().ledger_reason(session.ledger().rows[0].file);
        assert_eq!((found, why.to_string().as_str()), (verdict, reason), "{name}");
    }
    assert_eq!(case("lww-headline-swapped").ledger().headline().2, "Lost: a.");
    case("false-invariant-alarm");
}

const PROTOCOLS: [&str; 5] = [
    "",
    "[protocol]\nname = \"chain\"\n",
    "[protocol]\nname = \"raft\"\n",
    "[protocol]\nname = \"quorum\"\n",
    "[protocol]\nname = \"erasure\"\ndata_shards = 2\nparity_shards = 1\n",
];

#[test]
fn no_protocol_forgets_a_loss_at_the_next_write() {
    let rot = |server: &str| at("100 ms", &format!("rot = {{ server = \"{server}\", file = \"a\", bit = 1 }}"));
    let plan = [["S1", "S2", "S3"].map(rot).concat(), at("1 s", "write = { file = \"a\", text = \"two\" }")].concat();
    for protocol in PROTOCOLS {
        // With checksums, Raft's log would still count as a copy.
        let policy = if protocol.contains("raft") { "[policy]\nchecksums = false\n" } else { "" };
        let session = run_text(&["until = \"2 s\"\n", protocol, policy, FILE, &plan].concat());
        assert_eq!(
            session.ledger().rows[0].reason,
            "v1 was acknowledged, then lost and replaced by another write.",
            "{protocol}"
        );
        assert_eq!(session.violations(), [], "{protocol}");
    }
}

#[test]
fn no_protocol_is_safe_behind_the_one_server_that_clients_reach() {
    for (protocol, reached) in PROTOCOLS.into_iter().zip(["S1", "S3", "S1", "S1", "S1"]) {
        let others = ["S1", "S2", "S3"].into_iter().filter(|server| *server != reached);
        let cuts: Vec<String> =
            others.map(|server| at("100 ms", &format!("cut = [\"client 1\", \"{server}\"]"))).collect();
        let session = run_text(&["until = \"1 s\"\n", protocol, FILE, &cuts.concat()].concat());
        assert_eq!(session.ledger().rows[0].verdict, Verdict::AtRisk, "{protocol}");
    }
}

#[test]
fn a_read_that_correctly_finds_no_file_is_not_stale() {
    for name in ["right-read-counted-stale", "why-calls-right-read-stale"] {
        let session = case(name);
        assert_eq!(session.metrics().stale_reads, 0, "{name}");
        assert_eq!(session.why("a"), Err(WhyError::NothingWrong("a".to_owned())), "{name}");
    }
}

#[test]
fn the_causes_are_exactly_the_necessary_faults() {
    for (name, expected) in [
        ("why-after-refused-command", &["S1 was killed", "S2 was killed", "S3 was killed"][..]),
        ("why-names-wrong-rot", &["A bit flipped in a v1 on S1"]),
        ("why-omits-lost-voters", &["The disk on S2 was wiped", "The disk on S3 was wiped"]),
        ("why-omits-slow-and-lossy", &["The disk on S2 is 1000 times slower", "The disk on S3 is 1000 times slower"]),
        ("why-omits-ended-outage", &["S3 crashed"]),
        (
            "why-blames-harmless-fault",
            &["The link between S1 and S2", "The link between S1 and S3", "The link between S2 and S3"],
        ),
        ("why-misses-redirect", &[]),
        ("ledger-blames-lww", &["S1 and C1 are partitioned", "S1 was killed"]),
        ("why-shard-arithmetic", &["S2 was killed", "S3 was killed", "S4 was killed"]),
    ] {
        let session = case(name);
        let found = causes(&session, &why(&session));
        let are_alike =
            found.len() == expected.len() && found.iter().zip(expected).all(|(one, start)| one.starts_with(start));
        assert!(are_alike, "{name}: {found:?}");
    }
    let by_design = why(&case("why-misses-redirect")).causes.expect("they were searched for").sentence;
    assert_eq!(by_design, "No fault occurred before the failure.");
}

#[test]
fn the_explanation_uses_the_protocols_own_mechanism() {
    for (name, end) in [
        ("why-names-wrong-rot", "from the copy on S1. Checksums were off."),
        ("why-misses-redirect", "the client asked only S2, which was not the leader and redirected it."),
        ("missing-no-op-misexplained", "can't serve reads before it has committed an entry of its own term."),
        (
            "why-tombstone-never-everywhere",
            "S3 never got the deletion, and kept v2. Hinted handoff: S3 has delivered cart.txt to S4.",
        ),
        (
            "why-shard-arithmetic",
            "the disks of S2, S3 and S4 were lost, which leaves 1 of its 4 shards. Rebuilding it takes 2 shards.",
        ),
    ] {
        let summary = why(&case(name)).summary;
        assert!(summary.ends_with(end), "{name}: {summary}");
    }
}

#[test]
fn remedies_come_from_all_settings_and_are_neither_luck_nor_a_dead_end() {
    for (name, expected) in [
        ("raft-remedy-not-tried", Some("protocol.check_quorum=true")),
        ("missing-no-op-misexplained", Some("protocol.no_op_on_election=true")),
        ("lucky-extra-server", Some("protocol.read_quorum=1")),
        ("remedy-unavailable-for-good", None),
        // Turning off a safety rule would help.
        ("why-omits-lost-voters", None),
    ] {
        let found = remedy(&case(name), "a").remedy;
        assert_eq!(found.as_ref().map(|found| lines(found).join(" ")).as_deref(), expected, "{name}");
        assert!(
            found.is_none_or(|found| found.sentence.contains("a weaker guarantee") == (name == "lucky-extra-server"))
        );
    }
}

#[test]
fn a_search_at_its_limit_says_what_it_did_not_establish() {
    let session = case("why-blames-harmless-fault");
    let mut remedies = Remedies::new(&session, "a").expect("it is unavailable").with_limit(1);
    while remedies.step().is_some() {}
    let found = remedies.finish();
    assert!(
        !found.is_complete && found.sentence.starts_with("The search reached its limit after testing 0 of"),
        "{found:?}"
    );

    let one_run = session.events().len() as u64;
    let mut search = CauseSearch::new(&session, "a").expect("it is unavailable").with_limit(one_run + 1);
    while search.go_on(|| true).is_some() {}
    let causes = search.explanation().causes.as_ref().expect("it has ended");
    assert!(!causes.is_complete && causes.necessary.is_empty(), "{causes:?}");
    assert!(causes.sentence.contains("are enough to cause the outage. Some may not be needed"), "{causes:?}");
}

#[test]
fn compare_counts_the_time_after_a_leader_steps_down() {
    let rows = compared("compare-time-without-leader").outcome_at_end();
    let row = rows.iter().find(|row| row.key == "withoutPrimary").expect("Raft has a leader");
    assert_eq!(row.label, "Time without a leader");
    assert!(matches!(row.a, Measure::Span(span) if span > Span::from_millis(3_000)), "{row:?}");
}

#[test]
fn compare_says_what_one_more_failure_could_do() {
    let comparison = compared("compare-could-lose");
    let situation = comparison.situation_at_end(Side::A).expect("it has ended");
    assert_eq!(situation.sentence, "One more failure could make a unreadable.");
}

#[test]
fn a_pending_failover_an_expired_lease_and_a_missing_head_are_explained() {
    let slow = "[policy]\nheartbeat_every = \"2 s\"\n";
    for (setup, plan, end) in [
        (
            slow.to_owned(),
            at("1 s", "crash = \"S1\""),
            "the primary S1 is down, and the coordinator's failure detector has not noticed yet.",
        ),
        (
            "[policy]\nread_lease = \"200 ms\"\n".to_owned(),
            at("1 s", "crash_coordinator = \"coordinator\""),
            "S1 can't serve reads without a current read lease from the coordinator.",
        ),
        (
            format!("{slow}[protocol]\nname = \"chain\"\n"),
            at("1 s", "crash = \"S1\""),
            "can be read, but not written, because the head S1 is down, and the coordinator's failure detector has not noticed yet.",
        ),
    ] {
        let found = why(&run_text(&["until = \"2 s\"\n", &setup, FILE, &plan].concat()));
        assert!(found.trouble == Trouble::Unavailable && found.summary.ends_with(end), "{found:#?}");
    }
}

#[test]
fn a_write_is_not_lost_while_its_update_is_in_flight() {
    let slow = |to: &str| at("90 ms", &format!("link = {{ from = \"S1\", to = \"{to}\", slow_factor = 5 }}"));
    let plan = [slow("S2"), slow("S3"), write_a("100 ms"), at("125 ms", "kill = \"S1\"")].concat();
    let verdict =
        |until: &str| run_text(&[until, "[policy]\nacks = \"none\"\n", FILE, &plan].concat()).ledger().rows.remove(0);
    let during = verdict("until = \"125 ms\"\n");
    let after = verdict("until = \"1 s\"\n");
    assert!(
        during.reason.starts_with("The disks no longer have all of v2, but data in memory or in flight"),
        "{during:?}"
    );
    assert_eq!((during.verdict, after.verdict), (Verdict::Unavailable, Verdict::Safe));
}

#[test]
fn another_server_refuses_a_write_of_a_file_with_one_copy() {
    let write = at("100 ms", "write = { file = \"a\", text = \"two\", via = \"S2\" }");
    let session = run_text(&["until = \"2 s\"\n", FILE, "copies = \"one server S1\"\n", &write].concat());
    assert_eq!(session.ledger().rows[0].reason, "Its only copy is on S1.");
    assert!(why(&session).summary.ends_with("the client asked only S2, which was not the file's server."));
}

#[test]
fn an_initial_write_that_times_out_has_a_notice() {
    assert_eq!(run_text(&["until = \"1 s\"\n", FILE].concat()).opening_notice(), None);
    let session = run_text(&["until = \"1 s\"\n[disk]\nsync_time = \"2 s\"\n", FILE].concat());
    let notice = session.opening_notice().expect("the client gave up");
    assert!(notice.starts_with("The initial write of a was not acknowledged before the run began."), "{notice}");
    assert_eq!(session.why("a").map(|found| found.trouble), Ok(Trouble::Failed));
}

fn rot_everywhere() -> String {
    ["S1", "S2", "S3"].map(|server| at("100 ms", &format!("rot = {{ file = \"a\", server = \"{server}\" }}"))).concat()
}

#[test]
fn a_raft_log_counts_while_it_can_repair_a_corrupt_copy() {
    let text = |until: &str, policy: &str| {
        let read = at("300 ms", "read = { file = \"a\" }");
        format!("until = \"{until}\"\n[protocol]\nname = \"raft\"\n{policy}{FILE}{}{read}", rot_everywhere())
    };
    let before = run_text(&text("300 ms", "")).ledger().rows.remove(0);
    assert_eq!(before.reason, "The copies on S1, S2 and S3 are corrupt, but v1 can be rebuilt from the log.");
    assert_eq!((before.verdict, before.is_reachable), (Verdict::AtRisk, true));
    let after = run_text(&text("2 s", "")).ledger().rows.remove(0);
    assert!(after.verdict.is_intact() && !after.reason.contains("would lose it"), "{after:?}");
    let unnoticed = run_text(&text("300 ms", "[policy]\nchecksums = false\n")).ledger().rows.remove(0);
    assert_eq!(unnoticed.verdict, Verdict::LostAcknowledged);
}

fn remedy_of(session: &Session) -> RemediesFound {
    let mut search = Remedies::new(session, "a").expect("something is wrong");
    while search.step().is_some() {}
    search.finish()
}

#[test]
fn a_remedy_addresses_what_the_user_saw() {
    let one_copy = "[[files]]\nname = \"a\"\ntext = \"one\"\ncopies = \"one server S1\"\n";
    let rot = at("100 ms", "rot = { file = \"a\", server = \"S1\" }");
    let read = at("1 s", "read = { file = \"a\" }");
    let by_hand = [at("100 ms", "cut = [\"S1\", \"S2\"]"), write_a("1 s"), at("2 s", "promote = \"S2\"")].concat();
    let hasty = "[[clients]]\ntime_out = \"20 ms\"\nattempt_time_out = \"20 ms\"\n";
    for (text, start) in [
        (
            ["[policy]\nchecksums = false\n", one_copy, &rot, &read].concat(),
            "Verify the checksum on each read and keep 2 copies",
        ),
        ([FILE, &by_hand].concat(), "Promote no server by hand"),
        ([hasty, FILE, &write_a("100 ms")].concat(), "Raise the clients' timeouts"),
    ] {
        let found = remedy_of(&run_text(&format!("until = \"4 s\"\n{text}")));
        assert!(found.sentence.starts_with(start), "{found:#?}");
    }
}

#[test]
fn a_remedy_for_an_undone_deletion_leaves_the_file_deleted() {
    let setup =
        "until = \"3 s\"\n[protocol]\nname = \"quorum\"\nconflicts = \"last writer wins\"\n[[clients]]\n[[clients]]\n";
    let plan = [
        at("50 ms", "clock = { server = \"S1\", offset = \"5 s\" }"),
        at("100 ms", "write = { file = \"a\", text = \"x\", via = \"S1\" }"),
        at("1 s", "delete = { file = \"a\", client = \"C2\", via = \"S2\" }"),
    ];
    // With version vectors the value would stay as a sibling, since C2 has never read it.
    let found = remedy_of(&run_text(&[setup, FILE, &plan.concat()].concat()));
    assert!(!found.sentence.contains("version vectors"), "{found:#?}");
}

#[test]
fn the_summary_and_the_steps_name_what_blocked_or_overrode_a_change() {
    let plan = [at("100 ms", "disk = { server = \"S2\", full = true }"), write_a("200 ms")].concat();
    let blocked = why(&run_text(&["until = \"2 s\"\n[protocol]\nname = \"chain\"\n", FILE, &plan].concat()));
    assert!(blocked.summary.ends_with(", while the disk of S2 was full."), "{blocked:#?}");

    let plan = [at("1 s", "delete = { file = \"a\", client = \"C2\" }"), at("2 s", "read = { file = \"a\" }")].concat();
    let setup = "until = \"3 s\"\n[protocol]\nname = \"quorum\"\n[[clients]]\n[[clients]]\n";
    let defeated = why(&run_text(&[setup, FILE, &plan].concat()));
    assert!(defeated.steps.iter().any(|step| step.sentence.contains("are concurrent")), "{defeated:#?}");
}

#[test]
fn sites_that_agree_on_a_wrong_total_are_not_called_safe() {
    let session = case("sites-count-twice");
    let row = &session.ledger().rows[0];
    assert_eq!((session.site_difference(row.file), row.verdict), (None, Verdict::AtRisk));
    assert!(row.reason.contains("applied more than once"), "{}", row.reason);
}

#[test]
fn a_destroyed_last_writer_is_the_lost_write() {
    let summary = why(&case("sites-winner-dies")).summary;
    assert!(summary.starts_with("f.txt v3 was lost.") && summary.contains("the disk of S2"), "{summary}");
}

#[test]
fn no_remedy_changes_the_type_of_a_crdt() {
    let mut remedies = Remedies::new(&case("sites-increment-dies"), "f.txt").unwrap();
    while remedies.step().is_some() {}
    assert!(!format!("{:?}", remedies.finish()).contains("Conflict resolution"));
}
