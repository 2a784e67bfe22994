//! The audit for single points of failure: from the present state every single fault is tried, then every
//! pair, each on a copy of the world and to its outcome.
//!
//! What was acknowledged when the audit began is what it judges, and the services that there are: clients are silent
//! from then on, and an answer that was still under way is not heard. When a case has had its outcome, a client whose
//! links are whole tries to read, to write and to call the services, for all clients; and each client that has a link
//! cut tries it for itself. Both faults of a pair happen at the same moment unless
//! [`AuditSettings::second_after`] says otherwise.

pub(super) mod asker;
pub(super) mod examination;
mod fault;
mod harmed;
mod list;
pub(super) mod probe;
mod reason;
pub(super) mod report;
mod trial;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::sim::{NodeId, Span};
use replicarium_engine::world::World;
use serde::Serialize;

use self::asker::CUT_OFF_LIMIT;
pub use self::fault::Fault;
use self::fault::Place;
use self::harmed::{Harmed, Harms, by_reason};
use self::probe::{Subjects, settling_limit, settling_time};
use self::report::sentence;
pub use self::report::{AuditFindings, Finding, Harm, HarmDone};
use self::trial::{Before, Outlook, Trial};
use crate::session::Session;
use crate::session::patience::{patience, patience_limit};

/// How far an audit goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditSettings {
    /// Whether pairs of faults are tried after the single ones.
    pub pairs: bool,
    /// The most single faults that are tried: beyond, links of clients are left out first, then those between servers.
    pub singles_limit: usize,
    /// The most pairs that are tried: beyond, pairs with links of clients are left out first, then those with links
    /// between servers, pauses and wiped disks.
    pub pairs_limit: usize,
    /// The most files that clients try to read and write in each case; all are judged for loss.
    pub files_limit: usize,
    /// How long after the first fault of a pair the second one happens.
    pub second_after: Span,
}

impl Default for AuditSettings {
    /// All pairs, at the same moment, up to 5,000 single faults, 3,000 pairs and 100 files.
    fn default() -> Self {
        Self { pairs: true, singles_limit: 5_000, pairs_limit: 3_000, files_limit: 100, second_after: Span::ZERO }
    }
}

/// How far an audit is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Progress {
    /// How many cases were tried.
    pub done: usize,
    /// How many there are.
    pub total: usize,
}

/// One or two faults, by their numbers.
type Case = (usize, Option<usize>);

/// An audit under way. Each [`Audit::step`] tries one case, [`Audit::go_on`] a part of one; it can be dropped, or finished
/// early, at any time.
#[derive(Clone, Debug)]
pub struct Audit {
    settings: AuditSettings,
    world: World,
    before: Before,
    faults: Vec<Fault>,
    /// The cases still to be tried, the next one last.
    waiting: Vec<Case>,
    /// The one that is being tried: the last of those, or the world without any fault.
    trial: Option<Box<Trial>>,
    total: usize,
    /// What is harmed without any fault; known after the first step.
    already: Option<Harms>,
    /// What each case that could be tried does beyond that.
    tried: BTreeMap<Case, Harms>,
    notes: Vec<String>,
}

impl Audit {
    /// An audit of the present state of a session, which is not changed.
    #[must_use]
    pub fn new(session: &Session, settings: AuditSettings) -> Self {
        let mut world = session.world.clone();
        world.drop_events();
        world.silence_clients();
        let mut notes = Vec::new();
        let place = Place::of(&session.view(), &world);
        let faults = list::singles(&place, settings.singles_limit, &mut notes);
        let mut waiting: Vec<Case> = (0..faults.len()).map(|index| (index, None)).collect();
        if settings.pairs {
            waiting.extend(list::pairs(&faults, &place, settings.pairs_limit, &mut notes));
        }
        waiting.reverse();
        let subjects = Subjects::of(&world, settings.files_limit);
        if subjects.left_out > 0 {
            let (limit, left_out) = (settings.files_limit, subjects.left_out);
            notes.push(format!(
                "Clients try to access {limit} files. The audit checks the other {left_out} only for data loss."
            ));
        }
        notes.extend(shortcuts(&world));
        let rows = world.ledger().rows;
        let total = waiting.len() + 1;
        let before = Before { place, subjects: Arc::new(subjects), rows };
        let (trial, already, tried) = (None, None, BTreeMap::new());
        Self { settings, world, before, faults, waiting, trial, total, already, tried, notes }
    }

    /// Tries the next case, and says how far the audit is; none once all were tried.
    pub fn step(&mut self) -> Option<Progress> {
        self.go_on(|| true)
    }

