//! Commands that fail and restore servers, disks, clocks, zones and coordinator nodes.

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{Input, UnsyncedIn};
use crate::sim::{Clock, CoordinatorId, DRIFT_LIMIT_PPM, DiskCondition, NodeId, ServerId, ZoneId};
use crate::world::command::error::{CLOCK_OFFSET_LIMIT_US, CommandError, check_slow_factor};
use crate::world::engine::World;
use crate::world::state::coordinators::HostFault;
use crate::world::state::due::Due;
use crate::world::status::ServerStatus;

impl World {
    pub(super) fn crash(&mut self, id: ServerId) -> Result<(), CommandError> {
        // After a crash of its process, a machine can still lose its page cache.
        let had_cache = self.server_mut(id)?.empty_cache(false);
        self.stop_without_cache(id, had_cache)
    }

    fn stop_without_cache(&mut self, id: ServerId, had_cache: bool) -> Result<(), CommandError> {
        let server = self.server_mut(id)?;
        let was_running = server.receives();
        if was_running {
            let unsynced = server.crash();
            self.emit_as_cause(EventKind::ServerCrashed { server: id, unsynced: unsynced || had_cache });
            self.stop_hosted_node(id, HostFault::Stopped);
        }
        if had_cache {
            self.emit(EventKind::UnsyncedLost { server: id });
        }
        if was_running || had_cache { Ok(()) } else { Err(CommandError::AlreadyDown(id)) }
    }

    pub(super) fn crash_process(&mut self, id: ServerId) -> Result<(), CommandError> {
        if !self.server_mut(id)?.receives() {
            return Err(CommandError::AlreadyDown(id));
        }
        self.emit_as_cause(EventKind::ProcessCrashed { server: id });
        self.close_connections(id);
        if self.cluster.settings.policy.control.unsynced_in == UnsyncedIn::Process {
            if self.cluster.settings.policy.control.write_out_after.is_none() {
                return self.crash(id);
            }
            let had_buffer = self.server_mut(id)?.empty_buffer(false);
            return self.stop_without_cache(id, had_buffer);
        }
        self.keep_written(id);
        self.server_mut(id)?.crash();
        self.emit_as_cause(EventKind::ServerCrashed { server: id, unsynced: false });
        self.stop_hosted_node(id, HostFault::Stopped);
        Ok(())
    }

    pub(super) fn kill(&mut self, id: ServerId) -> Result<(), CommandError> {
        // A crashed server can still lose its disk; nothing else can stop twice.
        if self.cluster.status(id)? == ServerStatus::Killed {
            return Err(CommandError::AlreadyDown(id));
        }
        self.server_mut(id)?.kill();
        self.emit_as_cause(EventKind::ServerKilled { server: id });
        self.stop_hosted_node(id, HostFault::DiskLost);
        self.on_disk_lost(id);
        self.plan_replacement(id);
        self.plan_replacement_of_instances(id);
        self.give_up_draining(id);
        Ok(())
    }

    pub(super) fn wipe(&mut self, id: ServerId) -> Result<(), CommandError> {
        let status = self.cluster.status(id)?;
        if status == ServerStatus::Killed {
            return Err(CommandError::AlreadyDown(id));
        }
        self.server_mut(id)?.wipe();
        self.emit_as_cause(EventKind::DiskWiped { server: id });
        self.stop_hosted_node(id, HostFault::DiskLost);
        self.on_disk_lost(id);
        if matches!(status, ServerStatus::Up | ServerStatus::Paused) {
            self.start_server(id);
        }
        Ok(())
    }

    pub(super) fn restart(&mut self, id: ServerId) -> Result<(), CommandError> {
        let with_empty_disk = match self.cluster.status(id)? {
            ServerStatus::Up | ServerStatus::Paused => return Err(CommandError::AlreadyUp(id)),
            ServerStatus::Crashed => false,
            ServerStatus::Killed => true,
        };
        let zone = self.server_mut(id)?.zone();
        let was_dropped_as_voter = self.server_mut(id)?.is_given_up() && self.cluster.elects_leader(MAIN_GROUP);
        // Stored runs and the simple view end an outage one server at a time.
        self.cluster.zones_without_power.remove(&zone);
        self.emit_as_cause(EventKind::ServerRestarted { server: id, with_empty_disk });
        self.start_server(id);
        // It may be the spare that the shards of a killed server are waiting for.
        if was_dropped_as_voter || self.cluster.servers.iter().any(|(_, server)| server.is_given_up()) {
            self.settle_all_members();
        }
        Ok(())
    }

    pub(super) fn pause(&mut self, id: ServerId) -> Result<(), CommandError> {
        if self.cluster.status(id)? != ServerStatus::Up {
            return Err(CommandError::Down(id));
        }
        self.server_mut(id)?.pause();
        self.emit_as_cause(EventKind::ServerPaused { server: id });
        self.stop_hosted_node(id, HostFault::Stopped);
        Ok(())
    }

    pub(super) fn resume(&mut self, id: ServerId) -> Result<(), CommandError> {
        if self.cluster.status(id)? != ServerStatus::Paused {
            return Err(CommandError::NotPaused(id));
        }
        let deferred = self.server_mut(id)?.resume();
        self.emit_as_cause(EventKind::ServerResumed { server: id });
        self.start_hosted_nodes();
        for due in deferred {
            self.queue.push(self.now, due);
        }
        Ok(())
    }

