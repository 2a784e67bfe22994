//! The text for each event: a sentence in plain English, and a short label for tight spaces.

use super::phrase::{capital, cargo, cargo_label, link_problems, list, partition, reason, refusal, skew, whose_log};
use super::{EventKind, LossReason, OperationKind};
use crate::replication::{Describe as _, Epoch, FileNames, counted, group_suffix, in_group};
use crate::sim::{DiskCondition, FileId, LinkQuality, NodeId, Time};
use crate::text::{backup_noun, listed};

/// Generates `label` and `sentence` from one table, which has both texts for each kind of event.
macro_rules! texts {
    ($names:ident: $($event:pat $(if $condition:expr)? => $label:expr, $sentence:expr;)+) => {
        /// An event's short label, as shown in a diagram. `names` looks up file names.
        #[must_use]
        #[allow(unused_variables, clippy::match_same_arms, clippy::too_many_lines, reason = "a table for two functions")]
        pub fn label(kind: &EventKind, $names: FileNames<'_, '_>) -> String {
            match kind {
                $($event $(if $condition)? => $label,)+
            }
        }

        /// An event's sentence. `names` looks up file names.
        #[must_use]
        #[allow(unused_variables, clippy::too_many_lines, reason = "a table for two functions")]
        pub fn sentence(kind: &EventKind, $names: FileNames<'_, '_>) -> String {
            match kind {
                $($event $(if $condition)? => $sentence,)+
            }
        }
    };
}

