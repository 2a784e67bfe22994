//! Steps: wasm-bindgen's command-line tools, of exactly the locked version.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::setup::cargo_install;
use crate::setup::download::Checksum;
use crate::setup::release::{self, Release};
use crate::setup::step::{Installer, Step};
use crate::setup::wasm_bindgen_source;
use crate::system::process::{command, find, output};

const REPOSITORY: &str = "wasm-bindgen/wasm-bindgen";

const BINDGEN: &str = "wasm-bindgen";
pub const TEST_RUNNER: &str = "wasm-bindgen-test-runner";

/// The program of `xtask/bindgen`, which stands in for `wasm-bindgen` and has a third of its dependencies.
const STAND_IN: &str = "replicarium-bindgen";

/// The options that leave out the names of functions.
pub const WITHOUT_NAMES: [&str; 2] = ["--no-demangle", "--remove-name-section"];

/// The command that makes a program's bindings for JavaScript.
pub fn bindgen(project: &Project) -> Result<Command> {
    find_bindgen(&project.locked_version(BINDGEN)?).map(command)
}

fn find_bindgen(version: &str) -> Result<PathBuf> {
    find_version(BINDGEN, version).or_else(|error| find_version(STAND_IN, version).map_err(|_| error))
}

/// The tools refuse Wasm that was built with another version of the library.
fn find_version(program: &str, version: &str) -> Result<PathBuf> {
    let path = find(program).with_context(|| format!("{program} is not installed"))?;
    // A stand-in of an earlier checkout refuses the options that it doesn't know.
    let options: &[&str] = if program == STAND_IN { &WITHOUT_NAMES } else { &[] };
    let found = output(command(program).args(options).arg("--version")).unwrap_or_default();
    ensure!(found.split_whitespace().nth(1) == Some(version), "{program} is of another version: {found}");
    Ok(path)
}

fn release(version: &str) -> Option<Release> {
    let platform = release::platform("musl")?;
    let file = format!("{version}/wasm-bindgen-{version}-{platform}.tar.gz");
    Some(Release::on_github(REPOSITORY, &file, Checksum::Published(".sha256sum"), &[BINDGEN, TEST_RUNNER]))
}

/// `wasm-bindgen`, or its stand-in.
pub struct WasmBindgen {
    version: String,
    root: PathBuf,
}

impl WasmBindgen {
    pub fn from_project(project: &Project) -> Result<Self> {
        Ok(Self { version: project.locked_version(BINDGEN)?, root: project.root().to_owned() })
    }

    /// The download, and then compiling these programs.
    fn installers_of(&self, programs: &'static [&'static str]) -> Vec<Installer> {
        let root = self.root.clone();
        let version = self.version.clone();
        let mut installers = Vec::from_iter(release(&version).map(Release::installer));
        installers
            .push(Installer::new("compiling it", move || wasm_bindgen_source::install(&root, &version, programs)));
        installers
    }
}

impl Step for WasmBindgen {
    fn name(&self) -> String {
        format!("{BINDGEN} {}", self.version)
    }

    fn usual_duration(&self) -> &'static str {
        "10 s ready-made, 3 min from source"
    }

    fn detect(&self) -> Result<String> {
        find_bindgen(&self.version).map(|path| path.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        self.installers_of(&[STAND_IN])
    }

    fn manual_instructions(&self) -> String {
        cargo_install::by_hand(&format!("wasm-bindgen-cli@{}", self.version))
    }
}

/// `wasm-bindgen-test-runner`.
pub struct TestRunner(pub WasmBindgen);

impl Step for TestRunner {
    fn name(&self) -> String {
        format!("{TEST_RUNNER} {}", self.0.version)
    }

    fn usual_duration(&self) -> &'static str {
        "10 s ready-made, 2 min from source"
    }

    fn detect(&self) -> Result<String> {
        find_version(TEST_RUNNER, &self.0.version).map(|path| path.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        // wasm-pack looks for the runner beside `wasm-bindgen`.
        self.0.installers_of(&[BINDGEN, TEST_RUNNER])
    }

    fn manual_instructions(&self) -> String {
        self.0.manual_instructions()
    }
}
