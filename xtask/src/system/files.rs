//! File operations whose errors name the file.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

pub fn read(path: &Path) -> Result<Vec<u8>> {
    fs::read(path).with_context(|| format!("{} can't be read", path.display()))
}

pub fn read_text(path: &Path) -> Result<String> {
    fs::read_to_string(path).with_context(|| format!("{} can't be read", path.display()))
}

pub fn read_json(path: &Path) -> Result<serde_json::Value> {
    serde_json::from_slice(&read(path)?).with_context(|| format!("{} is not valid JSON", path.display()))
}

/// Writes a file and its folders. A server never sees half of it.
pub fn write(path: &Path, bytes: impl AsRef<[u8]>) -> Result<()> {
    let part = path.with_extension("part");
    let folder = path.parent().map_or(Ok(()), fs::create_dir_all);
    let written = folder.and_then(|()| fs::write(&part, bytes)).and_then(|()| fs::rename(&part, path));
    written.with_context(|| format!("{} can't be written", path.display()))
}

pub fn copy(from: &Path, to: &Path) -> Result<()> {
    let folder = to.parent().map_or(Ok(()), fs::create_dir_all);
    folder.and_then(|()| fs::copy(from, to)).map(drop).with_context(|| format!("{} can't be copied", from.display()))
}

pub fn copy_folder(from: &Path, to: &Path) -> Result<()> {
    below(from)?.iter().try_for_each(|name| copy(&from.join(name), &to.join(name)))
}

/// Removes a folder, if it is there.
pub fn remove_folder(folder: &Path) -> Result<()> {
    let removed = if folder.exists() { fs::remove_dir_all(folder) } else { Ok(()) };
    removed.with_context(|| format!("{} can't be removed", folder.display()))
}

/// Makes an empty folder, in place of any that is there.
pub fn empty(folder: &Path) -> Result<()> {
    remove_folder(folder)?;
    fs::create_dir_all(folder).with_context(|| format!("{} can't be created", folder.display()))
}

/// The files in a folder and below it, sorted, as relative paths with forward slashes.
pub fn below(folder: &Path) -> Result<Vec<String>> {
    let unreadable = || format!("{} can't be read", folder.display());
    let mut names = Vec::new();
    for entry in fs::read_dir(folder).with_context(unreadable)? {
        let entry = entry.with_context(unreadable)?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.path().is_dir() {
            names.extend(below(&entry.path())?.iter().map(|inner| format!("{name}/{inner}")));
        } else {
            names.push(name);
        }
    }
    names.sort_unstable();
    Ok(names)
}

pub fn has_extension(name: &str, extension: &str) -> bool {
    Path::new(name).extension().is_some_and(|found| found == extension)
}
