//! The name of a saved run. Several runs may have one title, so it also says what is in them and what was done last.

use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::Command;
use replicarium_session::{Branch, Branches, Run, command_label};
use replicarium_stage::words::short_name;

use crate::design::{self, Software};

/// Of more files, only the newest is named.
const NAMED_FILES: usize = 3;

pub(crate) fn entry_title(branches: &Branches) -> String {
    let list = branches.list();
    let mut title = main_run(&list, branches).map_or_default(design_title);
    match &own_files(&list)[..] {
        [] => {}
        [newest, rest @ ..] if rest.len() >= NAMED_FILES => {
            title = format!("{title} with {newest} and {} other files", rest.len());
        }
        files => title = format!("{title} with {}", listed(files)),
    }
    let session = branches.session();
    match session.commands()[..session.given()].last().filter(|timed| written_file(&timed.command).is_none()) {
        Some(last) => format!("{title} (last action: {})", session.named(command_label(&last.command))),
        None => title,
    }
}

/// The user's own work names the entry, even while a search's find or an example is shown.
fn main_run<'a>(list: &'a [Branch], branches: &Branches) -> Option<&'a Run> {
    let rank = |branch: &&Branch| {
        let Run { scenario, commands, .. } = &*branch.run;
        let has_files = commands.iter().any(|timed| written_file(&timed.command).is_some());
        (!design::is_find(scenario), has_files || design::is_new_cluster(scenario), branch.id == branches.current())
    };
    list.iter().max_by_key(rank).map(|branch| &*branch.run)
}

fn design_title(run: &Run) -> String {
    let scenario = &run.scenario;
    if !design::is_new_cluster(scenario) {
        return scenario.title.clone();
    }
    let added = run.commands.iter().filter(|timed| timed.command.adds_server()).count();
    let removed = run.commands.iter().filter(|timed| matches!(timed.command, Command::RemoveServer { .. })).count();
    let servers = (scenario.settings.servers.len() + added).saturating_sub(removed);
    format!("{}: {}, {}", scenario.title, Software::from_scenario(scenario).title(), counted(servers as u64, "server"))
}

/// The files that the user has written in any branch, newest first.
fn own_files(list: &[Branch]) -> Vec<String> {
    let commands = list.iter().flat_map(|branch| &branch.run.commands);
    let mut names = Vec::new();
    for name in commands.rev().filter_map(|timed| written_file(&timed.command)) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

fn written_file(command: &Command) -> Option<String> {
    match &*command.plain() {
        Command::Write { file, .. } => Some(short_name(file)),
        _ => None,
    }
}
