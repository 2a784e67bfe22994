//! Phrases that the sentences of events are built from.

use super::{Cargo, Direction, MessageKind};
use crate::client::Refusal;
use crate::replication::{FailoverReason, FileNames, counted};
use crate::sim::{LinkQuality, NodeId, ServerId};
use crate::text::listed;

/// What a message carries.
pub fn cargo(cargo: &Cargo, to: NodeId, names: FileNames<'_, '_>) -> String {
    let file = cargo.file.map_or("", names);
    let version = cargo.version.map_or_else(String::new, |version| version.to_string());
    let epoch = cargo.epoch.map_or(0, |epoch| epoch.0);
    match cargo.kind {
        MessageKind::Request if cargo.file.is_none() && matches!(to, NodeId::Coordinator(_)) => {
            "a query for the current primary".to_owned()
        }
        MessageKind::Request if cargo.file.is_none() => "a call".to_owned(),
        MessageKind::Request => format!("a request for {file}"),
        MessageKind::FullCopy if cargo.file.is_some() => format!("an intact copy of {file} {version}"),
        MessageKind::Answer if version.is_empty() => "a reply".to_owned(),
        MessageKind::Answer => format!("a reply for {version}"),
        MessageKind::Update if cargo.file.is_none() && cargo.count > 1 => format!("{} log entries", cargo.count),
        MessageKind::Update if cargo.file.is_none() => "a log entry".to_owned(),
        MessageKind::VoteRequest => format!("a request for a {} in term {epoch}", vote(cargo)),
        MessageKind::VoteGranted => format!("a {} for term {epoch}", vote(cargo)),
        MessageKind::VoteRefused => format!("the refusal of a {}", vote(cargo)),
        MessageKind::Update if cargo.count > 1 => format!("{} updates up to {file} {version}", cargo.count),
        MessageKind::Update => format!("the update {file} {version}"),
        MessageKind::Ack if version.is_empty() => "an ack".to_owned(),
        MessageKind::Ack => format!("the ack of {file} {version}"),
        MessageKind::Heartbeat => "a heartbeat".to_owned(),
        MessageKind::Election if epoch == 0 => "an election message".to_owned(),
        MessageKind::Election => format!("an election message for epoch {epoch}"),
        MessageKind::FullCopy => format!("a full copy of {}", counted(cargo.count, "file")),
        MessageKind::Control if cargo.file.is_some() => format!("a message about {file}"),
        MessageKind::Control if epoch == 0 => "a control message".to_owned(),
        MessageKind::Control => format!("a control message for epoch {epoch}"),
    }
}

const fn vote(cargo: &Cargo) -> &'static str {
    if cargo.count > 0 { "pre-vote" } else { "vote" }
}

/// A message's contents in a word or two. Empty if the message's shape in the picture already shows it.
pub fn cargo_label(cargo: &Cargo, names: FileNames<'_, '_>) -> String {
    let version = cargo.version.map(|version| version.to_string());
    match (cargo.kind, version) {
        (MessageKind::Request, _) if cargo.file.is_none() => "who is primary?".to_owned(),
        (MessageKind::Request, _) => {
            let name = cargo.file.map_or("", names);
            if cargo.count > 0 { format!("write {name}") } else { name.to_owned() }
        }
        (MessageKind::Update, Some(version)) if cargo.count > 1 => format!("{} up to {version}", cargo.count),
        (MessageKind::FullCopy, None) => "full copy".to_owned(),
        (MessageKind::Answer | MessageKind::Update | MessageKind::FullCopy, Some(version)) => version,
        (MessageKind::Ack, Some(version)) => format!("ack {version}"),
        (MessageKind::Ack, None) => "ack".to_owned(),
        (MessageKind::VoteRequest, _) => format!("{}?", vote(cargo)),
        (MessageKind::VoteGranted, _) => "yes".to_owned(),
        (MessageKind::VoteRefused, _) => "no".to_owned(),
        (MessageKind::Update | MessageKind::Answer, None)
        | (MessageKind::Heartbeat | MessageKind::Election | MessageKind::Control, _) => String::new(),
    }
}

