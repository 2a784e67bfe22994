//! Clients write, read and delete files.

use crate::client::{Outcome, ReadTarget, Refusal, Target};
use crate::event::{MAIN_GROUP, OperationKind};
use crate::replication::{Change, Copy, CopyCount, Edit, OperationOptions, Property, Request};
use crate::sim::{Content, FileId, OperationId, ServerId};
use crate::world::command::error::{CommandError, FILE_SIZE_LIMIT_BYTES, is_valid_name};
use crate::world::command::{FileRequest, Placement, ReadFrom};
use crate::world::engine::World;
use crate::world::requests::operations::Requester;

impl World {
    /// Starts a client's operation on a file. With `via`, the client asks only that server.
    pub(super) fn request(
        &mut self,
        by: Requester,
        via: Option<ServerId>,
        request: FileRequest,
    ) -> Result<Option<OperationId>, CommandError> {
        let via = via.map(|server| self.cluster.status(server).map(|_| Target::Server(server))).transpose()?;
        if let Some(Target::Server(server)) = via {
            let tiers = &self.cluster.settings.tiers;
            tiers.check_admits(tiers.file_tier(request.file()), server)?;
        }
        let operation = match request {
            FileRequest::Write { file, content, placement } => self.write(by, via, &file, content, placement),
            FileRequest::Read { file, from } => self.read(by, via, &file, from),
            FileRequest::Delete { file } => self.delete(by, via, &file),
            FileRequest::Edit { file, edit } => self.edit(by, via, &file, edit),
            FileRequest::Merge { file, add } => {
                let merged = self.requests.contexts().merged(by.client, self.cluster.find_file(&file)?, &add);
                self.write(by, via, &file, Content::new(&merged), Placement::EveryServer)
            }
        };
        operation.map(Some)
    }

    /// Checks that the options suit the request, and the protocol of its file.
    pub(super) fn check_options(&self, request: &FileRequest, options: OperationOptions) -> Result<(), CommandError> {
        let (placement, usable) = match request {
            FileRequest::Write { placement, .. } => (*placement, options.write_options()),
            FileRequest::Read { .. } => (Placement::EveryServer, options.read_options()),
            FileRequest::Delete { .. } | FileRequest::Merge { .. } | FileRequest::Edit { .. } => {
                (Placement::EveryServer, options.write_options())
            }
        };
        if usable != options {
            let reason = "a read can only have a read quorum, and a write can't have one";
            return Err(CommandError::ImpossibleSetting(reason.to_owned()));
        }
        let known = self.cluster.catalogue.find(request.file()).and_then(|file| self.cluster.protocol_of(file));
        let protocol = known.unwrap_or_else(|| self.cluster.settings.group_of_file(request.file(), placement).protocol);
        let entry = self.cluster.catalogue.find(request.file()).and_then(|file| self.cluster.catalogue.entry(file));
        let placement = entry.and_then(|entry| entry.placement).unwrap_or(placement);
        let copies = if let Placement::Ring { factor } = placement.fixed() { Some(usize::from(factor)) } else { None };
        let usual = protocol.description(&self.cluster.settings.policy).servers();
        let tier = self.cluster.settings.tiers.file_tier(request.file());
        let mut servers = usual.map_or(self.cluster.server_count(tier), |usual| copies.unwrap_or(usual));
        let wanted = self.cluster.catalogue.find(request.file()).and_then(|file| self.membership.wanted_copies(file));
        if let Some(CopyCount::Exactly(count)) = wanted {
            servers = servers.min(count.into());
        }
        let checked = protocol.check_options(&self.cluster.settings.policy, options, servers);
        checked.map_err(CommandError::ImpossibleSetting)
    }

    fn write(
        &mut self,
        by: Requester,
        via: Option<Target>,
        name: &str,
        content: Content,
        placement: Placement,
    ) -> Result<OperationId, CommandError> {
        if !is_valid_name(name) {
            return Err(CommandError::BadName);
        }
        let size_bytes = content.size_bytes();
        if size_bytes > FILE_SIZE_LIMIT_BYTES {
            return Err(CommandError::TooBig { size_bytes });
        }
        let known = self.cluster.catalogue.find(name).map(|file| self.cluster.not_a_service(file, name)).transpose()?;
        if known.is_none() {
            self.cluster.check_new_file(self.cluster.settings.granted_placement(name, placement))?;
            self.cluster.check_spread(name, placement)?;
        }
        self.reserve_bytes(size_bytes)?;
        let file = known.unwrap_or_else(|| self.add_to_catalogue(name, placement));
        if !self.backups.is_being_restored(file)
            && let Some(assignment) = self.planner().assignment_after_deletion(file, placement)
        {
            self.assign(assignment);
            self.log.set_cause(None);
        }
        self.restart_if_destroyed(file);
        let target = via.unwrap_or_else(|| self.cluster.target(file, ReadTarget::Primary));
        Ok(self.start_change(by, file, Change::Put(content), target, true))
    }

