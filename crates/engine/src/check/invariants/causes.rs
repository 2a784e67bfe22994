//! Checks that every promotion has a cause. With manual failover, only an operator may choose another primary.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::check::Oracle;
use crate::event::EventKind;
use crate::replication::{AfterRestart, Epoch, Failover, GroupPlacement, GroupSpec};
use crate::sim::{EventId, GroupId, ServerId};

/// Events that can justify a promotion.
#[derive(Clone, Debug, Default)]
pub(super) struct Causes {
    /// When each server last crashed, lost its disk, or was suspected.
    failures: BTreeMap<ServerId, EventId>,
    /// When each server last lost its disk.
    lost_disks: BTreeMap<ServerId, EventId>,
    /// When an operator last asked to promote each server.
    asked_for: BTreeMap<ServerId, EventId>,
    /// The servers that are handing over and leaving the cluster.
    leaving: BTreeSet<ServerId>,
    /// The servers that are actually down. The coordinator's view can't be used, because each of its nodes has its own.
    down: BTreeSet<ServerId>,
    /// The down servers that have since been suspected. Until then, a primary that is down may still be asked to hand
    /// over.
    missed: BTreeSet<ServerId>,
    /// When the coordinator last changed its leader. The new leader may not know about an election in progress.
    leader_changed: Option<EventId>,
}

/// A group's primary and the start of its tenure.
#[derive(Clone, Copy, Debug)]
struct Tenure {
    primary: ServerId,
    epoch: Epoch,
    /// When the election that chose this primary began.
    since: EventId,
    /// When it became primary.
    began: EventId,
}

/// The sequence of a group's primaries.
#[derive(Clone, Debug, Default)]
pub(super) struct Succession {
    tenure: Option<Tenure>,
    /// The server that the coordinator promoted last. It may not know yet.
    named: Option<ServerId>,
    /// For each epoch without a primary yet: when its election began, and whether it could be a hand-over.
    searches: BTreeMap<Epoch, (EventId, bool)>,
    /// Whether the current election began under another policy, so that neither policy constrains its result.
    is_excused: bool,
}

impl Causes {
    /// Records an event if it can be a cause. The shared state is copied only then.
    pub fn observe(shared: &mut Arc<Self>, event: EventId, kind: &EventKind) {
        match kind {
            EventKind::Suspected { server } => {
                let causes = Arc::make_mut(shared);
                causes.failures.insert(*server, event);
                if causes.down.contains(server) {
                    causes.missed.insert(*server);
                }
            }
            EventKind::ServerCrashed { server, .. } => {
                let causes = Arc::make_mut(shared);
                causes.failures.insert(*server, event);
                causes.down.insert(*server);
            }
            EventKind::ServerRestarted { server, .. } => {
                let causes = Arc::make_mut(shared);
                causes.down.remove(server);
                causes.missed.remove(server);
            }
            EventKind::ServerKilled { server }
            | EventKind::DiskWiped { server }
            | EventKind::ServerRemoved { server } => {
                let causes = Arc::make_mut(shared);
                causes.failures.insert(*server, event);
                causes.lost_disks.insert(*server, event);
                // A wiped server restarts at once.
                if !matches!(kind, EventKind::DiskWiped { .. }) {
                    causes.down.insert(*server);
                }
            }
            EventKind::ServerLeaves { server } => {
                Arc::make_mut(shared).leaving.insert(*server);
            }
            EventKind::PromotionAsked { server } | EventKind::FileRecreated { server, .. } => {
                Arc::make_mut(shared).asked_for.insert(*server, event);
            }
            EventKind::CoordinatorElected { .. } => Arc::make_mut(shared).leader_changed = Some(event),
            _ => {}
        }
    }

