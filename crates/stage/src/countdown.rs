//! How much longer the cluster waits for a server: for its next heartbeat, and then before it repairs its copies.

use std::ops::Range;

use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::sim::{NodeId, ServerId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{FileDescription, MessageKind, ServerStatus, ServerView, View};
use replicarium_session::Session;
use yew::prelude::*;

use crate::progress;
use crate::words::duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Each heartbeat refills it.
    Timeout,
    /// No heartbeat can arrive.
    DrainingTimeout,
    ExpiredTimeout,
    RepairDelay,
}

/// A server's countdown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Countdown {
    kind: Kind,
    period: Range<Time>,
}

/// Whether the cluster acts on the suspicions of a coordinator.
pub(crate) fn needs_coordinator(view: &View) -> bool {
    view.policy.description().has_appointed_leader() || view.contracts.len() > 1 || !view.services.is_empty()
}

impl Countdown {
    /// Unless the picture `has_coordinator`, only a server that has gone silent has one.
    #[must_use]
    pub fn new(server: &ServerView, session: &Session, view: &View, has_coordinator: bool) -> Option<Self> {
        let is_silent = server.status != ServerStatus::Up || is_cut_off(server.id, view);
        if !is_silent && !has_coordinator {
            return None;
        }
        // In some real databases, an operator takes the coordinator's place.
        let is_monitored = has_coordinator || (needs_coordinator(view) && session.names().stand_in().is_none());
        if is_monitored && let Some(period) = session.world().failure_timeout(server.id) {
            return Some(if is_silent {
                Self { kind: Kind::DrainingTimeout, period: after_last_heartbeat(period, server.id, view) }
            } else {
                Self { kind: Kind::Timeout, period }
            });
        }
        if let Some(period) = session.world().repair_delay(server.id).filter(|_| has_spare(server.id, session, view)) {
            return Some(Self { kind: Kind::RepairDelay, period });
        }
        (has_coordinator && server.suspected)
            .then_some(Self { kind: Kind::ExpiredTimeout, period: Time::ZERO..Time::ZERO })
    }

    /// Its whole length, if it is running out.
    #[must_use]
    pub fn draining_length(&self) -> Option<Span> {
        matches!(self.kind, Kind::DrainingTimeout | Kind::RepairDelay).then(|| self.length())
    }

    fn length(&self) -> Span {
        self.period.end.since(self.period.start)
    }

    fn name(&self) -> &'static str {
        match self.kind {
            Kind::Timeout => "heartbeats",
            Kind::DrainingTimeout => "timeout",
            Kind::ExpiredTimeout => "timed out",
            Kind::RepairDelay => "repair delay",
        }
    }

    /// The same in words.
    #[must_use]
    pub fn description(&self) -> String {
        let length = duration(self.length());
        match self.kind {
            Kind::Timeout => format!("Each heartbeat restarts its timeout of {length}"),
            Kind::DrainingTimeout => format!("Its heartbeats have stopped, and its timeout of {length} is running out"),
            Kind::ExpiredTimeout => "Its timeout has expired".to_owned(),
            Kind::RepairDelay => format!("Its copies are recreated after a delay of {length}"),
        }
    }

    /// A labelled bar, which [`progress::advance`] drains.
    pub fn draw(&self, server: ServerId) -> Html {
        let class = match self.kind {
            Kind::Timeout => None,
            Kind::DrainingTimeout | Kind::RepairDelay => Some("is-draining"),
            Kind::ExpiredTimeout => Some("is-expired"),
        };
        html! {
            <span class={classes!("countdown", class)} role="img" aria-label={self.description()} data-testid={format!("countdown-{server}")}>
                <svg aria-hidden="true">{ progress::draining(&self.period) }</svg>
                <span>{ self.name() }</span>
            </span>
        }
    }
}

/// Whether no link to the coordinator is left.
pub(crate) fn is_cut_off(server: ServerId, view: &View) -> bool {
    let mut links =
        view.links.iter().filter(|link| link.first == server.into() && matches!(link.second, NodeId::Coordinator(_)));
    links.next().is_some_and(|first| first.cut && links.all(|link| link.cut))
}

/// A heartbeat that left before the failure will refill the timeout once more.
fn after_last_heartbeat(period: Range<Time>, server: ServerId, view: &View) -> Range<Time> {
    let last = view.messages.iter().rfind(|message| {
        let is_for_coordinator = matches!(message.to, NodeId::Coordinator(_)) && !message.doomed;
        message.kind == MessageKind::Heartbeat && message.from == server.into() && is_for_coordinator
    });
    last.map_or(period.clone(), |last| last.arrives..last.arrives + period.end.since(period.start))
}

/// Whether a running server could take over a copy that this one was meant to have.
fn has_spare(failed: ServerId, session: &Session, view: &View) -> bool {
    let can_move = |file: FileDescription| {
        let is_member = |server| file.holders.iter().any(|holder| holder.server == server && holder.is_member);
        let is_spare = |server: &ServerView| server.status == ServerStatus::Up && !is_member(server.id);
        let is_fixed = file.wanted.is_none() && session.world().fixed_servers(file.group).is_some();
        // The ring's members are only the servers that answer.
        let members = file.holders.iter().filter(|holder| holder.is_member).count();
        let is_short = matches!(file.placement, GroupPlacement::Ring { factor, .. } if members < factor);
        (is_member(failed) || is_short) && !is_fixed && view.servers.iter().any(is_spare)
    };
    let stored = view.ledger.rows.iter().filter(|row| row.verdict.is_intact() && row.verdict != Verdict::Deleted);
    stored.filter_map(|row| session.describe(row.file)).any(can_move)
}
