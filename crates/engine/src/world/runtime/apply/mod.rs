//! Validates and applies commands.

mod faults;
mod files;
mod rules;

use crate::event::EventKind;
use crate::sim::{ClientId, OperationId, ServerId, Time};
use crate::world::command::error::CommandError;
use crate::world::command::{Command, FileRequest};
use crate::world::engine::World;
use crate::world::network::{FaultyNetwork, LinkChange};
use crate::world::requests::CLIENT;
use crate::world::requests::operations::Requester;
use crate::world::state::server::Server;

impl World {
    /// Applies a command now. Returns the client operation that it started, if any.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply(&mut self, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.apply_as(CLIENT, command)
    }

    /// Like [`Self::apply`], with this client sending any request.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply_as(&mut self, client: ClientId, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.log.set_cause(None);
        match command {
            Command::Write { file, content, placement } => {
                self.request(client.into(), None, FileRequest::Write { file, content, placement })
            }
            Command::Read { file, from } => self.request(client.into(), None, FileRequest::Read { file, from }),
            Command::Delete { file } => self.request(client.into(), None, FileRequest::Delete { file }),
            Command::ByClient { client, via, request } => {
                self.cluster.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.request(client.into(), via, request)
            }
            Command::WithOptions { client, via, request, options } => {
                self.cluster.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.check_options(&request, options)?;
                self.request(Requester { client, options }, via, request)
            }
            Command::Call { service } => self.call(client, &service).map(Some),
            // The plan belongs to the session.
            Command::EndPlan => Ok(None),
            command => {
                let assigns_copies = matches!(command, Command::SetCopies { .. } | Command::RemoveServer { .. });
                let is_about_one_file = matches!(command, Command::SetCopies { .. });
                self.record_all_discarded();
                self.operate(command)?;
                if !is_about_one_file {
                    self.wake_all_groups();
                }
                // Any fault or repair may change which servers can take a copy.
                if !assigns_copies {
                    self.reassign_copies(None);
                }
                self.check_restore_source();
                Ok(None)
            }
        }
    }

    /// Applies an operator's action or a fault.
    fn operate(&mut self, command: Command) -> Result<(), CommandError> {
        let now = self.now;
        match command {
            // `apply_as` handles these.
            Command::Write { .. }
            | Command::Read { .. }
            | Command::Delete { .. }
            | Command::Call { .. }
            | Command::EndPlan
            | Command::ByClient { .. }
            | Command::WithOptions { .. } => Ok(()),
            Command::AddServer { zone } => self.add_server(zone),
            Command::RemoveServer { server } => self.remove_server(server),
            Command::SetCopies { file, copies, server } => {
                self.set_copies(self.cluster.find_file(&file)?, copies, server)
            }
            Command::Crash { server } => self.crash(server),
            Command::CrashProcess { server } => self.crash_process(server),
            Command::Kill { server } => self.kill(server),
            Command::Restart { server } => self.restart(server),
            Command::Pause { server } => self.pause(server),
            Command::Resume { server } => self.resume(server),
            Command::Wipe { server } => self.wipe(server),
            Command::Rot { server, file, bit } => self.rot(server, &file, bit),
            Command::SetDisk { server, condition } => self.set_disk(server, condition),
            Command::SkewClock { server, offset_us, drift_ppm } => self.skew_clock(server, offset_us, drift_ppm),
            Command::ZoneOutage { zone } => self.zone_outage(zone),
            Command::ZoneReturn { zone } => self.zone_return(zone),
            Command::CrashCoordinator { node } => self.crash_coordinator(node),
            Command::RestartCoordinator { node } => self.restart_coordinator(node),
            Command::Promote { server } => self.promote(server),
            Command::SetPolicy { changes } => self.set_policy(changes),
            Command::SetWorkload { client, rate_per_second_hundredths, read_percent } => {
                self.set_workload(client, rate_per_second_hundredths, read_percent)
            }
            Command::BeginChaos { faults, span } => self.begin_chaos(&faults, span),
            Command::EndChaos => self.end_chaos(),
            Command::Restore { backup, to } => self.start_restore(None, backup.as_deref(), to),
            Command::RestoreFile { file, backup, to } => {
                self.start_restore(Some(self.cluster.find_file(&file)?), backup.as_deref(), to)
            }
            Command::Backup { backup, action } => self.change_backup(backup, action),
            Command::ForceTimeout { server } => self.cluster.check_up(server).and_then(|()| self.force_timeout(server)),
            Command::ForceConfiguration { server } => {
                self.cluster.check_up(server).and_then(|()| self.force_configuration(server))
            }
            Command::DropMessage { from, to, message } => {
                self.change_links(|network| network.drop_message(now, (from, to), message))
            }
            Command::CutLink { first, second } => self.change_links(|network| network.cut_link(now, first, second)),
            Command::CutOneWay { from, to } => self.change_links(|network| network.cut_one_way(now, from, to)),
            Command::HealLink { first, second } => self.change_links(|network| network.heal_link(first, second)),
            Command::Partition { side, direction } => {
                self.change_links(|network| network.partition(now, side, direction))
            }
            Command::SetLink { from, to, both_ways, quality } => {
                self.change_links(|network| network.set_link((from, to), both_ways, quality))
            }
            Command::HealAll => self.change_links(FaultyNetwork::heal_all),
        }
    }

    /// When a write first exceeded the run's content budget, if one has.
    #[must_use]
    pub fn out_of_room_at(&self) -> Option<Time> {
        self.contents.ran_out_at()
    }

    /// Whether a write has exceeded the run's content budget.
    #[must_use]
    pub fn is_out_of_room(&self) -> bool {
        self.out_of_room_at().is_some()
    }

    /// Records that a write was skipped because of the content budget, so the run no longer follows its plan.
    pub fn run_out_of_room(&mut self) {
        self.contents.run_out(self.now);
    }

    /// Records that a planned command was refused. There is no caller to return the error to, so it becomes an event.
    pub fn record_refusal(&mut self, command: String, reason: &CommandError) {
        self.log.set_cause(None);
        self.emit(EventKind::CommandRefused { command, reason: reason.to_string() });
    }

    /// Charges a new content to the budget, if it fits.
    pub(crate) fn reserve_bytes(&mut self, size_bytes: u64) -> Result<(), CommandError> {
        if self.contents.spend(size_bytes) { Ok(()) } else { Err(CommandError::TooManyBytes) }
    }

    fn server_mut(&mut self, server: ServerId) -> Result<&mut Server, CommandError> {
        self.cluster.servers.get_mut(server).ok_or(CommandError::NoSuchServer(server))
    }

    fn change_links(
        &mut self,
        change: impl FnOnce(&mut FaultyNetwork) -> Result<LinkChange, CommandError>,
    ) -> Result<(), CommandError> {
        let LinkChange { event, losses } = change(&mut self.cluster.network)?;
        self.emit_as_cause(event);
        self.emit_all(losses);
        Ok(())
    }
}
