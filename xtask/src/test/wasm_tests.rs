//! The commands that run tests as Wasm.

use std::ffi::OsString;
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::build::QUICK_BUILD;
use crate::project::Project;
use crate::setup::browser::Browser;
use crate::setup::{self, Ready, TARGET, TEST_RUNNER};
use crate::system::process::{command, tee};
use crate::tally::Tally;
use crate::test::native;
use crate::test::suite::Suite;

/// `cargo test` for Wasm in Node.
pub fn wasm(project: &Project, ready: &Ready) -> Command {
    let mut cargo = native::cargo_test(project);
    cargo.args(["--target", TARGET]).env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", TEST_RUNNER);
    ready.toolchain.choose_for(&mut cargo, project);
    cargo
}

/// `cargo test` for the programs of these suites, with the libraries of the quick site.
pub fn test_command(project: &Project, ready: &Ready, suites: &[Suite]) -> Command {
    let mut cargo = wasm(project, ready);
    cargo.args(QUICK_BUILD).args(["--package", "replicarium-engine", "--package", "headless-rust"]);
    for program in suites.iter().flat_map(|suite| suite.wasm_programs()) {
        cargo.args(["--test", program]);
    }
    cargo
}

/// Runs one test program for a plain `cargo test --target wasm32-unknown-unknown`. Returns whether it passed.
pub fn run_program(project: &Project, arguments: &[OsString]) -> Result<bool> {
    setup::test_runner(project)?;
    let status = command(TEST_RUNNER).args(arguments).status();
    Ok(status.with_context(|| format!("{TEST_RUNNER} can't be started"))?.success())
}

/// Judges a student's protocol as Wasm, in Node or in Chrome. Returns whether it keeps every guarantee.
pub fn student(project: &Project, ready: &Ready, in_chrome: bool) -> Result<bool> {
    let mut cargo = wasm(project, ready);
    // A Wasm stack trace would only bury the judge's report.
    cargo.args(["--package", "student"]).env("NODE_OPTIONS", "--stack-trace-limit=0").env("RUST_BACKTRACE", "0");
    if in_chrome {
        in_browser(&mut cargo, project, ready.browser.as_ref().context("there is no browser with its driver")?)?;
        cargo.env("WASM_BINDGEN_USE_BROWSER", "1");
    }
    let mut tally = Tally::default();
    let status = tee(&mut cargo, |line| tally.add(Tally::from_line(line).unwrap_or_default()))?;
    Ok(tally.with_suite_result(status.success()).failed == 0)
}

/// Makes wasm-bindgen's test runner use this browser and driver.
pub fn in_browser(cargo: &mut Command, project: &Project, browser: &Browser) -> Result<()> {
    // The runner would prefer any of these.
    for name in ["GECKODRIVER", "SAFARIDRIVER", "CHROMEDRIVER", "MSEDGEDRIVER"] {
        cargo.env_remove(name).env_remove(format!("{name}_REMOTE"));
    }
    cargo.env("CHROMEDRIVER", &browser.driver).env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", browser.capabilities(project)?);
    Ok(())
}
