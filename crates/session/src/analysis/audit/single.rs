//! One case of the audit, for faults that the caller chooses.

use std::ops::ControlFlow;
use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::Span;

use super::AuditSettings;
use super::fault::{Fault, Topology};
use super::harmed::by_reason;
use super::idle::{IdleCase, InitialState};
use super::probe::Subjects;
use super::report::HarmDone;
use crate::session::Session;

/// Tries any number of simultaneous faults in a copy of an idle cluster, as an [`Audit`](super::Audit) tries one or two.
#[derive(Clone, Debug)]
pub struct AuditCase {
    initial: InitialState,
    case: IdleCase,
    names: Names,
}

impl AuditCase {
    /// Starts from a session's current state, without changing the session.
    #[must_use]
    pub fn new(session: &Session, faults: &[Fault]) -> Self {
        let mut world = session.world.clone();
        world.drop_events();
        world.silence_clients();
        world.stop_replacing_instances();
        let topology = Topology::new(&session.view(), &world);
        let subjects = Arc::new(Subjects::new(&world, AuditSettings::default().files_limit));
        let initial = InitialState { topology, subjects, rows: world.ledger().rows };
        let case = IdleCase::new(&world, &initial, faults.to_vec(), Span::ZERO);
        Self { initial, case, names: session.names() }
    }

    /// Does one small unit of work. It breaks with all harms, also those that existed before the faults, or with
    /// `None` if a fault can't be applied.
    pub fn step(&mut self) -> ControlFlow<Option<Vec<HarmDone>>> {
        self.case.step(&self.initial).map_break(|harms| {
            let mut done = by_reason(&harms?);
            for one in &mut done {
                self.names.apply_to(&mut one.reason);
            }
            Some(done)
        })
    }
}
