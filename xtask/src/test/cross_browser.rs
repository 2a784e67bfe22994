//! Runs `tests/browsers/`: the front page in Firefox and WebKit.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::project::Project;
use crate::serve::Site;
use crate::setup;
use crate::system::node;
use crate::tally::Tally;
use crate::test::selection::{Selection, Test};
use crate::test::test_files;

const BASE_PATH: &str = "/some/path/";
const IN_WEBKIT: [Test; 2] = [Test { file: "guide", name: "WebKit" }, Test { file: "panic", name: "WebKit" }];

/// Installs the browsers if they are missing, and tests the built site in `dist`.
pub fn test(project: &Project, dist: &Path) -> Result<Tally> {
    ensure!(dist.join("index.html").is_file(), "{} has no built site; run `cargo xtask build`", dist.display());
    let firefox = setup::firefox()?;
    let site = Site::serve(dist, BASE_PATH, 0)?;
    Tally::run_command(with_webkit(project, &site, &Selection::ALL)?.env("FIREFOX_BINARY", firefox))
}

/// The tests that every change must pass. They need neither Firefox nor npm packages.
pub fn guide_in_webkit(project: &Project) -> Result<Tally> {
    let site = Site::serve(&project.dist(), BASE_PATH, 0)?;
    Tally::run_command(&mut with_webkit(project, &site, &Selection::Only(&IN_WEBKIT))?)
}

fn with_webkit(project: &Project, site: &Site, selection: &Selection) -> Result<Command> {
    let webkit = setup::webkit()?;
    let mut node = test_files::node(&project.root().join(test_files::BROWSERS), selection)?;
    node.env("PLAYGROUND_URL", site.url())
        .env("NPM_PACKAGES", node::folder())
        .env("WEBKIT_DRIVER", webkit.driver)
        .env("XVFB_BINARY", webkit.xvfb);
    Ok(node)
}
