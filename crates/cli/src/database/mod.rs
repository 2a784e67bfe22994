//! `replicarium database`: what a real database would lose with its settings.

mod check;
mod text;

use std::io::Read as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, ensure};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use replicarium_engine::sim::Span;
use replicarium_report::DatabaseReport;
use replicarium_scenario::{Scenario, decode_text};
use replicarium_session::analysis::{DatabaseFailure, DatabaseSearch};
use replicarium_systems::{Configuration, FILE_BYTES_LIMIT, Reading, System, read_files};

use self::check::Check;
use crate::host::Host;
use crate::lines::Lines;
use crate::{ExitStatus, saved_scenario};

#[derive(Args)]
pub struct Arguments {
    /// The output of the command that --print-command prints, or the configuration files of one system, such as
    /// postgresql.conf, my.cnf or a Compose file, or one scenario with a system. `-` is standard input.
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The system, if there are no files or they don't show it.
    #[arg(long, ignore_case = true, value_parser = PossibleValuesParser::new(System::names()).try_map(|name| System::from_name(&name).ok_or("no such system")))]
    system: Option<System>,
    /// Only print a read-only command that asks a running server for its settings and its replication.
    #[arg(long, requires = "system", conflicts_with_all = ["files", "set", "fail_on", "max_loss", "max_outage", "save", "json"])]
    print_command: bool,
    /// Change a setting, or give one that no file holds, as in standbys=1 or backups=nightly. Can be repeated.
    #[arg(long, value_name = "NAME=VALUE")]
    set: Vec<String>,
    /// The failures whose loss makes the exit code 1, separated by commas. Defaults to all.
    #[arg(long, value_name = "FAILURE", value_delimiter = ',', value_parser = PossibleValuesParser::new(DatabaseFailure::ALL.iter().map(|failure| failure.name())))]
    fail_on: Vec<String>,
    /// Accept the loss of the writes of this long a time, as in 1s or 24h. Defaults to none.
    #[arg(long, value_name = "TIME", value_parser = crate::value::any_span)]
    max_loss: Option<Span>,
    /// Also exit with 1 if writes stop for longer than this, or until someone acts.
    #[arg(long, value_name = "TIME", value_parser = crate::value::any_span)]
    max_outage: Option<Span>,
    /// Don't search for remedies.
    #[arg(long)]
    no_remedy: bool,
    /// Save the run of each row in this folder, as a scenario.
    #[arg(long, value_name = "FOLDER")]
    save: Option<PathBuf>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// Searches each kind of failure, and prints the answer.
pub fn database(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    if arguments.print_command
        && let Some(system) = arguments.system
    {
        let mut lines = Lines::default();
        lines.add(system.status_command());
        host.output().lines(&lines)?;
        host.note(&format!(
            "run this on {}, and pipe its output into `replicarium database -`",
            system.status_server()
        ));
        return Ok(ExitStatus::Success);
    }
    let mut reading = load(host, arguments)?;
    for setting in &arguments.set {
        let (name, value) = setting.split_once('=').context("--set needs a name and a value, as in backups=nightly")?;
        let value = value.trim();
        let unquoted = value.strip_prefix('\'').and_then(|value| value.strip_suffix('\''));
        // The other commands name the same settings with this prefix.
        let name = name.trim().strip_prefix("system.").unwrap_or(name.trim());
        reading.set(name, unquoted.unwrap_or(value)).context("--set")?;
    }
    let answer = DatabaseSearch::of_reading(&reading)?.with_remedies(!arguments.no_remedy).finish()?;
    let check = Check { failures: &arguments.fail_on, max_loss: arguments.max_loss, max_outage: arguments.max_outage };
    check.validate(&answer)?;
    let report = DatabaseReport::new(answer.clone(), Some(&reading));
    if let Some(folder) = &arguments.save {
        host.create_folder(folder).with_context(|| format!("{} can't be created", folder.display()))?;
        let mut files = Vec::new();
        for row in &report.rows {
            let path = folder.join(format!("{}.toml", row.failure));
            let text = saved_scenario::contents(host, &path, &row.scenario)?;
            files.push((path, text));
        }
        host.save(&files)?;
    }
    if arguments.json {
        host.output().json(&report)?;
    } else {
        host.output().lines(&text::lines(&reading, &report))?;
    }
    check.judge(host, &answer, &reading)
}

fn load(host: &dyn Host, arguments: &Arguments) -> Result<Reading> {
    let files = arguments.files.iter().map(|path| read(host, path)).collect::<Result<Vec<_>>>()?;
    let files: Vec<(&str, &str)> = files.iter().map(|file| (file.name.as_str(), file.text.as_str())).collect();
    match files[..] {
        [] => {
            let system =
                arguments.system.context("name a configuration file, or a system as in --system postgresql")?;
            Ok(Configuration::new(system).into())
        }
        [(name, text)] if Path::new(name).extension().is_some_and(|extension| extension == "toml") => {
            let configuration = Scenario::parse(name, text)?.system();
            let configuration =
                configuration.with_context(|| format!("{name} has no [system]; use `replicarium search` for it"))?;
            let system = configuration.system();
            ensure!(
                arguments.system.is_none_or(|chosen| chosen == system),
                "{name} is for {}; leave out --system",
                system.title()
            );
            host.note(&format!("only the table [system] of {name} is used"));
            Ok(configuration.into())
        }
        _ => read_files(&files, arguments.system).map_err(|error| {
            let system = arguments.system.map_or("NAME", System::name);
            let hint = format!(". For that, `replicarium database --system {system} --print-command` prints a command");
            anyhow!("{error}{}", if error.suggests_status { &hint } else { "" })
        }),
    }
}

struct Input {
    name: String,
    text: String,
}

fn read(host: &dyn Host, path: &Path) -> Result<Input> {
    let is_piped = path == Path::new("-");
    let name = if is_piped { "standard input".to_owned() } else { path.display().to_string() };
    let mut bytes = Vec::new();
    let size =
        host.open_input(path).and_then(|source| source.take(FILE_BYTES_LIMIT as u64 + 1).read_to_end(&mut bytes));
    let size = size.with_context(|| format!("{name} can't be read"))?;
    ensure!(size <= FILE_BYTES_LIMIT, "{name} is larger than {FILE_BYTES_LIMIT} bytes; pass only configuration files");
    let text = decode_text(&name, &bytes)?;
    Ok(Input { name, text })
}
