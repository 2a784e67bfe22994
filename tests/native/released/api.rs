//! The public Rust interface of all releases. Each line of the fixture uses one path, field, variant or signature, or
//! builds one struct, so a break is a compiler error on that line.

use replicarium::ServiceVerdict;
use replicarium::check::Invariant;
use replicarium::replication::{Acks, Policy};
use replicarium::report::{MetricsReport, TroubleWord};
use replicarium::session::{Counted, Scenario, Session, Trouble};
use replicarium::sim::ServerId;

#[allow(unused, irrefutable_let_patterns, clippy::all, clippy::pedantic, reason = "it is only compiled")]
mod uses {
    use replicarium::*;
    include!("../../fixtures/released/api.rs");
}

// The fixture was recorded without the features that these need.
#[cfg(feature = "app")]
const _: fn() = replicarium::app::mount;
#[cfg(feature = "solution")]
const _: Option<(replicarium::replication::student::Student, replicarium::replication::solution::Solution)> = None;

// The type of a service's row has no public path, so the fixture can't name its fields.
const _: fn(&Session) = |session| {
    for row in session.service_rows() {
        let _: (&str, ServiceVerdict, &str) = (&row.name, row.verdict, &row.reason);
        for point in &row.single_points {
            let _: (ServerId, ServiceVerdict, &str) = (point.server, point.trouble.verdict, &point.trouble.cause);
        }
    }
};

fn run(slug: &str) -> Session {
    let scenario = Scenario::by_slug(slug).expect("it is built in");
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

#[test]
fn earlier_names_of_variants_mean_the_renamed_ones() {
    assert_eq!(Invariant::DamageIsNotServed, Invariant::CorruptIsNotServed);
    assert_eq!(Counted::DamagedReads, Counted::CorruptReads);
    assert_eq!(TroubleWord::from(&Trouble::Corrupt), TroubleWord::Damaged);
    assert!(matches!(Trouble::Corrupt, Trouble::Damaged));
}

#[test]
fn earlier_names_of_fields_have_the_values_of_the_renamed_ones() {
    let rot = run("rot-unseen");
    let metrics = rot.metrics();
    assert!(metrics.corrupt_reads > 0);
    assert_eq!(metrics.damaged_reads, metrics.corrupt_reads);
    assert_eq!(MetricsReport::new(&rot).damaged_reads, metrics.corrupt_reads);

    let failover = run("paused-primary").metrics().failovers[0];
    assert_eq!(failover.reigns, failover.leads);
}

#[test]
fn the_policys_released_methods_still_describe_primary_replica() {
    let mut policy = Policy::default();
    assert_eq!((policy.acks_needed(4), policy.promises_needed(5), policy.silent_servers_leave()), (4, 1, true));
    assert_eq!(policy.disk_losses_survived(2), Some(2));
    policy.primary_replica.acks = Acks::Count(2);
    policy.primary_replica.fencing = false;
    assert_eq!((policy.acks_needed(4), policy.promises_needed(5), policy.silent_servers_leave()), (2, 3, false));
    assert_eq!(policy.disk_losses_survived(2), None);
}