    /// Tries the next case for as long as there is time, by at least a little and no more than one; none once all were
    /// tried.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        let mut trial = match self.trial.take() {
            Some(trial) => trial,
            None if self.already.is_none() => Box::new(Trial::new(&self.world, Vec::new())),
            None => Box::new(Trial::new(&self.world, self.faults_of(*self.waiting.last()?))),
        };
        loop {
            match trial.step(&self.before, self.settings.second_after) {
                Outlook::Open if has_time() => {}
                Outlook::Open => {
                    self.trial = Some(trial);
                    break;
                }
                Outlook::Needless => break self.take(None),
                Outlook::Harmed(harms) => break self.take(Some(harms)),
            }
        }
        Some(self.progress())
    }

    /// Takes in what the next case does; none if it could not be tried.
    fn take(&mut self, harms: Option<Harms>) {
        let Some(already) = &self.already else {
            self.already = Some(harms.unwrap_or_default());
            return;
        };
        if let (Some(case), Some(mut harms)) = (self.waiting.pop(), harms) {
            let already: BTreeSet<Harmed> = already.keys().cloned().collect();
            harms.retain(|harmed, _| !harmed.is_known(&already));
            self.tried.insert(case, harms);
        }
    }

    /// How far the audit is.
    #[must_use]
    pub fn progress(&self) -> Progress {
        let begun = usize::from(self.already.is_some());
        Progress { done: self.total - 1 - self.waiting.len() + begun, total: self.total }
    }

    /// What was found in the cases that were tried.
    #[must_use]
    pub fn finish(&self) -> AuditFindings {
        let singles: Vec<&Case> = self.tried.keys().filter(|(_, second)| second.is_none()).collect();
        let harmless = singles.iter().filter(|case| self.tried.get(case).is_some_and(BTreeMap::is_empty));
        let harmless = harmless.map(|(first, _)| self.faults[*first]).collect();
        let (survived, unsettled) = if settling_time(&self.world) > settling_limit(&self.world) {
            (Vec::new(), harmless)
        } else {
            (harmless, Vec::new())
        };
        let pairs_tried = self.tried.len() - singles.len();
        let singles_tried = singles.len();
        let in_order = |pairs: bool| self.tried.iter().filter(move |((_, second), _)| second.is_some() == pairs);
        let findings = in_order(false).chain(in_order(true));
        AuditFindings {
            at: self.world.now(),
            findings: findings.filter_map(|(case, harms)| self.finding(*case, harms)).collect(),
            already: self.already.as_ref().map(by_reason).unwrap_or_default(),
            survived,
            unsettled,
            singles_tried,
            pairs_tried,
            is_complete: self.already.is_some() && self.waiting.is_empty(),
            notes: self.notes.clone(),
        }
    }

    fn faults_of(&self, (first, second): Case) -> Vec<Fault> {
        core::iter::once(first).chain(second).map(|index| self.faults[index]).collect()
    }

    /// What a case does that no smaller or weaker one does.
    fn finding(&self, case: Case, harms: &Harms) -> Option<Finding> {
        let covered = self.covered(case);
        let own = harms.iter().filter(|(harmed, _)| !harmed.is_known(&covered));
        let own: Harms = own.map(|(harmed, reason)| (harmed.clone(), reason.clone())).collect();
        if own.is_empty() {
            return None;
        }
        let (faults, harms) = (self.faults_of(case), by_reason(&own));
        let sentence = sentence(&faults, &harms);
        Some(Finding { faults, harms, sentence })
    }

    /// The harms that smaller or weaker cases do.
    fn covered(&self, (first, second): Case) -> BTreeSet<Harmed> {
        let firsts = self.with_stand_ins(first);
        let seconds = second.map(|second| self.with_stand_ins(second)).unwrap_or_default();
        let singles = firsts.iter().chain(&seconds).map(|index| (*index, None));
        let pair = |one: usize, other: usize| (one.min(other), Some(one.max(other)));
        let pairs = firsts.iter().flat_map(|one| seconds.iter().map(move |other| pair(*one, *other)));
        let weaker = singles.chain(pairs).filter(|case| *case != (first, second));
        weaker.filter_map(|case| self.tried.get(&case)).flat_map(BTreeMap::keys).cloned().collect()
    }

    fn with_stand_ins(&self, index: usize) -> Vec<usize> {
        let fault = self.faults[index];
        let stand_ins = fault.stand_ins(&self.before.place);
        let others = self.faults.iter().enumerate().filter(|(_, other)| stand_ins.contains(other));
        core::iter::once(index).chain(others.map(|(other, _)| other)).collect()
    }
}

/// What an audit cuts short for the sake of time, as sentences.
fn shortcuts(world: &World) -> Vec<String> {
    let mut notes = Vec::new();
    let needed = settling_time(world);
    if needed > settling_limit(world) {
        notes.push(format!(
            "Each case was checked after {}, but the policy's timeouts add up to {}, so the cluster had not settled yet. It may still fail or recover later.",
            seconds(settling_limit(world)),
            seconds(needed)
        ));
    }
    let longest = world.settings().clients.iter().map(|client| patience(Some(client))).max();
    if let Some(longest) = longest.filter(|longest| *longest > patience_limit(world)) {
        let (limit, longest) = (seconds(patience_limit(world)), seconds(longest));
        notes.push(format!("During the audit, clients time out after {limit} instead of the configured {longest}."));
    }
    let cut_off = world.clients().filter(|client| world.cuts_of(NodeId::Client(*client)) > 0).count();
    if cut_off > CUT_OFF_LIMIT {
        notes.push(format!("{cut_off} clients already have cut links. Each case tests {CUT_OFF_LIMIT} of them."));
    }
    notes
}

fn seconds(span: Span) -> String {
    format!("{} s", span.as_micros() / 1_000_000)
}
