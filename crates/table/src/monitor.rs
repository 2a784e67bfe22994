//! What the table shows of its services while their visitors come, and what trials say about them.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::ledger::{ServiceTrouble, ServiceVerdict};
use replicarium_session::Session;

use crate::grid::service::Service;
use crate::grid::{Grid, service};
use crate::transfer::Transfer;
use crate::verdicts::Verdicts;
use crate::visitors;
use crate::visitors::{Queue, Visitors};

/// The bars, queues and dots are painted in every frame. Two monitors that differ only in those are equal.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// Those of [`Grid::shown_service`].
    pub visitors: Visitors,
    /// For each service.
    pub queues: Vec<Vec<Queue>>,
    pub dots: Vec<Transfer>,
    pub verdicts: Verdicts,
    /// A mark could give an exercise's answer away.
    has_marks: bool,
}

impl PartialEq for Monitor {
    fn eq(&self, other: &Self) -> bool {
        self.visitors.has_same_text(&other.visitors)
            && self.verdicts == other.verdicts
            && self.has_marks == other.has_marks
    }
}

impl Eq for Monitor {}

/// A server or a zone whose loss has stopped or overloaded a service in a trial.
pub struct Mark<'a> {
    service: &'a str,
    pub trouble: &'a ServiceTrouble,
    /// As in "a kill".
    fault: &'static str,
}

impl Mark<'_> {
    pub fn title(&self) -> &'static str {
        if self.trouble.verdict == ServiceVerdict::Down { "single point of failure" } else { "no spare capacity" }
    }

    /// What the fault would do, as a clause.
    pub fn consequence(&self) -> String {
        let name = service::noun(self.service);
        let fault = self.fault;
        match self.trouble {
            ServiceTrouble { lacks_file: true, .. } => format!("{fault} leaves {name} without its file"),
            ServiceTrouble { verdict: ServiceVerdict::Down, .. } => format!("{fault} stops {name}"),
            _ => format!("{fault} overloads {name}"),
        }
    }
}

impl Grid {
    pub fn has_traffic(&self) -> bool {
        self.services.iter().any(|service| service.calls_per_second > 0)
    }

    /// The service whose visitors are shown.
    pub fn shown_service(&self) -> Option<&Service> {
        self.services.iter().find(|service| service.calls_per_second > 0).or(self.services.first())
    }
}

impl Monitor {
    /// None without a service.
    pub fn new(session: &Session, grid: &Grid, verdicts: &Verdicts) -> Option<Self> {
        let shown = grid.shown_service()?;
        Some(Self {
            visitors: Visitors::new(shown, verdicts.get(&shown.name)?, session),
            queues: grid.services.iter().map(|service| visitors::queues(service, session)).collect(),
            dots: visitors::dots(session),
            verdicts: verdicts.clone(),
            has_marks: true,
        })
    }

    /// Brings what the visitors get up to date. Returns whether a text has changed.
    pub(crate) fn follow_visitors(&mut self, session: &Session, grid: &Grid) -> bool {
        let Some(now) = Self::new(session, grid, &self.verdicts) else { return false };
        let has_new_text = !now.visitors.has_same_text(&self.visitors);
        *self = Self { has_marks: self.has_marks, ..now };
        has_new_text
    }

    pub fn without_marks(self) -> Self {
        Self { has_marks: false, ..self }
    }

    pub fn has_marks(&self) -> bool {
        self.has_marks
    }

    pub fn without_dots(self) -> Self {
        Self { dots: Vec::new(), ..self }
    }

    /// The worst that the loss of a zone has done.
    pub fn zone_mark(&self, zone: ZoneId) -> Option<Mark<'_>> {
        let marks = self.verdicts.rows().filter(|_| self.has_marks).filter_map(|row| {
            let critical = row.critical_zones.iter().flatten().find(|critical| critical.zone == zone)?;
            Some(Mark { service: &row.name, trouble: &critical.trouble, fault: "a power cut" })
        });
        marks.max_by_key(|mark| mark.trouble.verdict)
    }

    /// The worst that the kill of a server has done.
    pub fn mark(&self, server: ServerId) -> Option<Mark<'_>> {
        if !self.has_marks {
            return None;
        }
        let marks = self.verdicts.rows().filter_map(|row| {
            let point = row.single_points.iter().find(|point| point.server == server)?;
            Some(Mark { service: &row.name, trouble: &point.trouble, fault: "a kill" })
        });
        marks.max_by_key(|mark| mark.trouble.verdict)
    }
}
