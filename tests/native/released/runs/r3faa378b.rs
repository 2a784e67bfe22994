//! The commands that release 3faa378b added: those for services, with every option.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, ServiceOption};

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    vec![
        RecordedRun { name: "services", scenario: "three-copies", seed: 121, commands: services() },
        RecordedRun { name: "backup-and-restore", scenario: "backup-and-restore", seed: 122, commands: Vec::new() },
    ]
}

fn services() -> Vec<Command> {
    let web = || "web".to_owned();
    let first_options = vec![
        ServiceOption::active_active(),
        ServiceOption::Reads(Some("notes.txt".to_owned())),
        ServiceOption::ReadFrom(ReadTarget::Nearest),
        ServiceOption::Capacity(Some(300)),
        ServiceOption::Queue(7),
    ];
    let default_options = vec![
        ServiceOption::active_standby(),
        ServiceOption::Reads(None),
        ServiceOption::ReadFrom(ReadTarget::Primary),
        ServiceOption::Capacity(None),
    ];
    vec![
        Command::AddService { service: web(), instances: 2, servers: vec![ServerId(2)], options: first_options },
        Command::AddService { service: "mail".to_owned(), instances: 1, servers: Vec::new(), options: Vec::new() },
        Command::SetTraffic { service: web(), calls_per_second: 40 },
        Command::SetInstances { service: web(), instances: 3, server: None },
        Command::SetInstances { service: web(), instances: 2, server: Some(ServerId(2)) },
        Command::SetService { service: web(), options: vec![ServiceOption::ReadFrom(ReadTarget::Any)] },
        Command::SetService { service: web(), options: default_options },
        Command::Call { service: web() },
        Command::RemoveService { service: "mail".to_owned() },
    ]
}
