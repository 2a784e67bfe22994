//! Programs that come as Rust packages.

use std::path::PathBuf;
use std::process::Command;

use crate::project;
use crate::setup::conda;
use crate::setup::release::Release;
use crate::setup::step::Installer;
use crate::system::process::{command, output, quietly};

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

/// The ways to install a program: prebuilt if possible, and otherwise from source.
pub fn installers(tool: &Tool) -> Vec<Installer> {
    let mut installers = Vec::from_iter(tool.release.clone().map(Release::installer));
    let options = tool.options;
    let package = format!("{}@{}", tool.package, tool.version);
    let install = move || quietly(install_command(&package).args(options), None);
    installers.push(Installer::new("cargo install", install));
    installers
}

/// The same for a program that conda-forge has too. `conda_version` may name a series, since conda-forge lags behind.
pub fn installers_with_conda(tool: &Tool, conda_version: &str) -> Vec<Installer> {
    let mut installers = installers(tool);
    let from_source = installers.pop();
    installers
        .into_iter()
        .chain(conda::installer(format!("{}={conda_version}", tool.package)))
        .chain(from_source)
        .collect()
}

/// The build folder of all tools. It stays, so that they share their libraries and an interrupted build can resume.
pub fn build_folder() -> PathBuf {
    project::cache().join("build")
}

/// Cargo, set up to compile a tool in the release profile.
pub fn cargo() -> Command {
    let mut cargo = command("cargo");
    cargo.env("CARGO_TARGET_DIR", build_folder()).envs(FAST_BUILD_PROFILE);
    cargo
}

/// Installs into the project's cache, so that the user's own version of the program stays as it is.
fn install_command(package: &str) -> Command {
    let mut cargo = cargo();
    cargo.args(["install", package, "--force", "--root"]).arg(project::cache());
    cargo
}

/// Whether cargo has installed this version of a package into the project's cache.
pub fn is_installed(package: &str, version: &str) -> bool {
    let list = output(command("cargo").args(["install", "--list", "--root"]).arg(project::cache()));
    list.is_some_and(|list| list.lines().any(|line| line == format!("{package} v{version}:")))
}

/// The instructions for installing a package by hand.
pub fn by_hand(arguments: &str) -> String {
    format!("run `cargo install {arguments} --force --root \"{}\"`", project::cache().display())
}
