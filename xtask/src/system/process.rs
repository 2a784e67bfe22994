//! Starts child processes, forwards their output, and stops them.

use std::collections::VecDeque;
use std::env;
use std::ffi::{OsStr, OsString};
use std::io::{self, BufRead as _, BufReader, Read, Write as _};
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::LazyLock;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};

use crate::project;
use crate::system::headings::{flush, human};
use crate::system::progress::Progress;

/// How many of a failed child's last lines its error shows.
const LAST_LINES: usize = 30;

/// How often a silent child is looked at.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A command with the user's own environment, without what `cargo run` added for this tool.
///
/// Cargo's variables name its own executable, package and libraries, and would mislead the builds that start here. Only
/// rustup's choice of toolchain is kept.
pub fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(find(program.as_ref()).unwrap_or_else(|| program.as_ref().into()));
    if let Ok(path) = env::join_paths(search_path()) {
        command.env("PATH", path);
    }
    for (name, value) in env::vars_os() {
        let text = name.to_string_lossy();
        if is_set_by_cargo(&text) {
            command.env_remove(&name);
        } else if matches!(&*text, "LD_LIBRARY_PATH" | "DYLD_FALLBACK_LIBRARY_PATH") {
            match without_toolchain_libraries(&value) {
                Some(rest) => command.env(&name, rest),
                None => command.env_remove(&name),
            };
        }
    }
    command
}

/// Where a program is, on the path that [`command`] gives to children.
pub fn find(program: impl AsRef<OsStr>) -> Option<PathBuf> {
    let path = env::join_paths(search_path()).ok()?;
    which::which_in(program, Some(path), env::current_dir().ok()?).ok()
}

/// Like [`find`], but with every program of this name, in the order of the search.
pub fn find_all(program: &str) -> Vec<PathBuf> {
    let path = env::join_paths(search_path()).ok();
    which::which_in_global(program, path).map_or_default(Iterator::collect)
}

