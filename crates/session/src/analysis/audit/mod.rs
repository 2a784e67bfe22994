//! The audit for single points of failure. It tries every single fault from the current state, then every pair, each in
//! a copy of the world that runs until it settles.
//!
//! It checks the services and the files that were acknowledged when it began. Clients are silenced from then on, and
//! responses still in flight are ignored. Once a case has settled, one client with no cut links tries to read, write
//! and call the services on behalf of all clients. Each client with a cut link or its own site tries separately. The faults of a pair
//! happen at the same time unless [`AuditSettings::second_after`] says otherwise.
//!
//! Then the faults of each case go through the `experiment` with writes in flight. A fault that may split the cluster,
//! and has done no harm so far, is also tried with clients that write `during` it. A client that retries without an
//! idempotency key gets a case of its own, in which a delayed attempt follows its `retry`.
//!
//! The trials with writes in flight skip writes that are on all their disks at the ack, files that are lost anyway, and
//! faults that touch no server. They also skip pairs that destroy no disk if the contract promises to survive crashes,
//! because single faults test that promise. Under such a contract, a write that is only out of reach is not reported.
//!
//! The wait after a fault never exceeds a day, or the time in which a server does 60,000 scrubs.

pub(super) mod clients;
mod during;
pub(super) mod examination;
mod fault;
mod harmed;
mod idle;
mod in_flight;
mod limits;
mod list;
pub(super) mod probe;
mod reason;
mod replication;
pub(super) mod report;
mod retry;
mod single;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use replicarium_engine::check::Scope;
use replicarium_engine::notation::Names;
use replicarium_engine::sim::Span;
use replicarium_engine::world::World;
use serde::Serialize;

use self::during::DuringCase;
pub use self::fault::Fault;
use self::fault::Topology;
use self::harmed::{Harmed, Harms, by_reason};
use self::idle::{IdleCase, InitialState};
use self::in_flight::InFlightCase;
pub use self::in_flight::WritesInFlight;
use self::probe::Subjects;
use self::report::sentence;
pub use self::report::{AuditFindings, Finding, Harm, HarmDone, Mechanism};
use self::retry::RetryCase;
pub use self::single::AuditCase;
use super::experiment::Rehearsal;
use super::experiment::settling::{settling_limit, settling_time};
use crate::session::Session;

/// The scope of an audit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditSettings {
    /// Whether pairs of faults are tried after the single ones.
    pub pairs: bool,
    /// The maximum number of single faults. Client links are skipped first, then links between servers.
    pub singles_limit: usize,
    /// The maximum number of pairs. Pairs with client links are skipped first, then those with links between servers,
    /// pauses and wiped disks.
    pub pairs_limit: usize,
    /// The maximum number of files that clients try to access in each case. All files are checked for loss.
    pub files_limit: usize,
    /// How long after the first fault of a pair the second one happens.
    pub second_after: Span,
}

impl Default for AuditSettings {
    /// Simultaneous pairs, with up to 5,000 single faults, 3,000 pairs and 100 files.
    fn default() -> Self {
        Self { pairs: true, singles_limit: 5_000, pairs_limit: 3_000, files_limit: 100, second_after: Span::ZERO }
    }
}

/// The progress of an analysis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Progress {
    /// The amount of work done. For an audit, it counts cases.
    pub done: usize,
    /// The total amount of work.
    pub total: usize,
}

/// The indices of one or two faults.
type Case = (usize, Option<usize>);

/// The part of a case that is in progress. The later parts carry the harms of the first.
#[derive(Clone, Debug)]
enum CaseWork {
    Idle(Box<IdleCase>),
    /// The second part of the baseline.
    Rehearsal(Harms),
    InFlight(Box<InFlightCase>),
    During(Box<DuringCase>),
    Retry(Box<RetryCase>),
}

