//! The golden traces of random runs. They are part of the engine's version, because the built-in scenarios alone miss
//! most changes to the handling of rare faults.

use crate::observer::Observer;
use crate::options::Family;
use crate::scripted;
use crate::trial::{Draw, Trial as _};

const SEEDS: u64 = 12;
const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/random/golden.txt");

fn line(family: impl Draw) -> String {
    let mut hasher = blake3::Hasher::new();
    for seed in 0..SEEDS {
        let session = family.draw(seed).generate().session.expect("the run begins");
        hasher.update(session.trace_hash().as_bytes());
    }
    format!("{} {}\n", family.draw(0).name(), hasher.finalize().to_hex())
}

#[test]
#[ignore = "slow"]
fn random_runs_have_their_golden_traces() {
    let found =
        [Family::ALL.map(line).concat(), scripted::ALL.map(line).concat(), Observer::ALL.map(line).concat()].concat();
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        std::fs::write(PATH, &found).expect("the file can be written");
    }
    let recorded = std::fs::read_to_string(PATH).expect("the file exists");
    let changed: Vec<&str> = found.lines().filter(|line| !recorded.contains(line)).collect();
    assert!(changed.is_empty(), "if these runs should change, record them with REPLICARIUM_BLESS=1: {changed:#?}");
}
