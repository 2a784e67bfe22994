//! Node, npm, and the npm packages kept in the project's cache.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::project;
use crate::system::files;
use crate::system::process::{command, find, output, quietly};

/// The folder whose `node_modules` has the cached npm packages.
pub fn folder() -> PathBuf {
    project::npm_prefix()
}

/// The folder of a cached npm package, if it is completely installed.
pub fn package(name: &str) -> Option<PathBuf> {
    let modules = folder().join("node_modules");
    // npm writes this list last, so a partial install is never mistaken for a complete one.
    let list = files::read_json(&modules.join(".package-lock.json")).ok()?;
    let folder = modules.join(name);
    let is_listed = list["packages"].get(format!("node_modules/{name}")).is_some();
    (is_listed && folder.is_dir()).then_some(folder)
}

/// The version of a cached npm package, if it is completely installed.
pub fn package_version(name: &str) -> Option<String> {
    let manifest = files::read_json(&package(name)?.join("package.json")).ok()?;
    manifest["version"].as_str().map(str::to_owned)
}

/// The version of Node on this machine.
pub fn version() -> Option<String> {
    find("npm")?;
    output(command("node").arg("--version"))
}

/// Installs an npm package into the project's cache, in place of any other version.
pub fn install(name: &str, version: &str) -> Result<()> {
    self::version().context("Node is not installed")?;
    let folder = folder();
    fs::create_dir_all(&folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let mut npm = command("npm");
    npm.current_dir(&folder).args(["install", "--no-audit", "--no-fund", "--save-exact", "--prefix", "."]);
    quietly(npm.arg(format!("{name}@{version}")), None)
}
