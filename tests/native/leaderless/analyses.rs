//! *Why*, the audit and the comparison.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings, Comparison, Contender, Harm, Measure, Remedies};

use super::{built_in, played, row};

/// The summary, how many faults it needs, and the settings of the remedy.
fn explained(session: &Session) -> (String, Option<usize>, Vec<String>) {
    let file = row(session).name;
    let explanation = session.why(&file).expect("something is wrong");
    let mut remedies = Remedies::new(session, &file).expect("something is wrong");
    while remedies.step().is_some() {}
    let settings = remedies.finish().remedy.into_iter().flat_map(|remedy| remedy.settings);
    let settings = settings.map(|one| format!("{} = {}", one.key, one.value)).collect();
    (explanation.summary, explanation.causes.map(|causes| causes.necessary.len()), settings)
}

#[test]
fn why_counts_the_shards_and_proposes_more_parity() {
    let session = built_in("erasure-one-too-many");
    let (summary, causes, settings) = explained(&session);
    assert!(summary.ends_with("were lost, which leaves 3 of its 6 shards. Rebuilding it takes 4 shards."), "{summary}");
    assert_eq!(causes, Some(3));
    assert_eq!(settings, ["protocol.data_shards = 3", "protocol.parity_shards = 3"]);
    assert_eq!(session.losses().len(), 1);
}

#[test]
fn why_blames_the_clock_for_what_last_writer_wins_dropped() {
    let (summary, causes, settings) = explained(&built_in("quorum-skewed-clock"));
    assert!(summary.starts_with("cart.txt v3 was lost.") && summary.contains("last-writer-wins"), "{summary}");
    assert_eq!((causes, settings), (Some(1), vec!["protocol.conflicts = \"version vectors\"".to_owned()]));
}

#[test]
fn why_blames_expired_tombstones_for_a_file_that_returns() {
    let (summary, _, settings) = explained(&built_in("quorum-tombstone"));
    assert!(
        summary.starts_with("The deletion of cart.txt was undone.")
            && summary.ends_with("the tombstones on S1 and S2 expired. S3 never got the deletion, and kept v1."),
        "{summary}"
    );
    assert_eq!(settings, ["protocol.tombstone_lifetime = \"never\""]);
}

#[test]
fn why_names_the_two_quorums_of_a_stale_read() {
    let plan = [
        (0, "cut = [\"S1\", \"S3\"]"),
        (10, "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }"),
        (200, "read = { file = \"notes.txt\", via = \"S3\" }"),
    ];
    let (summary, _, settings) = explained(&played(3, "name = \"quorum\"\nread_quorum = 1", &plan, 225));
    assert!(
        summary.ends_with("the quorums don't overlap: the write went to S1 and S2, and the read asked S3."),
        "{summary}"
    );
    assert_eq!(settings, ["protocol.read_quorum = 2"]);
}

#[test]
fn why_mentions_no_primary_in_a_leaderless_protocol() {
    let plan =
        [(0, "crash = [\"S2\", \"S3\"]"), (10, "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }")];
    for (servers, protocol) in [(3, "name = \"quorum\""), (3, "name = \"erasure\"\ndata_shards = 2\nparity_shards = 1")]
    {
        let session = played(servers, protocol, &plan, 1_000);
        let write = session.view().operations.pop().expect("there was a write").id;
        let failed = session.why_operation(write).expect("it has failed");
        assert!(failed.summary.ends_with("and got only 1, waiting for S2 and S3."), "{failed:?}");
        let unavailable = session.why("notes.txt").expect("it is unavailable");
        assert!(unavailable.summary.contains("can reach only 1") && unavailable.steps.len() == 3, "{unavailable:?}");
    }
}

#[test]
fn the_audit_finds_the_zone_with_too_many_shards() {
    let loses_data = |zones: &str| {
        let scenario = Scenario::by_slug("erasure-any-two").expect("it is built in").set("cluster.zones", zones);
        let single_faults = AuditSettings { pairs: false, ..AuditSettings::default() };
        let mut audit = Audit::new(&Session::new(&Arc::new(scenario.expect("they are zones")), 61), single_faults);
        while audit.step().is_some() {}
        let report = audit.finish();
        assert_eq!(report.already, []);
        let idle = report.single_points(Harm::LosesData).filter(|finding| !finding.needs_writes_in_flight());
        let mut delayed = report.single_points(Harm::LosesData).filter(|finding| finding.needs_writes_in_flight());
        assert!(delayed.all(|finding| finding.sentence.contains("a delayed request")), "{report:?}");
        idle.map(|finding| finding.faults[0].describe()).collect::<Vec<_>>()
    };
    assert_eq!(loses_data("[\"A\", \"A\", \"B\", \"B\", \"C\", \"C\"]"), [""; 0]);
    assert!(matches!(&loses_data("[\"A\", \"A\", \"A\", \"B\", \"B\", \"C\"]")[..], [one] if one.contains("one A")));
}

#[test]
fn compare_contrasts_shards_with_three_copies() {
    let shards = Scenario::by_slug("erasure-repair").expect("it is built in");
    let copies = Arc::new(shards.set("variation", "1").expect("it has one"));
    let [a, b] = [shards, &copies].map(|scenario| Contender::new("run", Session::new(scenario, 61)));
    let mut comparison = Comparison::new(a, b, shards.until);
    while comparison.step().is_some() {}
    let rows = comparison.outcome_at_end();
    let find = |key| rows.iter().find(|row| row.key == key).map(|row| (row.a, row.b)).expect("there is such a row");
    assert_eq!(find("storedBytes"), (Measure::Bytes(600_000), Measure::Bytes(1_200_000)));
    assert_eq!(find("lossesSurvived"), (Measure::Count(2), Measure::Count(2)));
    // Both repairs move 400 kB plus headers: one rebuilds a 100 kB shard, and the other a whole copy.
    assert!(
        matches!(find("repairBytes"), (Measure::Bytes(400_000..401_000), Measure::Bytes(400_000..401_000))),
        "{rows:?}"
    );
    assert!(matches!(find("readP50"), (Measure::Percentile(shards), Measure::Percentile(copies)) if shards > copies));
}
