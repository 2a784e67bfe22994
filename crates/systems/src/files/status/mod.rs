//! For each system, a command that asks a running server for its status, and the reader of its output.

mod cassandra;
mod client_errors;
mod etcd;
mod kafka;
mod lag;
mod mongodb;
mod mysql;
mod patroni;
mod postgresql;
mod redis;

use super::REPLICAS_LIMIT;
use super::fault_kind::FaultKind;
use super::file::File;
use super::forms::{Extract, live};
use super::reading::FileError;
use super::syntax::listing;
use crate::system::System;

const SERVERS_LIMIT: usize = 100;
const VERSION_BYTES_LIMIT: usize = 12;
/// Stands for the address of the server that was asked.
const OWN_HOST: &str = "localhost";
const NEVER_TRIED: &str = "The reader of this status was never tried against a running server.";
const INCOMPLETE: &str = "This output is incomplete. Give all of it, and check that the command reports no error.";

impl System {
    /// A read-only shell command for the system's own client. It prints the version, the settings in effect and the
    /// state of replication, and no secret. [`read_files`](crate::read_files) takes its output.
    #[must_use]
    pub fn status_command(self) -> String {
        match self {
            Self::PostgreSql => postgresql::COMMAND.to_owned(),
            Self::Patroni => format!("({} && {})", patroni::COMMAND, postgresql::COMMAND),
            Self::MySql => mysql::command("mysql", "SHOW REPLICAS"),
            Self::MariaDb => mysql::command("mariadb", "SHOW REPLICA HOSTS"),
            Self::Redis => redis::COMMAND.to_owned(),
            Self::MongoDb => mongodb::COMMAND.to_owned(),
            Self::Etcd => etcd::COMMAND.to_owned(),
            Self::Kafka => kafka::COMMAND.to_owned(),
            Self::Cassandra => cassandra::COMMAND.to_owned(),
        }
    }

    /// Where to run [`Self::status_command`], as words that follow "on".
    #[must_use]
    pub const fn status_server(self) -> &'static str {
        match self {
            Self::PostgreSql | Self::Patroni | Self::MariaDb | Self::MongoDb => "the primary",
            Self::MySql => "the source",
            Self::Redis => "the master",
            _ => "any server",
        }
    }
}

/// Reads what a client has printed: a status, or else a listing of settings. None if the text is neither.
pub(super) fn extract<'a>(file: &'a File<'a>, wanted: Option<System>) -> Result<Option<Extract<'a>>, FileError> {
    let lines = listing::lines(file);
    let readers = [mysql::extract, redis::extract, mongodb::extract, etcd::extract, kafka::extract, cassandra::extract];
    let status =
        postgresql::extract(file, &lines, wanted).or_else(|| readers.iter().find_map(|read| read(file, &lines)));
    if status.is_some() {
        return Ok(status);
    }
    let settings = live::extract(file, wanted)?;
    if settings.is_none() {
        client_errors::refuse(file)?;
    }
    Ok(settings)
}

/// Keeps only the version's number, since the rest is free text.
fn observe_version(text: &str, extract: &mut Extract) {
    let number = text.split(|letter: char| !letter.is_ascii_digit() && letter != '.').next().unwrap_or_default();
    let number = number.trim_end_matches('.');
    let number = number.get(..VERSION_BYTES_LIMIT).unwrap_or(number);
    if number.is_empty() {
        extract.gap(1, INCOMPLETE, None);
    }
    extract.observed_version = Some(if number.is_empty() { extract.system.version() } else { number }.to_owned());
}

/// The host of a URL or an address, with one name for all of loopback.
fn host(address: &str) -> &str {
    let address = address.rsplit("//").next().unwrap_or_default();
    let host = address
        .rsplit_once(':')
        .filter(|(host, _)| !host.contains(':') || host.ends_with(']'))
        .map_or(address, |(host, _)| host);
    if host.starts_with("127.") || matches!(host, "" | "::1" | "[::1]") { OWN_HOST } else { host }
}

/// Takes the addresses of all servers. Different ones prove nothing, since containers on one machine have those too.
fn observe_machines<'t>(line: usize, addresses: impl Iterator<Item = &'t str>, extract: &mut Extract) {
    let hosts: Vec<&str> = addresses.map(host).take(SERVERS_LIMIT).collect();
    if hosts.len() > 1 && hosts.iter().all(|host| *host == hosts[0]) {
        extract.give(line, "address", "machines", "one");
        extract.warn(line, "Servers with one address count as one machine. If that address is a proxy's, `machines` should be separate.");
    } else if (1..hosts.len()).any(|index| hosts[..index].contains(&hosts[index])) {
        extract.gap(
            line,
            "Some servers have the same address. Set `machines` to one, or to separate if that is a proxy's.",
            Some("machines"),
        );
    }
}

/// Reports a state that the model can't start from. The answer is then for the cluster once it is repaired.
fn report_stalled(kind: FaultKind, line: usize, problem: &str, extract: &mut Extract) {
    extract.present_fault(kind, &format!("{problem}."));
    extract.gap(
        line,
        "The server's present state is not simulated, so the answer is for the cluster once it is repaired.",
        None,
    );
}

/// Takes the number of replicas. If writes need more, the repaired cluster is assumed to have those.
fn observe_replicas(line: usize, key: &'static str, name: &'static str, count: ReplicaCount, extract: &mut Extract) {
    if count.needed > count.connected {
        extract.suggest(line, name, count.needed.min(REPLICAS_LIMIT));
        extract.difference(&format!("Connected {name}: {}. The answer assumes {}.", count.connected, count.needed));
    } else {
        extract.give(line, key, name, count.connected.min(REPLICAS_LIMIT));
    }
}

#[derive(Clone, Copy)]
struct ReplicaCount {
    connected: usize,
    needed: usize,
}

/// Reports voters that are down. The model counts only the others, which is exact if they need the same majority.
fn report_voters(line: usize, up: usize, all: usize, extract: &mut Extract) {
    if up / 2 != all / 2 {
        extract.gap(line, "The members that are down still count for a majority, which is not simulated.", None);
    }
    if up < all {
        extract.difference(&format!("Only {up} of the {all} voting members are up, so the answer counts only those."));
    }
}
