//! Step: Chrome or Chromium with its driver.

use anyhow::Result;

use crate::setup::browser;
use crate::setup::chrome_for_testing::ChromeForTesting;
use crate::setup::step::{Installer, Step};
use crate::system::apt;

/// The browser the tests run in.
pub struct Chrome;

impl Step for Chrome {
    fn name(&self) -> String {
        "Chrome or Chromium with ChromeDriver".into()
    }

    fn usual_duration(&self) -> &'static str {
        "1 min"
    }

    fn detect(&self) -> Result<String> {
        let found = browser::find()?;
        Ok(format!("version {}, {} and {}", found.major, found.chrome.display(), found.driver.display()))
    }

    fn installers(&self) -> Vec<Installer> {
        let mut installers = Vec::new();
        if let Some(major) = browser::installed_major() {
            let download = move || ChromeForTesting::for_this_machine()?.install_driver(major);
            installers.push(Installer::new("downloading the driver", download));
        } else if browser::is_chosen() {
            // No installation can repair the variable.
            return installers;
        }
        if !browser::is_chosen() {
            installers.push(Installer::new("downloading Chrome for Testing", download_browser));
        }
        installers.push(Installer::new("apt-get", install_packages));
        installers
    }

    fn manual_instructions(&self) -> String {
        "install Chrome or Chromium (not as a snap) and a ChromeDriver of the same major version, and put both on the \
         path or name them in the variables CHROME and CHROMEDRIVER"
            .into()
    }
}

fn download_browser() -> Result<()> {
    let builds = ChromeForTesting::for_this_machine()?;
    builds.install_pinned()?;
    builds.install_libraries()
}

fn install_packages() -> Result<()> {
    // On Ubuntu this name has no version, and would install the snap.
    apt::offered_version("chromium")?;
    apt::install(&["chromium", "chromium-driver", "chromium-headless-shell"])
        .or_else(|_| apt::install(&["chromium", "chromium-driver"]))
}
