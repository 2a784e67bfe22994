//! Steps: Firefox and WebKit, with the tools that drive them.

use std::env;
use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::setup::step::{Installer, Step};
use crate::system::apt;
use crate::system::process::find;

/// The names of the package with WebKit's driver. Ubuntu 26.04 has the second.
const WEBKIT_DRIVER_PACKAGES: [&str; 2] = ["webkit2gtk-driver", "webkitgtk-webdriver"];

/// The programs that run WebKit.
pub struct WebKitPrograms {
    /// The `WebKitWebDriver` executable.
    pub driver: PathBuf,
    /// The virtual X server, since `WebKitGTK` has no headless mode.
    pub xvfb: PathBuf,
}

impl WebKitPrograms {
    /// Finds the installed programs.
    pub fn find() -> Result<Self> {
        Ok(Self { driver: webkit_driver()?, xvfb: xvfb()? })
    }
}

/// The Firefox executable.
pub fn firefox() -> Result<PathBuf> {
    match env::var_os("FIREFOX") {
        Some(path) => find(&path).with_context(|| format!("FIREFOX is {}, which is not a program", path.display())),
        None => find("firefox-esr").or_else(|| find("firefox")).context("Firefox is not installed"),
    }
}

fn webkit_driver() -> Result<PathBuf> {
    find("WebKitWebDriver").context("WebKitWebDriver is not installed")
}

fn xvfb() -> Result<PathBuf> {
    find("Xvfb").context("Xvfb is not installed")
}

/// The Firefox browser.
pub struct Firefox;

impl Step for Firefox {
    fn name(&self) -> String {
        "Firefox".into()
    }

    fn usual_duration(&self) -> &'static str {
        "30 s"
    }

    fn detect(&self) -> Result<String> {
        Ok(firefox()?.display().to_string())
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("apt-get", || apt::install(&["firefox-esr"]))]
    }

    fn manual_instructions(&self) -> String {
        "install Firefox, and put it on the path or name it in the variable FIREFOX".into()
    }
}

/// `WebKitGTK` with its driver, and a virtual display to run it on.
pub struct WebKit;

impl Step for WebKit {
    fn name(&self) -> String {
        "WebKit with WebKitWebDriver and Xvfb".into()
    }

    fn usual_duration(&self) -> &'static str {
        "1 min"
    }

    fn detect(&self) -> Result<String> {
        Ok(format!("{} and {}", webkit_driver()?.display(), xvfb()?.display()))
    }

    fn installers(&self) -> Vec<Installer> {
        vec![Installer::new("apt-get", || apt::install(&[apt::first_offered(&WEBKIT_DRIVER_PACKAGES)?, "xvfb"]))]
    }

    fn manual_instructions(&self) -> String {
        "on Linux, install WebKitGTK's WebKitWebDriver and Xvfb, and put both on the path".into()
    }
}
