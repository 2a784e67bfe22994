//! Finds the Chrome that the tests run in, and its driver.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::Value;

use crate::project::Project;
use crate::setup::chrome_for_testing::ChromeForTesting;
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

/// A browser or a driver that the tests can use.
#[derive(Debug)]
struct Program {
    path: PathBuf,
    major: u32,
}

/// The oldest version that the site supports.
const OLDEST: u32 = 123;

/// A larger file is no script that only starts another program.
const WRAPPER_BYTES_LIMIT: u64 = 1 << 14;

/// The headless shell has no user interface to start for each window, and so takes half the processor time.
const HEADLESS_SHELLS: &[&str] = &["chromium-headless-shell", "chrome-headless-shell"];

const CHROMES: &[&str] = &["chromium", "google-chrome", "google-chrome-stable", "chromium-browser", "chrome"];

const DRIVERS: &[&str] = &["chromedriver", "/usr/lib/chromium-browser/chromedriver"];

/// Finds a browser and a driver that match; a driver refuses a browser of another major version.
///
/// It prefers an ordinary browser, because that is what visitors have.
pub fn find() -> Result<Browser> {
    let chromes = chromes().context("there is no usable Chrome or Chromium")?;
    let drivers = drivers().context("there is no usable ChromeDriver")?;
    for chrome in &chromes {
        if let Some(driver) = drivers.iter().find(|driver| driver.major == chrome.major) {
            return Ok(Browser { chrome: chrome.path.clone(), driver: driver.path.clone(), major: chrome.major });
        }
    }
    let list = |found: &[Program]| {
        found.iter().map(|Program { path, major }| format!("{} {major}", path.display())).collect::<Vec<_>>().join(", ")
    };
    bail!("no browser and driver have the same major version: {} against {}", list(&chromes), list(&drivers))
}

impl Browser {
    /// The headless shell of the same version, if it is installed and the user has named no browser.
    pub fn fastest(&self) -> Self {
        let shells = candidates("CHROME", HEADLESS_SHELLS, |path| browser_version_command(env::consts::OS, path));
        let shell = shells.into_iter().flatten().find(|shell| shell.major == self.major);
        shell.map_or_else(|| self.clone(), |shell| Self { chrome: shell.path, ..self.clone() })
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
    chromes().ok()?.first().map(|chrome| chrome.major)
}

/// Whether the user has named the browser, so that no other is used.
pub fn is_chosen() -> bool {
    chosen("CHROME").is_some()
}

fn chromes() -> Result<Vec<Program>> {
    let mut names: Vec<PathBuf> = CHROMES.iter().map(PathBuf::from).collect();
    names.extend(usual_places(env::consts::OS, |name| env::var(name).ok()).iter().map(PathBuf::from));
    names.extend(ChromeForTesting::for_this_machine().map(|builds| builds.browser()));
    names.extend(HEADLESS_SHELLS.iter().map(PathBuf::from));
    candidates("CHROME", &names, |path| browser_version_command(env::consts::OS, path))
}

fn drivers() -> Result<Vec<Program>> {
    let mut names: Vec<PathBuf> = DRIVERS.iter().map(PathBuf::from).collect();
    names.extend(ChromeForTesting::for_this_machine().iter().flat_map(ChromeForTesting::drivers));
    candidates("CHROMEDRIVER", &names, version_command)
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

/// The program that a variable names, or else the usable ones of `names`. The error says why there is none.
fn candidates(variable: &str, names: &[impl AsRef<OsStr>], version: fn(&Path) -> Command) -> Result<Vec<Program>> {
    if let Some(chosen) = chosen(variable) {
        let program = inspect(find_program(&chosen).unwrap_or(chosen), version);
        return Ok(vec![program.with_context(|| format!("change or unset the variable {variable}"))?]);
    }
    let mut programs = Vec::new();
    let mut reasons = Vec::new();
    for path in names.iter().filter_map(find_program) {
        match inspect(path, version) {
            Ok(program) => programs.push(program),
            Err(reason) => reasons.push(reason.to_string()),
        }
    }
    if programs.is_empty() {
        ensure!(!reasons.is_empty(), "none is installed");
        bail!("{}", reasons.join("; "));
    }
    Ok(programs)
}

fn inspect(path: PathBuf, version: fn(&Path) -> Command) -> Result<Program> {
    let name = path.display();
    let version = output(&mut version(&path)).with_context(|| format!("{name} does not start"))?;
    let is_snap = version.ends_with(" snap") || starts_a_snap(&path);
    ensure!(!is_snap, "{name} is a snap, which can't share temporary files with the tests");
    let major = major(&version).with_context(|| format!("{name} prints no version"))?;
    ensure!(major >= OLDEST, "{name} has version {major}, but {OLDEST} or later is needed");
    Ok(Program { path, major })
}

/// A snap's driver prints an ordinary version. It is a link to `snap`, or a script that starts such a link.
fn starts_a_snap(path: &Path) -> bool {
    let is_link = fs::canonicalize(path).is_ok_and(|target| target.ends_with("snap"));
    let is_small = fs::metadata(path).is_ok_and(|file| file.len() < WRAPPER_BYTES_LIMIT);
    is_link || (is_small && fs::read_to_string(path).is_ok_and(|script| script.contains("/snap/bin/")))
}

/// The path in an environment variable, if it is set.
fn chosen(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from)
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

    #[cfg(unix)]
    #[test]
    fn snaps_and_old_versions_are_skipped_with_a_reason() {
        use std::os::unix::fs::{PermissionsExt as _, symlink};

        let folder = tempfile::tempdir().unwrap();
        let script = |name: &str, text: &str| {
            let path = folder.path().join(name);
            fs::write(&path, text).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
            path
        };
        let version = |path: &Path| {
            let mut shell = command("sh");
            shell.arg(path);
            shell
        };
        let link = folder.path().join("chromium.chromedriver");
        symlink(script("snap", "echo ChromeDriver 152.0.7977.54"), &link).unwrap();
        let usable = script("google-chrome", "echo Google Chrome 152.0.7977.54");
        for (path, reason) in [
            (script("chromium", "echo Chromium 152.0.7977.54 snap"), "is a snap"),
            (script("chromedriver", "echo ChromeDriver 152.0.7977.54 # /snap/bin/chromium.chromedriver"), "is a snap"),
            (link, "is a snap"),
            (script("old", "echo Chromium 122.0.6261.57"), "123 or later"),
            (script("broken", "exit 127"), "does not start"),
        ] {
            let error = candidates("NO_SUCH_VARIABLE", &[&path], version).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
            assert_eq!(candidates("NO_SUCH_VARIABLE", &[&path, &usable], version).unwrap()[0].path, usable);
        }
    }

    #[test]
    fn the_browser_is_added_to_the_projects_capabilities() {
        let text = with_binary(include_str!("../../../webdriver.json"), Path::new("/opt/my \"chrome\"")).unwrap();
        assert!(text.contains(r#""binary": "/opt/my \"chrome\"""#));
        assert!(text.contains("--headless"));
        assert!(with_binary("{}", Path::new("/opt/chrome")).is_err());
    }
}
