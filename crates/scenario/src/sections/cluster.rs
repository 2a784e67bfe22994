//! The sections `[cluster]`, `[network]`, `[disk]` and `[[files]]`: the initial state.

use core::fmt;
use std::collections::BTreeMap;

use replicarium_engine::notation::{Bytes, Duration, Named, Names, ServerName, Whole, ZoneName, server};
use replicarium_engine::replication::{ProtocolKind, ProtocolWord, RingSettings};
use replicarium_engine::sim::{Content, NetworkSettings, SERVERS_LIMIT, ServerId, ZoneId};
use replicarium_engine::world::{DiskSettings, FILE_SIZE_LIMIT_BYTES, FirstCopies, Placement};
use serde::Deserialize;
use serde::de::{Deserializer, Error, SeqAccess, Unexpected, Visitor};

use crate::error::Problem;
use crate::limits::{OPENING_FILES_LIMIT, OPENING_SIZE_LIMIT_BYTES, at_most};
use crate::sections::file_content;
use crate::sections::latency::{DistributionForm, LatencyForm};
use crate::syntax::times::{set, setting};

/// A number of servers.
#[expect(clippy::cast_possible_wrap, reason = "it is small")]
type ServerCount = Whole<u16, 1, { SERVERS_LIMIT as i64 }>;
/// A number of shards or virtual nodes of a ring.
type RingNumber = Whole<u16, 1, 1_024>;
/// The number of zone names, `A` to `Z`.
const ZONES: u16 = 26;
const COORDINATORS_LIMIT: usize = 7;

/// The servers and the coordinator.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Cluster"))]
pub(crate) struct ClusterForm {
    /// The zone of each server, S1 first: a letter, or a name such as "Frankfurt". Defaults to three servers in three
    /// zones.
    zones: Option<Vec<ZoneName>>,
    /// The name of each server, S1 first, of at most 24 characters. Further names are for servers that are added later.
    #[expect(dead_code, reason = "the names are collected before the rest is read")]
    names: Option<Vec<String>>,
    /// Names for zones that keep their letters, such as { E = "East Coast" }.
    #[expect(dead_code, reason = "the names are collected before the rest is read")]
    zone_names: Option<BTreeMap<String, String>>,
    /// The number of servers. Defaults to the length of `zones`. Additional servers are assigned to the zones
    /// round-robin.
    servers: Option<ServerCount>,
    /// How many nodes the coordinator has, at most 7. Defaults to 1, or to 0 if no protocol or command needs a coordinator.
    pub coordinators: Option<Whole<u8, 0, 7>>,
    /// The servers on which the coordinator's nodes run, and whose fate they share. It has a node on each. Any further
    /// nodes are outside all zones, as they all are by default.
    coordinator_servers: Option<Vec<ServerName>>,
    /// The time a server spends on each request, update or full copy. It handles them one at a time. Defaults to zero.
    pub service_time: Option<Duration>,
    /// The placement of files that are not on every server.
    ring: Option<RingForm>,
    /// The servers of each tier, such as `{ db = ["S1", "S2"], app = ["S3", "S4"] }`. A server is in at most one.
    #[serde(default)]
    pub tiers: BTreeMap<String, Vec<ServerName>>,
    /// The tier of every file that names none, including those that are written later. By default they use any server.
    pub file_tier: Option<String>,
}

/// The consistent-hash ring.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Ring"))]
struct RingForm {
    /// How many shards the files are divided into. Defaults to 64.
    shards: Option<RingNumber>,
    /// How many virtual nodes each server has on the ring. Defaults to 32.
    virtual_nodes: Option<RingNumber>,
}

/// Network latency and bandwidth.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Network"))]
pub(crate) struct NetworkForm {
    /// Latency within a zone. Defaults to 4 ms plus jitter.
    within_zone: Option<LatencyForm>,
    /// Latency between zones. Defaults to 14 ms plus jitter.
    between_zones: Option<LatencyForm>,
    /// Latency to and from a node outside all zones, such as the coordinator. Defaults to 8 ms plus jitter.
    outside_zones: Option<LatencyForm>,
    /// Link bandwidth in bytes per second, in each direction. Defaults to "125 MB".
    bandwidth_per_second: Option<Bytes>,
}

