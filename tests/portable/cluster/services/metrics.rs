//! The metrics of services.

use replicarium::{ErrorKind, ServiceOptions};

use super::{Outcome, failure, reader, seconds, shared, with_service};

#[test]
fn each_service_counts_its_own_calls() -> Outcome {
    let mut cluster = with_service(&reader(1).servers(["S2"]))?;
    cluster.add_service("api", &ServiceOptions::new().servers(["S3"]))?;
    cluster.add_service("idle", &ServiceOptions::new())?;
    cluster.call("web")?;
    cluster.call("api")?;
    cluster.crash("S3")?;
    cluster.call("web")?;
    failure(cluster.call("api"), ErrorKind::Unavailable);
    let services = cluster.session().service_metrics();
    let counts: Vec<_> = services.iter().map(|one| (one.name.as_str(), one.calls.ok, one.calls.refused)).collect();
    assert_eq!(counts, [("web", 2, 0), ("api", 1, 1), ("idle", 0, 0)]);
    let api = cluster.service_metrics("api")?.calls;
    assert_eq!(api.availability_hundredths, Some(5_000));
    assert!(api.retries > 0 && services[0].calls.retries == 0, "{services:?}");
    cluster.remove_service("api")?;
    failure(cluster.service_metrics("api"), ErrorKind::Invalid);
    let all = cluster.session().metrics().calls;
    assert_eq!((all.started, all.retries), (4, api.retries));
    Ok(())
}

#[test]
fn calls_and_reads_that_are_sent_again_count_as_retries() -> Outcome {
    let mut cluster = with_service(&reader(2))?;
    cluster.call("web")?;
    cluster.read("a")?;
    let before = cluster.session().metrics();
    assert_eq!((before.calls.retries, before.reads.retries), (0, 0));
    cluster.kill("S1")?;
    let read = cluster.start_read("a")?;
    cluster.call("web")?;
    cluster.wait(&read)?;
    let after = cluster.session().metrics();
    assert!(after.calls.retries > 0 && after.reads.retries > 0, "{after:?}");
    assert_eq!(cluster.service_metrics("web")?.calls, after.calls);
    Ok(())
}

#[test]
fn only_a_standby_that_takes_over_counts_as_a_failover() -> Outcome {
    for (options, failovers) in [(reader(2), 1), (shared(2), 0)] {
        for victim in ["S2", "S3"] {
            let mut cluster = with_service(&options.clone().servers(["S2", "S3"]))?;
            let expected = if cluster.primary("web")?.is_some_and(|active| active != victim) { 0 } else { failovers };
            cluster.crash(victim)?;
            cluster.advance(seconds(1))?;
            assert_eq!(cluster.session().metrics().failover_count, expected, "{options:?} {victim}");
        }
    }
    Ok(())
}
