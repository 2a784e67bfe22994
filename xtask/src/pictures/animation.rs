//! The README's animation of the front page.

use anyhow::{Context as _, Result};

use crate::build::{self, Mode};
use crate::project::Project;
use crate::serve::Site;
use crate::setup::Need;
use crate::system::headings::under;
use crate::system::node;
use crate::system::process::{command, run};

/// A GIF encoder and a PNG decoder.
const PACKAGES: [(&str, &str); 2] = [("gifenc", "1"), ("pngjs", "7")];

/// Builds the site, follows the front page's captions in Chrome, and writes `docs/front-page.gif`.
pub fn record(project: &Project) -> Result<()> {
    let ready = Mode::Small.set_up(project, Need::SITE)?;
    let browser = ready.browser.as_ref().context("the set-up found no browser")?;
    build::build(project, ready.toolchain, Mode::Small)?;
    for (name, version) in PACKAGES.into_iter().filter(|(name, _)| node::package(name).is_none()) {
        node::install(name, version)?;
    }
    let site = Site::serve(&project.dist(), "/", 0)?;
    let mut script = command("node");
    script.current_dir(project.root()).args(["xtask/animation.mjs", site.url(), "docs/front-page.gif"]);
    script.env("NPM_PACKAGES", node::folder()).env("CHROME_BINARY", &browser.chrome);
    under("record the animation", || run(&mut script)).0
}
