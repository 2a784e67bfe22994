//! What a world consists of. Each part keeps its own state, returns effects, and does not know the world.

pub(crate) mod activity;
pub(crate) mod budget;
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
