//! The number of servers, which each system counts by a setting of its own.

use crate::configuration::{Configuration, SettingError};

impl Configuration {
    /// Sets how many servers hold the data, the primary included.
    ///
    /// # Errors
    /// If the system's preset can't have that many.
    #[doc(hidden)]
    pub fn set_servers(&mut self, servers: usize) -> Result<(), SettingError> {
        for setting in self.system().settings() {
            let count = match setting.name {
                "standbys" | "replicas" => servers.saturating_sub(1),
                "members" | "brokers" | "nodes" | "default.replication.factor" | "replication_factor" => servers,
                _ => continue,
            };
            self.set(setting.name, &count.to_string())?;
        }
        Ok(())
    }
}
