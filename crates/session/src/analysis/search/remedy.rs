//! Tests the remedies for a failure by searching again.
//!
//! Repeating the failing run with a change proves nothing: its faults are timed to the microsecond, so any change of the
//! timing would seem to help.
//!
//! Speculative changes are candidates only if one fault was enough. If the failure took several, all schedules with one
//! fault are tried in addition. The lag of all replicas counts as one fault, so that a server which only adds a link to
//! cut is no remedy. A story confirms a remedy for the loss of the fewest disks only briefly, because its next
//! round searches in full.
//!
//! A change is either part of the design from the start of the run, or is made by commands in the running cluster.
//!
//! The trials that run in addition to the schedules are repeated too, and the report counts them.

use std::ops::ControlFlow;
use std::sync::Arc;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::counted;
use replicarium_engine::sim::{EventId, ServerId, Span};
use replicarium_engine::world::Placement;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::coverage::Coverage;
use super::explorer::{Explored, Explorer, Shard};
use super::origin::Origin;
use super::schedule::{Decision, Schedule, ScheduleEnd};
use super::script;
use super::settings::{SearchGoal, SearchSettings};
use super::shrink::Shrinker;
use super::space::Counts;
use super::trial::ScheduleRun;
use crate::analysis::Progress;
use crate::analysis::adjustable::wanted_copies;
use crate::analysis::remedy::{
    Design, FileCopies, Fix, Goal, RemedyChange, Requirements, RunningCluster, RunningTest, Selection, Verdict,
    helpful, with_one_more_server,
};
use crate::session::{Opening, Session};

/// The fewest and the most schedules that confirm a change, unless the search itself had fewer.
const SCHEDULES_MINIMUM: u64 = 2_000;
const SCHEDULES_LIMIT: u64 = 15_000;
/// Between those, a change is confirmed with this many times the schedules that the failure took to find.
const MARGIN: u64 = 3;
/// The schedules of a [brief](RemedySearch::confirming_briefly) confirmation.
const BRIEF_SCHEDULES: u64 = 200;
const ONLY_HELPS: &str = " This only helps: with more faults, the search still finds such a failure.";

/// A change after which the search finds no such failure.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SearchRemedy {
    /// What to change.
    pub fix: Fix,
    /// The overrides that make the changes; empty if overrides alone can't.
    pub settings: Vec<Override>,
    /// What to change, and what it costs.
    pub advice: String,
    /// What the search tried with the change.
    pub coverage: Coverage,
}

enum RemedyStage {
    Next,
    /// Repeats the attack in the changed cluster.
    Attacking(Box<RunningTest>),
    Opening(Box<Opening>),
    /// Checks that the design still serves, and then tries the schedule that failed without the change.
    Repeating(Box<Explorer>, Box<ScheduleRun>, bool),
    Exploring(Box<Explorer>),
}

/// The failure that a change has to prevent.
enum Cause {
    /// The failing schedule before it was shrunk. The change is made from the start of the run.
    Schedule(Schedule),
    /// The change is made now.
    Attack(Box<RunningCluster>),
}

/// A search for a remedy for a [`Counterexample`](super::Counterexample). It can be dropped at any time.
pub struct RemedySearch {
    /// The run up to the origin.
    design: Design,
    requirements: Requirements,
    /// The servers that have the file at the origin.
    holders: Vec<ServerId>,
    until: Span,
    settings: SearchSettings,
    cause: Cause,
    /// The number of faults after it was shrunk.
    needed_faults: usize,
    /// A change that withstands only that many faults only helps.
    selection: Selection<SearchRemedy>,
    /// Whether the current candidate has failed with more faults.
    has_fewer_faults: bool,
    /// All such candidates. Their second test waits, because it is long and needless if another candidate works.
    postponed: Vec<Vec<RemedyChange>>,
    /// Whether the failure is the loss of the fewest disks that the contract allows.
    is_at_bound: bool,
    stage: RemedyStage,
}

