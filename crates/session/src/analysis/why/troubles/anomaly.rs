//! A history that is not linearizable, although the file is healthy now.

use std::collections::BTreeSet;

use replicarium_consistency::{Call, Operation, Outcome, Report, Verdict};
use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::replication::{Describe as _, Importance};
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, NodeId};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Event, EventKind};

use super::ending::ended;
use super::{Kind, Sought, is_readable};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::{Session, Subject};

/// The maximum number of protocol reports that are listed for one write.
const REPORTS_LIMIT: usize = 2;

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "linearizability",
    noun: "violation of linearizability",
    trouble: Trouble::Inconsistent,
    outcome: "the history of {file} is not linearizable",
    expectation: Some("file = {file}\nconsistency = \"linearizable\"\nholds = false"),
};

#[derive(Clone, Debug, Default)]
pub(crate) struct Anomaly {
    /// The reads that prove it. Another run has the same anomaly only if they return the same there.
    reads: Vec<Operation>,
}

impl Anomaly {
    pub fn new(session: &Session, name: &str) -> Option<Self> {
        let judged = session.consistency();
        let Verdict::No(blame) = &judged.report.keys.iter().find(|key| key.key == name)?.verdict else { return None };
        let core = blame.core.iter().map(|index| &judged.history.operations()[*index]);
        Some(Self { reads: core.filter(|operation| operation.call == Call::Read).cloned().collect() })
    }

    /// Whether the judge proves that the file's history is not linearizable.
    pub fn is_proved(report: &Report, name: &str) -> bool {
        report.keys.iter().any(|key| key.key == name && matches!(key.verdict, Verdict::No(_)))
    }
}

impl Kind for Anomaly {
    fn trouble(&self) -> Trouble {
        Trouble::Inconsistent
    }

    fn noun(&self) -> &'static str {
        "anomaly"
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        let judged = run.consistency();
        let is_repeated = |read: &Operation| {
            judged.history.operations().iter().any(|other| {
                (&other.client, &other.key, other.invoked.time) == (&read.client, &read.key, read.invoked.time)
                    && matches!((&other.outcome, &read.outcome), (Outcome::Read(_, one), Outcome::Read(_, other)) if one == other)
            })
        };
        Some(Self::is_proved(&judged.report, name) && self.reads.iter().all(is_repeated))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && !Self::is_proved(&run.consistency().report, &row.name)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        explain(steps, session, name)
    }
}

/// Lists the operations that the judge blames.
fn explain(steps: &mut Steps<'_>, session: &Session, file: &str) -> Option<Statement> {
    let judged = session.consistency();
    let key = judged.report.keys.iter().find(|key| key.key == file)?;
    let Verdict::No(blame) = &key.verdict else { return None };
    let blamed: Vec<&Operation> = blame.operations.iter().map(|index| &judged.history.operations()[*index]).collect();
    for operation in blamed {
        list_operation(steps, session, operation);
    }
    let related = key.anomalies.iter().filter(|anomaly| blame.operations.contains(&anomaly.read));
    for (anomaly, response) in
        related.filter_map(|anomaly| Some((anomaly, judged.history.operations()[anomaly.read].outcome.moment()?)))
    {
        if anomaly.sentence != blame.sentence {
            steps.explain(EventId(response.sequence), Statement::quote(&anomaly.sentence));
        }
    }
    let promise = (!session.settings().needs_interpreter()).then(|| session.consistency_promise(file).sentence);
    let proof = Statement::quote(&blame.sentence);
    steps.set_headline(proof.clone());
    let promise = promise.map(|text| say![" ", Statement::quote(text)]);
    Some(say!["The history of ", Statement::quote(file), " is not linearizable. ", proof, promise])
}

/// Lists what happened to a write, or which server answered a read.
pub(super) fn list_operation(steps: &mut Steps<'_>, session: &Session, operation: &Operation) -> Option<()> {
    let events = session.events();
    let EventKind::OperationStarted { operation: id, file, .. } = events.find(EventId(operation.reference?))?.kind
    else {
        return None;
    };
    if let (Call::Read, Outcome::Read(at, _)) = (&operation.call, &operation.outcome) {
        let response = events.find(EventId(at.sequence))?;
        steps.list(response.id);
        let received = events.find(response.cause?)?;
        let EventKind::MessageReceived { from: NodeId::Server(server), .. } = received.kind else { return None };
        let source = Claim::Sources { at: received.cause?, servers: vec![server] };
        steps.explain(response.id, say!["The answer came from ", source, "."]);
        return Some(());
    }
    let is_step = |event: &Event| {
        ended(&event.kind).is_some()
            || matches!(event.kind, EventKind::UpdateLogged { .. } | EventKind::UpdateNotConfirmed { .. })
            || matches!(event.kind, EventKind::OperationRetried { with_key: false, attempt: 1, .. })
    };
    let own: Vec<EventId> = events.about(Subject::Operation(id)).filter(is_step).map(|event| event.id).collect();
    // What the protocol reported about the file meanwhile, such as a conflict. Each server reports the same.
    let mut labels = BTreeSet::new();
    let is_news = |event: &Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.importance() != Importance::Routine && labels.insert(fact.label()));
    let meanwhile = events.after(*own.first()?).up_to(*own.last()?).about(Subject::File(file));
    steps.list_all(meanwhile.filter(is_news).take(REPORTS_LIMIT).map(|event| event.id));
    steps.list_all(own);
    Some(())
}
