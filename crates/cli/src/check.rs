//! `replicarium check`: judges histories from files.

use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, ensure};
use clap::{Args, ValueEnum};
use replicarium_classroom::quoted_path;
use replicarium_consistency::formats::{HistoryFile, InitialHint, InitialSearch, Reader};
use replicarium_consistency::json::ConsistencyReport;
use replicarium_consistency::picture::{Picture, View};
use replicarium_consistency::{Answer, Budget, Level, Report, check_within};
use replicarium_engine::text::{quoted, shortened, visible};
use serde::Serialize;

use crate::ExitStatus;
use crate::host::Host;
use crate::output;

#[derive(Args)]
pub struct Arguments {
    /// Jepsen's log, EDN or JSON, Porcupine's key-value text, or JSON lines from `run --history`. `-` is standard input.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// The same as `--format json`.
    #[arg(long, conflicts_with = "format")]
    json: bool,
    /// For svg: the key to draw [default: one that is not linearizable, or else the first]
    #[arg(long)]
    key: Option<String>,
    /// The most steps of the search for each key, after which the answer is unknown [default: 500000000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    steps: Option<u64>,
    /// The value that every key starts with, written as in the file [default: none]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    initial: Option<String>,
    /// What a Jepsen `:cas` with `:fail` and no error means.
    #[arg(long, value_enum, value_name = "MEANING", default_value_t = FailedCas::NoEffect)]
    failed_cas: FailedCas,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum FailedCas {
    /// It had no effect, as in Jepsen.
    NoEffect,
    /// It also shows that the value differed, as in Porcupine's etcd logs.
    Mismatch,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// The verdict, the operations to blame, and the anomalies.
    Text,
    /// A list with an entry for each file, including a valid order where there is one.
    Json,
    /// A picture of one file's history.
    Svg,
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    file: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    format: Option<&'static str>,
    notes: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    suggested_initial: Option<String>,
    #[serde(flatten)]
    report: Option<ConsistencyReport>,
}

/// Judges every file, even after a bad one. Bad input outranks "not linearizable", which outranks "unknown".
pub fn check(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let format = if arguments.json { Format::Json } else { arguments.format };
    let count = arguments.files.len();
    ensure!(format != Format::Svg || count == 1, "--format svg draws one file, not {count}");
    ensure!(format == Format::Svg || arguments.key.is_none(), "--key needs --format svg");
    let budget = arguments.steps.map_or_else(Budget::default, |steps| Budget::default().with_steps(steps));
    let mut worst = Answer::Yes;
    let mut has_bad_input = false;
    let mut entries = Vec::new();
    for path in &arguments.files {
        let mut entry = Entry { file: path.display().to_string(), ..Entry::default() };
        match read(host, path, arguments) {
            Ok(file) => {
                let report = check_within(&file.history, budget);
                worst = worst.max(report.holds(Level::Linearizable));
                let hint = InitialSearch::new(&file, &report, budget).finish();
                let advice = hint.as_ref().map(advice);
                match format {
                    Format::Text => {
                        let gap = if entries.is_empty() { "" } else { "\n" };
                        host.output().write(&(gap.to_owned() + &text(&entry.file, &file, &report, advice)))?;
                    }
                    Format::Svg => {
                        let picture = svg(&file, &report, arguments.key.as_deref())?;
                        file.notes.iter().chain(&advice).for_each(|note| host.note(note));
                        host.output().write(&picture)?;
                    }
                    Format::Json => entry.report = Some(ConsistencyReport::new(&file.history, &report)),
                }
                (entry.format, entry.notes) = (Some(file.format.name()), file.notes);
                entry.suggested_initial = hint.map(|hint| hint.value);
            }
            Err(error) => {
                host.print_error(&error);
                (has_bad_input, entry.error) = (true, Some(output::sentence(&error)));
            }
        }
        entries.push(entry);
    }
    if format == Format::Json {
        host.output().json(&entries)?;
    }
    Ok(match worst {
        _ if has_bad_input => ExitStatus::BadInput,
        Answer::Yes => ExitStatus::Success,
        Answer::No => ExitStatus::Failure,
        Answer::Unknown => ExitStatus::Undecided,
    })
}

fn read(host: &dyn Host, path: &Path, arguments: &Arguments) -> Result<HistoryFile> {
    let name = quoted_path(path);
    let unreadable = || format!("{name} can't be read");
    let refused = |error| anyhow!("{name}: {error}");
    let mut source = BufReader::new(host.open_input(path).with_context(unreadable)?);
    let mut reader = Reader::default();
    loop {
        let piece = match source.fill_buf() {
            Ok([]) => break,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            piece => piece.with_context(unreadable)?,
        };
        let length = piece.len();
        reader = reader.feed(piece).map_err(refused)?;
        source.consume(length);
    }
    let mut file = reader.finish().map_err(refused)?;
    if let Some(initial) = &arguments.initial {
        file = file.with_initial(initial).map_err(refused)?;
    }
    Ok(if arguments.failed_cas == FailedCas::Mismatch { file.with_failed_cas_as_mismatch() } else { file })
}

/// The hint, with the option ready to be pasted into a shell if the value allows that.
fn advice(hint: &InitialHint) -> String {
    let value = hint.value.as_str();
    let option = if shortened(value) != value || value.contains('\'') {
        "give it with --initial".to_owned()
    } else if !value.is_empty() && value.chars().all(|letter| letter.is_ascii_alphanumeric() || ".:_-".contains(letter))
    {
        format!("add --initial {value}")
    } else {
        format!("add --initial '{value}'")
    };
    format!("{} If that is your test's initial value, {option}", hint.sentence)
}

fn text(name: &str, file: &HistoryFile, report: &Report, advice: Option<String>) -> String {
    let notes = file.notes.iter().flat_map(|note| ["Note: ", note, "\n"]).collect::<String>();
    let hint = advice.map_or_else(String::new, |advice| format!("\nHint: {advice}\n"));
    format!("{} ({})\n{notes}{}{hint}", visible(name), file.format.name(), report.to_text(&file.history))
}

fn svg(file: &HistoryFile, report: &Report, key: Option<&str>) -> Result<String> {
    let key = match key {
        Some(name) => report
            .keys
            .iter()
            .find(|key| key.key == name)
            .with_context(|| format!("the history has no key {}", quoted(name)))?,
        None => report.worst_key().context("the history has no operations to draw")?,
    };
    Ok(Picture::new(&file.history, key, &View::default()).to_svg())
}
