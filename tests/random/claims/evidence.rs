//! What the disks, the links and the events show of one file.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{Copy, Describe as _, EntryKind, Importance, Version};
use replicarium_engine::sim::{Content, EventId, GroupId, NodeId, ServerId, Span};
use replicarium_engine::world::{Command, Event, EventKind, LogEntryView, ServerStatus};
use replicarium_session::Subject;

use super::experiments;
use super::truth::Truth;

impl<'a> Truth<'a> {
    pub fn group(&self) -> GroupId {
        self.world.group_of(self.file).expect("a file has a group")
    }

    pub fn events(&self) -> impl DoubleEndedIterator<Item = Event> + use<'a> {
        self.session.events().up_to(EventId(self.world.event_count())).iter()
    }

    /// The world just before the instant of an event, or just after it.
    pub fn at(&self, event: EventId, is_after: bool) -> Self {
        let at = self.session.events().find(event).map_or(self.world.now(), |event| event.at);
        // A seek to the very start shows the world before any command.
        let after = if at == self.session.start() { at + Span::from_micros(1) } else { at };
        let at = if is_after { after } else { at - Span::from_micros(1) };
        Self { world: experiments::world_at(self.session, at), ..self.clone() }
    }

    pub fn after(&self, command: Command) -> Self {
        let mut copy = self.clone();
        // A server that is down already can't crash.
        let _ = copy.world.apply(command);
        copy
    }

    pub fn setting(&self, name: &str) -> Option<usize> {
        let policy = &self.world.settings().policy;
        policy.files.value(policy, name)?.to_string().parse().ok()
    }

    pub fn is_on(&self, switch: &str) -> bool {
        let policy = &self.world.settings().policy;
        policy.files.value(policy, switch).is_some_and(|value| value.to_string() == "true")
    }

    pub fn status(&self, server: ServerId) -> Option<ServerStatus> {
        self.world.view().servers.iter().find(|found| found.id == server).map(|found| found.status)
    }

    pub fn term(&self, server: ServerId) -> Option<replicarium_engine::replication::Epoch> {
        self.world.consensus_state(server, self.group()).map(|state| state.term)
    }

    pub fn is_linked(&self, node: NodeId, server: ServerId) -> bool {
        node == server.into() || !self.world.is_cut(node, server.into())
    }

    /// The largest number of running servers that one reachable member can contact. With erasure coding, only servers
    /// that have a shard count.
    pub fn most_reached(&self, in_reach: &dyn Fn(ServerId) -> bool, is_exact: bool) -> usize {
        let members = self.world.fixed_members(self.group());
        let is_sloppy = self.is_on("sloppy");
        let counts = |other: &ServerId| match self.setting("data_shards") {
            Some(_) if is_exact => self.has_exactly(*other),
            Some(_) => self.may_have(&self.recoverable(*other)),
            None => is_sloppy || members.contains(other),
        };
        let asked = |member: &ServerId| {
            self.world
                .servers()
                .filter(|other| self.world.is_up(*other) && self.is_linked((*member).into(), *other))
                .filter(counts)
                .count()
        };
        members.iter().filter(|member| in_reach(**member)).map(asked).max().unwrap_or(0).min(members.len())
    }

    pub fn on_disk(&self, server: ServerId) -> &[Copy] {
        self.world.held_on_disk(server, self.group(), self.file).all()
    }

    /// What a server's disk has after a power cut.
    pub fn synced(&self, server: ServerId) -> Vec<Copy> {
        if self.world.policy().defers_syncs() {
            self.after(Command::Crash { server }).on_disk(server).to_vec()
        } else {
            self.on_disk(server).to_vec()
        }
    }

    pub fn in_memory(&self, server: ServerId) -> Vec<Copy> {
        let world = &self.world;
        let group = self.group();
        world
            .copy_in_memory(server, group, self.file)
            .into_iter()
            .chain(world.copy_shown(server, group, self.file))
            .cloned()
            .collect()
    }

    /// Whether a server's replicated log has the acknowledged version, and checksums would make the server fall back on
    /// it.
    pub fn has_in_log(&self, server: ServerId) -> bool {
        let version = self.world.frontier(self.file).first().map(|write| write.version);
        let is_it = |entry: &LogEntryView| matches!(entry.kind, EntryKind::Update { file, version: of, .. } if (file, Some(of)) == (self.file, version));
        let servers = self.world.consensus_view_of(self.group()).into_iter().flat_map(|view| view.servers);
        // A full copy leaves no log behind.
        let came_as_update = || {
            self.events().rev().find_map(|event| match event.kind {
                EventKind::UpdateOnDisk { server: on, file, .. } if on == server && file == self.file => Some(true),
                EventKind::FullCopyTaken { server: on, group, .. } if on == server && group == self.group() => {
                    Some(false)
                }
                _ => None,
            })
        };
        self.world.policy().checksums
            && self.on_disk(server).iter().any(|copy| Some(copy.version) >= version)
            && if self.world.is_appointed(self.group()) {
                self.world.is_adjustable(self.file) && came_as_update() == Some(true)
            } else {
                servers.filter(|found| found.id == server).any(|found| found.log.iter().any(is_it))
            }
    }

    /// The intact copies on a server's disk. A site can rebuild a corrupt one, if the update has reached its log.
    pub fn recoverable(&self, server: ServerId) -> Vec<Copy> {
        let is_logged = |copy: &Copy| {
            let found = self.events().rev().find_map(|event| match event.kind {
                EventKind::ServerKilled { server: of, .. } | EventKind::DiskWiped { server: of, .. }
                    if of == server =>
                {
                    Some(false)
                }
                EventKind::UpdateOnDisk { server: of, file, version, .. } => {
                    ((of, file, version) == (server, self.file, copy.version)).then_some(true)
                }
                _ => None,
            });
            self.has_sites() && found == Some(true)
        };
        let rebuilt = |copy: &Copy| {
            if !copy.is_corrupt() {
                return Some(copy.clone());
            }
            is_logged(copy).then(|| Copy { content: Some(Content::new(b"from the log")), ..copy.clone() })
        };
        self.on_disk(server).iter().filter_map(rebuilt).collect()
    }

    pub fn has_sites(&self) -> bool {
        self.world.description(self.group()).sites().is_some()
    }

    pub fn is_acknowledged(&self, copy: &Copy) -> bool {
        !copy.is_corrupt() && self.world.frontier(self.file).contains(&copy.revision())
    }

    /// Whether one of these copies is intact, and no older than some attempt of the acknowledged write.
    pub fn may_have(&self, copies: &[Copy]) -> bool {
        let Some(newest) = copies.iter().filter(|copy| !copy.is_corrupt()).map(|copy| copy.version).max() else {
            return false;
        };
        let is_attempt =
            |event: Event| matches!(event.kind, EventKind::UpdateLogged { version, .. } if version <= newest);
        let events = self.session.events().up_to(EventId(self.world.event_count()));
        self.world.frontier(self.file).iter().any(|write| {
            write.version <= newest || events.about(Subject::Operation(write.write.operation)).any(is_attempt)
        })
    }

    pub fn has_exactly(&self, server: ServerId) -> bool {
        self.recoverable(server).iter().any(|copy| self.is_acknowledged(copy))
    }

    pub fn has_all(&self, server: ServerId) -> bool {
        self.are_whole_on(&[server], 1)
    }

    /// Whether every acknowledged write is intact on at least `needed` of these disks.
    pub fn are_whole_on(&self, servers: &[ServerId], needed: usize) -> bool {
        self.world.frontier(self.file).iter().all(|write| {
            let has = |server: &&ServerId| self.recoverable(**server).iter().any(|copy| copy.revision() == *write);
            servers.iter().filter(has).count() >= needed
        })
    }

    pub fn holders_needed(&self) -> usize {
        self.setting("data_shards").unwrap_or(1)
    }

    pub fn is_on_disks(&self) -> bool {
        self.are_whole_on(&self.world.servers().collect::<Vec<_>>(), self.holders_needed())
    }

    pub fn may_be_whole(&self) -> bool {
        let has = |server: &ServerId| {
            self.may_have(&self.recoverable(*server))
                || self.may_have(&self.in_memory(*server))
                || self.has_in_log(*server)
        };
        self.world.servers().filter(has).count() >= self.holders_needed()
    }

    /// The version with which the operation was acknowledged.
    pub fn acknowledged_as(&self) -> Option<Version> {
        self.events().find_map(|event| match event.kind {
            EventKind::OperationDone { operation, version, .. } if Some(operation) == self.operation => Some(version),
            _ => None,
        })
    }

    pub fn was_acknowledged(&self, version: Version) -> bool {
        self.events().any(|event| matches!(event.kind, EventKind::OperationDone { file, version: done, .. } if (file, done) == (self.file, version)))
    }

    /// Whether an acknowledged write of this version is gone from the servers, or the newest leader has replaced it.
    pub fn was_replaced(&self, version: Version) -> bool {
        let writes = self.events().filter_map(|event| match event.kind {
            EventKind::OperationDone { file, version: done, operation, .. } if (file, done) == (self.file, version) => {
                Some(operation)
            }
            _ => None,
        });
        let leader = self.world.group_status(self.group()).map(|status| status.leader);
        let counts = |server: &ServerId| leader.is_none_or(|leader| leader == Some(*server));
        let holders = |write| {
            self.world
                .servers()
                .filter(counts)
                .filter(|server| {
                    self.in_memory(*server).iter().any(|copy| copy.write.operation == write && !copy.is_corrupt())
                })
                .count()
        };
        let is_gone = writes.into_iter().any(|write| holders(write) < self.holders_needed());
        let changes = self
            .events()
            .filter(|event| matches!(event.kind, EventKind::UpdateLogged { file, .. } if file == self.file));
        is_gone && changes.count() > 1
    }

    /// The latest timestamp that a coordinating server gave this version, by its own clock.
    pub fn timestamp(&self, version: Version) -> Option<i64> {
        let stamp = |logged: Event| {
            let EventKind::UpdateLogged { server, file, version: of, .. } = logged.kind else { return None };
            let skew =
                self.session.events().before(logged.id).incidents().iter().rev().find_map(|event| match event.kind {
                    EventKind::ClockSkewed { server: skewed, offset_us, drift_ppm } if skewed == server => Some(
                        offset_us
                            + i64::try_from(logged.at.since(event.at).as_micros()).ok()? * i64::from(drift_ppm)
                                / 1_000_000,
                    ),
                    _ => None,
                });
            ((file, of) == (self.file, version))
                .then(|| i64::try_from(logged.at.as_micros()).unwrap_or(0) + skew.unwrap_or(0))
        };
        self.events().filter_map(stamp).max()
    }

    pub fn contents(&self, server: ServerId) -> Vec<&[u8]> {
        self.on_disk(server).iter().filter_map(|copy| Some(copy.content.as_ref()?.bytes())).collect()
    }

    /// Whether a site has applied an update of the file twice or too early. Nothing else lets sites diverge.
    pub fn has_broken_delivery(&self) -> bool {
        self.events().any(|event| matches!(event.kind, EventKind::Protocol { fact, .. } if fact.file() == Some(self.file) && fact.importance() == Importance::Fault))
    }

    pub fn has_logged_a_request_twice(&self) -> bool {
        let mut logged = std::collections::BTreeSet::new();
        self.events().any(|event| matches!(event.kind, EventKind::UpdateLogged { file, operation, .. } if file == self.file && !logged.insert(operation)))
    }

    pub fn has_duplicates(&self) -> bool {
        self.events().any(|event| matches!(event.kind, EventKind::MessageDuplicated { .. }))
    }
}
