//! The outcome of a run, in numbers.

use std::collections::BTreeSet;

use replicarium_consistency::{AnomalyKind, Answer, Level};
use replicarium_engine::check::{CopyHealth, Metrics};
use replicarium_engine::replication::{Description, Property};
use replicarium_engine::sim::{GroupId, Span};
use replicarium_engine::world::ledger::{Ledger, Verdict};

use super::contender::Contender;
use super::happening::Landmark;
use super::timeline::Timeline;
use crate::session::Session;

/// The time from a fault to the next acknowledged write or answered call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recovery {
    /// There was no fault, or no write or call ended after it.
    None,
    /// The longest such time over all faults.
    After(Span),
    /// Writes or calls failed after a fault, and none succeeded again.
    Never,
}

/// The outcome of a run up to some time.
#[derive(Clone, Debug)]
pub(super) struct RunOutcome {
    pub metrics: Metrics,
    /// The number of files with a lost acknowledged write.
    pub lost: usize,
    /// The number of fresh copies of acknowledged files.
    pub fresh_copies: usize,
    /// The number of copies that those files should have.
    pub wanted_copies: usize,
    /// The names of the acknowledged files that have not been deleted.
    pub files: Vec<String>,
    /// The time without a primary; none if nothing needs one.
    pub without_primary: Option<Span>,
    pub recovery: Recovery,
    /// The descriptions of its files' protocols.
    pub protocols: Vec<Description>,
    pub repair_bytes: u64,
    /// The number of further disk losses that it can survive.
    pub losses_survived: Option<usize>,
    pub deleted: usize,
    /// The number of files whose history is not linearizable; none if there is none, but the judge left some undecided.
    pub not_linearizable: Option<usize>,
    pub rolled_back_reads: usize,
    /// The number of files that count an edit more than once, or that survive an acknowledged deletion.
    pub wrong: usize,
    /// The number of restores that have finished; none if no restore has started.
    pub restores: Option<usize>,
}

impl RunOutcome {
    pub fn new(world: &Contender, timeline: &Timeline) -> Self {
        let session: &Session = world.session();
        let Ledger { rows } = session.ledger();
        let clock = world.clock();
        let recoveries = session.world.recoveries();
        let lost = rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count();
        let kept = rows.iter().filter(|row| row.acknowledged.is_some() && row.verdict != Verdict::Deleted);
        let mut fresh_copies = 0;
        let mut wanted_copies = 0;
        let mut files = Vec::new();
        for row in kept {
            // If another write replaced a lost one, the file has copies, but not of the lost write.
            fresh_copies += row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count();
            wanted_copies += row.copies.len();
            files.push(row.name.clone());
        }
        let report = session.consistency().report;
        let not_linearizable = report.keys.iter().filter(|key| key.holds(Level::Linearizable) == Answer::No).count();
        Self {
            not_linearizable: (report.holds(Level::Linearizable) != Answer::Unknown).then_some(not_linearizable),
            rolled_back_reads: report.anomalies().filter(|one| one.kind == AnomalyKind::RolledBackRead).count(),
            wrong: rows.iter().filter(|row| session.world.has_wrong_contents(row.file)).count(),
            metrics: session.metrics(),
            lost,
            fresh_copies,
            wanted_copies,
            files,
            without_primary: needs_primary(session).then(|| timeline.without_primary(session, clock)),
            recovery: recovery(timeline, clock),
            protocols: protocols(session),
            repair_bytes: session.world.repair_bytes(),
            losses_survived: session.world.losses_survived(),
            deleted: rows.iter().filter(|row| row.verdict == Verdict::Deleted).count(),
            restores: (!recoveries.is_empty()).then(|| recoveries.iter().filter(|one| one.finished.is_some()).count()),
        }
    }
}

fn protocols(session: &Session) -> Vec<Description> {
    let groups: BTreeSet<GroupId> = session.world.files().filter_map(|file| session.world.group_of(file)).collect();
    groups.into_iter().map(|group| session.world.description(group)).collect()
}

/// Whether there is a file with a primary, or a service with a single active instance.
fn needs_primary(session: &Session) -> bool {
    let services = &session.settings().services;
    protocols(session).iter().any(|protocol| !protocol.has(Property::AnyMemberServes))
        || services.iter().any(|service| !service.protocol.all_answer())
}

/// The longest time from a fault to the next ack. Several faults before one ack count from the first.
fn recovery(timeline: &Timeline, until: Span) -> Recovery {
    let mut longest = Recovery::None;
    let mut fault: Option<Span> = None;
    let mut has_failed = false;
    for happening in timeline.events.iter().filter(|happening| happening.at <= until) {
        match happening.landmark {
            Some(Landmark::Fault) => {
                fault.get_or_insert(happening.at);
            }
            Some(Landmark::ToldOk) => {
                if let Some(since) = fault.take() {
                    let span = Span::from_micros(happening.at.as_micros() - since.as_micros());
                    longest = match longest {
                        Recovery::After(known) => Recovery::After(known.max(span)),
                        Recovery::None | Recovery::Never => Recovery::After(span),
                    };
                }
                has_failed = false;
            }
            Some(Landmark::Refused | Landmark::Unknown) => has_failed |= fault.is_some() && !happening.is_failed_read,
            Some(Landmark::Loss | Landmark::NewPrimary | Landmark::Restart) | None => {}
        }
    }
    if fault.is_some() && has_failed { Recovery::Never } else { longest }
}
