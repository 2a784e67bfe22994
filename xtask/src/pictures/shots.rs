//! Screenshots of the built page.

use std::env;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::build;
use crate::project::Project;
use crate::setup::Need;
use crate::system::headings::under;
use crate::tally::Tally;
use crate::test::site_tests;

/// Builds the page and saves screenshots of its views in `out`. Returns whether all succeeded.
///
/// `tests/lab/shots.mjs` defines the views.
pub fn shots(project: &Project, out: &Path) -> Result<bool> {
    let ready = build::Mode::Small.set_up(project, Need::SITE)?;
    let browser = ready.browser.as_ref().context("the set-up found no browser")?;
    build::build(project, ready.toolchain, build::Mode::Small)?;
    let out = env::current_dir().context("the current folder can't be read")?.join(out);
    fs::create_dir_all(&out).with_context(|| format!("{} can't be created", out.display()))?;
    let mut script = site_tests::lab_script(project, browser, "shots.mjs")?;
    let (tally, _) = under("pictures", || Tally::run_command(script.env("SHOTS_DIR", &out)));
    let tally = tally?;
    println!("\nthe pictures are in {}", out.display());
    Ok(tally.failed == 0)
}
