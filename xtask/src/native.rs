//! The single build that all native tests share.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail};

use crate::process::{command, run};
use crate::project::Project;
use crate::rustc_wrapper;

/// The cargo arguments of all native tests, so that each crate is compiled once. `student` is excluded, because its
/// tests fail until the blanks are filled.
pub const ONE_BUILD: [&str; 6] =
    ["--workspace", "--exclude", "student", "--exclude", "replicarium-bindgen", "--all-features"];

/// `cargo test` for this machine.
pub fn cargo_test(project: &Project) -> Command {
    let mut cargo = command("cargo");
    // One failing test binary must not hide the results of the others.
    cargo.current_dir(project.root()).args(["test", "--no-fail-fast"]);
    cargo
}

/// `cargo test` in the one native build.
pub fn tests(project: &Project) -> Command {
    let mut cargo = cargo_test(project);
    rustc_wrapper::install(cargo.args(ONE_BUILD));
    cargo
}

/// Builds the command line as part of the native build, and returns its path.
pub fn command_line(project: &Project) -> Result<PathBuf> {
    run(tests(project).args(["--test", "cli", "--no-run"])).context("there is no command line")?;
    let program = project.target().join("debug").join(format!("replicarium{}", env::consts::EXE_SUFFIX));
    if !program.is_file() {
        bail!("the build left no {}", program.display());
    }
    Ok(program)
}
