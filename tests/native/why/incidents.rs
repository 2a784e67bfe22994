//! Public incidents in real databases, whose outcomes were right but whose explanations were once false or useless.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use replicarium_session::analysis::{Comparison, Contender, Judgement, Measure, Trouble};

use super::texts::{FILE, remedy_by_settings};

/// `plan` has entries such as `2 s: kill = 'S1'`, separated by semicolons. The last one is the end of the run.
fn opened(design: &str, plan: &str, overrides: &[&str]) -> Session {
    let (plan, until) = plan.rsplit_once("; ").expect("a plan and an end");
    let entry = |entry: &str| {
        let (time, command) = entry.split_once(": ").expect("a time and a command");
        let command = command.replace("WRITE", "write = { file = 'a', text = 'two' }");
        format!("[[at]]\ntime = '{time}'\n{command}\n")
    };
    let plan: String = plan.split("; ").map(entry).collect();
    let text = format!("version = 2\nuntil = '{until}'\n{design}\n{FILE}{plan}");
    let overrides: Vec<Override> = overrides.iter().filter_map(|line| Override::from_line(line)).collect();
    let scenario =
        Arc::new(Scenario::parse_with("t.toml", &text, &overrides).unwrap_or_else(|error| panic!("{error}")));
    Session::new(&scenario, scenario.seed)
}

pub(super) fn played(design: &str, plan: &str) -> Session {
    let mut session = opened(design, plan, &[]);
    session.advance(session.start() + session.scenario().until);
    session
}

fn compared(design: &str, plan: &str, change: &str) -> Comparison {
    let [a, b] = [&[][..], &[change]].map(|overrides| Contender::new("run", opened(design, plan, overrides)));
    let until = a.session().scenario().until;
    let mut comparison = Comparison::new(a, b, until);
    while comparison.step().is_some() {}
    comparison
}

#[test]
fn the_summary_names_what_held_the_operation_up() {
    for (design, plan, words) in [
        ("system.name = 'postgresql'", "2 s: kill = 'pg1'; 10 s", "failover is manual and no operator has promoted"),
        (
            "protocol = { acks = 2, when_short = { time_out = '500 ms' } }",
            "0.5 s: crash = 'S3'; 1 s: WRITE; 3 s",
            "S1 needed 2 acks and got only 1, waiting for S3",
        ),
        (
            "system.name = 'patroni'",
            "1 s: crash = 'coordinator'; 40 s: WRITE; 90 s",
            "because the primary pg1 has stepped down, and the coordinator is down",
        ),
        (
            "system = { name = 'redis', sentinels = 3, appendonly = 'yes' }",
            "1 s: crash_coordinator = 'coordinator 2'; 1 s: crash_coordinator = 'coordinator 3'; 3 s: kill = 'S1'; 9 s",
            "the coordinator has too few running nodes for a majority",
        ),
    ] {
        let summary = played(design, plan).why("a").expect("something is wrong").summary;
        assert!(summary.contains(words), "{summary}");
    }
}

#[test]
fn a_write_that_is_stuck_is_a_trouble_with_a_cause_and_a_remedy() {
    let design = "system = { name = 'postgresql', synchronous_standby_names = 'ANY 2 (*)' }";
    let session = played(design, "1 s: crash = 'pg3'; 2 s: WRITE; 20 s");
    let found = session.why("a").expect("the write waits");
    let summary = "The write of a still has no answer: pg1 needed 2 acks and got only 1, waiting for pg3.";
    assert_eq!((found.trouble, found.summary.as_str()), (Trouble::Failed, summary));
    assert_eq!(super::causes(&session, &found), ["pg3 crashed. Its disk is intact."]);
    assert_eq!(remedy_by_settings(&session, "a").evidence.with.acknowledged, 2);
    let early = played(design, "1 s: crash = 'pg3'; 2 s: WRITE; 2.1 s").why("a").expect("no write can succeed");
    assert!(early.summary.contains("C1 can't write a now, because pg1 needs 2 acks"), "{}", early.summary);
}

