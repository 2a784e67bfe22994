//! Gives the files of one run the numbers of copies that they have in another.

use std::collections::BTreeMap;

use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, CopyCount, Placement};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

use crate::copies::NewFile;

/// The number of copies that each adjustable file should have.
pub(super) fn wanted(run: &Session) -> BTreeMap<String, CopyCount> {
    let entry = |file| Some((run.file_name(file).to_owned(), run.describe(file)?.wanted?));
    run.world().files().filter_map(entry).collect()
}

/// Lets a file have this many copies from its first write on, whether the scenario or one of the `actions` creates it.
pub(super) fn set(
    scenario: &mut Scenario,
    actions: &mut Vec<TimedCommand>,
    file: &str,
    copies: CopyCount,
) -> Result<(), String> {
    actions.retain(|timed| !matches!(&timed.command, Command::SetCopies { file: other, .. } if other == file));
    for new in actions.iter_mut().filter_map(|timed| NewFile::from_command(&mut timed.command)) {
        if new.name == file && count(*new.placement) != copies {
            *new.placement = placement(copies).adjustable();
        }
    }
    let differs = |(name, _, placement): &(String, _, Placement)| name == file && count(*placement) != copies;
    let Some(index) = scenario.files.iter().position(differs) else { return Ok(()) };
    let servers = scenario.settings.servers.len();
    let value = match copies {
        CopyCount::Exactly(count) if usize::from(count) <= servers => count.to_string(),
        _ => "\"every server\"".to_owned(),
    };
    for (field, value) in [("adjustable", "true"), ("copies", &value)] {
        let changed = scenario.set(&format!("files[{}].{field}", index + 1), value);
        *scenario = changed.map_err(|error| format!("{file} can't have {copies} here: {}.", error.message))?;
    }
    // The cluster gets its further servers only after the initial files are written.
    if count(scenario.files[index].2) != copies {
        let command = Command::SetCopies { file: file.to_owned(), copies, server: None };
        actions.insert(0, TimedCommand { at: Time::ZERO, command });
    }
    Ok(())
}

fn count(placement: Placement) -> CopyCount {
    match placement.fixed() {
        Placement::OneServer(_) => CopyCount::Exactly(1),
        Placement::Ring { factor } => CopyCount::Exactly(factor),
        _ => CopyCount::EveryServer,
    }
}

fn placement(copies: CopyCount) -> Placement {
    match copies {
        CopyCount::EveryServer => Placement::EveryServer,
        CopyCount::Exactly(factor) => Placement::Ring { factor },
    }
}
