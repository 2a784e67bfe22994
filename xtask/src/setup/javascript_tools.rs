//! Step: the tools that check JavaScript.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};

use crate::project;
use crate::setup::Library;
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, quietly};

/// Exact versions, so that a new release can't fail an unchanged checkout. All of them run on Node 18.
const PACKAGES: [&str; 5] =
    ["eslint@9.39.5", "@eslint/js@9.39.5", "globals@17.15.1", "typescript@5.9.3", "@types/node@18.19.130"];

/// The tools, and the workshop's libraries for their types.
fn packages() -> Vec<String> {
    let libraries = Library::all().into_iter().map(|library| format!("{}@{}", library.name, library.version));
    PACKAGES.map(str::to_owned).into_iter().chain(libraries).collect()
}

/// The linter and the type checker.
pub struct JavaScriptTools;

/// The folder with the installed packages.
pub fn modules() -> PathBuf {
    folder().join("node_modules")
}

/// Each set of versions has its own folder. It is not the folder of the tests' packages, which may be installed at the
/// same time.
fn folder() -> PathBuf {
    let digest = Sha256::digest(packages().join(" "));
    let id = digest.iter().take(4).fold(0, |id: u32, byte| id << 8 | u32::from(*byte));
    project::cache().join(format!("javascript-tools-{id:08x}"))
}

/// Installs into a temporary folder and renames it, so that nobody sees a partial installation.
fn install() -> Result<()> {
    let cache = project::cache();
    fs::create_dir_all(&cache).with_context(|| format!("{} can't be created", cache.display()))?;
    let staging = tempfile::tempdir_in(&cache).with_context(|| format!("{} can't be written", cache.display()))?;
    let mut npm = command("npm");
    npm.current_dir(&staging).args(["install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix", "."]);
    quietly(npm.args(packages()), None)?;
    match fs::rename(&staging, folder()) {
        // Another check has finished the same installation first.
        Err(_) if modules().is_dir() => Ok(()),
        renamed => renamed.with_context(|| format!("{} can't be created", folder().display())),
    }
}

impl Step for JavaScriptTools {
    fn name(&self) -> String {
        "ESLint and tsc".into()
    }

    fn usual_duration(&self) -> &'static str {
        "15 s"
    }

    fn detect(&self) -> Result<String> {
        ensure!(modules().is_dir(), "they are not installed");
        Ok(folder().display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("npm", install)]
    }

    fn manual_instructions(&self) -> String {
        format!("run `npm install --prefix \"{}\" {}`", folder().display(), packages().join(" "))
    }
}
