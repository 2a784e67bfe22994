//! Step: wasm-opt, which makes the Wasm smaller.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};

use crate::setup::download::{Checksum, Download, Source};
use crate::setup::step::{Installer, Step};
use crate::setup::{conda, release, staging};
use crate::system::node;
use crate::system::process::{binaryen_folder, command, find, find_all, output};

/// The budgets in `build/sizes.rs` were measured with this version of Binaryen.
const VERSION: u32 = 132;
/// A package manager may have only an older version. From this one on, the page is at most 0.3 % larger.
const OLDEST_VERSION: u32 = 121;

const PROGRAM: &str = "wasm-opt";

/// Binaryen's optimizer.
pub struct WasmOpt;

impl Step for WasmOpt {
    fn name(&self) -> String {
        PROGRAM.into()
    }

    fn usual_duration(&self) -> &'static str {
        "30 s"
    }

    fn detect(&self) -> Result<String> {
        let path = installed().or_else(|| find(PROGRAM)).context("wasm-opt is not installed")?;
        check_version(&path)?;
        Ok(path.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        let by_download = || {
            let download = download(env::consts::OS, env::consts::ARCH, &Source::from_environment())?;
            install_into(&download, &binaryen_folder())
        };
        let mut installers = vec![Installer::new("downloading it", by_download)];
        installers.extend(conda::installer(format!("binaryen>={OLDEST_VERSION},<={VERSION}")));
        // This build is not native, and takes several times as long.
        installers.push(Installer::new("npm", || node::install("binaryen", &format!("{VERSION}.0.0"))));
        installers
    }

    fn without(&self) -> Option<&'static str> {
        Some("the page is built without it, and is somewhat larger")
    }

    fn manual_instructions(&self) -> String {
        format!("install Node with npm, or put the wasm-opt of Binaryen {VERSION} on the path")
    }
}

/// The first program whose version is supported. The path may also hold others.
pub fn installed() -> Option<PathBuf> {
    find_all(PROGRAM).into_iter().find(|path| check_version(path).is_ok())
}

fn download(system: &str, processor: &str, source: &Source) -> Result<Download> {
    let platform = match (system, processor) {
        ("linux", "x86_64") => "x86_64-linux",
        ("linux", "aarch64") => "aarch64-linux",
        ("macos", "x86_64") => "x86_64-macos",
        ("macos", "aarch64") => "arm64-macos",
        ("windows", "x86_64" | "aarch64") => "x86_64-windows",
        _ => bail!("Binaryen has no build for {system} on {processor}"),
    };
    let file = format!("version_{VERSION}/binaryen-version_{VERSION}-{platform}.tar.gz");
    let address = source.address(&format!("github.com/WebAssembly/binaryen/releases/download/{file}"));
    Ok(Download { address, checksum: Checksum::Published(".sha256") })
}

/// The whole release is kept, because on macOS the program loads a library from `../lib`.
fn install_into(download: &Download, folder: &Path) -> Result<()> {
    let check = |folder: &Path| {
        let program = folder.join("bin").join(PROGRAM);
        release::check_starts(&program)?;
        check_version(&program)
    };
    staging::install(folder, |scratch| download.unpack(scratch), check)
}

fn check_version(program: &Path) -> Result<()> {
    let found = output(command(program).arg("--version")).context("wasm-opt does not start")?;
    let is_supported = version(&found).is_some_and(|version| (OLDEST_VERSION..=VERSION).contains(&version));
    ensure!(is_supported, "{} is not version {OLDEST_VERSION} to {VERSION}: {found}", program.display());
    Ok(())
}

/// The number in `wasm-opt version 132 (version_132)`.
fn version(version_output: &str) -> Option<u32> {
    version_output.split_whitespace().skip_while(|word| *word != "version").nth(1)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_parsed_from_wasm_opts_output() {
        assert_eq!(version("wasm-opt version 132 (version_132)"), Some(132));
        assert_eq!(version("wasm-opt version 108"), Some(108));
        assert_eq!(version("wasm-opt"), None);
    }

    #[cfg(unix)]
    #[test]
    fn only_a_supported_version_is_installed_and_it_keeps_its_library() {
        use crate::setup::download::sha256;
        use crate::setup::download::test_server::TestServer;

        let server = TestServer::start();
        let cache = tempfile::tempdir().unwrap();
        let folder = cache.path().join("binaryen");
        let install = |version: u32| {
            let name = format!("binaryen-version_{VERSION}-arm64-macos.tar.gz");
            let path = format!("github.com/WebAssembly/binaryen/releases/download/version_{VERSION}/{name}");
            let entries =
                ["bin/wasm-opt", "lib/libbinaryen.dylib"].map(|file| format!("binaryen-version_{VERSION}/{file}"));
            let bytes = server.put_archive(&path, &entries, &format!("#!/bin/sh\necho wasm-opt version {version}\n"));
            server.put(&format!("{path}.sha256"), format!("{}  {name}\n", sha256(&bytes)));
            install_into(&download("macos", "aarch64", &server.source())?, &folder)
        };
        for version in [OLDEST_VERSION - 1, VERSION + 1] {
            assert!(install(version).unwrap_err().to_string().contains("is not version"));
        }
        install(VERSION).unwrap();
        assert!(folder.join("lib/libbinaryen.dylib").is_file());
    }
}