    /// Whether a primary may hand over now, because it is leaving or because the group may move.
    fn may_hand_over(&self, world: &impl Oracle, group: GroupId, primary: ServerId) -> bool {
        let spec = world.group_spec(group);
        let may_move = spec.is_some_and(|spec| match &spec.placement {
            GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_) => true,
            GroupPlacement::Fixed(servers) => !servers.contains(&primary),
            GroupPlacement::Everyone => false,
        });
        self.leaving.contains(&primary) || (may_move && !self.missed.contains(&primary))
    }

    /// Whether an operator asked, after this event, to promote a server that is leaving and so hands over at once.
    fn was_leaving_server_requested(&self, after: EventId) -> bool {
        self.leaving.iter().any(|server| self.asked_for.get(server).is_some_and(|asked| *asked > after))
    }
}

impl Succession {
    /// An operator has changed the policy. Returns the highest epoch with an election in progress.
    pub fn on_policy_changed(&mut self) -> Option<Epoch> {
        self.is_excused |= !self.searches.is_empty();
        self.searches.keys().next_back().copied()
    }

    /// The coordinator has promoted a server.
    pub fn on_named(&mut self, primary: ServerId) {
        self.named = Some(primary);
    }

    /// An election has started.
    pub fn on_search(&mut self, world: &impl Oracle, causes: &Causes, group: GroupId, event: EventId, epoch: Epoch) {
        // Two coordinator nodes may both believe that they lead. Then the last promoted server is not always the
        // primary, and an epoch can have two elections, of which only the second may be a hand-over.
        let old = [self.named, self.tenure.map(|tenure| tenure.primary)];
        let may_hand_over = old.into_iter().flatten().any(|old| causes.may_hand_over(world, group, old));
        let (_, is_handed_over) = self.searches.entry(epoch).or_insert((event, may_hand_over));
        *is_handed_over |= may_hand_over;
    }

    /// A server has become primary. Describes the violation if that has no cause.
    pub fn on_primary(
        &mut self,
        world: &impl Oracle,
        causes: &Causes,
        group: GroupId,
        event: EventId,
        (primary, epoch): (ServerId, Epoch),
    ) -> Option<String> {
        if self.tenure.is_some_and(|tenure| tenure.epoch >= epoch) {
            // An earlier decision arrived late, and another server is already primary.
            return None;
        }
        let others = self.searches.split_off(&epoch.next());
        // The first primary has no election, and its appointment may have arrived late.
        let (since, was_handed_over) = self.searches.get(&epoch).copied().unwrap_or((EventId(0), false));
        let searched_before = core::mem::replace(&mut self.searches, others).len() > 1;
        let before = self.tenure.replace(Tenure { primary, epoch, since, began: event })?;
        if core::mem::take(&mut self.is_excused) {
            return None;
        }
        let later = |event: Option<EventId>| event.is_some_and(|event| event > before.since);
        let has_failed = later(causes.failures.get(&before.primary).copied());
        let has_lost_disk = causes.lost_disks.get(&before.primary).is_some_and(|event| *event > before.began);
        let needs_disk = world.group_spec(group).is_some_and(GroupSpec::keeps_files)
            && world.policy().after_restart != AfterRestart::AlwaysResume;
        if later(causes.asked_for.get(&primary).copied())
            || was_handed_over
            || causes.leaving.contains(&before.primary)
            || causes.was_leaving_server_requested(before.since)
        {
            return None;
        }
        match world.policy().failover {
            Failover::Manual if primary == before.primary && !(needs_disk && has_lost_disk) => None,
            Failover::Manual => {
                let what = if primary == before.primary { ", which has lost its disk," } else { "" };
                Some(format!(
                    "{primary}{what} took over from {} as primary of {group} in epoch {epoch}, although no \
                     operator requested a failover",
                    before.primary
                ))
            }
            Failover::Automatic => {
                let has_cause = has_failed
                    || later(causes.leader_changed)
                    || later(causes.asked_for.values().max().copied())
                    || searched_before;
                (!has_cause).then(|| {
                    format!(
                        "{primary} took over from {} as primary of {group} in epoch {epoch}, although nothing had \
                         happened to {}",
                        before.primary, before.primary
                    )
                })
            }
        }
    }
}
