//! The typed commands for backups.

use replicarium_engine::notation::{exact, span};
use replicarium_engine::world::{BackupAction, Command};

use crate::sections::backup::{is_name, restore_command};
use crate::typed_input::setting::rest_after;

/// The typed commands other than `restore`. Each takes the name of a backup.
pub(crate) const VERBS: [(&str, BackupAction); 4] = [
    ("snapshot", BackupAction::Snapshot),
    ("break backup", BackupAction::Break),
    ("repair backup", BackupAction::Repair),
    ("destroy backup", BackupAction::Destroy),
];

/// Parses a typed command, such as `restore nightly to 2 s`. `None` if the line is not about backups.
pub(crate) fn parse(line: &str) -> Option<Result<Command, String>> {
    let rest_of = |verb| rest_after(line, verb).filter(|rest| !rest.starts_with('='));
    // The advice about a cut link has these words.
    if rest_of("restore") == Some("the links") {
        return Some(Ok(Command::HealAll));
    }
    if let Some(rest) = rest_of("restore") {
        return Some(restore(None, rest).or_else(|| restore_file(rest)).ok_or_else(|| {
            "invalid arguments for restore; try restore nightly to 2 s, or restore file notes.txt".to_owned()
        }));
    }
    let (verb, action, name) = VERBS.iter().find_map(|(verb, action)| Some((verb, *action, rest_of(verb)?)))?;
    let command = is_name(name).then(|| Command::Backup { backup: name.to_owned(), action });
    Some(command.ok_or_else(|| format!("invalid arguments for {verb}; try {verb} nightly")))
}

fn restore_file(rest: &str) -> Option<Command> {
    let rest = rest_after(rest, "file")?;
    let (file, rest) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
    restore(Some(file.to_owned()), rest.trim_start())
}

fn restore(file: Option<String>, rest: &str) -> Option<Command> {
    let rest = rest_after(rest, "from").unwrap_or(rest);
    let (name, rest) = if rest_after(rest, "to").is_some() {
        ("", rest)
    } else {
        rest.split_once(char::is_whitespace).unwrap_or((rest, ""))
    };
    // A command has to be written back as a scenario's text.
    let time = |text| span(text).filter(|time| span(&exact(*time)) == Some(*time));
    let to = if rest.is_empty() { None } else { Some(time(rest_after(rest, "to")?)?) };
    (name.is_empty() || is_name(name)).then(|| restore_command(file, is_name(name).then(|| name.to_owned()), to))
}
