//! How long to run.

use clap::Args;
use replicarium::sim::Span;

use crate::input::Input;
use crate::value;

/// How long a run is.
#[derive(Args, Clone, Copy)]
pub struct Length {
    /// How long to run, such as "3 s", counted from when the opening files are written; by default the scenario's own
    /// time, or the moment at which the link was made.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    until: Option<Span>,
}

impl Length {
    /// The length of a run of this input.
    pub fn of(self, input: &Input) -> Span {
        self.until.unwrap_or(input.length())
    }

    /// The option that asks for it, where it was asked for.
    pub fn repeat(self) -> Option<String> {
        self.until.map(|until| format!("--until {}us", until.as_micros()))
    }
}