/// Disk speed and capacity.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Disk"))]
pub(crate) struct DiskForm {
    /// How long a sync takes, excluding transfer time. Defaults to 2 ms plus jitter.
    sync_time: Option<DistributionForm>,
    /// Write bandwidth in bytes per second. Defaults to "500 MB".
    bandwidth_per_second: Option<Bytes>,
    /// The capacity in bytes. By default it is unlimited.
    capacity: Option<Bytes>,
}

/// A file that exists when the scenario starts.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "File"))]
pub(crate) struct FileForm {
    /// Its name.
    pub name: String,
    /// The contents. Give either this or `size`.
    text: Option<String>,
    /// The size of generated contents. Give either this or `text`.
    size: Option<Bytes>,
    /// How many copies it has: "every server" (the default), "one server S1", or a number for the ring.
    pub copies: Option<CopiesForm>,
    /// Whether `set_copies` can change its copies while the cluster runs. It is implied if the scenario has that command.
    adjustable: Option<bool>,
    /// The file's protocol, if it differs from the one in `[protocol]`.
    protocol: Option<ProtocolWord>,
    /// The tier to which its copies are kept. Defaults to `cluster.file_tier`.
    pub tier: Option<String>,
    /// The servers on which it starts. Without `copies`, it has one copy on each, and no other.
    pub servers: Option<Vec<ServerName>>,
}

impl FileForm {
    pub fn placement(&self) -> Placement {
        let factor = self.servers.as_ref().map(|servers| u8::try_from(servers.len()).unwrap_or(u8::MAX));
        placement(self.copies.or(factor.map(|factor| CopiesForm(Placement::Ring { factor }))), self.adjustable)
    }
}

/// How many copies a file has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CopiesForm(pub Placement);

impl<'de> Deserialize<'de> for CopiesForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Copies;

        impl<'de> Visitor<'de> for Copies {
            type Value = CopiesForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(
                    "\"every server\", \"one server S1\", \"2 including S1\" or a number of copies from 1 to 255",
                )?;
                formatter.write_str(&Names::in_scope().hint(Named::is_server))
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<CopiesForm, E> {
                let placement = match text {
                    "every server" => Some(Placement::EveryServer),
                    _ => text
                        .strip_prefix("one server ")
                        .and_then(server)
                        .map(Placement::OneServer)
                        .or_else(|| including(text)),
                };
                placement.map(CopiesForm).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
            }

            fn visit_seq<A: SeqAccess<'de>>(self, _: A) -> Result<CopiesForm, A::Error> {
                Err(A::Error::custom(
                    "copies takes a number; in [[files]], name the servers as in servers = [\"S1\", \"S2\"]",
                ))
            }

            fn visit_i64<E: Error>(self, number: i64) -> Result<CopiesForm, E> {
                let factor = u8::try_from(number).ok().filter(|factor| *factor > 0);
                let copies = factor.map(|factor| CopiesForm(Placement::Ring { factor }));
                copies.ok_or_else(|| E::invalid_value(Unexpected::Signed(number), &self))
            }
        }

        deserializer.deserialize_any(Copies)
    }
}

/// Reads "2 including S1". Only an adjustable file can have several copies that the ring doesn't choose.
fn including(text: &str) -> Option<Placement> {
    let (count, name) = text.split_once(" including ")?;
    let count = count.parse().ok().filter(|count| *count > 0)?;
    Some(Placement::Adjustable(FirstCopies::Including(server(name)?, count)))
}

/// The placement of a new file.
pub(crate) fn placement(copies: Option<CopiesForm>, adjustable: Option<bool>) -> Placement {
    let placement = copies.map_or(Placement::EveryServer, |copies| copies.0);
    if adjustable == Some(true) { placement.adjustable() } else { placement }
}

/// A list of initial servers that names at least one, and none twice.
pub(crate) fn server_list(field: &str, names: &[ServerName], server_count: usize) -> Result<Vec<ServerId>, Problem> {
    let servers: Vec<ServerId> = names.iter().map(|name| name.0).collect();
    if servers.is_empty() {
        return Err(Problem::new(field, "expected one or more servers"));
    }
    for (index, server) in servers.iter().enumerate() {
        if !(1..=server_count).contains(&usize::from(server.0)) {
            return Err(Problem::new(field, format!("there is no server {server}; the cluster has {server_count}")));
        }
        if servers[..index].contains(server) {
            return Err(Problem::new(field, format!("{server} is listed twice")));
        }
    }
    Ok(servers)
}

