//! The single build that all native tests share.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::system::process::{command, compile};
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
    compile(tests(project).args(["--test", "cli", "--no-run"])).context("there is no command line")?;
    let program = project.target().join("debug").join(format!("replicarium{}", env::consts::EXE_SUFFIX));
    if !program.is_file() {
        bail!("the build left no {}", program.display());
    }
    Ok(program)
}

/// The same for an example.
pub fn example(project: &Project, name: &str) -> Result<PathBuf> {
    let mut cargo = command("cargo");
    compile(cargo.current_dir(project.root()).args(["build", "--example", name]))
        .with_context(|| format!("{name} can't be compiled"))?;
    Ok(project.target().join("debug/examples").join(name).with_extension(env::consts::EXE_EXTENSION))
}