/// An audit in progress. Each [`Audit::step`] tries one case, and [`Audit::go_on`] part of one. It can be dropped or
/// finished early at any time.
#[derive(Clone, Debug)]
pub struct Audit {
    settings: AuditSettings,
    world: World,
    initial: InitialState,
    faults: Vec<Fault>,
    /// The remaining cases. The next one is last.
    waiting: Vec<Case>,
    /// The case in progress: the last of `waiting`, or the baseline without any fault.
    work: Option<CaseWork>,
    total: usize,
    /// The harms of the baseline; known after the first step.
    already: Option<Harms>,
    /// The additional harms of each case that could be tried.
    tried: BTreeMap<Case, Harms>,
    /// The writes in flight; none if only the idle cluster is audited.
    rehearsal: Option<Rehearsal>,
    /// The cases that harm a write in flight.
    in_flight: Vec<(Case, WritesInFlight, Harms)>,
    /// The cases whose lost write is still on a stopped server's disk. They don't cover a case that destroys it.
    deferred_losses: BTreeSet<Case>,
    /// The single faults after which a running site gets no updates from another.
    stop_replication: Vec<Fault>,
    notes: Vec<String>,
    scope: Scope,
    names: Names,
}

impl Audit {
    /// Starts an audit of a session's current state, without changing the session.
    #[must_use]
    pub fn new(session: &Session, settings: AuditSettings) -> Self {
        Self::begin(session, settings, false)
    }

    fn begin(session: &Session, settings: AuditSettings, is_idle_only: bool) -> Self {
        let mut world = session.world.clone();
        world.drop_events();
        world.silence_clients();
        world.stop_replacing_instances();
        let mut notes = Vec::new();
        let mut topology = Topology::new(&session.view(), &world);
        if session.names().stand_in().is_some() {
            topology.coordinators.clear();
            notes.push("This system has no separate coordinator, so no fault was aimed at one.".to_owned());
        }
        notes.extend(limits::coordinator_site(&topology, &world));
        let has_reboots = !is_idle_only && world.settings().policy.control.defers_syncs();
        let mut faults = list::singles(&topology, has_reboots, settings.singles_limit, &mut notes);
        let pairs =
            if settings.pairs { list::pairs(&faults, &topology, settings.pairs_limit, &mut notes) } else { Vec::new() };
        if !is_idle_only {
            faults.extend(retry::faults(&world));
            faults.truncate(settings.singles_limit);
        }
        let has_all_singles = faults.len() < settings.singles_limit;
        let mut waiting: Vec<Case> = (0..faults.len()).map(|index| (index, None)).chain(pairs).collect();
        waiting.reverse();
        let subjects = Subjects::new(&world, settings.files_limit);
        if subjects.left_out > 0 {
            let limit = settings.files_limit;
            let left_out = subjects.left_out;
            notes.push(format!(
                "Clients try to access {limit} files. The audit checks the other {left_out} only for data loss."
            ));
        }
        notes.extend(limits::shortcuts(&world));
        notes.extend(retry::limit(&world));
        if subjects.files.is_empty() && subjects.services.is_empty() {
            notes.push(
                "The cluster stores no file yet, so only the audit's own writes were tested. Write a file first."
                    .to_owned(),
            );
        }
        notes.extend(limits::services(&world));
        let rows = world.ledger().rows;
        let scope = limits::scope(session, &subjects, has_all_singles);
        let total = waiting.len() + 1;
        let rehearsal = (!is_idle_only).then(|| Rehearsal::new(&world, in_flight::load(&world, &subjects)));
        let initial = InitialState { topology, subjects: Arc::new(subjects), rows };
        Self {
            settings,
            world,
            initial,
            faults,
            waiting,
            work: None,
            total,
            already: None,
            tried: BTreeMap::new(),
            rehearsal,
            in_flight: Vec::new(),
            deferred_losses: BTreeSet::new(),
            stop_replication: Vec::new(),
            notes,
            scope,
            names: session.names(),
        }
    }

    /// Starts an audit that adds no writes of its own before the faults, as an exercise of version 1 does.
    #[must_use]
    pub fn idle_only(session: &Session, settings: AuditSettings) -> Self {
        Self::begin(session, settings, true)
    }

    /// Tries the next case and returns the progress; none once all have been tried.
    pub fn step(&mut self) -> Option<Progress> {
        self.go_on(|| true)
    }

