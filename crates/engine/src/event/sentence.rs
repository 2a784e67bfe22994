//! Every event explains itself, made from its data: in one plain English sentence, and in a few words where there is no room.

use super::phrase::{ailments, capital, cargo, cargo_label, list, partition, reason, refusal, skew, whose_log};
use super::{EventKind, LossReason, OperationKind};
use crate::replication::{Describe as _, FileNames, counted, in_group, of_group};
use crate::sim::{DiskCondition, LinkQuality, NodeId};

/// Makes two functions of a table that has two texts for each kind of event: its label, and its sentence.
macro_rules! texts {
    ($names:ident: $($event:pat $(if $condition:expr)? => $label:expr, $sentence:expr;)+) => {
        /// An event in a few words, as they stand beside it in a diagram; `names` tells the names of files.
        #[must_use]
        #[allow(unused_variables, clippy::match_same_arms, clippy::too_many_lines, reason = "a table for two functions")]
        pub fn label(kind: &EventKind, $names: FileNames<'_, '_>) -> String {
            match kind {
                $($event $(if $condition)? => $label,)+
            }
        }

        /// The sentence of an event; `names` tells the names of files.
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
        format!("{server} was added in {zone}; its disk is empty.");
    EventKind::ServerLeaves { server } =>
        format!("{server} is to leave"),
        format!("{server} will leave the cluster as soon as no group needs it.");
    EventKind::ServerRemoved { server } =>
        format!("{server} removed"),
        format!("{server} was removed from the cluster.");
    EventKind::ServerCrashed { server, unsynced } =>
        format!("{server} crashed"),
        {
            let lost = if *unsynced { ", but anything not yet synced to it is gone" } else { "" };
            format!("{server} crashed. Its disk is kept{lost}.")
        };
    EventKind::ServerKilled { server } =>
        format!("{server} killed"),
        format!("{server} was killed. Its disk is lost, with everything on it.");
    EventKind::ServerRestarted { server, with_empty_disk: true } =>
        format!("{server} restarts, empty"),
        format!("{server} restarted with an empty disk.");
    EventKind::ServerRestarted { server, with_empty_disk: false } =>
        format!("{server} restarts"),
        format!("{server} restarted with what is on its disk.");
    EventKind::ServerPaused { server } =>
        format!("{server} paused"),
        format!("{server} is paused: it does nothing and notices nothing.");
    EventKind::ServerResumed { server } =>
        format!("{server} resumes"),
        format!("{server} resumes and handles everything that arrived in the meantime.");
    EventKind::DiskWiped { server } =>
        format!("disk of {server} wiped"),
        format!("The disk of {server} was wiped.");
    EventKind::CopyRotted { server, file, version } =>
        "a bit flips".to_owned(),
        format!("A bit of {} {version} flipped on the disk of {server}, and nobody noticed.", names(*file));
    EventKind::DiskChanged { server, condition: DiskCondition { full: true, .. } } =>
        "disk full".to_owned(),
        format!("The disk of {server} is full: it takes no more updates.");
    EventKind::DiskChanged { server, condition: DiskCondition { slow_factor: 1, .. } } =>
        "disk as usual".to_owned(),
        format!("The disk of {server} works as usual.");
    EventKind::DiskChanged { server, condition } =>
        "disk slow".to_owned(),
        format!("The disk of {server} takes {} times as long as usual.", condition.slow_factor);
    EventKind::ClockSkewed { server, offset_us: 0, drift_ppm: 0 } =>
        "clock right".to_owned(),
        format!("The clock of {server} is right.");
    EventKind::ClockSkewed { server, offset_us, drift_ppm } =>
        "clock wrong".to_owned(),
        format!("The clock of {server} {}.", skew(*offset_us, *drift_ppm));
    EventKind::ZoneFailed { zone } =>
        format!("{zone} without power"),
        format!("{zone} lost its power.");
    EventKind::ZoneReturned { zone } =>
        format!("{zone} has power"),
        format!("{zone} has power again.");
    EventKind::LinkCut { first, second } =>
        format!("{first}–{second} cut"),
        format!("The link between {first} and {second} was cut.");
    EventKind::LinkCutOneWay { from, to } =>
        format!("{from}→{to} cut"),
        format!("{} can no longer hear {from}.", capital(&to.to_string()));
    EventKind::LinkHealed { first, second } =>
        format!("{first}–{second} healed"),
        format!("The link between {first} and {second} was healed.");
    EventKind::LinkChanged { from, to, quality, .. } if *quality == LinkQuality::default() =>
        format!("{from}–{to} as usual"),
        format!("The link from {from} to {to} works as usual.");
    EventKind::LinkChanged { from, to, both_ways, quality } =>
        format!("{from}–{to} bad"),
        {
            let between = if *both_ways { format!("between {from} and {to}") } else { format!("from {from} to {to}") };
            format!("The link {between} is bad: it {}.", ailments(*quality))
        };
    EventKind::Partitioned { side, direction } =>
        "partition".to_owned(),
        partition(side, *direction);
    EventKind::AllHealed =>
        "all links healed".to_owned(),
        "All links work as usual again.".to_owned();
    EventKind::CoordinatorCrashed { node } =>
        "crashes".to_owned(),
        format!("{} crashed. What it has decided is kept on its disk.", capital(&node.to_string()));
    EventKind::CoordinatorRestarted { node } =>
        "restarts".to_owned(),
        format!("{} restarted.", capital(&node.to_string()));
    EventKind::CoordinatorElected { node, term } =>
        "leads".to_owned(),
        format!("{} leads the coordinator's nodes in term {term}.", capital(&node.to_string()));
    EventKind::PromotionAsked { server } =>
        format!("is asked to promote {server}"),
        format!("The operator asked to promote {server}, whatever it lacks.");
    EventKind::PolicyChanged { changes } =>
        "policy changes".to_owned(),
        {
            let changes: Vec<String> = changes.iter().map(|change| change.describe()).collect();
            format!("An operator set {}.", changes.join(" and "))
        };
    EventKind::WorkloadChanged { client, rate_per_second_hundredths: 0, .. } =>
        "workload ends".to_owned(),
        format!("{} stops its background operations.", capital(&client.to_string()));
    EventKind::WorkloadChanged { client, rate_per_second_hundredths, read_percent } =>
        "workload changes".to_owned(),
        {
            let rate = f64::from(*rate_per_second_hundredths) / 100.0;
            let client = capital(&client.to_string());
            format!("{client} now starts {rate} operations a second; {read_percent} % of them are reads.")
        };
    EventKind::ChaosBegan { kinds, span } =>
        "chaos begins".to_owned(),
        {
            let kinds: Vec<&str> = kinds.iter().map(|kind| kind.names().1).collect();
            format!("Chaos begins and lasts {} s: {}.", span.as_micros() / 1_000_000, kinds.join(", "))
        };
    EventKind::CommandRefused { command, reason } =>
        "command refused".to_owned(),
        format!("The planned command {command} was refused: {reason}.");
    EventKind::ChaosEnded =>
        "chaos ends".to_owned(),
        "Chaos ends: no more random faults begin.".to_owned();
    EventKind::OperationStarted { client, kind, file, .. } =>
        asks(*kind).to_owned(),
        format!("{client} {} {}.", asks(*kind), names(*file));
    EventKind::OperationDone { client, kind: OperationKind::Delete, file, .. } =>
        "is told ok".to_owned(),
        format!("{client} was told ok: {} is deleted.", names(*file));
    EventKind::OperationDone { client, file, version, .. } =>
        format!("is told ok for {version}"),
        format!("{client} was told ok: {} {version} is acknowledged.", names(*file));
    EventKind::OperationFound { client, file, version: Some(version), corrupt: true, .. } =>
        "reads corrupt bytes".to_owned(),
        format!("{client} read {} and got {version} with corrupt bytes.", names(*file));
    EventKind::OperationFound { client, file, version: Some(version), corrupt: false, .. } =>
        format!("reads {version}"),
        format!("{client} read {} and got {version}.", names(*file));
    EventKind::OperationFound { client, file, version: None, .. } =>
        "reads: no such file".to_owned(),
        format!("{client} read {} and was told that there is no such file.", names(*file));
    EventKind::OperationServed { client, file, .. } =>
        "is served".to_owned(),
        format!("{client} got an answer from the service {}.", names(*file));
    EventKind::OperationRetried { client, file, with_key, .. } =>
        "asks again".to_owned(),
        {
            let how = if *with_key { "with the same key" } else { "without a key, as if for the first time" };
            format!("{client} got no answer about {} and asks again {how}.", names(*file))
        };
    EventKind::OperationRefused { client, file, refusal: why, .. } =>
        "is refused".to_owned(),
        format!("{client} gave up on {}: {}.", names(*file), refusal(*why));
    EventKind::OperationUnknown { client, file, .. } =>
        "gets no answer".to_owned(),
        format!("{client} got no answer about {}: the change may or may not have been made.", names(*file));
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
            format!("{} from {from} to {to} was lost: {why}.", capital(&cargo(carried, *to, names)))
        };
    EventKind::MessageDuplicated { from, to, cargo: carried, .. } =>
        "comes twice".to_owned(),
        format!("{} from {from} to {to} will arrive twice.", capital(&cargo(carried, *to, names)));
    EventKind::UpdateLogged { server, file, version, epoch, index: 0, .. } =>
        format!("writes {version}"),
        {
            debug_assert_eq!(epoch.0, 0, "only one-copy files have no place in a log");
            format!("{server} writes {} {version} to its disk; no other server gets it.", names(*file))
        };
    EventKind::UpdateLogged { server, file, version, index, .. } =>
        format!("logs {version}"),
        format!("{server} logged {} {version} as update {index}.", names(*file));
    EventKind::UpdateOnDisk { server, file, version, .. } =>
        format!("{version} on disk"),
        format!("{server} has {} {version} on disk.", names(*file));
    EventKind::UpdateApplied { server, file, version, .. } =>
        format!("{version} applied"),
        format!("{server} has applied {} {version}: clients that read from {server} now see it.", names(*file));
    EventKind::AckCounted { server, by, index, acks, acks_needed, .. } =>
        format!("has the ack of {by}"),
        {
            let now = match (acks, acks_needed) {
                (acks, needed) if acks > needed => "needed no more acks".to_owned(),
                (_, 1) => "now has the 1 ack it needs".to_owned(),
                (acks, needed) => format!("now has {acks} of the {needed} acks it needs"),
            };
            format!("{by} acknowledged update {index} to the primary {server}, which {now}.")
        };
    EventKind::UpdateAnswered { server, file, version, acks, .. } =>
        format!("answers ok for {version}"),
        {
            let acknowledged = match acks {
                0 => "no replica has acknowledged it".to_owned(),
                1 => "1 replica has acknowledged it".to_owned(),
                acks => format!("{acks} replicas have acknowledged it"),
            };
            format!("{server} answers that {} {version} is done: {acknowledged}.", names(*file))
        };
    EventKind::UpdateNotConfirmed { server, file, version, .. } =>
        "does not confirm".to_owned(),
        format!(
            "{server} answers that {} {version} was not confirmed in time: its outcome is unknown.",
            names(*file)
        );
    EventKind::RequestRepeated { server, file, .. } =>
        "is asked again".to_owned(),
        format!("{server} got the same request about {} again, but carried it out only once.", names(*file));
    EventKind::WentAsync { server, .. } =>
        "goes on without acks".to_owned(),
        format!("{server} got too few acks for too long and goes on without them.");
    EventKind::BackInSync { server, .. } =>
        "waits for acks again".to_owned(),
        format!("{server} waits for acks again: enough replicas have caught up.");
    EventKind::RotFound { server, file } =>
        "finds corruption".to_owned(),
        format!("{server} found that its copy of {} is corrupt: the checksum does not match.", names(*file));
    EventKind::RotRepaired { server, file, from } =>
        "repairs its copy".to_owned(),
        {
            let by = if server == from { "one in its log".to_owned() } else { format!("good one from {from}") };
            format!("{server} replaced its corrupt copy of {} with the {by}.", names(*file))
        };
    EventKind::BecamePrimary { server, group, epoch } =>
        format!("{server} is primary, epoch {epoch}"),
        format!("{server} is now the primary{} in epoch {epoch}.", of_group(*group));
    EventKind::SteppedDown { server, group, epoch, newer } =>
        format!("{server} steps down"),
        format!("{server} stepped down as primary{} in epoch {epoch}: epoch {newer} has begun.", of_group(*group));
    EventKind::Fenced { server, from, stale, current, .. } =>
        format!("refuses epoch {stale}"),
        format!("{server} refused a message from {from} in epoch {stale}: {server} already follows epoch {current}.");
    EventKind::Truncated { server, from_index, count, .. } =>
        format!("drops {}", counted(*count, "update")),
        {
            let after = if *count > 1 { " and those after it" } else { "" };
            let updates = counted(*count, "update");
            format!("{server} dropped {updates} that the primary does not have: update {from_index}{after}.")
        };
    EventKind::FullCopySent { server, replica, .. } =>
        format!("sends {replica} a full copy"),
        format!("{server} sends {replica} a full copy: the log of {server} does not reach back far enough.");
    EventKind::FullCopyTaken { server, files, .. } =>
        "installs a full copy".to_owned(),
        format!("{server} installed a full copy of {}.", counted(*files as u64, "file"));
    EventKind::Suspected { server } =>
        format!("suspects {server}"),
        format!("The coordinator no longer hears {server} and suspects it.");
    EventKind::HeardAgain { server } =>
        format!("hears {server} again"),
        format!("The coordinator hears {server} again.");
    EventKind::ElectionStarted { group, epoch, only: None } =>
        "asks who is up to date".to_owned(),
        {
            let of = of_group(*group);
            format!("The coordinator looks for a primary{of} for epoch {epoch}: which server is most up to date?")
        };
    EventKind::ElectionStarted { group, epoch, only: Some(server) } =>
        format!("asks all to follow {server}"),
        format!("The coordinator asks all members{} to follow {server} in epoch {epoch}.", of_group(*group));
    EventKind::Promoted { server, group, epoch, index, by_hand: false } =>
        format!("names {server}, epoch {epoch}"),
        {
            let (log, of) = (whose_log(*index), of_group(*group));
            format!("The coordinator promotes {server}{log} to primary{of} in epoch {epoch}.")
        };
    EventKind::Promoted { server, epoch, index, by_hand: true, .. } =>
        format!("names {server}, epoch {epoch}"),
        {
            let log = whose_log(*index);
            format!("{server}{log} is promoted to primary by hand in epoch {epoch}.")
        };
    EventKind::NoCandidate { group, epoch } =>
        "finds no candidate".to_owned(),
        format!(
            "Too few of the servers that could have every acknowledged update answered: epoch {epoch}{} waits for a primary.",
            of_group(*group)
        );
    EventKind::WaitsForOperator { group, primary, reason: why } =>
        "waits for an operator".to_owned(),
        format!(
            "{primary}, the primary{}, {}. Failover is by hand: an operator has to promote a server.",
            of_group(*group),
            reason(*why)
        );
    EventKind::InSyncChanged { group, servers } =>
        format!("in sync: {}", if servers.is_empty() { "none".to_owned() } else { list(servers) }),
        match servers.as_slice() {
            [] => format!("No server{} is in sync.", of_group(*group)),
            [one] => format!("Only {one}{} is in sync.", of_group(*group)),
            servers => format!("In sync{}: {}.", in_group(*group), list(servers)),
        };
    EventKind::GivenUp { server } =>
        format!("gives {server} up"),
        format!("{server} has been silent for too long: the coordinator has its copies recreated on other servers.");
    EventKind::RepairStarted { server, group } =>
        format!("{server} is to get a copy"),
        format!("{server} will get a copy of the files{}.", of_group(*group));
    EventKind::Trimmed { server, group } =>
        format!("{server} no longer needed"),
        format!("{server} is no longer needed for the files{}: enough other copies exist.", of_group(*group));
    EventKind::GroupDropped { server, group } =>
        "drops its copies".to_owned(),
        format!("{server} dropped its copies{}.", of_group(*group));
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
        LossReason::BadLink => "the link loses messages".to_owned(),
        LossReason::DiskFull => format!("the disk of {to} is full"),
    }
}
