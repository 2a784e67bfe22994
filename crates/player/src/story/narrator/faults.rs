//! Finds the beats of a fault, and of the cluster's reaction to it.

use replicarium_engine::sim::{GroupId, NodeId, ServerId, Time};
use replicarium_engine::world::{Event, EventKind, MAIN_GROUP};
use replicarium_session::Session;

use super::Narrator;
use crate::story::beat::{Beat, Failure};
use crate::story::elections::Elections;
use crate::story::quorum_tracker::QuorumTracker;

impl Narrator {
    /// The beat for an event that a command or a fault caused directly.
    pub(super) fn fault(&mut self, event: &Event) -> Option<Beat> {
        let beat = match event.kind {
            EventKind::ServerKilled { server } => Beat::Failure(vec![server], Failure::Killed),
            EventKind::ServerCrashed { server, .. } => Beat::Failure(vec![server], Failure::Crashed),
            EventKind::ServerPaused { server } => Beat::Failure(vec![server], Failure::Paused),
            EventKind::DiskWiped { server } => Beat::Failure(vec![server], Failure::Wiped),
            EventKind::ZoneFailed { zone } => Beat::ZoneOutage(vec![zone]),
            EventKind::ServerAdded { server, .. } => Beat::Added(server),
            EventKind::ServerRestarted { server, with_empty_disk } => {
                Beat::Restarted { server, is_empty: with_empty_disk }
            }
            EventKind::ServerLeaves { .. }
            | EventKind::RemovalWaits { .. }
            | EventKind::RemovalWaitsForService { .. }
            | EventKind::CopiesPlaced { .. }
            | EventKind::FileRecreated { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::CopyRotted { .. }
            | EventKind::DiskChanged { .. }
            | EventKind::ClockSkewed { .. }
            | EventKind::LinkCut { .. }
            | EventKind::LinkCutOneWay { .. }
            | EventKind::LinkHealed { .. }
            | EventKind::LinkChanged { .. }
            | EventKind::Partitioned { .. }
            | EventKind::AllHealed
            | EventKind::CoordinatorCrashed { .. }
            | EventKind::CoordinatorRestarted { .. }
            | EventKind::PromotionAsked { .. }
            | EventKind::TimeoutForced { .. }
            | EventKind::DropAsked { .. }
            | EventKind::TransferAsked { .. }
            | EventKind::ConfigurationForced { .. }
            | EventKind::BackupBroken { .. }
            | EventKind::BackupRepaired { .. }
            | EventKind::BackupDestroyed { .. }
            | EventKind::PolicyChanged { .. } => Beat::Other(event.clone()),
            _ => return None,
        };
        match beat {
            Beat::Failure(ref servers, _) => {
                let server = servers[0];
                // Acks that are still under way would distract from the failure.
                self.followed.iter_mut().for_each(|followed| followed.is_acked = true);
                self.catching_up.cancel(server);
            }
            Beat::Added(server) | Beat::Restarted { server, .. } => self.begin_catch_up(server, None, event.at),
            _ => {}
        }
        self.reported.clear();
        self.successors.clear();
        self.elections = self.elections.take().map(|_| Elections::default());
        self.tracker.iter_mut().for_each(QuorumTracker::on_fault);
        self.faults += 1;
        self.follows_background |= self.faults <= 3;
        Some(beat)
    }

    fn begin_catch_up(&mut self, server: ServerId, group: Option<GroupId>, at: Time) {
        if !self.has_elections() && self.tracker.is_none() {
            self.catching_up.begin(server, group, at);
        }
    }

    /// The beat for the cluster's reaction to a fault.
    pub(super) fn reaction(&mut self, event: &Event, session: &Session) -> Option<Beat> {
        let beat = match event.kind {
            EventKind::BecamePrimary { server, group, epoch } => {
                let before = self.primaries.iter().position(|(known, _)| *known == group);
                let before = before.map(|index| self.primaries.swap_remove(index).1);
                self.primaries.push((group, server));
                if self.is_shown(event) {
                    self.catching_up.cancel(server);
                }
                let services = &session.settings().services;
                let all_serve = group != MAIN_GROUP
                    && self.focus.is_none()
                    && !services.is_empty()
                    && services.iter().all(|one| one.protocol.all_answer());
                if before.is_none_or(|before| before == server) || all_serve || session.concerns_nobody(event) {
                    return None;
                }
                // With a single file, "the primary" is that file's, although the ring has other groups too.
                let world = session.world();
                if services.is_empty()
                    && world.files().count() == 1
                    && world.files().all(|file| world.group_of(file) != Some(group))
                {
                    return None;
                }
                // Files with groups of their own may fail over to different servers.
                if self.focus.is_some() {
                    let is_news = !self.successors.contains(&server);
                    self.successors.push(server);
                    return is_news.then_some(Beat::Takeover(server, group, epoch));
                }
                Beat::Takeover(server, group, epoch)
            }
            EventKind::InSyncChanged { ref servers, group } => {
                let is_shown = self.is_shown(event);
                return self.catching_up.on_in_sync(servers, group, is_shown);
            }
            EventKind::RepairStarted { server, group } => {
                self.begin_catch_up(server, self.focus.map(|_| group), event.at);
                return None;
            }
            _ if !self.is_shown(event) => return None,
            EventKind::GroupDropped { group, .. } if self.focus.is_some() && group != MAIN_GROUP => {
                Beat::Other(event.clone())
            }
            EventKind::RestoreStarted { .. }
            | EventKind::FileRestoreStarted { .. }
            | EventKind::RestoreFinished { .. }
            | EventKind::RestoreFailed { .. } => {
                self.is_restoring =
                    matches!(event.kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. });
                self.tracker.iter_mut().for_each(QuorumTracker::on_fault);
                return Some(Beat::Other(event.clone()));
            }
            EventKind::Suspected { server } => Beat::Suspected(server),
            EventKind::NoCandidate { .. } => Beat::NoCandidate,
            EventKind::WaitsForOperator { .. } => Beat::WaitsForOperator,
            EventKind::SteppedDown { group, .. } | EventKind::Fenced { group, .. }
                if self.focus.is_none() && is_rebalancing(group, session) =>
            {
                return None;
            }
            EventKind::SteppedDown { server, .. } if !session.concerns_nobody(event) => Beat::SteppedDown(server),
            EventKind::Fenced { server, from: from @ NodeId::Server(_), .. } => Beat::Fenced { server, from },
            EventKind::Truncated { server, count, .. } => Beat::Discarded(server, count),
            EventKind::ServerRemoved { .. }
            | EventKind::BackupTaken { .. }
            | EventKind::BackupFailed { .. }
            | EventKind::BackupIncomplete { .. }
            | EventKind::GivenUp { .. }
            | EventKind::WentAsync { .. }
            | EventKind::BackInSync { .. }
            | EventKind::RotFound { .. }
            | EventKind::RotRepaired { .. }
            | EventKind::RequestRepeated { .. } => Beat::Other(event.clone()),
            _ => return None,
        };
        self.is_first(event).then_some(beat)
    }
}

/// Without any suspicion, a group of the ring changes its primary only because its files move.
fn is_rebalancing(group: GroupId, session: &Session) -> bool {
    group != MAIN_GROUP
        && !session.events().incidents().iter().any(|event| matches!(event.kind, EventKind::Suspected { .. }))
}
