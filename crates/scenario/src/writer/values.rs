//! The value of every setting in a scenario's syntax. The editor, the remedies and the tests all write settings with it.

use replicarium_engine::client::{Arrivals, ClientSettings, Popularity, ReadTarget, Size, Workload};
use replicarium_engine::notation::{Table as _, Value, exact};
use replicarium_engine::replication::{ControlForm, ProtocolKind, RingSettings};
use replicarium_engine::sim::Latency;
use replicarium_engine::world::{BackupPlace, BackupSettings, FirstCopies, Placement, WorldSettings};

use crate::sections::latency::latency_text;
use crate::writer::command::zone_text;

/// The settings of `[cluster]`, `[network]`, `[disk]`, `[protocol]` and `[policy]`, with their whole keys.
#[must_use]
pub fn cluster_values(settings: &WorldSettings) -> Vec<(String, Value)> {
    let WorldSettings { network, disk, policy, ring: RingSettings { shards, virtual_nodes }, .. } = settings;
    let zones: Vec<String> = settings.servers.iter().copied().map(zone_text).collect();
    let general = [
        ("cluster.zones", text(format!("[{}]", zones.join(", ")))),
        ("cluster.coordinators", usize::from(settings.coordinators).into()),
        ("cluster.service_time", settings.service_time.into()),
        ("cluster.ring", text(format!("{{ shards = {shards}, virtual_nodes = {virtual_nodes} }}"))),
        ("network.within_zone", latency(network.within_zone)),
        ("network.between_zones", latency(network.between_zones)),
        ("network.outside_zones", latency(network.outside_zones)),
        ("network.bandwidth_per_second", bytes(network.bandwidth_bytes_per_second)),
        ("disk.sync_time", latency(disk.sync_time)),
        ("disk.bandwidth_per_second", bytes(disk.bandwidth_bytes_per_second)),
    ];
    let capacity = disk.capacity_bytes.map(|capacity| ("disk.capacity", bytes(capacity)));
    let mut all: Vec<_> = general.into_iter().chain(capacity).map(|(key, value)| (key.to_owned(), value)).collect();
    let name = ProtocolKind::all_file_words().find(|word| ProtocolKind::for_files(word) == Some(policy.files));
    all.extend(name.map(|name| ("protocol.name".to_owned(), Value::Word(name))));
    let others = ProtocolKind::with_rules().filter(|(_, other)| *other != policy.files);
    let tables = others.map(|(word, protocol)| (format!("protocol.{word}"), protocol));
    for (table, protocol) in [("protocol".to_owned(), policy.files)].into_iter().chain(tables) {
        all.extend(
            protocol
                .names()
                .into_iter()
                .filter_map(|name| Some((format!("{table}.{name}"), protocol.value(policy, name)?))),
        );
    }
    let control = ControlForm::from(policy.control);
    all.extend(ControlForm::names().filter_map(|name| Some((format!("policy.{name}"), control.value(name)?))));
    all
}

/// The settings of an entry of `[[clients]]`, apart from its ack levels, which the policy has.
#[must_use]
pub fn client_values(client: &ClientSettings) -> Vec<(&'static str, Value)> {
    let read_from = match client.read_from {
        ReadTarget::Primary => "primary",
        ReadTarget::Nearest => "nearest",
        ReadTarget::Any => "any",
    };
    let placement = client.replication_factor.map_or(Placement::EveryServer, |factor| Placement::Ring { factor });
    let mut all = vec![
        ("time_out", client.time_out.into()),
        ("attempt_time_out", client.attempt_time_out.into()),
        ("attempts", text(client.attempts.to_string())),
        ("idempotency_key", client.with_key.into()),
        ("read_from", Value::Word(read_from)),
        ("copies", copies_value(placement)),
    ];
    all.extend(client.zone.map(|zone| ("zone", text(zone_text(zone)))));
    all.extend(client.workload.iter().flat_map(workload_values));
    all
}

