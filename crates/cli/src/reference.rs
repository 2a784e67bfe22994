//! Generates `docs/reference/flags.md` from the definitions of the arguments.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use clap::{Arg, Command, CommandFactory as _};

use crate::CommandLine;

const INTRODUCTION: &str = "# Flags\n\n\
    This page is generated from `replicarium COMMAND --help`. \
    [The command line](../testing/command-line.md) has examples.\n";

fn page(mut program: Command) -> String {
    program.build();
    let mut page = INTRODUCTION.to_owned();
    let mut described = Vec::new();
    for command in program
        .get_subcommands()
        .filter(|command| !command.is_hide_set() && !command.is_hide_set() && command.get_name() != "help")
    {
        let about = command.get_about().map_or_default(ToString::to_string);
        let _ = writeln!(page, "\n## `{}`\n\n{about}.", command.get_name());
        let mut list = String::new();
        let mut shared = Vec::new();
        for argument in command.get_arguments().filter(|one| !one.is_hide_set() && one.get_id() != "help") {
            let line = format!("- `{argument}`: {}\n", description(argument));
            if let Some((_, owner)) = described.iter().find(|(earlier, _)| *earlier == line) {
                shared.push(format!("[`{}`](#{owner})", name(argument)));
            } else {
                list += &line;
                described.push((line, command.get_name()));
            }
        }
        if !list.is_empty() {
            let _ = write!(page, "\n{list}");
        }
        if !shared.is_empty() {
            let _ = writeln!(page, "\nAs above: {}.", shared.join(", "));
        }
    }
    page.push_str(&npm_options());
    page
}

/// The options of `serve` and `site`, from the help that the npm package prints for them.
fn npm_options() -> String {
    let between = |file: &str, start: &str, end: &str| -> String {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../npm/cli").join(file);
        let source = fs::read_to_string(path).expect("the npm package has this file");
        let found = source.split_once(start).and_then(|(_, rest)| rest.split_once(end));
        found.expect("the file has both marks").0.to_owned()
    };
    let port = between("serve.js", "DEFAULT_PORT = ", ";");
    let options = between("help.js", "Options:\n", "  -h, ").replace("\\`", "`").replace("${DEFAULT_PORT}", &port);
    format!("\n## Options of `serve` and `site`\n\n```text\n{options}```\n")
}

fn name(argument: &Arg) -> String {
    argument.get_long().map_or_else(|| argument.to_string(), |long| format!("--{long}"))
}

fn description(argument: &Arg) -> String {
    let mut text = argument.get_help().map_or_default(ToString::to_string) + ".";
    if argument.get_action().takes_values() {
        let values: Vec<_> = argument.get_possible_values().iter().map(|one| format!("`{}`", one.get_name())).collect();
        if !values.is_empty() {
            let _ = write!(text, " Values: {}.", values.join(", "));
        }
        if let [default] = argument.get_default_values() {
            let _ = write!(text, " Defaults to `{}`.", default.display());
        }
    }
    text
}

#[test]
fn the_manual_lists_every_flag() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference/flags.md");
    let page = page(CommandLine::command());
    if env::var_os("REPLICARIUM_BLESS").is_some() {
        fs::write(&path, &page).unwrap();
    }
    let written = fs::read_to_string(&path).unwrap().replace("\r\n", "\n");
    assert!(written == page, "docs/reference/flags.md is out of date; run this test with REPLICARIUM_BLESS=1");
}
