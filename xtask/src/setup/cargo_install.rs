//! Programs that come as Rust packages.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, bail};

use crate::process::{command, find, quietly};
use crate::project;
use crate::setup::conda;
use crate::setup::release::Release;
use crate::setup::step::Installer;

/// The time limit for downloading a prebuilt program.
const BINSTALL_LIMIT: Duration = Duration::from_secs(180);

/// The release profile for the tools. They only bundle and convert, so their build time matters more than their speed.
///
/// It matches the profile of build scripts and macros, so shared dependencies are built once.
const FAST_BUILD_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_RELEASE_LTO", "false"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "256"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "false"),
    ("CARGO_PROFILE_RELEASE_PANIC", "unwind"),
];

/// A Rust package that is installed for its programs.
pub struct Tool {
    /// The package.
    pub package: &'static str,
    /// Its exact version.
    pub version: String,
    /// Further options for `cargo install`.
    pub options: &'static [&'static str],
    /// Its prebuilt release for this machine, if there is one.
    pub release: Option<Release>,
}

/// The ways to download a program.
pub fn prebuilt(tool: &Tool) -> Vec<Installer> {
    let mut installers = Vec::new();
    let Some(release) = tool.release.clone() else { return installers };
    if find("curl").is_some() && find("tar").is_some() {
        installers.push(Installer::new("its page of releases", move || release.install()));
    }
    if find("cargo-binstall").is_some() {
        let package = format!("{}@{}", tool.package, tool.version);
        let options = ["binstall", "--no-confirm", "--force", "--disable-strategies", "compile"];
        let binstall = move || quietly(command("cargo").args(options).arg(&package), Some(BINSTALL_LIMIT));
        installers.push(Installer::new("cargo binstall", binstall));
    }
    installers
}

/// The ways to install a program: prebuilt if possible, and otherwise from source.
pub fn installers(tool: &Tool) -> Vec<Installer> {
    let mut installers = prebuilt(tool);
    let name = tool.package;
    let options = tool.options;
    let package = format!("{}@{}", tool.package, tool.version);
    installers.push(Installer::new("cargo install", move || install(name, |cargo| cargo.arg(&package).args(options))));
    installers
}

/// The same for a program that conda-forge has too.
pub fn installers_with_conda(tool: &Tool) -> Vec<Installer> {
    let mut installers = installers(tool);
    let from_source = installers.pop();
    installers.into_iter().chain(conda::installer(tool.package, &tool.version)).chain(from_source).collect()
}

/// Runs `cargo install` with the arguments that `select` adds.
pub fn install(name: &str, select: impl Fn(&mut Command) -> &mut Command) -> Result<()> {
    if find("cargo").is_none() {
        bail!("there is no cargo");
    }
    // A persistent build folder lets an interrupted install resume.
    let build = project::cache().join("build").join(name);
    let mut cargo = command("cargo");
    cargo.args(["install", "--quiet", "--force"]).env("CARGO_TARGET_DIR", &build).envs(FAST_BUILD_PROFILE);
    quietly(select(&mut cargo), None)?;
    // The tool is installed, so its intermediate files are no longer needed.
    let _ = fs::remove_dir_all(&build);
    Ok(())
}
