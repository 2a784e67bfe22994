//! Saves a failing run as a scenario file, which `replicarium run` replays with the same events.

use std::path::{Path, PathBuf};

use replicarium_engine::client::ClientSettings;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Placement, WorldSettings};
use replicarium_scenario::{
    RUN_LIMIT, SCENARIO_SIZE_LIMIT_BYTES, Scenario, TimedCommand, command_text, exact_span, toml_string, values,
};
use replicarium_session::Session;

use super::model::Failure;
use super::run::story;
use super::trial::Trial;

/// The scenario's length is rounded up to a multiple of this many microseconds.
const ROUND_UP_TO: u64 = 100_000;
/// The space reserved for the note about omitted sentences.
const NOTE_BYTES: usize = 100;

/// The path of a run's file.
pub fn path(trial: &impl Trial) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR"));
    folder.join(format!("random-{}-{}.toml", trial.name().replace("::", "-"), trial.seed()))
}

/// The command that runs such a file.
pub fn command(path: &Path) -> String {
    format!("cargo run -p replicarium --no-default-features --features cli -- run {}", path.display())
}

/// Writes a failing run to its file.
pub fn write(trial: &impl Trial, session: &Session, failure: &Failure) -> PathBuf {
    let path = path(trial);
    std::fs::write(&path, text(trial, session, failure)).expect("the folder for temporary files can be written to");
    path
}

/// The scenario's text, with the details of the failure in comments.
fn text(trial: &impl Trial, session: &Session, failure: &Failure) -> String {
    let mut text = comment(&format!("{}: {}", failure.invariant, failure.detail));
    text += "#\n# This file is run by\n";
    text += &comment(&format!("    {}", command(&path(trial))));
    text += "# and the random run that it was made from by\n";
    text += &comment(&format!("    {}", trial.repeat()));
    if session.now() > end(session) {
        text += "# The run is longer than a scenario may be. This file has its first hour.\n";
    }
    text.push('\n');
    text += &scenario(trial, session, failure);
    text.push('\n');
    text += &comment(&format!("What happens, by a clock on which the scenario begins at {}:", session.start()));
    text += &end_of(&story(session), SCENARIO_SIZE_LIMIT_BYTES.saturating_sub(text.len()));
    text
}

fn scenario(trial: &impl Trial, session: &Session, failure: &Failure) -> String {
    let family = trial.name();
    let seed = trial.seed();
    let count = session.commands().len();
    let title = toml_string(&format!("Random run {seed} of {family}"));
    let teaches = toml_string(&format!("A check of the random tests fails: {}.", failure.invariant));
    let until = exact_span(end(session).since(session.start()));
    let mut text = format!(
        "version = 2\ntitle = {title}\nteaches = {teaches}\n\
         story = \"What is left of a random run: {count} commands, the last ones to heal it.\"\n\
         invitation = \"Take another command away: is it needed?\"\nseed = {seed}\nuntil = \"{until}\"\n"
    ) + &trial.sections();
    text.extend(planned(session).map(|timed| entry(timed, session.start())));
    text
}

/// The settings and initial files of a run that was not generated as text.
pub fn sections(scenario: &Scenario) -> String {
    let usual = values::cluster_values(&WorldSettings::default());
    let mut cluster = values::cluster_values(&scenario.settings);
    // These defaults depend on other settings.
    let is_derived = |key: &str| ["cluster.zones", "cluster.coordinators", "policy.detector"].contains(&key);
    cluster.retain(|setting| is_derived(&setting.0) || !usual.contains(setting));
    let mut lines: Vec<String> = cluster.iter().map(|(key, value)| format!("{key} = {value}")).collect();
    let usual = values::client_values(&ClientSettings::default());
    for client in &scenario.settings.clients {
        lines.push("\n[[clients]]".to_owned());
        let changed = values::client_values(client).into_iter().filter(|setting| !usual.contains(setting));
        lines.extend(changed.map(|(key, value)| format!("{key} = {value}")));
    }
    for (name, content, placement) in &scenario.files {
        let text = toml_string(std::str::from_utf8(content.bytes()).expect("what is written is a text"));
        let name = toml_string(name);
        let copies = values::copies_value(*placement);
        lines.push(format!("\n[[files]]\nname = {name}\ntext = {text}\ncopies = {copies}"));
        if matches!(placement, Placement::Adjustable(_)) {
            lines.push("adjustable = true".to_owned());
        }
    }
    lines.join("\n") + "\n"
}

