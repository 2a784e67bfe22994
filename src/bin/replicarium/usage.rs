//! Prints the help, the version, and errors in the arguments.

use std::env;

use anyhow::{Context as _, Result};
use clap::Parser as _;
use replicarium::text::{shortened, visible};

use crate::output::ignore_broken_pipe;
use crate::{CommandLine, REFUSED};

/// Prints clap's message, and returns its exit code.
pub fn print(answer: &clap::Error) -> Result<u8> {
    if answer.use_stderr() {
        // If standard error is closed, there is nowhere to report that.
        let _ = with_visible_arguments().as_ref().unwrap_or(answer).print();
        return Ok(REFUSED);
    }
    ignore_broken_pipe(answer.print()).context("the help can't be written")?;
    Ok(0)
}

/// Parses the arguments again with control characters escaped, because clap's errors quote them verbatim. Returns
/// `None` if the escaped arguments are valid.
fn with_visible_arguments() -> Option<clap::Error> {
    let mut given = env::args_os().map(|argument| argument.to_string_lossy().into_owned());
    let program = given.next().map(|name| visible(&name).into_owned());
    let arguments = program.into_iter().chain(given.map(|argument| shortened(&argument).into_owned()));
    CommandLine::try_parse_from(arguments).err().filter(clap::Error::use_stderr)
}
