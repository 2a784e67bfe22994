//! Holds every kind of file and service to the [`rules`] of the manual, and tries the ledger's promises in [`trials`].
//!
//! The stories come from an [`enumeration`] and from seeded [`walks`]. Each one that fails is printed as a line. Put that
//! into `REPLICARIUM_STORY` to [`replay`] it with its events.
#![cfg(not(target_arch = "wasm32"))]

mod action;
mod capacity;
mod copies;
mod enumeration;
mod exemptions;
mod model;
mod replay;
mod rules;
mod sites;
mod start;
mod state;
mod story;
mod trials;
mod walks;
mod website;

use std::collections::BTreeMap;

use exemptions::Exemption;
use rules::Violation;
use start::Family;
use story::Story;

/// How many stories have broken each rule.
#[derive(Default)]
struct Failures(BTreeMap<Violation, usize>);

impl Failures {
    fn report(&mut self, violation: Violation, story: &Story) {
        println!("{violation:?} after {story}");
        *self.0.entry(violation).or_default() += 1;
    }

    fn assert_none(&self) {
        assert!(self.0.is_empty(), "{:?}", self.0);
    }
}

fn setting(variable: &str, usual: u64, deep: u64) -> u64 {
    let asked = std::env::var(variable).map(|number| number.parse().expect("the variable is a number"));
    asked.unwrap_or(if std::env::var_os("REPLICARIUM_DEEP").is_some() { deep } else { usual })
}

fn check_each_family(check: fn(Family) -> Failures) {
    let mut failed = Vec::new();
    for family in Family::chosen() {
        let failures = check(family).0;
        println!("{family}: exemptions {:?}", Exemption::take_uses());
        if !failures.is_empty() {
            failed.push(format!("{family}: {failures:?}"));
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}
