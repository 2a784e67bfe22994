//! The shared stage with the lab's tools on top: menus, dragging and partitions.

pub(crate) mod arrangement;
pub(crate) mod cluster;
mod component;
mod drag;
pub(crate) mod handle;
mod legend;
mod menu;
mod popover;
pub(crate) mod ripple;
pub(crate) mod service;
pub(crate) mod snapshot;
pub(crate) mod table;
mod target;
pub(crate) mod tools;
mod wall;
mod walls;

pub(crate) use component::LabStage;
