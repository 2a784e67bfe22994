//! Step: Node, which runs the engine's Wasm tests.

use anyhow::{Context as _, Result, ensure};

use crate::setup::step::{Installer, Step};
use crate::setup::{conda, node_release};
use crate::system::{apt, node};

/// Node and npm.
#[derive(Clone, Copy)]
pub struct Node {
    /// The oldest major and minor version that works.
    oldest: [u32; 2],
}

impl Node {
    /// For the runner of Wasm tests.
    pub const FOR_WASM: Self = Self { oldest: [18, 0] };

    /// For Playwright, the linter, and the option `--test-concurrency` of Node's own test runner.
    pub const FOR_JAVASCRIPT: Self = Self { oldest: [20, 10] };

    fn check(self, version: &str) -> Result<()> {
        let numbers = version.trim_start_matches('v').split('.').map_while(|part| part.parse::<u32>().ok());
        let [major, minor] = self.oldest;
        ensure!(numbers.ge(self.oldest), "Node {major}.{minor} or later is needed, but this is {version}");
        Ok(())
    }

    /// Debian 12 and Ubuntu 24.04 offer Node 18, so the version is checked before anything is installed.
    fn install_package(self) -> Result<()> {
        self.check(&apt::offered_version("nodejs")?).context("the system's package is too old")?;
        apt::install(&["nodejs"])?;
        // Some vendors' packages include npm, and conflict with the separate one.
        if node::version().is_some() { Ok(()) } else { apt::install(&["npm"]) }
    }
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
        self.check(&version)?;
        Ok(version)
    }

    fn installers(&self) -> Vec<Installer> {
        let node = *self;
        let mut installers = vec![Installer::new("downloading it", node_release::install)];
        installers.extend(conda::installer(format!("nodejs={}", node_release::VERSION)));
        installers.push(Installer::new("apt-get", move || node.install_package()));
        installers
    }

    fn manual_instructions(&self) -> String {
        "install a current Node with npm: from https://nodejs.org, or by `brew install node`, \
         `winget install OpenJS.NodeJS.LTS` or `sudo dnf install nodejs npm`"
            .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_node_is_refused_only_where_it_cannot_work() {
        for version in ["v20.10.0", "v22.1.0", "v100.0.0", "20.19.2+dfsg-1"] {
            assert!(Node::FOR_JAVASCRIPT.check(version).is_ok(), "{version}");
        }
        for version in ["v18.19.1", "v20.9.0", "v8.17.0", "18.19.1+dfsg-6ubuntu5", ""] {
            assert!(Node::FOR_JAVASCRIPT.check(version).is_err(), "{version}");
        }
        assert!(Node::FOR_WASM.check("v18.19.1").is_ok());
    }
}
