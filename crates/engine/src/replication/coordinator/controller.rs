//! What the leading node of the coordinator does: it hears the servers, finds out who should be in which group, and has
//! the [manager](super::manager) of the groups bring that about.
//!
//! It can be lost, and rebuilt from the decisions and the next heartbeats. Its three parts don't know each other:
//! failure detection, placement, and the manager. It gives up a server that is silent for `repair_after` and has its
//! copies recreated; if the server returns, surplus copies are trimmed. Groups move towards their placement a few at a
//! time, first in and then out. Most decisions change one of thousands of groups, so two indices
//! (`membership_index.rs`, `placement/assignments.rs`) are updated instead of rebuilt.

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
use crate::replication::{GroupPlacement, GroupSpec, Incarnation, Membership};
use crate::sim::{GroupId, ServerId, Time};

/// The leading node's working state: all of it can be lost and learned anew.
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

    /// The manager of the groups.
    pub(super) fn manager(&self) -> &Manager {
        &self.manager
    }

    /// Lets the manager work, which sees the cluster as it is now.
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

    /// Every group may have to change.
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
        self.placer.take_back(server);
        self.manage(configuration, now, |manager, cluster| manager.on_removed(cluster, server, out));
        self.on_configured(configuration, now, out);
    }

    pub(super) fn add_group(&mut self, configuration: &Configuration, now: Time, group: GroupId) {
        if let Some(spec) = configuration.groups.get(&group) {
            self.placer.add(group, spec);
        }
        self.manage(configuration, now, |manager, cluster| manager.add_group(cluster, group));
    }

    /// Goes on where an earlier leader was, and parts with the servers that were taken out of the cluster before any leader
    /// could decide what that means.
    pub(super) fn resume(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        if !self.manage(configuration, now, |manager, cluster| manager.resume(cluster, out)) {
            return;
        }
        for server in self.manager.members_but(|server| configuration.servers.contains_key(&server)) {
            self.remove_server(configuration, now, server, out);
        }
    }

    pub(super) fn on_timer(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        let suspects = self.detection.suspect_the_silent(now, configuration.policy.control.detector);
        for server in &suspects {
            out.tell(None, CoordinatorNote::Suspected(*server));
        }
        for server in suspects {
            self.manage(configuration, now, |manager, cluster| manager.on_suspected(cluster, server, out));
        }
        self.give_up(configuration, now, out);
        self.manage(configuration, now, |manager, cluster| {
            manager.go_on_searching(cluster, out);
            manager.plan(cluster, out);
        });
    }

    /// Has the copies of servers that are silent for too long made anew elsewhere.
    fn give_up(&mut self, configuration: &Configuration, now: Time, out: &mut CoordinatorOut) {
        let on_ring = |spec: &GroupSpec| matches!(spec.placement, GroupPlacement::Ring { .. });
        if !configuration.groups.values().any(on_ring) {
            return;
        }
        let mut is_any_late = false;
        for server in self.detection.suspected_for(now, configuration.policy.control.repair_after) {
            if self.placer.give_up(server) {
                is_any_late = true;
                out.tell(None, CoordinatorNote::GivenUp(server));
            }
        }
        if is_any_late {
            self.placer.renew(configuration);
            self.manager.plan_all();
        }
    }

    /// A heartbeat came from a server that runs with this disk since this start. It asks for a read lease, too.
    pub(super) fn on_heartbeat(
        &mut self,
        configuration: &Configuration,
        now: Time,
        incarnation: Incarnation,
        request: LeaseRequest,
        out: &mut CoordinatorOut,
    ) {
        let server = request.server;
        let Some(Heard { returns, is_first, before }) = self.detection.on_heartbeat(now, server, incarnation) else {
            return;
        };
        if returns {
            out.tell(None, CoordinatorNote::HeardAgain(server));
            self.manager.on_heard_again(server);
        }
        if before != incarnation {
            let new_disk = before.disk != incarnation.disk && !broken(Mutation::ForgetLostDisk);
            self.manage(configuration, now, |manager, cluster| manager.on_new_start(cluster, server, new_disk, out));
        }
        if returns || is_first || before != incarnation {
            if self.placer.take_back(server) {
                self.placer.renew(configuration);
            }
            self.plan_all(configuration, now, out);
        }
        self.manage(configuration, now, |manager, cluster| manager.grant_lease(cluster, request, out));
    }

    /// A decision about a group is made for good, and will be heard of.
    pub(super) fn on_decided(&mut self, group: GroupId, decided: &Membership) {
        let detection = &self.detection;
        self.manager.on_decided(group, decided, |server| detection.knows(server));
    }
}
