//! What the command line needs from the program that runs it.

#![allow(clippy::missing_errors_doc, reason = "the errors are those of the operating system")]

use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use anyhow::Result;

/// Adds streams, signals and progress to the host of the commands for teachers.
pub trait Host: replicarium_classroom::Host + Sync {
    /// Opens a file for reading.
    fn open(&self, path: &Path) -> io::Result<Box<dyn Read>>;
    /// Creates or empties a file, and opens it for writing.
    fn create(&self, path: &Path) -> io::Result<Box<dyn Write>>;
    /// Creates a file that doesn't exist yet. Without it, files are written in place.
    fn create_new(&self, _path: &Path) -> io::Result<Box<dyn Write>> {
        Err(io::ErrorKind::Unsupported.into())
    }
    /// Renames a new file to `path`, and gives it the permissions of the file that was there.
    fn replace(&self, _new: &Path, _path: &Path) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }
    /// Whether the permissions of an existing file forbid writing to it. Renaming doesn't check them.
    fn is_write_protected(&self, _path: &Path) -> bool {
        false
    }
    /// Removes a file if it can.
    fn remove(&self, _path: &Path) {}
    /// Fails if the command must not write this file.
    fn claim_output(&self, _path: &Path) -> io::Result<()> {
        Ok(())
    }
    /// Creates a folder and its parents, unless they exist.
    fn create_folder(&self, path: &Path) -> io::Result<()>;
    /// The absolute path of an existing file, without symbolic links.
    fn canonical_path(&self, path: &Path) -> Option<PathBuf>;
    /// The standard input.
    fn standard_input(&self) -> Box<dyn Read>;
    /// The standard output.
    fn standard_output(&self) -> Box<dyn Write>;
    /// The standard error.
    fn standard_error(&self) -> Box<dyn Write>;
    /// From now on the first SIGINT or SIGTERM is only recorded, so that the command can report its partial results.
    /// An earlier or a second one ends the program at once.
    fn watch_signals(&self) -> Result<()>;
    /// The number of the recorded signal.
    fn signal(&self) -> Option<u8>;
    /// Shows how much is done, if the standard error is a terminal.
    fn show_progress(&self, done: usize, total: usize, unit: &str);
    /// Removes what `show_progress` has shown.
    fn clear_progress(&self);
    /// Prints the help, the version or an error in the arguments.
    fn print_usage(&self, message: &clap::Error) -> io::Result<()> {
        let mut stream = if message.use_stderr() { self.standard_error() } else { self.standard_output() };
        stream.write_all(message.to_string().as_bytes())
    }
}

impl dyn Host + '_ {
    /// Opens a file, or the standard input for `-`.
    pub(crate) fn open_input(&self, path: &Path) -> io::Result<Box<dyn Read>> {
        if path.as_os_str() == "-" { Ok(self.standard_input()) } else { self.open(path) }
    }
}
