//! Step: the tools that check JavaScript.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

use crate::project;
use crate::setup::download::sha256;
use crate::setup::step::{Installer, Step};
use crate::setup::{Library, staging};
use crate::system::process::{command, quietly};

/// Exact versions, so that a new release can't fail an unchanged checkout.
const PACKAGES: [&str; 5] =
    ["eslint@10.17.0", "@eslint/js@10.0.1", "globals@17.16.0", "typescript@7.1.2", "@types/node@26.6.13"];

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
    project::cache().join(format!("javascript-tools-{}", &sha256(packages().join(" ").as_bytes())[..8]))
}

fn install_into(scratch: &Path) -> Result<PathBuf> {
    let mut npm = command("npm");
    npm.current_dir(scratch).args(["install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix", "."]);
    quietly(npm.args(packages()), None)?;
    Ok(scratch.to_owned())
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
        vec![Installer::new("npm", || staging::install(&folder(), install_into, |_| Ok(())))]
    }

    fn manual_instructions(&self) -> String {
        format!("run `npm install --prefix \"{}\" {}`", folder().display(), packages().join(" "))
    }
}
