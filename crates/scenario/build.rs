//! Finds the built-in scenarios.
//!
//! `cargo package` copies them in through the symbolic link `scenarios`. A checkout on Windows has no such link, so
//! a checkout reads the folder at its top.

use std::env;
use std::path::Path;

fn main() {
    let here = env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    let top = if Path::new(&here).join("scenarios").is_dir() { "" } else { "/../.." };
    println!("cargo::rustc-env=SCENARIOS={here}{top}/scenarios");
    println!("cargo::rerun-if-changed=build.rs");
}