/// Why a client gave up.
pub const fn refusal(refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::NoPrimary => "no server accepted the request in time, so it had no effect",
        Refusal::SteppedDown => "the primary stepped down, so the request had no effect",
        Refusal::NoAnswer => "it got no result in time",
        Refusal::TooFewInSync => "too few servers are in sync, so the request had no effect",
        Refusal::Restoring => "a restore is running, so the request had no effect",
        Refusal::NotANumber => "the file is not a whole number, so the increment had no effect",
        Refusal::Overloaded => "the instance has too much work, so it refused the call",
        Refusal::FileUnavailable => "the service could not read its file",
        Refusal::InstanceStopped => "the service's instance stopped",
        Refusal::DiskFull => "the server's disk is full, so the request had no effect",
        Refusal::Corrupt => "the copy is corrupt, so the server refuses to serve it",
    }
}

/// Why a client gave up, as a sentence.
#[must_use]
pub fn refusal_sentence(given: Refusal) -> String {
    format!("{}.", capital(refusal(given)))
}

/// What became of a primary, after its name.
pub const fn reason(reason: FailoverReason) -> &'static str {
    match reason {
        FailoverReason::Silent => "is suspected",
        FailoverReason::DiskLost => "has restarted with an empty disk",
        FailoverReason::Removed => "has been removed from the cluster",
    }
}

/// What a partition does, as a sentence.
pub fn partition(side: &[NodeId], direction: Direction) -> String {
    let verb = if side.len() > 1 { "are" } else { "is" };
    match direction {
        Direction::Both => format!("{} {verb} partitioned from the rest of the network.", capital(&and_list(side))),
        Direction::Into => {
            format!("Messages to {} no longer get through from the rest of the network.", and_list(side))
        }
        Direction::OutOf => format!("Messages from {} no longer reach the rest of the network.", and_list(side)),
    }
}

/// How a clock goes wrong, as the end of a sentence.
pub fn skew(offset_us: i64, drift_ppm: i32) -> String {
    let milliseconds = |micros: u64| match micros % 1_000 {
        0 => format!("{} ms", micros / 1_000),
        rest => format!("{}.{rest:03} ms", micros / 1_000),
    };
    let percent = |ppm: u32| {
        let whole = ppm / 10_000;
        let rest = format!("{:04}", ppm % 10_000);
        match rest.trim_end_matches('0') {
            "" => format!("{whole} %"),
            rest => format!("{whole}.{rest} %"),
        }
    };
    let ahead = |micros: i64| if micros > 0 { "ahead" } else { "behind" };
    let fast = |ppm: i32| if ppm > 0 { "fast" } else { "slow" };
    let offset =
        (offset_us != 0).then(|| format!("is {} {}", milliseconds(offset_us.unsigned_abs()), ahead(offset_us)));
    let drift = (drift_ppm != 0).then(|| format!("runs {} {}", percent(drift_ppm.unsigned_abs()), fast(drift_ppm)));
    [offset, drift].into_iter().flatten().collect::<Vec<_>>().join(" and ")
}

/// What a bad link does, as the end of a sentence.
pub fn link_problems(quality: LinkQuality) -> String {
    let rates = [
        (quality.loss_per_mille, "loses"),
        (quality.duplicate_per_mille, "duplicates"),
        (quality.reorder_per_mille, "reorders"),
    ];
    let mut parts: Vec<String> = Vec::new();
    for (per_mille, verb) in rates.into_iter().filter(|(per_mille, _)| *per_mille > 0) {
        let share = match (per_mille / 10, per_mille % 10) {
            (whole, 0) => format!("{whole} %"),
            (whole, tenth) => format!("{whole}.{tenth} %"),
        };
        let of = if parts.is_empty() { " of its messages" } else { "" };
        parts.push(format!("{verb} {share}{of}"));
    }
    if quality.slow_factor > 1 {
        parts.push(format!("takes {} times as long as usual", quality.slow_factor));
    }
    listed(&parts)
}

/// A clause about the end of a server's log, to follow its name. Empty if it has no log, as with a service.
pub fn whose_log(index: u64) -> String {
    if index == 0 { String::new() } else { format!(", whose log ends at update {index},") }
}

/// A comma-separated list of servers.
pub fn list(servers: &[ServerId]) -> String {
    servers.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// Capitalizes the first letter.
pub fn capital(text: &str) -> String {
    let mut characters = text.chars();
    characters.next().map_or_else(String::new, |first| first.to_uppercase().collect::<String>() + characters.as_str())
}

fn and_list(nodes: &[NodeId]) -> String {
    if nodes.is_empty() { "nobody".to_owned() } else { listed(nodes) }
}
