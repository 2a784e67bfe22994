//! A flag for each input of the model.

use anyhow::{Error, Result, anyhow};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use replicarium_durability::{INPUTS, InputError, Inputs};

const INDEPENDENT: &str = "independent";

/// The names and values of the inputs that were given.
pub struct InputFlags(Vec<(String, String)>);

impl InputFlags {
    pub fn apply(&self, inputs: &mut Inputs) -> Result<()> {
        inputs.set_all(&self.0).map_err(|error| flag_error(&error))
    }
}

pub fn flag(input: &str) -> String {
    format!("--{}", input.replace('_', "-"))
}

pub fn flag_error(error: &InputError) -> Error {
    anyhow!("{}: {}", flag(&error.input), error.message)
}

impl Args for InputFlags {
    fn augment_args(command: Command) -> Command {
        let count = |name: &'static str, value: &'static str, help: &'static str| {
            Arg::new(name).long(name).value_name(value).help(help).help_heading("Design")
        };
        let inputs = INPUTS.iter().map(|input| {
            let help = format!(
                "{} Defaults to \"{}\" ({})",
                input.about,
                input.default,
                input.source.unwrap_or("an assumption")
            );
            let long: &'static str = input.name.replace('_', "-").leak();
            // A negative value then gets the input's own error.
            Arg::new(input.name)
                .long(long)
                .value_name("VALUE")
                .allow_hyphen_values(true)
                .help(help)
                .help_heading(input.section)
        });
        let independent = Arg::new(INDEPENDENT)
            .long(INDEPENDENT)
            .action(ArgAction::SetTrue)
            .help("Leave out bursts, zone losses and zone outages, as textbooks do")
            .help_heading("Failures");
        command
            .arg(count("copies", "N", "The number of whole copies"))
            .arg(count("data", "K", "The data shards of an erasure code"))
            .arg(count("parity", "M", "The parity shards of an erasure code"))
            .args(inputs)
            .arg(independent)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for InputFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let names = ["copies", "data", "parity"].into_iter().chain(INPUTS.iter().map(|input| input.name));
        let mut given: Vec<_> =
            names.filter_map(|name| Some((name.to_owned(), matches.get_one::<String>(name)?.clone()))).collect();
        given.push((INDEPENDENT.to_owned(), matches.get_flag(INDEPENDENT).to_string()));
        Ok(Self(given))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|flags| *self = flags)
    }
}