impl RemedySearch {
    pub(super) fn new(
        explorer: &Explorer,
        shrinker: &Shrinker,
        settings: &SearchSettings,
        past: Arc<Scenario>,
    ) -> Option<Self> {
        let origin = &explorer.origin;
        let found = &shrinker.best;
        let goal = found.failure?.goal;
        let target = &origin.targets[found.schedule.target];
        let file = &target.name;
        let trouble = goal.sought().trouble;
        let mut settings = settings.clone();
        settings.goals = vec![goal];
        settings.kinds = Some(origin.kinds.clone());
        settings.file = Some(file.clone());
        settings.schedules =
            settings.schedules.min(shrinker.number.saturating_mul(MARGIN).clamp(SCHEDULES_MINIMUM, SCHEDULES_LIMIT));
        let design = Design::new(&origin.session, past, Vec::new(), &found.failed_target(origin).name);
        let mut copies = FileCopies::new(&design);
        if let Some(wanted) = target.file.and_then(|file| wanted_copies(&origin.session.world, file)) {
            copies.set(wanted);
        }
        let since = found.session.events().last_id().unwrap_or(EventId(0));
        let mut sets = helpful(&design, &found.session, trouble, copies, since);
        // A real database has its own safeguards for this.
        if explorer.is_opening && design.scenario.system().is_none() {
            sets.extend(with_one_more_server(&found.session, file, copies, since));
        }
        sets.sort_by_key(|changes| changes.iter().any(RemedyChange::is_speculative));
        let mut selection = Selection::new(sets);
        // All single faults are tried again. A rarer failure may stay hidden just because the timing has shifted.
        let Counts { faultless, singles, .. } = explorer.space.before(u64::MAX);
        let is_rare = if explorer.is_opening { found.faults > 1 } else { shrinker.number >= faultless + singles };
        if is_rare || settings.schedules < faultless + singles {
            selection.drop_speculative();
        }
        Some(Self {
            requirements: Requirements::new(&design, &origin.session.world),
            holders: holders(&origin.session, &design.file),
            design,
            until: origin.session.now().since(origin.session.start()),
            cause: Cause::Schedule(Schedule { target: 0, ..shrinker.original.clone() }),
            needed_faults: found.faults,
            settings,
            selection,
            has_fewer_faults: false,
            postponed: Vec::new(),
            is_at_bound: explorer.is_opening,
            stage: RemedyStage::Next,
        })
    }

    /// Looks for commands after which this cluster survives an attack that loses writes of these files, and a search
    /// with these settings too. The files must still take writes while a server is down. None without a file.
    #[must_use]
    pub fn in_running_cluster(
        session: &Session,
        attack: Vec<TimedCommand>,
        files: Vec<String>,
        settings: SearchSettings,
        servers_limit: usize,
    ) -> Option<Self> {
        let file = files.first()?.clone();
        let cluster = RunningCluster { session: session.clone(), attack, goal: Goal::Writes(files), servers_limit };
        Some(Self::against_attack(cluster, file, settings))
    }

    /// Looks for commands after which every visitor of a service gets a page, both after an attack and after any one
    /// kill. The attack's times are counted from its start.
    #[must_use]
    pub fn for_running_service(
        session: &Session,
        attack: Vec<TimedCommand>,
        service: &str,
        servers_limit: usize,
    ) -> Self {
        let goal = Goal::Calls(service.to_owned());
        let cluster = RunningCluster { session: session.clone(), attack, goal, servers_limit };
        let settings = SearchSettings { goals: vec![SearchGoal::Outage], ..SearchSettings::default() };
        Self::against_attack(cluster, service.to_owned(), settings)
    }

    fn against_attack(cluster: RunningCluster, file: String, settings: SearchSettings) -> Self {
        let session = &cluster.session;
        let design = Design::new(session, Arc::clone(session.scenario()), Vec::new(), &file);
        Self {
            requirements: Requirements::new(&design, &session.world),
            holders: Vec::new(),
            design,
            until: session.now().since(session.start()),
            needed_faults: settings.faults,
            settings: SearchSettings { file: Some(file), ..settings },
            selection: Selection::new(cluster.candidates()),
            cause: Cause::Attack(Box::new(cluster)),
            has_fewer_faults: false,
            postponed: Vec::new(),
            is_at_bound: false,
            stage: RemedyStage::Next,
        }
    }

    /// Where other files are on every server, a file that needs more copies joins them. Fewer copies would be
    /// cheaper, but a story draws only one group.
    #[must_use]
    pub fn keeping_one_group(mut self) -> Self {
        let Scenario { files, settings, .. } = &*self.design.scenario;
        if files.iter().any(|(.., placement)| placement.fixed() == Placement::EveryServer) {
            self.selection.drop_copies_below(settings.servers.len());
        }
        self
    }

    /// For a caller that searches the changed design anyway. A loss of the fewest disks doesn't depend on luck, so few
    /// schedules show whether a change prevents it.
    #[must_use]
    pub fn confirming_briefly(mut self) -> Self {
        if self.is_at_bound {
            self.settings.schedules = self.settings.schedules.min(BRIEF_SCHEDULES);
        }
        self
    }