fn workload_values(workload: &Workload) -> Vec<(&'static str, Value)> {
    let popularity = match workload.popularity {
        Popularity::Uniform => Value::Word("uniform"),
        Popularity::Zipf { exponent_hundredths } => {
            text(format!("{{ zipf = {} }}", hundredths(exponent_hundredths.into())))
        }
    };
    let (least, most, also) = match workload.size_bytes {
        Size::Uniform { least, most } => (size(least), size(most), ""),
        Size::LogUniform { least, most } => (size(least), size(most), ", logarithmic = true"),
    };
    let sizes = format!("{{ least = \"{least}\", most = \"{most}\"{also} }}");
    let mut all = vec![
        ("workload.rate", text(hundredths(workload.rate_per_second_hundredths))),
        ("workload.read_percent", text(workload.read_percent.to_string())),
        ("workload.files", text(workload.files.to_string())),
        ("workload.popularity", popularity),
        ("workload.size", Value::Table { text: sizes, label: format!("{least} to {most}") }),
        ("workload.arrivals", Value::Word(if workload.arrivals == Arrivals::Steady { "steady" } else { "poisson" })),
    ];
    all.extend(workload.until.map(|until| ("workload.until", until.into())));
    all
}

/// The settings of an entry of `[[backups]]`, apart from its name.
#[must_use]
pub fn backup_values(backup: &BackupSettings) -> Vec<(&'static str, Value)> {
    let mut all = match backup.place {
        BackupPlace::Zone(zone) => vec![("zone", text(zone_text(zone)))],
        BackupPlace::Server(server) => vec![("server", text(format!("\"{server}\"")))],
        BackupPlace::OffSite => Vec::new(),
    };
    match backup.delay {
        Some(delay) => all.push(("delay", delay.into())),
        None => all.extend([
            ("every", backup.every.into()),
            ("keep", backup.keep.into()),
            ("log_archive", backup.log_archive.into()),
            ("bandwidth_per_second", bytes(backup.bandwidth_bytes_per_second)),
        ]),
    }
    all.push(("replay_time", backup.replay_time.into()));
    all.extend(backup.starts_empty.then(|| ("starts_empty", true.into())));
    all
}

/// The value of a file's `copies`.
#[must_use]
pub fn copies_value(placement: Placement) -> Value {
    match placement {
        Placement::EveryServer => Value::Word("every server"),
        Placement::OneServer(server) => text(format!("\"one server {server}\"")),
        Placement::Ring { factor } => usize::from(factor).into(),
        Placement::Adjustable(FirstCopies::Including(server, count)) => text(format!("\"{count} including {server}\"")),
        Placement::Adjustable(_) => copies_value(placement.fixed()),
    }
}

fn text(text: String) -> Value {
    Value::Table { label: text.trim_matches('"').to_owned(), text }
}

fn latency(latency: Latency) -> Value {
    let label = match latency {
        Latency::Constant(least) | Latency::Exponential { least, .. } => exact(least),
        Latency::Uniform { least, most } => format!("{} to {}", exact(least), exact(most)),
        Latency::Mixture(_) | Latency::ByMessage { .. } => "custom".to_owned(),
    };
    Value::Table { text: latency_text(latency), label }
}

fn bytes(count: u64) -> Value {
    text(format!("\"{}\"", size(count)))
}

fn size(bytes: u64) -> String {
    let units = [(1_000_000_000, "GB"), (1_000_000, "MB"), (1_000, "kB")];
    let (factor, unit) =
        units.into_iter().find(|(factor, _)| bytes > 0 && bytes.is_multiple_of(*factor)).unwrap_or((1, "B"));
    format!("{} {unit}", bytes / factor)
}

fn hundredths(number: u32) -> String {
    format!("{}.{:02}", number / 100, number % 100).trim_end_matches('0').trim_end_matches('.').to_owned()
}