texts! { names:
    EventKind::ServerAdded { server, zone } =>
        format!("{server} added"),
        format!("{server} was added in {zone} with an empty disk.");
    EventKind::TierJoined { server, tier } =>
        format!("{server} joins {tier}"),
        format!("{server} joined the tier {tier}.");
    EventKind::ServerLeaves { server } =>
        format!("{server} is leaving"),
        format!("{server} will leave the cluster as soon as no group needs it.");
    EventKind::ServerRemoved { server } =>
        format!("{server} removed"),
        format!("{server} was removed from the cluster.");
    EventKind::ServerCrashed { server, unsynced } =>
        format!("{server} crashed"),
        {
            let lost = if *unsynced { ", but its unsynced writes are lost" } else { "" };
            format!("{server} crashed. Its disk is intact{lost}.")
        };
    EventKind::ProcessCrashed { server } =>
        "process dies".to_owned(),
        format!("The process on {server} died, but its machine keeps running.");
    EventKind::DiskSynced { server } =>
        "disk synced".to_owned(),
        format!("{server} has synced its disk.");
    EventKind::UnsyncedLost { server } =>
        "unsynced writes lost".to_owned(),
        format!("{server} lost everything that it had written since its last sync.");
    EventKind::ServerKilled { server } =>
        format!("{server} killed"),
        format!("{server} was killed. Its disk is lost, with everything on it.");
    EventKind::ServerRestarted { server, with_empty_disk: true } =>
        format!("{server} restarts, empty"),
        format!("{server} restarted with an empty disk.");
    EventKind::ServerRestarted { server, with_empty_disk: false } =>
        format!("{server} restarts"),
        format!("{server} restarted with what was on its disk.");
    EventKind::ServerPaused { server } =>
        format!("{server} paused"),
        format!("{server} is paused. It handles no messages or timers until it resumes.");
    EventKind::ServerResumed { server } =>
        format!("{server} resumes"),
        format!("{server} resumes and handles everything that arrived in the meantime.");
    EventKind::DiskWiped { server } =>
        format!("{server} disk wiped"),
        format!("The disk on {server} was wiped.");
    EventKind::CopyRotted { server, file, version } =>
        "a bit flips".to_owned(),
        format!("A bit flipped in {} {version} on {server}, silently corrupting that copy.", names(*file));
    EventKind::DiskChanged { server, condition } if condition.is_stalled() && condition.full =>
        "disk full and stalled".to_owned(),
        format!("The disk on {server} is full and has stalled.");
    EventKind::DiskChanged { server, condition } if condition.is_stalled() =>
        "disk stalls".to_owned(),
        format!("The disk on {server} has stalled and syncs nothing until it is repaired.");
    EventKind::DiskChanged { server, condition } if condition.full && condition.slow_factor > 1 =>
        "disk full and slow".to_owned(),
        format!("The disk on {server} is full and {} times slower than normal.", condition.slow_factor);
    EventKind::DiskChanged { server, condition: DiskCondition { full: true, .. } } =>
        "disk full".to_owned(),
        format!("The disk on {server} is full and accepts no more updates.");
    EventKind::DiskChanged { server, condition: DiskCondition { slow_factor: 1, .. } } =>
        "disk normal".to_owned(),
        format!("The disk on {server} is back to normal.");
    EventKind::DiskChanged { server, condition } =>
        "disk slow".to_owned(),
        format!("The disk on {server} is {} times slower than normal.", condition.slow_factor);
    EventKind::ClockSkewed { server, offset_us: 0, drift_ppm: 0 } =>
        "clock correct".to_owned(),
        format!("The clock on {server} is correct.");
    EventKind::ClockSkewed { server, offset_us, drift_ppm } =>
        "clock skewed".to_owned(),
        format!("The clock on {server} {}.", skew(*offset_us, *drift_ppm));
    EventKind::ZoneFailed { zone } =>
        format!("{zone} loses power"),
        format!("{zone} lost power.");
    EventKind::ZoneReturned { zone } =>
        format!("{zone} has power"),
        format!("{zone} has power again.");
    EventKind::LinkCut { first, second } =>
        format!("{first}–{second} cut"),
        format!("The link between {first} and {second} was cut.");
    EventKind::LinkCutOneWay { from, to } =>
        format!("{from}→{to} cut"),
        format!("{} no longer receives messages from {from}.", capital(&to.to_string()));
    EventKind::LinkHealed { first, second } =>
        format!("{first}–{second} restored"),
        format!("The link between {first} and {second} was restored.");
    EventKind::LinkChanged { from, to, quality, .. } if *quality == LinkQuality::default() =>
        format!("{from}–{to} normal"),
        format!("The link from {from} to {to} is back to normal.");
    EventKind::LinkChanged { from, to, both_ways, quality } =>
        format!("{from}–{to} degraded"),
        {
            let between = if *both_ways { format!("between {from} and {to}") } else { format!("from {from} to {to}") };
            format!("The link {between} is degraded. It {}.", link_problems(*quality))
        };
    EventKind::Partitioned { side, direction } =>
        "partition".to_owned(),
        partition(side, *direction);
    EventKind::AllHealed =>
        "all links restored".to_owned(),
        "All links were restored.".to_owned();
    EventKind::CoordinatorCrashed { node } =>
        "crashes".to_owned(),
        format!("{} crashed. Its decisions are safe on disk.", capital(&node.to_string()));
    EventKind::CoordinatorMoved { node, server: Some(server) } =>
        format!("{node} moves to {server}"),
        format!("Node {} of the coordinator moved to {server}.", node.0);
    EventKind::CoordinatorMoved { node, server: None } =>
        format!("{node} leaves its server"),
        format!("Node {} of the coordinator moved outside all zones.", node.0);
    EventKind::CoordinatorRestarted { node } =>
        "restarts".to_owned(),
        format!("{} restarted.", capital(&node.to_string()));
    EventKind::CoordinatorElected { node, term } =>
        "becomes leader".to_owned(),
        format!("{} was elected leader of the coordinator nodes for term {term}.", capital(&node.to_string()));
    EventKind::PromotionAsked { server } =>
        format!("is asked to promote {server}"),
        format!("An operator asked to promote {server}, even if it is missing updates.");
    EventKind::PolicyChanged { changes } =>
        "policy changes".to_owned(),
        {
            let changes: Vec<String> = changes.iter().map(|change| change.describe()).collect();
            format!("An operator set {}.", changes.join(" and "))
        };
    EventKind::WorkloadChanged { client, rate_per_second_hundredths: 0, .. } =>
        "workload ends".to_owned(),
        format!("{} stops its background workload.", capital(&client.to_string()));
    EventKind::WorkloadChanged { client, rate_per_second_hundredths, read_percent } =>
        "workload changes".to_owned(),
        {
            let rate = f64::from(*rate_per_second_hundredths) / 100.0;
            let client = capital(&client.to_string());
            format!("{client} now sends {rate} operations per second, of which {read_percent} % are reads.")
        };
    EventKind::ChaosBegan { kinds, span } =>
        "chaos begins".to_owned(),
        {
            let kinds: Vec<&str> = kinds.iter().map(|kind| kind.names().1).collect();
            let seconds = span.as_micros() / 1_000_000;
            format!("Chaos begins, injecting random faults for {seconds} s: {}.", kinds.join(", "))
        };
    EventKind::CommandRefused { command, reason } =>
        "command refused".to_owned(),
        format!("The scheduled command {command} was refused: {reason}.");
    EventKind::ChaosEnded =>
        "chaos ends".to_owned(),
        "Chaos ends. No new random faults will be injected.".to_owned();
    EventKind::OperationStarted { client, kind, file, .. } =>
        asks(*kind).to_owned(),
        format!("{client} {} {}.", asks(*kind), names(*file));
    EventKind::OperationDone { client, kind: OperationKind::Delete, file, .. } =>
        "delete acknowledged".to_owned(),
        format!("The deletion of {} was acknowledged to {client}.", names(*file));
    EventKind::OperationDone { client, file, version, .. } =>
        format!("{version} acknowledged"),
        format!("The write of {} {version} was acknowledged to {client}.", names(*file));
    EventKind::OperationFound { client, file, version: Some(version), corrupt: true, .. } =>
        "reads corrupt data".to_owned(),
        format!("{client} read {} and got a corrupt copy of {version}.", names(*file));
    EventKind::OperationFound { client, file, version: Some(version), corrupt: false, .. } =>
        format!("reads {version}"),
        format!("{client} read {} and got {version}.", names(*file));
    EventKind::OperationFound { client, file, version: None, .. } =>
        "file not found".to_owned(),
        format!("{client} tried to read {}, but the file was not found.", names(*file));
    EventKind::OperationServed { client, file, .. } =>
        "is served".to_owned(),
        format!("{client} got a reply from the service {}.", names(*file));
    EventKind::OperationRetried { client, file, with_key, .. } =>
        "retries".to_owned(),
        {
            let how = if *with_key { "with the same" } else { "as a new request, without an" };
            format!("{client} got no ack for {} and retries {how} idempotency key.", names(*file))
        };
    EventKind::OperationRefused { client, file, refusal: why, .. } =>
        "is refused".to_owned(),
        format!("The request from {client} for {} failed: {}.", names(*file), refusal(*why));
    EventKind::OperationUnknown { client, file, .. } =>
        "outcome unknown".to_owned(),
        format!("{client} got no ack for {}. The change may or may not have been applied.", names(*file));
    EventKind::MessageSent { from, to, cargo: carried, .. } =>
        cargo_label(carried, names),
        format!("{} sent {} to {to}.", capital(&from.to_string()), cargo(carried, *to, names));
    EventKind::MessageReceived { from, to, cargo: carried, .. } =>
        cargo_label(carried, names),
        format!("{} received {} from {from}.", capital(&to.to_string()), cargo(carried, *to, names));
    EventKind::MessageLost { from, to, cargo: carried, reason, .. } =>
        "lost".to_owned(),
        {
            let why = lost_because(*reason, *to);
            format!("{} from {from} to {to} was lost because {why}.", capital(&cargo(carried, *to, names)))
        };
    EventKind::MessageDuplicated { from, to, cargo: carried, .. } =>
        "duplicated".to_owned(),
        format!("{} from {from} to {to} was duplicated and will arrive twice.", capital(&cargo(carried, *to, names)));
    EventKind::UpdateLogged { server, file, version, epoch: Epoch(0), index: 0, .. } =>
        format!("writes {version}"),
        format!("{server} writes {} {version} to its disk without replicating it.", names(*file));
    EventKind::UpdateLogged { server, file, version, index: 0, .. } =>
        format!("coordinates {version}"),
        format!("{server} coordinates the write of {} {version}.", names(*file));
    EventKind::QuorumReached { server, file, is_write, version, servers, .. } =>
        format!("{} quorum", if *is_write { "write" } else { "read" }),
        {
            let servers = listed(servers);
            let name = names(*file);
            match (is_write, version) {
                (true, Some(version)) => format!("{server} has enough acks for {name} {version}, from {servers}."),
                (false, Some(version)) => format!("{server} read {name} from {servers}. The newest is {version}."),
                (_, None) => format!("{server} asked {servers} for {name} and found no such file."),
            }
        };
    EventKind::SiblingsFound { client, file, versions, .. } =>
        format!("{} siblings", versions.len()),
        {
            let client = capital(&client.to_string());
            let file = names(*file);
            match versions[..] {
                [one, other] if one == other => format!("{client} got siblings of {file}: two different values of {one}."),
                _ => format!("{client} got siblings of {file}: {} are concurrent.", listed(versions)),
            }
        };
    EventKind::RepairFinished { server, .. } =>
        "is repaired".to_owned(),
        format!("{server} has restored everything that it lacked.");
    EventKind::UpdateLogged { server, file, version, index, .. } =>
        format!("logs {version}"),
        format!("{server} logged {} {version} as update {index}.", names(*file));
    EventKind::UpdateOnDisk { server, file, version, .. } =>
        format!("{version} on disk"),
        format!("{server} has {} {version} on disk.", names(*file));
    EventKind::UpdateApplied { server, file, version, .. } =>
        format!("{version} applied"),
        format!("{server} applied {} {version}, so reads from {server} now return it.", names(*file));
    EventKind::AckCounted { server, by, index, acks, acks_needed, .. } =>
        format!("ack from {by}"),
        {
            let now = match (acks, acks_needed) {
                (acks, needed) if acks > needed => "already has enough acks".to_owned(),
                (_, 1) => "now has the one ack it needs".to_owned(),
                (acks, needed) => format!("now has {acks} of the {needed} acks it needs"),
            };
            format!("{by} acknowledged update {index} to the primary {server}, which {now}.")
        };
    EventKind::UpdateAnswered { server, file, version, acks, .. } =>
        format!("acknowledges {version}"),
        {
            let acknowledged = match acks {
                0 => "with no acks from replicas".to_owned(),
                1 => "after an ack from 1 replica".to_owned(),
                acks => format!("after acks from {acks} replicas"),
            };
            format!("{server} acknowledges {} {version} to the client {acknowledged}.", names(*file))
        };
    EventKind::UpdateNotConfirmed { server, file, version, .. } =>
        "times out".to_owned(),
        format!(
            "{server} timed out waiting for acks of {} {version} and reports that the outcome is unknown.",
            names(*file)
        );
    EventKind::RequestRepeated { server, file, .. } =>
        "duplicate request".to_owned(),
        format!("{server} received a duplicate request for {} and did not apply it again.", names(*file));
    EventKind::WentAsync { server, .. } =>
        "goes asynchronous".to_owned(),
        format!("{server} timed out waiting for acks and falls back to asynchronous replication.");
    EventKind::BackInSync { server, .. } =>
        "synchronous again".to_owned(),
        format!("{server} returns to synchronous replication because enough replicas have caught up.");
    EventKind::RotFound { server, file } =>
        "finds corruption".to_owned(),
        format!("{server} found that its copy of {} is corrupt because the checksum does not match.", names(*file));
    EventKind::RotRepaired { server, file, from } =>
        "repairs its data".to_owned(),
        {
            let by = if server == from { "one in its log".to_owned() } else { format!("good one from {from}") };
            format!("{server} replaced its corrupt copy of {} with the {by}.", names(*file))
        };
    EventKind::BecamePrimary { server, group, epoch } =>
        format!("{server} is primary, epoch {epoch}"),
        format!("{server} is now the primary{} in epoch {epoch}.", group_suffix(*group));
    EventKind::BecameCandidate { server, group, epoch } =>
        format!("candidate, term {epoch}"),
        format!("{server} starts an election for term {epoch}{} and votes for itself.", group_suffix(*group));
    EventKind::EntryOnDisk { server, group, epoch, index } =>
        format!("entry {index} on disk"),
        format!("{server} has entry {index}{} from term {epoch} on disk. It changes no file.", group_suffix(*group));
    EventKind::Committed { server, group, index, .. } =>
        format!("commits {index}"),
        format!("{server} marks the log{} as committed up to entry {index}.", group_suffix(*group));
    EventKind::TimeoutForced { server } =>
        format!("{server} times out"),
        format!("The election timer of {server} was forced to expire.");
    EventKind::ConfigurationForced { server, group } =>
        "forced configuration".to_owned(),
        format!(
            "An operator forced a new configuration{} with {server} as its only voter, and so gave up any write that {server} lacks.",
            group_suffix(*group)
        );
    EventKind::BackupTaken { backup, files } =>
        "snapshot".to_owned(),
        format!("The {} took a snapshot of {}.", backup_noun(backup), counted(*files as u64, "file"));
    EventKind::LogArchived { backup, changes } =>
        "log shipped".to_owned(),
        format!("The {} received {} from the log.", backup_noun(backup), counted(*changes as u64, "change"));
    EventKind::BackupFailed { backup, reason } =>
        "backup fails".to_owned(),
        format!("The {} stored nothing new, because {reason}.", backup_noun(backup));
    EventKind::BackupBroken { backup } =>
        "backup breaks".to_owned(),
        format!("The jobs of the {} fail silently from now on.", backup_noun(backup));
    EventKind::BackupRepaired { backup } =>
        "backup repaired".to_owned(),
        format!("The jobs of the {} were repaired.", backup_noun(backup));
    EventKind::BackupDestroyed { backup } =>
        "backup destroyed".to_owned(),
        format!("The {} was destroyed.", backup_noun(backup));
    EventKind::RestoreStarted { backup, point } =>
        "restore starts".to_owned(),
        format!("An operator started to restore every file from {backup}, using its data from {}.", Time::ZERO + *point);
    EventKind::FileRestoreStarted { file, backup, point } =>
        "restore starts".to_owned(),
        format!("An operator started to restore {} from {backup}, using its data from {}.", names(*file), Time::ZERO + *point);
    EventKind::RestoreFinished { backup, lost_writes: 0 } =>
        "restored".to_owned(),
        format!("The restore from {backup} has finished.");
    EventKind::RestoreFinished { backup, lost_writes } =>
        "restored".to_owned(),
        format!("The restore from {backup} has finished, with {} lost.", counted(*lost_writes, "acknowledged write"));
    EventKind::RestoreFailed { backup, reason } =>
        "restore fails".to_owned(),
        format!("The restore from {backup} failed because {reason}.");
    EventKind::TransferAsked { server } =>
        format!("transfer to {server}"),
        format!("An operator asked the leader to transfer its leadership to {server}.");
    EventKind::DropAsked { from, to } =>
        "drops a message".to_owned(),
        format!("The network drops one message from {from} to {to}.");
    EventKind::SteppedDown { server, group, epoch, newer } if epoch == newer =>
        format!("{server} steps down"),
        format!("{server} stepped down as primary{} in epoch {epoch}.", group_suffix(*group));
    EventKind::SteppedDown { server, group, epoch, newer } =>
        format!("{server} steps down"),
        {
            let of = group_suffix(*group);
            format!("{server} stepped down as primary{of} in epoch {epoch} because epoch {newer} has begun.")
        };
    EventKind::Fenced { server, from, stale, current, .. } =>
        format!("rejects epoch {stale}"),
        format!("{server} is already in epoch {current}, so it rejected a message that {from} sent in epoch {stale}.");
    EventKind::Truncated { server, from_index, count, .. } =>
        format!("discards {}", counted(*count, "update")),
        {
            if *count > 1 {
                let updates = format!("{count} updates that the primary does not have");
                format!("{server} discarded {updates}, starting at update {from_index}.")
            } else {
                format!("{server} discarded update {from_index}, which the primary does not have.")
            }
        };
    EventKind::FullCopySent { server, replica, .. } =>
        format!("sends {replica} a full copy"),
        format!("{server} sends {replica} a full copy because {replica} can't catch up from the log.");
    EventKind::FullCopyTaken { server, files, .. } =>
        "installs a full copy".to_owned(),
        format!("{server} installed a full copy of {}.", counted(*files as u64, "file"));
    EventKind::Suspected { server } =>
        format!("suspects {server}"),
        format!("The coordinator is missing heartbeats from {server} and suspects that it has failed.");
    EventKind::HeardAgain { server } =>
        format!("{server} is back"),
        format!("The coordinator is receiving heartbeats from {server} again.");
    EventKind::ElectionStarted { group, epoch, only: None } =>
        "starts an election".to_owned(),
        {
            let of = group_suffix(*group);
            format!("The coordinator starts an election for epoch {epoch}{of} and looks for the most up-to-date server.")
        };
    EventKind::ElectionStarted { group, epoch, only: Some(server) } =>
        format!("asks all to follow {server}"),
        format!("The coordinator asks all members{} to follow {server} in epoch {epoch}.", group_suffix(*group));
    EventKind::Promoted { server, group, epoch, index, by_hand: false } =>
        format!("promotes {server}, epoch {epoch}"),
        {
            let log = whose_log(*index);
            let of = group_suffix(*group);
            format!("The coordinator promotes {server}{log} to primary{of} in epoch {epoch}.")
        };
    EventKind::Promoted { server, epoch, index, by_hand: true, .. } =>
        format!("promotes {server}, epoch {epoch}"),
        {
            let log = whose_log(*index);
            format!("{server}{log} is manually promoted to primary in epoch {epoch}.")
        };
    EventKind::NoCandidate { group, epoch } =>
        "finds no candidate".to_owned(),
        format!(
            "Epoch {epoch}{} has no primary yet. Too few of the servers that may hold every acknowledged update \
             have replied.",
            group_suffix(*group)
        );
    EventKind::WaitsForOperator { group, primary, reason: why } =>
        "waits for an operator".to_owned(),
        format!(
            "{primary}, the primary{}, {}. Failover is manual, so an operator has to promote a server.",
            group_suffix(*group),
            reason(*why)
        );
    EventKind::InSyncChanged { group, servers } =>
        format!("in sync: {}", if servers.is_empty() { "none".to_owned() } else { list(servers) }),
        match servers.as_slice() {
            [] => format!("No server{} is in sync.", group_suffix(*group)),
            [one] => format!("Only {one}{} is in sync.", group_suffix(*group)),
            servers => format!("In sync{}: {}.", in_group(*group), list(servers)),
        };
    EventKind::GivenUp { server } =>
        format!("gives up on {server}"),
        format!("{server} has been silent for too long, so the coordinator re-replicates its data to other servers.");
    EventKind::RepairStarted { server, group } =>
        format!("starts a repair on {server}"),
        format!("{server} will get a copy of the files{}.", group_suffix(*group));
    EventKind::CopiesPlaced { file, copies, servers } =>
        format!("wants {copies}"),
        format!("{} should have {copies}, so the cluster reserves a place for it on {}.", names(*file), listed(servers));
    EventKind::FileRecreated { file, server, .. } =>
        format!("starts again on {server}"),
        format!("No disk has anything of {}, so the new request starts it again on {server}.", names(*file));
    EventKind::RemovalWaits { server, needed } =>
        format!("{server} can't leave yet"),
        format!("{server} can't leave until another server joins or returns, because a write needs {needed} servers.");
    EventKind::RemovalWaitsForService { server, service } =>
        format!("{server} can't leave yet"),
        format!("{server} has the last running instance of {service}, so it stays until another one runs.");
    EventKind::InstancesPlaced { file, servers } =>
        format!("wants {}", counted(servers.len() as u64, "instance")),
        format!("The service {} should run on {}.", names(*file), listed(servers));
    EventKind::ServiceChanged { file, options } =>
        "service changes".to_owned(),
        format!("The service {} now {options}.", names(*file));
    EventKind::AddressTaken { file, server } =>
        "takes the address".to_owned(),
        format!("The load balancer on {server} took the address of {}.", names(*file));
    EventKind::AddressYielded { file, server, to } =>
        "yields the address".to_owned(),
        format!("The load balancer on {server} yielded the address of {}, because {to} holds it too.", names(*file));
    EventKind::TargetsChanged { file, server, targets } =>
        format!("balances over {}", list(targets)),
        format!("The load balancer on {server} now has {} in rotation for {}.", listed(targets), names(*file));
    EventKind::ServiceRemoved { file } =>
        "service removed".to_owned(),
        format!("The service {} was removed.", names(*file));
    EventKind::TrafficChanged { file, calls_per_second: 0 } =>
        "traffic ends".to_owned(),
        format!("The traffic to {} stops.", names(*file));
    EventKind::TrafficChanged { file, calls_per_second } =>
        "traffic changes".to_owned(),
        format!("{} now gets {} per second.", names(*file), counted(u64::from(*calls_per_second), "call"));
    EventKind::BackupIncomplete { backup, files } =>
        "backup incomplete".to_owned(),
        format!(
            "The {} could not copy {}. It stored the other files, and keeps any earlier copy.",
            backup_noun(backup),
            some_files(files, names)
        );
    EventKind::Trimmed { server, group } =>
        format!("{server} no longer needed"),
        format!("{server} is no longer needed for the files{} because enough other copies exist.", group_suffix(*group));
    EventKind::GroupDropped { server, group } =>
        "drops its copies".to_owned(),
        format!("{server} dropped its copies{}.", group_suffix(*group));
    EventKind::Protocol { server, group, fact } =>
        fact.label(),
        fact.sentence(*server, *group, names);
}

const fn asks(kind: OperationKind) -> &'static str {
    match kind {
        OperationKind::Write => "asks to write",
        OperationKind::Read => "asks to read",
        OperationKind::Delete => "asks to delete",
        OperationKind::Call => "calls the service",
    }
}

fn lost_because(reason: LossReason, to: NodeId) -> String {
    match reason {
        LossReason::LinkCut => "the link is cut".to_owned(),
        LossReason::ReceiverDown => format!("{to} is down"),
        LossReason::Dropped => "the network dropped it".to_owned(),
        LossReason::BadLink => "the link is lossy".to_owned(),
        LossReason::DiskFull => format!("the disk on {to} is full"),
    }
}

/// Up to three names, and the number of the others.
fn some_files(files: &[FileId], names: FileNames<'_, '_>) -> String {
    let mut named: Vec<String> = files.iter().take(3).map(|file| names(*file).to_owned()).collect();
    if files.len() > named.len() {
        named.push(counted((files.len() - named.len()) as u64, "other file"));
    }
    listed(&named)
}
