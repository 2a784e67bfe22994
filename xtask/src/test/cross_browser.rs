//! Runs `tests/browsers/`: the front page in Firefox and WebKit.

use std::path::Path;

use anyhow::{Result, ensure};

use crate::project::Project;
use crate::serve::Site;
use crate::setup;
use crate::system::node;
use crate::tally::Tally;
use crate::test::selection::Selection;
use crate::test::test_files;

/// Installs the browsers if they are missing, and tests the built site in `dist`.
pub fn test(project: &Project, dist: &Path) -> Result<Tally> {
    ensure!(dist.join("index.html").is_file(), "{} has no built site; run `cargo xtask build`", dist.display());
    let browsers = setup::other_browsers()?;
    let site = Site::serve(dist, "/some/path/", 0)?;
    let mut node = test_files::node(&project.root().join(test_files::BROWSERS), &Selection::ALL)?;
    node.env("PLAYGROUND_URL", site.url())
        .env("NPM_PACKAGES", node::folder())
        .env("FIREFOX_BINARY", browsers.firefox)
        .env("WEBKIT_DRIVER", browsers.webkit_driver)
        .env("XVFB_BINARY", browsers.xvfb);
    Tally::of_command(&mut node)
}
