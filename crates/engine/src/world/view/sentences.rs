//! The sentences of events, in the words of the world's protocols.

use super::Viewer;
use crate::client::Refusal;
use crate::event::{Event, EventKind, sentence};
use crate::replication::{AfterRestart, Layout, MAIN_GROUP, Property, Roles, group_suffix, in_group};
use crate::sim::{FileId, GroupId};
use crate::world::state::ledger_model::LedgerModel;

impl Viewer<'_> {
    pub fn sentence(&self, event: &Event) -> String {
        let text = self
            .own_sentence(&event.kind)
            .unwrap_or_else(|| sentence(&event.kind, &|file| self.cluster.file_name(file)));
        let text = self.reword(text);
        let text = event.kind.group().and_then(|group| self.with_file_for_group(&text, group)).unwrap_or(text);
        // Refer to a service's group by the service's name.
        self.cluster.catalogue.services().fold(text, |text, (name, group)| {
            text.replace(&in_group(group), &format!(" for {name}"))
                .replace(&group_suffix(group), &format!(" of {name}"))
        })
    }

    /// Where each file has a group of its own, the text with that file's name.
    fn with_file_for_group(&self, text: &str, group: GroupId) -> Option<String> {
        if self.cluster.is_bypassed(group) {
            return Some(format!("{text} This affects no file."));
        }
        let name = self.adjustable_name(group)?;
        let text = text
            .replace(&format!("In {group}, "), "")
            .replace(&format!("the files of {group}"), name)
            .replace(&in_group(group), &format!(" for {name}"))
            .replace(&group_suffix(group), &format!(" of {name}"));
        let is_word = |(start, _): (usize, &str)| {
            !text[..start].ends_with(char::is_alphanumeric)
                && !text[start + name.len()..].starts_with(char::is_alphanumeric)
        };
        Some(if text.match_indices(name).any(is_word) { text } else { format!("{name}: {text}") })
    }

    fn adjustable_name(&self, group: GroupId) -> Option<&str> {
        self.cluster.catalogue.adjustable_file(group).map(|file| self.cluster.file_name(file))
    }

    /// The sentence of an event, where the usual one would speak of copies, replicas or an in-sync set that the file lacks.
    fn own_sentence(&self, kind: &EventKind) -> Option<String> {
        let cluster = self.cluster;
        let description = |file: &FileId| Some(cluster.description(cluster.catalogue.group(*file)?));
        let name = |file: &FileId| description(file)?.splits_files().then(|| cluster.file_name(*file));
        let is_chain = |group: &GroupId| cluster.description(*group).layout() == Layout::Line;
        let serves_alone = |group: &GroupId| cluster.catalogue.ledger_model(*group) == LedgerModel::Sites;
        Some(match kind {
            // A primary that resumes after a restart gets a new epoch too, but is not promoted.
            EventKind::Promoted { server, group, epoch, by_hand: false, .. }
                if cluster.settings.policy.control.after_restart != AfterRestart::Elect =>
            {
                format!("Epoch {epoch} begins with {server} as primary{}.", group_suffix(*group))
            }
            EventKind::UpdateLogged { server, group, file, version, .. } if serves_alone(group) => {
                let verb =
                    if cluster.description(*group).has(Property::Opaque) { "receives the write of" } else { "accepts" };
                format!("{server} {verb} {} {version}.", cluster.file_name(*file))
            }
            EventKind::UpdateAnswered { server, group, file, version, .. } if serves_alone(group) => {
                format!("{server} acknowledges {} {version}.", cluster.file_name(*file))
            }
            EventKind::AckCounted { server, group, by, index, .. } if is_chain(group) => {
                format!("The head, {server}, learns that update {index} has reached the tail, {by}.")
            }
            EventKind::UpdateAnswered { server, group, file, version, .. } if is_chain(group) => {
                let name = cluster.file_name(*file);
                format!("{name} {version} has reached the end of the chain, so {server} acknowledges it to the client.")
            }
            EventKind::OperationRefused { client, file, refusal: Refusal::TooFewInSync, .. } => {
                let name = description(file)?.waits_for_quorums().then(|| cluster.file_name(*file))?;
                format!("The request from {client} for {name} failed: it did not get a quorum, so it had no effect.")
            }
            EventKind::UpdateOnDisk { server, file, version, .. } if cluster.settings.policy.control.defers_syncs() => {
                format!("{server} has written {} {version}, but has not synced it.", cluster.file_name(*file))
            }
            EventKind::UpdateOnDisk { server, file, version, .. } => {
                format!("{server} has its shard of {} {version} on disk.", name(file)?)
            }
            EventKind::UpdateAnswered { server, file, version, .. } => {
                format!("{server} acknowledges {} {version} to the client, as enough shards are stored.", name(file)?)
            }
            EventKind::CopyRotted { server, file, version } => {
                format!("A bit flipped silently in the shard of {} {version} on {server}.", name(file)?)
            }
            EventKind::RotFound { server, file } => {
                format!("{server} found that its shard of {} fails its checksum.", name(file)?)
            }
            EventKind::PromotionAsked { server } if cluster.description(MAIN_GROUP).has(Property::AnyMemberServes) => {
                format!("An operator asked {server} to take over. That has no effect, because no server leads.")
            }
            EventKind::RotRepaired { server, file, .. } if name(file).is_none() => {
                let name = description(file)?.waits_for_quorums().then(|| cluster.file_name(*file))?;
                format!("{server} replaced its corrupt copy of {name} with a good one.")
            }
            EventKind::RotRepaired { server, file, .. } => {
                format!("{server} replaced its corrupt shard of {}.", name(file)?)
            }
            EventKind::RepairStarted { server, group } if cluster.catalogue.has_quorums(*group) => {
                format!("{server} starts to rebuild the shards that it lacks.")
            }
            EventKind::GroupDropped { server, group } => {
                format!("{server} dropped its copy of {}.", self.adjustable_name(*group)?)
            }
            EventKind::InSyncChanged { group, servers } if servers.len() == 1 => {
                format!("Only {} is in sync for {}.", servers[0], self.adjustable_name(*group)?)
            }
            _ => return None,
        })
    }

    pub fn reword(&self, text: String) -> String {
        let Some(roles) = self.cluster.description(MAIN_GROUP).roles().filter(|roles| *roles != Roles::PRIMARY) else {
            return text;
        };
        let reworded = roles.reword(&text);
        let is_renamed = |(file, _)| {
            let name = self.cluster.file_name(file);
            text.contains(name) && roles.reword(name) != name
        };
        if reworded != text && self.cluster.catalogue.entries().any(is_renamed) { text } else { reworded }
    }
}
