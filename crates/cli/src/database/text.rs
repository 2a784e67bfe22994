//! The report of `replicarium database` as text.

use replicarium_report::DatabaseReport;
use replicarium_systems::{Origin, Reading, Source};

use crate::lines::Lines;
use crate::table;

pub(super) fn lines(reading: &Reading, report: &DatabaseReport) -> Lines {
    let mut lines = Lines::default();
    let system = reading.configuration.system();
    // Patroni doesn't report its own version.
    let title = if report.observed_version.is_some() && system.name() == "patroni" {
        "Patroni with PostgreSQL"
    } else {
        system.title()
    };
    match &report.observed_version {
        Some(version) => lines.add(format_args!("{title} {version}: {}", report.sentence)),
        None => lines.add(format_args!("{title}, modelled as version {}: {}", report.version, report.sentence)),
    }
    section(&mut lines, "Where the server differs from its settings:", report.differences.iter().cloned());
    section(&mut lines, "Not read or not simulated:", report.unread.iter().cloned());
    if report.is_writable {
        rows(&mut lines, report);
    }
    let is_told = |warning: &&String| report.unread.contains(warning) || report.differences.contains(warning);
    section(&mut lines, "Warnings:", report.warnings.iter().filter(|warning| !is_told(warning)).cloned());
    section(&mut lines, "What helps:", remedies(report).into_iter());
    section(&mut lines, "Settings, which --set changes:", settings(reading));
    let is_observed = report.observed_version.is_some();
    let keys = report.keys.iter().filter(|key| !is_observed || reading.origin(&key.key) == Origin::File);
    let keys =
        keys.map(|key| format!("{}, line {}: {} is {}. {}", key.file, key.line, key.key, key.support, key.reason));
    section(&mut lines, "In the files:", keys);
    section(&mut lines, "Limits of the model:", report.limits.iter().chain([&report.checked]).cloned());
    let heading = format!("This is an estimate. To confirm it, run this on {}:", system.status_server());
    section(
        &mut lines,
        &heading,
        (!is_observed).then(|| format!("{} | replicarium database -", report.command)).into_iter(),
    );
    lines
}

fn section(lines: &mut Lines, heading: &str, texts: impl Iterator<Item = String>) {
    for (index, text) in texts.enumerate() {
        if index == 0 {
            lines.head(heading);
        }
        lines.add(format_args!("  {}", text.trim_end()));
    }
}

fn rows(lines: &mut Lines, report: &DatabaseReport) {
    let mut caveats: Vec<&String> = Vec::new();
    let rows = report.rows.iter().map(|row| {
        caveats.extend(row.caveat.iter().filter(|caveat| !caveats.contains(caveat)).collect::<Vec<_>>());
        let number = caveats.iter().position(|caveat| Some(*caveat) == row.caveat.as_ref());
        let mark = number.map(|index| format!(" [{}]", index + 1)).unwrap_or_default();
        vec![format!("{}{mark}", row.title), row.loss.text.clone(), row.outage.text.clone()]
    });
    lines.blank();
    lines.append(&table::table(&["if", "what is lost", "writes stop"], rows));
    for (number, caveat) in (1..).zip(caveats) {
        lines.add(format_args!("[{number}] {caveat}"));
    }
}

/// Rows with the same changes are told together, each with its own effect.
fn remedies(report: &DatabaseReport) -> Vec<String> {
    let all: Vec<_> = report.rows.iter().filter_map(|row| Some((row, row.remedy.as_ref()?))).collect();
    let is_first = |index: &usize| all[..*index].iter().all(|(_, other)| other.settings != all[*index].1.settings);
    let set = |(name, value): &(String, String)| match format!("system.{name}={value}") {
        plain if plain.chars().all(|letter| letter.is_alphanumeric() || "._-=".contains(letter)) => {
            format!("--set {plain}")
        }
        other => format!("--set '{other}'"),
    };
    let told = |index: usize| {
        let remedy = all[index].1;
        let sets = remedy.settings.iter().map(set).collect::<Vec<_>>().join(" ");
        let rows = all.iter().filter(|(_, other)| other.settings == remedy.settings);
        let effects = rows.map(|(row, remedy)| format!("{}: {}", row.title, remedy.effect));
        let steps = (1..).zip(&remedy.steps).map(|(number, step)| format!("{number}. {step}"));
        let details = steps.chain([remedy.cost.clone()]).chain(effects).chain([sets]);
        remedy.lines.iter().cloned().chain(details.filter(|line| !line.is_empty()).map(|line| format!("  {line}")))
    };
    (0..all.len()).filter(is_first).flat_map(told).collect()
}

fn settings(reading: &Reading) -> impl Iterator<Item = String> {
    let configuration = &reading.configuration;
    configuration.system().settings().iter().filter_map(|setting| {
        let origin = reading.origin(setting.name);
        let is_shown = setting.is_main
            || setting.source == Source::Deployment
            || origin != Origin::Assumed
            || configuration.text(setting.name) != setting.default;
        is_shown.then(|| format!("{}  ({})", configuration.line(setting.name), origin.name()))
    })
}
