//! The checks of JavaScript: lints for source and tests, and types for source.

mod files;
mod types;

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::system::process::{command, run};

/// Runs `eslint` from `modules` on every file that is not exempt.
pub fn lint(project: &Project, modules: &Path) -> Result<()> {
    let files = files::checked(project.root())?;
    println!("{} files", files.len());
    let mut node = command("node");
    node.current_dir(project.root()).env("NODE_PATH", modules).arg(modules.join("eslint/bin/eslint.js"));
    run(node.args(["--config", "eslint.config.cjs", "--max-warnings", "0"]).args(files)).context("ESLint does not pass")
}

/// Runs `tsc` from `modules` on every source file that is not exempt.
pub fn check_types(project: &Project, modules: &Path) -> Result<()> {
    let sources = files::checked(project.root())?.into_iter().filter(|file| !files::is_test(file));
    let (for_browsers, for_node): (Vec<_>, Vec<_>) =
        sources.partition(|file| file.starts_with("static/") || file.starts_with("docs/"));
    println!("{} files for browsers, {} for Node", for_browsers.len(), for_node.len());
    let in_browsers = types::check(project, modules, types::Platform::Browser, &for_browsers);
    let in_node = types::check(project, modules, types::Platform::Node, &for_node);
    in_browsers.and(in_node)
}
