//! The groups of idle files go quiet, and still react to every fault.

use std::time::Duration;

use replicarium::{Cluster, Error};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Outcome, WITH_LEADER, design};

const FILES: usize = 24;

fn with_files(protocol: &str, files: usize) -> Result<Cluster, Error> {
    let mut cluster = design(protocol).build()?;
    for file in 0..files {
        cluster.write(&file.to_string(), "one")?;
    }
    cluster.advance(Duration::from_secs(1))?;
    Ok(cluster)
}

fn events_in_a_second(cluster: &mut Cluster) -> Result<usize, Error> {
    let before = cluster.session().events().len();
    cluster.advance(Duration::from_secs(1))?;
    Ok(cluster.session().events().len() - before)
}

#[wasm_bindgen_test(unsupported = test)]
fn many_idle_files_cost_fewer_events_than_one_that_is_awake() -> Outcome {
    for protocol in WITH_LEADER {
        let awake = events_in_a_second(&mut with_files(protocol, 1)?)?;
        let mut cluster = with_files(protocol, FILES)?;
        assert!(events_in_a_second(&mut cluster)? < awake, "{protocol}");
        cluster.slow_disk("S2", 2)?;
        cluster.advance(Duration::from_secs(1))?;
        assert_eq!(cluster.session().metrics().failover_count, 0, "{protocol}: waking alarms nobody");
        cluster.crash("S1")?;
        cluster.advance(Duration::from_secs(3))?;
        assert!(events_in_a_second(&mut cluster)? < awake, "{protocol}, after a failover");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn quiet_groups_fail_over_and_repair_without_any_request() -> Outcome {
    let stories = [
        ["kill = 'S1'", "add_server = 'A'"],
        ["crash = 'S1'", "restart = 'S1'"],
        ["pause = 'S1'", "resume = 'S1'"],
        ["partition = ['S1']", "heal all"],
        ["remove_server = 'S1'", "add_server = 'A'"],
    ];
    for protocol in WITH_LEADER {
        for [fault, repair] in stories {
            println!("{protocol}, {fault}");
            let mut cluster = with_files(protocol, FILES)?;
            cluster.apply(fault)?;
            cluster.advance(Duration::from_secs(2))?;
            for file in 0..FILES {
                assert!(cluster.primary(&file.to_string())?.is_some_and(|primary| primary != "S1"));
            }
            cluster.write("0", "two")?;
            cluster.advance(Duration::from_secs(1))?;
            cluster.apply(repair)?;
            cluster.settle()?;
            assert_eq!(cluster.copies("0")?.len(), 3);
            cluster.expect_read("0", "two")?;
            cluster.expect_read("1", "one")?;
            assert_eq!(cluster.session().violations(), []);
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_file_wakes_no_other() -> Outcome {
    for protocol in WITH_LEADER {
        let events = |files| with_files(protocol, files).map(|cluster| cluster.session().events().len());
        assert!(events(120)? < 3 * events(40)?, "{protocol}");
    }
    Ok(())
}

/// The events of a change to one file among so many idle ones.
fn events_of(change: fn(&mut Cluster) -> Result<(), Error>, protocol: &str, files: usize) -> Result<usize, Error> {
    let mut cluster = design(protocol).set("backups", "[{ name = 'vault' }]").build()?;
    (0..files).try_for_each(|file| cluster.write(&file.to_string(), "one"))?;
    cluster.advance(Duration::from_secs(1))?;
    let before = cluster.session().events().len();
    change(&mut cluster)?;
    cluster.advance(Duration::from_secs(1))?;
    Ok(cluster.session().events().len() - before)
}

#[wasm_bindgen_test(unsupported = test)]
fn a_backup_and_the_restore_of_one_file_wake_no_other() -> Outcome {
    let restore = |cluster: &mut Cluster| {
        cluster.back_up()?;
        cluster.delete("0")?;
        cluster.restore("0")?;
        cluster.expect_read("0", "one")
    };
    for protocol in WITH_LEADER {
        assert!(events_of(restore, protocol, 3 * FILES)? < events_of(restore, protocol, FILES)? * 5 / 4, "{protocol}");
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_dropped_copy_costs_each_other_file_only_its_resent_membership() -> Outcome {
    let events = |files| events_of(|cluster| cluster.set_copies("0", 2), "primary-replica", files);
    // A message is sent, and it arrives.
    assert!(events(2 * FILES)? <= events(FILES)? + 2 * FILES);
    Ok(())
}
