//! Parses the built-in scenarios for a split program, so that it can play them without the reader.

#[cfg(feature = "split")]
fn main() -> std::io::Result<()> {
    use replicarium_scenario::ParsedScenarios;

    let out = std::env::var("OUT_DIR").expect("cargo sets it");
    println!("cargo::rerun-if-changed=build.rs");
    std::fs::write(format!("{out}/stories.bin"), ParsedScenarios::encode_stories())?;
    std::fs::write(format!("{out}/guides.bin"), ParsedScenarios::encode_guides())
}

#[cfg(not(feature = "split"))]
fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
