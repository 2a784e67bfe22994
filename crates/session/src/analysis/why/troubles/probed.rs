//! A trouble that no client has met yet, and that shows once each of them reads and writes the file.
//!
//! Up to ten clients try. A request that fails three times, a wrong value and a lost write are reported.

use replicarium_consistency::Verdict;
use replicarium_engine::check::Statement;
use replicarium_engine::say;
use replicarium_engine::sim::{ClientId, Content};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{FileRequest, Placement};

use super::anomaly::list_operation;
use super::{Kind, is_readable, probe, row_of};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::{Session, Subject};

#[derive(Clone, Debug)]
pub(crate) struct Probed {
    harm: Harm,
    sentence: String,
    /// The operations of the run that a wrong result contradicts.
    blamed: Vec<replicarium_consistency::Operation>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Harm {
    Unreadable,
    Unwritable,
    WrongResult,
}

impl Probed {
    pub fn new(session: &Session, name: &str) -> Option<Self> {
        let mut run = probe::silenced(session);
        let read = probe::read(name);
        let file = name.to_owned();
        let content = Content::new(b"0");
        let write = FileRequest::Write { file, content, placement: Placement::EveryServer };
        let clients = probe::clients(&run);
        Self::joined(clients.iter().filter_map(|client| Self::request_harm(&mut run, *client, &read)))
            .or_else(|| Self::wrong_result(session, &run, name))
            // Each write gets a copy of its own, or it could conflict with the one before.
            .or_else(|| {
                Self::joined(clients.iter().filter_map(|client| Self::request_harm(&mut run.clone(), *client, &write)))
            })
    }

    /// The first harm, with a sentence for each of the first clients.
    fn joined(mut harms: impl Iterator<Item = (Harm, String)>) -> Option<Self> {
        let (harm, mut sentence) = harms.next()?;
        sentence.extend(harms.next().map(|(_, second)| format!(" {second}")));
        Some(Self { harm, sentence, blamed: Vec::new() })
    }

    fn request_harm(run: &mut Session, client: ClientId, request: &FileRequest) -> Option<(Harm, String)> {
        let result = probe::by_client(run, client, request)?;
        let name = request.file();
        let world = &run.world;
        let file = row_of(world, name)?.file;
        match result {
            Ok(operation) => world.lost_writes(file).iter().any(|lost| lost.operation == operation).then(|| {
                let reason = world.ledger_reason(file).1;
                (Harm::WrongResult, format!("A write of {name} by {client} would now be lost. In a test: {reason}"))
            }),
            Err(operation) => {
                let why = world.failure(operation).cloned().or_else(|| Some(world.overdue(file)?.1));
                let why = why.map_or_default(|why| format!(", because {why}"));
                let is_read = matches!(request, FileRequest::Read { .. });
                let (harm, verb) = if is_read { (Harm::Unreadable, "read") } else { (Harm::Unwritable, "write") };
                Some((harm, format!("{client} can't {verb} {name} now{why}.")))
            }
        }
    }

    fn wrong_result(session: &Session, run: &Session, name: &str) -> Option<Self> {
        let judged = run.consistency();
        let Verdict::No(blame) = &judged.report.keys.iter().find(|key| key.key == name)?.verdict else { return None };
        let blamed = blame.operations.iter().map(|index| judged.history.operations()[*index].clone());
        Some(Self {
            harm: Harm::WrongResult,
            sentence: format!("A read of {name} would now return a wrong result. In a test: {}", blame.sentence),
            blamed: blamed
                .filter(|operation| operation.reference <= session.events().last_id().map(|id| id.0))
                .collect(),
        })
    }
}

impl Kind for Probed {
    fn trouble(&self) -> Trouble {
        if self.harm == Harm::WrongResult { Trouble::Inconsistent } else { Trouble::Unavailable }
    }

    fn noun(&self) -> &'static str {
        if self.harm == Harm::WrongResult { "anomaly" } else { "outage" }
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(Self::new(run, name).is_some_and(|found| found.harm == self.harm))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && Self::new(run, &row.name).is_none()
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        for operation in &self.blamed {
            list_operation(steps, session, operation);
        }
        let file = row_of(&session.world, name)?.file;
        steps.list_all(session.events().about(Subject::Acknowledged(file)).next_back().map(|done| done.id));
        steps.set_headline(Statement::quote(&self.sentence));
        let reason = session.ledger_reason(file).1;
        Some(say![Statement::quote(&self.sentence), " ", reason])
    }
}
