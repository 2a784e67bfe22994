//! Reads the output of Rust's and Node's test runners: counts the tests, and keeps what may explain a failure.

use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::Result;

use crate::system::process::Beside;
use crate::tally::Tally;
use crate::test::selection::Selection;

static IS_VERBOSE: AtomicBool = AtomicBool::new(false);

/// Chooses whether each line of the test runners is printed.
pub fn set_verbose(is_verbose: bool) {
    IS_VERBOSE.store(is_verbose, Ordering::Relaxed);
}

impl Tally {
    /// Runs Rust's or Node's test runner, and counts its tests.
    pub fn run_command(runner: &mut Command) -> Result<Self> {
        follow(Beside::start(runner)?)
    }

    /// The same for one of several runners that share a selection.
    pub fn run_part(runner: &mut Command, selection: &Selection) -> Result<Self> {
        match selection {
            Selection::Matching(_) => follow_part(Beside::start(runner)?),
            Selection::Only(_) | Selection::Except(_) => Self::run_command(runner),
        }
    }
}

/// Shows a test runner's progress, and then its failures in full. Running no test is a failure too.
pub fn follow(runner: Beside) -> Result<Tally> {
    follow_part(runner).map(require_tests)
}

/// Counts it as a failure if a suite ran no test.
pub fn require_tests(tally: Tally) -> Tally {
    if tally.passed + tally.failed == 0 {
        println!("error: this suite ran no test");
    }
    tally.with_suite_result(true)
}

/// Like [`follow`], for a part of a suite, in which a filter may match nothing.
fn follow_part(mut runner: Beside) -> Result<Tally> {
    let is_verbose = IS_VERBOSE.load(Ordering::Relaxed);
    if is_verbose {
        println!("$ {}", runner.command_line());
    }
    let mut transcript = Transcript::default();
    let status = runner.follow(None, |line, progress| {
        transcript.read(line);
        if is_verbose {
            progress.print(line);
        } else if let Some(name) = failed_test(line) {
            progress.print(&format!("failed: {name}"));
        }
        progress.set_activity(format!("{} passed so far", transcript.passed_so_far));
    })?;
    let tally = transcript.reported;
    if !is_verbose && (tally.failed > 0 || !status.success()) {
        println!("$ {}\n{}", runner.command_line(), transcript.kept.join("\n"));
    }
    Ok(if status.success() { tally } else { tally.with_suite_result(false) })
}

#[derive(Default)]
struct Transcript {
    /// The sums of the runner's own summaries.
    reported: Tally,
    passed_so_far: u64,
    /// Every line, except those about tests that did not fail.
    kept: Vec<String>,
    /// Where the lines of the current Rust test program begin in `kept`.
    program_start: usize,
    /// In TAP, indented details follow each result.
    is_after_ok: bool,
}

impl Transcript {
    fn read(&mut self, line: &str) {
        let text = line.trim();
        let failure = failed_test(text);
        self.reported.failures.extend(failure.map(str::to_owned));
        if let Some(counts) = Tally::from_node_line(line) {
            self.reported.add(counts);
        } else if let Some(counts) = Tally::from_line(line) {
            if counts.failed == 0 {
                self.kept.truncate(self.program_start);
            }
            self.program_start = self.kept.len();
            self.reported.add(counts);
        } else if is_tap_ok(text) {
            self.is_after_ok = true;
            self.passed_so_far += u64::from(!text.contains("# SKIP"));
        } else if self.is_after_ok && line.starts_with(' ') && failure.is_none() {
            self.is_after_ok = text != "...";
        } else if text.starts_with("test ") && text.ends_with(" ... ok") {
            self.passed_so_far += 1;
        } else if !text.starts_with("# Subtest: ") && !text.contains(" ... ignored") {
            self.is_after_ok = false;
            // A program that crashed has no summary, and its lines must outlast the next program's.
            if line.starts_with("     Running ") || line.starts_with("   Doc-tests ") {
                self.program_start = self.kept.len();
            }
            self.kept.push(line.to_owned());
        }
    }
}

/// Whether a line has the form `ok 3 - NAME`.
fn is_tap_ok(line: &str) -> bool {
    let parts = line.strip_prefix("ok ").and_then(|rest| rest.split_once(" - "));
    parts.is_some_and(|(number, _)| number.parse::<u64>().is_ok())
}

/// The name in `test NAME ... FAILED`, or in TAP's `not ok 3 - NAME`.
fn failed_test(line: &str) -> Option<&str> {
    let line = line.trim();
    match line.strip_prefix("not ok ") {
        Some(rest) => Some(rest.split_once(" - ")?.1),
        None => Some(line.strip_prefix("test ")?.split_once(" ... FAIL")?.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(parts: &[&str]) -> Transcript {
        let mut transcript = Transcript::default();
        parts.join("\n").lines().for_each(|line| transcript.read(line));
        transcript
    }

    #[test]
    fn failures_and_crashes_are_kept_whole_and_programs_that_pass_are_dropped() {
        let passing = "     Running a\nrunning 1 test\ntest a ... ok\ntest result: ok. 1 passed; 0 failed; 0 ignored";
        let failure = "     Running b\ntest b ... FAILED\n---- b stdout ----\n\n  left: 1\n right: 2";
        let summary = "test result: FAILED. 0 passed; 1 failed; 0 ignored";
        let crash = "     Running c\nthread 'c' has overflowed its stack";
        let transcript = read(&[passing, failure, summary, crash, passing]);
        assert_eq!(transcript.kept.join("\n"), format!("{failure}\n{crash}"));
        assert_eq!(transcript.passed_so_far, 2);
        assert_eq!(transcript.reported, Tally { passed: 2, failed: 1, skipped: 0, failures: vec!["b".into()] });
    }

    #[test]
    fn nodes_failures_are_kept_and_its_skipped_tests_are_counted() {
        let passing = "# Subtest: a\nok 1 - a\n  ---\n  duration_ms: 3\n  ...";
        let failure = "not ok 2 - b\n  ---\n  error: 'timed out'\n  ...";
        let skipped = "ok 3 - c # SKIP it needs the optimized site";
        let transcript = read(&[passing, failure, skipped, "# pass 1\n# fail 1\n# skipped 1"]);
        assert_eq!(transcript.kept.join("\n"), failure);
        assert_eq!(transcript.reported, Tally { passed: 1, failed: 1, skipped: 1, failures: vec!["b".into()] });
    }
}
