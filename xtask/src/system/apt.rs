//! System packages on Debian and its derivatives.

use std::process::Command;

use anyhow::{Context as _, Result};

use crate::system::process::{command, find, output, quietly};
use crate::system::root::Root;

/// Installs packages, unless all of them are already installed.
pub fn install(packages: &[&str]) -> Result<()> {
    if are_installed(packages) {
        return Ok(());
    }
    install_with("install", packages, &packages.join(" "))
}

/// Installs what a list such as `libnss3 (>= 2:3.35), libgtk-3-0 | libgtk-4-1` requires.
pub fn satisfy(dependencies: &str) -> Result<()> {
    let option = "--no-install-recommends";
    install_with("satisfy", &[option, dependencies], &format!("{option} '{dependencies}'"))
}

/// `typed` has the arguments as the user would type them.
fn install_with(task: &str, arguments: &[&str], typed: &str) -> Result<()> {
    let root = request_root(&format!("sudo apt-get update && sudo apt-get {task} {typed}"))?;
    quietly(apt_get(root).arg("update"), None)?;
    let install = || quietly(apt_get(root).args([task, "-y"]).args(arguments), None);
    install().or_else(|error| {
        // An interrupted install leaves unconfigured packages, and apt-get refuses to run until they are configured.
        quietly(root.command("dpkg").args(["--configure", "-a"]), None)?;
        install().context(error)
    })
}

/// Refreshes the package lists.
pub fn update() -> Result<()> {
    quietly(apt_get(request_root("sudo apt-get update")?).arg("update"), None)
}

/// The version that would be installed. A name that only stands for another package has none.
pub fn offered_version(package: &str) -> Result<String> {
    if let Some(version) = listed_version(package) {
        return Ok(version);
    }
    update()?;
    listed_version(package).with_context(|| format!("this system has no package {package}"))
}

/// The name that this system has for a package that was renamed.
pub fn first_offered<'a>(names: &[&'a str]) -> Result<&'a str> {
    let first = || names.iter().copied().find(|name| listed_version(name).is_some());
    if let Some(name) = first() {
        return Ok(name);
    }
    update()?;
    first().with_context(|| format!("this system has no package {}", names.join(" or ")))
}

fn listed_version(package: &str) -> Option<String> {
    candidate(&output(command("apt-cache").env("LC_ALL", "C").args(["policy", package]))?)
}

/// The LLVM version that a package depends on, such as 22 for `llvm-22`.
pub fn llvm_of(package: &str) -> Result<u32> {
    let depends = output(command("apt-cache").args(["depends", package]))
        .with_context(|| format!("apt-cache knows no package {package}"))?;
    llvm_number(&depends).with_context(|| format!("the package {package} names no llvm-NN among its dependencies"))
}

fn request_root(typed: &str) -> Result<Root> {
    find("apt-get").context("this system has no apt-get")?;
    Root::request(typed)
}

/// The version in the output of `apt-cache policy`, without its epoch.
fn candidate(policy: &str) -> Option<String> {
    let version = policy.lines().find_map(|line| line.trim().strip_prefix("Candidate: "))?;
    version.rsplit(':').next().filter(|version| *version != "(none)").map(str::to_owned)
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
    fn the_offered_version_is_the_candidate() {
        let offered = |version: &str| candidate(&format!("nodejs:\n  Installed: (none)\n  Candidate: {version}\n"));
        assert_eq!(offered("18.19.1+dfsg-6ubuntu5").as_deref(), Some("18.19.1+dfsg-6ubuntu5"));
        assert_eq!(offered("1:22.1.0-1").as_deref(), Some("22.1.0-1"));
        assert_eq!(offered("(none)"), None);
    }

    #[test]
    fn the_llvm_number_is_read_from_the_dependencies() {
        let depends = "rust-web-llvm\n  Depends: libc6\n  Depends: llvm-22\n  Conflicts: <rust-llvm>\n";
        assert_eq!(llvm_number(depends), Some(22));
        assert_eq!(llvm_number("rust-web-llvm\n  Depends: libc6\n"), None);
    }
}