/// Runs a quick command and returns its standard output, or `None` if it fails.
pub fn output(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Runs a command that inherits the terminal.
pub fn run(command: &mut Command) -> Result<()> {
    flush();
    let what = describe(command);
    let status = command.status().with_context(|| format!("`{what}` can't be started"))?;
    if !status.success() {
        bail!("`{what}` failed ({status})");
    }
    Ok(())
}

/// Runs a command and shows only its progress. The error for a failure has the command and its last lines.
///
/// With a `limit` the command is stopped once it has taken that long.
pub fn quietly(command: &mut Command, limit: Option<Duration>) -> Result<()> {
    Beside::start(command)?.finish(limit)
}

/// Runs cargo, and shows its progress and the compiler's messages.
pub fn compile(cargo: &mut Command) -> Result<()> {
    let status = Beside::start(cargo)?.follow(None, |line, progress| progress.print(line))?;
    ensure!(status.success(), "`{}` failed ({status})", describe(cargo));
    Ok(())
}

/// A command that runs in the background. Its output is buffered until it is asked for.
///
/// Dropping it kills the process.
pub struct Beside {
    what: String,
    child: Child,
    lines: mpsc::Receiver<String>,
}

impl Beside {
    /// Starts a command without standard input.
    pub fn start(command: &mut Command) -> Result<Self> {
        let what = describe(command);
        // One pipe for both streams keeps their lines in order.
        let (reader, writer) = io::pipe().context("no pipe can be created")?;
        command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        let child = command.env("CARGO_TERM_COLOR", "never").spawn();
        // The output would never end while the command holds the pipe.
        command.stdout(Stdio::inherit()).stderr(Stdio::inherit());
        let child = child.with_context(|| format!("`{what}` can't be started"))?;
        let (sender, lines) = mpsc::channel();
        send_lines(reader, sender);
        Ok(Self { what, child, lines })
    }

    /// The command as one would type it.
    pub fn command_line(&self) -> &str {
        &self.what
    }

    /// Shows its progress until it exits, and passes each line to `on_line`, except cargo's routine ones.
    ///
    /// With a `limit`, it is an error if it takes that much more time.
    pub fn follow(
        &mut self,
        limit: Option<Duration>,
        mut on_line: impl FnMut(&str, &mut Progress),
    ) -> Result<ExitStatus> {
        let what = &self.what;
        let began = Instant::now();
        let mut progress = Progress::new(what.split(' ').next().unwrap_or_default());
        let mut has_exited = false;
        loop {
            match self.lines.recv_timeout(POLL_INTERVAL) {
                Ok(line) if progress.follow_cargo(&line) => {}
                Ok(line) => on_line(&line, &mut progress),
                Err(RecvTimeoutError::Timeout) if !has_exited => has_exited = self.child.try_wait()?.is_some(),
                // After the exit, a process that it left behind may keep the pipe open.
                Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => break,
            }
            if let Some(limit) = limit {
                ensure!(began.elapsed() < limit, "`{what}` was stopped: it had not ended after {}", human(limit));
            }
            progress.tick();
        }
        self.child.wait().with_context(|| format!("the end of `{what}` can't be awaited"))
    }

    /// Waits until it exits. The error for a failure includes the last lines.
    ///
    /// With a `limit`, it is killed once that much more time has passed.
    pub fn finish(mut self, limit: Option<Duration>) -> Result<()> {
        let mut last = VecDeque::new();
        let status = self.follow(limit, |line, _| {
            if last.len() == LAST_LINES {
                last.pop_front();
            }
            last.push_back(format!("\n        {line}"));
        })?;
        ensure!(status.success(), "`{}` failed ({status}){}", self.what, String::from_iter(last));
        Ok(())
    }
}

impl Drop for Beside {
    fn drop(&mut self) {
        stop(&mut self.child);
    }
}

/// Runs a command, prints its standard output, and passes each line to `on_line`.
///
/// Standard error goes to the terminal untouched, which keeps cargo's progress bar.
pub fn tee(command: &mut Command, mut on_line: impl FnMut(&str)) -> Result<ExitStatus> {
    let what = describe(command);
    println!("$ {what}");
    flush();
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("`{what}` can't be started"))?;
    if let Some(stdout) = child.stdout.take() {
        let mut stdout = BufReader::new(stdout);
        let mut line = Vec::new();
        while stdout.read_until(b'\n', &mut line).with_context(|| format!("the output of `{what}` can't be read"))? > 0
        {
            // The tests must run to their end even if our output is closed.
            let _ = io::stdout().write_all(&line);
            flush();
            on_line(&String::from_utf8_lossy(&line));
            line.clear();
        }
    }
    child.wait().with_context(|| format!("the end of `{what}` can't be awaited"))
}

/// Kills a child and reaps it.
pub fn stop(child: &mut Child) {
    // Both fail only when the child has already ended.
    let _ = child.kill();
    let _ = child.wait();
}

/// A command the way one would type it.
fn describe(command: &Command) -> String {
    let program = PathBuf::from(command.get_program());
    let program = program.file_stem().unwrap_or(program.as_os_str());
    let words = std::iter::once(program).chain(command.get_args());
    words.map(OsStr::to_string_lossy).collect::<Vec<_>>().join(" ")
}

fn send_lines(from: impl Read + Send + 'static, to: mpsc::Sender<String>) {
    thread::spawn(move || {
        let mut from = BufReader::new(from);
        let mut line = Vec::new();
        while from.read_until(b'\n', &mut line).is_ok_and(|read| read > 0) {
            if to.send(last_shown(&String::from_utf8_lossy(&line)).to_owned()).is_err() {
                return;
            }
            line.clear();
        }
    });
}

/// The part of a line that remains visible after carriage returns.
fn last_shown(line: &str) -> &str {
    let line = line.trim_end();
    line.rsplit('\r').next().unwrap_or(line)
}

/// The release of Binaryen in the cache. Its programs are in `bin`.
pub fn binaryen_folder() -> PathBuf {
    project::cache().join("binaryen")
}

