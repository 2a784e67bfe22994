//! Compiles wasm-bindgen's programs on a machine that can't download them.
//!
//! The site needs only the stand-in of `xtask/bindgen`, and the tests need the runner, which has three times as many
//! dependencies. Both are built in one workspace, so the libraries that they share get the same features, and are
//! compiled once. That workspace is in the cache, which keeps the runner's web server out of the project's lock file.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::project;
use crate::setup::{cargo_install, release};
use crate::system::files;
use crate::system::process::quietly;

const STAND_IN_MANIFEST: &str = r#"
package = { name = "replicarium-bindgen", edition = "2024" }
workspace.members = ["runner"]

[dependencies]
anyhow = "1"
wasm-bindgen-cli-support = "=VERSION"
wasm-bindgen-shared = "=VERSION"

# Without these, each Wasm program would take three times as long to bind. One codegen unit is the least work.
[profile.release.package]
rustc-demangle = { opt-level = 1, codegen-units = 1 }
walrus = { opt-level = 1, codegen-units = 1 }
wasm-encoder = { opt-level = 1, codegen-units = 1 }
wasmparser = { opt-level = 1, codegen-units = 1 }
"#;

const RUNNER_MANIFEST: &str = r#"
package = { name = "runner", edition = "2024" }
# The browser's driver is local, so it needs no TLS.
dependencies.wasm-bindgen-cli = { version = "=VERSION", default-features = false }
"#;

/// Compiles these programs, and installs them into the cache. `root` is the top folder of the checkout.
pub fn install(root: &Path, version: &str, programs: &[&str]) -> Result<()> {
    let workspace = project::cache().join(format!("wasm-bindgen-{version}"));
    files::write(&workspace.join("Cargo.toml"), STAND_IN_MANIFEST.replace("VERSION", version))?;
    files::copy(&root.join("xtask/bindgen/src/main.rs"), &workspace.join("src/main.rs"))?;
    files::write(&workspace.join("runner/Cargo.toml"), RUNNER_MANIFEST.replace("VERSION", version))?;
    files::write(&workspace.join("runner/src/lib.rs"), "")?;
    // Cargo keeps the versions that the project has locked, and adds the rest.
    files::copy(&root.join("Cargo.lock"), &workspace.join("Cargo.lock"))?;

    let mut cargo = cargo_install::cargo();
    cargo.current_dir(&workspace).args(["build", "--release"]);
    cargo.args(["--package=replicarium-bindgen", "--package=runner", "--package=wasm-bindgen-cli"]);
    quietly(cargo.args(programs.iter().map(|program| format!("--bin={program}"))), None)?;

    let folder = cargo_install::build_folder().join("release");
    let built: Vec<PathBuf> =
        programs.iter().map(|program| folder.join(program).with_extension(env::consts::EXE_EXTENSION)).collect();
    release::install_atomically(&built, &project::tools())
}
