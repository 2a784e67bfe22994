//! Repeats a run with another number of copies from the start, for a file whose copies can't change.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, CopyCount, Placement};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::{Opening, Session};

use super::NewFile;

/// None if the settings don't allow that number, or if a workload creates the file.
pub(crate) fn with_copies(session: &Session, file: &str, copies: CopyCount) -> Option<Opening> {
    let mut scenario = Scenario::clone(session.scenario());
    let servers = scenario.settings.servers.len();
    let count = match copies {
        CopyCount::Exactly(count) => count,
        CopyCount::EveryServer => u8::try_from(servers).ok()?,
    };
    let mut commands: Vec<TimedCommand> = session.commands().to_vec();
    if usize::from(count) > servers {
        scenario = scenario.set("cluster.servers", &count.to_string()).ok()?;
    }
    let grows = commands.iter().any(|timed| timed.command.adds_server());
    // Where the protocol places the files, "every server" would mean its own number.
    let is_everywhere = usize::from(count) >= servers && !grows && !session.description().places_files();
    let placement = if is_everywhere { Placement::EveryServer } else { Placement::Ring { factor: count } };
    let value = if is_everywhere { "\"every server\"".to_owned() } else { count.to_string() };
    let mut is_users = false;
    for timed in &mut commands {
        timed.at = Time::ZERO + timed.at.since(session.start());
        if let Some(new) = NewFile::from_command(&mut timed.command).filter(|new| new.name == file) {
            *new.placement = placement;
            is_users = true;
        }
    }
    if let Some(index) = scenario.files.iter().position(|(name, ..)| name == file) {
        scenario = scenario.set(&format!("files[{}].copies", index + 1), &value).ok()?;
    } else if let Some(index) = scenario.plan.iter().position(|timed| placement_in(timed, file).is_some()) {
        scenario = scenario.set(&format!("at[{}].write.copies", index + 1), &value).ok()?;
        // The plan is in the order of time, which the entries of the text need not be.
        if placement_in(scenario.plan.get(index)?, file)?.fixed() != placement {
            return None;
        }
    } else if !is_users {
        return None;
    }
    Some(Opening::like(&Arc::new(scenario), session.seed(), commands))
}

fn placement_in(timed: &TimedCommand, name: &str) -> Option<Placement> {
    match &*timed.command.plain() {
        Command::Write { file, placement, .. } if file == name => Some(*placement),
        _ => None,
    }
}
