//! Syncs, at once or at intervals, and what a crash of the process keeps.
//!
//! With deferred syncs a protocol is told at once that its records are on disk. The real sync follows an interval after
//! the oldest of them, which is the longest that a periodic sync can take to begin.

use crate::event::EventKind;
use crate::replication::{Incarnation, Input, InstanceEffect, Note, SyncPolicy};
use crate::sim::{EventId, GroupId, ServerId};
use crate::world::engine::World;
use crate::world::state::due::Due;

impl World {
    /// Syncs every disk at once, as if the cluster had been idle for long. It has no effect if disks are never synced.
    pub fn flush_caches(&mut self) {
        if let SyncPolicy::Every(_) = self.cluster.settings.policy.control.sync {
            for id in self.cluster.servers.ids().collect::<Vec<_>>() {
                self.cluster.servers.get_mut(id).map(|server| server.empty_cache(true));
            }
        }
    }

    /// The records that a server has just written count as on disk.
    pub(crate) fn on_written(&mut self, id: ServerId, incarnation: Incarnation, cause: Option<EventId>) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.runs_or_defers(|| Due::Written { server: id, incarnation, cause }) {
            self.log.set_cause(cause);
            for group in self.apply_written(id) {
                self.with_instance(id, group, Input::Synced);
            }
        }
    }

    fn apply_written(&mut self, id: ServerId) -> Vec<GroupId> {
        let is_cached = self.cluster.settings.policy.control.defers_syncs();
        let Some(server) = self.cluster.servers.get_mut(id) else { return Vec::new() };
        let was_clean = server.dirty_cache().is_none();
        let groups = server.apply_written(is_cached);
        if let Some(delay) = self.cluster.settings.policy.control.write_out_after
            && is_cached
            && !groups.is_empty()
            && server.begin_buffering()
        {
            self.queue.push(self.now + delay, Due::WriteOut { server: id, incarnation: server.incarnation() });
        }
        if let Some(generation) = server.dirty_cache()
            && was_clean
        {
            self.plan_flush(id, generation);
        }
        groups
    }

    pub(crate) fn on_write_out(&mut self, id: ServerId, incarnation: Incarnation) {
        if let Some(server) = self.current(id, incarnation)
            && server.runs_or_defers(|| Due::WriteOut { server: id, incarnation })
        {
            server.empty_buffer(true);
        }
    }

    fn plan_flush(&mut self, server: ServerId, generation: u64) {
        if let SyncPolicy::Every(interval) = self.cluster.settings.policy.control.sync {
            self.queue.push(self.now + interval, Due::Flush { server, generation, has_begun: false });
        }
    }

    /// A flush begins or ends. The operating system does it, so it continues while the process is down.
    pub(crate) fn on_flush(&mut self, id: ServerId, generation: u64, has_begun: bool) {
        let Some(server) = self.cluster.servers.get_mut(id).filter(|server| server.dirty_cache() == Some(generation))
        else {
            return;
        };
        if has_begun {
            server.empty_cache(true);
            self.emit(EventKind::DiskSynced { server: id });
            return;
        }
        server.queue_cache();
        match server.begin_sync() {
            Some(span) => self.queue.push(self.now + span, Due::Flush { server: id, generation, has_begun: true }),
            None => self.plan_flush(id, generation),
        }
    }

    /// Keeps what a dying process has written. Its protocols report which updates those are, but can't act on that.
    pub(super) fn keep_written(&mut self, id: ServerId) {
        let now = self.now;
        for group in self.apply_written(id) {
            let mut effects = self.cluster.servers.step(id, |server, effects| {
                let local = server.clock.reading(now);
                if let Some(instance) = server.instance_mut(group) {
                    instance.handle(local, Input::Synced, effects);
                }
            });
            effects.retain(|effect| matches!(effect, InstanceEffect::Note(Note::OnDisk(_) | Note::EntryOnDisk(_))));
            self.apply_effects(id, group, effects, None);
        }
    }

    pub(super) fn begin_sync(&mut self, id: ServerId) {
        let now = self.now;
        let cause = self.log.cause();
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        if self.cluster.settings.policy.control.defers_syncs() {
            self.queue.push(now, Due::Written { server: id, incarnation: server.incarnation(), cause });
        } else if let Some(span) = server.begin_sync() {
            let incarnation = server.incarnation();
            self.queue.push(now + span, Due::Synced { server: id, incarnation, cause });
        }
    }

    /// A sync has ended: the records that it covered are on disk.
    pub(crate) fn on_synced(&mut self, id: ServerId, incarnation: Incarnation, cause: Option<EventId>) {
        let Some(server) = self.current(id, incarnation) else { return };
        if !server.runs_or_defers(|| Due::Synced { server: id, incarnation, cause }) {
            return;
        }
        let groups = server.end_sync();
        self.log.set_cause(cause);
        for group in groups {
            if self.cluster.servers.instance(id, group).is_some() {
                self.with_instance(id, group, Input::Synced);
            }
        }
        self.begin_sync(id);
    }
}
