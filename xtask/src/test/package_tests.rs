//! The packaging test: pack, install the tarball without a network, and run it in Node.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::system::files;
use crate::system::files::write;
use crate::system::process::{command, quietly, tee};
use crate::tally::Tally;
use crate::test::selection::Selection;
use crate::test::{native, test_files};

/// Installs the package as a user would, and tests what was installed. `cli` selects among `tests/cli/`.
pub fn test(project: &Project, package: &Path, selection: &Selection, cli: Option<&Selection>) -> Result<Tally> {
    // Install outside the checkout, so that nothing works only because the sources are nearby.
    let temporary = tempfile::tempdir().context("no temporary folder can be created")?;
    let folder = temporary.path().to_owned();
    let tarball = pack(package, &folder)?;
    write(&folder.join("package.json"), "{ \"name\": \"user\", \"private\": true, \"type\": \"module\" }\n")?;
    let mut npm = command("npm");
    npm.current_dir(&folder).args(["install", "--offline", "--no-audit", "--no-fund"]).arg(&tarball);
    quietly(&mut npm, None)?;

    let native = folder.join("native.json");
    let program = native::command_line(project)?;
    write(&native, native_runs(project, &program)?)?;
    let tests = project.root().join(test_files::NPM);
    files::copy_folder(&tests, &folder)?;
    files::copy_folder(&project.root().join("tests/fixtures/released"), &folder.join("released"))?;
    copy_example(project, &folder.join("example"))?;
    let mut node = test_files::node(&folder, selection)?;
    node.env("REPLICARIUM_NATIVE", &native)
        .env("NPM_PACKAGES", crate::system::node::folder())
        .env("REPLICARIUM_PROGRAM", &program)
        .env("REPLICARIUM_SITE", project.dist());
    let mut tally = Tally::run_part(&mut node, selection)?;
    if let Some(cli) = cli {
        let name = if cfg!(windows) { "replicarium.cmd" } else { "replicarium" };
        let mut cargo = native::tests(project);
        cargo.env("REPLICARIUM_NPM_COMMAND", folder.join("node_modules/.bin").join(name));
        cargo.args(["--test", "cli"]).args(native::with_slow_tests());
        tally.add(Tally::run_command(cargo.args(cli.rust_arguments()))?);
    }
    let is_selected = |name: &str| !matches!(selection, Selection::Matching(filter) if !name.contains(filter));
    for configuration in files::below(&tests)?.iter().filter(|name| name.starts_with("tsconfig") && is_selected(name)) {
        tally.add(check_types(&folder, configuration)?);
    }
    Ok(tally)
}

/// Copies the example project, with its libraries from the cache.
fn copy_example(project: &Project, to: &Path) -> Result<()> {
    files::copy_folder(&project.root().join(test_files::NPM_EXAMPLE).join("tests"), &to.join("tests"))?;
    for name in ["fast-check", "pure-rand"] {
        let library = crate::system::node::package(name).with_context(|| format!("{name} is not installed"))?;
        files::copy_folder(&library, &to.join("node_modules").join(name))?;
    }
    Ok(())
}

/// Packs the package, and returns the tarball's path.
fn pack(package: &Path, folder: &Path) -> Result<PathBuf> {
    let mut npm = command("npm");
    npm.current_dir(package).args(["pack", "--pack-destination"]).arg(folder);
    quietly(&mut npm, None)?;
    let entries = fs::read_dir(folder).with_context(|| format!("{} can't be read", folder.display()))?;
    let mut paths = entries.filter_map(|entry| entry.ok().map(|entry| entry.path()));
    paths.find(|path| path.extension().is_some_and(|extension| extension == "tgz")).context("npm packed no tarball")
}

/// The native command line's report for each built-in scenario, as a JSON array.
fn native_runs(project: &Project, program: &Path) -> Result<String> {
    let replicarium = |arguments: &[&str]| {
        let what = || format!("`replicarium {}` failed", arguments.join(" "));
        let output = command(program).current_dir(project.root()).args(arguments).output().with_context(what)?;
        // Exit code 1 means a failed expectation. Its report is compared like any other.
        if !matches!(output.status.code(), Some(0 | 1)) || output.stdout.is_empty() {
            bail!("{}: {}", what(), String::from_utf8_lossy(&output.stderr).trim());
        }
        String::from_utf8(output.stdout).with_context(what)
    };
    let mut runs = Vec::new();
    for line in replicarium(&["scenarios"])?.lines().filter(|line| !line.starts_with(' ')) {
        runs.push(replicarium(&["run", line, "--json"])?);
    }
    if runs.is_empty() {
        bail!("there is no built-in scenario to compare");
    }
    Ok(format!("[{}]\n", runs.join(",\n")))
}

/// Type-checks a program that uses the package.
fn check_types(folder: &Path, configuration: &str) -> Result<Tally> {
    let compiler = crate::system::node::package("typescript").context("TypeScript is not installed")?.join("bin/tsc");
    let mut node = command("node");
    let status = tee(node.current_dir(folder).arg(compiler).args(["--project", configuration]), |_| ())?;
    println!("{} {configuration}", if status.success() { "ok" } else { "not ok" });
    Ok(Tally::single(status.success()))
}
