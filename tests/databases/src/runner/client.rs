//! Runs the systems' own client programs.

use std::io::{Read as _, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::{self, JoinHandle};

use anyhow::{Context as _, Result, ensure};

use super::wait;

/// The folder with the servers and their clients.
pub struct Programs(PathBuf);

impl Programs {
    pub fn new(folder: &Path) -> Result<Self> {
        Ok(Self(folder.canonicalize().with_context(|| format!("{} can't be opened", folder.display()))?))
    }

    /// A command with an empty environment, so that variables such as `PGHOST` can't lead to somebody's real server.
    pub fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.0.join(program));
        command.env_clear().env("PATH", format!("{}:/usr/bin:/bin", self.0.display())).env("LC_ALL", "C");
        // Ctrl+C must reach only the runner, which stops the rest.
        command.current_dir("/").process_group(0);
        command
    }

    /// The name with the first version number that `PROGRAM --version` prints.
    pub fn version(&self, name: &str, program: &str) -> Result<String> {
        let text = Client::start(self.command(program).arg("--version"), "")?.finish()?.success()?;
        let version = text
            .split([' ', '=', '\n'])
            .map(|word| word.trim_start_matches('v'))
            .find(|word| word.starts_with(|c: char| c.is_ascii_digit()));
        Ok(format!("{name} {}", version.with_context(|| format!("{program} printed no version: {text}"))?))
    }
}

/// A request in progress: a program whose output fits into a pipe, or a thread. Dropping it kills the program.
pub struct Client {
    name: String,
    child: Option<Child>,
    thread: Option<JoinHandle<Reply>>,
    reply: Option<Reply>,
}

#[derive(Clone, Debug)]
pub struct Reply {
    pub is_success: bool,
    pub output: String,
    pub errors: String,
}

impl Client {
    pub fn start(command: &mut Command, input: &str) -> Result<Self> {
        let name = command.get_program().to_string_lossy().into_owned();
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
        let mut child = child.with_context(|| format!("{name} can't be started"))?;
        if let Some(mut stdin) = child.stdin.take() {
            // A program that exits without reading reports its own error.
            let _ = stdin.write_all(input.as_bytes());
        }
        Ok(Self { name, child: Some(child), thread: None, reply: None })
    }

    /// For a system without a client program.
    pub fn in_thread(name: &str, request: impl FnOnce() -> Result<String> + Send + 'static) -> Self {
        let thread = thread::spawn(|| match request() {
            Ok(output) => Reply { is_success: true, output, errors: String::new() },
            Err(error) => Reply { is_success: false, output: String::new(), errors: format!("{error:#}") },
        });
        Self { name: name.to_owned(), child: None, thread: Some(thread), reply: None }
    }

    /// The reply, once the program has exited.
    pub fn poll(&mut self) -> Result<Option<Reply>> {
        if let Some(thread) = self.thread.take_if(|thread| thread.is_finished()) {
            self.reply = thread.join().ok();
        }
        if let Some(child) = &mut self.child
            && let Some(status) = child.try_wait()?
            && let (Some(mut stdout), Some(mut stderr)) = (child.stdout.take(), child.stderr.take())
        {
            let mut output = String::new();
            let mut errors = String::new();
            stdout.read_to_string(&mut output)?;
            stderr.read_to_string(&mut errors)?;
            self.reply = Some(Reply { is_success: status.success(), output: output.trim().to_owned(), errors });
        }
        Ok(self.reply.clone())
    }

    pub fn finish(&mut self) -> Result<Reply> {
        wait::value(&format!("{} to exit", self.name), || self.poll())
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            // Both fail only if the program has already exited.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

impl Reply {
    /// The output of a program that must succeed.
    pub fn success(self) -> Result<String> {
        ensure!(self.is_success, "{} {}", self.output, self.errors.trim());
        Ok(self.output)
    }

    /// The output of a program that may fail.
    pub fn ok(self) -> Option<String> {
        self.is_success.then_some(self.output)
    }
}