    /// Works on the next case while `has_time` returns true. It always makes some progress, and stops at the end of the
    /// case. Returns none once all have been tried.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        if self.work.is_none() {
            let faults = if self.already.is_none() { Vec::new() } else { self.faults_of(*self.waiting.last()?) };
            self.work = Some(self.first_part(faults));
        }
        while let Some(work) = self.work.take() {
            self.work = self.advance(work);
            if self.work.is_some() && !has_time() {
                break;
            }
        }
        Some(self.progress())
    }

    /// Does one small unit of work. Returns what is left of the case.
    fn advance(&mut self, mut work: CaseWork) -> Option<CaseWork> {
        let harms = match &mut work {
            CaseWork::Idle(case) => {
                let ControlFlow::Break(harms) = case.step(&self.initial) else { return Some(work) };
                if self.already.is_some() && case.has_deferred_loss() {
                    self.deferred_losses.extend(self.waiting.last());
                }
                if let Some(next) = harms.as_ref().and_then(|harms| self.second_part(harms)) {
                    return Some(next);
                }
                harms
            }
            CaseWork::Rehearsal(harms) => {
                if !self.rehearsal.as_mut()?.step() {
                    return Some(work);
                }
                Some(std::mem::take(harms))
            }
            CaseWork::InFlight(in_flight) => {
                let rehearsal = self.rehearsal.as_ref()?;
                if !in_flight.step(rehearsal) {
                    return Some(work);
                }
                if in_flight.has_deferred_loss() {
                    self.deferred_losses.extend(self.waiting.last());
                }
                self.record_in_flight(in_flight.found(rehearsal));
                if let Some(next) = self.third_part(&in_flight.idle) {
                    return Some(next);
                }
                Some(std::mem::take(&mut in_flight.idle))
            }
            CaseWork::During(during) => {
                let ControlFlow::Break(found) = during.step() else { return Some(work) };
                self.record_in_flight(found);
                Some(Harms::new())
            }
            CaseWork::Retry(retry) => {
                let ControlFlow::Break(found) = retry.step(&self.initial.topology) else { return Some(work) };
                self.record_in_flight(found);
                Some(Harms::new())
            }
        };
        self.record(harms);
        None
    }

    fn first_part(&self, faults: Vec<Fault>) -> CaseWork {
        if let [Fault::DelayedRequest { client }] = faults[..]
            && let Some(case) =
                RetryCase::new(&self.world, client, in_flight::files(&self.world, &self.initial.subjects))
        {
            return CaseWork::Retry(Box::new(case));
        }
        CaseWork::Idle(Box::new(IdleCase::new(&self.world, &self.initial, faults, self.settings.second_after)))
    }

    /// The part of the current case with writes in flight, unless it can't find anything new.
    fn second_part(&self, idle: &Harms) -> Option<CaseWork> {
        let rehearsal = self.rehearsal.as_ref()?;
        if self.already.is_none() {
            return Some(CaseWork::Rehearsal(idle.clone()));
        }
        let case = *self.waiting.last()?;
        let faults = self.faults_of(case);
        // A single fault is tried even then, to learn whether it is survived.
        if faults.len() > 1 && self.is_covered_in_flight(case, (Harm::LosesData, false)) {
            return None;
        }
        InFlightCase::new(rehearsal, &self.initial.topology, &faults, self.settings.second_after, idle)
            .map(|case| CaseWork::InFlight(Box::new(case)))
    }

    /// The part with writes during the fault, if it would otherwise count as survived.
    fn third_part(&self, idle: &Harms) -> Option<CaseWork> {
        let case = *self
            .waiting
            .last()
            .filter(|case| idle.is_empty() && case.1.is_none() && self.harms_in_flight(**case).is_none())?;
        let files = in_flight::files(&self.world, &self.initial.subjects);
        DuringCase::new(&self.world, &self.initial.topology, self.faults[case.0], &files)
            .map(|case| CaseWork::During(Box::new(case)))
    }

    fn record_in_flight(&mut self, found: Option<(WritesInFlight, Harms)>) {
        if let Some((writes, harms)) = found
            && let Some(case) = self.waiting.last()
        {
            self.in_flight.push((*case, writes, harms));
        }
    }

    /// Why no fault can count as survived, even one whose own trials showed no harm.
    fn why_none_is_survived(&self) -> Option<&'static str> {
        if self.already.iter().flat_map(Harms::keys).any(|harmed| harmed.harm == Harm::LosesData) {
            return Some("No fault counts as survived, because acknowledged data is lost even without one.");
        }
        let mut harmful = self.in_flight.iter().map(|((first, _), ..)| self.faults[*first]);
        if harmful.any(|fault| matches!(fault, Fault::DelayedRequest { .. })) {
            return Some("No fault counts as survived, because a retry alone is enough to lose a write.");
        }
        None
    }

    /// Records the harms of the current case, which are none if it could not be tried.
    fn record(&mut self, harms: Option<Harms>) {
        let Some(already) = &self.already else {
            self.already = Some(harms.unwrap_or_default());
            return;
        };
        if let (Some(case), Some(mut harms)) = (self.waiting.pop(), harms) {
            let already: BTreeSet<Harmed> = already.keys().cloned().collect();
            harms.retain(|harmed, _| !harmed.is_known(&already));
            self.tried.insert(case, harms);
            if let (index, None) = case
                && replication::is_stopped_by(&self.world, &self.initial.topology, self.faults[index])
            {
                self.stop_replication.push(self.faults[index]);
            }
        }
    }

    /// The audit's progress.
    #[must_use]
    pub fn progress(&self) -> Progress {
        let begun = usize::from(self.already.is_some());
        Progress { done: self.total - 1 - self.waiting.len() + begun, total: self.total }
    }

    /// The findings of the cases tried so far.
    #[must_use]
    pub fn finish(&self) -> AuditFindings {
        let singles: Vec<&Case> = self.tried.keys().filter(|(_, second)| second.is_none()).collect();
        let is_harmless =
            |case: &Case| self.tried.get(case).is_some_and(BTreeMap::is_empty) && self.harms_in_flight(*case).is_none();
        let harmless = singles.iter().filter(|case| is_harmless(case));
        let harmless = harmless.map(|(first, _)| self.faults[*first]);
        // The longest delay that a link allows may end before the client retries, and then the case has shown nothing.
        let harmless = harmless.filter(|fault| !matches!(fault, Fault::DelayedRequest { .. }));
        let (splitting, harmless): (Vec<Fault>, Vec<Fault>) =
            harmless.partition(|fault| self.stop_replication.contains(fault));
        let mut notes = self.notes.clone();
        notes.extend(replication::note(&splitting));
        notes.push(self.scope.all_clear("Each fault was tried in a copy of the cluster"));
        let (survived, unsettled) = if let Some(reason) = self.why_none_is_survived() {
            notes.push(reason.to_owned());
            (Vec::new(), Vec::new())
        } else if settling_time(&self.world) > settling_limit(&self.world) {
            (Vec::new(), harmless)
        } else {
            (harmless, Vec::new())
        };
        let pairs_tried = self.tried.len() - singles.len();
        let singles_tried = singles.len();
        let in_order = |pairs: bool| self.tried.iter().filter(move |((_, second), _)| second.is_some() == pairs);
        let findings = [false, true].into_iter().flat_map(|pairs| {
            let idle = in_order(pairs).filter_map(|(case, harms)| self.finding(*case, harms));
            idle.chain(in_order(pairs).filter_map(|(case, _)| self.finding_in_flight(*case)))
        });
        AuditFindings {
            at: self.world.now(),
            findings: findings.collect(),
            already: self.already.as_ref().map_or_default(|harms| self.harms_done(harms)),
            survived,
            unsettled,
            singles_tried,
            pairs_tried,
            is_complete: self.already.is_some() && self.waiting.is_empty(),
            notes,
            scope: self.scope.clone(),
        }
    }

    /// The writes to replay with one of this audit's findings, if it needs writes in flight.
    #[must_use]
    pub fn writes_in_flight(&self, finding: &Finding) -> Option<WritesInFlight> {
        let (_, writes, _) = self.in_flight.iter().find(|(case, ..)| self.faults_of(*case) == finding.faults)?;
        finding.needs_writes_in_flight().then(|| writes.clone())
    }

    fn harms_done(&self, harms: &Harms) -> Vec<HarmDone> {
        let mut done = by_reason(harms);
        for one in &mut done {
            self.names.apply_to(&mut one.reason);
        }
        done
    }

    fn faults_of(&self, (first, second): Case) -> Vec<Fault> {
        core::iter::once(first).chain(second).map(|index| self.faults[index]).collect()
    }

    /// The harms of a case that no smaller or weaker case causes.
    fn finding(&self, case: Case, harms: &Harms) -> Option<Finding> {
        let covered = self.covered(case);
        let own = harms.iter().filter(|(harmed, _)| !harmed.is_known(&covered));
        let own: Harms = own.map(|(harmed, reason)| (harmed.clone(), reason.clone())).collect();
        (!own.is_empty()).then(|| self.described(case, &own))
    }

    /// The harm that a case does to writes in flight, unless a smaller or weaker case does as much.
    fn finding_in_flight(&self, case: Case) -> Option<Finding> {
        let harms = self.harms_in_flight(case)?;
        (!self.is_covered_in_flight(case, self.rank_in_flight(case)?)).then(|| self.described(case, harms))
    }

    fn described(&self, case: Case, harms: &Harms) -> Finding {
        let faults = self.faults_of(case);
        let harms = self.harms_done(harms);
        let sentence = self.names.apply(sentence(&faults, &harms));
        Finding { faults, harms, sentence }
    }

    fn harms_in_flight(&self, case: Case) -> Option<&Harms> {
        self.in_flight.iter().find(|(other, ..)| *other == case).map(|(.., harms)| harms)
    }

    /// A case's harm to writes in flight, and whether it shows only in the recovery. Less is worse.
    fn rank_in_flight(&self, case: Case) -> Option<(Harm, bool)> {
        let (_, writes, harms) = self.in_flight.iter().find(|(other, ..)| *other == case)?;
        Some((harms.keys().next()?.harm, !writes.repairs().is_empty() || self.deferred_losses.contains(&case)))
    }

    /// Whether a weaker case does this harm or a worse one. The file doesn't matter, since it depends on the moment.
    fn is_covered_in_flight(&self, case: Case, rank: (Harm, bool)) -> bool {
        self.weaker_cases(case).into_iter().filter_map(|weaker| self.rank_in_flight(weaker)).any(|other| other <= rank)
    }

    /// The harms that smaller or weaker cases cause.
    fn covered(&self, case: Case) -> BTreeSet<Harmed> {
        let mut covered = BTreeSet::new();
        for weaker in self.weaker_cases(case) {
            let covers_losses = self.deferred_losses.contains(&case) || !self.deferred_losses.contains(&weaker);
            let harms = self.tried.get(&weaker).into_iter().flat_map(BTreeMap::keys);
            covered.extend(harms.filter(|harmed| covers_losses || harmed.harm != Harm::LosesData).cloned());
        }
        covered
    }

    fn weaker_cases(&self, (first, second): Case) -> Vec<Case> {
        let firsts = self.with_covering_faults(first);
        let seconds = second.map_or_default(|second| self.with_covering_faults(second));
        let singles = firsts.iter().chain(&seconds).map(|index| (*index, None));
        let pair = |one: usize, other: usize| (one.min(other), Some(one.max(other)));
        let pairs = firsts.iter().flat_map(|one| seconds.iter().map(move |other| pair(*one, *other)));
        singles.chain(pairs).filter(|case| *case != (first, second)).collect()
    }

    fn with_covering_faults(&self, index: usize) -> Vec<usize> {
        let fault = self.faults[index];
        let covering_faults = fault.covering_faults(&self.initial.topology);
        let others = self.faults.iter().enumerate().filter(|(_, other)| covering_faults.contains(other));
        core::iter::once(index).chain(others.map(|(other, _)| other)).collect()
    }
}
