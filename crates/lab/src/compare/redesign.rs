//! Repeats the writes and faults of one run in another design.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::{
    Override, Scenario, TimedCommand, exact_span, nearest_setting, override_from_line, toml_string,
};
use replicarium_session::analysis::Side;
use replicarium_session::{Opened, Opening, Session};

use super::copies;
use super::designs::changes_cluster;
use crate::act::compare::Cluster;
use crate::policy::replay::commands_to_replay;
use crate::policy::{fit, protocol};

/// A setting that differs from the scenario's, to compare against by default.
pub(super) fn another_setting(scenario: &Scenario) -> String {
    let rule = scenario.another_rule().map(|Override { key, value }| format!("{key} = {value}"));
    rule.unwrap_or_else(|| "policy.failover = manual".to_owned())
}

fn setting(line: &str) -> Result<Override, String> {
    override_from_line(line).ok_or_else(|| "Enter a key and a value, such as policy.checksums = false.".to_owned())
}

/// The scenario with a `key = value` line applied.
pub(super) fn changed(scenario: &Scenario, line: &str) -> Result<Scenario, String> {
    let Override { key, value } = setting(line)?;
    if key == protocol::KEY {
        return fit::fit(scenario, &[(key, value)], &|_| true).map(|fitted| fitted.scenario);
    }
    protocol::set(scenario, &key, &value).map_err(|error| {
        let suggestion = if key.contains(['.', '[']) { None } else { nearest_setting(line) };
        suggestion.map_or_else(
            || format!("{error}."),
            |suggestion| format!("{key} is not a setting. Did you mean {suggestion}?"),
        )
    })
}

/// The run with one other setting from its start to its end.
pub(super) fn with_setting(run: &Session, line: &str) -> Result<Opening, String> {
    let Override { key, value } = setting(line)?;
    let sets_it = |timed: &TimedCommand| matches!(&timed.command, Command::SetPolicy { changes } if changes.iter().any(|change| change.key() == key));
    // A script would undo the change, so its commands are then given one by one.
    let (scenario, commands) = if run.scenario().plan.iter().any(sets_it) {
        (changed(&without_script(run, run.scenario())?, line)?, at_end(run).command_history())
    } else {
        (changed(run.scenario(), line)?, run.commands().to_vec())
    };
    let commands = commands_to_replay(run, &commands, &[(key, value)]);
    Ok(Opening::like(&Arc::new(scenario), run.seed(), commands))
}

/// The run's clients, files and faults in another cluster.
pub(super) fn in_cluster(run: &Session, cluster: &Cluster) -> Result<Opening, String> {
    let mut scenario = without_script(run, &cluster.scenario)?;
    let whole = at_end(run);
    let actions = whole.command_history().into_iter().filter(|timed| !changes_cluster(&timed.command));
    let actions = actions.map(|timed| TimedCommand { at: Time::ZERO + timed.at.since(run.start()), ..timed });
    let mut actions: Vec<TimedCommand> = actions.collect();
    // With the same number, the copies also stay on the servers to which the run has moved them.
    let in_run = copies::wanted(&whole);
    for (file, wanted) in cluster.copies.iter().filter(|(file, wanted)| in_run.get(*file) != Some(wanted)) {
        copies::set(&mut scenario, &mut actions, file, *wanted)?;
    }
    let own = cluster.changes.iter().map(|command| TimedCommand { at: Time::ZERO, command: command.clone() });
    Ok(Opening::like(&Arc::new(scenario), run.seed(), own.chain(actions).collect()))
}

/// A saved run that is being opened, because one side is to have its cluster.
pub(super) struct SavedChoice {
    pub(super) side: Side,
    pub(super) name: String,
    pub(super) opening: Opening,
}

impl SavedChoice {
    /// Works for one time slice. None if there is more to do.
    pub(super) fn go_on(&mut self, has_time: impl FnMut() -> bool) -> Result<Option<Cluster>, String> {
        let opened = self.opening.go_on(has_time).map_err(|error| format!("This run can't be opened: {error}."))?;
        let Some(Opened { session: run, .. }) = opened else { return Ok(None) };
        let commands = run.commands()[..run.given()].iter().map(|timed| timed.command.clone());
        let changes = commands.filter(changes_cluster).collect();
        Ok(Some(Cluster { changes, copies: copies::wanted(&run), ..Cluster::new(self.name.clone(), run.scenario()) }))
    }
}

/// A run after all its commands, also the planned and the random ones.
fn at_end(run: &Session) -> Session {
    let mut whole = run.clone();
    whole.seek(whole.end());
    whole.advance(whole.end().max(whole.start() + whole.scenario().until));
    whole
}

/// The clients and initial files of a run, on the servers of `cluster`.
fn without_script(run: &Session, cluster: &Scenario) -> Result<Scenario, String> {
    let own = run.scenario();
    let design = own.design_text_with_cluster_of(cluster);
    let text = format!(
        "version = 2\ntitle = {}\nuntil = \"{}\"\n{design}",
        toml_string(cluster.title()),
        exact_span(own.until)
    );
    let mut overrides: Vec<Override> = Vec::new();
    loop {
        let error = match Scenario::parse_with("compared.toml", &text, &overrides) {
            Ok(scenario) => return Ok(scenario),
            Err(error) => error,
        };
        // Some protocols keep every file on every server.
        if !error.field.ends_with(".copies") || overrides.iter().any(|known| known.key == error.field) {
            return Err(format!("That cluster can't take the other run's clients and files: {}.", error.message));
        }
        overrides.push(Override { key: error.field, value: "\"every server\"".to_owned() });
    }
}
