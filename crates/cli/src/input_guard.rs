//! Keeps every command from replacing a file that it has read or written.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::Result;
use replicarium_classroom::{FileKind, Metadata, quoted_path};

use crate::host::Host;

/// A host that records what is read, and checks each output against that.
pub struct InputGuard<'a> {
    host: &'a dyn Host,
    inputs: Mutex<Vec<PathBuf>>,
    outputs: Mutex<BTreeSet<PathBuf>>,
}

impl<'a> InputGuard<'a> {
    pub fn new(host: &'a dyn Host) -> Self {
        Self { host, inputs: Mutex::default(), outputs: Mutex::default() }
    }

    fn inputs(&self) -> MutexGuard<'_, Vec<PathBuf>> {
        self.inputs.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn record(&self, path: &Path) {
        self.inputs().push(path.to_owned());
    }

    fn check(&self, output: &Path) -> io::Result<()> {
        let is_file = self.host.metadata(output).is_ok_and(|metadata| metadata.kind == FileKind::File);
        let Some(target) = self.host.canonical_path(output).filter(|_| is_file) else { return Ok(()) };
        let inputs = self.inputs();
        let replaced = inputs.iter().find(|input| self.host.canonical_path(input).as_ref() == Some(&target));
        let Some(input) = replaced else { return Ok(()) };
        Err(io::Error::other(format!("that would overwrite the input {}; choose another name", quoted_path(input))))
    }
}

impl replicarium_classroom::Host for InputGuard<'_> {
    fn read(&self, path: &Path, limit: usize) -> Result<Vec<u8>> {
        self.record(path);
        self.host.read(path, limit)
    }

    fn mark_unused(&self, path: &Path) {
        let mut inputs = self.inputs();
        if let Some(index) = inputs.iter().rposition(|input| input == path) {
            inputs.remove(index);
        }
    }

    fn check_output(&self, path: &Path) -> Result<()> {
        Ok(self.check(path)?)
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()> {
        self.check(path)?;
        self.host.write(path, bytes)
    }

    fn metadata(&self, path: &Path) -> Result<Metadata> {
        self.host.metadata(path)
    }

    fn list(&self, folder: &Path) -> Result<Vec<OsString>> {
        self.host.list(folder)
    }

    fn print(&self, text: &str) -> Result<()> {
        self.host.print(text)
    }

    fn log(&self, line: &str) {
        self.host.log(line);
    }

    fn built_in_exercises(&self) -> Result<Vec<(String, String)>> {
        self.host.built_in_exercises()
    }

    fn bundled_site(&self) -> Option<PathBuf> {
        self.host.bundled_site()
    }

    fn run_jobs(&self, count: usize, unit: &str, threads: Option<u16>, job: &(dyn Fn(usize) + Sync)) -> Result<()> {
        self.host.run_jobs(count, unit, threads, job)
    }

    fn run_jobs_apart(
        &self,
        count: usize,
        threads: Option<u16>,
        job: &dyn Fn(usize) -> String,
    ) -> Result<Option<Vec<String>>> {
        self.host.run_jobs_apart(count, threads, job)
    }

    fn is_interrupted(&self) -> bool {
        self.host.is_interrupted()
    }
}

impl Host for InputGuard<'_> {
    fn open(&self, path: &Path) -> io::Result<Box<dyn Read>> {
        self.record(path);
        self.host.open(path)
    }

    fn create(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        self.check(path)?;
        self.host.create(path)
    }

    fn create_new(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        self.host.create_new(path)
    }

    fn replace(&self, new: &Path, path: &Path) -> io::Result<()> {
        self.host.replace(new, path)
    }

    fn is_write_protected(&self, path: &Path) -> bool {
        self.host.is_write_protected(path)
    }

    fn remove(&self, path: &Path) {
        self.host.remove(path);
    }

    fn claim_output(&self, path: &Path) -> io::Result<()> {
        self.check(path)?;
        // The file may not exist yet, but its folder must.
        let folder = self.host.canonical_path(&path.with_file_name(".")).unwrap_or_default();
        let target = folder.join(path.file_name().unwrap_or_default());
        if self.outputs.lock().unwrap_or_else(PoisonError::into_inner).insert(target) {
            return Ok(());
        }
        Err(io::Error::other("another flag writes to the same file; choose another name"))
    }

    fn create_folder(&self, path: &Path) -> io::Result<()> {
        self.host.create_folder(path)
    }

    fn canonical_path(&self, path: &Path) -> Option<PathBuf> {
        self.host.canonical_path(path)
    }

    fn standard_input(&self) -> Box<dyn Read> {
        // The shell may have redirected it from a file.
        self.record(Path::new("/dev/stdin"));
        self.host.standard_input()
    }

    fn standard_output(&self) -> Box<dyn Write> {
        self.host.standard_output()
    }

    fn standard_error(&self) -> Box<dyn Write> {
        self.host.standard_error()
    }

    fn watch_signals(&self) -> Result<()> {
        self.host.watch_signals()
    }

    fn signal(&self) -> Option<u8> {
        self.host.signal()
    }

    fn show_progress(&self, done: usize, total: usize, unit: &str) {
        self.host.show_progress(done, total, unit);
    }

    fn clear_progress(&self) {
        self.host.clear_progress();
    }
}
