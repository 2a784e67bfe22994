//! What safer settings cost.

use std::collections::BTreeSet;

use crate::advice::{REPLICATION_FACTORS, SERVER_COUNTS, enables_semi_sync};
use crate::configuration::Configuration;

/// A sentence lists the costs in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cost {
    Machines,
    Copies,
    BackupStorage,
    LogWrites,
    ZoneLatency,
    MachineLatency,
    RoundTrip,
    Flush,
    Availability,
}

impl Cost {
    fn text(self) -> &'static str {
        match self {
            Self::Machines => "more machines",
            Self::Copies => "storage for more copies",
            Self::BackupStorage => "storage for the backups",
            Self::LogWrites => "more writes to the log",
            Self::ZoneLatency => "the latency between zones",
            Self::MachineLatency => "the latency between machines",
            Self::RoundTrip => "a round trip to a replica for each write",
            Self::Flush => "a flush to disk for each write",
            Self::Availability => "availability while too few replicas are in sync",
        }
    }
}

impl Configuration {
    /// What a setting's present value costs in latency or availability, as a sentence. Empty if it costs neither.
    #[must_use]
    pub fn price(&self, name: &str) -> &'static str {
        match self.costs(name) {
            [Cost::RoundTrip, Cost::Availability] => {
                "Each write also waits for a round trip to a replica, and none is confirmed while too few replicas answer."
            }
            [Cost::RoundTrip] => "Each write also waits for a round trip to a replica.",
            [Cost::Flush] => "Each write waits for a flush to disk.",
            [Cost::Availability] => "No write succeeds while too few replicas are in sync.",
            [.., Cost::MachineLatency] => "Replication takes a round trip between machines.",
            [Cost::ZoneLatency] => "Replication takes a round trip between zones.",
            _ => "",
        }
    }

    /// What the present values of these settings cost together, in one sentence. Empty if no cost is known.
    #[doc(hidden)]
    #[must_use]
    pub fn total_cost(&self, names: &[&str]) -> String {
        let costs: BTreeSet<Cost> = names.iter().flat_map(|name| self.costs(name)).copied().collect();
        let texts: Vec<&str> = costs.into_iter().map(Cost::text).collect();
        match texts.as_slice() {
            [] => String::new(),
            [only] => format!("This costs {only}."),
            [others @ .., last] => format!("This costs {}, and {last}.", others.join(", ")),
        }
    }

    fn costs(&self, name: &str) -> &'static [Cost] {
        let value = self.text(name);
        match name {
            "w" if self.count_of_servers() == 1 => &[Cost::Flush],
            "w" | "wait" | "synchronous_standby_names" | "write_consistency" => &[Cost::RoundTrip, Cost::Availability],
            "synchronous_mode" | "acks" => &[Cost::RoundTrip],
            "synchronous_commit" if self.standby_names().is_some() || self.flag("synchronous_mode") => {
                &[Cost::RoundTrip]
            }
            "synchronous_commit"
            | "fsync"
            | "sync_binlog"
            | "innodb_flush_log_at_trx_commit"
            | "commitlog_sync"
            | "j"
            | "unsafe-no-fsync"
            | "writeConcernMajorityJournalDefault" => &[Cost::Flush],
            "appendfsync" if value == "always" => &[Cost::Flush],
            "log.flush.interval.messages" if value == "1" => &[Cost::Flush],
            "min.insync.replicas"
            | "min-replicas-to-write"
            | "synchronous_mode_strict"
            | "unclean.leader.election.enable" => &[Cost::Availability],
            "rpl_semi_sync_source_timeout" | "rpl_semi_sync_master_timeout"
                if self.number(name) >= i64::from(u32::MAX) =>
            {
                &[Cost::Availability]
            }
            "machines" => &[Cost::Machines, Cost::MachineLatency],
            "zones" => &[Cost::ZoneLatency],
            "backups" | "archive_mode" | "archive_timeout" => &[Cost::BackupStorage],
            "appendonly" | "full_page_writes" | "wal_level" | "use_pg_rewind" | "log_bin" => &[Cost::LogWrites],
            _ if enables_semi_sync(name) && self.flag(name) => &[Cost::RoundTrip],
            _ if SERVER_COUNTS.contains(&name) => &[Cost::Machines],
            _ if REPLICATION_FACTORS.contains(&name) => &[Cost::Copies],
            _ => &[],
        }
    }
}

/// What the safer value of a setting costs, in a few words.
pub(crate) fn brief_cost(name: &str) -> &'static str {
    match name {
        _ if SERVER_COUNTS.contains(&name) || name == "machines" => "more machines",
        _ if REPLICATION_FACTORS.contains(&name) => "more copies to store",
        "zones" => "slower writes across zones",
        "min.insync.replicas" | "synchronous_mode_strict" | "unclean.leader.election.enable" => "less availability",
        _ if name.starts_with("rpl_semi_sync") && !enables_semi_sync(name) => "less availability",
        "backups" | "archive_mode" | "archive_timeout" => "storage for the backups",
        "wal_level" | "max_wal_senders" | "use_pg_rewind" | "log_bin" => "more WAL traffic",
        "synchronous_standby_names" | "wait" | "write_consistency" | "w" => {
            "slower writes, which go unacknowledged while too few replicas answer"
        }
        "gc_grace_seconds" => {
            "tombstones that stay longer, and a node that is down for longer still brings deleted data back"
        }
        "readConcernLevel" => "reads that show a write only once a majority has it",
        _ => "slower writes",
    }
}
