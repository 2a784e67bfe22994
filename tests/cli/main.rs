//! Runs the command-line program, and checks its output and exit codes.
#![cfg(not(target_arch = "wasm32"))]

mod attribution;
mod authoring;
mod check;
mod class;
mod compare;
mod course;
mod database;
#[path = "../support/depth.rs"]
mod depth;
mod designs;
mod durability;
mod edited;
mod explain;
mod exports;
mod fairness;
mod full;
mod grade;
mod gradebook;
mod groups;
mod guessing;
mod input;
#[cfg(unix)]
mod interrupted;
mod links;
#[cfg(unix)]
mod lost;
mod manual;
mod marks;
mod metrics;
mod names;
#[cfg(unix)]
mod outside;
mod overwriting;
mod package;
#[path = "../support/parallel.rs"]
mod parallel;
mod programs;
mod progress;
mod released;
mod revisions;
mod run;
mod search;
mod shards;
mod sweep;
mod verdicts;

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

/// The program's exit code and output.
struct Ended {
    code: Option<i32>,
    out: String,
    err: String,
}

impl Ended {
    /// The standard output as JSON.
    fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error} in: {}", self.out))
    }

    /// Asserts that the input was rejected with a one-line error, and returns that line.
    #[track_caller]
    fn refusal(&self) -> &str {
        assert_eq!(self.code, Some(2), "{}{}", self.out, self.err);
        assert_eq!(self.out, "");
        let sentence = self.err.strip_prefix("error: ").expect("an error begins with the word");
        assert_eq!(sentence.lines().count(), 1, "{sentence}");
        sentence.trim_end()
    }
}

/// Names the installed command of the npm package, which is then tested in place of the native program.
const NPM_COMMAND: &str = "REPLICARIUM_NPM_COMMAND";

fn is_npm() -> bool {
    std::env::var_os(NPM_COMMAND).is_some()
}

fn program_path() -> PathBuf {
    std::env::var_os(NPM_COMMAND).unwrap_or_else(|| env!("CARGO_BIN_EXE_replicarium").into()).into()
}

fn program(arguments: &[&str]) -> Command {
    let mut command = Command::new(program_path());
    command.args(arguments).stdin(Stdio::null()).current_dir(env!("CARGO_MANIFEST_DIR"));
    command
}

fn replicarium(arguments: &[&str]) -> Ended {
    ended(program(arguments).output().expect("the program can be started"))
}

/// Runs the program with a text on its standard input.
fn replicarium_reading(arguments: &[&str], text: &str) -> Ended {
    let mut child = program(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program can be started");
    child.stdin.take().expect("it reads").write_all(text.as_bytes()).expect("it reads to the end");
    ended(child.wait_with_output().expect("it ends"))
}

fn ended(output: Output) -> Ended {
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("it writes text");
    Ended { code: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
}

/// A path for a file of one test. The two programs may be tested at the same time.
fn scratch(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(if is_npm() { "npm" } else { "" });
    std::fs::create_dir_all(&folder).expect("the folder can be made");
    folder.join(name)
}

/// Like [`scratch`], without what an earlier run has left there.
fn unused_scratch(name: &str) -> PathBuf {
    let path = scratch(name);
    std::fs::remove_file(&path).or_else(|_| std::fs::remove_dir_all(&path)).ok();
    path
}
