//! Format, lints, types, docs and licences.

pub mod javascript;
pub mod shell;

use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::build::notices;
use crate::project::Project;
use crate::setup::{self, LintToolchain};
use crate::system::headings::under;
use crate::system::process::{command, find, quietly, run};

/// Fetches the advisory database.
const DATABASE: [&str; 3] = ["deny", "fetch", "db"];

/// The time limit for that.
const DATABASE_LIMIT: Duration = Duration::from_secs(60);

/// Runs every check, or only those of JavaScript, and continues when one fails. Returns whether all passed.
pub fn check(project: &Project, only_javascript: bool) -> bool {
    let mut failed = Vec::new();
    if !only_javascript {
        check_rust(project, &mut failed);
    }
    // These come last: on a fresh machine the tests, which CI runs at the same time, have installed Node by now.
    check_javascript(project, &mut failed);
    if !only_javascript {
        note("ShellCheck", under("ShellCheck", || shell::lint(project)).0, &mut failed);
    }
    println!();
    if failed.is_empty() {
        println!("all checks passed");
    } else {
        println!("failed: {}", failed.join(", "));
    }
    failed.is_empty()
}

fn check_javascript(project: &Project, failed: &mut Vec<&str>) {
    match under("JavaScript tools", setup::javascript_tools).0 {
        Ok(modules) => {
            note("ESLint", under("ESLint", || javascript::lint(project, &modules)).0, failed);
            note("tsc", under("tsc", || javascript::check_types(project, &modules)).0, failed);
        }
        Err(error) => note("JavaScript tools", Err(error), failed),
    }
}

fn check_lints(project: &Project, toolchain: &LintToolchain, failed: &mut Vec<&str>) {
    let checks: [(&str, &[&str]); 4] = [
        ("format", &["fmt", "--all", "--check"]),
        ("lints, everything", &["check", "--workspace", "--all-targets", "--test=tikv", "--all-features"]),
        // With the examples, the crates have the features that the lints have just checked them with.
        ("docs", &["doc", "--no-deps", "--workspace", "--all-features", "--lib", "--examples"]),
        ("lints, engine only", &["check", "--package", "replicarium", "--lib", "--no-default-features"]),
    ];
    for (name, arguments) in checks {
        note(name, under(name, || run(toolchain.cargo(project).args(arguments))).0, failed);
    }
}

fn check_rust(project: &Project, failed: &mut Vec<&str>) {
    match setup::lint_toolchain() {
        Ok(toolchain) => check_lints(project, &toolchain, failed),
        Err(error) => {
            note("format, lints and docs", Err(error), failed);
            println!("Format, lints and docs are not checked, so this command will fail. The other checks still run.");
        }
    }
    note("wasm-pack's build", under("wasm-pack's build", || check_wasm_tests(project)).0, failed);
    note("licence notices", under("licence notices", || notices::check(project)).0, failed);
    if find("cargo-deny").is_some() {
        let deny = &["deny", "--workspace", "check", "licenses", "bans", "sources"];
        note("licences", under("licences", || cargo(project, deny)).0, failed);
        // The advisory database needs the network, and an offline machine must not fail the check.
        let fetch = || quietly(command("cargo").current_dir(project.root()).args(DATABASE), Some(DATABASE_LIMIT));
        if under("advisory database", fetch).0.is_err() {
            println!("advisories are not checked: their database can't be fetched");
        } else {
            let deny = &["deny", "--workspace", "--offline", "check", "advisories"];
            note("advisories", under("advisories", || cargo(project, deny)).0, failed);
        }
    } else {
        println!("\nlicences and advisories are not checked: cargo-deny is not installed");
    }
}

/// Checks that everything compiles that `wasm-pack test` builds.
fn check_wasm_tests(project: &Project) -> Result<()> {
    let mut cargo = command("cargo");
    cargo.current_dir(project.root()).args(["check", "--tests", "--examples", "--bins", "--target", setup::TARGET]);
    setup::wasm_toolchain()?.choose_for(&mut cargo, project);
    run(&mut cargo).context("`wasm-pack test` would not compile")
}

fn note<'a>(name: &'a str, result: Result<()>, failed: &mut Vec<&'a str>) {
    if let Err(error) = result {
        println!("error: {error:#}");
        failed.push(name);
    }
}

fn cargo(project: &Project, arguments: &[&str]) -> Result<()> {
    run(command("cargo").current_dir(project.root()).args(arguments))
}
