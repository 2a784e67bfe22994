//! Short labels for commands, used in branch names and on the undo button.

use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::text::backup_noun;
use replicarium_engine::world::{BackupAction, Command, FileRequest, ReadFrom};

/// A short description of a command, without its time.
#[must_use]
pub fn label(command: &Command) -> String {
    match command {
        Command::AddServer { zone: None } => "add a server".to_owned(),
        Command::AddServer { zone: Some(zone) } => format!("add a server in {zone}"),
        Command::AddServerToTier { tier, .. } => format!("add a server to the tier {tier}"),
        Command::RemoveServer { server } => format!("remove {server}"),
        Command::Write { file, .. } => format!("write {file}"),
        Command::Read { file, from } => format!("read {file}{}", source(*from)),
        Command::Delete { file } => format!("delete {file}"),
        Command::ByClient { client, via, request } => {
            let what = match request {
                FileRequest::Merge { file, .. } => format!("merge {file}"),
                FileRequest::Edit { file, .. } => format!("edit {file}"),
                _ => label(&command.plain()),
            };
            format!("{what}{} as {client}", via.map_or_default(|server| format!(" via {server}")))
        }
        Command::WithOptions { client, via, request, options } => {
            let plain = label(&Command::ByClient { client: *client, via: *via, request: request.clone() });
            format!("{plain} with {options}")
        }
        Command::Crash { server } => format!("crash {server}"),
        Command::CrashProcess { server } => format!("crash the process on {server}"),
        Command::Kill { server } => format!("kill {server}"),
        Command::Restart { server } => format!("restart {server}"),
        Command::CutLink { first, second } => format!("cut the link between {first} and {second}"),
        Command::HealLink { first, second } => format!("restore the link between {first} and {second}"),
        Command::Pause { server } => format!("pause {server}"),
        Command::Resume { server } => format!("resume {server}"),
        Command::Wipe { server } => format!("wipe {server}"),
        Command::SetCopies { file, copies, .. } => format!("give {file} {copies}"),
        Command::Rot { server, file, .. } => format!("corrupt {file} on {server}"),
        Command::SetDisk { server, condition } if condition.is_stalled() => format!("stall the disk of {server}"),
        Command::SetDisk { server, condition } => match (condition.full, condition.slow_factor) {
            (true, _) => format!("fill the disk of {server}"),
            (false, 1) => format!("repair the disk of {server}"),
            (false, _) => format!("slow down the disk of {server}"),
        },
        Command::SetLink { from, to, .. } => format!("change the link from {from} to {to}"),
        Command::CutOneWay { from, to } => format!("cut the link from {from} to {to}"),
        Command::Partition { side, .. } => format!("partition {}", names(side)),
        Command::HealAll => "restore all links".to_owned(),
        Command::ZoneOutage { zone } => format!("cut the power in {zone}"),
        Command::ZoneReturn { zone } => format!("restore the power in {zone}"),
        Command::SkewClock { server, offset_us: 0, drift_ppm: 0 } => format!("correct the clock of {server}"),
        Command::SkewClock { server, .. } => format!("skew the clock of {server}"),
        Command::CrashCoordinator { node } => format!("crash {node}"),
        Command::RestartCoordinator { node } => format!("restart {node}"),
        Command::PlaceCoordinator { .. } => "move the coordinator".to_owned(),
        Command::Call { service } => format!("call {service}"),
        Command::CallByClient { client, service } => format!("call {service} as {client}"),
        Command::AddService { service, .. } => format!("add the service {service}"),
        Command::RemoveService { service } => format!("remove the service {service}"),
        Command::SetInstances { service, instances, .. } => {
            format!("give {service} {}", replicarium_engine::text::counted((*instances).into(), "instance"))
        }
        Command::SetService { service, .. } => format!("change the service {service}"),
        Command::SetTraffic { service, calls_per_second: 0 } => format!("stop the traffic to {service}"),
        Command::SetTraffic { service, .. } => format!("change the traffic to {service}"),
        Command::ForceTimeout { server } => format!("force a timeout on {server}"),
        Command::ForceConfiguration { server } => format!("force a new configuration on {server}"),
        Command::DropMessage { from, to, .. } => format!("drop a message from {from} to {to}"),
        Command::TakeOver { file, server } => format!("let {server} take over {file}"),
        Command::Promote { server } => format!("promote {server}"),
        Command::SetPolicy { changes } => {
            let changes: Vec<String> = changes.iter().map(|change| change.describe()).collect();
            format!("set {}", changes.join(" and "))
        }
        Command::SetWorkload { client, .. } => format!("change the workload of {client}"),
        Command::Restore { backup, to } => {
            let to = to.map_or_default(|to| format!(" to {}", Time::ZERO + to));
            format!("restore from {}{to}", backup.as_deref().unwrap_or("a backup"))
        }
        Command::RestoreFile { file, .. } => format!("restore {file}"),
        Command::Backup { backup, action } => match action {
            BackupAction::Snapshot => format!("take a snapshot for {backup}"),
            BackupAction::Break => format!("break the {}", backup_noun(backup)),
            BackupAction::Repair => format!("repair the {}", backup_noun(backup)),
            BackupAction::Destroy => format!("destroy the {}", backup_noun(backup)),
        },
        Command::BeginChaos { .. } => "start chaos".to_owned(),
        Command::EndChaos => "stop chaos".to_owned(),
        Command::EndPlan => "stop the script".to_owned(),
    }
}

fn source(from: ReadFrom) -> String {
    match from {
        ReadFrom::Primary => String::new(),
        ReadFrom::Server(server) => format!(" from {server}"),
        ReadFrom::Nearest => " from the nearest copy".to_owned(),
        ReadFrom::Any => " from any server".to_owned(),
    }
}

fn names(side: &[NodeId]) -> String {
    let names: Vec<String> = side.iter().map(ToString::to_string).collect();
    names.join(", ")
}
