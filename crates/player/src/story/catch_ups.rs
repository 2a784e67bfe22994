//! The servers that are receiving data which they lack.

use replicarium_engine::sim::{GroupId, ServerId, Span, Time};

use super::beat::Beat;

/// A server that doesn't catch up within this time no longer keeps the run going.
const LIMIT: Span = Span::from_millis(3_000);

#[derive(Clone, Copy)]
struct CatchUp {
    server: ServerId,
    /// The group of an adjustable file that it gains. None if it catches up with everything.
    group: Option<GroupId>,
    since: Time,
    was_sent: bool,
}

#[derive(Clone, Default)]
pub(super) struct CatchUps(Vec<CatchUp>);

impl CatchUps {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn begin(&mut self, server: ServerId, group: Option<GroupId>, since: Time) {
        if self.position(server, group).is_none() {
            self.0.push(CatchUp { server, group, since, was_sent: false });
        }
    }

    pub(super) fn cancel(&mut self, server: ServerId) {
        self.0.retain(|one| one.server != server);
    }

    pub(super) fn expire(&mut self, now: Time) {
        self.0.retain(|one| now.since(one.since) < LIMIT);
    }

    pub(super) fn on_sent(&mut self, from: ServerId, to: ServerId, group: Option<GroupId>) -> Option<Beat> {
        let index = self.position(to, group)?;
        let CatchUp { group, was_sent, .. } = &mut self.0[index];
        let is_first = !std::mem::replace(was_sent, true);
        is_first.then_some(Beat::CatchingUp { server: to, from: from.into(), group: *group })
    }

    /// A server has caught up with everything only once it is in sync in the group that the stage shows.
    pub(super) fn on_in_sync(&mut self, servers: &[ServerId], group: GroupId, is_shown: bool) -> Option<Beat> {
        let has_ended = |one: &CatchUp| servers.contains(&one.server) && one.group.map_or(is_shown, |own| own == group);
        let index = self.0.iter().position(has_ended)?;
        let CatchUp { server, group, was_sent, .. } = self.0.swap_remove(index);
        was_sent.then_some(Beat::CaughtUp { server, group })
    }

    fn position(&self, server: ServerId, group: Option<GroupId>) -> Option<usize> {
        self.0.iter().position(|one| one.server == server && (one.group.is_none() || one.group == group))
    }
}
