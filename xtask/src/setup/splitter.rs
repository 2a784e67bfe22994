//! Step: the tool that moves the parts of the front page's program into files of their own.

use anyhow::{Context as _, Result};

use crate::setup::cargo_install::{self, Tool};
use crate::setup::step::{Installer, Step};
use crate::system::process::find;

pub const SPLITTER: &str = "wasm-split-cli";

const PACKAGE: &str = "wasm_split_cli_support";
const VERSION: &str = "0.2.4";

pub struct Splitter;

impl Step for Splitter {
    fn name(&self) -> String {
        SPLITTER.into()
    }

    fn usual_duration(&self) -> &'static str {
        "1 min"
    }

    fn detect(&self) -> Result<String> {
        Ok(find(SPLITTER).with_context(|| format!("{SPLITTER} is not installed"))?.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        let options = &["--features", "build-binary"];
        cargo_install::installers(&Tool { package: PACKAGE, version: VERSION.into(), options, release: None })
    }

    fn without(&self) -> Option<&'static str> {
        Some("the front page is built in one piece, and takes longer to load")
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("{PACKAGE}@{VERSION} --features build-binary"))
    }
}
