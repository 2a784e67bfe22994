//! Pictures of the built site.

pub mod animation;
pub mod placeholder;
pub mod screenshots;
mod script;
pub mod shots;
