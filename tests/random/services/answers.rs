//! Counts what the visitors of a service get.

use std::collections::BTreeSet;
use std::fmt;

use replicarium::ServiceVerdict;
use replicarium_engine::sim::{OperationId, Span};
use replicarium_engine::world::{EventKind, OperationKind, World};

/// Longer than a failover, the replacement of an instance, and the time in which a story's queues fill or drain.
pub const SETTLING: Span = Span::from_millis(5_000);
const COUNTING: Span = Span::from_millis(3_000);
/// Longer than a client waits for an answer.
const PATIENCE: Span = Span::from_millis(2_500);

#[derive(Clone, Copy)]
pub struct Answers {
    pub served: usize,
    pub failed: usize,
}

impl Answers {
    /// The answers to the calls that begin once the cluster has settled.
    pub fn in_the_long_run(mut world: World, service: &str) -> Self {
        let id = world.describe_service(service).expect("no story removes a service").id;
        world.advance(world.now() + SETTLING);
        world.drop_events();
        let until = world.now() + COUNTING;
        world.advance(until + PATIENCE);
        let mut calls: BTreeSet<OperationId> = BTreeSet::new();
        let mut served = 0;
        for event in world.take_events() {
            match event.kind {
                EventKind::OperationStarted { operation, kind: OperationKind::Call, file, .. }
                    if file == id && event.at < until =>
                {
                    calls.insert(operation);
                }
                EventKind::OperationServed { operation, .. } if calls.contains(&operation) => served += 1,
                _ => {}
            }
        }
        assert!(!calls.is_empty(), "every service of a story has traffic");
        Self { served, failed: calls.len() - served }
    }

    pub fn are_all_served(self) -> bool {
        self.failed == 0
    }

    /// Whether visitors get this from a service with such a trouble, or with none.
    pub fn agree_with(self, trouble: Option<ServiceVerdict>) -> bool {
        match trouble {
            None => self.failed == 0,
            Some(ServiceVerdict::Overloaded) => self.failed > 0 && self.served > 0,
            Some(_) => self.failed > 0,
        }
    }
}

impl fmt::Display for Answers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} calls are served and {} fail", self.served, self.failed)
    }
}
