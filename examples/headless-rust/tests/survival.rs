//! `unsupported = test` makes each of these an ordinary test outside Wasm.

use std::time::Duration;

use replicarium::{Cluster, Error, ErrorKind, ServiceOptions};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test(unsupported = test)]
fn a_file_survives_its_primary() -> Result<(), replicarium::Error> {
    let mut cluster = replicarium::Cluster::new(3)?;
    cluster.write("notes.txt", "Meet at 5")?;
    cluster.add_server()?;
    cluster.kill("S1")?;
    assert_eq!(cluster.read("notes.txt")?, "Meet at 5");
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn asynchronous_replication_can_lose_a_write() -> Result<(), Error> {
    let mut cluster = Cluster::builder().servers(2).set("protocol.acks", "none").build()?;
    cluster.write("order.txt", "Placed")?;
    cluster.settle()?;
    cluster.cut("S1", "S2")?;
    cluster.write("order.txt", "Paid")?;
    cluster.kill("S1")?;
    assert_eq!(cluster.read("order.txt").unwrap_err().kind(), ErrorKind::Lost);
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn a_standby_takes_over_the_website() -> Result<(), Error> {
    let mut cluster = Cluster::new(3)?;
    cluster.write("notes.txt", "Meet at 7")?;
    cluster.add_service("web", &ServiceOptions::new().instances(2).reads("notes.txt"))?;
    let first = cluster.call("web")?;
    cluster.kill(&first.server)?;
    let second = cluster.call("web")?;
    assert_ne!(second.server, first.server);
    assert_eq!(second.text, "Meet at 7");
    Ok(())
}

/// A property test. Each seed chooses the protocol, the bytes, the server to kill and the moment.
#[wasm_bindgen_test(unsupported = test)]
fn a_write_survives_any_one_kill() -> Result<(), Error> {
    for seed in 0..100 {
        let mut random = fastrand::Rng::with_seed(seed);
        // `usize` would give other numbers in Wasm, where it has 32 bits.
        let protocol = ["primary-replica", "chain", "raft", "quorum"][usize::from(random.u8(..4))];
        let bytes: Vec<u8> = (0..random.u8(..)).map(|_| random.u8(..)).collect();

        let mut cluster = Cluster::builder().protocol(protocol).seed(seed).build()?;
        cluster.write("data.bin", "old")?;
        let write = cluster.start_write("data.bin", &bytes)?;
        cluster.advance(Duration::from_millis(random.u64(..100)))?;
        cluster.kill(&format!("S{}", random.u8(1..=3)))?;
        cluster.wait(&write)?;
        cluster.expect_read("data.bin", &bytes)?;
    }
    Ok(())
}
