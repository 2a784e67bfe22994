//! Tools for the authors of exercises: drafts, near misses and the list of passing designs.

pub(crate) mod designs;
pub(crate) mod draft;
pub(crate) mod near_misses;
mod setting_values;