/// The `[[at]]` entry for a command of a session that began at `start`.
fn entry(timed: &TimedCommand, start: Time) -> String {
    let command = command_text(&timed.command).expect("random runs give only what a scenario can say");
    format!("\n[[at]]\ntime = {}\n{command}\n", toml_string(&exact_span(timed.at.since(start))))
}

fn planned(session: &Session) -> impl Iterator<Item = &TimedCommand> {
    let end = end(session);
    session.commands().iter().filter(move |timed| timed.at <= end)
}

/// A time shortly after the run's end, so that the last command takes effect, but within a scenario's limit.
fn end(session: &Session) -> Time {
    let length = session.now().since(session.start()).as_micros();
    session.start() + Span::from_micros((length / ROUND_UP_TO + 1) * ROUND_UP_TO).min(RUN_LIMIT)
}

/// Turns each line into a TOML comment, which can't contain control characters.
fn comment(text: &str) -> String {
    let line = |line: &str| format!("# {line}").replace(char::is_control, " ").trim_end().to_owned() + "\n";
    text.lines().map(line).collect()
}

/// The last lines of a story that fit into `room` bytes, as comments.
fn end_of(story: &str, room: usize) -> String {
    let mut left = room.saturating_sub(NOTE_BYTES);
    let mut kept: Vec<String> = Vec::new();
    for line in story.lines().rev().map(comment) {
        let Some(rest) = left.checked_sub(line.len()) else { break };
        left = rest;
        kept.push(line);
    }
    let left_out = story.lines().count() - kept.len();
    let note = if left_out == 0 { String::new() } else { format!("# (the first {left_out} sentences are left out)\n") };
    kept.into_iter().rev().fold(note, |text, line| text + &line)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::options::Family;
    use super::super::scripted;
    use super::super::trial::Draw;
    use super::*;

    fn is_the_same_run(family: impl Draw, seed: u64) {
        let trial = family.draw(seed);
        let outcome = trial.generate();
        let mut session = outcome.session.expect("the run begins");
        let failure = Failure { invariant: "none", detail: "all is \u{7} well,\nand a second line says so".to_owned() };
        let text = text(&trial, &session, &failure);
        let file = path(&trial).display().to_string();
        let scenario = Scenario::parse(&file, &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        assert_eq!(scenario.settings, trial.scenario().settings, "{text}");
        assert_eq!((scenario.seed, &scenario.files), (seed, &trial.scenario().files));
        let since_start = |timed: &TimedCommand| TimedCommand {
            at: Time::ZERO + timed.at.since(session.start()),
            command: timed.command.clone(),
        };
        assert_eq!(scenario.plan, planned(&session).map(since_start).collect::<Vec<_>>());

        let end = end(&session);
        session.advance(end);
        session.seek(end);
        let seed = scenario.seed;
        let until = scenario.until;
        let mut again = Session::new(&Arc::new(scenario), seed);
        again.advance(again.start() + until);
        assert_eq!(again.refused(), 0);
        assert_eq!(again.trace_hash(), session.trace_hash(), "{} {seed}", trial.name());
    }

    #[test]
    #[ignore = "slow"]
    fn each_file_parses_and_replays_the_same_trace() {
        for family in Family::ALL {
            for seed in 0..crate::depth::count(1, 12) {
                is_the_same_run(family, seed);
            }
        }
        for family in scripted::ALL {
            for seed in 0..crate::depth::count(1, 12) {
                is_the_same_run(family, seed);
            }
        }
    }

    #[test]
    fn a_long_story_is_truncated_at_the_start() {
        let story = "first\nsecond\nthird";
        assert_eq!(end_of(story, 1_000), "# first\n# second\n# third\n");
        assert_eq!(end_of(story, NOTE_BYTES + 9), "# (the first 2 sentences are left out)\n# third\n");
    }
}
