//! A run's output files: its events, its metrics and its history.

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use replicarium_classroom::quoted_path;
use replicarium_report::write_json_lines;
use replicarium_session::Session;

use crate::host::Host;
use crate::output::ignore_broken_pipe;

/// Where a trace goes.
pub struct Trace {
    path: PathBuf,
    out: BufWriter<Box<dyn Write>>,
}

/// Whether this path means the standard output.
pub fn is_standard_output(path: &Path) -> bool {
    path.as_os_str() == "-"
}

impl Trace {
    /// Opens the file before the run, so that a bad path fails early.
    pub fn open(host: &dyn Host, path: &Path) -> Result<Self> {
        let out = if is_standard_output(path) {
            host.standard_output()
        } else {
            host.create(path).with_context(|| failed(path))?
        };
        Ok(Self { path: path.to_owned(), out: BufWriter::with_capacity(1 << 16, out) })
    }

    /// Writes all events of the session up to now, one a line.
    pub fn write(mut self, session: &Session) -> Result<()> {
        ignore_broken_pipe(self.write_events(session)).with_context(|| failed(&self.path))
    }

    fn write_events(&mut self, session: &Session) -> io::Result<()> {
        write_json_lines(session, &mut self.out)
    }
}

/// The flag that names an output file, and what errors call that file.
pub type Kind = (&'static str, &'static str);
pub const CSV: Kind = ("--csv", "the CSV file");
pub const HISTORY: Kind = ("--history", "the history");

/// A file that is written when the run has ended.
pub struct OutputFile {
    file: Box<dyn Write>,
    failure: String,
}

impl OutputFile {
    /// Opens the file before the run begins.
    pub fn open(host: &dyn Host, path: &Path, (flag, what): Kind) -> Result<Self> {
        if is_standard_output(path) {
            bail!("{flag} needs a file name because the report goes to standard output");
        }
        let failure = format!("{what} {} can't be written", quoted_path(path));
        Ok(Self { file: host.create(path).context(failure.clone())?, failure })
    }

    pub fn write(mut self, text: &str) -> Result<()> {
        self.file.write_all(text.as_bytes()).context(self.failure)
    }
}

fn failed(path: &Path) -> String {
    format!("the trace {} can't be written", quoted_path(path))
}
