//! Runs a script that takes pictures of the site in Chrome.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::build::{self, Mode};
use crate::project::Project;
use crate::serve::Site;
use crate::setup::Need;
use crate::system::headings::under;
use crate::system::node;
use crate::system::process::{command, run};

/// Builds and serves the site, and runs a script with the site's address and these paths as its arguments.
pub fn run_on_site(project: &Project, heading: &str, file: &str, paths: &[&Path]) -> Result<()> {
    let ready = Mode::Small.set_up(project, Need::SITE)?;
    let browser = ready.browser.as_ref().context("the set-up found no browser")?;
    build::build(project, ready.toolchain, Mode::Small)?;
    let site = Site::serve(&project.dist(), "/", 0)?;
    let mut script = command("node");
    script.current_dir(project.root()).args([file, site.url()]).args(paths);
    script.env("NPM_PACKAGES", node::folder()).env("CHROME_BINARY", &browser.chrome);
    under(heading, || run(&mut script)).0
}
