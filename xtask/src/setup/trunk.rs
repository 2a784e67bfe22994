//! Step: Trunk, which bundles the page.

use anyhow::{Context as _, Result, bail};

use crate::process::{command, find, output};
use crate::setup::cargo_install::{self, Tool};
use crate::setup::release::{self, Release};
use crate::setup::step::{Step, Way};

/// The version to install. The next one needs a newer Rust than some systems have.
const VERSION: &str = "0.21.14";

const RELEASES: &str = "https://github.com/trunk-rs/trunk/releases/download";

/// The bundler.
pub struct Trunk;

impl Step for Trunk {
    fn name(&self) -> String {
        "trunk".into()
    }

    fn usual_duration(&self) -> &'static str {
        "10 s ready-made, 5 min from source"
    }

    fn detect(&self) -> Result<String> {
        let path = find("trunk").context("trunk is not installed")?;
        let version_output = output(command("trunk").arg("--version")).context("trunk does not start")?;
        if !is_recent(&version_output) {
            bail!("trunk is too old: {version_output}");
        }
        Ok(format!("{version_output}, {}", path.display()))
    }

    fn ways(&self) -> Vec<Way> {
        cargo_install::ways(|| Tool {
            package: "trunk",
            version: VERSION.into(),
            // Trunk runs offline here, so it needs no TLS support.
            options: &["--locked", "--no-default-features"],
            release: release::platform("gnu").map(|platform| Release {
                archive: format!("{RELEASES}/v{VERSION}/trunk-{platform}.tar.gz"),
                checksum_suffix: ".sha256",
                programs: &["trunk"],
            }),
            is_in_conda: true,
        })
    }

    fn manual_instructions(&self) -> String {
        format!("run `cargo install trunk@{VERSION} --locked`")
    }
}

/// Whether the output of `trunk --version` shows 0.21 or later.
fn is_recent(version_output: &str) -> bool {
    let mut numbers =
        version_output.split_whitespace().nth(1).unwrap_or_default().split('.').map_while(|n| n.parse().ok());
    let version: (u32, u32) = (numbers.next().unwrap_or(0), numbers.next().unwrap_or(0));
    version >= (0, 21)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_from_0_21_on_are_recent() {
        assert!(is_recent("trunk 0.21.14"));
        assert!(is_recent("trunk 0.22.0-beta.1"));
        assert!(is_recent("trunk 1.0.0"));
        assert!(!is_recent("trunk 0.20.3"));
        assert!(!is_recent("garbage"));
    }
}
