//! What a run came to, in numbers.

use std::collections::BTreeSet;

use replicarium_engine::check::{CopyHealth, Ledger, Metrics, Verdict};
use replicarium_engine::replication::Description;
use replicarium_engine::sim::{GroupId, Span};

use super::chronicle::Chronicle;
use super::contender::Contender;
use super::told::Landmark;
use crate::session::Session;

/// How long it took from a fault until a client was told ok again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recovery {
    /// There was no fault, or nobody asked for anything after it.
    None,
    /// So long; after the fault for which it took longest.
    After(Span),
    /// Clients asked, and none was told ok again.
    Never,
}

/// What a run came to until some moment.
#[derive(Clone, Debug)]
pub(super) struct RunOutcome {
    pub metrics: Metrics,
    /// The files of which an acknowledged write is lost.
    pub lost: usize,
    /// How many fresh copies there are of what was acknowledged, and how many there should be.
    pub fresh: (usize, usize),
    /// How many files were ever acknowledged, and not deleted since.
    pub files: Vec<String>,
    /// How long there was no primary; none where nothing needs one.
    pub without_primary: Option<Span>,
    pub recovery: Recovery,
    /// How the protocols of its files describe themselves.
    pub protocols: Vec<Description>,
    pub repair_bytes: u64,
    /// How many more disks can be lost.
    pub losses_survived: Option<usize>,
}

impl RunOutcome {
    pub fn of(world: &Contender, chronicle: &Chronicle) -> Self {
        let session: &Session = world.session();
        let Ledger { rows } = session.ledger();
        let clock = world.clock();
        let lost = rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count();
        let kept = rows.iter().filter(|row| row.acknowledged.is_some() && row.verdict != Verdict::Deleted);
        let (mut fresh, mut files) = ((0, 0), Vec::new());
        for row in kept {
            // A lost file whose place another write took has copies, but not of what was acknowledged and lost.
            fresh.0 += row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count();
            fresh.1 += row.copies.len();
            files.push(row.name.clone());
        }
        Self {
            metrics: session.metrics(),
            lost,
            fresh,
            files,
            without_primary: needs_primary(session).then(|| chronicle.without_primary(clock)),
            recovery: recovery(chronicle, clock),
            protocols: protocols(session),
            repair_bytes: session.world.repair_bytes(),
            losses_survived: session.world.losses_survived(),
        }
    }
}

fn protocols(session: &Session) -> Vec<Description> {
    let groups: BTreeSet<GroupId> = session.world.files().filter_map(|file| session.world.group_of(file)).collect();
    groups.into_iter().map(|group| session.world.description(group)).collect()
}

/// Whether there is a file with a primary, or a service of which one instance serves.
fn needs_primary(session: &Session) -> bool {
    let services = &session.scenario().settings.services;
    protocols(session).iter().any(|protocol| protocol.quorums().is_none())
        || services.iter().any(|service| !service.protocol.all_answer())
}

/// The longest time from a fault to the next ok; faults that follow each other before it count from the first one.
fn recovery(chronicle: &Chronicle, until: Span) -> Recovery {
    let mut longest = Recovery::None;
    let mut fault: Option<Span> = None;
    let mut has_failed = false;
    for happening in chronicle.told.iter().filter(|happening| happening.at <= until) {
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
            Some(Landmark::Refused | Landmark::Unknown) => has_failed |= fault.is_some(),
            Some(Landmark::Loss | Landmark::NewPrimary | Landmark::Restart) | None => {}
        }
    }
    if fault.is_some() && has_failed { Recovery::Never } else { longest }
}
