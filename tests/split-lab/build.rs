//! Keeps the relocations, which the splitter needs.
//!
//! `cargo rustc` could pass this option too, but it builds a single package, whose libraries get other features than
//! those of the quick site. They would all be compiled again.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|processor| processor == "wasm32") {
        println!("cargo::rustc-link-arg-bins=--emit-relocs");
    }
}
