//! What can be seen of a world, and asked of it. Nothing here changes what happens.

pub(crate) mod consensus;
mod divergence;
pub(crate) mod file;
mod groups;
mod inspection;
pub(crate) mod ripple;
mod sentences;
pub(crate) mod server_state;
mod snapshot;
pub(crate) mod types;
mod writes;
