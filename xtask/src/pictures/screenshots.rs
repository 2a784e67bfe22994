//! The screenshots in the manual.

use std::path::Path;

use anyhow::Result;

use super::script;
use crate::build::manual::PICTURES;
use crate::project::Project;
use crate::test::native;

/// Builds the command line and the site, and replaces the pictures in `docs/pictures/`.
pub fn take(project: &Project) -> Result<()> {
    let folder = Path::new("docs").join(PICTURES);
    let command_line = native::command_line(project)?;
    script::run_on_site(project, "take the screenshots", "xtask/screenshots.mjs", &[&folder, &command_line])
}
