//! The work of the coordinator's leader: it monitors the servers, computes the placement of the groups, and has the
//! [manager](super::manager) carry it out.
//!
//! Its state is volatile, and is rebuilt from the decisions and the next heartbeats. Its three parts are independent:
//! failure detection, placement, and the manager. It gives up on a server that is silent for `repair_after` and has its
//! copies recreated. If the server returns, surplus copies are trimmed. Groups move towards their placement a few at a
//! time, adding members before removing any. Most decisions change one of thousands of groups, so two indices
//! (`membership_index.rs`, `placement/assignments.rs`) are updated instead of rebuilt.

use core::ops::Range;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::CoordinatorOut;
use super::cluster::Cluster;
use super::configuration::Configuration;
use super::failure_detection::{FailureDetection, Heard};
use super::manager::{LeaseRequest, Manager};
use super::note::CoordinatorNote;
use super::placement::Placer;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Incarnation, Membership};
use crate::sim::{GroupId, ServerId, Time};

/// The leader's working state, all of which can be lost and rebuilt.
#[derive(Clone, Debug)]
pub(crate) struct Controller {
    detection: FailureDetection,
    placer: Placer,
    manager: Manager,
}

impl Controller {
    pub(super) fn new(configuration: &Configuration, now: Time, decided: &BTreeMap<GroupId, Arc<Membership>>) -> Self {
        let known = |server: &ServerId| {
            decided.values().filter_map(|membership| membership.incarnations.get(server).copied()).max()
        };
        let servers = configuration.servers.keys().map(|server| (*server, known(server)));
        let detection = FailureDetection::new(now, configuration.policy.control.heartbeat_every, servers);
        let placer = Placer::new(configuration);
        let manager = Manager::new(Cluster::new(now, configuration, &detection, &placer), decided);
        Self { detection, placer, manager }
    }

    pub(super) fn manager(&self) -> &Manager {
        &self.manager
    }

