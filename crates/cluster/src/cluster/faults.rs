//! Faults, and the commands that end them. None lets time pass.

use replicarium_engine::sim::DiskCondition;
use replicarium_engine::world::Command;
use replicarium_scenario::toml_string;

use super::{Cluster, toml_list};
use crate::error::Error;

impl Cluster {
    /// Stops a server and destroys its disk.
    pub fn kill(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("kill", server)
    }

    /// Cuts the power of a server or of the `coordinator`. Its disk keeps what was synced.
    pub fn crash(&mut self, node: &str) -> Result<(), Error> {
        self.execute_on("crash", node)
    }

    /// Stops only a server's process, so its page cache survives.
    pub fn crash_process(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("crash_process", server)
    }

    /// Starts a crashed server or `coordinator` from its disk, or a killed server with an empty one.
    pub fn restart(&mut self, node: &str) -> Result<(), Error> {
        self.execute_on("restart", node)
    }

    /// Freezes a server, as a long garbage collection does.
    pub fn pause(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("pause", server)
    }

    /// Lets a paused server continue.
    pub fn resume(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("resume", server)
    }

    /// Erases a server's disk. A running server restarts at once.
    pub fn wipe(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("wipe", server)
    }

    /// Makes a server's election timer expire now.
    pub fn force_timeout(&mut self, server: &str) -> Result<(), Error> {
        self.execute_on("force_timeout", server)
    }

    /// Cuts the power of every server in a zone.
    pub fn zone_outage(&mut self, zone: &str) -> Result<(), Error> {
        self.execute_on("zone_outage", zone)
    }

    /// Restores a zone's power, and restarts its crashed servers.
    pub fn zone_return(&mut self, zone: &str) -> Result<(), Error> {
        self.execute_on("zone_return", zone)
    }

    /// Cuts the link between two nodes, such as `S1`, `coordinator` or `client 1`.
    pub fn cut(&mut self, first: &str, second: &str) -> Result<(), Error> {
        self.execute_entry(&format!("cut = {}", toml_list([first, second])))
    }

    /// Cuts one direction of a link.
    pub fn cut_one_way(&mut self, from: &str, to: &str) -> Result<(), Error> {
        self.execute_entry(&format!("cut_one_way = {}", toml_list([from, to])))
    }

    /// Restores a link that was cut.
    pub fn heal(&mut self, first: &str, second: &str) -> Result<(), Error> {
        self.execute_entry(&format!("heal = {}", toml_list([first, second])))
    }

    /// Loses the oldest message in flight on a link, or else the next one.
    pub fn drop_message(&mut self, from: &str, to: &str) -> Result<(), Error> {
        self.execute_entry(&format!("drop_message = {}", toml_list([from, to])))
    }

    /// Cuts these nodes off from all others, including the coordinator and the clients.
    pub fn partition(&mut self, side: impl IntoIterator<Item = impl AsRef<str>>) -> Result<(), Error> {
        self.execute_entry(&format!("partition = {}", toml_list(side)))
    }

    /// Multiplies a link's latency. This replaces an earlier loss of messages.
    pub fn slow_link(&mut self, first: &str, second: &str, factor: u16) -> Result<(), Error> {
        self.set_link(first, second, &format!("slow_factor = {factor}"))
    }

    /// Makes a link lose a share of its messages. This replaces an earlier slowdown.
    pub fn lose_messages(&mut self, first: &str, second: &str, percent: u8) -> Result<(), Error> {
        self.set_link(first, second, &format!("loss_percent = {percent}"))
    }

    /// Restores every cut, slow or lossy link.
    pub fn heal_all(&mut self) -> Result<(), Error> {
        self.execute(vec![Command::HealAll]).map(drop)
    }

    /// Silently flips a bit in a server's copy of a file.
    pub fn rot(&mut self, server: &str, file: &str) -> Result<(), Error> {
        self.execute_entry(&format!("rot = {{ server = {}, file = {} }}", toml_string(server), toml_string(file)))
    }

    /// Multiplies the time that a server's syncs take.
    pub fn slow_disk(&mut self, server: &str, factor: u16) -> Result<(), Error> {
        self.add_disk_fault(server, &format!("slow_factor = {factor}"))
    }

    /// Makes a server's disk refuse writes.
    pub fn fill_disk(&mut self, server: &str) -> Result<(), Error> {
        self.add_disk_fault(server, "full = true")
    }

    /// Keeps a server's disk from syncing.
    pub fn stall_disk(&mut self, server: &str) -> Result<(), Error> {
        self.add_disk_fault(server, "stalled = true")
    }

    /// Returns a full, slow or stalled disk to normal.
    pub fn repair_disk(&mut self, server: &str) -> Result<(), Error> {
        self.execute_entry(&disk_entry(server, "full = false"))
    }

    /// Sets a server's clock ahead by so many milliseconds, or behind if they are negative.
    pub fn skew_clock(&mut self, server: &str, offset_ms: i32) -> Result<(), Error> {
        self.execute_entry(&format!("clock = {{ server = {}, offset = \"{offset_ms} ms\" }}", toml_string(server)))
    }

    fn execute_on(&mut self, verb: &str, target: &str) -> Result<(), Error> {
        self.execute_entry(&format!("{verb} = {}", toml_string(target)))
    }

    /// The engine's command replaces a disk's condition, so it has to repeat the other faults.
    fn add_disk_fault(&mut self, server: &str, fault: &str) -> Result<(), Error> {
        let mut commands = self.parse_entry(&disk_entry(server, fault))?;
        if let [Command::SetDisk { server, condition }] = &mut commands[..]
            && let Some(before) = self.session.world().disk_condition(*server)
        {
            if condition.full || before.is_stalled() {
                condition.slow_factor = before.slow_factor;
            }
            condition.full |= before.full;
            // *Why* would take a repetition for a second cause.
            if *condition == before && *condition != DiskCondition::default() {
                return Ok(());
            }
        }
        self.execute(commands).map(drop)
    }

    fn set_link(&mut self, from: &str, to: &str, quality: &str) -> Result<(), Error> {
        self.execute_entry(&format!("link = {{ from = {}, to = {}, {quality} }}", toml_string(from), toml_string(to)))
    }
}

fn disk_entry(server: &str, condition: &str) -> String {
    format!("disk = {{ server = {}, {condition} }}", toml_string(server))
}
