//! Rules that involve several settings.

use crate::configuration::{Configuration, SettingError};
use crate::system::System;

fn require(holds: bool, name: &str, rule: &str, related: &[&'static str]) -> Result<(), SettingError> {
    if holds {
        return Ok(());
    }
    Err(SettingError { related: related.to_vec(), ..SettingError::new(name, format!("`{name}` must be {rule}")) })
}

impl Configuration {
    /// Checks that the settings fit together.
    ///
    /// # Errors
    /// If the system would not run with these values, or there are too few servers for them.
    pub fn check(&self) -> Result<(), SettingError> {
        match self.system() {
            System::PostgreSql => self.check_postgresql(),
            System::Patroni => {
                let least = self.number("loop_wait") + 2 * self.number("retry_timeout");
                let rule = format!("at least `loop_wait` + 2 × `retry_timeout`, which is {least}");
                require(self.number("ttl") >= least, "ttl", &rule, &["loop_wait", "retry_timeout"])?;
                self.check_postgresql()
            }
            System::Kafka => self.at_most("default.replication.factor", "brokers"),
            System::Redis | System::MariaDb | System::MongoDb => Ok(()),
            System::MySql => require(
                self.flag("log_bin") || !self.flag("replicas"),
                "log_bin",
                "ON, unless `replicas` is 0",
                &["replicas"],
            ),
            System::Etcd => {
                let least = 5 * self.number("heartbeat-interval");
                let rule = format!("at least 5 × `heartbeat-interval`, which is {least}");
                require(self.number("election-timeout") >= least, "election-timeout", &rule, &["heartbeat-interval"])
            }
            System::Cassandra => self.at_most("replication_factor", "nodes"),
        }
    }

    fn check_postgresql(&self) -> Result<(), SettingError> {
        let is_wal_read = self.flag("archive_mode") || self.number("max_wal_senders") > 0;
        let rule = "replica or logical, unless `max_wal_senders` is 0 and `archive_mode` is off";
        require(
            self.text("wal_level") != "minimal" || !is_wal_read,
            "wal_level",
            rule,
            &["max_wal_senders", "archive_mode"],
        )?;
        self.at_most("standbys", "max_wal_senders")
    }

    fn at_most(&self, name: &str, limit: &'static str) -> Result<(), SettingError> {
        let most = self.number(limit);
        require(self.number(name) <= most, name, &format!("at most `{limit}`, which is {most}"), &[limit])
    }
}
