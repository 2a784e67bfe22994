//! Finds the built-in scenarios, and lists the digests of their texts.
//!
//! `cargo package` copies them in through the symbolic link `scenarios`. A checkout on Windows has no such link, so
//! a checkout reads the folder at its top.

use std::hash::{DefaultHasher, Hasher as _};
use std::path::Path;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let here = env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    let top = if Path::new(&here).join("scenarios").is_dir() { "" } else { "/../.." };
    let folder = format!("{here}{top}/scenarios");
    println!("cargo::rustc-env=SCENARIOS={folder}");
    println!("cargo::rerun-if-changed={folder}");
    let mut earlier = Vec::new();
    for entry in fs::read_dir(format!("{folder}/revisions"))? {
        let path = entry?.path();
        if let Some(revision) = path.file_name().and_then(|name| name.to_str()?.parse::<u8>().ok()) {
            earlier.extend(digests(&path)?.into_iter().map(|digest| (digest, revision)));
        }
    }
    earlier.sort_unstable();
    let out = env::var("OUT_DIR").expect("cargo sets it");
    fs::write(format!("{out}/digests.rs"), format!("{:?}", digests(Path::new(&folder))?))?;
    fs::write(format!("{out}/earlier_digests.rs"), format!("{earlier:?}"))
}

fn digests(folder: &Path) -> io::Result<Vec<[u8; 8]>> {
    let mut digests = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if let Some(slug) = path.file_name().and_then(|name| name.to_str()?.strip_suffix(".toml")) {
            let mut hasher = DefaultHasher::new();
            hasher.write(slug.as_bytes());
            hasher.write(&fs::read(&path)?);
            digests.push(hasher.finish().to_le_bytes());
        }
    }
    digests.sort_unstable();
    Ok(digests)
}
