//! Which Rust toolchain builds for Wasm on this machine.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{self, Command};

use anyhow::{Context as _, Result, bail, ensure};

use crate::project::Project;
use crate::system::process::{command, find, output};

/// The target the page is built for.
pub const TARGET: &str = "wasm32-unknown-unknown";

/// The name under which rustup knows the operating system's own Rust.
pub const LINKED: &str = "wasm";

/// A toolchain that can build for Wasm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Toolchain {
    /// The user's default toolchain.
    Default,
    /// The operating system's, linked into rustup, with a standard library that was built here.
    Linked,
}

impl Toolchain {
    /// The first toolchain that builds for Wasm.
    pub fn find() -> Result<Self> {
        match Self::Default.probe() {
            Ok(()) => Ok(Self::Default),
            Err(_) if is_linked() => {
                let version = output(command("rustup").args(["run", LINKED, "rustc", "--version"])).unwrap_or_default();
                require_recent(version.trim_start_matches("rustc "))?;
                Self::Linked.probe().map(|()| Self::Linked)
            }
            Err(error) => Err(error),
        }
    }

    /// A description for the output.
    pub fn describe(self) -> String {
        let version = self.rustc().and_then(|mut rustc| output(rustc.arg("--version")));
        let version = version.unwrap_or_else(|| "rustc".into());
        match self {
            Self::Default => version,
            Self::Linked => format!("{version}, rustup toolchain `{LINKED}`"),
        }
    }

    /// Makes a command build with this toolchain.
    pub fn choose_for(self, command: &mut Command, project: &Project) {
        if self == Self::Linked {
            command.env("RUSTUP_TOOLCHAIN", LINKED).env_remove("RUSTC").env_remove("RUSTDOC");
            // Two toolchains in one target folder would invalidate each other's builds on every switch.
            command.env("CARGO_TARGET_DIR", self.target(project));
        }
    }

    /// The folder this toolchain builds into.
    pub fn target(self, project: &Project) -> PathBuf {
        match self {
            Self::Default => project.target(),
            Self::Linked => project.target().join("wasm"),
        }
    }

    /// Whether its standard library's source is installed.
    pub fn has_std_source(self) -> bool {
        self.sysroot()
            .is_some_and(|root| Path::new(&root).join("lib/rustlib/src/rust/library/std/Cargo.toml").is_file())
    }

    /// Whether it is rustup's active toolchain, and not a Rust from elsewhere, such as conda's or the system's.
    pub fn is_from_rustup(self) -> bool {
        let rustc = output(command("rustup").args(["which", "rustc"]));
        rustc.and_then(|rustc| sysroot(command(rustc))).is_some_and(|root| Some(root) == self.sysroot())
    }

    fn sysroot(self) -> Option<String> {
        sysroot(self.rustc()?)
    }

    /// Compiles and links a tiny crate. That detects a missing, stale or partial standard library, and a missing
    /// linker.
    fn probe(self) -> Result<()> {
        let folder = env::temp_dir().join(format!("replicarium-probe-{}", process::id()));
        fs::create_dir_all(&folder).with_context(|| format!("{} can't be created", folder.display()))?;
        let source = folder.join("probe.rs");
        fs::write(&source, "#[no_mangle] pub extern \"C\" fn probe(n: usize) -> usize { vec![0u8; n].len() }\n")
            .with_context(|| format!("{} can't be written", source.display()))?;
        let mut rustc = self.rustc().context("there is no rustc")?;
        let output = rustc
            .args(["--target", TARGET, "--crate-type", "cdylib", "-o"])
            .arg(folder.join("probe.wasm"))
            .arg(&source)
            .output();
        // Leftovers in the temporary folder are harmless.
        let _ = fs::remove_dir_all(&folder);
        let output = output.context("rustc can't be started")?;
        if !output.status.success() {
            let errors = String::from_utf8_lossy(&output.stderr);
            let first = errors.lines().find(|line| line.contains("error")).unwrap_or("it gave no reason");
            bail!("rustc can't build for {TARGET}: {}", first.trim());
        }
        Ok(())
    }

    fn rustc(self) -> Option<Command> {
        let chosen = env::var_os("RUSTC").filter(|_| self == Self::Default);
        let mut rustc = command(find(chosen.unwrap_or_else(|| "rustc".into()))?);
        if self == Self::Linked {
            rustc.env("RUSTUP_TOOLCHAIN", LINKED);
        }
        Some(rustc)
    }
}

/// Refuses a version of Rust that is older than the one in `Cargo.toml`.
pub fn require_recent(version: &str) -> Result<()> {
    let oldest = env!("CARGO_PKG_RUST_VERSION");
    let numbers = |text: &str| text.split('.').map_while(|part| part.parse().ok()).collect::<Vec<u32>>();
    ensure!(numbers(version) >= numbers(oldest), "Rust {oldest} or later is needed, but the system's is {version}");
    Ok(())
}

fn sysroot(mut rustc: Command) -> Option<String> {
    output(rustc.args(["--print", "sysroot"]))
}

fn is_linked() -> bool {
    output(command("rustup").args(["toolchain", "list"])).is_some_and(|list| lists_toolchain(&list, LINKED))
}

fn lists_toolchain(list: &str, name: &str) -> bool {
    list.lines().any(|line| line.split_whitespace().next() == Some(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_rust_are_compared_as_numbers() {
        assert!(require_recent("1.96.0+dfsg1-1~deb12u2").is_err());
        assert!(require_recent("1.100.0+dfsg1-1").is_ok());
        assert!(require_recent("1.101.1 (20ddd0171 2027-01-21)").is_ok());
    }

    #[test]
    fn a_toolchain_is_known_by_its_whole_name() {
        assert!(lists_toolchain("stable-x86_64 (active, default)\nwasm\n", "wasm"));
        assert!(!lists_toolchain("wasm-old (active)\n", "wasm"));
    }
}
