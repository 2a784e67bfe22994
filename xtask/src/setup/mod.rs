//! Finds or installs the tools that the builds and tests need, step by step.

pub mod browser;
mod cargo_install;
mod chrome;
mod chrome_for_testing;
mod conda;
mod download;
mod javascript_tools;
mod libraries;
mod lint_toolchain;
mod mdbook;
mod node_release;
mod node_step;
mod npm_packages;
mod other_browsers;
mod release;
mod splitter;
mod staging;
mod step;
mod toolchain;
mod trunk;
mod wasm_bindgen;
mod wasm_bindgen_source;
mod wasm_opt;
mod wasm_pack;
mod wasm_std;
mod wasm_target;

use std::path::PathBuf;

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::setup::browser::Browser;
pub use crate::setup::conda::install as conda_install;
pub use crate::setup::libraries::Library;
pub use crate::setup::lint_toolchain::LintToolchain;
use crate::setup::node_step::Node;
use crate::setup::other_browsers::{Firefox, WebKit, WebKitPrograms};
pub use crate::setup::splitter::SPLITTER;
use crate::setup::step::Step;
pub use crate::setup::toolchain::{TARGET, Toolchain};
pub use crate::setup::wasm_bindgen::{TEST_RUNNER, WITHOUT_NAMES, bindgen};
use crate::system::process::Beside;

/// A supported wasm-opt, if one is installed. The page also builds without one.
pub fn wasm_opt() -> Option<PathBuf> {
    wasm_opt::installed()
}

/// Whether the pinned splitter is installed. The page also builds without it.
pub fn has_splitter() -> bool {
    splitter::Splitter.detect().is_ok()
}

/// Gets the tools that only an optimized build uses.
pub fn optimizers() -> Result<()> {
    step::run(&[Box::new(wasm_opt::WasmOpt), Box::new(splitter::Splitter)])
}

/// Gets mdBook, and returns whether it is installed. It is no [`Need`], so that the front page never waits for it.
pub fn mdbook() -> Result<bool> {
    step::run(&[Box::new(mdbook::MdBook)])?;
    Ok(mdbook::MdBook.detect().is_ok())
}

/// Gets Trunk. It is no [`Need`], because only its own suite needs it.
pub fn trunk() -> Result<()> {
    step::run(&[Box::new(trunk::Trunk)])
}

/// Gets only a toolchain that builds for Wasm.
pub fn wasm_toolchain() -> Result<Toolchain> {
    step::run(&[Box::new(wasm_target::WasmTarget)])?;
    Toolchain::find()
}

/// Gets the Rust that judges lints and format.
pub fn lint_toolchain() -> Result<LintToolchain> {
    step::run(&[Box::new(lint_toolchain::LintRust)])?;
    LintToolchain::find()
}

/// Gets only the runner of Wasm tests, and prints nothing if it is there.
pub fn test_runner(project: &Project) -> Result<()> {
    let runner = wasm_bindgen::TestRunner(wasm_bindgen::WasmBindgen::from_project(project)?);
    if runner.detect().is_ok() { Ok(()) } else { step::run(&[Box::new(runner)]) }
}

/// Gets wasm-pack, which only its own suite needs.
pub fn wasm_pack() -> Result<()> {
    step::run(&[Box::new(wasm_pack::WasmPack)])
}

/// Gets the workshop's libraries, and returns whether they are there. The front page never waits for them either.
pub fn libraries() -> Result<bool> {
    step::run(&[Box::new(libraries::Libraries)])?;
    Ok(libraries::Libraries.detect().is_ok())
}

/// Gets Node and the tools that check JavaScript, and returns the folder with their packages.
pub fn javascript_tools() -> Result<PathBuf> {
    step::run(&[Box::new(Node), Box::new(javascript_tools::JavaScriptTools)])?;
    Ok(javascript_tools::modules())
}

/// Installs Firefox and its driver if they are missing, and returns its path.
pub fn firefox() -> Result<PathBuf> {
    step::run(&[Box::new(Node), Box::new(Firefox), Box::new(npm_packages::PUPPETEER)])?;
    other_browsers::firefox()
}

