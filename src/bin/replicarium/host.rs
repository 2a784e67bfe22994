//! This machine's files, threads and terminal.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use anyhow::{Context as _, Result, anyhow};
use indicatif::{ParallelProgressIterator as _, ProgressBar};
use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge as _, ParallelIterator as _};
use replicarium_classroom::{FileKind, Host, Metadata};
use replicarium_course::{BUILT_IN, EARLIER_REVISIONS, WORKSHOP};

use crate::{progress, signals};

#[derive(Default)]
pub struct NativeHost {
    bar: OnceLock<ProgressBar>,
}

#[expect(clippy::needless_pass_by_value, reason = "it is an argument of `map_err`")]
fn reason(error: io::Error) -> anyhow::Error {
    anyhow!(replicarium_cli::reason(&error))
}

impl Host for NativeHost {
    fn metadata(&self, path: &Path) -> Result<Metadata> {
        let metadata = fs::metadata(path).map_err(reason)?;
        let kind = match (metadata.is_dir(), metadata.is_file()) {
            (true, _) => FileKind::Folder,
            (_, true) => FileKind::File,
            _ => FileKind::Other,
        };
        Ok(Metadata { kind, size: metadata.len(), is_link: path.is_symlink() })
    }

    fn list(&self, folder: &Path) -> Result<Vec<OsString>> {
        let entries = fs::read_dir(folder).map_err(reason)?;
        entries.map(|entry| Ok(entry.map_err(reason)?.file_name())).collect()
    }

    fn read(&self, path: &Path, limit: usize) -> Result<Vec<u8>> {
        let mut bytes = Vec::new();
        File::open(path).and_then(|file| file.take(limit as u64).read_to_end(&mut bytes)).map_err(reason)?;
        Ok(bytes)
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()> {
        replicarium_cli::write_file(self, path, |file| file.write_all(bytes)).map_err(reason)
    }

    fn print(&self, text: &str) -> Result<()> {
        replicarium_cli::print(self, text)
    }

    fn log(&self, line: &str) {
        // If the standard error is closed, there is nowhere to report that.
        let _ = writeln!(io::stderr(), "{line}");
    }

    fn built_in_exercises(&self) -> Result<Vec<(String, String)>> {
        let course = BUILT_IN.iter().chain(EARLIER_REVISIONS).map(|(id, text)| ((*id).to_owned(), *text));
        let workshop = WORKSHOP.iter().map(|(id, text)| (format!("workshop/{id}"), *text));
        Ok(course.chain(workshop).map(|(id, text)| (id, text.to_owned())).collect())
    }

    fn bundled_site(&self) -> Option<PathBuf> {
        None
    }

    fn run_jobs(&self, count: usize, unit: &str, threads: Option<u16>, job: &(dyn Fn(usize) + Sync)) -> Result<()> {
        let pool = ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from)).build();
        let pool = pool.context("the threads can't be started")?;
        signals::watch()?;
        let bar = progress::bar(count as u64, unit);
        // Jobs are handed out one by one, so an interrupted command has done the first ones.
        let jobs = (0..count).take_while(|_| !self.is_interrupted());
        pool.install(|| jobs.par_bridge().progress_with(bar.clone()).for_each(job));
        bar.finish_and_clear();
        Ok(())
    }

    fn is_interrupted(&self) -> bool {
        signals::received().is_some()
    }
}

impl replicarium_cli::Host for NativeHost {
    fn open(&self, path: &Path) -> io::Result<Box<dyn Read>> {
        Ok(Box::new(File::open(path)?))
    }

    fn create(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        Ok(Box::new(File::create(path)?))
    }

    fn create_new(&self, path: &Path) -> io::Result<Box<dyn Write>> {
        Ok(Box::new(File::create_new(path)?))
    }

    fn replace(&self, new: &Path, path: &Path) -> io::Result<()> {
        if let Ok(old) = fs::metadata(path) {
            // Some file systems have no permissions.
            let _ = fs::set_permissions(new, old.permissions());
        }
        fs::rename(new, path)
    }

    fn is_write_protected(&self, path: &Path) -> bool {
        // The superuser can open even a read-only file.
        let is_read_only = fs::metadata(path).is_ok_and(|metadata| metadata.permissions().readonly());
        is_read_only
            || File::options()
                .write(true)
                .open(path)
                .is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied)
    }

    fn remove(&self, path: &Path) {
        let _ = fs::remove_file(path);
    }

    fn create_folder(&self, path: &Path) -> io::Result<()> {
        fs::create_dir_all(path)
    }

    fn canonical_path(&self, path: &Path) -> Option<PathBuf> {
        path.canonicalize().ok()
    }

    fn standard_input(&self) -> Box<dyn Read> {
        Box::new(io::stdin())
    }

    fn standard_output(&self) -> Box<dyn Write> {
        Box::new(io::stdout())
    }

    fn standard_error(&self) -> Box<dyn Write> {
        Box::new(io::stderr())
    }

    fn watch_signals(&self) -> Result<()> {
        signals::watch()
    }

    fn signal(&self) -> Option<u8> {
        signals::received()
    }

    fn show_progress(&self, done: usize, total: usize, unit: &str) {
        self.bar.get_or_init(|| progress::bar(total as u64, unit)).set_position(done as u64);
    }

    fn clear_progress(&self) {
        if let Some(bar) = self.bar.get() {
            bar.finish_and_clear();
        }
    }

    /// Uses colours on a terminal.
    fn print_usage(&self, message: &clap::Error) -> io::Result<()> {
        message.print()
    }
}
