//! Step: a Rust toolchain that builds for Wasm.

use std::env;
use std::time::Duration;

use anyhow::Result;

use crate::setup::step::{Installer, Step};
use crate::setup::toolchain::{TARGET, Toolchain};
use crate::setup::{download, wasm_std};
use crate::system::process::{command, quietly};

/// The time limit for rustup if its server doesn't answer curl. By itself, rustup would wait for many minutes.
const UNREACHABLE_LIMIT: Duration = Duration::from_secs(120);

/// How often rustup is started again if its server answers. An interruption is no reason to install a second Rust.
const RETRIES: u32 = 4;

/// The standard library for Wasm, in a toolchain that can use it.
pub struct WasmTarget;

impl Step for WasmTarget {
    fn name(&self) -> String {
        format!("Rust target {TARGET}")
    }

    fn usual_duration(&self) -> &'static str {
        "10 s by rustup, 3 min from the system's packages"
    }

    fn detect(&self) -> Result<String> {
        Toolchain::find().map(Toolchain::describe)
    }

    fn installers(&self) -> Vec<Installer> {
        // Both ways serve only rustup's toolchains.
        if !Toolchain::Default.is_from_rustup() {
            return Vec::new();
        }
        vec![Installer::new("rustup", add_by_rustup), Installer::new("the system's Rust packages", wasm_std::install)]
    }

    fn manual_instructions(&self) -> String {
        if Toolchain::Default.is_from_rustup() {
            format!("run `rustup target add {TARGET}` where rustup's server can be reached")
        } else {
            format!(
                "your Rust is not from rustup, so install the target with the same package manager \
                 (`rust-std-{TARGET}` on conda-forge), or use the Rust from https://rustup.rs"
            )
        }
    }
}

/// rustup resumes an interrupted download, and gives up a stalled one.
fn add_by_rustup() -> Result<()> {
    let add = |limit| quietly(command("rustup").args(["target", "add", TARGET]), limit);
    if !rustup_server_answers() {
        return add(Some(UNREACHABLE_LIMIT));
    }
    (0..RETRIES).fold(add(None), |outcome, _| outcome.or_else(|_| add(None)))
}

fn rustup_server_answers() -> bool {
    let server = env::var("RUSTUP_DIST_SERVER").ok().filter(|server| !server.is_empty());
    let server = server.as_deref().unwrap_or("https://static.rust-lang.org");
    download::fetch_text(&format!("{server}/dist/channel-rust-stable.toml.sha256")).is_ok()
}
