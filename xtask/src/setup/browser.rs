//! Finds the Chrome that the tests run in, and its driver.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use serde_json::Value;

use crate::project::{self, Project};
use crate::system::files;
use crate::system::process::{command, find as find_program, output};

/// A browser and a driver of the same major version.
#[derive(Clone)]
pub struct Browser {
    /// Chrome or Chromium.
    pub chrome: PathBuf,
    /// ChromeDriver.
    pub driver: PathBuf,
    /// Their common major version.
    pub major: u32,
}

/// The headless shell has no user interface to start for each window, and so takes half the processor time.
const HEADLESS_SHELLS: &[&str] = &["chromium-headless-shell", "chrome-headless-shell"];

const CHROMES: &[&str] = &["chromium", "google-chrome", "google-chrome-stable", "chromium-browser", "chrome"];

const DRIVERS: &[&str] = &["chromedriver", "/usr/lib/chromium-browser/chromedriver"];

/// Finds a browser and a driver that match; a driver refuses a browser of another major version.
///
/// It prefers an ordinary browser, because that is what visitors have.
pub fn find() -> Result<Browser> {
    let chromes = chromes();
    let drivers = drivers();
    if chromes.is_empty() {
        bail!("{}", not_found_message("CHROME", "neither Chrome nor Chromium is found"));
    }
    if drivers.is_empty() {
        bail!("{}", not_found_message("CHROMEDRIVER", "ChromeDriver is not found"));
    }
    for (driver, major) in &drivers {
        if let Some((chrome, _)) = chromes.iter().find(|(_, version)| version == major) {
            return Ok(Browser { chrome: chrome.clone(), driver: driver.clone(), major: *major });
        }
    }
    let list = |found: &[(PathBuf, u32)]| {
        found.iter().map(|(path, major)| format!("{} {major}", path.display())).collect::<Vec<_>>().join(", ")
    };
    bail!("no browser and driver have the same major version: {} against {}", list(&chromes), list(&drivers))
}

impl Browser {
    /// The headless shell of the same version, if it is installed and the user has named no browser.
    pub fn fastest(&self) -> Self {
        let shells = candidates("CHROME", HEADLESS_SHELLS, |path| browser_version_command(env::consts::OS, path));
        let shell = shells.into_iter().find(|(_, major)| *major == self.major);
        shell.map_or_else(|| self.clone(), |(chrome, _)| Self { chrome, ..self.clone() })
    }

    pub fn is_headless_shell(&self) -> bool {
        self.chrome.file_name().is_some_and(|name| name.to_string_lossy().contains("headless"))
    }

    /// Writes the capabilities for wasm-bindgen's test runner: the project's own, plus this browser's path.
    pub fn capabilities(&self, project: &Project) -> Result<PathBuf> {
        let path = project.root().join("webdriver.json");
        let text = fs::read_to_string(&path).with_context(|| format!("{} can't be read", path.display()))?;
        let target = project.target();
        fs::create_dir_all(&target).with_context(|| format!("{} can't be created", target.display()))?;
        let place = target.join("webdriver.json");
        fs::write(&place, with_binary(&text, &self.chrome)?)
            .with_context(|| format!("{} can't be written", place.display()))?;
        Ok(place)
    }
}

/// The major version of the preferred browser, whether or not it has a driver.
pub fn installed_major() -> Option<u32> {
    chromes().first().map(|(_, major)| *major)
}

/// The folder that the set-up downloads drivers into.
pub fn downloads() -> PathBuf {
    project::cache().join("browsers")
}

fn chromes() -> Vec<(PathBuf, u32)> {
    let mut names: Vec<String> = CHROMES.iter().map(ToString::to_string).collect();
    names.extend(usual_places(env::consts::OS, |name| env::var(name).ok()));
    names.extend(HEADLESS_SHELLS.iter().map(ToString::to_string));
    candidates("CHROME", &names, |path| browser_version_command(env::consts::OS, path))
}

fn drivers() -> Vec<(PathBuf, u32)> {
    let mut names: Vec<PathBuf> = DRIVERS.iter().map(PathBuf::from).collect();
    names.extend(drivers_below(&downloads()));
    candidates("CHROMEDRIVER", &names, version_command)
}

fn drivers_below(folder: &Path) -> Vec<PathBuf> {
    let paths = files::below(folder).unwrap_or_default().into_iter().map(|name| folder.join(name));
    paths.filter(|path| path.file_stem().is_some_and(|stem| stem == "chromedriver")).collect()
}

/// Where the installers put a browser on the systems that don't have it on the path.
fn usual_places(system: &str, variable: impl Fn(&str) -> Option<String>) -> Vec<String> {
    match system {
        "windows" => {
            let roots = ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"].into_iter().filter_map(variable);
            let names = [r"Google\Chrome", "Chromium"];
            roots.flat_map(|root| names.map(|name| format!(r"{root}\{name}\Application\chrome.exe"))).collect()
        }
        "macos" => {
            let roots = [String::new()].into_iter().chain(variable("HOME"));
            let names = ["Google Chrome", "Chromium"];
            roots
                .flat_map(|root| names.map(|name| format!("{root}/Applications/{name}.app/Contents/MacOS/{name}")))
                .collect()
        }
        _ => Vec::new(),
    }
}

