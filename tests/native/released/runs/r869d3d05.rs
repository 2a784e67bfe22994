//! The command that release 869d3d05 added: the restore of one file.

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "restore-file", scenario: "gitlab-2017", seed: 101, commands: restores() },
        RecordedRun { name: "at-work", scenario: "at-work", seed: 102, commands: Vec::new() },
        RecordedRun { name: "one-copy", scenario: "one-copy", seed: 103, commands: Vec::new() },
    ]
}

fn restores() -> Vec<Command> {
    vec![
        Command::RestoreFile { file: "projects.db".to_owned(), backup: None, to: None },
        Command::RestoreFile {
            file: "projects.db".to_owned(),
            backup: Some("staging".to_owned()),
            to: Some(Span::from_millis(150)),
        },
    ]
}
