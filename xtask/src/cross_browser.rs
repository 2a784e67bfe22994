//! Runs `tests/browsers/`: the front page in Firefox and WebKit.

use std::path::Path;

use anyhow::{Result, ensure};

use crate::process::{command, tee};
use crate::project::Project;
use crate::serve::Site;
use crate::tally::Tally;
use crate::{node, setup};

/// Installs the browsers if they are missing, and tests the built site in `dist`.
pub fn test(project: &Project, dist: &Path) -> Result<Tally> {
    ensure!(dist.join("index.html").is_file(), "{} has no built site; run `cargo xtask build`", dist.display());
    let browsers = setup::other_browsers()?;
    let site = Site::serve(dist, "/some/path/", 0)?;
    let mut node = command("node");
    node.current_dir(project.root())
        .args(["--test", "--test-reporter=tap", "tests/browsers/story.test.mjs"])
        .env("PLAYGROUND_URL", site.url())
        .env("NPM_PACKAGES", node::folder())
        .env("FIREFOX_BINARY", browsers.firefox)
        .env("WEBKIT_DRIVER", browsers.webkit_driver)
        .env("XVFB_BINARY", browsers.xvfb);
    let mut tally = Tally::default();
    let status = tee(&mut node, |line| tally.add(Tally::of_node_line(line).unwrap_or_default()))?;
    Ok(tally.of_suite(status.success()))
}
