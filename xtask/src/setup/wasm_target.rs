//! Step: a Rust toolchain that builds for Wasm.

use std::time::Duration;

use anyhow::{Result, bail};

use crate::setup::step::{Installer, Step};
use crate::setup::toolchain::{TARGET, Toolchain};
use crate::setup::wasm_std;
use crate::system::process::{command, find, quietly};

/// The time limit for rustup, which takes seconds if it can reach its server.
const RUSTUP_LIMIT: Duration = Duration::from_secs(120);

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
        vec![Installer::new("rustup", add_by_rustup), Installer::new("the system's Rust packages", wasm_std::install)]
    }

    fn manual_instructions(&self) -> String {
        format!("run `rustup target add {TARGET}` where rustup's server can be reached")
    }
}

fn add_by_rustup() -> Result<()> {
    if find("rustup").is_none() {
        bail!("there is no rustup");
    }
    quietly(command("rustup").args(["target", "add", TARGET]), Some(RUSTUP_LIMIT))
}
