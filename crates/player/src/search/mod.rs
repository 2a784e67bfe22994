//! *Try to break it*, without a browser: an [`attack`] on free play's cluster, and the [`game`] of stories and the lab.

pub(crate) mod attack;
pub(crate) mod cost;
pub(crate) mod form;
pub(crate) mod game;
pub(crate) mod replay;
pub(crate) mod report;
pub(crate) mod rerun;
pub(crate) mod singles;
#[cfg(test)]
mod tests;
pub(crate) mod verdict;
