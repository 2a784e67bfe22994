//! The manual's examples, generated pages and links. `REPLICARIUM_BLESS=1` rewrites what has changed.

mod examples;
mod links;
mod settings;

use std::path::{Path, PathBuf};
use std::{env, fs};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_default().replace("\r\n", "\n")
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).expect("a folder").flatten().map(|entry| entry.path()).collect()
}

/// Every page of the manual, and those that lead to it.
fn pages() -> Vec<PathBuf> {
    let docs = root().join("docs");
    let mut folders = entries(&docs);
    folders.retain(|path| path.is_dir());
    folders.extend([docs, root().to_owned()]);
    let paths = folders.iter().flat_map(|folder| entries(folder));
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

/// Compares a page with what it should be, and names the first difference. Blessing rewrites the page instead.
fn compare(path: &Path, expected: &str) -> Result<(), String> {
    let written = read(path);
    if written == expected {
        return Ok(());
    }
    if env::var_os("REPLICARIUM_BLESS").is_some() {
        return fs::write(path, expected).map_err(|error| error.to_string());
    }
    let same = written.lines().zip(expected.lines()).take_while(|(old, new)| old == new).count();
    let [old, new] = [&written, expected].map(|text| text.lines().nth(same).unwrap_or_default());
    let place = format!("{}:{}", path.display(), same + 1);
    Err(format!("{place} is out of date; run this test with REPLICARIUM_BLESS=1\n- {old}\n+ {new}"))
}
