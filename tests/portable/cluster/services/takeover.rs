//! How a standby takes over: by an operator's promotion, or while the test waits.

use replicarium::{Cluster, ErrorKind, ServiceOptions};

use super::{Outcome, PROTOCOLS, design, failure, reader, seconds, with_file};

#[test]
fn a_promotion_need_not_wait_until_the_kill_is_noticed() -> Outcome {
    let mut cluster = with_file(&Cluster::builder().preset("postgresql"))?;
    cluster.add_service("web", &reader(2))?;
    cluster.kill("pg1")?;
    cluster.promote("pg2")?;
    assert_eq!(cluster.call("web")?.server, "pg2");
    assert_eq!(cluster.session().violations(), []);
    Ok(())
}

#[test]
fn a_promoted_standby_takes_over_under_every_protocol() -> Outcome {
    for protocol in PROTOCOLS {
        for (is_killed, wait) in [(false, 0), (true, 0), (true, 1)] {
            let mut cluster = with_file(&design(protocol).set("policy.failover", "manual"))?;
            cluster.add_service("web", &ServiceOptions::new().servers(["S1", "S2", "S3"]))?;
            let leader = cluster.primary("a")?;
            let active = cluster.primary("web")?.unwrap();
            // Raft can't hand over from a killed leader.
            if is_killed && protocol == "raft" && leader == Some(active.clone()) {
                cluster.promote("S3")?;
                cluster.apply(&format!("take over web {active}"))?;
                cluster.advance(seconds(1))?;
            }
            if is_killed {
                cluster.kill(&active)?;
            }
            cluster.advance(seconds(wait))?;
            cluster.promote("S2")?;
            assert_eq!(cluster.primary("web")?.as_deref(), Some("S2"), "{protocol} {is_killed} {wait}");
            assert_eq!(cluster.call("web")?.server, "S2");
            assert_eq!(cluster.session().violations(), []);
        }
    }
    Ok(())
}

#[test]
fn a_standby_that_the_coordinator_cannot_reach_does_not_stop_its_service() -> Outcome {
    let mut cluster = with_file(&design("raft"))?;
    cluster.add_service("web", &reader(3))?;
    let taken = [cluster.primary("a")?, cluster.primary("web")?];
    let standby = cluster.servers().into_iter().find(|server| !taken.contains(&Some(server.clone()))).unwrap();
    cluster.cut(&standby, "coordinator")?;
    cluster.promote(&standby)?;
    assert_eq!(Some(cluster.call("web")?.server), taken[1]);
    Ok(())
}

#[test]
fn a_service_fails_over_if_its_promoted_standby_dies_at_once() -> Outcome {
    for command in ["promote S3", "take over web S3"] {
        let mut cluster = Cluster::new(3)?;
        cluster.add_service("web", &ServiceOptions::new().servers(["S2", "S3"]))?;
        cluster.apply(command)?;
        cluster.crash("S3")?;
        assert_eq!(cluster.call("web")?.server, "S2", "{command}");
        assert_eq!(cluster.session().violations(), []);
    }
    Ok(())
}

#[test]
fn settle_waits_for_the_failover_of_a_service_on_listed_servers() -> Outcome {
    let mut cluster = Cluster::builder().set("services", "[{ name = 'web', servers = ['S1', 'S2'] }]").build()?;
    cluster.kill("S1")?;
    cluster.settle()?;
    assert_eq!(cluster.primary("web")?.as_deref(), Some("S2"));
    cluster.kill("S2")?;
    let before = cluster.elapsed();
    cluster.settle()?;
    assert_eq!(cluster.elapsed(), before, "nothing will bring it back");
    Ok(())
}

#[test]
fn a_former_active_instance_answers_no_router_that_missed_the_takeover() -> Outcome {
    let mut cluster = Cluster::new(3)?;
    cluster.add_service("web", &ServiceOptions::new().instances(2))?;
    assert_eq!(cluster.call("web")?.server, "S1");
    cluster.cut("client 1", "coordinator")?;
    cluster.apply("take over web S2")?;
    cluster.advance(seconds(1))?;
    failure(cluster.call("web"), ErrorKind::Unavailable);
    Ok(())
}
