//! Commands with `all` in the place of a server, link, zone, coordinator node or file: one command for each of them.

use std::collections::BTreeSet;

use replicarium_engine::sim::NodeId;
use replicarium_engine::world::{Command, View};

/// Words that mean all of them.
const ALL: [&str; 4] = ["all", "every", "everything", "everyone"];

/// The most commands that a line may stand for. A run's link and its scenario file have to hold them.
const COMMANDS_LIMIT: usize = 500;

/// The commands that a line with `all` stands for; none if it is not such a line. `parse` reads a single command.
pub(super) fn expand(
    line: &str,
    view: &View,
    parse: impl Fn(&str) -> Option<Command>,
) -> Option<Result<Vec<Command>, String>> {
    let commands = match parse(line) {
        Some(command) => for_each_file(&command, view)?,
        None => for_each_target(line, view, parse)?,
    };
    Some(if commands.len() > COMMANDS_LIMIT {
        Err(format!("That would be {} commands, and the limit is {COMMANDS_LIMIT}.", commands.len()))
    } else if commands.is_empty() {
        Err("There are no files yet.".to_owned())
    } else if matches!(commands[..], [Command::Promote { .. }, _, ..]) {
        Err("Only one server can be promoted. Try promote S2.".to_owned())
    } else {
        Ok(commands)
    })
}

/// `read all` means every file, unless a file has that name.
fn for_each_file(command: &Command, view: &View) -> Option<Vec<Command>> {
    let (Command::Read { file, .. } | Command::Delete { file } | Command::Rot { file, .. }) = command else {
        return None;
    };
    let rows = &view.ledger.rows;
    if !file.eq_ignore_ascii_case("all") || rows.iter().any(|row| row.name == *file) {
        return None;
    }
    let with_file = |name: &String| {
        let mut command = command.clone();
        if let Command::Read { file, .. } | Command::Delete { file } | Command::Rot { file, .. } = &mut command {
            file.clone_from(name);
        }
        command
    };
    Some(rows.iter().filter(|row| !row.is_deletion).map(|row| with_file(&row.name)).collect())
}

/// Puts each server in the place of `all`, or else each zone or each link: whichever makes the line a command.
fn for_each_target(line: &str, view: &View, parse: impl Fn(&str) -> Option<Command>) -> Option<Vec<Command>> {
    let words: Vec<&str> = line.split(|letter: char| letter.is_whitespace() || matches!(letter, '=' | '"')).collect();
    let words: Vec<&str> = words.into_iter().filter(|word| !word.is_empty()).collect();
    let at = words.iter().position(|word| ALL.iter().any(|all| word.eq_ignore_ascii_case(all)))?;
    let noun = words.get(at + 1).map_or_default(|word| word.to_lowercase());
    let (kinds, skipped) = match noun.trim_end_matches('s') {
        "server" | "disk" => (vec![servers(view)], 2),
        "zone" => (vec![zones(view)], 2),
        "link" => (vec![links(view)], 2),
        "coordinator" => (vec![coordinators(view)], 2),
        _ => (vec![servers(view), zones(view), links(view)], 1),
    };
    let before = words[..at].join(" ");
    let after = words[at + skipped..].join(" ");
    kinds.into_iter().filter(|targets| !targets.is_empty()).find_map(|targets| {
        targets.iter().map(|target| parse(format!("{before} {target} {after}").trim())).collect::<Option<Vec<_>>>()
    })
}

fn servers(view: &View) -> Vec<String> {
    view.servers.iter().map(|server| server.id.to_string()).collect()
}

fn zones(view: &View) -> Vec<String> {
    let zones: BTreeSet<String> = view.servers.iter().map(|server| server.zone.to_string()).collect();
    zones.into_iter().collect()
}

/// The links between servers.
fn links(view: &View) -> Vec<String> {
    let ends = view.links.iter().map(|link| (link.first, link.second));
    let between_servers = ends.filter(|ends| matches!(ends, (NodeId::Server(_), NodeId::Server(_))));
    between_servers.map(|(first, second)| format!("{first} {second}")).collect()
}

fn coordinators(view: &View) -> Vec<String> {
    view.coordinator.nodes.iter().map(|node| format!("coordinator {}", node.id.0)).collect()
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ClientId, ServerId, Span};
    use replicarium_engine::world::ServerStatus;
    use replicarium_scenario::{Scenario, command_from_line};
    use replicarium_session::{Branches, Session};

    use super::*;

    fn runs() -> Branches {
        Branches::new(Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61), "original")
    }

    fn expanded(line: &str, runs: &Branches) -> Option<Result<Vec<Command>, String>> {
        expand(line, &runs.session().view(), |line| command_from_line(line, 0, ClientId(1)).ok())
    }

    #[test]
    fn all_stands_for_whatever_the_command_takes() {
        let runs = runs();
        for (line, single, count) in [
            ("kill all", "kill S1", 3),
            ("Kill ALL servers", "kill S1", 3),
            ("kill = \"all\"", "kill S1", 3),
            ("crash every server", "crash S1", 3),
            ("restart all", "restart S1", 3),
            ("pause all", "pause S1", 3),
            ("resume everything", "resume S1", 3),
            ("wipe all", "wipe S1", 3),
            ("remove all", "remove S1", 3),
            ("isolate all", "isolate S1", 3),
            ("fill disk all", "fill disk S1", 3),
            ("slow disk all 5x", "slow disk S1 5x", 3),
            ("rot all notes.txt", "rot S1 notes.txt", 3),
            ("power cut all", "power cut A", 3),
            ("cut all", "cut S1 S2", 3),
            ("drop 20% all links", "drop 20% S1 S2", 3),
            ("crash all coordinators", "crash coordinator", 1),
            ("read all", "read notes.txt", 2),
            ("delete all", "delete notes.txt", 2),
        ] {
            let commands = expanded(line, &runs).unwrap_or_else(|| panic!("{line}")).unwrap();
            assert_eq!(commands.len(), count, "{line}");
            assert!(commands.contains(&command_from_line(single, 0, ClientId(1)).unwrap()), "{line}: {commands:?}");
        }
        for line in ["heal all", "acks = all", "write a.txt all", "kill S1", "explode all", "all"] {
            assert_eq!(expanded(line, &runs), None, "{line}");
        }
        assert!(matches!(expanded("promote all", &runs), Some(Err(_))));
    }

    #[test]
    fn one_undo_reverts_all_expanded_commands() {
        let mut runs = runs();
        let statuses = |runs: &Branches| runs.session().view().servers.iter().map(|one| one.status).collect::<Vec<_>>();
        let give = |runs: &mut Branches, line: &str| runs.apply_all(expanded(line, runs).unwrap().unwrap(), line);
        assert!(give(&mut runs, "restart all").is_err() && runs.is_untouched());
        runs.apply(Command::Kill { server: ServerId(1) }).unwrap();
        assert_eq!(give(&mut runs, "crash all").unwrap().len(), 2, "S1 is down already");
        assert_eq!(runs.undo().unwrap().as_deref(), Some("crash all"));
        assert_eq!(statuses(&runs), [ServerStatus::Killed, ServerStatus::Up, ServerStatus::Up]);
        let now = runs.session().now();
        runs.session_mut().advance(now + Span::from_millis(100));
        runs.session_mut().seek(now + Span::from_millis(50));
        give(&mut runs, "kill all").unwrap();
        assert_eq!(statuses(&runs), [ServerStatus::Killed; 3]);
        assert_eq!(runs.list().iter().map(|branch| branch.name.as_str()).collect::<Vec<_>>(), ["original", "kill all"]);
    }
}