impl ClusterForm {
    /// The zone of each server.
    pub fn zones(&self) -> Result<Vec<ZoneId>, Problem> {
        let in_turn =
            (0..self.servers.map_or(3, |servers| servers.0).min(ZONES)).filter_map(|zone| u8::try_from(zone).ok());
        let given = self.zones.as_ref().map(|zones| zones.iter().map(|zone| zone.0).collect());
        let zones: Vec<ZoneId> = given.unwrap_or_else(|| in_turn.map(ZoneId).collect());
        if zones.is_empty() {
            return Err(Problem::new("cluster.zones", "expected a zone for at least one server"));
        }
        let count = self.servers.map_or(zones.len(), |servers| usize::from(servers.0));
        if count > SERVERS_LIMIT {
            return Err(Problem::new("cluster.zones", format!("expected 1 to {SERVERS_LIMIT} servers, not {count}")));
        }
        Ok(zones.iter().copied().cycle().take(count).collect())
    }

    /// The ring.
    pub fn ring(&self) -> RingSettings {
        let mut ring = RingSettings::default();
        let Some(form) = self.ring else { return ring };
        set(&mut ring.shards, form.shards.map(|number| number.0));
        set(&mut ring.virtual_nodes, form.virtual_nodes.map(|number| number.0));
        ring
    }

    /// How many nodes the coordinator has.
    pub fn coordinators(&self, is_needed: bool, is_named: bool) -> Result<u8, Problem> {
        let hosted = self.coordinator_servers.as_ref().map_or(0, Vec::len);
        let hosted = u8::try_from(hosted).unwrap_or(u8::MAX);
        match self.coordinators {
            None => Ok(u8::from(is_needed || is_named).max(hosted)),
            Some(Whole(count)) if count < hosted => {
                let message = format!("expected at least {hosted}, because coordinator_servers names that many");
                Err(Problem::new("cluster.coordinators", message))
            }
            Some(Whole(0)) if is_needed => Err(Problem::new(
                "cluster.coordinators",
                "expected at least 1, because this protocol needs a coordinator",
            )),
            Some(Whole(count)) => Ok(count),
        }
    }

    pub fn coordinator_servers(&self, server_count: usize) -> Result<Vec<ServerId>, Problem> {
        const FIELD: &str = "cluster.coordinator_servers";
        let Some(names) = self.coordinator_servers.as_ref().filter(|names| !names.is_empty()) else {
            return Ok(Vec::new());
        };
        at_most(FIELD, names.len(), COORDINATORS_LIMIT)?;
        server_list(FIELD, names, server_count)
    }

    /// How long a server takes for each request.
    pub fn service_time(&self) -> Result<replicarium_engine::sim::Span, Problem> {
        Ok(setting("cluster.service_time", self.service_time)?.unwrap_or_default())
    }
}

impl NetworkForm {
    /// The network that it describes.
    pub fn settings(&self) -> Result<NetworkSettings, Problem> {
        let mut network = NetworkSettings::default();
        set(&mut network.within_zone, self.within_zone.map(|form| form.0));
        set(&mut network.between_zones, self.between_zones.map(|form| form.0));
        set(&mut network.outside_zones, self.outside_zones.map(|form| form.0));
        let bandwidth = bandwidth("network.bandwidth_per_second", self.bandwidth_per_second)?;
        set(&mut network.bandwidth_bytes_per_second, bandwidth);
        Ok(network)
    }
}

impl DiskForm {
    /// The disks that it describes.
    pub fn settings(&self) -> Result<DiskSettings, Problem> {
        let mut disk = DiskSettings::default();
        set(&mut disk.sync_time, self.sync_time.map(|form| form.0.into()));
        let bandwidth = bandwidth("disk.bandwidth_per_second", self.bandwidth_per_second)?;
        set(&mut disk.bandwidth_bytes_per_second, bandwidth);
        disk.capacity_bytes = self.capacity.map(|capacity| capacity.0);
        Ok(disk)
    }
}

pub(crate) fn bandwidth(field: &str, bytes: Option<Bytes>) -> Result<Option<u64>, Problem> {
    match bytes {
        Some(Bytes(bytes)) if !(1_000..=1_000_000_000_000).contains(&bytes) => {
            Err(Problem::new(field, "expected a size from \"1 kB\" to \"1000 GB\""))
        }
        bytes => Ok(bytes.map(|bytes| bytes.0)),
    }
}