    pub(super) fn rot(&mut self, id: ServerId, name: &str, bit: u64) -> Result<(), CommandError> {
        self.cluster.status(id)?;
        let file = self.cluster.find_file(name)?;
        let group = self.cluster.catalogue.group(file).unwrap_or(MAIN_GROUP);
        let no_copy = || CommandError::NoCopyToRot { server: id, file: name.to_owned() };
        let instance = self.cluster.servers.instance(id, group).ok_or_else(no_copy)?;
        let copy = instance.copy_on_disk(file).ok_or_else(no_copy)?;
        let version = copy.version;
        let size_bytes = copy.size_bytes();
        if size_bytes == 0 {
            return Err(no_copy());
        }
        self.reserve_bytes(size_bytes)?;
        let instance = self.server_mut(id)?.instance_mut(group).ok_or_else(no_copy)?;
        if !instance.rot(file, bit) {
            return Err(no_copy());
        }
        self.emit_as_cause(EventKind::CopyRotted { server: id, file, version });
        Ok(())
    }

    pub(super) fn set_disk(&mut self, id: ServerId, condition: DiskCondition) -> Result<(), CommandError> {
        self.cluster.status(id)?;
        if !condition.is_stalled() {
            check_slow_factor(condition.slow_factor)?;
        }
        let server = self.server_mut(id)?;
        let was_stalled = server.disk_condition().is_stalled();
        server.set_disk_condition(condition);
        self.emit_as_cause(EventKind::DiskChanged { server: id, condition });
        self.with_coordinators(|node, now, out| node.set_full_disk(now, id, condition.full, out));
        if was_stalled {
            self.begin_sync(id);
        }
        Ok(())
    }

    pub(super) fn skew_clock(&mut self, id: ServerId, offset_us: i64, drift_ppm: i32) -> Result<(), CommandError> {
        self.cluster.status(id)?;
        if drift_ppm.abs() > DRIFT_LIMIT_PPM {
            return Err(CommandError::BadDrift(drift_ppm));
        }
        if offset_us.abs() > CLOCK_OFFSET_LIMIT_US {
            return Err(CommandError::BadOffset(offset_us));
        }
        self.server_mut(id)?.clock = Clock::skewed(self.now, offset_us, drift_ppm);
        self.emit_as_cause(EventKind::ClockSkewed { server: id, offset_us, drift_ppm });
        Ok(())
    }

    pub(super) fn zone_outage(&mut self, zone: ZoneId) -> Result<(), CommandError> {
        let in_zone = self.cluster.servers.iter().filter(|(_, server)| server.zone() == zone);
        let powered = in_zone.filter(|(_, server)| server.receives() || server.dirty_cache().is_some());
        let servers: Vec<ServerId> = powered.map(|(id, _)| id).collect();
        if servers.is_empty() {
            return Err(CommandError::ZoneIsDown(zone));
        }
        self.cluster.zones_without_power.insert(zone);
        let outage = self.emit_as_cause(EventKind::ZoneFailed { zone });
        for server in servers {
            self.log.set_cause(Some(outage));
            self.crash(server)?;
        }
        Ok(())
    }

    pub(super) fn zone_return(&mut self, zone: ZoneId) -> Result<(), CommandError> {
        let servers = self.cluster.servers_of(zone, |status| status == ServerStatus::Crashed);
        let had_power = !self.cluster.zones_without_power.remove(&zone);
        if had_power && servers.is_empty() {
            return Err(CommandError::ZoneIsUp(zone));
        }
        let power = self.emit_as_cause(EventKind::ZoneReturned { zone });
        for server in servers {
            self.log.set_cause(Some(power));
            self.restart(server)?;
        }
        Ok(())
    }

    pub(super) fn crash_coordinator(&mut self, id: CoordinatorId) -> Result<(), CommandError> {
        if !self.cluster.coordinators.status(id).ok_or(CommandError::NoSuchNode(NodeId::Coordinator(id)))? {
            return Err(CommandError::CoordinatorDown(id));
        }
        self.cluster.coordinators.crash(id);
        self.emit_as_cause(EventKind::CoordinatorCrashed { node: id });
        Ok(())
    }

    pub(super) fn restart_coordinator(&mut self, id: CoordinatorId) -> Result<(), CommandError> {
        if self.cluster.coordinators.status(id).ok_or(CommandError::NoSuchNode(NodeId::Coordinator(id)))? {
            return Err(CommandError::CoordinatorUp(id));
        }
        if let Some(server) = self.cluster.stopped_host(id) {
            return Err(CommandError::HostDown { node: id, server });
        }
        self.start_coordinator_node(id);
        self.start_hosted_nodes();
        Ok(())
    }

    /// The operating system closes the connections of a crashed process, so its peers need no timeout.
    /// They notice after a round trip, when the last messages of the process have usually arrived.
    fn close_connections(&mut self, peer: ServerId) {
        if self.cluster.settings.policy.control.notice_disconnects {
            let at = self.now + self.cluster.settings.timing().round_trips(1);
            for server in self.cluster.servers.ids().filter(|server| *server != peer) {
                self.queue.push(at, Due::Disconnected { server, peer });
            }
        }
    }

    pub(crate) fn on_disconnected(&mut self, id: ServerId, peer: ServerId) {
        if self.cluster.can_receive(peer.into()) || self.cluster.network.is_cut(peer.into(), id.into()) {
            return;
        }
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        if server.runs_or_defers(|| Due::Disconnected { server: id, peer }) {
            self.with_all_instances(id, || Input::Disconnected(peer));
        }
    }
}
