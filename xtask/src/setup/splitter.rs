//! Step: the tool that moves the parts of the front page's program into files of their own.

use anyhow::{Context as _, Result, ensure};

use crate::project;
use crate::setup::cargo_install::{self, Tool};
use crate::setup::step::{Installer, Step};
use crate::system::process::find;

pub const SPLITTER: &str = "wasm-split-cli";

const PACKAGE: &str = "wasm_split_cli_support";
const VERSION: &str = "0.2.4";

pub struct Splitter;

impl Step for Splitter {
    fn name(&self) -> String {
        format!("{SPLITTER} {VERSION}")
    }

    fn usual_duration(&self) -> &'static str {
        "1 min"
    }

    fn detect(&self) -> Result<String> {
        let path = find(SPLITTER).with_context(|| format!("{SPLITTER} is not installed"))?;
        // The program has no option that prints its version.
        let is_pinned = path.starts_with(project::tools()) && cargo_install::is_installed(PACKAGE, VERSION);
        ensure!(is_pinned, "{} is not known to be version {VERSION}", path.display());
        Ok(path.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        let options = &["--locked", "--features", "build-binary"];
        cargo_install::installers(&Tool { package: PACKAGE, version: VERSION.into(), options, release: None })
    }

    fn without(&self) -> Option<&'static str> {
        Some("the front page is built in one piece, and takes longer to load")
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("{PACKAGE}@{VERSION} --locked --features build-binary"))
    }
}
