//! The public questions about a world. Each passes on to the part that knows the answer.

mod cluster;
mod files;
mod oracle;
mod services;
pub(super) mod verdict;
pub(crate) mod waits;
