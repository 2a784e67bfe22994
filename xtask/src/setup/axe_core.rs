//! Step: axe-core, which the end-to-end tests use to check accessibility.

use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::node;
use crate::setup::step::{Installer, Step};

/// The accessibility checker.
pub struct AxeCore;

/// The script the tests put into the page.
pub fn script() -> Option<PathBuf> {
    Some(node::package("axe-core")?.join("axe.min.js")).filter(|path| path.is_file())
}

impl Step for AxeCore {
    fn name(&self) -> String {
        "axe-core".into()
    }

    fn usual_duration(&self) -> &'static str {
        "5 s"
    }

    fn detect(&self) -> Result<String> {
        Ok(script().context("axe-core is not installed")?.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("npm", || node::install("axe-core", "4"))]
    }

    fn manual_instructions(&self) -> String {
        "install Node with npm".into()
    }
}