/// A file's content: the given text, or generated contents of the given size. Only an initial file can become a
/// picture, because a command must remain writable as text.
pub(crate) fn content(
    field: &str,
    initial_name: Option<&str>,
    text: Option<&str>,
    size: Option<Bytes>,
    salt: u64,
) -> Result<Content, Problem> {
    match (text, size) {
        (Some(text), None) => Ok(Content::new(text.as_bytes())),
        (None, Some(Bytes(size))) if size <= FILE_SIZE_LIMIT_BYTES => {
            Ok(file_content::content(initial_name.unwrap_or_default(), salt, size))
        }
        (None, Some(Bytes(size))) => {
            let message = format!("expected at most {FILE_SIZE_LIMIT_BYTES} bytes, not {size}");
            Err(Problem::new(format!("{field}.size"), message))
        }
        _ => Err(Problem::new(field, "expected either text or size, but not both")),
    }
}

/// The protocols of the files that name one.
pub(crate) fn protocols(forms: &[FileForm]) -> Result<BTreeMap<String, ProtocolKind>, Problem> {
    let mut protocols = BTreeMap::new();
    for (number, form) in (1..).zip(forms) {
        let Some(ProtocolWord(protocol)) = form.protocol else { continue };
        if let Some(CopiesForm(Placement::OneServer(_))) = form.copies
            && form.adjustable != Some(true)
        {
            let message = "a file on one server is not replicated, so it can't have a protocol";
            return Err(Problem::new(format!("files[{number}].protocol"), message));
        }
        protocols.insert(form.name.clone(), protocol);
    }
    Ok(protocols)
}

/// The files that exist when the scenario starts.
pub(crate) fn files(forms: &[FileForm]) -> Result<Vec<(String, Content, Placement)>, Problem> {
    if forms.len() > OPENING_FILES_LIMIT {
        return Err(Problem::new("files", format!("expected at most {OPENING_FILES_LIMIT} files")));
    }
    let mut files: Vec<(String, Content, Placement)> = Vec::new();
    let mut size_bytes = 0;
    for (number, form) in (1_u64..).zip(forms) {
        let field = format!("files[{number}]");
        if files.iter().any(|(name, _, _)| *name == form.name) {
            return Err(Problem::new(format!("{field}.name"), format!("there is already a file named {}", form.name)));
        }
        let content = content(&field, Some(&form.name), form.text.as_deref(), form.size, number)?;
        size_bytes += content.size_bytes();
        if size_bytes > OPENING_SIZE_LIMIT_BYTES {
            let message = format!("expected at most {OPENING_SIZE_LIMIT_BYTES} bytes in total across all files");
            return Err(Problem::new(field, message));
        }
        files.push((form.name.clone(), content, form.placement()));
    }
    Ok(files)
}

#[cfg(feature = "schema")]
mod schema {
    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

    use super::CopiesForm;

    impl JsonSchema for CopiesForm {
        fn schema_name() -> std::borrow::Cow<'static, str> {
            "Copies".into()
        }

        fn json_schema(_: &mut SchemaGenerator) -> Schema {
            json_schema!({
                "description": "\"every server\", \"one server S1\", \"2 including S1\", or a number of copies on the ring",
                "anyOf": [
                    { "type": "string", "pattern": "^(every server|one server .+|[0-9]+ including .+)$" },
                    { "type": "integer", "minimum": 1, "maximum": 255 },
                ],
            })
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::Scenario;

    #[test]
    fn the_coordinator_has_a_node_on_each_of_its_servers() {
        let count = |fields: &str| {
            let scenario = Scenario::parse("sites.toml", &format!("version = 2\n[cluster]\n{fields}"));
            scenario.map(|scenario| scenario.settings.coordinators).map_err(|error| error.message)
        };
        assert_eq!(count("coordinator_servers = ['S3', 'S1']"), Ok(2));
        assert_eq!(count("coordinator_servers = ['S3', 'S1']\ncoordinators = 3"), Ok(3));
        assert_eq!(count("coordinator_servers = []"), Ok(1));
        for (fields, expected) in [
            ("coordinator_servers = ['S1', 'S2']\ncoordinators = 1", "expected at least 2, because"),
            ("coordinator_servers = ['S1', 'S1']", "S1 is listed twice"),
            ("coordinator_servers = ['S4']", "there is no server S4"),
        ] {
            assert!(count(fields).unwrap_err().starts_with(expected), "{fields}");
        }
    }
}
