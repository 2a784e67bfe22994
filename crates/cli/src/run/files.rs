//! A run's output files: its events, its metrics and its history.

use std::io::BufWriter;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use replicarium_report::write_json_lines;
use replicarium_session::Session;

use crate::host::Host;
use crate::output::ignore_broken_pipe;
use crate::output_file::OutputFile;

pub fn is_standard_output(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// The file of a flag that can't write to the standard output. `name` is what errors call it.
pub fn reserve<'a>(host: &'a dyn Host, path: Option<&Path>, flag: &str, name: &str) -> Result<Option<OutputFile<'a>>> {
    let Some(path) = path else { return Ok(None) };
    ensure!(!is_standard_output(path), "{flag} needs a file name because the report goes to standard output");
    OutputFile::reserve(host, path, name).map(Some)
}

/// Where a trace goes.
pub enum Trace<'a> {
    StandardOutput(&'a dyn Host),
    File(OutputFile<'a>),
}

impl<'a> Trace<'a> {
    pub fn reserve(host: &'a dyn Host, path: &Path) -> Result<Self> {
        if is_standard_output(path) {
            return Ok(Self::StandardOutput(host));
        }
        OutputFile::reserve(host, path, "the trace").map(Self::File)
    }

    /// Writes all events of the session up to now, one a line.
    pub fn write(self, session: &Session) -> Result<()> {
        match self {
            Self::StandardOutput(host) => {
                let mut out = BufWriter::with_capacity(1 << 16, host.standard_output());
                ignore_broken_pipe(write_json_lines(session, &mut out)).context("the trace can't be written")
            }
            Self::File(file) => file.write_with(|out| write_json_lines(session, out)),
        }
    }
}
