//! Pictures of the built site.

pub mod animation;
pub mod shots;
