//! Finds the built-in exercises and the glossary.
//!
//! `cargo package` copies them in through the symbolic links `exercises` and `glossary.md`. A checkout on Windows has
//! no such links, so it reads the originals.

use std::env;
use std::path::Path;

fn main() {
    let here = env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    let (exercises, glossary) = if Path::new(&here).join("exercises").is_dir() {
        ("exercises", "glossary.md")
    } else {
        ("../../exercises", "../../docs/reference/glossary.md")
    };
    println!("cargo::rustc-env=EXERCISES={here}/{exercises}");
    println!("cargo::rustc-env=GLOSSARY={here}/{glossary}");
    println!("cargo::rerun-if-changed=build.rs");
}
