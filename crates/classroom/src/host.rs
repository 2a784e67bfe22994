//! What the commands need from the program that runs them.

#![allow(clippy::missing_errors_doc, reason = "the trait's own docs describe the errors of all its methods")]

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use anyhow::Result;

/// Files, output and threads. An error gives only the reason, such as "permission denied"; the caller adds the path.
pub trait Host {
    /// What is at a path. Symbolic links are followed.
    fn metadata(&self, path: &Path) -> Result<Metadata>;
    /// The names in a folder, in any order.
    fn list(&self, folder: &Path) -> Result<Vec<OsString>>;
    /// The beginning of a file, up to `limit` bytes.
    fn read(&self, path: &Path, limit: usize) -> Result<Vec<u8>>;
    /// Says that the last read of this file found no input, so an output may replace it.
    fn mark_unused(&self, _path: &Path) {}
    /// Fails if writing this file would replace an input.
    fn check_output(&self, _path: &Path) -> Result<()> {
        Ok(())
    }
    /// Writes a file completely or not at all.
    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()>;
    /// Writes to the standard output.
    fn print(&self, text: &str) -> Result<()>;
    /// Writes a line to the standard error.
    fn log(&self, line: &str);
    /// The short names and texts of the built-in exercises, and their earlier revisions as `revisions/2/one-copy`.
    fn built_in_exercises(&self) -> Result<Vec<(String, String)>>;
    /// The folder of the built site, if the program comes with one.
    fn bundled_site(&self) -> Option<PathBuf>;
    /// Calls `job` once with each number below `count`, in any order. It may skip jobs only after an interruption.
    /// `unit` names the jobs in a progress bar.
    fn run_jobs(&self, count: usize, unit: &str, threads: Option<u16>, job: &(dyn Fn(usize) + Sync)) -> Result<()>;
    /// The results of `job` for each number below `count`, in order, if the host has threads that share no memory. Each
    /// of those runs the whole command again, and takes some of the jobs. After an interruption, the last results are
    /// missing.
    fn run_jobs_apart(
        &self,
        _count: usize,
        _threads: Option<u16>,
        _job: &dyn Fn(usize) -> String,
    ) -> Result<Option<Vec<String>>> {
        Ok(None)
    }
    /// Whether the user has asked the program to stop.
    fn is_interrupted(&self) -> bool;
}

/// What is at a path.
#[derive(Clone, Copy, Debug)]
pub struct Metadata {
    /// Its kind.
    pub kind: FileKind,
    /// Its size in bytes.
    pub size: u64,
    /// Whether the path itself is a symbolic link.
    pub is_link: bool,
}

/// The kind of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    /// A regular file.
    File,
    /// A folder.
    Folder,
    /// A pipe, a socket or a device.
    Other,
}

/// How a command ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Exit code 0.
    Success,
    /// Exit code 1: a submission did not pass, or an exercise has a problem.
    Failure,
    /// The user stopped the command.
    Interrupted,
}

impl dyn Host + '_ {
    pub(crate) fn note(&self, text: &str) {
        self.log(&format!("note: {}", replicarium_engine::text::visible(text)));
    }

    pub(crate) fn is_folder(&self, path: &Path) -> bool {
        self.metadata(path).is_ok_and(|metadata| metadata.kind == FileKind::Folder)
    }

    /// The results of `job` in the order of `items`. After an interruption, some may be missing.
    pub(crate) fn map<T: Sync, R: Send + Sync>(
        &self,
        items: &[T],
        unit: &str,
        threads: Option<u16>,
        job: impl Fn(&T) -> R + Sync,
    ) -> Result<Vec<R>> {
        let results: Vec<OnceLock<R>> = items.iter().map(|_| OnceLock::new()).collect();
        self.run_jobs(items.len(), unit, threads, &|index| {
            results[index].get_or_init(|| job(&items[index]));
        })?;
        Ok(results.into_iter().filter_map(OnceLock::into_inner).collect())
    }
}
