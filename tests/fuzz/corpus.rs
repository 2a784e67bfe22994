//! Replays a tenth of each target's archive, `__fuzz__/TARGET/corpus.zip`, or all of it with `--deep`. Bolero
//! replays the plain files in `crashes/` itself.

use std::io::{Cursor, Read as _};
use std::path::{Path, PathBuf};
use std::{fs, panic};

use zip::ZipArchive;

use super::{depth, packed, texts, transitions};

/// Makes a test for each target, and the list of their names.
macro_rules! replay {
    ($($(#[$attribute:meta])? $module:ident::$target:ident),* $(,)?) => {
        const TARGETS: &[&str] = &[$(stringify!($target)),*];
        $(
            #[test]
            $(#[$attribute])?
            fn $target() {
                replay(stringify!($target), $module::$target);
            }
        )*
    };
}

replay! {
    packed::branches,
    packed::link,
    texts::command,
    texts::scenario,
    texts::setting,
    texts::submission,
    #[ignore = "slow"]
    transitions::transitions,
}

#[test]
fn every_archive_is_replayed() {
    for entry in fs::read_dir(folder()).expect("the targets have a folder") {
        let path = entry.expect("the folder can be read").path();
        let is_listed = TARGETS.iter().any(|target| path.ends_with(target));
        assert!(is_listed || !path.is_dir(), "add the target of {} to `replay!` in {}", path.display(), file!());
    }
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fuzz/__fuzz__")
}

fn replay(name: &str, target: fn(&[u8])) {
    let path = folder().join(name).join("corpus.zip");
    let place = path.display();
    let cure = "restore it with `git restore`, or create it with `cargo xtask fuzz`";
    let bytes = fs::read(&path).unwrap_or_else(|error| panic!("{place} can't be read ({error}): {cure}"));
    let mut archive =
        ZipArchive::new(Cursor::new(bytes)).unwrap_or_else(|error| panic!("{place} is damaged ({error}): {cure}"));
    assert!(!archive.is_empty(), "{place} is empty: {cure}");
    for index in depth::sample(0..archive.len(), archive.len() / 10 + 2) {
        let mut entry = archive.by_index(index).unwrap_or_else(|error| panic!("{place} is damaged ({error}): {cure}"));
        let mut input = Vec::new();
        entry.read_to_end(&mut input).unwrap_or_else(|error| panic!("{place} is damaged ({error}): {cure}"));
        let passed = panic::catch_unwind(|| target(&input)).is_ok();
        assert!(passed, "the input {} in {place} fails", String::from_utf8_lossy(entry.name_raw()));
    }
}
