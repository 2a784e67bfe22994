//! Runs `grade`, `lint` and `package` with this machine's files, threads and terminal.

use std::cell::OnceCell;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow};
use indicatif::ParallelProgressIterator as _;
use rayon::ThreadPoolBuilder;
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use replicarium::exercise::{BUILT_IN, EARLIER_REVISIONS, WORKSHOP};
use replicarium_classroom::{Command, FileKind, Host, Metadata, Outcome};

use crate::interruption::Interruption;
use crate::output::{Target, sentence};
use crate::{ExitStatus, progress};

pub fn run(command: &Command) -> Result<ExitStatus> {
    Ok(match command.run(&NativeHost::default())? {
        Outcome::Success => ExitStatus::Success,
        Outcome::Failure => ExitStatus::Failure,
        Outcome::Interrupted => ExitStatus::Interrupted,
    })
}

#[derive(Default)]
struct NativeHost {
    /// Set when the first jobs start. Until then, a signal ends the program at once.
    interruption: OnceCell<Interruption>,
}

/// The system's reason, without its error number.
fn reason(error: io::Error) -> anyhow::Error {
    anyhow!(sentence(&error.into()))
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
        // Renaming would replace a device such as /dev/null.
        if self.metadata(path).is_ok_and(|metadata| metadata.kind == FileKind::Other) {
            return fs::write(path, bytes).map_err(reason);
        }
        let mut part = path.as_os_str().to_owned();
        part.push(".part");
        // A leftover may be a link, which must not be written through.
        let _ = fs::remove_file(&part);
        let written = File::create_new(&part).and_then(|mut file| file.write_all(bytes));
        written.and_then(|()| fs::rename(&part, path)).map_err(|error| {
            let _ = fs::remove_file(&part);
            reason(error)
        })
    }

    fn print(&self, text: &str) -> Result<()> {
        Target::Output.write(text)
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
        let pool = ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from)).build()?;
        let interruption = self.interruption.get().copied().map_or_else(Interruption::watch, Ok)?;
        self.interruption.get_or_init(|| interruption);
        let bar = progress::bar(count as u64, unit);
        pool.install(|| {
            (0..count)
                .into_par_iter()
                .progress_with(bar.clone())
                .filter(|_| !interruption.is_requested())
                .for_each(job);
        });
        bar.finish_and_clear();
        Ok(())
    }

    fn is_interrupted(&self) -> bool {
        self.interruption.get().is_some_and(|interruption| interruption.is_requested())
    }
}
