//! Prints the help, the version, and errors in the arguments.

use std::ffi::OsString;

use anyhow::{Context as _, Result};
use clap::Parser as _;
use replicarium_engine::text::shortened;

use crate::host::Host;
use crate::output::ignore_broken_pipe;
use crate::{CommandLine, REFUSED};

/// Prints clap's message, and returns its exit code.
pub fn print(host: &dyn Host, arguments: &[OsString], answer: &clap::Error) -> Result<u8> {
    if answer.use_stderr() {
        // If standard error is closed, there is nowhere to report that.
        let _ = host.print_usage(with_visible_arguments(arguments).as_ref().unwrap_or(answer));
        return Ok(REFUSED);
    }
    ignore_broken_pipe(host.print_usage(answer)).context("the help can't be written")?;
    Ok(0)
}

/// Parses the arguments again with control characters escaped, because clap's errors quote them verbatim. Returns
/// `None` if the escaped arguments are valid.
fn with_visible_arguments(arguments: &[OsString]) -> Option<clap::Error> {
    let arguments = arguments.iter().map(|argument| shortened(&argument.to_string_lossy()).into_owned());
    CommandLine::try_parse_from(arguments).err().filter(clap::Error::use_stderr)
}
