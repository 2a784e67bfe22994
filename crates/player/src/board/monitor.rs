//! What the table shows of its services while their visitors come, and what trials say about them.

use std::rc::Rc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::{ServiceRow, ServiceTrouble, ServiceVerdict};
use replicarium_session::Session;

use super::Board;
use super::service::{self, Service};
use super::transfer::Transfer;
use super::visitors::{self, Queue, Visitors};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Monitor {
    /// Those of [`Board::shown_service`].
    pub(crate) visitors: Visitors,
    /// For each service.
    pub(crate) queues: Vec<Vec<Queue>>,
    pub(crate) dots: Vec<Transfer>,
    verdicts: Option<Rc<Verdicts>>,
}

/// Trials take longer than a frame, so their results stay until the table changes.
#[derive(Debug, PartialEq, Eq)]
struct Verdicts {
    board: Board,
    is_at_rest: bool,
    rows: Vec<ServiceRow>,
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
    /// It tries nothing, and so gives no exercise's answer away. None without a service.
    pub(crate) fn of(session: &Session, board: &Board) -> Option<Self> {
        Some(Self {
            visitors: Visitors::of(board.shown_service()?, session),
            queues: board.services.iter().map(|service| visitors::queues(service, session)).collect(),
            dots: visitors::dots(session),
            verdicts: None,
        })
    }

    /// Adds the verdicts. `earlier` is the last monitor of the same run, if time has only passed since.
    pub(crate) fn with_verdicts(
        self,
        session: &Session,
        board: &Board,
        is_at_rest: bool,
        earlier: Option<&Self>,
    ) -> Self {
        let known = earlier.and_then(|earlier| earlier.verdicts.clone());
        let verdicts = known
            .filter(|known| known.is_at_rest == is_at_rest && known.board == *board)
            .unwrap_or_else(|| Rc::new(Verdicts { board: board.clone(), is_at_rest, rows: session.service_rows() }));
        Self { verdicts: Some(verdicts), ..self }
    }

    fn rows(&self) -> &[ServiceRow] {
        self.verdicts.as_ref().map_or(&[], |verdicts| &verdicts.rows)
    }

    pub(crate) fn verdict(&self, service: &Service) -> Option<&ServiceRow> {
        self.rows().iter().find(|row| row.name == service.name)
    }

    /// The worst that the kill of a server has done.
    pub(crate) fn mark(&self, server: ServerId) -> Option<Mark<'_>> {
        let marks = self.rows().iter().filter_map(|row| {
            let point = row.single_points.iter().find(|point| point.server == server)?;
            Some(Mark { service: &row.name, trouble: &point.trouble })
        });
        marks.max_by_key(|mark| mark.trouble.verdict)
    }
}
