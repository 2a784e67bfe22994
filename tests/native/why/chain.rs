//! *Why* for chains. It follows the updates from server to server, and offers the chain's own remedies.

use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;
use replicarium_session::analysis::{RemedyChange, Trouble};

use super::texts::{FILE, at, lines, remedy_by_settings, run_text, write_a};
use super::{causes, explained, kinds, remedy, verdict};

/// A run of three servers in a chain, from S1 to S3, with the file `a`.
fn run_chain(until: &str, rules: &str, plan: &[String]) -> Session {
    let start = format!("until = \"{until}\"\n{rules}[protocol]\nname = \"chain\"\n{FILE}");
    run_text(&[start, plan.concat()].concat())
}

#[test]
fn a_write_that_the_head_logged_and_the_tail_acknowledged_is_lost_with_all_disks() {
    let kills = ["S1", "S2", "S3"].map(|server| at("2 s", &format!("kill = \"{server}\"")));
    let session = run_chain("3 s", "", &[write_a("1 s"), kills.concat()]);
    assert_eq!(verdict(&session, "a"), Verdict::LostAcknowledged);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Lost);
    let expected = ["UpdateAnswered", "OperationDone", "ServerKilled", "ServerKilled", "ServerKilled"];
    assert_eq!(kinds(&session, &found), expected);
    assert_eq!(
        found.summary,
        "a v2 was lost. When it was acknowledged, S1, S2 and S3 had it on disk. Then the disks of S1, S2 and S3 were \
         lost."
    );
    let losses = session.losses();
    assert_eq!(losses.len(), 1, "{losses:?}");
    assert_eq!(losses[0].certain, found.steps[4].event, "it is certain with the last disk");
    assert_eq!(remedy(&session, "a").remedy, None, "a fourth server would be killed with the others");
}

#[test]
fn a_write_on_a_chains_last_remaining_server_is_lost_with_it() {
    let crashes = ["S1", "S2"].map(|server| at("500 ms", &format!("crash = \"{server}\""))).concat();
    let session = run_chain("3 s", "", &[crashes, write_a("1500 ms"), at("2500 ms", "kill = \"S3\"")]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Lost);
    assert!(found.summary.contains("only S3 had it on disk. Then the disk of S3 was lost"), "{}", found.summary);
    assert!(kinds(&session, &found).starts_with(&["ServerCrashed", "ServerCrashed"].map(str::to_owned)), "{found:#?}");
}

#[test]
fn a_chain_without_a_head_is_unavailable_until_an_operator_acts() {
    let session = run_chain("2 s", "[policy]\nfailover = \"manual\"\n", &[at("1 s", "wipe = \"S1\"")]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Unavailable);
    assert_eq!(kinds(&session, &found), ["OperationDone", "DiskWiped", "WaitsForOperator"]);
    assert!(found.summary.contains("it can't be read because failover"), "{}", found.summary);
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["policy.failover=automatic"]);
}

#[test]
fn a_read_needs_a_link_to_the_tail_but_not_between_head_and_tail() {
    let read = || at("2 s", "read = { file = \"a\" }");
    let session = run_chain("3 s", "[[clients]]\n[[clients]]\n", &[at("1 s", "cut = [\"client 1\", \"S3\"]"), read()]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Failed);
    assert_eq!(kinds(&session, &found), ["LinkCut", "OperationStarted", "OperationRefused"]);
    let clause = "because C1 could not reach S3.";
    assert!(found.summary.ends_with(clause), "{}", found.summary);
    let session = run_chain("3 s", "", &[at("1 s", "cut = [\"S1\", \"S3\"]"), write_a("1500 ms"), read()]);
    assert!(session.why("a").is_err());
}

#[test]
fn an_update_that_is_delayed_downstream_is_not_blamed_on_the_head() {
    let cut = at("1 s", "cut = [\"S1\", \"S3\"]");
    let slow = at("1 s", "disk = { server = \"S3\", slow_factor = 1000 }");
    let session = run_chain("3 s", "", &[cut, slow, write_a("1050 ms")]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Failed);
    assert_eq!(causes(&session, &found), ["The disk on S3 is 1000 times slower than normal."]);
    let clause = "S1 needed 1 ack and got none, waiting for S3.";
    assert!(found.summary.ends_with(clause), "{}", found.summary);
    // The chain continues without S3, and the explanation names the lossy link.
    let lossy = at("1 s", "link = { from = \"S2\", to = \"S3\", loss_percent = 100 }");
    let session = run_chain("3 s", "", &[lossy, write_a("1050 ms")]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Stale);
    assert!(found.summary.starts_with("The copy of a on S3 is stale"), "{}", found.summary);
    assert!(
        matches!(&causes(&session, &found)[..], [one] if one.starts_with("The link between S2 and S3 is degraded"))
    );
}

#[test]
fn a_copy_that_its_chain_no_longer_reaches_is_stale() {
    let cuts = [["S2", "S3"], ["S1", "S3"], ["coordinator", "S3"]];
    let cuts = cuts.map(|[one, other]| at("100 ms", &format!("cut = [\"{one}\", \"{other}\"]"))).concat();
    let session = run_chain("3 s", "", &[cuts, write_a("2 s")]);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Stale);
    assert_eq!(kinds(&session, &found), ["LinkCut", "InSyncChanged", "OperationDone"]);
    assert!(
        found
            .summary
            .starts_with("The copy of a on S3 is stale because v2 was acknowledged without being stored on S3"),
        "{}",
        found.summary
    );
}

#[test]
fn apportioned_reads_fix_a_stale_read_when_the_tail_is_unreachable() {
    let plan = [
        at("100 ms", "cut_one_way = { from = \"client 1\", to = \"S3\" }"),
        at("900 ms", "link = { from = \"S3\", to = \"S2\", both_ways = false, slow_factor = 8 }"),
        write_a("1 s"),
        at("1100 ms", "read = { file = \"a\", from = \"S2\" }"),
        at("2500 ms", "heal_all = true"),
    ];
    let session = run_chain("3 s", "", &plan);
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Stale);
    assert!(
        matches!(&causes(&session, &found)[..], [one] if one.starts_with("The link from S3 to S2 is degraded")),
        "{found:#?}"
    );
    let report = remedy(&session, "a");
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["protocol.apportioned_reads=true"]);
    // Reading from the primary is cheaper, but such a read gets no answer.
    assert_eq!(report.alternative.expect("a refusal").fix.changes(), [RemedyChange::ReadFromPrimary]);
}

#[test]
fn a_single_chain_replicated_file_gets_the_chains_remedies() {
    let plan = [
        at("100 ms", "cut_one_way = { from = \"client 1\", to = \"S3\" }"),
        at("900 ms", "link = { from = \"S3\", to = \"S2\", both_ways = false, slow_factor = 8 }"),
        write_a("1 s"),
        at("1100 ms", "read = { file = \"a\", from = \"S2\" }"),
        at("2500 ms", "heal_all = true"),
    ];
    let session = run_text(&format!("until = \"3 s\"\n{FILE}protocol = \"chain\"\n{}", plan.concat()));
    assert_eq!(explained(&session, "a").trouble, Trouble::Stale);
    assert_eq!(lines(&remedy_by_settings(&session, "a")), ["protocol.chain.apportioned_reads=true"]);
}
