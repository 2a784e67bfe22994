//! Runs `tests/embed/`, which tests the embedded page in a real browser.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::browser::Browser;
use crate::process::{command, run, tee};
use crate::project::Project;
use crate::tally::Tally;
use crate::{native, setup};

/// The SCORM packages that the tests use, with their exercises: one lesson, and the whole course.
const PACKAGES: [(&str, &[&str]); 2] = [("lesson", &["waiting-for-some"]), ("course", &[])];

/// Runs the tests on the built page.
pub fn test(project: &Project, browser: &Browser) -> Result<Tally> {
    let packages = setup::platform_packages().context("the platforms to test with are there no longer")?;
    let scorm = project.target().join("embed-test");
    package(project, &scorm)?;
    let folder = project.root().join("tests").join("embed");
    let mut node = command("node");
    node.args(["--test", "--test-reporter=tap", "--test-concurrency=2"])
        .args(suites(&folder)?)
        .env("SITE", project.dist())
        .env("SCORM_PACKAGES", &scorm)
        .env("NPM_PACKAGES", packages)
        .env("CHROME_BINARY", &browser.chrome);
    let mut tally = Tally::default();
    let status = tee(&mut node, |line| {
        if let Some(more) = Tally::of_node_line(line) {
            tally.add(more);
        }
    })?;
    Ok(tally.of_suite(status.success()))
}

/// Makes the packages with the command line, as a teacher would.
fn package(project: &Project, folder: &Path) -> Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let program = native::command_line(project)?;
    for (name, exercises) in PACKAGES {
        for version in ["1.2", "2004"] {
            let mut replicarium = command(&program);
            replicarium.arg("package").arg(project.dist()).args(exercises).args(["--scorm", version, "--to"]);
            run(replicarium.arg(folder.join(format!("{name}-{version}.zip"))))?;
        }
    }
    Ok(())
}

/// The test files, sorted.
fn suites(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).with_context(|| format!("{} can't be read", folder.display()))?;
    let mut paths: Vec<PathBuf> = entries.filter_map(|entry| entry.ok().map(|entry| entry.path())).collect();
    paths.retain(|path| path.to_string_lossy().ends_with(".test.mjs"));
    paths.sort_unstable();
    if paths.is_empty() {
        bail!("there are no tests in {}", folder.display());
    }
    Ok(paths)
}
