//! The fallback for the Wasm target: the operating system's Rust, with a standard library built from its source.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};

use crate::project;
use crate::setup::toolchain::{LINKED, TARGET, require_recent};
use crate::system::cargo_messages::{self, Artifact};
use crate::system::process::{command, find, output, quietly};
use crate::system::{apt, files};

/// The compiler that the system's packages install.
const RUSTC: &str = "/usr/bin/rustc";

/// The cargo that comes with it.
const CARGO: &str = "/usr/bin/cargo";

/// Where that compiler looks for the standard libraries of its targets.
const TARGETS: &str = "/usr/lib/rustlib";

/// Installs the system's Rust, builds its standard library for Wasm once, and links the toolchain into rustup.
///
/// The library goes into the project's cache, so no folder of the system is changed.
pub fn install() -> Result<()> {
    install_packages()?;
    let folder = create_empty_crate()?;
    let toolchain = assemble(&build(&folder)?)?;
    quietly(command("rustup").args(["toolchain", "link", LINKED]).arg(toolchain), None)?;
    // The library is installed, so its build folder is no longer needed.
    let _ = fs::remove_dir_all(&folder);
    Ok(())
}

fn install_packages() -> Result<()> {
    if find("apt-get").is_none() {
        bail!("this system has no apt-get");
    }
    require_recent(&apt::offered_version("rustc-web")?)?;
    let llvm = apt::llvm_of("rust-web-llvm")?;
    // Without the linker of the same LLVM version, `rust-lld` is a dangling link.
    let lld = format!("lld-{llvm}");
    apt::install(&["rustc-web", "cargo-web", "rust-web-src", "rust-web-llvm", &lld])
}

/// Returns the folder of a crate whose only dependency is the standard library.
///
/// The folder is kept until the installation is complete, so that an interrupted build can resume.
fn create_empty_crate() -> Result<PathBuf> {
    let version = output(command(RUSTC).arg("--version")).context("the system's rustc can't be started")?;
    let number = version.split_whitespace().nth(1).unwrap_or("unknown");
    let folder = project::cache().join(format!("wasm-std-{number}"));
    let source = folder.join("src");
    fs::create_dir_all(&source).with_context(|| format!("{} can't be created", source.display()))?;
    files::write(
        &folder.join("Cargo.toml"),
        "[package]\nname = \"empty\"\nversion = \"0.0.0\"\nedition = \"2021\"\n\n[workspace]\n",
    )?;
    files::write(&source.join("lib.rs"), "")?;
    Ok(folder)
}

/// Builds the standard library for the crate in `folder`, and returns its files.
fn build(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut cargo = command(CARGO);
    cargo
        .current_dir(folder)
        .env_remove("CARGO_TARGET_DIR")
        .env("RUSTC", RUSTC)
        .env("RUSTC_BOOTSTRAP", "1")
        // Link-time optimization of the page finds no bitcode in the standard library otherwise.
        .env("RUSTFLAGS", "-Cembed-bitcode=yes")
        .args(["build", "--release", "--target", TARGET, "-Zbuild-std=std,panic_abort,panic_unwind,test"]);
    let libraries = libraries(cargo_messages::compile(&mut cargo)?);
    ensure!(!libraries.is_empty(), "the build of the standard library made no libraries");
    Ok(libraries)
}

/// Makes a toolchain's folder from the built libraries and from links to the system's Rust, and returns it.
fn assemble(libraries: &[PathBuf]) -> Result<PathBuf> {
    let toolchain = project::cache().join("toolchain");
    files::empty(&toolchain)?;
    let targets = toolchain.join("lib/rustlib");
    for library in libraries {
        let name = library.file_name().context("a library has no name")?;
        files::copy(library, &targets.join(TARGET).join("lib").join(name))?;
    }
    for entry in fs::read_dir(TARGETS).with_context(|| format!("{TARGETS} can't be read"))? {
        let path = entry?.path();
        if !path.ends_with(TARGET) {
            quietly(command("ln").arg("-s").arg(path).arg(&targets), None)?;
        }
    }
    // The programs come last, so that a partial toolchain is never used.
    let programs = toolchain.join("bin");
    files::empty(&programs)?;
    quietly(command("ln").args(["-s", CARGO]).arg(&programs), None)?;
    for name in ["rustdoc", "rustc"] {
        // By themselves, the system's programs look for their libraries only below /usr.
        let script = programs.join(name);
        files::write(&script, format!("#!/bin/sh\nexec /usr/bin/{name} --sysroot \"${{0%/*}}/..\" \"$@\"\n"))?;
        quietly(command("chmod").arg("+x").arg(script), None)?;
    }
    Ok(toolchain)
}

/// The libraries for Wasm. Those that build scripts use are for this machine, and are in another folder.
fn libraries(artifacts: Vec<Artifact>) -> Vec<PathBuf> {
    artifacts
        .into_iter()
        .filter(|artifact| artifact.name != "empty")
        .flat_map(|artifact| artifact.filenames)
        .filter(|path| path.iter().any(|part| part == TARGET))
        .filter(|path| path.extension().is_some_and(|extension| extension == "rlib" || extension == "rmeta"))
        .collect()
}
