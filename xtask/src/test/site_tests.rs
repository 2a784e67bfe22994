//! The commands for the tests that drive a real browser with Playwright.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::setup;
use crate::setup::browser::Browser;
use crate::system::process::{command, run};
use crate::test::selection::{Selection, Test};
use crate::test::{native, test_files};

/// The SCORM packages that the tests use, with their arguments: one lesson with only the lab, and the whole course.
const PACKAGES: [(&str, &[&str]); 2] = [("lesson", &["waiting-for-some", "--lab-only"]), ("course", &[])];

/// The tests of the built site.
pub fn site(project: &Project, browser: &Browser, selection: &Selection) -> Result<Command> {
    let scorm = project.target().join("embed-test");
    package(project, &scorm)?;
    let mut node = node(project, browser, test_files::SITE, selection)?;
    node.env("SITE", project.dist()).env("SCORM_PACKAGES", &scorm);
    Ok(node)
}

/// The tests of the lab and the course.
pub fn lab(project: &Project, browser: &Browser, selection: &Selection) -> Result<Command> {
    with_lab(project, node(project, browser, test_files::LAB, selection)?)
}

/// A script in `tests/lab/` that takes screenshots or measures.
pub fn lab_script(project: &Project, browser: &Browser, file: &str) -> Result<Command> {
    let mut node = command("node");
    node.current_dir(project.root().join(test_files::LAB)).args(["--test-reporter=tap", file]);
    with_lab(project, with_browser(node, browser)?)
}

fn with_lab(project: &Project, mut node: Command) -> Result<Command> {
    node.env("SITE", project.dist()).env("REPLICARIUM_PROGRAM", native::command_line(project)?);
    node.env("LAB_ENGINE", native::example(project, "lab-engine")?);
    Ok(node)
}

/// Tests of the built site that need neither SCORM packages nor any other native code.
pub fn pages(project: &Project, browser: &Browser, tests: &[Test]) -> Result<Command> {
    let mut node = node(project, browser, test_files::SITE, &Selection::Only(tests))?;
    node.env("SITE", project.dist());
    Ok(node)
}

/// The tests that install the npm `package` beside React, Vite and reveal.js.
pub fn frameworks(project: &Project, browser: &Browser, package: &Path, selection: &Selection) -> Result<Command> {
    let mut node = node(project, browser, test_files::FRAMEWORKS, selection)?;
    node.env("SITE", project.dist()).env("REPLICARIUM_PACKAGE", package);
    Ok(node)
}

/// The tests of a teacher's course, with the command of the npm `package`.
pub fn course(project: &Project, browser: &Browser, package: &Path, selection: &Selection) -> Result<Command> {
    let mut node = node(project, browser, test_files::COURSE, selection)?;
    node.env("SITE", project.dist()).env("REPLICARIUM_PACKAGE", package);
    Ok(node)
}

/// The test that starts this program's `serve`.
pub fn serve(project: &Project, browser: &Browser) -> Result<Command> {
    let mut node = node(project, browser, test_files::SERVE, &Selection::ALL)?;
    node.env("XTASK", env::current_exe().context("this program can't find itself")?);
    node.env("CARGO_TARGET_DIR", project.target());
    Ok(node)
}

/// The tests that start Trunk, which finds the programs of the built site ready.
pub fn trunk(project: &Project, browser: &Browser, is_optimized: bool) -> Result<Command> {
    setup::trunk()?;
    let mut node = node(project, browser, test_files::TRUNK, &Selection::ALL)?;
    node.env("SITE", project.dist()).env("CARGO_TARGET_DIR", project.target());
    node.env("TRUNK_BUILD_RELEASE", is_optimized.to_string());
    Ok(node)
}

fn node(project: &Project, browser: &Browser, folder: &str, selection: &Selection) -> Result<Command> {
    with_browser(test_files::node(&project.root().join(folder), selection)?, browser)
}

fn with_browser(mut node: Command, browser: &Browser) -> Result<Command> {
    crate::system::node::package("playwright-core").context("Playwright is not installed")?;
    node.env("NPM_PACKAGES", crate::system::node::folder()).env("CHROME_BINARY", &browser.chrome);
    Ok(node)
}

/// Makes the packages with the command line, as a teacher would.
fn package(project: &Project, folder: &Path) -> Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let program = native::command_line(project)?;
    for (name, arguments) in PACKAGES {
        for version in ["1.2", "2004"] {
            let mut replicarium = command(&program);
            replicarium.arg("package").arg(project.dist()).args(arguments).args(["--scorm", version, "--to"]);
            run(replicarium.arg(folder.join(format!("{name}-{version}.zip"))))?;
        }
    }
    Ok(())
}
