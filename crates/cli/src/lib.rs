//! The command line: runs scenarios without a page, many of them at once, and explains what happened.
//!
//! It gets files, streams, threads and signals from a [`Host`], so the native program and the npm package both run it.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod advance;
mod audit;
mod check;
mod compare;
mod database;
mod durability;
mod host;
mod input;
mod input_guard;
mod interval;
mod length;
mod lines;
mod link;
mod load;
mod merge;
mod orders;
mod output;
mod output_file;
mod part;
#[cfg(test)]
mod reference;
mod run;
mod saved_scenario;
mod scenarios;
mod search;
mod suggest;
mod sweep;
mod table;
mod usage;
mod value;
mod why;

use std::ffi::OsString;

use anyhow::{Result, bail};
use clap::{Args, Parser, Subcommand};
use replicarium_classroom::Outcome;
use replicarium_scenario::embedding::SCHEMA;

pub use crate::host::Host;
use crate::input_guard::InputGuard;
pub use crate::output::{print, reason};
pub use crate::output_file::write_file;

/// A terrarium for replicas: runs a replicated cluster in virtual time, breaks it, and reports what survived.
///
/// The same scenario, seed and settings give the same run, event for event, here, in Node and in a browser.
#[derive(Parser)]
#[command(name = "replicarium", version, after_help = EXIT_CODES)]
#[command(no_binary_name = true, bin_name = "replicarium", args_override_self = true, term_width = 0)]
struct CommandLine {
    #[command(subcommand)]
    task: Task,
}

const EXIT_CODES: &str = "\
Exit codes:
  0    success
  1    an expectation, an invariant, a submission or the lint failed, a history is not linearizable, a search
       found a failure or a loss, or no design meets a durability goal
  2    invalid arguments or input, or the output can't be written
  3    a run reached its size limit before the end, chaos generated no fault, or `check` could not decide
  130  interrupted by Ctrl+C (143 by SIGTERM)

Ctrl+C stops and reports what was found so far; a second Ctrl+C stops at once.";

#[derive(Subcommand)]
enum Task {
    /// Run a scenario once and report what happened to its files.
    Run(run::Arguments),
    /// Run a scenario under many seeds in parallel and report how often it fails.
    Sweep(sweep::Arguments),
    /// Combine the parts that `--shard` wrote into the report that one process would give.
    Merge(merge::Arguments),
    /// Try every single fault from a given moment on, and report what loses data or stops a service.
    Audit(audit::Arguments),
    /// Search for a schedule of faults and requests that breaks the design, and explain it.
    Search(search::Arguments),
    /// Report what a database, such as PostgreSQL, MySQL, Redis or Kafka, would lose with the settings in your files.
    Database(database::Arguments),
    /// Explain what is wrong with a file at the end of a run, and what would have saved it.
    Why(why::Arguments),
    /// Run two scenarios, or one and a variation of it, under the same seed, and compare the results.
    Compare(compare::Arguments),
    /// Check whether histories of client operations, such as Jepsen's, are linearizable.
    Check(check::Arguments),
    /// Compute a design's yearly chance of data loss, its availability and its cost.
    Durability(durability::Arguments),
    #[command(flatten)]
    Classroom(replicarium_classroom::Command),
    /// List the built-in scenarios and what each of them teaches, or print one as TOML.
    Scenarios(scenarios::Arguments),
    /// Write the JSON schema of the scenario format.
    Schema,
    /// Serve the playground and the course on this computer (only in the npm package).
    Serve(NpmArguments),
    /// Write the static site into a folder (only in the npm package).
    Site(NpmArguments),
}

// The npm package handles these commands before it calls `run`.
#[derive(Args)]
struct NpmArguments {
    #[arg(hide = true, allow_hyphen_values = true)]
    _arguments: Vec<OsString>,
}

/// The outcome of a task that ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExitStatus {
    /// Nothing failed.
    Success,
    /// An expectation failed, or an invariant was violated.
    Failure,
    /// Nothing failed, but a run reached a size limit before its end.
    Full,
    /// Nothing failed, but the check has no answer, as when the consistency judge runs out of its budget.
    Undecided,
    /// Some input could not be used, and that has been reported.
    BadInput,
    /// It was interrupted, and has reported its partial results.
    Interrupted,
}

impl ExitStatus {
    fn exit_code(self, host: &dyn Host) -> u8 {
        match self {
            Self::Success => 0,
            Self::Failure => 1,
            Self::BadInput => REFUSED,
            Self::Full | Self::Undecided => 3,
            Self::Interrupted => 128 + host.signal().unwrap_or_default(),
        }
    }
}

/// The exit code for invalid usage or input, and for output that can't be written.
const REFUSED: u8 = 2;

/// Runs the command that the words after the program's name give, reports any error, and returns the exit code.
pub fn run(host: &dyn Host, arguments: &[OsString]) -> u8 {
    let code = match CommandLine::try_parse_from(arguments) {
        Ok(command_line) => run_task(&InputGuard::new(host), command_line.task).map(|status| status.exit_code(host)),
        Err(answer) => usage::print(host, arguments, &answer),
    };
    code.unwrap_or_else(|error| {
        host.print_error(&error);
        REFUSED
    })
}

fn run_task(host: &dyn Host, task: Task) -> Result<ExitStatus> {
    match task {
        Task::Run(arguments) => run::run(host, &arguments),
        Task::Sweep(arguments) => sweep::sweep(host, &arguments),
        Task::Merge(arguments) => merge::merge(host, &arguments),
        Task::Audit(arguments) => audit::audit(host, &arguments),
        Task::Search(arguments) => search::search(host, &arguments),
        Task::Database(arguments) => database::database(host, &arguments),
        Task::Why(arguments) => why::why(host, &arguments),
        Task::Compare(arguments) => compare::compare(host, &arguments),
        Task::Check(arguments) => check::check(host, &arguments),
        Task::Durability(arguments) => durability::durability(host, &arguments),
        Task::Classroom(command) => Ok(match command.run(host)? {
            Outcome::Success => ExitStatus::Success,
            Outcome::Failure => ExitStatus::Failure,
            Outcome::Interrupted => ExitStatus::Interrupted,
        }),
        Task::Scenarios(arguments) => scenarios::list(host, &arguments),
        Task::Schema => print(host, SCHEMA).map(|()| ExitStatus::Success),
        Task::Serve(_) | Task::Site(_) => bail!(
            "`serve` and `site` need the npm package, which has the built site; docs/install.md says how to get it. \
             In a clone, `cargo xtask serve` serves the site, and `cargo xtask build` writes it"
        ),
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::CommandLine;

    #[test]
    fn the_argument_definitions_are_valid() {
        CommandLine::command().debug_assert();
    }
}
