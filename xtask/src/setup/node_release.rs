//! The pinned release of Node, with its npm.

use std::env;
use std::path::Path;

use anyhow::{Result, bail};

use crate::project;
use crate::setup::download::{Checksum, Download, Source};
use crate::setup::{release, staging};

/// Another major version needs another folder in [`project::node`].
const VERSION: &str = "26.13.1";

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
        ("linux", "x86_64") => ("linux-x64.tar.gz", "518674de2b621728a5e4486f5fb3b7d2900bb3cc4aa97969edaa463db99f9778"),
        ("linux", "aarch64") => {
            ("linux-arm64.tar.gz", "80a330b35415382878df18d41afbd106ea89bfb3be0087d6608e289a14c5cc7d")
        }
        ("macos", "x86_64") => {
            ("darwin-x64.tar.gz", "82bb96078a24ca50b9c9a38f2379e6be6d87171fcd400fc14c8934b3bce96e2f")
        }
        ("macos", "aarch64") => {
            ("darwin-arm64.tar.gz", "aec2514ea1ceb2ba52455e9ec65986f6749a06dd759e5db2a72e6889668c9735")
        }
        ("windows", "x86_64") => ("win-x64.zip", "e2edda75bfb089654705cf65a13b58933bfd5f57148e8ebda916f58a2474f1f7"),
        ("windows", "aarch64") => ("win-arm64.zip", "181ebe431b90787113a9e4fc80d38ce86d37888a353a0386de44d2872e48cb97"),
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
