//! The commands that release eab82651 added: edits, and the topology of sites.

use replicarium_engine::replication::{Edit, PolicyChange, SiteTopology, multi_primary};
use replicarium_engine::sim::{ClientId, ServerId};
use replicarium_engine::world::{Command, FileRequest};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "edits", scenario: "sites-lost-update", seed: 51, commands: edits() },
        RecordedRun { name: "topologies", scenario: "sites-broken-ring", seed: 52, commands: topologies() },
    ]
}

fn edits() -> Vec<Command> {
    let edits = [
        Edit::Increment(-3),
        Edit::Add("eggs".to_owned()),
        Edit::Remove("eggs".to_owned()),
        Edit::Insert { at: 1, text: "é".to_owned() },
        Edit::Erase { at: 1, count: 2 },
    ];
    let command = |edit| Command::ByClient {
        client: ClientId(1),
        via: Some(ServerId(1)),
        request: FileRequest::Edit { file: "meeting.txt".to_owned(), edit },
    };
    edits.map(command).to_vec()
}

fn topologies() -> Vec<Command> {
    let command = |topology| Command::SetPolicy {
        changes: vec![PolicyChange::MultiPrimary(multi_primary::SettingChange::Topology(topology))],
    };
    [SiteTopology::Star, SiteTopology::AllToAll, SiteTopology::Ring].map(command).to_vec()
}
