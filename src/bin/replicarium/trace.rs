//! A run's output files: its events, its metrics and its history.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use replicarium::report::write_json_lines;
use replicarium::session::Session;
use replicarium_classroom::quoted_path;

use crate::load::Choice;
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
    /// Opens the file before the run, so that a bad path fails early. `scenario` is the input file, if there is one.
    pub fn open(path: &Path, scenario: Option<&Path>) -> Result<Self> {
        let out: Box<dyn Write> = if is_standard_output(path) {
            Box::new(io::stdout())
        } else {
            if is_same(scenario, path) {
                bail!("the trace {} would overwrite the scenario", quoted_path(path));
            }
            Box::new(File::create(path).with_context(|| failed(path))?)
        };
        Ok(Self { path: path.to_owned(), out: BufWriter::new(out) })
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
    file: File,
    failure: String,
}

impl OutputFile {
    /// Opens the file before the run begins.
    pub fn open(path: &Path, (flag, what): Kind, choice: &Choice) -> Result<Self> {
        if is_standard_output(path) {
            bail!("{flag} needs a file name because the report goes to standard output");
        }
        if is_same(choice.path(), path) {
            bail!("{what} {} would overwrite the scenario", quoted_path(path));
        }
        let failure = format!("{what} {} can't be written", quoted_path(path));
        Ok(Self { file: File::create(path).context(failure.clone())?, failure })
    }

    pub fn write(mut self, text: &str) -> Result<()> {
        self.file.write_all(text.as_bytes()).context(self.failure)
    }
}

/// Whether a path refers to the scenario's own file.
fn is_same(scenario: Option<&Path>, path: &Path) -> bool {
    let same = |scenario: &Path| Some(scenario.canonicalize().ok()? == path.canonicalize().ok()?);
    scenario.and_then(same) == Some(true)
}

fn failed(path: &Path) -> String {
    format!("the trace {} can't be written", quoted_path(path))
}
