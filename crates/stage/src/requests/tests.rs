use std::sync::Arc;

use replicarium_scenario::Scenario;

use super::layout::Scale;
use super::view::description;
use super::*;
use crate::countdown::Countdown;
use crate::service_queue::ServiceQueue;

fn run(text: &str, milliseconds: u64) -> Session {
    let scenario = Scenario::parse("strip.toml", &format!("version = 2\nuntil = \"5 s\"\n{text}")).expect("a scenario");
    let mut session = Session::new(&Arc::new(scenario), 1);
    session.advance(session.start() + Span::from_millis(milliseconds));
    session
}

fn strip(session: &Session) -> Strip {
    Strip::new(session, &session.view()).expect("a strip")
}

/// A call every 200 ms, and a kill of S1 after one second.
fn service(mode: &str, servers: &str, milliseconds: u64) -> Session {
    let mut entries: Vec<String> =
        (0..12).map(|index| format!("{{ time = \"{} ms\", call = \"web\" }}", 100 + 200 * index)).collect();
    entries.insert(5, r#"{ time = "1 s", kill = "S1" }"#.to_owned());
    let text = format!(
        r#"at = [{}]
        cluster.servers = 2
        policy.detector.time_out = "500 ms"
        clients = [{{ time_out = "1 s", attempt_time_out = "200 ms" }}]
        services = [{{ name = "web", mode = "{mode}", servers = [{servers}] }}]"#,
        entries.join(", ")
    );
    run(&text, milliseconds)
}

fn three_reads(servers: [&str; 3], milliseconds: u64) -> Session {
    let reads =
        servers.map(|server| format!("{{ time = \"10 ms\", read = {{ file = \"a.txt\", from = \"{server}\" }} }}"));
    let text = format!(
        r#"show = ["latencies"]
        at = [{}]
        cluster = {{ servers = 3, service_time = "100 ms" }}
        files = [{{ name = "a.txt", text = "Meet at 8" }}]"#,
        reads.join(", ")
    );
    run(&text, milliseconds)
}

#[test]
fn an_outage_lasts_from_the_first_unanswered_call_to_the_first_answer_of_the_standby() {
    let session = service("active-standby", r#""S1", "S2""#, 4_000);
    let strip = strip(&session);
    let [outage] = strip.outages[..] else { panic!("{:?}", strip.outages) };
    let from_standby = strip.requests.iter().filter(|request| request.server.as_deref() == Some("S2"));
    assert_eq!(outage.start, session.start() + Span::from_millis(1_100));
    assert_eq!(Some(outage.end), from_standby.map(|request| request.end).min());
    assert!(outage.is_over && description(&strip).starts_with("12 calls: 12 succeeded."), "{}", description(&strip));
}

#[test]
fn without_a_second_instance_the_outage_never_ends() {
    let strip = strip(&service("active-active", r#""S1""#, 4_000));
    assert!(matches!(strip.outages[..], [Outage { is_over: false, .. }]));
    assert!(description(&strip).starts_with("12 calls: 5 succeeded, 7 failed."), "{}", description(&strip));
}

#[test]
fn calls_that_wait_while_others_are_answered_are_no_outage() {
    let strip = strip(&service("active-active", r#""S1", "S2""#, 4_000));
    assert!(strip.requests.iter().any(|request| request.wait() > Span::from_millis(200)));
    assert_eq!(strip.outages, []);
}

#[test]
fn slow_successes_without_a_fault_are_no_outage() {
    let strip = strip(&three_reads(["S1"; 3], 1_000));
    assert!(strip.requests.iter().all(Request::is_answered));
    assert_eq!(strip.outages, []);
}

#[test]
fn an_outage_that_began_before_the_first_bar_has_its_whole_length() {
    let mut calls: Vec<String> =
        (0..50).map(|index| format!("{{ time = \"{} ms\", call = \"web\" }}", 100 * index)).collect();
    calls.insert(10, r#"{ time = "950 ms", kill = "S1" }"#.to_owned());
    let text = format!(
        r#"at = [{}]
        clients = [{{ time_out = "300 ms" }}]
        services = [{{ name = "web", mode = "active-active", servers = ["S1"] }}]"#,
        calls.join(", ")
    );
    let session = run(&text, 5_000);
    let strip = strip(&session);
    let [outage] = strip.outages[..] else { panic!("{:?}", strip.outages) };
    assert!(outage.start < strip.requests[0].start);
    assert_eq!(outage.end.since(outage.start), session.metrics().calls.longest_gap);
    assert!(session.metrics().calls.longest_gap >= Span::from_millis(4_000));
}

#[test]
fn the_timeout_drains_until_the_coordinator_suspects_the_server() {
    for milliseconds in (1_020..2_000).step_by(20) {
        let session = service("active-standby", r#""S1", "S2""#, milliseconds);
        let view = session.view();
        let [killed, running] = [0, 1].map(|index| Countdown::new(&view.servers[index], &session, &view, true));
        let is_draining = killed.and_then(|countdown| countdown.draining_length()).is_some();
        assert_eq!(is_draining, !view.servers[0].suspected, "{milliseconds} ms");
        assert!(running.is_some_and(|countdown| countdown.draining_length().is_none()));
    }
}

#[test]
fn three_reads_stand_in_line_at_one_server_or_go_to_three() {
    let queues = |servers| {
        let session = three_reads(servers, 50);
        let all = ServiceQueue::all(&session, &session.view());
        assert!(all.iter().all(ServiceQueue::has_request));
        all.iter().map(ServiceQueue::description).collect::<Vec<_>>()
    };
    assert_eq!(queues(["S1"; 3]), ["It is busy with one read, and 2 others wait"]);
    assert_eq!(queues(["S1", "S2", "S3"]), ["It is busy with one read"; 3]);
}

#[test]
fn two_runs_share_a_scale_on_which_the_slower_one_is_longer() {
    let [queued, spread] = [["S1"; 3], ["S1", "S2", "S3"]].map(|servers| strip(&three_reads(servers, 1_000)));
    let scale = Scale::from_strips(&[&queued, &spread]);
    let [slow, fast] = [&queued, &spread].map(|strip| scale.position(strip, strip.end()));
    assert!(slow <= 1.0 && (2.5..3.0).contains(&(slow / fast)), "{slow} {fast}");
    assert_eq!([scale.lanes(&queued), scale.lanes(&spread)], [3, 3]);
}
