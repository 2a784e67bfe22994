//! Maps each system's settings onto a scenario's. Where the mapping is not exact, it errs towards losing data.

mod cassandra;
mod etcd;
mod kafka;
mod limits;
mod mongodb;
mod mysql;
mod patroni;
mod postgresql;
mod redis;
mod table;

use self::table::{DAY, HOUR, SECOND, Table};
use crate::configuration::{Configuration, SettingError};
use crate::system::System;

/// How long Linux keeps a dirty page by default: it expires after 30 s, and the flusher wakes every 5 s.
const WRITEBACK: u64 = 35 * SECOND;

/// A system's own words. A word is empty if the system has no such role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Words {
    /// The server that takes writes.
    pub leader: &'static str,
    /// A server that replicates them.
    pub follower: &'static str,
    /// Any server.
    pub server: &'static str,
    /// One write.
    pub write: &'static str,
    /// What appoints the leader.
    pub coordinator: &'static str,
}

/// A system's configuration in the simulator's terms.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Preset {
    /// The names of the servers, beginning with the first leader. Each has a zone of its own.
    pub servers: Vec<String>,
    /// The system's own words.
    pub words: Words,
    /// Whether an operator has to promote a server.
    pub is_failover_manual: bool,
    /// The usual upper bound on the time from a leader's failure, or from a manual promotion, to a new leader.
    pub failover_micros: u64,
    /// The longest timeout after which a silent server is given up.
    pub longest_timer_micros: u64,
    /// How long an acknowledged write can remain unsynced, or `u64::MAX` if it is never synced.
    pub unsynced_micros: u64,
    /// Whether the application counts a write as done once it is sent. Writes that fail are then lost too.
    pub is_fire_and_forget: bool,
    /// How long the leader can keep an acknowledged write to itself, before it reaches a disk or a replica.
    pub write_delay_micros: u64,
    /// Whether the time between two syncs depends on the load, so that `unsynced_micros` is no limit.
    pub has_unbounded_sync: bool,
    /// The number of servers and arbiters that elect the leader, if the coordinator only stands for their majority.
    pub voters: Option<usize>,
    /// Whether only an operator can choose a leader once all the servers that were in sync have lost their disks.
    pub promotes_only_in_sync: bool,
    /// The number of zones that the real servers are spread over.
    pub zones: usize,
    /// Whether all servers share one machine.
    pub is_on_one_machine: bool,
    /// Whether the loss of one zone can stop the coordinator.
    pub zone_takes_coordinator: bool,
    /// How a real failover can lose a write that a simulated one keeps, in a sentence or not at all.
    pub failover_caveat: &'static str,
    /// How the real system differs after a replica has been cut off for long, in a sentence or not at all.
    pub lag_caveat: &'static str,
    /// Why a real failover may not happen when the leader's machine fails, in sentences or not at all.
    pub outage_caveat: &'static str,
    /// What the simulation leaves out, in sentences.
    pub left_out: Vec<&'static str>,
    /// How the preset was checked.
    pub checked: &'static str,
    cluster: Table,
    protocol: Table,
    policy: Table,
    client: Table,
    backups: Vec<Table>,
}

impl Configuration {
    /// Maps the configuration onto the simulator.
    ///
    /// # Errors
    /// If the settings conflict, or no write could succeed with them.
    pub fn preset(&self) -> Result<Preset, SettingError> {
        self.undescribed_preset().map(|preset| limits::described(self, preset))
    }

    /// [`Self::preset`] without its sentences, for code that should not link them.
    #[doc(hidden)]
    pub fn undescribed_preset(&self) -> Result<Preset, SettingError> {
        self.check()?;
        match self.system() {
            System::PostgreSql => postgresql::preset(self),
            System::Patroni => patroni::preset(self),
            System::Kafka => kafka::preset(self),
            System::Redis => redis::preset(self),
            System::Etcd => Ok(etcd::preset(self)),
            System::Cassandra => cassandra::preset(self),
            System::MySql | System::MariaDb => Ok(mysql::preset(self)),
            System::MongoDb => mongodb::preset(self),
        }
    }

    /// The settings to simulate if no machine stops, where these would overstate the loss.
    #[doc(hidden)]
    #[must_use]
    pub fn while_machines_run(&self) -> Option<Self> {
        match self.system() {
            // The binary log is in the page cache, which outlives the process.
            System::MySql | System::MariaDb if self.number("innodb_flush_log_at_trx_commit") == 0 => {
                Some(self.with_constant("sync_binlog", "1"))
            }
            // An operator can have the current segment archived.
            _ if self.flag("archive_mode") && !self.flag("archive_timeout") => {
                Some(self.with_constant("archive_timeout", "1min"))
            }
            _ => None,
        }
    }

