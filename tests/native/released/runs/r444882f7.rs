//! The commands that release 444882f7 added: adjustable files, and changes to their copies.

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::{Command, CopyCount, FirstCopies, Placement};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "copies", scenario: "free-play", seed: 81, commands: copies() },
        RecordedRun { name: "adjustable", scenario: "at-work", seed: 82, commands: adjustable() },
    ]
}

fn copies() -> Vec<Command> {
    let set = |file: &str, copies, server| Command::SetCopies { file: file.to_owned(), copies, server };
    vec![
        set("draft.txt", CopyCount::Exactly(2), Some(ServerId(3))),
        set("notes.txt", CopyCount::Exactly(2), None),
        set("draft.txt", CopyCount::EveryServer, None),
    ]
}

fn adjustable() -> Vec<Command> {
    let write = |file: &str, first| Command::Write {
        file: file.to_owned(),
        content: Content::new(b"One."),
        placement: Placement::Adjustable(first),
    };
    vec![
        write("a.txt", FirstCopies::EveryServer),
        write("b.txt", FirstCopies::OneServer(ServerId(3))),
        write("c.txt", FirstCopies::Count(2)),
    ]
}
