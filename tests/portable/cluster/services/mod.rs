//! Services in a `Cluster`: their instances, their file, and their errors.

mod analyses;
mod answers;
mod expectations;
mod load;
mod metrics;
mod site_analyses;
mod sites;
mod takeover;
mod verdicts;

use std::time::Duration;

use replicarium::{Cluster, Error, ErrorKind, ServiceOptions, ServiceVerdict};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Outcome, PROTOCOLS, design, failure, replay, with_file};

fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

fn reader(instances: u8) -> ServiceOptions {
    ServiceOptions::new().instances(instances).reads("a")
}

fn shared(instances: u8) -> ServiceOptions {
    ServiceOptions::new().instances(instances).mode("active-active")
}

/// Three servers, the file `a`, and the service `web`.
fn with_service(options: &ServiceOptions) -> Result<Cluster, Error> {
    let mut cluster = with_file(&Cluster::builder())?;
    cluster.add_service("web", options)?;
    Ok(cluster)
}

fn failed_calls(session: &Session) -> u64 {
    let calls = session.metrics().calls;
    calls.refused + calls.unknown
}

#[wasm_bindgen_test(unsupported = test)]
fn a_service_survives_its_active_instance_under_every_protocol() -> Outcome {
    for protocol in PROTOCOLS {
        let mut cluster = with_file(&design(protocol))?;
        cluster.add_service("web", &reader(2))?;
        let first = cluster.call("web")?;
        assert_eq!(cluster.primary("web")?, Some(first.server.clone()), "{protocol}");
        cluster.kill(&first.server)?;
        let second = cluster.call("web")?;
        assert_ne!(second.server, first.server, "{protocol}");
        assert_eq!((first.text.as_str(), second.text.as_str()), ("one", "one"), "{protocol}");
        assert_eq!(replay(&cluster.link()?).trace_hash(), cluster.session().trace_hash(), "{protocol}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_killed_instance_is_replaced_well_after_the_failover() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    let killed = cluster.call("web")?.server;
    cluster.kill(&killed)?;
    cluster.call("web")?;
    cluster.advance(Duration::from_millis(300))?;
    assert_eq!(cluster.instances("web")?.len(), 1);
    cluster.settle()?;
    assert_eq!(cluster.instances("web")?.len(), 2);
    Ok(())
}

#[test]
fn a_planned_removal_fails_no_call() -> Outcome {
    for options in [reader(1), reader(2), shared(2).reads("a").capacity(100)] {
        let mut cluster = with_service(&options)?;
        let count = cluster.instances("web")?.len();
        cluster.set_traffic("web", 90)?;
        cluster.advance(seconds(1))?;
        let leaving = cluster.call("web")?.server;
        cluster.remove_server(&leaving)?;
        cluster.advance(seconds(6))?;
        assert_eq!(failed_calls(cluster.session()), 0, "{}", cluster.link()?);
        assert_eq!(cluster.instances("web")?.len(), count);
    }
    Ok(())
}

#[test]
fn every_active_instance_gets_its_share_after_each_change() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    let answering = |cluster: &mut Cluster| -> Result<Vec<String>, Error> {
        cluster.advance(Duration::from_millis(100))?;
        let mut servers = (0..6).map(|_| Ok(cluster.call("web")?.server)).collect::<Result<Vec<_>, Error>>()?;
        servers.sort();
        servers.dedup();
        Ok(servers)
    };
    assert_eq!(answering(&mut cluster)?.len(), 1);
    cluster.change_service("web", &ServiceOptions::new().mode("active-active"))?;
    assert_eq!(answering(&mut cluster)?, cluster.instances("web")?);
    cluster.set_instances("web", 3)?;
    assert_eq!(answering(&mut cluster)?, ["S1", "S2", "S3"]);
    cluster.set_instances_on("web", 2, "S2")?;
    assert_eq!(answering(&mut cluster)?, ["S1", "S3"]);
    cluster.change_service("web", &ServiceOptions::new().mode("active-standby"))?;
    assert_eq!(answering(&mut cluster)?.len(), 1);
    cluster.remove_service("web")?;
    failure(cluster.call("web"), ErrorKind::Invalid);
    cluster.add_service("web", &ServiceOptions::new().servers(["S2"]))?;
    assert_eq!(answering(&mut cluster)?, ["S2"]);
    Ok(())
}

#[test]
fn a_lost_file_fails_the_calls_and_causes_no_failover() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    cluster.set_copies("a", 1)?;
    let holder = cluster.copies("a")?.remove(0);
    let others = cluster.servers().into_iter().filter(|server| *server != holder);
    cluster.add_service("web", &reader(2).servers(others))?;
    let active = cluster.primary("web")?;
    assert_eq!(cluster.service_verdict("web")?, ServiceVerdict::AtRisk);
    cluster.kill(&holder)?;
    let error = failure(cluster.call("web"), ErrorKind::Lost);
    assert!(error.reason().contains("its file a is lost"), "{error}");
    assert_eq!((cluster.service_verdict("web")?, cluster.primary("web")?), (ServiceVerdict::Down, active));
    cluster.write("a", "two")?;
    assert_eq!(cluster.call("web")?.text, "two");
    Ok(())
}

