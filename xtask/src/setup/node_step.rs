//! Step: Node, which runs the engine's Wasm tests.

use anyhow::{Context as _, Result};

use crate::node;
use crate::setup::step::{Installer, Step};

/// Node and npm.
pub struct Node;

impl Step for Node {
    fn name(&self) -> String {
        "Node".into()
    }

    fn usual_duration(&self) -> &'static str {
        "30 s"
    }

    fn detect(&self) -> Result<String> {
        node::version().context("node or npm is not installed")
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("apt-get", node::install_node)]
    }

    fn manual_instructions(&self) -> String {
        "install Node 20 or later with npm: from https://nodejs.org, or by `brew install node`, \
         `winget install OpenJS.NodeJS.LTS` or `sudo dnf install nodejs npm`"
            .into()
    }
}