    /// The number of the schedule that the current candidate is being tested with.
    #[must_use]
    pub fn schedule(&self) -> u64 {
        if let RemedyStage::Exploring(explorer) = &self.stage { explorer.number } else { 0 }
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        loop {
            let changes = self.selection.current()?.to_vec();
            let stage = core::mem::replace(&mut self.stage, RemedyStage::Next);
            match self.step(&changes, stage).unwrap_or(ControlFlow::Break(Verdict::Fails)) {
                ControlFlow::Continue(stage) => self.stage = stage,
                ControlFlow::Break(verdict) => self.selection.conclude(verdict),
            }
            if !has_time() {
                return self.selection.current().map(|_| self.selection.progress());
            }
        }
    }

    /// The remedy, once one is confirmed.
    #[must_use]
    pub fn remedy(&self) -> Option<&SearchRemedy> {
        self.selection.best.as_ref().or(self.selection.fallback.as_ref())
    }

    /// The result so far, in a few sentences.
    #[must_use]
    pub fn sentence(&self) -> String {
        let noun = self.settings.goals.first().map_or("failure", |goal| goal.noun());
        match (self.remedy(), self.selection.current(), self.selection.tested) {
            (Some(remedy), ..) => format!(
                "{} With this change, the search found no {noun} in {}{}. It looked for no other failure.{}",
                remedy.advice,
                counted(remedy.coverage.schedules, "schedule"),
                remedy.coverage.depth(),
                remedy.coverage.bound_sentence().map_or_default(|bound| format!(" {bound}"))
            ),
            (None, None, 0) => "There is no change of the settings to try.".to_owned(),
            (None, None, tested) => {
                format!(
                    "No remedy was found in {}. The search still found some {noun}, perhaps with another cause, or the changed design served no request.",
                    counted(tested as u64, "tested change")
                )
            }
            (None, ..) => "The search for a remedy was stopped before it confirmed one.".to_owned(),
        }
    }

    /// The next stage, or the verdict. None if the changed design can't be searched.
    fn step(
        &mut self,
        changes: &[RemedyChange],
        stage: RemedyStage,
    ) -> Option<ControlFlow<Verdict<SearchRemedy>, RemedyStage>> {
        Some(ControlFlow::Continue(match stage {
            RemedyStage::Next => {
                self.has_fewer_faults = self.postponed.iter().any(|other| other == changes);
                if self.has_fewer_faults && self.selection.fallback.is_some() {
                    return Some(ControlFlow::Break(Verdict::Fails));
                }
                match &self.cause {
                    Cause::Attack(cluster) => {
                        RemedyStage::Attacking(Box::new(RunningTest::new(cluster, &self.fix(changes))?))
                    }
                    Cause::Schedule(_) => RemedyStage::Opening(Box::new(self.opening(changes))),
                }
            }
            RemedyStage::Attacking(test) => return self.attack(changes, test),
            RemedyStage::Opening(mut opening) => match opening.go_on(|| false).ok()? {
                Some(opened) => self.begin(changes, opened.session)?,
                None => RemedyStage::Opening(opening),
            },
            RemedyStage::Repeating(explorer, mut trial, has_served) => {
                if !trial.step(&explorer.origin) {
                    RemedyStage::Repeating(explorer, trial, has_served)
                } else if trial.failure.is_some() || !has_served && !trial.has_served(&explorer.origin) {
                    self.after_failure(&trial)?
                } else if let (Cause::Schedule(failed), false) = (&self.cause, has_served) {
                    let trial = Box::new(ScheduleRun::new(&explorer.origin, failed.clone(), None));
                    RemedyStage::Repeating(explorer, trial, true)
                } else {
                    RemedyStage::Exploring(explorer)
                }
            }
            RemedyStage::Exploring(mut explorer) => match explorer.step() {
                Explored::Open => RemedyStage::Exploring(explorer),
                Explored::Failed(trial) => self.after_failure(&trial)?,
                Explored::Exhausted => {
                    let remedy = self.confirmed(
                        changes,
                        Coverage { faults: explorer.most_faults, ..Coverage::new(&explorer, explorer.schedules) },
                    );
                    return Some(ControlFlow::Break(if self.has_fewer_faults {
                        Verdict::Helps(remedy)
                    } else {
                        Verdict::Works(remedy)
                    }));
                }
            },
        }))
    }

    fn fix(&self, changes: &[RemedyChange]) -> Fix {
        match self.cause {
            Cause::Schedule(_) => self.design.fix_from_start(changes),
            Cause::Attack(_) => self.design.fix(changes.to_vec()),
        }
    }

