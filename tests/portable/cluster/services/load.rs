//! Services under traffic: four incidents from real systems, and a model of the queue.

use std::collections::{BTreeMap, VecDeque};

use replicarium::{Cluster, Error, ServiceOptions, ServiceVerdict};
use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{EventKind, OperationKind};

use super::{Outcome, failed_calls, seconds, shared, with_service};

/// Nothing is replaced, and a call is never sent again.
fn incident(servers: usize, detection: &str) -> Result<Cluster, Error> {
    Cluster::builder()
        .servers(servers)
        .set("policy.detector", format!("{{ time_out = '{detection}' }}"))
        .set("policy.repair_after", "10 min")
        .set("clients[1].time_out", "500 ms")
        .set("clients[1].attempt_time_out", "500 ms")
        .build()
}

fn start(cluster: &mut Cluster, options: ServiceOptions, traffic: u32) -> Outcome {
    cluster.add_service("web", &options.capacity(100))?;
    cluster.set_traffic("web", traffic)?;
    cluster.advance(seconds(10))
}

#[track_caller]
fn assert_near(found: u64, expected: u64) {
    assert!(found.abs_diff(expected) * 20 <= expected, "{found} is not within 5 % of {expected}");
}

fn single_points(cluster: &Cluster) -> Vec<(String, ServiceVerdict)> {
    let row = cluster.session().service_row("web").expect("there is such a service");
    row.single_points.iter().map(|point| (point.server.to_string(), point.trouble.verdict)).collect()
}

/// Two instances never share a server here, so the incident's two are one.
#[test]
fn instances_on_one_server_go_down_together() -> Outcome {
    let down = vec![("S1".to_owned(), ServiceVerdict::Down)];
    for (servers, marks, failures) in [(&["S1"][..], down, 30 * 50), (&["S1", "S2"], Vec::new(), 3 * 50 / 2)] {
        let mut cluster = incident(2, "3 s")?;
        start(&mut cluster, shared(servers.len().try_into().unwrap()).servers(servers), 50)?;
        assert_eq!(single_points(&cluster), marks);
        cluster.crash("S1")?;
        cluster.advance(seconds(30))?;
        cluster.restart("S1")?;
        cluster.advance(seconds(5))?;
        assert_near(failed_calls(cluster.session()), failures);
    }
    Ok(())
}

#[test]
fn a_stopped_server_keeps_its_share_until_it_is_noticed() -> Outcome {
    let mut cluster = incident(3, "40 s")?;
    start(&mut cluster, shared(3), 90)?;
    cluster.kill("S2")?;
    cluster.advance(seconds(45))?;
    assert_near(failed_calls(cluster.session()), 40 * 90 / 3);

    let mut cluster = incident(3, "40 s")?;
    start(&mut cluster, shared(3), 90)?;
    cluster.remove_server("S2")?;
    cluster.advance(seconds(5))?;
    assert_eq!(failed_calls(cluster.session()), 0);
    Ok(())
}

#[test]
fn the_survivor_is_overloaded_unless_there_is_spare_capacity() -> Outcome {
    for (instances, until_noticed, per_second) in [(2, 3 * 150 / 2, 50), (3, 3 * 150 / 3, 0)] {
        let mut cluster = incident(3, "3 s")?;
        start(&mut cluster, shared(instances), 150)?;
        let overloads =
            single_points(&cluster).iter().filter(|(_, verdict)| *verdict == ServiceVerdict::Overloaded).count();
        assert_eq!(overloads, if per_second > 0 { 2 } else { 0 });
        cluster.kill("S1")?;
        cluster.advance(seconds(5))?;
        let early = failed_calls(cluster.session());
        cluster.advance(seconds(10))?;
        assert_near(failed_calls(cluster.session()) - early, 10 * per_second);
        // In the two seconds after the detection, the queue of 20 fills first.
        assert_near(early, until_noticed + (2 * per_second).saturating_sub(20));
        assert_eq!(cluster.service_verdict("web")? == ServiceVerdict::Overloaded, per_second > 0);
    }
    Ok(())
}

