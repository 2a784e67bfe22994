//! Forced configurations. Each one starts a new cluster within a group, beside whatever is left of the old one.

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{CopyCount, Input};
use crate::sim::{GroupId, ServerId};
use crate::world::command::error::CommandError;
use crate::world::engine::World;

impl World {
    pub(super) fn force_configuration(&mut self, server: ServerId) -> Result<(), CommandError> {
        let mut groups = self.cluster.catalogue.electing_groups();
        groups.retain(|group| {
            let status = self.cluster.elected_status(*group);
            // A voter whose removal can never be committed may have the last copy.
            let is_stranded = (status.has_lost_quorum() && self.cluster.has_entries(server, *group))
                || self.cluster.left_behind(*group).contains(&server);
            let is_surplus_voter =
                self.cluster.catalogue.is_adjustable(*group) && (status.members.contains(&server) || is_stranded);
            self.cluster.catalogue.members(*group).contains(&server) || is_surplus_voter
        });
        let lacks_majority =
            |group: GroupId| self.cluster.votes(group).is_some_and(|votes| votes.running < votes.quorum);
        // Rescuing one file must not split the groups that are healthy.
        let is_rescue =
            groups.iter().any(|group| self.cluster.catalogue.is_adjustable(*group) && lacks_majority(*group));
        groups.retain(|group| lacks_majority(*group) || (!is_rescue && self.is_on_every_server(*group)));
        if groups.is_empty() {
            return Err(CommandError::NothingToForce(server));
        }
        let spared = self.spared_groups(server);
        groups.retain(|group| !spared.contains(group));
        if groups.is_empty() {
            let command = format!("force a configuration on {server}");
            let reason = format!("{server} lacks the files that need it, and another server has them");
            self.emit(EventKind::CommandRefused { command, reason });
            return Ok(());
        }
        self.force_groups(server, groups);
        Ok(())
    }

    fn is_on_every_server(&self, group: GroupId) -> bool {
        let wanted =
            self.cluster.catalogue.adjustable_file(group).and_then(|file| self.cluster.catalogue.wanted_copies(file));
        group == MAIN_GROUP || wanted == Some(CopyCount::EveryServer)
    }

    pub(super) fn force_groups(&mut self, server: ServerId, groups: Vec<GroupId>) {
        let cause = self.log.cause();
        let request = self.cluster.forcings.next_request();
        for group in groups {
            self.log.set_cause(cause);
            self.emit_as_cause(EventKind::ConfigurationForced { server, group });
            self.with_instance(server, group, Input::Operator(request));
        }
    }
}
