//! The simulated machines, and the runtime's records. None of these knows the world.

pub(crate) mod activity;
pub(crate) mod balancer;
pub(crate) mod budget;
pub(crate) mod call_queue;
pub(crate) mod catalogue;
pub(crate) mod clients;
pub(crate) mod coordinators;
pub(crate) mod due;
pub(crate) mod envelope;
pub(crate) mod event_log;
pub(crate) mod forcings;
pub(crate) mod ledger_model;
pub(crate) mod server;
pub(crate) mod servers;
pub(crate) mod services;
