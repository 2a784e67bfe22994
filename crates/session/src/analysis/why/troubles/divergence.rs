//! Sites that have the same updates of a file, but different contents.

use replicarium_engine::check::Statement;
use replicarium_engine::notation::shown;
use replicarium_engine::replication::Describe as _;
use replicarium_engine::say;
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Event, EventKind, Importance};

use super::{Kind, Sought, is_readable, row_of};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::{Session, Subject};

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "divergence",
    noun: "lasting divergence",
    trouble: Trouble::Diverged,
    outcome: "the sites end up with different contents of {file}",
    expectation: Some("count = \"files that differ between sites\"\nat_least = 1"),
};

pub(crate) struct Divergence;

impl Divergence {
    pub fn holds(session: &Session, row: &LedgerRow) -> bool {
        session.world.site_difference(row.file).is_some_and(|difference| difference.has_same_updates)
    }
}

impl Kind for Divergence {
    fn trouble(&self) -> Trouble {
        Trouble::Diverged
    }

    fn noun(&self) -> &'static str {
        "divergence"
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(row_of(&run.world, name).is_some_and(|row| Self::holds(run, &row)))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && !Self::holds(run, row)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        explain(steps, session, row_of(&session.world, name)?.file)
    }
}

/// Lists the last time that each of the two sites broke a rule of delivery.
fn explain(steps: &mut Steps<'_>, session: &Session, file: FileId) -> Option<Statement> {
    let difference = session.site_difference(file)?;
    let last_at = |site: Option<ServerId>| {
        session.events().about(Subject::File(file)).rfind(|event| {
            matches!(&event.kind, EventKind::Protocol { server, fact, .. } if site.is_none_or(|site| site == *server) && fact.importance() == Importance::Fault)
        })
    };
    let mut events: Vec<Event> = difference.sites.into_iter().filter_map(|site| last_at(Some(site))).collect();
    if events.is_empty() {
        events.extend(last_at(None));
    }
    events.sort_by_key(|event| event.id);
    steps.list_all(events.iter().map(|event| event.id));
    let start = say![Statement::quote(session.file_name(file)), " has diverged: ", difference.statement()];
    steps.set_headline(start.clone());
    Some(events.iter().fold(start, |all, event| {
        say![
            all,
            " At ",
            Statement::quote(format!("{}, ", shown(event.at.since(session.start())))),
            Statement::quote(session.sentence(event))
        ]
    }))
}
