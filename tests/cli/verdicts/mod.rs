//! Variations of public incidents, in which a tool could call harm fine, or a remedy could dodge it.

use crate::replicarium;

/// Runs a command such as `why CASE a` on a file in `verdicts/`. Runs of spaces in the output become one.
#[track_caller]
fn says(command: &str, present: &[&str], absent: &[&str]) {
    let mut arguments: Vec<String> = command.split(' ').map(str::to_owned).collect();
    arguments[1] = format!("tests/cli/verdicts/{}.toml", arguments[1]);
    let ended = replicarium(&arguments.iter().map(String::as_str).collect::<Vec<_>>());
    let out = ended.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for words in present {
        assert!(out.contains(words), "{command} lacks \"{words}\":\n{}{}", ended.out, ended.err);
    }
    for words in absent {
        assert!(!out.contains(words), "{command} has \"{words}\":\n{}", ended.out);
    }
}

#[test]
fn a_protocol_that_orders_writes_edits_the_stored_file() {
    for protocol in ["raft", "chain", "primary-replica"] {
        let command = format!("run edit-ignores-the-stored-file --set protocol.name={protocol}");
        says(&command, &["met a on S1 contains \"111\"", "C2 increment a by 10"], &["not linearizable"]);
    }
}

#[test]
fn an_edit_that_is_a_read_and_a_write_can_lose_an_update() {
    says("run two-increments-at-once", &["(a lost update)", "Linearizable no", "Stale reads 1"], &[]);
    says("run one-increment-after-a-stale-read", &["Acknowledged data was lost", "allow only 110"], &[]);
}

#[test]
fn a_run_is_judged_by_the_values_that_clients_saw() {
    says("run wrong-crdt-read-is-linearizable", &["Linearizable no", "Stale reads 1", "allow only 11"], &[]);
    says("run increment-counted-three-times", &["a at risk", "applied more than once"], &[]);
    says(
        "run undone-deletion-unreported",
        &["At risk: a", "The deletion v3 was acknowledged, but a concurrent write keeps"],
        &[],
    );
    says("run edit-beside-a-deletion", &["was acknowledged, but a concurrent write keeps the file"], &[]);
    says("run edit-retried-at-a-wiped-home", &["n at risk", "has left two different values"], &[]);
    says("run diverged-server-is-fresh", &["a at risk", "db1 diverged, db2 fresh"], &[]);
    says("run split-brain-read-not-stale", &["Stale reads 1", "Expectations met"], &["rolled back"]);
}

#[test]
fn no_concurrent_value_is_dropped_in_silence() {
    says("run backup-of-crdt-drops-an-edit", &["No acknowledged data lost", "lost no acknowledged writes"], &["\"7\""]);
    says("run edit-discards-a-sibling-it-read", &["No acknowledged data lost"], &[]);
    says("run restore-drops-a-sibling", &["No acknowledged data lost", "2 concurrent writes"], &[]);
    says("run no-loss-above-a-lossy-restore", &["Acknowledged data was lost", "lost 1 acknowledged write"], &[]);
    says("why no-loss-above-a-lossy-restore room", &["A restore went back to a state without it", "from vault"], &[]);
}

#[test]
fn an_edit_of_a_corrupt_copy_without_checksums_breaks_no_promise() {
    for protocol in ["primary-replica", "chain"] {
        let command = format!("run edit-of-rot-breaks-an-invariant --set protocol.name={protocol}");
        says(&command, &["Acknowledged data was lost"], &["acknowledged-is-kept"]);
    }
}

#[test]
fn a_write_that_loses_to_a_delayed_one_names_the_timestamp() {
    says(
        "audit timestamp-loss-called-a-stale-copy",
        &["later timestamp, although that write was sent earlier"],
        &["stale cop"],
    );
}

#[test]
fn a_delayed_request_can_undo_a_later_write() {
    let undone = "v3 was acknowledged, but then a delayed request repeated an earlier write";
    says("run delayed-request-undoes-a-write", &["Acknowledged data was lost", undone], &[]);
    says("why delayed-request-undoes-a-write a", &[undone, "S2 is paused", "idempotency_key=true"], &[]);
    says("audit delayed-request-undoes-a-write", &["pausing S2 loses an acknowledged", "delaying a request of C"], &[]);
    says("run delayed-request-in-a-log", &["a at risk", "a delayed request repeated an earlier write"], &[]);
}