    fn edit(
        &mut self,
        by: Requester,
        via: Option<Target>,
        name: &str,
        edit: Edit,
    ) -> Result<OperationId, CommandError> {
        let file = self.cluster.find_file(name)?;
        let refuse = |reason: String| Err(CommandError::ImpossibleSetting(reason));
        if matches!(&edit, Edit::Add(item) | Edit::Remove(item) if item.is_empty() || item.contains('\n')) {
            return refuse("an item of a set is one line that is not empty".to_owned());
        }
        let description = self.cluster.description(self.cluster.catalogue.group(file).unwrap_or(MAIN_GROUP));
        if let Some(data_type) = description.data_type().filter(|data_type| *data_type != edit.data_type()) {
            let is = data_type.noun();
            let needed = edit.data_type().noun();
            return refuse(format!(
                "{name} is a {is}, but this edit is for a {needed}; use another edit or another CRDT"
            ));
        }
        let target = via.unwrap_or_else(|| self.cluster.target(file, ReadTarget::Primary));
        // A write that is still in flight may put a number there first.
        if matches!(edit, Edit::Increment(_))
            && self.requests.history().is_text(file)
            && !self.requests.files_under_way().any(|other| other == file)
        {
            // The request fails, but the command stays valid, because stored runs may contain it.
            let operation = self.begin_operation(by, OperationKind::Write, file, target);
            self.requests.record_request(&self.cluster, operation, file, &Change::Edit(edit));
            self.end_operation(operation, Outcome::Refused(Refusal::NotANumber));
            return Ok(operation);
        }
        // Every update keeps the whole result.
        let copies = self
            .cluster
            .servers
            .iter()
            .flat_map(|(_, server)| server.instances())
            .filter_map(|(_, one)| one.files()?.get(&file));
        let size_bytes = copies.map(Copy::size_bytes).fold(self.requests.quorums().get(file).size_bytes, u64::max)
            + edit.size_bytes();
        if size_bytes > FILE_SIZE_LIMIT_BYTES {
            return Err(CommandError::TooBig { size_bytes });
        }
        self.reserve_bytes(size_bytes)?;
        Ok(if description.has(Property::AppliesEdits) || description.has(Property::ResolvesWrites) {
            self.start_change(by, file, Change::Edit(edit), target, true)
        } else {
            self.start_read_modify_write(by, file, edit, target)
        })
    }

    /// Adds a new file to the catalogue, and creates its group if needed.
    pub(super) fn add_to_catalogue(&mut self, name: &str, placement: Placement) -> FileId {
        let placement = self.cluster.settings.granted_placement(name, placement);
        let spec = self.cluster.settings.group_of_file(name, placement);
        if let Placement::Adjustable(first) = placement
            && self.cluster.settings.can_adjust_copies(name)
        {
            return self.add_adjustable_file(name, first, spec);
        }
        let group = self.cluster.catalogue.group_of_files(&spec).unwrap_or_else(|| self.add_group(&spec));
        self.cluster.catalogue.add_file(name, placement.fixed(), group)
    }

    fn read(
        &mut self,
        by: Requester,
        via: Option<Target>,
        name: &str,
        from: ReadFrom,
    ) -> Result<OperationId, CommandError> {
        let file = self.cluster.find_file(name)?;
        let (target, any_server) = match from {
            ReadFrom::Primary => (self.cluster.target(file, ReadTarget::Primary), false),
            ReadFrom::Nearest => (self.cluster.target(file, ReadTarget::Nearest), true),
            ReadFrom::Any => (self.cluster.target(file, ReadTarget::Any), true),
            ReadFrom::Server(server) => {
                self.cluster.status(server)?;
                (Target::Server(server), true)
            }
        };
        let operation = self.start_request(by, file, Request::Read { file, any_server }, via.unwrap_or(target));
        self.requests.mark_commanded(operation);
        Ok(operation)
    }

    fn delete(&mut self, by: Requester, via: Option<Target>, name: &str) -> Result<OperationId, CommandError> {
        let file = self.cluster.find_file(name)?;
        self.restart_if_destroyed(file);
        let target = via.unwrap_or_else(|| self.cluster.target(file, ReadTarget::Primary));
        Ok(self.start_change(by, file, Change::Delete, target, true))
    }
}
