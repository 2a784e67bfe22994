//! Step: the one version of Rust whose lints and format the code follows.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, find, output, quietly};

/// Each release of Rust has new warnings, so another version would fail an unchanged checkout.
const VERSION: &str = "1.100.1";

const INSTALL: [&str; 8] =
    ["toolchain", "install", VERSION, "--no-self-update", "--profile", "minimal", "--component", "clippy,rustfmt"];

/// An installation of that version, with Clippy and rustfmt.
pub struct LintToolchain {
    programs: PathBuf,
    is_default: bool,
}

impl LintToolchain {
    /// The user's own Rust if it has the version, and otherwise rustup's toolchain of that name.
    pub fn find() -> Result<Self> {
        Self::from_rustc(|| command("rustc"), true).or_else(|_| {
            let rustc = || {
                let mut rustup = command("rustup");
                rustup.args(["run", VERSION, "rustc"]).env("RUSTUP_AUTO_INSTALL", "0");
                rustup
            };
            Self::from_rustc(rustc, false)
        })
    }

    fn from_rustc(rustc: impl Fn() -> Command, is_default: bool) -> Result<Self> {
        let version = output(rustc().arg("--version")).unwrap_or_default();
        ensure!(version.split(' ').nth(1) == Some(VERSION), "Rust {VERSION} is not installed");
        let sysroot = output(rustc().args(["--print", "sysroot"])).context("rustc names no sysroot")?;
        let toolchain = Self { programs: PathBuf::from(sysroot).join("bin"), is_default };
        for name in ["clippy-driver", "rustfmt"] {
            output(command(toolchain.program(name)).arg("--version"))
                .with_context(|| format!("Rust {VERSION} has no {name}"))?;
        }
        Ok(toolchain)
    }

    fn program(&self, name: &str) -> PathBuf {
        self.programs.join(name).with_extension(std::env::consts::EXE_EXTENSION)
    }

    /// Its cargo, which compiles the project's own crates with Clippy and treats warnings as errors.
    ///
    /// This is what `cargo clippy` sets up. With it `cargo doc` finds the crates checked, and doesn't check them again.
    pub fn cargo(&self, project: &Project) -> Command {
        let mut cargo = command(self.program("cargo"));
        cargo.current_dir(project.root());
        for (variable, name) in [
            ("RUSTC", "rustc"),
            ("RUSTDOC", "rustdoc"),
            ("RUSTFMT", "rustfmt"),
            ("RUSTC_WORKSPACE_WRAPPER", "clippy-driver"),
        ] {
            cargo.env(variable, self.program(name));
        }
        // The player's build script runs the engine only for a moment.
        cargo.args(["--config", "profile.dev.package.replicarium-engine.opt-level=0"]);
        cargo.env("CLIPPY_ARGS", "-Dwarnings").env("RUSTDOCFLAGS", "-Dwarnings");
        if !self.is_default {
            cargo.env("RUSTUP_TOOLCHAIN", VERSION).env("CARGO_TARGET_DIR", project.target().join("lints"));
        }
        cargo
    }
}

pub struct LintRust;

impl Step for LintRust {
    fn name(&self) -> String {
        format!("Rust {VERSION}, for lints")
    }

    fn usual_duration(&self) -> &'static str {
        "30 s"
    }

    fn detect(&self) -> Result<String> {
        Ok(LintToolchain::find()?.programs.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        let by_rustup = |_| Installer::new("rustup", || quietly(command("rustup").args(INSTALL), None));
        find("rustup").map(by_rustup).into_iter().collect()
    }

    fn manual_instructions(&self) -> String {
        if find("rustup").is_some() {
            format!("run `rustup {}`", INSTALL.join(" "))
        } else {
            format!("put Rust {VERSION} with Clippy and rustfmt on the path, or install rustup from https://rustup.rs")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflow_installs_this_version() {
        let workflow = include_str!("../../../.github/workflows/ci.yml");
        assert!(workflow.contains(&format!("RUSTUP_TOOLCHAIN: {VERSION}\n")));
    }
}
