//! Step: TypeScript, which checks the types of the npm package.

use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::node;
use crate::setup::step::{Installer, Step};

/// The compiler.
pub struct TypeScript;

/// The compiler's program for Node.
pub fn compiler() -> Option<PathBuf> {
    Some(node::package("typescript")?.join("bin").join("tsc")).filter(|path| path.is_file())
}

impl Step for TypeScript {
    fn name(&self) -> String {
        "TypeScript".into()
    }

    fn usual_duration(&self) -> &'static str {
        "10 s"
    }

    fn detect(&self) -> Result<String> {
        Ok(compiler().context("TypeScript is not installed")?.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("npm", || node::install("typescript", "5"))]
    }

    fn manual_instructions(&self) -> String {
        "install Node with npm".into()
    }
}
