//! Google's builds of Chrome and ChromeDriver for tests. They need no root, and never update themselves.

use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result, bail, ensure};

use crate::project;
use crate::setup::download::{self, Checksum, Download, Source};
use crate::setup::{release, staging};
use crate::system::{apt, files};

const VERSION: &str = "156.0.8078.80";

const ARCHIVES: &str = "storage.googleapis.com/chrome-for-testing-public";

/// With a major version appended, this file holds the whole version.
const LATEST_RELEASE: &str = "googlechromelabs.github.io/chrome-for-testing/LATEST_RELEASE_";

const MAC_PROGRAM: &str = "Google Chrome for Testing.app/Contents/MacOS/Google Chrome for Testing";

/// The builds for one platform.
pub struct ChromeForTesting {
    source: Source,
    folder: PathBuf,
    platform: &'static str,
    /// The browser's path below the top folder of its archive.
    program: &'static str,
    browser_checksum: Checksum,
}

impl ChromeForTesting {
    pub fn for_this_machine() -> Result<Self> {
        Self::new(env::consts::OS, env::consts::ARCH, Source::from_environment(), project::cache().join("browsers"))
    }

    /// Google publishes no checksums, so each is the value that several unrelated projects have recorded.
    fn new(system: &str, processor: &str, source: Source, folder: PathBuf) -> Result<Self> {
        let (platform, program, checksum) = match (system, processor) {
            ("linux", "x86_64") => {
                ("linux64", "chrome", "b711c720f774be355197f32edf37e0651418ba036d92446ee2da19ac017540a7")
            }
            ("linux", "aarch64") => {
                ("linux-arm64", "chrome", "1f496a826c9ba4d6a5f5bf2de686145fe718528c2cc3dbeb96b5893b89653724")
            }
            ("macos", "x86_64") => {
                ("mac-x64", MAC_PROGRAM, "672b79dc79fdf28bb2ec9787b7fa33810c2b3cfd946a0fb4d3b72775f4e6fd9a")
            }
            ("macos", "aarch64") => {
                ("mac-arm64", MAC_PROGRAM, "8bc590d1b1acac042a000234c768f31830f25a3983a83ed5e067114c87c4cad1")
            }
            ("windows", "x86_64" | "aarch64") => {
                ("win64", "chrome.exe", "16edb57d6107bf1c48a7c149b8d78b155fe614410093796dd72441fd6640540f")
            }
            _ => bail!("Chrome for Testing has no build for {system} on {processor}"),
        };
        Ok(Self { source, folder, platform, program, browser_checksum: Checksum::Pinned(checksum) })
    }

    /// Where the pinned browser is, once it is downloaded.
    pub fn browser(&self) -> PathBuf {
        self.folder_of("chrome", VERSION).join(self.program)
    }

    /// The downloaded drivers of all versions.
    pub fn drivers(&self) -> Vec<PathBuf> {
        let folders = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        folders.map(|folder| folder.path().join(driver_name())).filter(|driver| driver.is_file()).collect()
    }

    /// Downloads the pinned browser and its driver.
    pub fn install_pinned(&self) -> Result<()> {
        self.install("chromedriver", VERSION, &driver_name(), Checksum::Unpublished)?;
        self.install("chrome", VERSION, self.program, self.browser_checksum)
    }

    /// Downloads the driver for a browser that the user has installed.
    pub fn install_driver(&self, major: u32) -> Result<()> {
        let address = self.source.address(&format!("{LATEST_RELEASE}{major}"));
        let version = download::fetch_text(&address)?;
        ensure!(version.split('.').all(|part| part.parse::<u32>().is_ok()), "{address} holds no version");
        self.install("chromedriver", &version, &driver_name(), Checksum::Unpublished)
    }

    /// Installs the system libraries that the pinned browser lacks on a Linux without a desktop.
    pub fn install_libraries(&self) -> Result<()> {
        if !cfg!(target_os = "linux") {
            return Ok(());
        }
        let Err(error) = release::check_starts(&self.browser()) else { return Ok(()) };
        let list = files::read_text(&self.browser().with_file_name("deb.deps"))?;
        let dependencies: Vec<&str> = list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
        apt::satisfy(&dependencies.join(", ")).with_context(|| format!("{error:#}"))
    }

    fn folder_of(&self, product: &str, version: &str) -> PathBuf {
        self.folder.join(format!("{product}-{version}"))
    }

