//! The one build of the tests that run on this machine itself.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail};

use crate::process::{command, run};
use crate::project::Project;

/// What all native tests are built with, so that each crate is compiled once. The tests of `student` judge blanks that
/// are not filled yet.
pub const ONE_BUILD: [&str; 4] = ["--workspace", "--exclude", "student", "--all-features"];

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
    cargo.args(ONE_BUILD);
    cargo
}

/// The command line, of the build that the native tests have.
pub fn command_line(project: &Project) -> Result<PathBuf> {
    run(tests(project).args(["--test", "cli", "--no-run"])).context("there is no command line")?;
    let program = project.target().join("debug").join(format!("replicarium{}", env::consts::EXE_SUFFIX));
    if !program.is_file() {
        bail!("the build left no {}", program.display());
    }
    Ok(program)
}