#[test]
fn the_remedy_is_a_setting_that_the_user_has() {
    let isolated = "0.5 s: partition = ['S1']; 0.5 s: heal = ['S1', 'client 1']";
    let of_client = format!("{isolated}; 0.55 s: WRITE; 2 s: heal_all = true; 4 s");
    let of_write =
        format!("{isolated}; 0.55 s: write = {{ file = 'a', text = 'two', acks = 'none' }}; 2 s: heal_all = true; 4 s");
    let standby_is_down = "1 s: crash = 'S2'; 2 s: WRITE; 40 s";
    for (design, plan, settings) in [
        (
            "system = { name = 'postgresql', synchronous_standby_names = 'FIRST 1 (east)' }",
            standby_is_down,
            "system.synchronous_standby_names=ANY 1 (*)",
        ),
        (
            "protocol.acks = 1\npolicy.standbys = { any = ['S2'] }",
            "1 s: crash = 'S2'; 2 s: WRITE; 5 s",
            "policy.standbys=all",
        ),
        (
            "system = { name = 'kafka', replication.factor = 2 }",
            "1 s: crash_process = 'S2'; 15 s: WRITE; 20 s: crash_process = 'S1'; 20 s: restart = 'S2'; 50 s",
            "system.default.replication.factor=3",
        ),
        ("protocol.acks = 1\nclients = [{ acks = 'none' }]", &of_client, "clients[1].acks=1"),
        ("protocol.acks = 1", &of_write, "at[3].write.acks=1"),
        (
            "system = { name = 'cassandra', gc_grace_seconds = 5, write_consistency = 'QUORUM', read_consistency = 'QUORUM' }",
            "1 s: crash_process = 'S3'; 2 s: delete = 'a'; 20 s: restart = 'S3'; 25 s: read = { file = 'a', via = 'S3' }; 40 s",
            "system.gc_grace_seconds=3600",
        ),
        (
            "backups = [{ name = 'vault' }]",
            "1 s: WRITE; 2 s: wipe = ['S1', 'S2', 'S3']; 3 s: restore = {}; 8 s",
            "backups[1].log_archive=100 ms",
        ),
    ] {
        let remedy = remedy_by_settings(&played(design, plan), "a");
        let lines: Vec<String> = remedy.settings.iter().map(ToString::to_string).collect();
        assert!(lines.iter().any(|line| line == settings) && !remedy.sentence.contains("simulator"), "{remedy:#?}");
    }
}

#[test]
fn a_remedy_that_weakens_a_guarantee_says_so_and_goes_no_further_than_needed() {
    for (system, plan, setting) in [
        (
            "name = 'postgresql', synchronous_standby_names = 'east'",
            "1 s: crash = 'east'; 2 s: WRITE; 40 s",
            "system.synchronous_commit=local",
        ),
        (
            "name = 'cassandra', write_consistency = 'ALL'",
            "1 s: crash = 'S3'; 2 s: WRITE; 20 s",
            "system.write_consistency=QUORUM",
        ),
    ] {
        let remedy = remedy_by_settings(&played(&format!("system = {{ {system} }}"), plan), "a");
        assert!(
            remedy.settings[0].to_string() == setting && remedy.sentence.contains("a weaker guarantee"),
            "{remedy:#?}"
        );
    }
}

#[test]
fn the_backups_of_a_real_database_are_changed_only_by_its_own_settings() {
    let design = "system = { name = 'postgresql', backups = 'nightly' }";
    let session = played(design, "1 s: WRITE; 100 s: delete = 'a'; 101 s: restore = { to = '99 s' }; 110 s");
    let settings: Vec<String> = remedy_by_settings(&session, "a").settings.iter().map(ToString::to_string).collect();
    assert_eq!(settings, ["system.archive_mode=on", "system.archive_timeout=1min"]);
}

