//! What a call returns or throws, and which client sends it.

use std::time::Duration;

use replicarium::{Cluster, ErrorKind, ServiceOptions};
use replicarium_consistency::{Answer, Level};
use replicarium_scenario::{command_from_text, command_text};

use super::{Outcome, design, failure, reader, replay, seconds, shared, with_file, with_service};

fn reason(cluster: &Cluster) -> String {
    cluster.session().service_row("web").expect("there is such a service").reason
}

#[test]
fn a_second_visitor_has_links_of_its_own() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().set("clients", "[{}, { name = 'Bob' }]"))?;
    cluster.add_service("web", &reader(2))?;
    assert_eq!(cluster.call_as("Bob", "web")?.text, "one");
    cluster.partition(["client 2"])?;
    let error = failure(cluster.call_as("client 2", "web"), ErrorKind::Unavailable);
    assert!(error.reason().ends_with(&reason(&cluster)), "{error}");
    failure(cluster.apply("call web as Bob"), ErrorKind::Unavailable);
    assert_eq!(cluster.call("web")?.text, "one");
    cluster.heal_all()?;
    cluster.apply("call = { service = 'web', client = 'C2' }")?;
    assert_eq!(replay(&cluster.link()?).trace_hash(), cluster.session().trace_hash());
    let call = &cluster.session().commands().last().unwrap().command;
    assert_eq!(command_from_text(&command_text(call).unwrap(), 0).as_ref(), Ok(call));
    for (wrong, expected) in [("client 3", "there is no C3"), ("S1", "expected a client")] {
        let error = failure(cluster.call_as(wrong, "web"), ErrorKind::Invalid);
        assert!(error.reason().contains(expected), "{error}");
    }
    Ok(())
}

#[test]
fn an_old_text_is_an_error_once_the_new_one_is_lost() -> Outcome {
    for copy in ["primary", "nearest"] {
        let mut cluster = with_file(&Cluster::builder().servers(2).set("protocol.acks", "none"))?;
        cluster.add_service("web", &reader(2).read_from(copy))?;
        cluster.cut("S1", "S2")?;
        cluster.write("a", "two")?;
        cluster.kill("S1")?;
        let error = failure(cluster.call("web"), ErrorKind::Lost);
        assert_eq!(error.values(), [b"one"]);
        assert!(error.reason().ends_with(&reason(&cluster)), "{error}");
        cluster.write("a", "three")?;
        cluster.settle()?;
        assert_eq!(cluster.call("web")?.text, "three");
    }
    Ok(())
}

#[test]
fn an_answer_has_the_concurrent_values() -> Outcome {
    let mut cluster = with_file(&design("multi-primary"))?;
    cluster.add_service("web", &reader(2))?;
    assert_eq!(cluster.call("web")?.siblings, Vec::<Vec<u8>>::new());
    cluster.cut("S1", "S2")?;
    cluster.cut("S1", "S3")?;
    cluster.apply("write = { file = 'a', text = 'A', via = 'S1' }")?;
    cluster.apply("write = { file = 'a', text = 'B', via = 'S2' }")?;
    cluster.heal_all()?;
    cluster.advance(seconds(2))?;
    let conflict = failure(cluster.read("a"), ErrorKind::Conflict);
    let response = cluster.call("web")?;
    assert_eq!(response.siblings, conflict.values());
    assert_eq!(response.siblings.last(), Some(&response.bytes));
    Ok(())
}

#[test]
fn an_answer_has_the_bytes_of_a_binary_file() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    cluster.write("a", [b'x', 255])?;
    let response = cluster.call("web")?;
    assert_eq!(response.bytes, [b'x', 255]);
    assert_eq!(response.text, "x\u{fffd}");
    Ok(())
}

#[test]
fn a_wait_that_times_out_shows_the_verdict() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().time_limit(seconds(1)))?;
    cluster.crash("coordinator")?;
    let error = failure(cluster.add_service("web", &ServiceOptions::new()), ErrorKind::TimedOut);
    assert!(error.reason().ends_with(&reason(&cluster)), "{error}");
    Ok(())
}

#[test]
fn missing_instances_start_once_there_are_enough_servers() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    cluster.crash("S3")?;
    cluster.set_instances("web", 3)?;
    assert_eq!(cluster.instances("web")?, ["S1", "S2"]);
    cluster.restart("S3")?;
    cluster.settle()?;
    assert_eq!(cluster.instances("web")?, ["S1", "S2", "S3"]);
    Ok(())
}

#[test]
fn the_history_has_what_the_visitor_got() -> Outcome {
    let design = Cluster::builder().servers(2).set("protocol.acks", "none").set("protocol.apply_time", "1 s");
    let mut cluster = with_file(&design)?;
    cluster.add_service("web", &shared(2).reads("a").read_from("nearest"))?;
    let holds = |cluster: &Cluster, level| cluster.session().consistency().report.holds(level);
    cluster.call("web")?;
    assert_eq!(holds(&cluster, Level::Linearizable), Answer::Yes);
    cluster.advance(Duration::from_millis(100))?;
    cluster.write("a", "two")?;
    let texts = [cluster.call("web")?.text, cluster.call("web")?.text, cluster.call("web")?.text];
    assert!(texts.windows(2).any(|pair| pair == ["two", "one"]), "{texts:?}");
    assert_eq!(holds(&cluster, Level::MonotonicReads), Answer::No);
    assert_eq!(holds(&cluster, Level::ReadYourWrites), Answer::No);
    assert_eq!(cluster.session().history().operations().len(), 6, "two writes and four calls");
    let stale = texts.iter().filter(|text| *text == "one").count() as u64;
    assert_eq!(cluster.service_metrics("web")?.stale_answers, stale);
    let rows = cluster.session().metrics().rows();
    assert!(rows.iter().any(|row| row.label == "Stale reads" && row.value == stale.to_string()), "{rows:?}");
    Ok(())
}

#[test]
fn traffic_across_a_failover_is_linearizable() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    cluster.set_traffic("web", 200)?;
    for (text, fault) in [("two", "crash S1"), ("three", "restart S1"), ("four", "kill S2")] {
        cluster.write("a", text)?;
        cluster.apply(fault)?;
        cluster.advance(Duration::from_millis(500))?;
    }
    let judged = cluster.session().consistency();
    assert_eq!(judged.history.operations().len() as u64, 4 + cluster.session().metrics().calls.ok);
    for level in [Level::Linearizable, Level::MonotonicReads, Level::ReadYourWrites] {
        assert_eq!(judged.report.holds(level), Answer::Yes, "{level:?}");
    }
    Ok(())
}
