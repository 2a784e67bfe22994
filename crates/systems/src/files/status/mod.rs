//! For each system, a command that asks a running server for its status, and the reader of its output.

mod cassandra;
mod etcd;
mod kafka;
mod mongodb;
mod mysql;
mod postgresql;
mod redis;

use super::file::File;
use super::forms::{Unit, live};
use crate::system::System;

type Lines<'t> = [(usize, &'t str)];

const INCOMPLETE: &str = "This output is incomplete. Give all of it, and check that the command reports no error.";

impl System {
    /// A read-only shell command for the system's own client. It prints the version, the settings in effect and the
    /// state of replication, and no secret. [`read_files`](crate::read_files) takes its output.
    #[must_use]
    pub fn status_command(self) -> String {
        match self {
            Self::PostgreSql => postgresql::COMMAND.to_owned(),
            Self::Patroni => format!("({} && {})", postgresql::PATRONI_COMMAND, postgresql::COMMAND),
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
            Self::PostgreSql | Self::Patroni | Self::MariaDb => "the primary",
            Self::MySql => "the source",
            Self::Redis => "the master",
            _ => "any server",
        }
    }
}

/// None if the text is no server's status.
pub(super) fn unit<'a>(file: &'a File<'a>, wanted: Option<System>) -> Option<Unit<'a>> {
    let lines = live::lines(file);
    let readers = [mysql::unit, redis::unit, mongodb::unit, etcd::unit, kafka::unit, cassandra::unit];
    postgresql::unit(file, &lines, wanted).or_else(|| readers.iter().find_map(|read| read(file, &lines)))
}

/// Keeps only the version's number, since the rest is free text.
fn observe_version(text: &str, unit: &mut Unit) {
    let number = text.split(|letter: char| !letter.is_ascii_digit() && letter != '.').next().unwrap_or_default();
    let number = number.trim_end_matches('.').get(..12).unwrap_or(number.trim_end_matches('.'));
    if number.is_empty() {
        unit.gap(1, INCOMPLETE, None);
    }
    unit.observed_version = Some(if number.is_empty() { unit.system.version() } else { number }.to_owned());
}

/// The host of a URL or an address, with one name for all of loopback.
fn host(address: &str) -> &str {
    let address = address.rsplit("//").next().unwrap_or_default();
    let host = address
        .rsplit_once(':')
        .filter(|(host, _)| !host.contains(':') || host.ends_with(']'))
        .map_or(address, |(host, _)| host);
    if host.starts_with("127.") || matches!(host, "" | "::1" | "[::1]") { "localhost" } else { host }
}

/// Takes the addresses of all servers. Different ones prove nothing, since containers on one machine have those too.
fn observe_machines<'t>(line: usize, addresses: impl Iterator<Item = &'t str>, unit: &mut Unit) {
    let hosts: Vec<&str> = addresses.map(host).take(100).collect();
    if hosts.len() > 1 && hosts.iter().all(|host| *host == hosts[0]) {
        unit.give(line, "address", "machines", "one");
        unit.warn(line, "Servers with one address count as one machine. If that address is a proxy's, `machines` should be separate.");
    } else if (1..hosts.len()).any(|index| hosts[..index].contains(&hosts[index])) {
        unit.gap(
            line,
            "Some servers have the same address. Set `machines` to one, or to separate if that is a proxy's.",
            Some("machines"),
        );
    }
}

/// Reports a state that the model can't start from. The answer is then for the cluster once it is repaired.
fn report_stalled(line: usize, problem: &str, unit: &mut Unit) {
    unit.differ(&format!("{problem}."));
    unit.gap(
        line,
        "The server's present state is not simulated, so the answer is for the cluster once it is repaired.",
        None,
    );
}

/// Reports voters that are down. The model counts only the others, which is exact if they need the same majority.
fn report_voters(line: usize, up: usize, all: usize, unit: &mut Unit) {
    let problem = format!("Only {up} of the {all} voting members are up");
    if up / 2 != all / 2 {
        unit.gap(line, "The members that are down still count for a majority, which is not simulated.", None);
    }
    if up < all {
        unit.differ(&format!("{problem}, so the answer counts only those."));
    }
}