/// Installs WebKit if it is missing. It is no [`Need`], because only Linux has it.
pub fn webkit() -> Result<WebKitPrograms> {
    step::run(&[Box::new(Node), Box::new(WebKit)])?;
    WebKitPrograms::find()
}

/// What a command may need in addition to the tools that build the page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// The runner of Wasm tests, and Node.
    TestRunner,
    /// Playwright, axe-core and a recent Node.
    Playwright,
    /// Third-party implementations of the learning platforms' protocols.
    Platforms,
    /// What the tests of the npm package use.
    PackageTests,
    /// Chrome with its driver.
    Browser,
}

impl Need {
    pub const ALL: &[Self] = &[Self::TestRunner, Self::Playwright, Self::Platforms, Self::PackageTests, Self::Browser];

    /// For driving the built site.
    pub const SITE: &[Self] = &[Self::Playwright, Self::Browser];
}

/// The steps for these needs. The first one gets the toolchain.
fn steps(project: &Project, needs: &[Need]) -> Result<Vec<Box<dyn Step>>> {
    let bindgen = || wasm_bindgen::WasmBindgen::from_project(project);
    let mut steps: Vec<Box<dyn Step>> = vec![Box::new(wasm_target::WasmTarget), Box::new(bindgen()?)];
    if needs.contains(&Need::TestRunner) {
        steps.push(Box::new(wasm_bindgen::TestRunner(bindgen()?)));
    }
    // Node comes before the npm packages, so that the error names it if it is missing.
    if needs.iter().any(|need| matches!(need, Need::Playwright | Need::PackageTests | Need::TestRunner)) {
        steps.push(Box::new(Node));
    }
    for (need, packages) in [
        (Need::Playwright, npm_packages::PLAYWRIGHT),
        (Need::Platforms, npm_packages::PLATFORMS),
        (Need::PackageTests, npm_packages::PACKAGE_TESTS),
    ] {
        if needs.contains(&need) {
            steps.push(Box::new(packages));
        }
    }
    if needs.contains(&Need::Browser) {
        steps.push(Box::new(chrome::Chrome));
    }
    Ok(steps)
}

/// The result of the setup.
pub struct Ready {
    /// The toolchain to build Wasm with.
    pub toolchain: Toolchain,
    /// The browser to test with, if one is needed and installed.
    pub browser: Option<Browser>,
}

/// Runs the steps, and installs only what is missing.
///
/// Checking a step is quick, so every command starts with this. An interruption leaves no partial installation that a
/// later run would mistake for a complete one.
pub fn setup(project: &Project, needs: &[Need]) -> Result<Ready> {
    setup_beside(project, needs, None)
}

/// Starts background work that needs only the Wasm toolchain.
pub type Work<'a> = &'a dyn Fn(Toolchain) -> Result<Beside>;

/// Like [`setup`], but runs `work` in the background if a step has something to install.
///
/// Much of the setup uses one core or waits for a server, so the work adds little time.
pub fn setup_beside(project: &Project, needs: &[Need], work: Option<Work>) -> Result<Ready> {
    let steps = steps(project, needs)?;
    step::run_range(&steps, 0..1)?;
    let beside = match work {
        Some(work) if steps.iter().any(|step| step.without().is_none() && step.detect().is_err()) => {
            Some(work(Toolchain::find()?)?)
        }
        _ => None,
    };
    step::run_range(&steps, 1..steps.len())?;
    if let Some(beside) = beside {
        println!("Waiting for the front page, which has been compiling beside these steps.");
        beside.finish(None).context("the page can't be compiled")?;
    }
    let ready = present(needs)?;
    if needs.contains(&Need::Browser) && ready.browser.is_none() {
        bail!("the browser is there no longer");
    }
    Ok(ready)
}

/// The tools that are already installed.
pub fn present(needs: &[Need]) -> Result<Ready> {
    let toolchain = Toolchain::find().context("no toolchain builds for Wasm")?;
    let browser = if needs.contains(&Need::Browser) { browser::find().ok() } else { None };
    Ok(Ready { toolchain, browser })
}
