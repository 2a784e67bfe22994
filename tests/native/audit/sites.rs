//! The audit of several primaries, where each client has its own site and each file may have its own home.

use replicarium_engine::sim::{ClientId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;
use replicarium_session::analysis::{Fault, Harm};

use super::in_flight::{SINGLES, cluster, replayed};
use super::{S1, S2, S3, crash, kill, run, singles, write};

const RESOLUTIONS: [&str; 4] = ["siblings", "last writer wins", "home site", "set"];

/// Three distant sites, with clients at two of them.
fn sites(resolution: &str, plan: &str) -> Session {
    cluster(&format!(
        "cluster = {{ zones = ['A', 'B', 'C'] }}
        network = {{ within_zone = '4 ms', between_zones = '30 ms' }}
        protocol = {{ name = 'multi-primary', resolution = '{resolution}' }}
        clients = [{{ zone = 'A' }}, {{ zone = 'B' }}]
        files = [{{ name = 'a', text = '1' }}, {{ name = 'b', text = '1' }}, {{ name = 'c', text = '1' }}]
        at = [{plan}]"
    ))
}

fn is_written(resolution: &str, crashed: ServerId, client: ClientId, file: &str) -> bool {
    let write = format!("write = {{ file = '{file}', text = '2', client = '{client}' }}");
    let mut session =
        sites(resolution, &format!("{{ time = '0 s', crash = '{crashed}' }}, {{ time = '1 s', {write} }}"));
    run(&mut session, 5_000);
    session.ledger().rows.iter().any(|row| row.name == file && row.acknowledged.is_some_and(|version| version.0 > 1))
}

#[test]
fn a_crash_blocks_exactly_the_writes_that_the_audit_names() {
    for resolution in RESOLUTIONS {
        let report = singles(&sites(resolution, ""));
        for server in [S1, S2, S3] {
            let findings = report.findings.iter().filter(|finding| finding.faults == [crash(server)]);
            let blocked: Vec<_> =
                findings.flat_map(|one| &one.harms).filter(|one| one.harm == Harm::StopsWrites).collect();
            for (client, file) in
                [1, 2].into_iter().flat_map(|client| ["a", "b", "c"].map(|file| (ClientId(client), file)))
            {
                let is_named = blocked
                    .iter()
                    .any(|one| one.client.is_none_or(|own| own == client) && one.files.iter().any(|name| name == file));
                assert_ne!(
                    is_named,
                    is_written(resolution, server, client, file),
                    "{resolution}: {server} {client} {file}"
                );
            }
        }
    }
}

#[test]
fn killing_any_site_loses_a_write_in_flight() {
    for resolution in RESOLUTIONS {
        let found = replayed(&sites(resolution, ""), SINGLES);
        assert!([S1, S2, S3].iter().all(|server| found.contains(&vec![kill(*server)])), "{resolution}: {found:?}");
    }
}

#[test]
fn the_ledger_warns_of_a_loss_while_only_one_site_has_a_write() {
    let plan = "{ time = '0 s', partition = ['S1', 'C1'] }, { time = '0 s', write = { file = 'a', text = '2' } }";
    let mut session = sites("siblings", plan);
    run(&mut session, 1_000);
    let row = session.ledger().rows.remove(0);
    assert_eq!(row.verdict, Verdict::AtRisk);
    assert!(row.reason.contains("the loss of one disk could lose it"), "{}", row.reason);
}

#[test]
fn the_audit_says_what_it_leaves_out() {
    // The initial write of b times out on its way to its home.
    let mut session = cluster(
        "cluster.zones = ['A', 'B']
        network.between_zones = '450 ms'
        protocol = { name = 'multi-primary', resolution = 'home site' }
        clients = [{ zone = 'A' }]
        files = [{ name = 'a', text = '1' }, { name = 'b', text = '1' }]",
    );
    let report = singles(&session);
    assert!(report.scope.omitted_files().eq(["b"]), "{:?}", report.notes);
    assert!(!report.notes.join(" ").contains("wait for"), "{:?}", report.notes);
    write(&mut session, "a", "2");
    assert!(singles(&session).notes.join(" ").contains("still wait for an answer"));
}

#[test]
fn a_cut_is_survived_only_if_updates_still_reach_every_site() {
    for topology in ["all-to-all", "star", "ring"] {
        let session = cluster(&format!(
            "protocol = {{ name = 'multi-primary', resolution = 'counter', topology = '{topology}' }}
            files = [{{ name = 'a', text = '1' }}]"
        ));
        let report = singles(&session);
        for [first, second] in [[S1, S2], [S1, S3], [S2, S3]] {
            let mut session = cluster(&format!(
                "protocol = {{ name = 'multi-primary', resolution = 'counter', topology = '{topology}' }}
                files = [{{ name = 'a', text = '1' }}]
                at = [
                    {{ time = '1 s', cut = ['{first}', '{second}'] }},
                    {{ time = '1 s', edit = {{ file = 'a', increment = 1, via = '{first}' }} }},
                    {{ time = '1 s', edit = {{ file = 'a', increment = 2, via = '{second}' }} }},
                ]"
            ));
            run(&mut session, 8_000);
            let has_converged = session.site_difference(session.ledger().rows[0].file).is_none();
            let cut = Fault::LinkCut { first: first.into(), second: second.into() };
            assert_eq!(report.survived.contains(&cut), has_converged, "{topology}: {cut:?}");
            assert_ne!(report.notes.join(" ").contains(&cut.describe()), has_converged, "{topology}: {cut:?}");
        }
    }
}
