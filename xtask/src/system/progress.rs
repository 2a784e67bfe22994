//! Shows that a long child process is alive, and how far it is.

use std::io::{self, IsTerminal as _};
use std::time::{Duration, Instant};

use crate::system::headings::{flush, human};

/// A terminal rewrites one line.
const TERMINAL_INTERVAL: Duration = Duration::from_secs(1);

/// A log gets a new line each time.
const LOG_INTERVAL: Duration = Duration::from_secs(20);

/// A longer line would wrap, and could not be rewritten.
const WIDTH: usize = 79;

/// The first words of the lines in which cargo reports its routine work.
const CARGO_STATUSES: [&str; 8] =
    ["Blocking", "Compiling", "Downloaded", "Downloading", "Executable", "Finished", "Locking", "Updating"];

/// The progress line of one process.
pub struct Progress {
    began: Instant,
    last_shown: Instant,
    is_on_screen: bool,
    crates: usize,
    activity: String,
}

impl Progress {
    pub fn new(program: &str) -> Self {
        let now = Instant::now();
        Self { began: now, last_shown: now, is_on_screen: false, crates: 0, activity: format!("running {program}") }
    }

    /// Takes the activity from a line of cargo's. Returns whether the line says nothing else.
    pub fn follow_cargo(&mut self, line: &str) -> bool {
        // Cargo aligns a status to the right of twelve columns.
        let Some((status, subject)) = line.split_at_checked(12) else { return false };
        let status = status.trim_start();
        match status {
            "Compiling" => {
                self.crates += 1;
                let name = subject.split_whitespace().next().unwrap_or_default();
                self.activity = format!("compiling crate {}, {name}", self.crates);
            }
            "Blocking" => self.activity = "waiting for another cargo command".into(),
            "Downloading" => self.activity = "downloading crates".into(),
            "Finished" => self.activity = "starting".into(),
            _ => {}
        }
        CARGO_STATUSES.contains(&status)
    }

    pub fn set_activity(&mut self, activity: String) {
        self.activity = activity;
    }

    /// Shows the activity, unless it was shown a moment ago.
    pub fn tick(&mut self) {
        let is_terminal = io::stdout().is_terminal();
        let interval = if is_terminal { TERMINAL_INTERVAL } else { LOG_INTERVAL };
        if self.last_shown.elapsed() < interval {
            return;
        }
        self.last_shown = Instant::now();
        let line = format!("   {}: {}", human(self.began.elapsed()), self.activity);
        if is_terminal {
            print!("{line:<WIDTH$.WIDTH$}\r");
            self.is_on_screen = true;
        } else {
            println!("{line}");
        }
        flush();
    }

    /// Prints a line that stays.
    pub fn print(&mut self, line: &str) {
        self.clear();
        println!("{line}");
    }

    fn clear(&mut self) {
        if std::mem::take(&mut self.is_on_screen) {
            print!("{:WIDTH$}\r", "");
            flush();
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crates_are_counted_and_diagnostics_are_no_progress() {
        let mut progress = Progress::new("cargo");
        assert!(progress.follow_cargo("   Compiling serde v1.0.0"));
        assert!(progress.follow_cargo("   Compiling yew v0.23.0"));
        for line in ["error[E0425]: cannot find value `x`", "Compiling is slow", "", "           é"] {
            assert!(!progress.follow_cargo(line), "{line}");
        }
        assert_eq!(progress.activity, "compiling crate 2, yew");
    }
}