    fn with_constant(&self, name: &'static str, value: &'static str) -> Self {
        let mut changed = self.clone();
        changed.set(name, value).expect("the constant is valid for this system");
        changed
    }

    pub(crate) fn count(&self, name: &str) -> usize {
        usize::try_from(self.number(name)).unwrap_or(usize::MAX)
    }
}

/// Rejects a setting that waits for more servers than there are.
fn check_enough(name: &str, needed: usize, available: usize, cure: &str) -> Result<(), SettingError> {
    if needed <= available {
        return Ok(());
    }
    let servers = if needed == 1 { "server" } else { "servers" };
    let problem = format!("`{name}` waits for {needed} {servers} out of {available}, which can never succeed");
    Err(SettingError::new(name, format!("{problem}; change it, or raise `{cure}`")))
}

impl Preset {
    fn new(configuration: &Configuration, words: Words, prefix: &str, servers: usize) -> Self {
        let schedule = configuration.text("backups");
        let interval = match schedule {
            "hourly" => Some(HOUR),
            "nightly" => Some(DAY),
            "weekly" => Some(7 * DAY),
            _ => None,
        };
        let backup = interval.map(|every| {
            let mut backup = Table::default();
            backup.word("name", schedule).lifetime("every", every);
            backup
        });
        Self {
            servers: (1..=servers).map(|number| format!("{prefix}{number}")).collect(),
            words,
            is_failover_manual: false,
            failover_micros: 0,
            longest_timer_micros: 0,
            unsynced_micros: 0,
            is_fire_and_forget: false,
            write_delay_micros: 0,
            has_unbounded_sync: false,
            voters: None,
            promotes_only_in_sync: false,
            zones: configuration.count("zones"),
            is_on_one_machine: configuration.text("machines") == "one",
            zone_takes_coordinator: configuration.count("zones") < 3,
            failover_caveat: "",
            lag_caveat: "",
            outage_caveat: "",
            left_out: Vec::new(),
            checked: "",
            cluster: Table::default(),
            protocol: Table::default(),
            policy: Table::default(),
            client: Table::default(),
            backups: Vec::from_iter(backup),
        }
    }

    /// A primary streams its log without waiting for earlier acks, and gives up on a replica after `timeout`.
    fn stream_log(&mut self, timeout: u64) {
        self.protocol.word("name", "primary-replica").set("window", 10_000).set("log_limit", 100_000);
        self.protocol.time("resend_after", 2 * SECOND).time("drop_after", timeout);
        self.policy.set("send_after_sync", true).set("serve_unconfirmed", true);
        if timeout < DAY {
            self.longest_timer_micros = self.longest_timer_micros.max(timeout);
        }
    }

    fn fail_over_automatically(&mut self, heartbeat: u64, timeout: u64) {
        self.policy.time("heartbeat_every", heartbeat).timeout("detector", timeout);
        self.failover_micros = timeout.min(DAY) + heartbeat.min(DAY);
        self.longest_timer_micros = self.longest_timer_micros.max(timeout.min(DAY));
    }

    /// The coordinator stands for the operator, who doesn't stop the old primary.
    fn fail_over_manually(&mut self) {
        self.policy.time("heartbeat_every", SECOND).timeout("detector", 10 * SECOND);
        self.policy.word("failover", "manual").set("keep_old_primary", true);
        self.is_failover_manual = true;
        self.failover_micros = 3 * SECOND;
        self.words.coordinator = "operator";
    }

    /// Writes are acknowledged before they are synced. An interval of more than a day counts as never.
    fn sync_every(&mut self, interval: u64) {
        self.unsynced_micros = if interval > DAY { u64::MAX } else { interval };
        if interval > DAY {
            self.policy.word("sync", "never");
        } else {
            self.policy.time("sync", interval);
        }
    }

    /// The tables of a scenario that has no `[system]` and plays the same.
    #[must_use]
    pub fn to_toml(&self) -> String {
        let Self { servers, cluster, protocol, policy, client, .. } = self;
        let mut text = format!(
            "[cluster]\nservers = {}\nnames = {}\n{cluster}\n{HARDWARE}\n[protocol]\n{protocol}\n[policy]\n{policy}\n[[clients]]\n{client}",
            servers.len(),
            table::list(servers),
        );
        text.extend(self.backups.iter().map(|backup| format!("\n[[backups]]\n{backup}")));
        text
    }
}

/// Zones of one region, with SSDs.
const HARDWARE: &str = r#"[network]
within_zone = { least = "200 us", mean_above = "50 us" }
between_zones = { least = "1 ms", mean_above = "200 us" }
outside_zones = { least = "500 us", mean_above = "100 us" }

[disk]
sync_time = { least = "1 ms", mean_above = "200 us" }
"#;
