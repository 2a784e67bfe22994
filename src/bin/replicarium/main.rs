//! The command line: runs scenarios without a page, many of them at once, and explains what happened.

// `wasm-pack test` builds every program of the workspace, and this one is empty there.
#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

mod audit;
mod check;
mod compare;
mod course;
mod database;
mod durability;
mod host;
mod input;
mod interruption;
mod interval;
mod length;
mod lines;
mod link;
mod load;
mod merge;
mod orders;
mod output;
mod part;
mod progress;
#[cfg(test)]
mod reference;
mod run;
mod scenarios;
mod schema;
mod search;
mod suggest;
mod sweep;
mod table;
mod text_file;
mod title_aliases;
mod trace;
mod usage;
mod value;
mod why;

use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand};

/// A terrarium for replicas: runs a replicated cluster in virtual time, breaks it, and reports what survived.
///
/// The same scenario, seed and settings give the same run, event for event, here, in Node and in a browser.
#[derive(Parser)]
#[command(name = "replicarium", version, after_help = EXIT_CODES)]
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
  3    a run reached its size limit before the end, or `check` could not decide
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
    /// The consistency judge ran out of its budget.
    Undecided,
    /// Some input could not be used, and that has been reported.
    BadInput,
    /// It was interrupted, and has reported its partial results.
    Interrupted,
}

impl ExitStatus {
    fn exit_code(self) -> u8 {
        match self {
            Self::Success => 0,
            Self::Failure => 1,
            Self::BadInput => REFUSED,
            Self::Full | Self::Undecided => 3,
            Self::Interrupted => interruption::exit_code(),
        }
    }
}

/// The exit code for invalid usage or input, and for output that can't be written.
const REFUSED: u8 = 2;

fn main() -> ExitCode {
    let code = match CommandLine::try_parse() {
        Ok(command_line) => run_task(command_line.task).map(ExitStatus::exit_code),
        Err(answer) => usage::print(&answer),
    };
    ExitCode::from(code.unwrap_or_else(|error| {
        output::print_error(&error);
        REFUSED
    }))
}

fn run_task(task: Task) -> Result<ExitStatus> {
    match task {
        Task::Run(arguments) => run::run(&arguments),
        Task::Sweep(arguments) => sweep::sweep(&arguments),
        Task::Merge(arguments) => merge::merge(&arguments),
        Task::Audit(arguments) => audit::audit(&arguments),
        Task::Search(arguments) => search::search(&arguments),
        Task::Database(arguments) => database::database(&arguments),
        Task::Why(arguments) => why::why(&arguments),
        Task::Compare(arguments) => compare::compare(&arguments),
        Task::Check(arguments) => check::check(&arguments),
        Task::Durability(arguments) => durability::durability(&arguments),
        Task::Classroom(command) => host::run(&command),
        Task::Scenarios(arguments) => scenarios::list(&arguments),
        Task::Schema => schema::print(),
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
