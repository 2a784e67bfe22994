//! Verdicts in the cases that the random stories of `tests/random/services` reach rarely, or never.

use replicarium::ServiceVerdict;
use replicarium_engine::sim::{ClientId, ServerId, Span};
use replicarium_engine::world::ledger::ServiceRow;
use replicarium_scenario::command_from_line;
use replicarium_session::Session;

use super::analyses::{run, scenario};
use super::failed_calls;

const THREE_SHARED: &str =
    "services = [{ name = 'web', instances = 3, mode = 'active-active', capacity = 30, traffic = 15 }]";

fn row(session: &Session) -> ServiceRow {
    session.service_row("web").expect("a service")
}

fn marked(row: &ServiceRow) -> Vec<ServerId> {
    row.single_points.iter().map(|point| point.server).collect()
}

#[test]
fn the_router_asks_another_coordinator_node_whichever_is_down() {
    for node in 1..=3 {
        let faults =
            format!("at = [{{ time = '0 s', crash = 'coordinator {node}' }}, {{ time = '1.5 s', crash = 'S1' }}]");
        let mut session = run(scenario(&["cluster.coordinators = 3", THREE_SHARED, &faults]));
        session.advance(session.now() + Span::from_millis(2_000));
        let before = failed_calls(&session);
        let retries = session.metrics().calls.retries;
        session.advance(session.now() + Span::from_millis(3_000));
        assert_eq!((failed_calls(&session), session.metrics().calls.retries), (before, retries), "node {node}");
    }
}

#[test]
fn a_dead_instance_in_the_rotation_is_found_on_any_turn() {
    let faults = "at = [{ time = '500 ms', crash = 'coordinator' }, { time = '1 s', crash = 'S1' }]";
    let mut session = run(scenario(&[THREE_SHARED, faults]));
    for _ in 0..6 {
        let row = row(&session);
        assert!(row.verdict == ServiceVerdict::Down && row.reason.contains("some calls fail"), "{}", row.reason);
        session.advance(session.now() + Span::from_millis(70));
    }
}

#[test]
fn the_holder_of_the_only_copy_is_tried_among_any_number_of_servers() {
    let row = row(&run(scenario(&[
        "cluster.servers = 40",
        "files = [{ name = 'page', text = 'x', copies = 'one server S40' }]",
        "services = [{ name = 'web', instances = 39, reads = 'page' }]",
    ])));
    assert_eq!((row.verdict, marked(&row)), (ServiceVerdict::AtRisk, vec![ServerId(40)]), "{}", row.reason);
}

#[test]
fn a_single_point_of_failure_keeps_its_mark_under_overload() {
    let row = row(&run(scenario(&["services = [{ name = 'web', instances = 1, capacity = 10, traffic = 30 }]"])));
    assert_eq!((row.verdict, marked(&row)), (ServiceVerdict::Overloaded, vec![ServerId(1)]), "{}", row.reason);
}

#[test]
fn the_reason_names_the_step_that_ends_the_trouble() {
    let shared = "services = [{ name = 'web', instances = 2, mode = 'active-active', capacity = 100, traffic = 150 }]";
    let standby = "services = [{ name = 'web', instances = 2 }]";
    for (service, fault, step) in [
        (shared, "{ time = '1 s', partition = ['S2'] }", "Restore the links."),
        (standby, "{ time = '0 s', crash = 'coordinator' }", "Restart the coordinator."),
        (standby, "{ time = '1.95 s', crash = 'S1' }", "It waits for the failover, and will recover by itself."),
    ] {
        let reason = row(&run(scenario(&[service, &format!("at = [{fault}]")]))).reason;
        assert!(reason.contains(step), "{reason}");
    }
}

#[test]
fn the_reason_mentions_instances_that_are_missing() {
    let reason = row(&run(scenario(&[THREE_SHARED, "at = [{ time = '0 s', crash = 'S3' }]"]))).reason;
    assert!(reason.contains("Only 2 of its 3 instances are running."), "{reason}");
}

#[test]
fn the_nearest_copy_is_the_instances_own_even_if_it_is_out_of_sync() {
    let session = run(scenario(&[
        "cluster.servers = 2\nprotocol.acks = 'none'\nfiles = [{ name = 'f', text = 'a' }]",
        "services = [{ name = 'web', servers = ['S2'], reads = 'f', read_from = 'nearest', traffic = 10 }]",
        "at = [{ time = '0 s', cut = ['S1', 'S2'] }]",
    ]));
    assert_eq!((row(&session).verdict, failed_calls(&session)), (ServiceVerdict::AtRisk, 0));
}

#[test]
fn a_lossy_link_overloads_a_service_that_is_close_to_its_capacity() {
    let link = "at = [{ time = '0 s', link = { from = 'client 1', to = 'S2', loss_percent = 60 } }]";
    let service = |traffic: u32| {
        format!(
            "services = [{{ name = 'web', instances = 3, mode = 'active-active', capacity = 100, traffic = {traffic} }}]"
        )
    };
    let close = row(&run(scenario(&[&service(195), link])));
    assert!(
        close.verdict >= ServiceVerdict::Overloaded && close.reason.contains("Restore the links."),
        "{}",
        close.reason
    );
    let far = row(&run(scenario(&[&service(15), link])));
    assert!(far.verdict == ServiceVerdict::Up && far.reason.contains("may still fail by chance"), "{}", far.reason);
}

/// Types the advice as it is written, so the service must recover from the words alone.
#[test]
fn the_advice_works_as_a_typed_command() {
    let file = "files = [{ name = 'f', text = 'a' }]";
    let reader = "services = [{ name = 'web', instances = 2, reads = 'f', traffic = 20 }]";
    let nodes = "{ time = '0 s', crash = 'coordinator 2' }, { time = '0 s', crash = 'coordinator 3' }";
    for (design, faults, advice) in [
        ("cluster.coordinators = 3", format!("{nodes}, {{ time = '1 s', kill = 'S1' }}"), "Restart coordinator 2"),
        ("policy.failover = 'manual'", "{ time = '1.5 s', kill = 'S1' }".to_owned(), "Promote S2"),
        ("policy.failover = 'manual'", "{ time = '0 s', kill = 'S1' }".to_owned(), "Promote S2"),
        ("", "{ time = '1 s', partition = ['client 1'] }".to_owned(), "Restore the links"),
    ] {
        let mut session = run(scenario(&[design, file, reader, &format!("at = [{faults}]")]));
        let reason = row(&session).reason;
        assert!(reason.contains(&format!(" {advice}.")) && !reason.contains("Then"), "{reason}");
        session.apply(command_from_line(&advice.to_lowercase(), 0, ClientId(1)).unwrap()).unwrap();
        session.advance(session.now() + Span::from_millis(2_000));
        assert_eq!(session.world().service_trouble("web"), None, "{reason}");
    }
}

#[test]
fn a_new_service_is_starting() {
    let mut session = run(scenario(&[]));
    session.apply(command_from_line("add service web 2", 0, ClientId(1)).unwrap()).unwrap();
    assert_eq!(row(&session).reason, "web is still starting, and will answer in a moment.");
}

#[test]
fn a_service_that_returns_a_corrupt_file_is_down() {
    let row = row(&run(scenario(&[
        "policy.checksums = false\nfiles = [{ name = 'f', text = 'a' }]\nservices = [{ name = 'web', reads = 'f' }]",
        "at = [{ time = '1 s', rot = { server = 'S1', file = 'f' } }]",
    ])));
    assert!(row.verdict == ServiceVerdict::Down && row.reason.contains("corrupt"), "{}", row.reason);
}
