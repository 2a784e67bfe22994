//! System packages on Debian and its derivatives.

use std::process::Command;

use anyhow::{Context as _, Result, bail};

use crate::system::process::{command, find, output, quietly};
use crate::system::root::Root;

/// Installs packages, unless all of them are already installed.
pub fn install(packages: &[&str]) -> Result<()> {
    if find("apt-get").is_none() {
        bail!("this system has no apt-get");
    }
    if are_installed(packages) {
        return Ok(());
    }
    let root = Root::request(&format!("sudo apt-get update && sudo apt-get install {}", packages.join(" ")))?;
    quietly(apt_get(root).arg("update"), None)?;
    let install = || quietly(apt_get(root).args(["install", "-y"]).args(packages), None);
    install().or_else(|error| {
        // An interrupted install leaves unconfigured packages, and apt-get refuses to run until they are configured.
        quietly(root.command("dpkg").args(["--configure", "-a"]), None)?;
        install().context(error)
    })
}

/// Refreshes the package lists.
pub fn update() -> Result<()> {
    quietly(apt_get(Root::request("sudo apt-get update")?).arg("update"), None)
}

/// The LLVM version that a package depends on, such as 22 for `llvm-22`.
pub fn llvm_of(package: &str) -> Result<u32> {
    let depends = output(command("apt-cache").args(["depends", package]))
        .with_context(|| format!("apt-cache knows no package {package}"))?;
    llvm_number(&depends).with_context(|| format!("the package {package} names no llvm-NN among its dependencies"))
}

fn apt_get(root: Root) -> Command {
    let mut command = root.command("env");
    // Concurrent setups wait for the lock instead of failing.
    command.args(["DEBIAN_FRONTEND=noninteractive", "apt-get", "-o", "DPkg::Lock::Timeout=300"]);
    command
}

fn are_installed(packages: &[&str]) -> bool {
    output(command("dpkg-query").args(["-W", "-f", "${db:Status-Status}\\n"]).args(packages))
        .is_some_and(|states| states.lines().count() == packages.len() && states.lines().all(|s| s == "installed"))
}

fn llvm_number(depends: &str) -> Option<u32> {
    depends.split_whitespace().find_map(|word| word.strip_prefix("llvm-")?.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_llvm_number_is_read_from_the_dependencies() {
        let depends = "rust-web-llvm\n  Depends: libc6\n  Depends: llvm-22\n  Conflicts: <rust-llvm>\n";
        assert_eq!(llvm_number(depends), Some(22));
        assert_eq!(llvm_number("rust-web-llvm\n  Depends: libc6\n"), None);
    }
}