/// The search path for programs: the tools in the project's cache, and then the user's own.
fn search_path() -> Vec<PathBuf> {
    let cached = [
        project::tools(),
        binaryen_folder().join("bin"),
        project::node_programs(&project::node()),
        project::conda_environment().join("bin"),
        project::npm_prefix().join("node_modules").join(".bin"),
    ];
    let cached = cached.into_iter().filter(|folder| folder.is_dir());
    let path = env::var_os("PATH").unwrap_or_default();
    let installed_by_cargo = project::cargo_home().map(|home| home.join("bin"));
    let mut own: Vec<PathBuf> = env::split_paths(&path).collect();
    // rustup's cargo and rustc are in that folder. They replace the user's Rust only if it can't build for Wasm.
    let place = if has_wasm_target() { own.len() } else { 0 };
    own.splice(place..place, installed_by_cargo);
    let mut folders = Vec::new();
    for folder in cached.chain(own) {
        if !folders.contains(&folder) {
            folders.push(folder);
        }
    }
    folders
}

/// Whether the `rustc` on the user's own path has the standard library for Wasm.
fn has_wasm_target() -> bool {
    static HAS_TARGET: LazyLock<bool> = LazyLock::new(|| {
        let arguments = ["--print", "target-libdir", "--target", "wasm32-unknown-unknown"];
        output(Command::new("rustc").args(arguments)).is_some_and(|folder| PathBuf::from(folder).is_dir())
    });
    *HAS_TARGET
}

fn is_set_by_cargo(name: &str) -> bool {
    matches!(name, "CARGO" | "CARGO_BIN_NAME" | "CARGO_CRATE_NAME" | "CARGO_PRIMARY_PACKAGE")
        || name.starts_with("CARGO_MANIFEST_")
        || name.starts_with("CARGO_PKG_")
}

/// A library path without the folders `cargo run` put in front: another toolchain must not load this one's libraries.
fn without_toolchain_libraries(path: &OsStr) -> Option<OsString> {
    let built = env::current_exe().ok();
    let built = built.as_ref().and_then(|exe| exe.parent());
    let kept = env::split_paths(path)
        .filter(|folder| !folder.as_os_str().is_empty())
        .filter(|folder| !folder.iter().any(|part| part == "toolchains"))
        .filter(|folder| built.is_none_or(|built| !folder.starts_with(built)));
    env::join_paths(kept).ok().filter(|kept| !kept.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_set_by_cargo_run_are_recognized() {
        assert!(is_set_by_cargo("CARGO"));
        assert!(is_set_by_cargo("CARGO_PKG_NAME"));
        assert!(!is_set_by_cargo("CARGO_HOME"));
        assert!(!is_set_by_cargo("RUSTC"));
        assert!(!is_set_by_cargo("RUSTUP_TOOLCHAIN"));
    }

    #[test]
    fn an_overwritten_line_shows_its_last_state() {
        assert_eq!(last_shown("10%\r50%\r100%\n"), "100%");
        assert_eq!(last_shown("plain\r\n"), "plain");
    }

    #[cfg(unix)]
    #[test]
    fn a_failed_command_reports_its_last_lines() {
        let mut shell = command("sh");
        shell.args(["-c", "for n in $(seq 38); do echo line $n; done; exit 3"]);
        let error = Beside::start(&mut shell).unwrap().finish(None).unwrap_err().to_string();
        assert!(error.contains("exit status: 3"), "{error}");
        assert!(error.contains("line 38") && error.contains("line 9"), "{error}");
        assert!(!error.contains("line 8\n"), "{error}");
    }

    #[cfg(unix)]
    #[test]
    fn a_dropped_background_command_is_stopped() {
        let beside = Beside::start(command("sleep").arg("600")).unwrap();
        let process = beside.child.id().to_string();
        let runs = || output(command("kill").args(["-0", &process])).is_some();
        assert!(runs());
        drop(beside);
        assert!(!runs());
    }

    #[cfg(unix)]
    #[test]
    fn a_command_that_takes_too_long_is_stopped() {
        let limit = Duration::from_millis(50);
        let error = quietly(command("sleep").arg("600"), Some(limit)).unwrap_err().to_string();
        assert!(error.contains("was stopped"), "{error}");
    }

    #[cfg(unix)]
    #[test]
    fn toolchain_libraries_are_removed_from_a_library_path() {
        let path = OsStr::new("/home/me/toolchains/stable/lib:/opt/lib");
        assert_eq!(without_toolchain_libraries(path), Some("/opt/lib".into()));
        assert_eq!(without_toolchain_libraries(OsStr::new("/home/me/toolchains/stable/lib")), None);
    }
}
