//! The pinned release of Node, with its npm.

use std::env;
use std::path::Path;

use anyhow::{Result, bail};

use crate::project;
use crate::setup::download::{Checksum, Download, Source};
use crate::setup::{release, staging};
use crate::system::apt;
use crate::system::process::find;

/// Another major version needs another folder in [`project::node`].
const VERSION: &str = "26.15.1";

/// Downloads it into the cache, where it comes before the user's own Node.
pub fn install() -> Result<()> {
    // The builds for Linux load this library, but don't contain it.
    if cfg!(target_os = "linux") && find("apt-get").is_some() {
        apt::install(&["libatomic1"])?;
    }
    install_into(&download(env::consts::OS, env::consts::ARCH, &Source::from_environment())?, &project::node())
}

fn install_into(download: &Download, folder: &Path) -> Result<()> {
    let check = |folder: &Path| release::check_starts(&project::node_programs(folder).join("node"));
    staging::install(folder, |scratch| download.unpack(scratch), check)
}

/// The checksums are those of the release's `SHASUMS256.txt`.
fn download(system: &str, processor: &str, source: &Source) -> Result<Download> {
    let (file, checksum) = match (system, processor) {
        ("linux", "x86_64") => ("linux-x64.tar.gz", "1866b4e5a0116e006cdffd40c32980429760613406df18fa5e8900efd0a662cd"),
        ("linux", "aarch64") => {
            ("linux-arm64.tar.gz", "445cbe20f8dd106dabd470c81bcb0f7758684dac81dc2b68dffcb8af6de927b5")
        }
        ("macos", "x86_64") => {
            ("darwin-x64.tar.gz", "e03baed9ebdf74d98987bff133984d3546458ace517fe6669c6e995ff0c61a32")
        }
        ("macos", "aarch64") => {
            ("darwin-arm64.tar.gz", "61736b6519adcc3142aba5a7cffe0763cd750f96b58a27ea4c95f109d9fe6515")
        }
        ("windows", "x86_64") => ("win-x64.zip", "d2547f11d5f9b9d227c73ae32ce7c47ea9acfdf1fe77421268909c5e0c37de1e"),
        ("windows", "aarch64") => ("win-arm64.zip", "41319cc1ed09ff2ec785fcc23343867d03e9479c5ebed3546a7fa50fb220729a"),
        _ => bail!("no build of Node is pinned for {system} on {processor}"),
    };
    let address = source.address(&format!("nodejs.org/dist/v{VERSION}/node-v{VERSION}-{file}"));
    Ok(Download { address, checksum: Checksum::Pinned(checksum) })
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;
    use crate::setup::download::sha256;
    use crate::setup::download::test_server::{PROGRAM, TestServer};

    fn install_with(content: &str, folder: &Path) -> Result<()> {
        let server = TestServer::start();
        let top = format!("node-v{VERSION}-linux-x64");
        let entries =
            ["bin/node", "bin/npm -> ../lib/node_modules/npm/bin/npm-cli.js", "lib/node_modules/npm/bin/npm-cli.js"];
        let entries = entries.map(|entry| format!("{top}/{entry}"));
        let bytes = server.put_archive(&format!("nodejs.org/dist/v{VERSION}/{top}.tar.gz"), &entries, content);
        let pinned = download("linux", "x86_64", &server.source()).unwrap();
        assert!(install_into(&pinned, folder).unwrap_err().to_string().contains("is not used"));
        install_into(&Download { checksum: Checksum::Pinned(sha256(&bytes).leak()), ..pinned }, folder)
    }

    #[test]
    fn node_comes_with_its_npm() {
        let cache = tempfile::tempdir().unwrap();
        let folder = cache.path().join("node");
        install_with(PROGRAM, &folder).unwrap();
        release::check_starts(&project::node_programs(&folder).join("npm")).unwrap();
    }

    #[test]
    fn a_node_that_does_not_start_is_removed_so_that_it_hides_no_other() {
        let cache = tempfile::tempdir().unwrap();
        let folder = cache.path().join("node");
        let error = install_with("#!/bin/sh\necho GLIBC_2.28 not found\nexit 1\n", &folder).unwrap_err();
        assert!(format!("{error:#}").contains("GLIBC_2.28"), "{error:#}");
        assert!(!folder.exists());
    }
}