fn version_command(program: &Path) -> Command {
    let mut program = command(program);
    program.arg("--version");
    program
}

/// On Windows, `--version` would open a window and print nothing.
fn browser_version_command(system: &str, chrome: &Path) -> Command {
    if system != "windows" {
        return version_command(chrome);
    }
    let mut powershell = command("powershell");
    powershell.args(["-NoProfile", "-Command", "(Get-Item -LiteralPath $env:CHROME).VersionInfo.ProductVersion"]);
    powershell.env("CHROME", chrome);
    powershell
}

/// The program that a variable names, or else those of `names` that are installed, with their major versions.
fn candidates(variable: &str, names: &[impl AsRef<OsStr>], version: fn(&Path) -> Command) -> Vec<(PathBuf, u32)> {
    let paths: Vec<PathBuf> = match chosen(variable) {
        Some(chosen) => vec![find_program(&chosen).unwrap_or(chosen)],
        None => names.iter().filter_map(find_program).collect(),
    };
    paths
        .into_iter()
        .filter_map(|path| {
            let version_output = output(&mut version(&path))?;
            Some((path, major(&version_output)?))
        })
        .collect()
}

/// The path in an environment variable, if it is set.
fn chosen(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from)
}

/// The message for a missing program. It blames the environment variable if that is set.
fn not_found_message(variable: &str, usually: &str) -> String {
    match chosen(variable) {
        Some(path) => format!("the variable {variable} names {}, which does not start", path.display()),
        None => usually.into(),
    }
}

/// The major version in the output of `--version`.
fn major(version_output: &str) -> Option<u32> {
    version_output
        .split_whitespace()
        .find(|word| word.starts_with(|c: char| c.is_ascii_digit()))?
        .split('.')
        .next()?
        .parse()
        .ok()
}

/// Adds the browser's path to the Chrome options of a capabilities file.
fn with_binary(capabilities: &str, chrome: &Path) -> Result<String> {
    let chrome = chrome.to_str().context("the browser's path is not valid Unicode")?;
    let mut capabilities: Value = serde_json::from_str(capabilities).context("webdriver.json is not valid JSON")?;
    let options = capabilities.get_mut("goog:chromeOptions").and_then(Value::as_object_mut);
    options.context("webdriver.json has no object `goog:chromeOptions`")?.insert("binary".into(), chrome.into());
    Ok(format!("{capabilities:#}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_major_version_is_the_first_number() {
        assert_eq!(major("Chromium 156.0.8078.79 built on Debian GNU/Linux 12 (bookworm)"), Some(156));
        assert_eq!(major("Google Chrome 131.0.6778.85"), Some(131));
        assert_eq!(major("ChromeDriver 156.0.8078.79 (a21ce95)"), Some(156));
        assert_eq!(major("something else"), None);
    }

    #[test]
    fn chrome_is_looked_for_where_windows_and_macos_install_it() {
        let variable = |name: &str| match name {
            "ProgramFiles" => Some(r"C:\Program Files".to_owned()),
            "LOCALAPPDATA" => Some(r"C:\Users\me\AppData\Local".to_owned()),
            "HOME" => Some("/Users/me".to_owned()),
            _ => None,
        };
        for (system, place) in [
            ("windows", r"C:\Program Files\Google\Chrome\Application\chrome.exe"),
            ("windows", r"C:\Users\me\AppData\Local\Chromium\Application\chrome.exe"),
            ("macos", "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"),
            ("macos", "/Users/me/Applications/Chromium.app/Contents/MacOS/Chromium"),
        ] {
            assert!(usual_places(system, variable).contains(&place.to_owned()), "{place}");
        }
    }

    #[test]
    fn on_windows_the_browser_is_not_started_for_its_version() {
        let chrome = Path::new(r"C:\it's here\chrome.exe");
        let command = browser_version_command("windows", chrome);
        assert_ne!(command.get_program(), chrome);
        assert!(command.get_envs().any(|(name, value)| name == "CHROME" && value == Some(chrome.as_os_str())));
        assert_eq!(major("131.0.6778.86"), Some(131));
    }

    #[test]
    fn a_downloaded_driver_is_found_beside_its_licence() {
        let folder = tempfile::tempdir().unwrap();
        let driver = folder.path().join("chromedriver/win64-131.0.6778.85/chromedriver-win64/chromedriver.exe");
        files::write(&driver, "").unwrap();
        files::write(&driver.with_file_name("LICENSE.chromedriver"), "").unwrap();
        assert_eq!(drivers_below(folder.path()), [driver]);
    }

    #[test]
    fn the_browser_is_added_to_the_projects_capabilities() {
        let text = with_binary(include_str!("../../../webdriver.json"), Path::new("/opt/my \"chrome\"")).unwrap();
        assert!(text.contains(r#""binary": "/opt/my \"chrome\"""#));
        assert!(text.contains("--headless"));
        assert!(with_binary("{}", Path::new("/opt/chrome")).is_err());
    }
}