#[test]
fn a_restore_that_misses_the_last_seconds_needs_a_more_frequent_archive() {
    let design = "system = { name = 'postgresql', backups = 'nightly' }";
    let plan = "1 s: WRITE; 2 s: write = { file = 'b', text = 'one' }; 6 s: restore = { to = '3 s' }; 9 s";
    let session = played(design, plan);
    let settings: Vec<String> = remedy_by_settings(&session, "a").settings.iter().map(ToString::to_string).collect();
    assert_eq!(settings, ["system.archive_mode=on", "system.archive_timeout=1s"]);
    let explanation = format!("{:?}", session.why("a"));
    assert!(explanation.contains("from nightly, using its data from 0.000 s."), "{explanation}");
    assert!(session.ledger().unpromised_loss().unwrap().ends_with("the 2 lost files survive"));
}

#[test]
fn the_ledger_says_what_became_of_the_write() {
    for (design, plan, verdict, reason) in [
        (
            "system.name = 'etcd'",
            "1 s: crash_process = 'S3'; 2 s: WRITE; 3 s: crash = ['S1', 'S2']; 4 s: restart = 'S3'; \
             6 s: force_configuration = 'S3'; 30 s",
            Verdict::LostAcknowledged,
            "The leader etcd3 does not have v2. It is only in the old cluster, on etcd1 and etcd2.",
        ),
        (
            "protocol.acks = 'none'\nbackups = [{ name = 'vault', log_archive = '50 ms' }]",
            "0.5 s: cut = ['S1', 'S2']; 0.5 s: cut = ['S1', 'S3']; 0.55 s: delete = 'a'; 0.8 s: kill = 'S1'; 4 s",
            Verdict::LostAcknowledged,
            "Its deletion was acknowledged and then undone. S2 has v1.",
        ),
        (
            "protocol = { name = 'quorum', tombstone_lifetime = '1500 ms' }",
            "100 ms: crash = 'S3'; 100 ms: cut_one_way = ['S1', 'client 1']; \
             200 ms: delete = { file = 'a', via = 'S1' }; 1200 ms: heal_all = true; 5 s",
            Verdict::Deleted,
            "It was deleted, but the deletion was not acknowledged.",
        ),
    ] {
        let row = played(design, plan).ledger().rows.remove(0);
        assert_eq!((row.verdict, row.reason.as_str()), (verdict, reason));
    }
}

#[test]
fn the_crash_of_a_process_is_not_told_as_a_power_cut() {
    let design = "system = { name = 'postgresql', synchronous_commit = 'off' }";
    let session = played(design, "1 s: WRITE; 1.1 s: crash_process = 'pg1'; 2 s: restart = 'pg1'; 5 s");
    let steps: Vec<String> =
        session.why("a").expect("it is lost").steps.into_iter().map(|step| step.sentence).collect();
    assert!(
        steps.iter().any(|step| step == "pg1 lost what its process had in memory. Its disk is intact."),
        "{steps:#?}"
    );
    assert!(steps.iter().all(|step| !step.contains("crashed")), "{steps:#?}");
}

#[test]
fn compare_counts_a_primary_that_stepped_down_as_none() {
    let plan = "1 s: crash = 'coordinator'; 60 s: restart = 'coordinator'; 200 s";
    let rows = compared("system.name = 'patroni'", plan, "disk.sync_time = 3 ms").outcome_at_end();
    let row = rows.iter().find(|row| row.key == "withoutPrimary").expect("there is a primary");
    // It steps down 20 to 30 s after its last contact, and resumes within two rounds of the restart.
    let expected = Span::from_millis(28_000)..Span::from_millis(70_000);
    assert!(matches!(row.a, Measure::Span(span) if expected.contains(&span)), "{row:?}");
}

#[test]
fn compare_notices_a_restore_that_was_refused() {
    let plan = "1.5 s: delete = 'a'; 4.5 s: restore = { backup = 'vault', to = '1 s' }; 7 s";
    let comparison = compared("backups = [{ name = 'vault', every = '1 s' }]", plan, "backups[1].keep = 1");
    assert!(comparison.summary().ends_with("A has 0 deleted files, and B has 1."), "{}", comparison.summary());
    let row = |key| comparison.outcome_at_end().into_iter().find(|row| row.key == key).expect("a run restores");
    assert_eq!((row("deleted").judgement, row("restoresFinished").b), (Judgement::Worse, Measure::Count(0)));
}