#[test]
fn why_tries_the_file_before_it_finds_nothing_wrong() {
    says("why dead-home-site-nothing-wrong a", &["a: unavailable", "C2 can't write a now", "S1 was killed"], &[]);
    says("why undone-deletion-unreported a", &["A read of a would now return a wrong result"], &[]);
    says("why write-from-the-future a", &["A write of a by C1 would now be lost"], &[]);
    says("why diverged-server-is-fresh a", &["a: diverged", "db1 has diverged"], &[]);
    says("why increment-counted-three-times a", &["a: applied twice", "idempotency_key=true"], &[]);
}

#[test]
fn why_lists_all_that_its_trouble_needs() {
    says("why causes-of-another-trouble a", &["was cut", "db1 crashed", "needs both faults"], &[]);
    says("why winning-write-not-shown a", &["S1 accepts a v2", "S2 accepts a v3"], &[]);
}

#[test]
fn a_remedy_cures_and_does_not_dodge() {
    says(
        "why remedy-postpones-the-trouble a",
        &["a concurrent write keeps the file", "home site"],
        &["catch_up_every"],
    );
    says("why remedy-shrinks-the-cluster a", &["--set system.readConcernLevel=majority"], &["system.members"]);
    says("why siblings-for-a-lost-increment a", &["--set protocol.resolution=counter"], &["resolution=siblings"]);
    says("why two-increments-at-once a", &["None of the tested changes"], &[]);
}

#[test]
fn the_audit_earns_its_verdicts_and_names_what_it_left_out() {
    let loss = "cutting the link between S1 and S2 loses an acknowledged write";
    says("audit audit-clears-a-cut-under-last-writer-wins", &[loss, "does not examine stale reads or edits"], &[]);
    says("audit write-during-a-failover", &["cutting the link between S1 and the coordinator loses"], &[]);
    says("audit coordinator-that-does-not-exist", &["no separate coordinator"], &["the coordinator"]);
    says("audit nothing-to-lose-yet-lost", &["loses an acknowledged write"], &["nothing to lose"]);
    says("audit wrong-reason-for-blocked-writes --at 1s", &["writes to a for C1 because S2 is down"], &["only part"]);
}

#[test]
fn compare_shows_consistency_and_the_true_first_difference() {
    let command = "compare compare-omits-consistency --set-b system.rpl_semi_sync_master_wait_point=AFTER_SYNC";
    says(command, &["Files not linearizable 1 0 −1 better", "Rolled-back reads 1 0 −1 better"], &[]);
    let command = "compare difference-before-the-first --set-b protocol.resolution=siblings";
    says(command, &["First difference at 0.512 s"], &["later timestamp. v2 was acknowledged"]);
}

#[test]
fn a_file_that_is_written_after_its_deletion_gets_the_copies_that_the_write_names() {
    says("run recreated-file-ignores-its-copies", &["a safe"], &[]);
    for protocol in ["raft", "chain", "quorum", "multi-primary"] {
        says(
            &format!("run recreated-file-ignores-its-copies --set protocol.name={protocol}"),
            &["2 requests: 2 succeeded"],
            &["refused"],
        );
    }
}

#[test]
fn advice_and_promises_name_their_conditions() {
    let restore = "run restore-is-promised-without-the-home-site --until 3900ms";
    says(restore, &["the server that takes its writes can be reached"], &[]);
    says("run advice-reads-like-another-command --until 4900ms", &["with the command take_over"], &[]);
    says("run backup-advice-outlives-its-cause", &["The next job copies a"], &["until you restore"]);
    says("run backup-advice-outlives-its-cause --until 2500ms", &["until you restore"], &[]);
}

#[test]
fn a_wiped_server_is_reachable_and_a_file_that_came_back_is_not_backed_up_as_deleted() {
    says("run unreachable-file-answers --until 4900ms", &["no yes"], &[]);
    says("run snapshot-omits-a-file-that-came-back", &["(restore) write"], &["(restore) delete"]);
}

#[test]
fn a_backup_that_starts_empty_holds_nothing_until_its_first_snapshot() {
    let command = "run backup-advice-outlives-its-cause --set backups[1].starts_empty=true --until";
    says(&format!("{command} 1500ms"), &[], &["would bring back"]);
    says(&format!("{command} 2500ms"), &["could not copy a", "until you rewrite or delete"], &[]);
}

#[test]
fn an_audit_names_the_site_that_the_coordinator_needs() {
    let zones = r#"--set cluster.servers=4 --set cluster.zones=["A","A","B","B"]"#;
    says(&format!("audit backup-advice-outlives-its-cause {zones}"), &["assumes a third site"], &[]);
}
