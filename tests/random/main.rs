//! Tests the protocols' guarantees under random faults, with many seeds and every invariant after every event.
//!
//! One seed determines a run ([`options`]). In the first phase, faults and operations happen while two reference models
//! check the results: [`model`] reads events, and [`registers`] knows only what clients see. At intervals, real clients
//! test the ledger's verdicts on a copy of the world ([`verdicts`]). In the second phase, all faults are healed and the
//! cluster must recover ([`settle`]). A failing run prints its seed, is shrunk ([`shrink`]) and is saved as a scenario
//! ([`scenario_file`]). The same goes for Raft, quorums and erasure coding, whose runs are [`scripted`]. [`claims`]
//! checks what the product says about such runs, and an outside [`observer`] what it calls fine. See
//! `README.md` for the commands. A few seeds of each family also run as Wasm.

mod ack_levels;
mod agreement;
#[path = "../support/allocator.rs"]
mod allocator;
mod backups;
#[cfg(not(target_arch = "wasm32"))]
mod causes;
mod claims;
mod copies;
mod defaults;
#[path = "../support/depth.rs"]
mod depth;
#[cfg(feature = "mutations")]
mod directed;
#[cfg(feature = "mutations")]
mod exercised;
mod failed;
#[cfg(not(target_arch = "wasm32"))]
mod golden;
mod leaderless;
mod linearizable;
mod links;
mod majority;
mod metrics;
mod model;
#[cfg(feature = "mutations")]
mod mutations;
mod narrowed;
mod observer;
mod options;
mod pace;
#[path = "../support/parallel.rs"]
mod parallel;
mod promised;
mod raft;
mod registers;
mod retries;
mod run;
mod scenario_file;
mod scripted;
mod search;
mod seeds;
#[cfg(not(target_arch = "wasm32"))]
mod services;
mod settle;
mod shrink;
mod sites;
mod timers;
mod trial;
mod verdicts;

use wasm_bindgen_test::wasm_bindgen_test;

use depth::count;
use options::Family;
use seeds::{deep, for_each_seed, run};

#[wasm_bindgen_test(unsupported = test)]
fn calm() {
    for_each_seed(Family::Calm, count(50, 500));
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn crashes() {
    for_each_seed(Family::Crashes, count(150, 2_000));
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn disks() {
    for_each_seed(Family::Disks, count(150, 2_000));
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn anything() {
    for_each_seed(Family::Anything, count(150, 2_000));
}

#[wasm_bindgen_test(unsupported = test)]
fn leases() {
    for_each_seed(Family::Leases, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn voters() {
    for_each_seed(Family::Voters, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
fn keys() {
    for_each_seed(Family::Keys, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
fn members() {
    for_each_seed(Family::Members, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
fn chains_calm() {
    for_each_seed(Family::ChainsCalm, count(20, 100));
}

#[wasm_bindgen_test(unsupported = test)]
fn chains_crashes() {
    for_each_seed(Family::ChainsCrashes, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
fn chains_disks() {
    for_each_seed(Family::ChainsDisks, count(40, 200));
}

#[wasm_bindgen_test(unsupported = test)]
fn chains_anything() {
    for_each_seed(Family::ChainsAnything, count(40, 200));
}

#[test]
#[ignore = "slow"]
fn seeds_that_once_failed() {
    crate::parallel::for_each(failed::FAILED, |(family, seed, _)| {
        run(family, seed);
    });
}

#[test]
#[ignore = "long: `cargo xtask test --deep` runs it"]
fn new_seeds_until_the_time_is_up() {
    deep();
}
