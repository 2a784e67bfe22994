//! Step: Chrome or Chromium with its driver.

use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::setup::browser;
use crate::setup::step::{Installer, Step};
use crate::system::process::{command, quietly};
use crate::system::{apt, node};

const DOWNLOAD_LIMIT: Duration = Duration::from_secs(120);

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
        vec![
            Installer::new("downloading the driver", download_driver),
            Installer::new("apt-get", || apt::install(&["chromium", "chromium-driver", "chromium-headless-shell"])),
            Installer::new("apt-get, without the headless shell", || apt::install(&["chromium", "chromium-driver"])),
            Installer::new("apt-get, by other names", || apt::install(&["chromium-browser", "chromium-chromedriver"])),
        ]
    }

    fn manual_instructions(&self) -> String {
        "install Chrome or Chromium and a ChromeDriver of the same major version, and put both on the path or name \
         them in the variables CHROME and CHROMEDRIVER"
            .into()
    }
}

/// Gets the driver for an installed Chrome from Chrome for Testing. That needs no root, and works on every system.
fn download_driver() -> Result<()> {
    let major = browser::installed_major().context("there is no browser to get a driver for")?;
    node::install("@puppeteer/browsers", "2")?;
    let mut browsers = command("browsers");
    browsers.args(["install", &format!("chromedriver@{major}"), "--path"]).arg(browser::downloads());
    quietly(&mut browsers, Some(DOWNLOAD_LIMIT))
}