    /// Runs `work` on the manager with the current view of the cluster.
    pub(super) fn manage<R>(
        &mut self,
        configuration: &Configuration,
        now: Time,
        work: impl FnOnce(&mut Manager, Cluster<'_>) -> R,
    ) -> R {
        work(&mut self.manager, Cluster::new(now, configuration, &self.detection, &self.placer))
    }

    /// The groups whose membership changed since the last call.
    pub(super) fn take_changed(&mut self) -> BTreeSet<GroupId> {
        self.manager.take_changed()
    }

    /// The servers that it suspects.
    pub(super) fn suspects(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.detection.suspects()
    }

    pub(super) fn is_suspected(&self, server: ServerId) -> bool {
        self.detection.suspected_since(server).is_some()
    }

    pub(super) fn failure_timeout(&self, configuration: &Configuration, server: ServerId) -> Option<Range<Time>> {
        self.detection.timeout(server, configuration.policy.control.detector)
    }

    pub(super) fn repair_delay(&self, configuration: &Configuration, server: ServerId) -> Option<Range<Time>> {
        let since = self.detection.suspected_since(server).filter(|_| self.placer.has_ring_groups())?;
        Some(since..since + configuration.policy.control.repair_after)
    }

    /// The groups of which the server should be a member.
    pub(super) fn wanted_of(&self, configuration: &Configuration, server: ServerId) -> BTreeSet<GroupId> {
        self.placer.wanted_of(configuration, server)
    }

    pub(super) fn add_server(
        &mut self,
        configuration: &Configuration,
        now: Time,
        server: ServerId,
        out: &mut CoordinatorOut,
    ) {
        self.detection.add(now, configuration.policy.control.heartbeat_every, server);
        self.on_configured(configuration, now, out);
    }

    /// The list of servers has changed.
    pub(super) fn on_configured(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        self.placer.renew(configuration);
        self.plan_all(configuration, now, out);
    }

    /// Replans every group.
    fn plan_all(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        self.manage(configuration, now, |manager, cluster| {
            manager.plan_all();
            manager.plan(cluster, out);
        });
    }

    pub(super) fn remove_server(
        &mut self,
        configuration: &Configuration,
        now: Time,
        server: ServerId,
        out: &mut CoordinatorOut,
    ) {
        self.detection.remove(server);
        self.placer.reinstate(server);
        self.manage(configuration, now, |manager, cluster| manager.on_removed(cluster, server, out));
        self.on_configured(configuration, now, out);
    }

    pub(super) fn add_group(&mut self, configuration: &Configuration, now: Time, group: GroupId) {
        if let Some(spec) = configuration.groups.get(&group) {
            self.placer.add(group, spec);
        }
        self.manage(configuration, now, |manager, cluster| manager.add_group(cluster, group));
    }

    /// Resumes the work of an earlier leader, including server removals that no leader has processed yet.
    pub(super) fn resume(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        if !self.manage(configuration, now, |manager, cluster| manager.resume(cluster, out)) {
            return;
        }
        for server in self.manager.members_except(|server| configuration.servers.contains_key(&server)) {
            self.remove_server(configuration, now, server, out);
        }
    }

    /// `agreed` has the suspects if a quorum of the nodes chooses them. Otherwise its own detector does.
    pub(super) fn on_timer(
        &mut self,
        configuration: &Configuration,
        now: Time,
        agreed: Option<BTreeSet<ServerId>>,
        out: &mut CoordinatorOut,
    ) {
        let suspects = match agreed {
            Some(servers) => self.detection.suspect(now, &servers),
            None => self.detection.suspect_silent_servers(now, configuration.policy.control.detector),
        };
        for server in &suspects {
            out.note(None, CoordinatorNote::Suspected(*server));
        }
        for server in suspects {
            self.manage(configuration, now, |manager, cluster| manager.on_suspected(cluster, server, out));
        }
        self.give_up(configuration, now, out);
        self.manage(configuration, now, |manager, cluster| {
            manager.continue_elections(cluster, out);
            manager.plan(cluster, out);
        });
    }

    /// Gives up on servers that have been silent for too long, so that their copies are recreated elsewhere.
    fn give_up(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        if !self.placer.has_ring_groups() {
            return;
        }
        let mut is_any_late = false;
        for server in self.detection.suspected_for(now, configuration.policy.control.repair_after) {
            if self.placer.give_up(server) {
                is_any_late = true;
                out.note(None, CoordinatorNote::GivenUp(server));
            }
        }
        if is_any_late {
            self.placer.renew(configuration);
            self.manager.plan_all();
        }
    }

    /// Handles a heartbeat, which also requests a read lease.
    pub(super) fn on_heartbeat(
        &mut self,
        configuration: &Configuration,
        now: Time,
        incarnation: Incarnation,
        request: LeaseRequest,
        out: &mut CoordinatorOut,
    ) {
        let server = request.server;
        let Some(Heard { was_suspected, is_first, before }) = self.detection.on_heartbeat(now, server, incarnation)
        else {
            return;
        };
        if was_suspected {
            out.note(None, CoordinatorNote::HeardAgain(server));
            self.manager.on_heard_again(server);
        }
        if request.is_up_to_date {
            self.manager.on_up_to_date(server);
        }
        if before != incarnation {
            let new_disk = before.disk != incarnation.disk && !broken(Mutation::ForgetLostDisk);
            self.manage(configuration, now, |manager, cluster| manager.on_restart(cluster, server, new_disk, out));
        }
        if was_suspected || is_first || before != incarnation {
            if self.placer.reinstate(server) {
                self.placer.renew(configuration);
            }
            self.plan_all(configuration, now, out);
        }
        self.manage(configuration, now, |manager, cluster| manager.grant_lease(cluster, request, out));
    }

    /// A decision about a group is committed and about to be published.
    pub(super) fn on_decided(&mut self, group: GroupId, decided: &Membership) {
        let detection = &self.detection;
        self.manager.on_decided(group, decided, |server| detection.knows(server));
    }
}