#[test]
fn an_outage_of_the_file_fails_every_call_and_the_standby_stays_idle() -> Outcome {
    let mut cluster = incident(5, "3 s")?;
    cluster.write("a", "one")?;
    cluster.set_copies("a", 3)?;
    let holders = cluster.copies("a")?;
    let others = cluster.servers().into_iter().filter(|server| !holders.contains(server));
    start(&mut cluster, ServiceOptions::new().instances(2).servers(others).reads("a"), 50)?;
    let active = cluster.primary("web")?;
    holders.iter().try_for_each(|server| cluster.crash(server))?;
    cluster.advance(seconds(20))?;
    let row = cluster.session().service_row("web").unwrap();
    assert!(row.verdict == ServiceVerdict::Down && row.reason.contains("can't read a"), "{}", row.reason);
    holders.iter().try_for_each(|server| cluster.restart(server))?;
    cluster.advance(seconds(5))?;
    assert_near(failed_calls(cluster.session()), 20 * 50);
    assert_eq!((cluster.primary("web")?, cluster.call("web")?.text.as_str()), (active, "one"));
    Ok(())
}

#[test]
fn the_successes_are_the_smaller_of_the_traffic_and_the_active_capacity() -> Outcome {
    for (mode, instances, active) in [("active-standby", 2, 1), ("active-active", 2, 2), ("active-active", 3, 3)] {
        for (capacity, traffic) in [(100, 40), (100, 250), (100, 1_000), (5, 30)] {
            let options = ServiceOptions::new().instances(instances).mode(mode).reads("a").capacity(capacity);
            let mut cluster = with_service(&options)?;
            cluster.set_traffic("web", traffic)?;
            cluster.advance(seconds(2))?;
            let before = cluster.session().metrics().calls.ok;
            cluster.advance(seconds(5))?;
            assert_near(cluster.session().metrics().calls.ok - before, 5 * u64::from(traffic.min(active * capacity)));
        }
    }
    Ok(())
}

#[test]
fn traffic_never_displaces_the_users_own_requests() -> Outcome {
    let mut cluster = with_service(&shared(2).reads("a"))?;
    cluster.set_traffic("web", 1_000)?;
    let write = cluster.start_write("a", "two")?;
    cluster.session_mut().advance(Time::from_millis(3_000));
    cluster.wait(&write)?;
    assert_eq!(cluster.session().view().operations.len(), 2);
    assert_eq!(cluster.session().metrics().reads.started, 0);
    Ok(())
}

/// One server that takes 10 ms for each call, with room for five that wait. None for a call that it refuses.
fn model(arrivals: &[Time]) -> Vec<Option<Span>> {
    let mut departures: VecDeque<Time> = VecDeque::new();
    let stay = |arrival: &Time| {
        departures.retain(|departure| departure > arrival);
        let departure = *departures.back().unwrap_or(arrival) + Span::from_millis(10);
        (departures.len() <= 5).then(|| {
            departures.push_back(departure);
            departure.since(*arrival)
        })
    };
    arrivals.iter().map(stay).collect()
}

#[test]
fn each_call_waits_as_long_as_a_model_of_the_queue_says() -> Outcome {
    let mut cluster = Cluster::builder().set("network.outside_zones", "{ least = '1 ms', most = '1 ms' }").build()?;
    cluster.add_service("web", &ServiceOptions::new().capacity(100).queue(5))?;
    cluster.call("web")?;
    cluster.advance(seconds(1))?;
    let earlier = cluster.session().events().len();
    for rate in [61, 173, 97, 251, 103, 0] {
        cluster.set_traffic("web", rate)?;
        cluster.advance(seconds(1))?;
    }
    let mut starts: BTreeMap<OperationId, Time> = BTreeMap::new();
    let mut waits: BTreeMap<OperationId, Span> = BTreeMap::new();
    for event in cluster.session().events().skip(earlier) {
        match event.kind {
            EventKind::OperationStarted { operation, kind: OperationKind::Call, .. } => {
                starts.extend([(operation, event.at)]);
            }
            EventKind::OperationServed { operation, .. } => {
                waits.extend([(operation, event.at.since(starts[&operation]))]);
            }
            _ => {}
        }
    }
    let expected = model(&starts.values().copied().collect::<Vec<_>>());
    assert!(expected.iter().filter(|stay| stay.is_none()).count() > 100 && waits.len() > 400);
    for (call, stay) in starts.keys().zip(expected) {
        // The network adds a millisecond each way, and some microseconds for the bytes.
        let extra = waits.get(call).zip(stay).map(|(wait, stay)| wait.as_micros().abs_diff(stay.as_micros() + 2_000));
        assert!(
            waits.contains_key(call) == stay.is_some() && extra.is_none_or(|extra| extra < 100),
            "{call}: {:?}, not {stay:?}",
            waits.get(call)
        );
    }
    Ok(())
}
