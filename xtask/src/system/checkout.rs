//! Lists the project's own files. It doesn't ask Git, because a downloaded ZIP is no repository.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::system::files;

/// The files that are neither generated nor symbolic links, sorted, as paths from `root` with forward slashes.
pub fn files(root: &Path) -> Result<Vec<String>> {
    let gitignore = files::read_text(&root.join(".gitignore"))?;
    let generated: Vec<&str> = gitignore.lines().filter_map(|line| line.trim_end().strip_prefix('/')).collect();
    let mut files = Vec::new();
    let mut folders = vec![String::new()];
    while let Some(prefix) = folders.pop() {
        let folder = root.join(&prefix);
        let unreadable = || format!("{} can't be read", folder.display());
        for entry in fs::read_dir(&folder).with_context(unreadable)? {
            let entry = entry.with_context(unreadable)?;
            let name = entry.file_name();
            let path = format!("{prefix}{}", name.to_string_lossy());
            if name == ".git" || name == "node_modules" || generated.contains(&path.as_str()) {
                continue;
            }
            let kind = entry.file_type().with_context(unreadable)?;
            if kind.is_file() {
                files.push(path);
            } else if kind.is_dir() && !is_build_folder(&entry.path()) {
                folders.push(path + "/");
            }
        }
    }
    files.sort_unstable();
    Ok(files)
}

/// Cargo marks its build folders, whatever their names are.
fn is_build_folder(folder: &Path) -> bool {
    folder.join("CACHEDIR.TAG").exists()
}
