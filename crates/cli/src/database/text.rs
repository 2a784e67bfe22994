//! The report of `replicarium database` as text.

use replicarium_report::{DatabaseRemedyReport, DatabaseReport};
use replicarium_systems::{Key, Origin, Reading, Source, System};

use crate::lines::Lines;
use crate::table;

pub(super) fn lines(reading: &Reading, report: &DatabaseReport) -> Lines {
    let mut lines = Lines::default();
    lines.add(format_args!("{}: {}", title(reading), report.sentence));
    section(&mut lines, "Where the server differs from its settings:", report.differences.iter().cloned());
    section(&mut lines, "Not read or not simulated:", report.unread.iter().cloned());
    if report.is_writable {
        rows(&mut lines, report);
    }
    section(&mut lines, "What helps:", remedies(report).into_iter());
    let is_shown = |warning: &&String| report.unread.contains(warning) || report.differences.contains(warning);
    section(&mut lines, "Warnings:", report.warnings.iter().filter(|warning| !is_shown(warning)).cloned());
    section(&mut lines, "Settings, which --set changes:", settings(reading));
    let is_observed = report.observed_version.is_some();
    let keys = reading.keys.iter().filter(|key| !is_observed || reading.origin(key.key) == Origin::File);
    section(&mut lines, "In the files:", keys.map(|key| key_line(key, reading)));
    section(&mut lines, "Limits:", report.limits.iter().chain([&report.checked]).cloned());
    if !is_observed {
        let server = reading.configuration.system().status_server();
        lines.head(&format!("This is an estimate. To confirm it, run this on {server}:"));
        lines.add(format_args!("  {} | replicarium database -", report.command));
    }
    lines
}

/// The system, with its version only if the input shows that.
fn title(reading: &Reading) -> String {
    let system = reading.configuration.system();
    let Some(version) = reading.observed_version.clone().or(reading.image_version.map(|major| major.to_string()))
    else {
        return system.title().to_owned();
    };
    // Patroni doesn't report its own version.
    let name = if system == System::Patroni { "Patroni with PostgreSQL" } else { system.title() };
    format!("{name} {version}")
}

fn key_line(key: &Key, reading: &Reading) -> String {
    let configuration = &reading.configuration;
    // The limits explain each approximated setting that is changed.
    let is_in_limits = key.value.is_some() && configuration.changed().iter().any(|(name, _)| *name == key.key);
    let reason = if is_in_limits { "" } else { &key.reason };
    format!("{}, line {}: {} is {}. {reason}", key.file, key.line, key.key, key.support.name())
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
        if let Some(caveat) = &row.caveat
            && !caveats.contains(&caveat)
        {
            caveats.push(caveat);
        }
        let number = caveats.iter().position(|caveat| Some(*caveat) == row.caveat.as_ref());
        let mark = number.map_or_default(|index| format!(" [{}]", index + 1));
        vec![format!("{}{mark}", row.title), row.loss.text.clone(), row.outage.text.clone()]
    });
    lines.blank();
    lines.append(&table::table(&["if", "what is lost", "writes stop"], rows));
    for (number, caveat) in (1..).zip(caveats) {
        lines.add(format_args!("[{number}] {caveat}"));
    }
}

/// Each set of changes once: what to change, its cost, its effects, and the steps.
fn remedies(report: &DatabaseReport) -> Vec<String> {
    let mut lines = Vec::new();
    let mut shown = Vec::new();
    for remedy in report.rows.iter().filter_map(|row| row.remedy.as_ref()) {
        if shown.contains(&&remedy.settings) {
            continue;
        }
        shown.push(&remedy.settings);
        lines.push(format!("Use `{}`. {}", remedy.lines.join("`, `"), remedy.cost));
        lines.extend(effects(remedy, report));
        lines.extend((1..).zip(&remedy.steps).map(|(number, step)| format!("  {number}. {step}")));
        let options: Vec<String> = remedy.settings.iter().map(|(name, value)| set_option(name, value)).collect();
        lines.push(format!("  To try it in the model: {}", options.join(" ")));
    }
    lines
}

/// The failures in which a remedy has one and the same effect.
struct Effect<'r> {
    sentence: &'r str,
    failures: Vec<&'r str>,
}

fn effects(remedy: &DatabaseRemedyReport, report: &DatabaseReport) -> Vec<String> {
    let mut effects: Vec<Effect> = Vec::new();
    for row in &report.rows {
        let Some(own) = row.remedy.as_ref().filter(|own| own.settings == remedy.settings) else { continue };
        match effects.iter_mut().find(|effect| effect.sentence == own.effect) {
            Some(effect) => effect.failures.push(&row.title),
            None => effects.push(Effect { sentence: &own.effect, failures: vec![&row.title] }),
        }
    }
    effects.iter().map(|effect| format!("  {}: {}", effect.failures.join(" / "), effect.sentence)).collect()
}

fn set_option(name: &str, value: &str) -> String {
    let is_plain = value.chars().all(|letter| letter.is_alphanumeric() || "._-=".contains(letter));
    let quote = if is_plain { "" } else { "'" };
    format!("--set {quote}system.{name}={value}{quote}")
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
