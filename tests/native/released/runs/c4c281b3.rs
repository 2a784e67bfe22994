//! The command that release c4c281b3 added: the takeover of one file.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    let commands = vec![
        Command::Crash { server: ServerId(1) },
        Command::TakeOver { file: "notes.txt".to_owned(), server: ServerId(3) },
    ];
    vec![RecordedRun { name: "take-over", scenario: "three-copies", seed: 111, commands }]
}
