//! The policy editor. Scenario settings have controls, and changes take effect only when the user applies them.

mod backups;
pub(crate) mod chaos;
pub(crate) mod control;
pub(crate) mod drawer;
pub(crate) mod fit;
#[cfg(test)]
pub(crate) mod fit_tests;
mod live;
pub(crate) mod panels;
pub(crate) mod protocol;
pub(crate) mod reading;
pub(crate) mod relevance;
pub(crate) mod replay;
pub(crate) mod rows;
mod table;
