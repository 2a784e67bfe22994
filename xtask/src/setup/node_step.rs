//! Step: Node, which runs the engine's Wasm tests.

use anyhow::{Context as _, Result, ensure};

use crate::setup::step::{Installer, Step};
use crate::setup::{conda, node_release};
use crate::system::{apt, node};

/// The oldest major version that the project supports.
const OLDEST: u32 = 26;

/// Node and npm.
pub struct Node;

fn check(version: &str) -> Result<()> {
    let major = version.trim_start_matches('v').split('.').next().and_then(|major| major.parse::<u32>().ok());
    ensure!(major.is_some_and(|major| major >= OLDEST), "Node {OLDEST} or later is needed, but this is {version}");
    Ok(())
}

/// Many systems offer an older Node, so the version is checked before anything is installed.
fn install_package() -> Result<()> {
    check(&apt::offered_version("nodejs")?).context("the system's package is too old")?;
    apt::install(&["nodejs"])?;
    // Some vendors' packages include npm, and conflict with the separate one.
    if node::version().is_some() { Ok(()) } else { apt::install(&["npm"]) }
}

impl Step for Node {
    fn name(&self) -> String {
        "Node".into()
    }

    fn usual_duration(&self) -> &'static str {
        "30 s"
    }

    fn detect(&self) -> Result<String> {
        let version = node::version().context("node or npm is not installed")?;
        check(&version)?;
        Ok(version)
    }

    fn installers(&self) -> Vec<Installer> {
        let mut installers = vec![Installer::new("downloading it", node_release::install)];
        installers.extend(conda::installer(format!("nodejs={OLDEST}")));
        installers.push(Installer::new("apt-get", install_package));
        installers
    }

    fn manual_instructions(&self) -> String {
        format!(
            "install Node {OLDEST} or later with npm: from https://nodejs.org, or by `brew install node` or \
             `winget install OpenJS.NodeJS.LTS`. On Linux, Node's own builds need libatomic: \
             `sudo apt-get install libatomic1` or `sudo dnf install libatomic`"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_node_is_refused() {
        for version in ["v26.0.0", "v100.0.0", "26.13.1+dfsg-1"] {
            assert!(check(version).is_ok(), "{version}");
        }
        for version in ["v25.9.0", "v8.17.0", "18.19.1+dfsg-6ubuntu5", ""] {
            assert!(check(version).is_err(), "{version}");
        }
    }
}