    /// The run with the changes, up to the moment from which it is searched.
    fn opening(&self, changes: &[RemedyChange]) -> Opening {
        let changed = Arc::new(self.fix(changes).changed(&self.design.scenario));
        Opening::like_until(&changed, changed.seed, Vec::new(), self.until)
    }

    /// A cluster that keeps its writes is searched next. A service's verdict needs no schedules.
    fn attack(
        &self,
        changes: &[RemedyChange],
        mut test: Box<RunningTest>,
    ) -> Option<ControlFlow<Verdict<SearchRemedy>, RemedyStage>> {
        let Cause::Attack(cluster) = &self.cause else { return None };
        let ControlFlow::Break(survivor) = test.step(cluster, &self.requirements) else {
            return Some(ControlFlow::Continue(RemedyStage::Attacking(test)));
        };
        let survivor = survivor?;
        if let Goal::Calls(service) = &cluster.goal {
            let coverage =
                Coverage { goals: self.settings.goals.clone(), files: vec![service.clone()], ..Coverage::default() };
            return Some(ControlFlow::Break(Verdict::Works(self.confirmed(changes, coverage))));
        }
        let until = survivor.now().since(survivor.start());
        let opening = Opening::like_until(&script::past_scenario(&survivor).ok()?, survivor.seed(), Vec::new(), until);
        Some(ControlFlow::Continue(RemedyStage::Opening(Box::new(opening))))
    }

    fn confirmed(&self, changes: &[RemedyChange], coverage: Coverage) -> SearchRemedy {
        let fix = self.fix(changes);
        let scenario = &self.design.scenario;
        // The plan has the user's commands, which no override of their scenario reaches.
        let is_in_settings = matches!(self.cause, Cause::Schedule(_)) && fix.translate(&scenario.plan) == scenario.plan;
        let settings = if is_in_settings { fix.overrides(scenario).unwrap_or_default() } else { Vec::new() };
        let advice = fix.advice(None) + if self.has_fewer_faults { ONLY_HELPS } else { "" };
        SearchRemedy { fix, settings, advice, coverage }
    }

    /// A change that doesn't withstand all the faults may still withstand as many as the failure took.
    fn after_failure(&mut self, trial: &ScheduleRun) -> Option<RemedyStage> {
        let is_open = !self.has_fewer_faults && self.selection.fallback.is_none() && trial.faults > self.needed_faults;
        if is_open {
            self.postponed.push(self.selection.current()?.to_vec());
            self.selection.postpone();
        }
        is_open.then_some(RemedyStage::Next)
    }

    fn begin(&self, changes: &[RemedyChange], session: Session) -> Option<RemedyStage> {
        if matches!(self.cause, Cause::Schedule(_)) {
            // The failure that was found would miss a file that has moved.
            let places_matter = self.design.service.is_none() || self.fix(changes).copies(&self.design.file).is_some();
            let now = holders(&session, &self.design.file);
            let has_moved = places_matter && self.holders.iter().any(|server| !now.contains(server));
            if has_moved || !self.requirements.are_met(&session.world) {
                return None;
            }
        }
        let faults = if self.has_fewer_faults { self.needed_faults } else { self.settings.faults };
        let settings = SearchSettings { faults, ..self.settings.clone() };
        let mut origin = Origin::new(session, &settings, &[]).ok().filter(|origin| !origin.goals.is_empty())?;
        // Otherwise one more server would pass, only because it adds one more link to cut.
        origin.counts_lag_once = true;
        let healthy = Schedule { target: 0, decisions: vec![Decision::RepairAll], ending: ScheduleEnd::Probe };
        let trial = Box::new(ScheduleRun::new(&origin, healthy, None));
        let mut explorer = Explorer::new(origin, self.settings.schedules, self.settings.seed, Shard::WHOLE);
        // Schedules with one fault come first. They must not use up the budget if the failure took more.
        let Counts { faultless, singles, .. } = explorer.space.before(u64::MAX);
        if self.needed_faults > 1 && matches!(self.cause, Cause::Schedule(_)) {
            let schedules = self.settings.schedules + faultless + singles;
            explorer = Explorer::new(explorer.origin, schedules, self.settings.seed, Shard::WHOLE);
        }
        Some(RemedyStage::Repeating(Box::new(explorer), trial, false))
    }
}

/// The running servers on which a file belongs.
fn holders(session: &Session, name: &str) -> Vec<ServerId> {
    let file = session.world.files().find(|file| session.file_name(*file) == name);
    let copies = file.map_or_default(|file| session.world.ledger_row(file).copies);
    copies.into_iter().map(|(server, _)| server).filter(|server| session.world.is_up(*server)).collect()
}
