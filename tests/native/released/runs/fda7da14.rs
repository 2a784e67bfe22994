//! The commands that release fda7da14 added: those for backups, crashes of a process, forced configurations and the
//! options of one operation.

use replicarium_engine::replication::{AckWhen, Acks, OperationOptions, QuorumSize};
use replicarium_engine::sim::{ClientId, Content, DiskCondition, ServerId, Span};
use replicarium_engine::world::{BackupAction, Command, FileRequest, Placement, ReadFrom};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "backups", scenario: "gitlab-2017", seed: 41, commands: backups() },
        RecordedRun { name: "recovery", scenario: "raft-election", seed: 42, commands: recovery() },
        RecordedRun { name: "ack-levels", scenario: "three-copies", seed: 43, commands: ack_levels() },
        RecordedRun { name: "quorum-sizes", scenario: "quorum-overlap", seed: 44, commands: quorum_sizes() },
    ]
}

fn backups() -> Vec<Command> {
    let backup = |action| Command::Backup { backup: "pg_dump".to_owned(), action };
    vec![
        Command::Restore { backup: None, to: None },
        backup(BackupAction::Repair),
        backup(BackupAction::Snapshot),
        backup(BackupAction::Break),
        backup(BackupAction::Destroy),
        Command::Restore { backup: Some("staging".to_owned()), to: Some(Span::from_millis(50)) },
    ]
}

fn recovery() -> Vec<Command> {
    vec![
        Command::SetDisk { server: ServerId(2), condition: DiskCondition::STALLED },
        Command::CrashProcess { server: ServerId(2) },
        Command::Kill { server: ServerId(4) },
        Command::Kill { server: ServerId(5) },
        Command::ForceConfiguration { server: ServerId(3) },
    ]
}

fn write() -> FileRequest {
    FileRequest::Write {
        file: "list.txt".to_owned(),
        content: Content::new(b"milk"),
        placement: Placement::EveryServer,
    }
}

fn with_options(via: Option<ServerId>, request: FileRequest, set: fn(&mut OperationOptions)) -> Command {
    let mut options = OperationOptions::default();
    set(&mut options);
    Command::WithOptions { client: ClientId(1), via, request, options }
}

fn ack_levels() -> Vec<Command> {
    vec![
        with_options(None, write(), |options| options.acks = Some(Acks::Count(1))),
        with_options(None, write(), |options| options.ack_when = Some(AckWhen::Applied)),
    ]
}

fn quorum_sizes() -> Vec<Command> {
    let read = FileRequest::Read { file: "list.txt".to_owned(), from: ReadFrom::Primary };
    vec![
        with_options(Some(ServerId(2)), write(), |options| options.write_quorum = Some(QuorumSize::Count(1))),
        with_options(None, write(), |options| options.write_quorum = Some(QuorumSize::Majority)),
        with_options(None, read, |options| options.read_quorum = Some(QuorumSize::All)),
    ]
}
