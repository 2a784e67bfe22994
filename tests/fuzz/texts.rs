//! Scenarios, commands, settings, exercises and submissions as texts.

use std::sync::Arc;

use bolero::check;
use replicarium_course::{Exercise, Submission};
use replicarium_engine::sim::{ClientId, Span};
use replicarium_scenario::{
    Scenario, command_from_line, command_from_text, command_text, nearest_setting, override_from_line,
};
use replicarium_session::Session;

use super::judge::{accepted, advance, judge, run};

/// The most settings or commands of one input.
const LINES_LIMIT: usize = 8;

/// The built-in scenario that the first byte chooses, and the text that follows.
fn scenario_and_text(input: &[u8]) -> Option<(&'static Arc<Scenario>, String)> {
    let (choice, text) = input.split_first()?;
    let all = Scenario::all();
    Some((&all[usize::from(*choice) % all.len()], String::from_utf8_lossy(text).into_owned()))
}

#[test]
fn a_scenario() {
    check!(name = "scenario").for_each(scenario);
}

pub fn scenario(input: &[u8]) {
    let source = String::from_utf8_lossy(input);
    let Some(scenario) = accepted(Scenario::parse("fuzz.toml", &source)) else { return };
    assert_eq!(*scenario.source, *source, "a scenario keeps its text");
    let _ = scenario.advice();
    run(scenario);
}

#[test]
fn a_setting() {
    check!(name = "setting").for_each(setting);
}

pub fn setting(input: &[u8]) {
    let Some((built_in, text)) = scenario_and_text(input) else { return };
    let mut settings = Vec::new();
    for line in text.lines().take(LINES_LIMIT) {
        let Some(setting) = override_from_line(line) else {
            let meant = nearest_setting(line);
            assert!(
                meant.as_deref().is_none_or(|meant| override_from_line(meant).is_some()),
                "{meant:?} is no setting"
            );
            return;
        };
        settings.push(setting);
    }
    let Some(scenario) = accepted(Scenario::parse_with("fuzz.toml", &built_in.source, &settings)) else { return };
    let _ = scenario.named_settings();
    run(scenario);
}

#[test]
fn a_command() {
    check!(name = "command").for_each(command);
}

pub fn command(input: &[u8]) {
    let Some((built_in, text)) = scenario_and_text(input) else { return };
    let read = |line| accepted(command_from_line(line, 1, ClientId(1)));
    let Some(commands) = text.lines().take(LINES_LIMIT).map(read).collect::<Option<Vec<_>>>() else { return };
    let mut session = Session::new(built_in, 1);
    for command in commands {
        if let Some(text) = command_text(&command) {
            assert_eq!(command_from_text(&text, 1).as_ref(), Ok(&command), "{text} is the same command");
        }
        accepted(session.apply(command));
        advance(&mut session, Span::from_millis(200));
    }
    judge(&session);
}

#[test]
fn an_exercise_and_a_submission() {
    check!(name = "submission").for_each(submission);
}

pub fn submission(input: &[u8]) {
    let source = String::from_utf8_lossy(input);
    if let Some(mut submission) = accepted(Submission::read("fuzz.toml", &source))
        && let Some(text) = submission.saved_text()
    {
        submission.provenance.lacks_checksum = false;
        assert_eq!(Submission::read("fuzz.toml", &text), Ok(submission), "{text} is the same submission");
    }
    if let Some(exercise) = accepted(Exercise::parse("fuzz.toml", &source)) {
        accepted(exercise.drawn(exercise.seed ^ 1));
    }
}
