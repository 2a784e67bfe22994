//! What the table shows of its services while their visitors come, and what trials say about them.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::{ServiceTrouble, ServiceVerdict};
use replicarium_session::Session;

use super::Board;
use super::service::{self, Service};
use super::transfer::Transfer;
use super::visitors::{self, Queue, Visitors};
use crate::verdicts::Verdicts;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Monitor {
    /// Those of [`Board::shown_service`].
    pub(crate) visitors: Visitors,
    /// For each service.
    pub(crate) queues: Vec<Vec<Queue>>,
    pub(crate) dots: Vec<Transfer>,
    pub(crate) verdicts: Verdicts,
    /// A mark could give an exercise's answer away.
    has_marks: bool,
}

/// A server whose kill has stopped or overloaded a service in a trial.
pub(crate) struct Mark<'a> {
    service: &'a str,
    pub(crate) trouble: &'a ServiceTrouble,
}

impl Mark<'_> {
    pub(crate) fn title(&self) -> &'static str {
        if self.trouble.verdict == ServiceVerdict::Down { "single point of failure" } else { "no spare capacity" }
    }

    /// What the kill would do, as a clause.
    pub(crate) fn consequence(&self) -> String {
        let name = service::noun(self.service);
        match self.trouble {
            ServiceTrouble { lacks_file: true, .. } => format!("a kill leaves {name} without its file"),
            ServiceTrouble { verdict: ServiceVerdict::Down, .. } => format!("a kill stops {name}"),
            _ => format!("a kill overloads {name}"),
        }
    }
}

impl Board {
    pub(crate) fn has_traffic(&self) -> bool {
        self.services.iter().any(|service| service.calls_per_second > 0)
    }

    /// The service whose visitors are shown.
    pub(crate) fn shown_service(&self) -> Option<&Service> {
        self.services.iter().find(|service| service.calls_per_second > 0).or(self.services.first())
    }
}

impl Monitor {
    /// None without a service.
    pub(crate) fn of(session: &Session, board: &Board, verdicts: &Verdicts) -> Option<Self> {
        let shown = board.shown_service()?;
        Some(Self {
            visitors: Visitors::of(shown, verdicts.get(&shown.name)?, session),
            queues: board.services.iter().map(|service| visitors::queues(service, session)).collect(),
            dots: visitors::dots(session),
            verdicts: verdicts.clone(),
            has_marks: true,
        })
    }

    pub(crate) fn without_marks(self) -> Self {
        Self { has_marks: false, ..self }
    }

    pub(crate) fn without_dots(self) -> Self {
        Self { dots: Vec::new(), ..self }
    }

    /// The worst that the kill of a server has done.
    pub(crate) fn mark(&self, server: ServerId) -> Option<Mark<'_>> {
        if !self.has_marks {
            return None;
        }
        let marks = self.verdicts.rows().filter_map(|row| {
            let point = row.single_points.iter().find(|point| point.server == server)?;
            Some(Mark { service: &row.name, trouble: &point.trouble })
        });
        marks.max_by_key(|mark| mark.trouble.verdict)
    }
}
