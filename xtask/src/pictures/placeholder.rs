//! The pictures that the page shows until its program has arrived.

use std::path::Path;

use anyhow::Result;

use super::script;
use crate::project::Project;

/// Builds the site, and replaces the pictures in `static/placeholder/pictures/`.
pub fn record(project: &Project) -> Result<()> {
    let folder = Path::new("static/placeholder/pictures");
    script::run_on_site(project, "record the placeholder", "xtask/placeholder.mjs", &[folder])
}
