//! Prebuilt programs from conda-forge, if micromamba is installed.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::project;
use crate::setup::step::Installer;
use crate::system::process::{command, find, quietly};

/// The way to install a package such as `nodejs=26`; `None` without micromamba.
pub fn installer(wanted: String) -> Option<Installer> {
    find("micromamba")?;
    Some(Installer::new("micromamba", move || install(&project::conda_environment(), &[&wanted])))
}

/// Installs packages into an environment, and creates it if necessary.
pub fn install(environment: &Path, wanted: &[&str]) -> Result<()> {
    let task = if environment.join("conda-meta").is_dir() { "install" } else { "create" };
    // The downloads stay in the project's cache too.
    let root = project::cache().join("conda-packages");
    fs::create_dir_all(&root).with_context(|| format!("{} can't be created", root.display()))?;
    let mut micromamba = command("micromamba");
    micromamba.args([task, "--yes", "--quiet", "--override-channels", "--channel", "conda-forge"]).args(wanted);
    // micromamba gives up a stalled download by itself, so a slow one needs no time limit.
    quietly(micromamba.arg("--root-prefix").arg(root).arg("--prefix").arg(environment), None)
}