    fn install(&self, product: &str, version: &str, program: &str, checksum: Checksum) -> Result<()> {
        let platform = self.platform;
        let address = self.source.address(&format!("{ARCHIVES}/{version}/{platform}/{product}-{platform}.zip"));
        let download = Download { address, checksum };
        // A program that doesn't start is kept, because it may only lack libraries.
        let check = |folder: &Path| {
            ensure!(folder.join(program).is_file(), "{} holds no {program}", download.address);
            Ok(())
        };
        staging::install(&self.folder_of(product, version), |scratch| download.unpack(scratch), check)
    }
}

fn driver_name() -> String {
    format!("chromedriver{}", env::consts::EXE_SUFFIX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::setup::download::test_server::{PROGRAM, TestServer};

    fn put(server: &TestServer, version: &str, platform: &str, product: &str, entries: &[&str]) {
        let entries: Vec<String> = entries.iter().map(|entry| format!("{product}-{platform}/{entry}")).collect();
        server.put_archive(&format!("{ARCHIVES}/{version}/{platform}/{product}-{platform}.zip"), &entries, PROGRAM);
    }

    #[test]
    fn the_pinned_browser_and_its_driver_are_found_after_their_download() {
        let server = TestServer::start();
        for (system, platform, program) in [("linux", "linux64", "chrome"), ("windows", "win64", "chrome.exe")] {
            let cache = tempfile::tempdir().unwrap();
            let mut builds = ChromeForTesting::new(system, "x86_64", server.source(), cache.path().into()).unwrap();
            put(&server, VERSION, platform, "chromedriver", &["LICENSE.chromedriver", &driver_name()]);
            put(&server, VERSION, platform, "chrome", &["ABOUT"]);
            assert!(builds.install_pinned().unwrap_err().to_string().contains("is not used"));
            builds.browser_checksum = Checksum::Unpublished;
            assert!(builds.install_pinned().unwrap_err().to_string().contains("holds no chrome"));
            put(&server, VERSION, platform, "chrome", &["ABOUT", program, "locales/en-US.pak"]);
            builds.install_pinned().unwrap();
            assert!(builds.browser().is_file());
            assert_eq!(builds.drivers().len(), 1);
        }
    }

    #[cfg(unix)]
    #[test]
    fn the_macos_bundle_keeps_its_links_and_permissions() {
        let server = TestServer::start();
        let name = "Google Chrome for Testing Framework";
        let framework = format!("Google Chrome for Testing.app/Contents/Frameworks/{name}.framework");
        let entries = [
            MAC_PROGRAM,
            &format!("{framework}/{name} -> Versions/Current/{name}"),
            &format!("{framework}/Versions/Current -> {VERSION}"),
            &format!("{framework}/Versions/{VERSION}/{name}"),
        ];
        put(&server, VERSION, "mac-arm64", "chrome", &entries);
        put(&server, VERSION, "mac-arm64", "chromedriver", &["chromedriver"]);
        let cache = tempfile::tempdir().unwrap();
        let mut builds = ChromeForTesting::new("macos", "aarch64", server.source(), cache.path().into()).unwrap();
        builds.browser_checksum = Checksum::Unpublished;
        builds.install_pinned().unwrap();
        release::check_starts(&builds.browser()).unwrap();
        let library = builds.folder_of("chrome", VERSION).join(framework).join(name);
        assert_eq!(files::read_text(&library).unwrap(), PROGRAM);
    }

    #[test]
    fn an_installed_browser_gets_the_driver_of_its_major_version() {
        let server = TestServer::start();
        let cache = tempfile::tempdir().unwrap();
        let builds = ChromeForTesting::new("windows", "x86_64", server.source(), cache.path().into()).unwrap();
        server.put(&format!("{LATEST_RELEASE}152"), "<html>please sign in</html>");
        assert!(builds.install_driver(152).unwrap_err().to_string().contains("holds no version"));
        server.put(&format!("{LATEST_RELEASE}152"), "152.0.7977.54\n");
        put(&server, "152.0.7977.54", "win64", "chromedriver", &["LICENSE.chromedriver", &driver_name()]);
        builds.install_driver(152).unwrap();
        assert_eq!(builds.drivers(), [cache.path().join("chromedriver-152.0.7977.54").join(driver_name())]);
    }
}
