//! The README's animation of the front page.

use anyhow::Result;

use super::script;
use crate::project::Project;
use crate::setup::{self, Need};
use crate::system::node;

/// A GIF encoder and a PNG decoder.
const PACKAGES: [(&str, &str); 2] = [("gifenc", "1.0.3"), ("pngjs", "7.0.0")];

/// Builds the site, follows the front page's captions in Chrome, and writes `docs/front-page.gif`.
pub fn record(project: &Project) -> Result<()> {
    setup::setup(project, Need::SITE)?;
    for (name, version) in PACKAGES.into_iter().filter(|(name, _)| node::package(name).is_none()) {
        node::install(name, version)?;
    }
    script::run_on_site(project, "record the animation", "xtask/animation.mjs", &["docs/front-page.gif".as_ref()])
}
