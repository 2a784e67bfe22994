//! The commands that release 44d605f6 added: those for Raft and the leaderless protocols, and their changes of policy.

use replicarium_engine::replication::{ControlChange, PolicyChange, erasure, quorum, raft};
use replicarium_engine::sim::{ClientId, Content, ServerId};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    let unclean = vec![set(PolicyChange::Control(ControlChange::UncleanElection(true)))];
    let erasure = vec![set(PolicyChange::Erasure(erasure::SettingChange::ExtraShards(2)))];
    let mut runs = super::fa610d4f::runs();
    runs.extend([
        RecordedRun { name: "unclean", scenario: "three-copies", seed: 31, commands: unclean },
        RecordedRun { name: "raft", scenario: "raft-election", seed: 32, commands: raft() },
        RecordedRun { name: "quorum", scenario: "quorum-overlap", seed: 33, commands: quorum() },
        RecordedRun { name: "erasure", scenario: "erasure-any-two", seed: 34, commands: erasure },
    ]);
    runs
}

fn set(change: PolicyChange) -> Command {
    Command::SetPolicy { changes: vec![change] }
}

fn raft() -> Vec<Command> {
    vec![
        Command::ForceTimeout { server: ServerId(2) },
        Command::DropMessage { from: ServerId(2).into(), to: ServerId(3).into(), message: None },
        set(PolicyChange::Raft(raft::SettingChange::PreVote(true))),
        set(PolicyChange::Raft(raft::SettingChange::CheckQuorum(false))),
    ]
}

fn quorum() -> Vec<Command> {
    let file = || "list.txt".to_owned();
    let by = |via, request| Command::ByClient { client: ClientId(1), via, request };
    let write = FileRequest::Write { file: file(), content: Content::new(b"milk"), placement: Placement::EveryServer };
    vec![
        by(Some(ServerId(2)), write),
        by(None, FileRequest::Read { file: file(), from: ReadFrom::Primary }),
        by(None, FileRequest::Merge { file: file(), add: "eggs".to_owned() }),
        by(Some(ServerId(3)), FileRequest::Delete { file: file() }),
        set(PolicyChange::Quorum(quorum::SettingChange::WriteQuorum(1))),
        set(PolicyChange::Quorum(quorum::SettingChange::ReadQuorum(3))),
        set(PolicyChange::Quorum(quorum::SettingChange::ReadRepair(false))),
    ]
}