#[test]
fn an_instance_reads_over_its_own_links() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().set("protocol.acks", 1))?;
    assert_eq!(cluster.primary("a")?.as_deref(), Some("S1"));
    cluster.add_service("web", &reader(1).servers(["S3"]))?;
    cluster.cut("S1", "S3")?;
    cluster.write("a", "two")?;
    let error = failure(cluster.call("web"), ErrorKind::Unavailable);
    assert!(error.reason().contains("S3 can't read a"), "{error}");
    cluster.change_service("web", &ServiceOptions::new().read_from("nearest"))?;
    let stale = cluster.call("web")?;
    assert_eq!((stale.text.as_str(), stale.is_stale), ("one", true));
    assert_eq!(cluster.session().violations(), []);
    Ok(())
}

#[test]
fn a_refused_command_names_its_cure_and_changes_nothing() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    let before = cluster.session().trace_hash();
    for (result, cure) in [
        (cluster.add_service("web", &reader(1)), "choose another name"),
        (cluster.add_service("a", &reader(1)), "choose another name"),
        (cluster.add_service("shop", &reader(4)), "add a server"),
        (cluster.add_service("shop", &reader(1).reads("b")), "write it first"),
        (cluster.add_service("shop", &reader(1).servers(["S1", "S2"])), "no more servers than"),
        (cluster.add_service("shop", &reader(1).mode("both")), "active-active"),
        (cluster.change_service("web", &ServiceOptions::new().capacity(5).reads("b")), "write it first"),
        (cluster.change_service("web", &reader(3)), "set its instances"),
        (cluster.set_instances("web", 0), "remove the service"),
        (cluster.set_instances("shop", 1), "add it first"),
        (cluster.set_traffic("web", 10_001), "0 to 10000"),
    ] {
        let error = failure(result, ErrorKind::Invalid);
        assert!(error.reason().contains(cure), "{error}");
    }
    assert_eq!(cluster.session().trace_hash(), before);
    Ok(())
}

#[test]
fn the_errors_of_a_service_with_listed_servers_name_it_and_the_next_step() -> Outcome {
    let design = Cluster::builder().set("services", "[{ name = 'web', servers = ['S1', 'S2'] }]");
    let mut cluster = design.build()?;
    assert_eq!(cluster.call("web")?.server, "S1");
    cluster.kill("S1")?;
    assert_eq!(cluster.call("web")?.server, "S2");
    let error = failure(cluster.remove_server("S2"), ErrorKind::TimedOut);
    assert!(error.reason().contains("S2 runs the last instance of web"), "{error}");
    let mut cluster = design.build()?;
    cluster.kill("S1")?;
    cluster.kill("S2")?;
    let error = failure(cluster.call("web"), ErrorKind::Unavailable);
    assert!(error.reason().contains("Calls to web wait") && error.reason().contains("Restart S1 or S2"), "{error}");
    Ok(())
}

#[test]
fn reads_from_replicas_can_run_side_by_side() -> Outcome {
    let mut cluster = with_file(&Cluster::builder())?;
    for read in [cluster.start_read_from("S2", "a")?, cluster.start_read_from("S3", "a")?] {
        assert_eq!(cluster.wait(&read)?, "one");
    }
    let error = failure(cluster.apply("read = { file = 'a', via = 'S2' }"), ErrorKind::Unavailable);
    assert!(error.reason().contains("use from instead of via"), "{error}");
    Ok(())
}
