//! Writes the output without panicking. Every failed write of a report is an error, except to a closed pipe.

use std::io::{self, BufWriter, ErrorKind, Write};

use anyhow::{Context as _, Result};
use replicarium_engine::text::visible;
use serde::Serialize;

use crate::host::Host;
use crate::lines::Lines;

impl dyn Host + '_ {
    pub(crate) fn output(&self) -> Output<'_> {
        Output { host: self, is_standard_error: false }
    }

    /// For a report while the standard output carries the trace.
    pub(crate) fn error_output(&self) -> Output<'_> {
        Output { host: self, is_standard_error: true }
    }

    pub(crate) fn print_error(&self, error: &anyhow::Error) {
        self.log(&format!("error: {}", sentence(error)));
    }

    pub(crate) fn note(&self, text: &str) {
        self.log(&format!("note: {}", visible(text)));
    }
}

/// Writes a report to the host's standard output.
///
/// # Errors
/// If it can't be written, unless its reader has closed the pipe.
pub fn print(host: &dyn Host, text: &str) -> Result<()> {
    host.output().write(text)
}

/// Where reports go.
#[derive(Clone, Copy)]
pub struct Output<'a> {
    host: &'a dyn Host,
    is_standard_error: bool,
}

impl Output<'_> {
    /// Writes a value as indented JSON.
    pub fn json(self, value: &impl Serialize) -> Result<()> {
        // It is streamed, because a sweep may list millions of seeds.
        self.write_with(|out| {
            serde_json::to_writer_pretty(&mut *out, value)?;
            out.write_all(b"\n")
        })
    }

    /// Writes text for people.
    pub fn lines(self, lines: &Lines) -> Result<()> {
        self.write(lines.as_str())
    }

    /// Writes text as it is, without escaping.
    pub fn write(self, text: &str) -> Result<()> {
        self.write_with(|out| out.write_all(text.as_bytes()))
    }

    fn write_with(self, write: impl FnOnce(&mut BufWriter<Box<dyn Write>>) -> io::Result<()>) -> Result<()> {
        let stream = if self.is_standard_error { self.host.standard_error() } else { self.host.standard_output() };
        let mut out = BufWriter::new(stream);
        ignore_broken_pipe(write(&mut out).and_then(|()| out.flush())).context("the report can't be written")
    }
}

/// Ignores a broken pipe, which only means that the reader has read enough.
pub fn ignore_broken_pipe(written: io::Result<()>) -> io::Result<()> {
    written.or_else(|error| if error.kind() == ErrorKind::BrokenPipe { Ok(()) } else { Err(error) })
}

/// An error with its causes in one sentence.
pub fn sentence(error: &anyhow::Error) -> String {
    let causes = error.chain().map(|cause| match cause.downcast_ref::<io::Error>() {
        Some(error) => reason(error),
        None => cause.to_string(),
    });
    visible(&causes.collect::<Vec<_>>().join(": ")).into_owned()
}

/// The system's error message, without its number and its capital letter.
#[must_use]
pub fn reason(error: &io::Error) -> String {
    let text = error.to_string();
    let text = text.split(" (os error ").next().unwrap_or_default();
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_lowercase().chain(letters).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_one_sentence_on_one_line() {
        let error = anyhow::Error::from(io::Error::from_raw_os_error(2)).context("a\nb can't be read");
        assert_eq!(sentence(&error), "a\\nb can't be read: no such file or directory");
    }
}
