//! What *why*, the audit and the search say about a service that a scenario declares.

use std::sync::Arc;

use replicarium::ServiceVerdict;
use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{
    Audit, AuditFindings, AuditSettings, Harm, Remedies, Search, SearchError, SearchGoal, SearchResult, SearchSettings,
    Trouble,
};
use replicarium_session::{Fulfilment, Session};

use super::failed_calls;

const FILE: &str = r#"files = [{ name = "a", text = "one" }]"#;
const LONE_FILE: &str = r#"files = [{ name = "a", text = "one", copies = "one server S3" }]"#;

pub(super) fn scenario(lines: &[&str]) -> Scenario {
    Scenario::parse("test.toml", &format!("version = 2\nuntil = '2 s'\n{}", lines.join("\n")))
        .unwrap_or_else(|error| panic!("{error}"))
}

pub(super) fn run(scenario: Scenario) -> Session {
    let scenario = Arc::new(scenario);
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

pub(super) fn audit(lines: &[&str]) -> AuditFindings {
    let mut audit = Audit::new(&run(scenario(lines)), AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    audit.finish()
}

#[test]
fn why_explains_each_trouble_and_its_remedy_works() {
    let kill = |time: &str, server: &str| format!("at = [{{ time = '{time}', kill = '{server}' }}]");
    let cases: [(&[&str], _, _, _); 6] = [
        (
            &[
                "policy.failover = 'manual'",
                "services = [{ name = 'web', servers = ['S1', 'S2'] }]",
                &kill("1 s", "S1"),
            ],
            Trouble::Unavailable,
            "Promote S2",
            "policy.failover=automatic",
        ),
        (
            &["services = [{ name = 'web', instances = 1 }]", &kill("1.5 s", "S1")],
            Trouble::Unavailable,
            "its only instance is down",
            "services[1].instances=2",
        ),
        (
            &["services = [{ name = 'web', instances = 2, capacity = 20, traffic = 30 }]"],
            Trouble::Overloaded,
            "can serve 20",
            "services[1].mode=active-active",
        ),
        (
            &["services = [{ name = 'web', instances = 2, mode = 'active-active', capacity = 20, traffic = 50 }]"],
            Trouble::Overloaded,
            "can serve 40",
            "services[1].instances=3",
        ),
        (
            &[LONE_FILE, "services = [{ name = 'web', instances = 2, reads = 'a' }]", &kill("1 s", "S3")],
            Trouble::Unavailable,
            "its file a is lost",
            "files[1].copies=\"2 including S3\"",
        ),
        (
            &["services = [{ name = 'web', instances = 1, traffic = 10 }]", &kill("0 s", "S1")],
            Trouble::Failed,
            "The call to web failed",
            "services[1].instances=2",
        ),
    ];
    for (lines, trouble, cause, setting) in cases {
        let session = run(scenario(lines));
        let why = session.why("web").unwrap();
        assert!(why.trouble == trouble && why.summary.contains(cause), "{lines:?}: {why:?}");
        let mut search = Remedies::new(&session, "web").unwrap();
        while search.step().is_some() {}
        let found = search.finish();
        let settings = found.remedy.map_or_default(|remedy| remedy.settings);
        assert_eq!(
            settings.iter().map(ToString::to_string).collect::<Vec<_>>(),
            [setting],
            "{lines:?}: {}",
            found.sentence
        );
        let mut changed = run(scenario(lines).set(&settings[0].key, &settings[0].value).unwrap());
        changed.advance(changed.now() + Span::from_millis(400));
        assert!(changed.service_row("web").unwrap().verdict <= ServiceVerdict::AtRisk, "{lines:?}");
    }
}

#[test]
fn why_says_where_a_slow_call_waited() {
    let kill = "at = [{ time = '1 s', kill = 'S1' }]";
    let cases: [(&[&str], _); 3] = [
        (&["services = [{ name = 'web', instances = 2, traffic = 10 }]", kill], "until the instance on S2 accepted it"),
        (
            &[FILE, "services = [{ name = 'web', servers = ['S2'], reads = 'a', traffic = 10 }]", kill],
            "The instance on S2 waited",
        ),
        (
            &[
                "services = [{ name = 'web', capacity = 20, traffic = 30 }]",
                "at = [{ time = '600 ms', traffic = { service = 'web', rate = 0 } }]",
            ],
            "in the queue of the instance on S1",
        ),
    ];
    for (lines, wait) in cases {
        let why = run(scenario(lines)).why("web").unwrap();
        assert!(why.trouble == Trouble::Slow && why.summary.contains(wait), "{lines:?}: {why:?}");
    }
}

#[test]
fn the_audit_covers_a_service_with_its_file_and_reports_capacity_separately() {
    let kills = |findings: &AuditFindings, harm| {
        let faults: Vec<String> = findings.single_points(harm).map(|finding| finding.sentence.clone()).collect();
        ["S1", "S2", "S3"]
            .into_iter()
            .filter(|name| faults.iter().any(|fault| fault.starts_with(&format!("Crashing {name}"))))
            .collect::<Vec<_>>()
    };
    let lone = audit(&[FILE, "services = [{ name = 'web', instances = 1, reads = 'a' }]"]);
    assert_eq!(kills(&lone, Harm::StopsService), ["S1"], "{lone:?}");
    let one_copy = audit(&[LONE_FILE, "services = [{ name = 'web', instances = 2, reads = 'a' }]"]);
    assert_eq!(kills(&one_copy, Harm::StopsService), ["S3"], "{one_copy:?}");
    let tight =
        audit(&["services = [{ name = 'web', instances = 2, mode = 'active-active', capacity = 20, traffic = 30 }]"]);
    assert_eq!((kills(&tight, Harm::StopsService), kills(&tight, Harm::OverloadsService)), (vec![], vec!["S1", "S2"]));
    assert!(tight.notes.iter().any(|note| note.contains("router")), "{:?}", tight.notes);
}

#[test]
fn the_search_takes_a_service_down_through_its_file() {
    let session = run(scenario(&[LONE_FILE, "services = [{ name = 'web', instances = 2, reads = 'a', traffic = 5 }]"]));
    let mut settings = SearchSettings::default();
    (settings.file, settings.goals, settings.lost_disks) = (Some("web".to_owned()), vec![SearchGoal::Outage], 1);
    let mut search = Search::new(&session, settings).unwrap();
    while search.go_on(|| true).is_some() {}
    assert!(search.finish().unwrap().counterexample.is_some());
}

fn search(lines: &[&str], goals: &[SearchGoal]) -> Result<SearchResult, SearchError> {
    let mut settings = SearchSettings::default();
    (settings.file, settings.goals, settings.schedules) = (Some("web".to_owned()), goals.to_vec(), 40);
    let mut search = Search::new(&run(scenario(lines)), settings)?;
    while search.go_on(|| true).is_some() {}
    search.finish()
}

#[test]
fn the_search_keeps_the_traffic_and_its_overload_is_a_test() {
    for (capacity, traffic) in [(20, 30), (600, 900)] {
        let service = |instances| {
            format!(
                "cluster.servers = 4\nservices = [{{ name = 'web', instances = {instances}, mode = 'active-active', \
                 capacity = {capacity}, traffic = {traffic} }}]"
            )
        };
        for goals in [&[SearchGoal::Overload], SearchGoal::ALL] {
            let found = search(&[&service(2)], goals).unwrap().counterexample.expect("one fault is enough");
            assert_eq!(found.goal, SearchGoal::Overload);
            assert!(found.steps.len() < 10, "the traffic is no part of the story: {:#?}", found.steps);
            let mut replay = run(Scenario::clone(&found.scenario));
            let results: Vec<Fulfilment> = replay.check_expectations().iter().map(|result| result.fulfilment).collect();
            assert_eq!(results, [Fulfilment::Met]);
            let before = failed_calls(&replay);
            replay.advance(replay.now() + Span::from_millis(3_000));
            assert!(failed_calls(&replay) > before, "{}", found.sentence);
        }
    }
    let unlimited = search(&["services = [{ name = 'web', traffic = 30 }]"], &[SearchGoal::Overload]);
    assert!(matches!(unlimited, Err(SearchError::NoCapacity)));
}

#[test]
fn the_search_cures_an_overload_with_another_instance() {
    let service = "services = [{ name = 'web', instances = 2, mode = 'active-active', capacity = 20, traffic = 30 }]";
    let mut settings = SearchSettings::default();
    (settings.goals, settings.schedules, settings.faults) = (vec![SearchGoal::Overload], 40, 1);
    let mut search = Search::new(&run(scenario(&[service])), settings).unwrap();
    while search.go_on(|| true).is_some() {}
    let mut remedies = search.remedies().expect("it has found an overload");
    while remedies.go_on(|| true).is_some() {}
    assert_eq!(remedies.remedy().unwrap().fix.title(), "Run 3 instances");
}

#[test]
fn the_audit_reports_a_fault_that_makes_an_overload_worse() {
    let service = "services = [{ name = 'web', instances = 2, mode = 'active-active', capacity = 100, traffic = 210 }]";
    let findings = audit(&[service]);
    let harms = |server: &str| {
        let fault = format!("Crashing {server}");
        findings.single_points(Harm::OverloadsService).any(|finding| finding.sentence.starts_with(&fault))
    };
    assert_eq!(["S1", "S2", "S3"].map(harms), [true, true, false], "{findings:?}");
}

fn remedy(session: &Session) -> Vec<String> {
    let mut search = Remedies::new(session, "web").expect("web has a trouble");
    while search.step().is_some() {}
    search.finish().remedy.iter().flat_map(|remedy| &remedy.settings).map(ToString::to_string).collect()
}

#[test]
fn why_offers_no_remedy_after_which_the_service_is_still_down() {
    let session = run(scenario(&[
        "services = [{ name = 'web', instances = 1, mode = 'active-active', capacity = 10, traffic = 7 }]",
        "at = [{ time = '500 ms', crash = 'coordinator' }, { time = '1 s', crash = 'S1' }]",
    ]));
    assert_eq!(remedy(&session), ["services[1].instances=2", "cluster.coordinators=3"]);
}

#[test]
fn why_lengthens_a_queue_that_bursts_overflow() {
    let service = "services = [{ name = 'web', instances = 2, capacity = 10000, traffic = 5000 }]";
    let session = run(scenario(&[service]).set("until", "300 ms").unwrap());
    let why = session.why("web").unwrap();
    assert!(why.trouble == Trouble::Overloaded && why.summary.contains("bursts"), "{why:?}");
    assert!(remedy(&session)[0].starts_with("services[1].queue="));
}

#[test]
fn why_explains_a_stale_answer() {
    let session = run(scenario(&[
        FILE,
        "cluster.servers = 2\nprotocol = { acks = 'none', apply_time = '1 s' }",
        "services = [{ name = 'web', servers = ['S2'], reads = 'a', read_from = 'nearest' }]",
        "at = [{ time = '1.5 s', write = { file = 'a', text = 'two' } }, { time = '1.7 s', call = 'web' }]",
    ]));
    assert_eq!(session.why("web").unwrap().trouble, Trouble::Stale);
    assert_eq!(remedy(&session), ["services[1].read_from=primary"]);
}

#[test]
fn a_scenario_names_the_field_of_a_wrong_service() {
    for (text, field) in [
        ("services = [{ name = 'web', reads = 'b' }]", "services[1].reads"),
        ("services = [{ name = 'web', instances = 4 }]", "services[1].instances"),
        ("services = [{ name = 'web', instances = 0 }]", "services[1].instances"),
        ("services = [{ name = 'a' }]", "services[1].name"),
        ("services = [{ name = 'web', instances = 2, servers = ['S9'] }]", "services[1].servers"),
        ("services = [{ name = 'web', capacity = 0 }]", "services[1].capacity"),
        ("at = [{ time = '0 s', traffic = { service = 'web', rate = 1 } }]", "at[1].traffic.service"),
        ("at = [{ time = '0 s', add_service = { service = 'web', reads = 'b' } }]", "at[1].add_service.reads"),
    ] {
        let error = Scenario::parse("test.toml", &format!("version = 2\n{FILE}\n{text}")).unwrap_err();
        assert_eq!(error.field, field, "{error}");
    }
}

#[test]
fn each_command_is_written_as_it_is_read() {
    use replicarium_scenario::{command_from_text, command_text};
    for text in [
        r#"add_service = { service = "web", instances = 2, servers = ["S2"], mode = "active-active", reads = "a", read_from = "nearest", capacity = 5, queue = 0 }"#,
        r#"set_service = { service = "web", reads = "", capacity = "unlimited" }"#,
        r#"set_instances = { service = "web", instances = 1, server = "S2" }"#,
        r#"traffic = { service = "web", rate = 0 }"#,
        r#"remove_service = "web""#,
    ] {
        assert_eq!(command_text(&command_from_text(text, 0).unwrap()).as_deref(), Some(text));
    }
}

#[test]
fn an_instance_that_answers_no_call_adds_no_capacity() {
    let service = "services = [{ name = 'web', instances = 2, mode = 'active-active', reads = 'a', capacity = 100, traffic = 150 }]";
    let session = run(scenario(&[FILE, service, "at = [{ time = '1 s', cut = ['S1', 'S2'] }]"]));
    let row = session.service_row("web").expect("a service");
    assert_eq!(row.verdict, ServiceVerdict::Overloaded, "{}", row.reason);
    assert!(row.reason.contains("those to S2 get no answer"), "{}", row.reason);
}

#[test]
fn the_advice_for_an_overload_names_the_instances_that_it_needs() {
    let service = "services = [{ name = 'web', instances = 1, mode = 'active-active', capacity = 10, traffic = 25 }]";
    let row = run(scenario(&[service])).service_row("web").expect("a service");
    assert!(row.reason.contains("It needs 3 active instances. Raise the instances to 3."), "{}", row.reason);
}
