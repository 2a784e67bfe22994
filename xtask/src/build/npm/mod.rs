//! The npm package: one Wasm file, entry points for Node and browsers, the types, and the built site with its commands.

mod docs;
mod glue;
mod pack;

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::build::QUICK_BUILD;
use crate::project::Project;
use crate::setup::{self, TARGET, Toolchain};
use crate::system::files::{self, read};
use crate::system::headings::under;
use crate::system::process::{self, command, run};

/// The commands `site` and `package` print this from a quick package's `QUICK-BUILD.txt`.
const QUICK_NOTE: &str =
    "This package is a quick build, so its pages download slowly. Before you publish, build it with `cargo xtask npm`.";

/// What a package is built for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Optimized for speed, in `dist-npm/`.
    Release,
    /// From the libraries of the quick site, which saves optimizing the engine once more.
    Quick,
    /// Like `Quick`, in cargo's folder.
    Tests,
}

/// Builds the package with the site in `dist/`, and returns its folder.
pub fn build(project: &Project, toolchain: Toolchain, purpose: Purpose) -> Result<PathBuf> {
    let wasm = under("build the engine for npm", || compile(project, toolchain, purpose)).0?;
    under("make the npm package", || make(project, &wasm, purpose)).0
}

/// Compiles the engine with its JavaScript interface.
fn compile(project: &Project, toolchain: Toolchain, purpose: Purpose) -> Result<PathBuf> {
    let mut cargo = command("cargo");
    let built = match purpose {
        Purpose::Release => {
            cargo.args(["rustc", "--lib", "--crate-type", "cdylib", "--profile", "release-npm"]);
            cargo.args(["--package", "replicarium", "--no-default-features", "--features", "api"]);
            "release-npm/replicarium.wasm"
        }
        Purpose::Quick | Purpose::Tests => {
            cargo.args(["build", "--example", "npm"]).args(QUICK_BUILD);
            "quick/examples/npm.wasm"
        }
    };
    toolchain.choose_for(cargo.current_dir(project.root()).args(["--target", TARGET]), project);
    process::compile(&mut cargo).context("the engine can't be built")?;
    Ok(toolchain.target(project).join(TARGET).join(built))
}

fn make(project: &Project, wasm: &Path, purpose: Purpose) -> Result<PathBuf> {
    let is_release = purpose == Purpose::Release;
    let package =
        if purpose == Purpose::Tests { project.target().join("npm-package") } else { project.root().join("dist-npm") };
    let work = project.target().join("npm");
    files::empty(&package)?;
    files::empty(&work)?;
    for target in ["nodejs", "web"] {
        let mut bindgen = setup::bindgen(project)?;
        bindgen.arg(wasm).args(["--target", target, "--out-name", "replicarium", "--out-dir"]).arg(work.join(target));
        if !is_release {
            bindgen.args(setup::WITHOUT_NAMES);
        }
        run(&mut bindgen).context("the glue for JavaScript can't be made")?;
    }
    let one = work.join("nodejs").join("replicarium_bg.wasm");
    if read(&one)? != read(&work.join("web").join("replicarium_bg.wasm"))? {
        bail!("wasm-bindgen made another file of Wasm for Node than for browsers, so they can't share one");
    }
    let packaged = package.join("replicarium_bg.wasm");
    if is_release && setup::has_wasm_opt() {
        // Enable only the features that the file lists, since not every Node and browser supports more.
        run(command("wasm-opt").arg("-O2").arg(&one).arg("-o").arg(packaged)).context("the Wasm can't be optimized")?;
    } else {
        files::copy(&one, &packaged)?;
    }
    pack::assemble(project, &work, &package)?;
    if !is_release {
        files::write(&package.join("QUICK-BUILD.txt"), QUICK_NOTE)?;
    }
    Ok(package)
}
