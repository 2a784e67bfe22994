//! One file for each kind of trouble: how it is detected, what it is called, and how it is explained.

pub(in crate::analysis) mod anomaly;
pub(super) mod copies;
pub(in crate::analysis) mod divergence;
pub(super) mod doubling;
pub(in crate::analysis) mod ending;
pub(in crate::analysis) mod failure;
pub(in crate::analysis) mod invariant;
pub(in crate::analysis) mod loss;
pub(super) mod outage;
pub(super) mod probe;
pub(super) mod probed;
pub(in crate::analysis) mod service;

use replicarium_engine::check::Statement;
use replicarium_engine::say;
use replicarium_engine::sim::FileId;
use replicarium_engine::world::World;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};

use super::Trouble;
use super::attribution::Attribution;
use super::builder::Steps;
use crate::session::Session;

/// One thing that can be wrong with a file.
pub(super) trait Kind {
    fn trouble(&self) -> Trouble;

    /// What a sentence calls it.
    fn noun(&self) -> &'static str;

    /// Whether a run shows it; none while the operation in question is still pending there.
    fn is_in(&self, run: &Session, name: &str) -> Option<bool>;

    /// Whether a changed run is free of it, and of what it could have turned into.
    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        self.is_in(run, &row.name) == Some(false)
    }

    /// Lists the events that led to it, and returns their summary.
    fn explain(
        &self,
        steps: &mut Steps<'_>,
        session: &Session,
        name: &str,
        attribution: &Attribution,
    ) -> Option<Statement>;
}

/// A trouble as the goal of a search.
pub(in crate::analysis) struct Sought {
    /// Its name on the command line and in JSON.
    pub name: &'static str,
    /// What a sentence calls it, without an article.
    pub noun: &'static str,
    /// What a remedy has to address.
    pub trouble: Trouble,
    /// What has happened to `{file}`, as a clause.
    pub outcome: &'static str,
    /// The keys of an `[[expect]]` table that holds as long as a run shows it, if there is one.
    pub expectation: Option<&'static str>,
}

pub(super) fn row_of(world: &World, name: &str) -> Option<LedgerRow> {
    world.files().find(|file| world.file_name(*file) == name).map(|file| world.ledger_row(file))
}

/// A further sentence that names the restore that undoes a file's deletion. No setting can prevent one.
pub(super) fn restorable_after_deletion(world: &World, file: FileId) -> Option<String> {
    world.acknowledged(file).filter(|last| last.deletes)?;
    Some(say![" ", world.restorable(file)?, "."].to_string())
}

fn is_readable(row: &LedgerRow) -> bool {
    matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Deleted)
}
