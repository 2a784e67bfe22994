//! A whole system in a `Cluster`. The engine's stories test how its parts behave.

use std::time::Duration;

use replicarium::{Cluster, Error, ErrorKind, ServiceOptions};

use super::{Outcome, failure, reader, replay};

/// A database on S1 and S2, and an app on S3 and S4, in two sites. S5 is in a third.
fn two_sites(design: replicarium::cluster::Builder) -> Result<Cluster, Error> {
    let design = design.zones(["East", "West", "East", "West", "North"]);
    let mut cluster = design.tier("db", ["S1", "S2"]).tier("app", ["S3", "S4"]).file_tier("db").build()?;
    cluster.write("a", "one")?;
    cluster.add_service("web", &reader(2).tier("app"))?;
    Ok(cluster)
}

#[test]
fn a_cluster_keeps_its_tiers_and_a_link_replays_them() -> Outcome {
    let mut cluster = two_sites(Cluster::builder())?;
    cluster.promote("S2")?;
    assert_eq!(cluster.primary("a")?.as_deref(), Some("S2"));
    cluster.kill("S1")?;
    cluster.settle()?;
    assert_eq!(cluster.copies("a")?, ["S2"]);
    assert_eq!(cluster.instances("web")?, ["S3", "S4"]);
    let error = failure(cluster.set_copies("a", 2), ErrorKind::Invalid);
    assert!(error.reason().contains("1 running server of the tier db"), "{error}");
    assert_eq!(cluster.add_server_to_tier("db", Some("North"))?, "S6");
    assert_eq!(cluster.copies("a")?, ["S2", "S6"]);
    assert_eq!(replay(&cluster.link()?).trace_hash(), cluster.session().trace_hash());
    Ok(())
}

#[test]
fn only_a_witness_lets_the_other_site_take_over() -> Outcome {
    for (third, takes_over) in [("S3", false), ("S5", true)] {
        let mut cluster = two_sites(Cluster::builder().coordinator_servers(["S1", "S2", third]))?;
        cluster.zone_outage("East")?;
        assert_eq!(cluster.write("a", "two").is_ok(), takes_over, "{third}");
    }
    Ok(())
}

#[test]
fn a_call_waits_for_the_standby_balancer_and_names_the_instance_that_answers() -> Outcome {
    let mut cluster = two_sites(Cluster::builder())?;
    cluster.change_service(
        "web",
        &ServiceOptions::new().balancer(["S5", "S4"]).balancer_timeout(Duration::from_secs(2)),
    )?;
    cluster.kill("S5")?;
    let killed_at = cluster.elapsed();
    assert_eq!(cluster.call("web")?.server, "S3");
    assert!(cluster.elapsed() > killed_at + Duration::from_secs(2));
    assert_eq!(cluster.active_balancers("web")?, ["S4"]);
    assert_eq!(replay(&cluster.link()?).trace_hash(), cluster.session().trace_hash());
    cluster.kill("S4")?;
    let error = failure(cluster.call("web"), ErrorKind::Unavailable);
    assert!(error.reason().contains("the load balancer on S4 was down"), "{error}");
    Ok(())
}

#[test]
fn moving_a_node_to_a_third_site_clears_the_critical_zone() -> Outcome {
    let mut cluster = two_sites(Cluster::builder().coordinator_servers(["S1", "S2", "S3"]))?;
    failure(cluster.remove_server("S3"), ErrorKind::Invalid);
    cluster.place_coordinator(["S1", "S2", "S5"])?;
    assert_eq!(cluster.critical_zones("web")?, [""; 0]);
    assert_eq!(replay(&cluster.link()?).trace_hash(), cluster.session().trace_hash());
    Ok(())
}

#[test]
fn a_test_can_require_that_no_zone_is_critical() -> Outcome {
    for (third, critical) in [("S3", &["East"][..]), ("S5", &[])] {
        let mut cluster = two_sites(Cluster::builder().coordinator_servers(["S1", "S2", third]))?;
        assert_eq!(cluster.critical_zones("web")?, critical);
        cluster.kill("S3")?;
        cluster.kill("S4")?;
        failure(cluster.critical_zones("web"), ErrorKind::Unavailable);
    }
    Ok(())
}

#[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
fn errors_name_the_tier_that_a_server_is_needed_in() -> Outcome {
    let mut cluster = two_sites(Cluster::builder().set("protocol.acks", 1))?;
    let refusal = cluster.promote("S5").unwrap_err();
    assert!(refusal.reason().starts_with("S5 is outside the tier of every file"), "{refusal}");
    cluster.kill("S1")?;
    let error = cluster.write("a", "two").unwrap_err();
    assert!(error.reason().ends_with("Add a server to the tier db."), "{error}");
    Ok(())
}

#[test]
fn a_large_cluster_finds_the_zone_that_has_both_instances() -> Outcome {
    // There are 26 zones, so S5 and S31 share the fifth.
    let mut cluster = Cluster::new(32)?;
    cluster.write("a", "one")?;
    cluster.add_service("web", &reader(2).servers(["S5", "S31"]))?;
    assert_eq!(cluster.critical_zones("web")?, ["E"]);
    Ok(())
}
