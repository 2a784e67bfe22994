//! The state of a world's backups.
//!
//! The journal lists every acknowledged change. A backup never has a gap, so whatever it can restore is a prefix of the
//! journal, and it only has to record which prefixes it has.

mod journal;
mod recovery;
mod settings;
mod store;

pub(crate) use journal::{Entry, Journal, Point};
pub use recovery::Recovery;
pub(crate) use recovery::Restore;
pub use settings::{BackupPlace, BackupSettings};
pub(crate) use store::{Backup, Job, RestorePlan};

use crate::sim::Time;

#[derive(Clone, Debug, Default)]
pub(crate) struct Backups {
    pub all: Vec<Backup>,
    /// Empty in a world without backups.
    pub journal: Journal,
    /// When the schedules began. Commands and reports measure their times from here.
    pub start: Time,
    pub restore: Option<Restore>,
    /// The last one belongs to `restore`, while that runs.
    pub recoveries: Vec<Recovery>,
}
