//! A primary that has stopped answering, and the server that takes its place.

use std::rc::Rc;

use replicarium_engine::sim::{GroupId, ServerId, Span, Time};
use replicarium_engine::world::{Event, EventKind, View};
use replicarium_session::Session;

use super::Grid;
use super::recent::last_change;
use super::row::FileRow;

/// How long the badge travels once a server has become the primary. That is about one message's flight.
pub const BADGE_FLIGHT: Span = Span::from_millis(8);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailoverPhase {
    /// Nobody has noticed yet.
    Silent,
    Noticed,
    TakenOver {
        by: ServerId,
        at: Time,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    pub old: ServerId,
    pub phase: FailoverPhase,
}

#[derive(Clone, Copy)]
struct Appointment {
    server: ServerId,
    at: Time,
}

/// The primaries that a group has had, the latest first.
fn appointments(of: GroupId, session: &Session) -> impl Iterator<Item = Appointment> {
    session.events().incidents().iter().rev().filter_map(move |event: &Event| match event.kind {
        EventKind::BecamePrimary { server, group, .. } if group == of => Some(Appointment { server, at: event.at }),
        _ => None,
    })
}

impl Failover {
    /// The files of one old primary fail over together, as far as the slowest has come.
    pub(super) fn all(grid: &Grid, session: &Session, view: &View) -> Vec<Self> {
        let is_away = |server| grid.column(server).is_some_and(|column| !column.is_running());
        if !grid.columns.iter().any(|column| is_away(column.id)) {
            return Vec::new();
        }
        let mut of_files: Vec<Self> = grid.files().filter_map(|row| Self::new(row, session, view)).collect();
        of_files.retain(|failover| is_away(failover.old));
        let mut all: Vec<Self> = Vec::new();
        for failover in &of_files {
            let is_ahead = of_files.iter().any(|other| other.old == failover.old && failover.is_ahead_of(*other));
            if !is_ahead && !all.contains(failover) {
                all.push(*failover);
            }
        }
        all
    }

    /// A coordinator replaces the primaries of all files at nearly the same time, so the first waits for the last.
    pub(super) fn hold_back(grid: &mut Grid, session: &Session, view: &View) {
        let pending: Vec<ServerId> =
            grid.failovers.iter().filter(|one| one.successor().is_none()).map(|one| one.old).collect();
        for row in grid.rows.iter_mut().filter(|row| !pending.is_empty() && row.protocol.has_appointed_leader()) {
            if Self::new(row, session, view).is_some_and(|own| own.successor().is_some() && pending.contains(&own.old))
            {
                let row = Rc::make_mut(row);
                row.primary = None;
                row.is_failing_over = true;
            }
        }
    }

    fn new(row: &FileRow, session: &Session, view: &View) -> Option<Self> {
        let group = session.world().group_of(row.file)?;
        let mut appointments = appointments(group, session);
        let Appointment { server, at } = appointments.next()?;
        if row.is_failing_over {
            let is_noticed = view.coordinator.suspects.contains(&server) || session.world().is_electing(group);
            return Some(Self {
                old: server,
                phase: if is_noticed { FailoverPhase::Noticed } else { FailoverPhase::Silent },
            });
        }
        let is_recent = view.now < at + BADGE_FLIGHT || last_change(session, view).is_some_and(|last| last.at <= at);
        let old = appointments.next()?.server;
        (is_recent && row.exists() && row.primary == Some(server))
            .then_some(Self { old, phase: FailoverPhase::TakenOver { by: server, at } })
    }

    fn is_ahead_of(self, other: Self) -> bool {
        match (self.phase, other.phase) {
            (FailoverPhase::TakenOver { by, at }, FailoverPhase::TakenOver { by: same, at: later }) => {
                by == same && at < later
            }
            (FailoverPhase::TakenOver { .. }, _) | (FailoverPhase::Noticed, FailoverPhase::Silent) => true,
            _ => false,
        }
    }

    pub fn successor(self) -> Option<ServerId> {
        match self.phase {
            FailoverPhase::TakenOver { by, .. } => Some(by),
            FailoverPhase::Silent | FailoverPhase::Noticed => None,
        }
    }

    pub fn is_badge_moving(self, now: Time) -> bool {
        matches!(self.phase, FailoverPhase::TakenOver { at, .. } if now < at + BADGE_FLIGHT)
    }
}
