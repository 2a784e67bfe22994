//! The single build that all native tests share.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::system::cargo_messages;
use crate::system::process::command;
use crate::test::{rustc_wrapper, selection};

/// `cargo test` for this machine.
pub fn cargo_test(project: &Project) -> Command {
    let mut cargo = command("cargo");
    // One failing test binary must not hide the results of the others.
    cargo.current_dir(project.root()).args(["test", "--no-fail-fast"]);
    cargo
}

/// `cargo test` with the packages and features that a plain `cargo test` has, so that the two share their build.
pub fn tests(project: &Project) -> Command {
    let mut cargo = cargo_test(project);
    rustc_wrapper::install(&mut cargo);
    cargo
}

/// The last arguments of `cargo test` for also running the slow tests, but not those of `--deep`.
pub fn with_slow_tests() -> Vec<String> {
    let skips = selection::DEEP_NATIVE.map(|name| format!("--skip={name}"));
    ["--", "--include-ignored"].map(String::from).into_iter().chain(skips).collect()
}

/// Builds the command line as part of the native build, and returns its path.
pub fn command_line(project: &Project) -> Result<PathBuf> {
    executable(tests(project).args(["--test", "cli", "--no-run"]), "replicarium")
}

/// The same for an example.
pub fn example(project: &Project, name: &str) -> Result<PathBuf> {
    executable(command("cargo").current_dir(project.root()).args(["build", "--example", name]), name)
}

fn executable(cargo: &mut Command, name: &str) -> Result<PathBuf> {
    let artifacts = cargo_messages::compile(cargo).with_context(|| format!("{name} can't be compiled"))?;
    let mut named = artifacts.into_iter().filter(|artifact| artifact.name == name);
    named.find_map(|artifact| artifact.executable).with_context(|| format!("the build has no program {name}"))
}
