//! The pinned release of Node, with its npm.

use std::env;
use std::path::Path;

use anyhow::{Result, bail};

use crate::project;
use crate::setup::download::{Checksum, Download, Source};
use crate::setup::{release, staging};

/// Another major version needs another folder in [`project::node`].
pub const VERSION: &str = "22.22.0";

/// Downloads it into the cache, where it comes before the user's own Node.
pub fn install() -> Result<()> {
    install_into(&download(env::consts::OS, env::consts::ARCH, &Source::from_environment())?, &project::node())
}

fn install_into(download: &Download, folder: &Path) -> Result<()> {
    let check = |folder: &Path| release::check_starts(&project::node_programs(folder).join("node"));
    staging::install(folder, |scratch| download.unpack(scratch), check)
}

/// The checksums are those of the release's `SHASUMS256.txt`.
fn download(system: &str, processor: &str, source: &Source) -> Result<Download> {
    let (file, checksum) = match (system, processor) {
        ("linux", "x86_64") => ("linux-x64.tar.gz", "c33c39ed9c80deddde77c960d00119918b9e352426fd604ba41638d6526a4744"),
        ("linux", "aarch64") => {
            ("linux-arm64.tar.gz", "25ba95dfb96871fa2ef977f11f95ea90818c8fa15c0f2110771db08d4ba423be")
        }
        ("macos", "x86_64") => {
            ("darwin-x64.tar.gz", "5ea50c9d6dea3dfa3abb66b2656f7a4e1c8cef23432b558d45fb538c7b5dedce")
        }
        ("macos", "aarch64") => {
            ("darwin-arm64.tar.gz", "5ed4db0fcf1eaf84d91ad12462631d73bf4576c1377e192d222e48026a902640")
        }
        ("windows", "x86_64") => ("win-x64.zip", "c97fa376d2becdc8863fcd3ca2dd9a83a9f3468ee7ccf7a6d076ec66a645c77a"),
        ("windows", "aarch64") => ("win-arm64.zip", "5b44fd410df7b4cd0a1891a05a7b606f8fb7d8786a94997b996a372e82478d7a"),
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
