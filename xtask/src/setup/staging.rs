//! Installs a folder of the cache completely or not at all.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::system::files;

/// Makes `folder`, unless it is there and passes `check`. A folder that fails `check` is removed.
///
/// `fill` works in an empty scratch folder, and returns the part of it that becomes `folder`.
pub fn install(
    folder: &Path,
    fill: impl FnOnce(&Path) -> Result<PathBuf>,
    check: impl Fn(&Path) -> Result<()>,
) -> Result<()> {
    let _lock = lock(&with_suffix(folder, ".lock"))?;
    // Another process may have installed it while this one waited for the lock.
    if folder.is_dir() && check(folder).is_ok() {
        return Ok(());
    }
    files::remove_folder(folder)?;
    let scratch = with_suffix(folder, ".part");
    files::empty(&scratch)?;
    let result = fill(&scratch).and_then(|filled| {
        rename(&filled, folder).with_context(|| format!("{} can't be created", folder.display()))?;
        check(folder)
    });
    // The next attempt removes whatever can't be removed now.
    let _ = files::remove_folder(&scratch);
    if result.is_err() {
        let _ = files::remove_folder(folder);
    }
    result
}

pub fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut path = path.as_os_str().to_owned();
    path.push(suffix);
    path.into()
}

/// The system releases the lock when the file is closed, even if the process is killed.
fn lock(path: &Path) -> Result<File> {
    let parent = path.parent().map_or(Ok(()), fs::create_dir_all);
    let file = parent.and_then(|()| File::create(path));
    let file = file.with_context(|| format!("{} can't be written", path.display()))?;
    // Some network file systems have no locks, and a single set-up needs none.
    let _ = file.lock();
    Ok(file)
}

/// Windows refuses to rename a folder while its virus scanner reads the new files.
fn rename(from: &Path, to: &Path) -> io::Result<()> {
    for _ in 0..30 {
        match fs::rename(from, to) {
            Err(error) if cfg!(windows) && error.kind() == ErrorKind::PermissionDenied => {
                thread::sleep(Duration::from_secs(1));
            }
            result => return result,
        }
    }
    fs::rename(from, to)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::*;

    fn fill(scratch: &Path) -> Result<PathBuf> {
        files::write(&scratch.join("tool"), "whole").map(|()| scratch.to_owned())
    }

    fn check(folder: &Path) -> Result<()> {
        files::read(&folder.join("tool")).map(drop)
    }

    #[test]
    fn the_remains_of_a_killed_installation_are_replaced() {
        let cache = tempfile::tempdir().unwrap();
        for name in ["tool-1.0.part/half", "tool-1.0/half"] {
            files::write(&cache.path().join(name), "").unwrap();
        }
        install(&cache.path().join("tool-1.0"), fill, check).unwrap();
        assert_eq!(files::below(cache.path()).unwrap(), ["tool-1.0.lock", "tool-1.0/tool"]);
    }

    #[test]
    fn concurrent_installations_fill_the_folder_once() {
        let cache = tempfile::tempdir().unwrap();
        let count = AtomicUsize::new(0);
        let counted = |scratch: &Path| {
            count.fetch_add(1, Ordering::Relaxed);
            fill(scratch)
        };
        thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| install(&cache.path().join("tool"), counted, check).unwrap());
            }
        });
        assert_eq!(count.into_inner(), 1);
    }
}
