//! Step: wasm-pack, which only its own suite needs.

use anyhow::{Context as _, Result, ensure};

use crate::setup::cargo_install::{self, Tool};
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, output};

const VERSION: &str = "0.15.2";

pub struct WasmPack;

impl Step for WasmPack {
    fn name(&self) -> String {
        "wasm-pack".into()
    }

    fn usual_duration(&self) -> &'static str {
        "2 min"
    }

    fn detect(&self) -> Result<String> {
        let found = output(command("wasm-pack").arg("--version")).context("wasm-pack is not installed")?;
        ensure!(
            found.split_whitespace().nth(1) == Some(VERSION),
            "the tests need version {VERSION}, but this is {found}"
        );
        Ok(found)
    }

    fn installers(&self) -> Vec<Installer> {
        let tool = Tool { package: "wasm-pack", version: VERSION.into(), options: &["--locked"], release: None };
        cargo_install::installers(&tool)
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("wasm-pack@{VERSION} --locked"))
    }
}
