//! Tests that the crates can be packaged and installed.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::system::process::{command, output, run};
use crate::system::{cargo_messages, checkout, files};
use crate::tally::Tally;

/// Files that get into a package through a symbolic link.
const LINKED_FILES: [(&str, &str); 4] = [
    ("replicarium-engine", "LICENSE-MIT"),
    ("replicarium-scenario", "scenarios/three-copies.toml"),
    ("replicarium-course", "exercises/one-copy.toml"),
    ("replicarium-course", "glossary.md"),
];

/// The command in `docs/install.md`, for the root of a clone.
const INSTALL: &str = "install --path . --locked --no-default-features --features cli";

/// How the packages are checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Packages {
    /// By listing their files.
    Listed,
    /// By compiling each one alone as well, which takes minutes.
    Compiled,
}

/// Packages every crate, and installs a copy of the sources the way the manual says, both outside the checkout.
pub fn test(project: &Project, packages: Packages) -> Result<Tally> {
    // Use a new folder each time, because cargo caches packaged crates by folder name and version.
    let temporary = tempfile::tempdir().context("no temporary folder can be created")?;
    let folder = temporary.path();
    let mut tally = Tally::default();
    for (name, result) in
        [("cargo install", install(project, folder)), ("cargo package", package(project, folder, packages))]
    {
        match result {
            Ok(()) => {
                println!("ok {name}");
                tally.passed += 1;
            }
            Err(error) => {
                println!("not ok {name}: {error:#}");
                tally.failed += 1;
            }
        }
    }
    Ok(tally)
}

/// Cargo with its own build folder, and without debug information.
fn cargo(folder: &Path) -> Command {
    let mut cargo = command("cargo");
    cargo.env("CARGO_TARGET_DIR", folder.join("target"));
    cargo.env("CARGO_PROFILE_DEV_DEBUG", "false").env("CARGO_INCREMENTAL", "0");
    cargo
}

fn package(project: &Project, folder: &Path, packages: Packages) -> Result<()> {
    let package = || {
        let mut cargo = cargo(folder);
        cargo.current_dir(project.root()).args(["package", "--locked", "--allow-dirty"]);
        cargo
    };
    run(package().arg("--workspace").args((packages == Packages::Listed).then_some("--no-verify")))?;
    if packages == Packages::Compiled {
        // The docs run single tests and benchmarks without the default features.
        let mut check = cargo(folder);
        check.current_dir(project.root()).args(["check", "--all-targets", "--no-default-features"]);
        run(check.args(["--package", "replicarium", "--package", "replicarium-engine"]))?;
    }
    for (name, file) in LINKED_FILES {
        let list = output(package().args(["--list", "--package", name])).context("cargo lists no files")?;
        ensure!(list.lines().any(|line| Path::new(line) == Path::new(file)), "the package {name} lacks {file}");
    }
    Ok(())
}

fn install(project: &Project, folder: &Path) -> Result<()> {
    let manual = fs::read_to_string(project.root().join("docs/install.md"))?;
    ensure!(
        manual.contains(&format!("`cargo {INSTALL}`")),
        "docs/install.md has another command than `cargo {INSTALL}`"
    );
    let copy = folder.join("copy");
    for name in checkout::files(project.root())? {
        files::copy(&project.root().join(&name), &copy.join(&name))?;
    }
    let mut cargo = cargo(folder);
    cargo.current_dir(copy).args(INSTALL.split(' ')).args(["--profile", "unoptimized", "--root"]).arg(folder);
    let compiled = cargo_messages::compile(&mut cargo)?;
    let has = |name: &str| compiled.iter().any(|artifact| artifact.name == name);
    ensure!(has("replicarium_engine") && !has("replicarium_lab") && !has("yew"), "it compiled the page");

    let bin = folder.join("bin");
    let name = format!("replicarium{}", env::consts::EXE_SUFFIX);
    let installed: Vec<_> = fs::read_dir(&bin)?.map(|entry| Ok(entry?.file_name())).collect::<Result<_>>()?;
    ensure!(installed == [name.as_str()], "it installed {installed:?}");

    // These commands need the built-in scenarios and exercises.
    let submission = project.root().join("tests/fixtures/released/fa610d4f/submissions/lose-an-ok.toml");
    fs::copy(&submission, folder.join("mine.toml"))
        .with_context(|| format!("{} can't be copied", submission.display()))?;
    let run = ["run", "three-copies"];
    let grade = ["grade", "lose-an-ok", "mine.toml"];
    for (arguments, expected) in [(&run[..], "notes.txt"), (&grade[..], "3 of 3 points")] {
        let said = output(command(bin.join(&name)).current_dir(folder).args(arguments));
        let said = said.with_context(|| format!("`replicarium {}` failed", arguments.join(" ")))?;
        ensure!(said.contains(expected), "`replicarium {}` does not name {expected}:\n{said}", arguments.join(" "));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_crate_has_the_licences() {
        let crates = Project::find().unwrap().root().join("crates");
        for folder in fs::read_dir(crates).unwrap().map(|entry| entry.unwrap().path()).filter(|path| path.is_dir()) {
            for name in ["LICENSE-APACHE", "LICENSE-MIT"] {
                assert!(folder.join(name).is_file(), "run `ln -s ../../{name} {}`", folder.display());
            }
        }
    }
}
