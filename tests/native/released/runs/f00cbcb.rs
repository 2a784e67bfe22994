//! Every command of release f00cbcb, with every variant of what a command contains.

use replicarium_engine::sim::{ClientId, Content, CoordinatorId, DiskCondition, LinkQuality, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{Command, Direction, Placement, ReadFrom};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "files", scenario: "three-copies", seed: 11, commands: files() },
        RecordedRun { name: "servers", scenario: "three-copies", seed: 12, commands: servers() },
        RecordedRun { name: "network", scenario: "three-coordinators", seed: 13, commands: network() },
        RecordedRun {
            name: "service",
            scenario: "active-standby",
            seed: u64::MAX,
            commands: vec![Command::Call { service: "clock".to_owned() }],
        },
    ]
}

fn files() -> Vec<Command> {
    let write = |file: &str, placement| Command::Write {
        file: file.to_owned(),
        content: Content::new(format!("The text of {file}.").as_bytes()),
        placement,
    };
    let read = |from| Command::Read { file: "all.txt".to_owned(), from };
    vec![
        write("all.txt", Placement::EveryServer),
        write("one.txt", Placement::OneServer(ServerId(2))),
        write("ring.txt", Placement::Ring { factor: 3 }),
        read(ReadFrom::Primary),
        read(ReadFrom::Server(ServerId(3))),
        read(ReadFrom::Nearest),
        read(ReadFrom::Any),
        Command::Rot { server: ServerId(2), file: "all.txt".to_owned(), bit: 9 },
        Command::Delete { file: "one.txt".to_owned() },
    ]
}

fn servers() -> Vec<Command> {
    vec![
        Command::AddServer { zone: None },
        Command::AddServer { zone: Some(ZoneId(1)) },
        Command::RemoveServer { server: ServerId(4) },
        Command::SetDisk { server: ServerId(2), condition: DiskCondition { full: true, slow_factor: 7 } },
        Command::SkewClock { server: ServerId(3), offset_us: -20_000, drift_ppm: 150 },
        Command::Pause { server: ServerId(2) },
        Command::Resume { server: ServerId(2) },
        Command::Crash { server: ServerId(3) },
        Command::Restart { server: ServerId(3) },
        Command::Wipe { server: ServerId(5) },
        Command::ZoneOutage { zone: ZoneId(1) },
        Command::ZoneReturn { zone: ZoneId(1) },
        Command::Kill { server: ServerId(1) },
        Command::Promote { server: ServerId(3) },
    ]
}

fn network() -> Vec<Command> {
    let server = |number| NodeId::Server(ServerId(number));
    let client = NodeId::Client(ClientId(1));
    let coordinator = NodeId::Coordinator(CoordinatorId(2));
    let quality = LinkQuality { loss_per_mille: 10, duplicate_per_mille: 20, reorder_per_mille: 30, slow_factor: 4 };
    vec![
        Command::CutLink { first: server(2), second: coordinator },
        Command::HealLink { first: server(2), second: coordinator },
        Command::SetLink { from: client, to: server(2), both_ways: true, quality },
        Command::CutOneWay { from: server(3), to: server(2) },
        Command::Partition { side: vec![server(3), client], direction: Direction::Into },
        Command::Partition { side: vec![server(2)], direction: Direction::OutOf },
        Command::Partition { side: vec![coordinator], direction: Direction::Both },
        Command::HealAll,
        Command::CrashCoordinator { node: CoordinatorId(3) },
        Command::RestartCoordinator { node: CoordinatorId(3) },
    ]
}
