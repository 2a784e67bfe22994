//! How long to run.

use clap::Args;
use replicarium_engine::sim::Span;

use crate::input::Input;
use crate::value;

/// How long a run is.
#[derive(Args, Clone, Copy)]
pub struct Length {
    /// How long to run, such as "3 s", measured from when the initial files are written. Defaults to the scenario's
    /// duration, or to the time saved in the link.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    until: Option<Span>,
}

impl Length {
    /// The length of a run of this input.
    pub fn span(self, input: &Input) -> Span {
        self.until.unwrap_or(input.length())
    }

    /// The `--until` option that reproduces this length, if one was given.
    pub fn repeat(self) -> Option<String> {
        self.until.map(|until| format!("--until {}us", until.as_micros()))
    }
}
