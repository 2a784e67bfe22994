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
    let package =
        if purpose == Purpose::Tests { project.target().join("npm-package") } else { project.root().join("dist-npm") };
    let work = project.target().join("npm");
    files::empty(&package)?;
    files::empty(&work)?;
    for target in ["nodejs", "web"] {
        let mut bindgen = setup::bindgen(project)?;
        bindgen.arg(wasm).args(["--target", target, "--out-name", "replicarium", "--out-dir"]).arg(work.join(target));
        run(bindgen.args(setup::WITHOUT_NAMES)).context("the glue for JavaScript can't be made")?;
    }
    let one = work.join("nodejs").join("replicarium_bg.wasm");
    if read(&one)? != read(&work.join("web").join("replicarium_bg.wasm"))? {
        bail!("wasm-bindgen made another file of Wasm for Node than for browsers, so they can't share one");
    }
    // wasm-opt would take three minutes, to make it 5 % faster and no smaller in the tarball.
    files::copy(&one, &package.join("replicarium_bg.wasm"))?;
    pack::assemble(project, &work, &package)?;
    if purpose != Purpose::Release {
        files::write(&package.join("QUICK-BUILD.txt"), QUICK_NOTE)?;
    }
    Ok(package)
}
