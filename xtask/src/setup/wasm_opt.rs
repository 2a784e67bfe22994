//! Step: wasm-opt, which makes the Wasm smaller.

use anyhow::{Context as _, Result, bail};

use crate::setup::conda;
use crate::setup::step::{Installer, Step};
use crate::system::node;
use crate::system::process::{command, find, output};

/// Older versions reject the output of a current rustc.
const OLDEST: u32 = 116;

/// The version of the npm package that is installed.
const NPM_VERSION: &str = "132";

/// The version from conda-forge. It is native, and so takes half the time of the one from npm for the same result.
const CONDA_VERSION: &str = "121";

/// Binaryen's optimizer.
pub struct WasmOpt;

impl Step for WasmOpt {
    fn name(&self) -> String {
        "wasm-opt".into()
    }

    fn usual_duration(&self) -> &'static str {
        "10 s"
    }

    fn detect(&self) -> Result<String> {
        let path = find("wasm-opt").context("wasm-opt is not installed")?;
        let version_output = output(command("wasm-opt").arg("--version")).context("wasm-opt does not start")?;
        if version(&version_output).is_none_or(|version| version < OLDEST) {
            bail!("wasm-opt is older than {OLDEST}: {version_output}");
        }
        Ok(format!("{version_output}, {}", path.display()))
    }

    fn installers(&self) -> Vec<Installer> {
        // The page does not need it, so nothing is installed system-wide for it.
        let by_npm = || node::install("binaryen", NPM_VERSION);
        conda::installer("binaryen", CONDA_VERSION).into_iter().chain([Installer::new("npm", by_npm)]).collect()
    }

    fn without(&self) -> Option<&'static str> {
        Some("the page is built without it, and is somewhat larger")
    }

    fn manual_instructions(&self) -> String {
        format!("install Node with npm, or put a wasm-opt (binaryen) of at least version {OLDEST} on the path")
    }
}

/// The number in `wasm-opt version 132 (version_132)`.
fn version(version_output: &str) -> Option<u32> {
    version_output.split_whitespace().skip_while(|word| *word != "version").nth(1)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_parsed_from_wasm_opts_output() {
        assert_eq!(version("wasm-opt version 132 (version_132)"), Some(132));
        assert_eq!(version("wasm-opt version 108"), Some(108));
        assert_eq!(version("wasm-opt"), None);
    }
}
