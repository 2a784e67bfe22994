//! What *why*, the audit, the search and the fixes say about tiers, a load balancer and a coordinator on servers.

use replicarium::ServiceVerdict;
use replicarium_engine::sim::{ServerId, Span, Time, ZoneId};
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::analysis::{Harm, Remedies, RemedySearch, SearchGoal, SearchSettings};

use super::analyses::{audit, run, scenario};

const TIERS: &str =
    "cluster = { servers = 5, tiers = { db = ['S1'], app = ['S2'], lb = ['S3', 'S4'] }, file_tier = 'db' }";
const BALANCED: &str = "services = [{ name = 'web', servers = ['S1', 'S2'], balancer = ['S3'] }]";
const FILE: &str = "files = [{ name = 'a', text = 'one' }]";
const READER: &str = "services = [{ name = 'web', servers = ['S1', 'S2'], mode = 'active-active', reads = 'a' }]";
const TWO_SITES: &str = "cluster = { zones = ['A', 'B', 'A', 'B'], coordinator_servers = ['S1', 'S2', 'S3'] }";

#[test]
fn a_remedy_changes_the_part_that_has_failed() {
    let fault = |command: &str| format!("at = [{{ time = '1 s', {command} }}]");
    let cases: [(&[&str], _); 5] = [
        (
            &[TIERS, FILE, "services = [{ name = 'web', tier = 'app', reads = 'a' }]", &fault("kill = 'S1'")],
            "Add one server in a new zone to the tier db.",
        ),
        (
            &[
                TIERS,
                "services = [{ name = 'web', tier = 'app', instances = 1, mode = 'active-active', capacity = 20, traffic = 30 }]",
            ],
            "Run 2 instances and add one server in a new zone to the tier app.",
        ),
        (
            &["cluster = { servers = 5, tiers.lb = ['S3', 'S5'] }", BALANCED, &fault("kill = 'S3'")],
            "Run a standby load balancer on S5.",
        ),
        (
            &[TWO_SITES, FILE, READER, &fault("zone_outage = 'A'")],
            "Run the coordinator on three nodes, with only S1 and S2 inside the zones.",
        ),
        (
            &["cluster.coordinator_servers = ['S1']", FILE, READER, &fault("kill = 'S1'")],
            "Run the coordinator on S1, S2 and S3.",
        ),
    ];
    for (lines, expected) in cases {
        let mut search = Remedies::new(&run(scenario(lines)), "web").unwrap();
        while search.step().is_some() {}
        let found = search.finish();
        let remedy = found.remedy.unwrap_or_else(|| panic!("{lines:?}: {}", found.sentence));
        assert!(remedy.sentence.starts_with(expected), "{lines:?}: {}", remedy.sentence);
        let original = std::sync::Arc::new(scenario(lines));
        let changed = remedy.fix.applied_to(&original).unwrap_or_else(|| panic!("no settings make {expected}"));
        let mut changed = run((*changed).clone());
        changed.advance(changed.now() + Span::from_millis(400));
        assert!(changed.service_row("web").unwrap().verdict <= ServiceVerdict::AtRisk, "{lines:?}");
    }
}

#[test]
fn a_fix_of_a_running_cluster_grows_each_tier_that_is_too_small() {
    let session = run(scenario(&[
        TIERS,
        "files = [{ name = 'a', text = 'one', copies = 1 }]",
        "services = [{ name = 'web', tier = 'app', instances = 1, reads = 'a', balancer = ['S3'], traffic = 5 }]",
    ]));
    let clauses = |servers_limit| {
        let attack = vec![TimedCommand { at: Time::ZERO, command: Command::Kill { server: ServerId(3) } }];
        let mut search = RemedySearch::for_running_service(&session, attack, "web", servers_limit);
        while search.go_on(|| true).is_some() {}
        search.remedy().map(|remedy| remedy.fix.clauses())
    };
    let expected = [
        "add a server to the tier db",
        "add a server to the tier app",
        "run a standby load balancer on S4",
        "run 2 instances",
        "keep 2 copies of a",
    ];
    assert_eq!(clauses(7).expect("two more servers are enough"), expected);
    assert_eq!(clauses(6), None);
}

#[test]
fn two_balancers_in_one_zone_get_a_standby_in_another() {
    let design = [
        "cluster = { zones = ['A', 'B', 'A', 'A', 'A', 'B'], tiers.lb = ['S3', 'S4', 'S5', 'S6'] }",
        "services = [{ name = 'web', servers = ['S1', 'S2'], mode = 'active-active', balancer = ['S3', 'S4'] }]",
    ];
    let expected = ["run a standby load balancer on S6"];
    let attack = vec![TimedCommand { at: Time::ZERO, command: Command::ZoneOutage { zone: ZoneId(0) } }];
    let mut search = RemedySearch::for_running_service(&run(scenario(&design)), attack, "web", 6);
    while search.go_on(|| true).is_some() {}
    assert_eq!(search.remedy().expect("Zone B has a free server").fix.clauses(), expected);

    let failed = run(scenario(&[&design[..], &["at = [{ time = '1 s', zone_outage = 'A' }]"]].concat()));
    let mut search = Remedies::new(&failed, "web").unwrap();
    while search.step().is_some() {}
    assert_eq!(search.finish().remedy.expect("Zone B has a free server").fix.clauses(), expected);
}

#[test]
fn the_audit_finds_a_lone_balancer_and_a_zone_with_the_majority() {
    let stops = |lines: &[&str]| {
        let findings = audit(lines);
        let faults: Vec<_> = findings.single_points(Harm::StopsService).map(|one| one.sentence.clone()).collect();
        let notes = findings.notes.join(" ");
        (faults.join(" "), notes)
    };
    let (faults, notes) = stops(&[BALANCED]);
    assert!(faults.contains("Crashing S3") && !notes.contains("router"), "{faults} {notes}");
    let (faults, notes) = stops(&[TWO_SITES, "services = [{ name = 'web', servers = ['S1', 'S2'] }]"]);
    assert!(faults.contains("outage in Zone A") && !notes.contains("outside all zones"), "{faults} {notes}");
}

#[test]
fn the_search_names_only_the_parts_that_it_has_left_out() {
    let all_clear = |lines: &[&str]| {
        let mut settings = SearchSettings::default();
        (settings.goals, settings.schedules) = (vec![SearchGoal::Outage], 5);
        run(scenario(lines)).search(settings).unwrap().sentence
    };
    assert!(all_clear(&[FILE, READER]).contains("router"));
    let balanced = all_clear(&["cluster = { servers = 4, coordinator_servers = ['S4'] }", BALANCED]);
    assert!(!balanced.contains("router") && !balanced.contains("only run the coordinator"), "{balanced}");
    assert!(balanced.contains("but outages during a fault"), "its lone balancer is no find: {balanced}");
    let apart =
        all_clear(&["cluster = { tiers.db = ['S1', 'S2'], file_tier = 'db', coordinator_servers = ['S3'] }", FILE]);
    assert!(apart.contains("the servers that only run the coordinator"), "{apart}");
}
