//! The rounds of *Try to break it*: try the single failures, search for the worst, apply its remedy, and start again.
//!
//! A fix may give a file more copies, even if the visitor chose its number of copies. In stories and figures, if
//! another file is already on every server, such a fix puts this file on every server too.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{BackupAction, Command};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::analysis::{
    Audit, Counterexample, Fix, Progress, RemedySearch, Search, SearchGoal, SearchRemedy, SearchResult,
};
use replicarium_session::{Opening, Session};
use replicarium_table::is_free_play;

use super::cost::Cost;
use super::form::{Change, Form};
use super::report::Report;
use super::rerun::{self, BeforeAndAfter};
use super::singles::{self, Audited};
use super::verdict;
use crate::searched::{FixedRun, Place, given};

/// The time that each of the visitor's commands gets to take effect.
const COMMAND_TIME: Span = Span::from_millis(500);

/// The run that a game starts from: the visitor's servers, files and copies, without the faults and the script.
fn healthy(session: &Session) -> Session {
    let mut healthy = Session::new(session.scenario(), session.seed());
    let is_kept = |command: &Command| {
        matches!(
            *command.plain(),
            Command::Write { .. }
                | Command::Delete { .. }
                | Command::SetCopies { .. }
                | Command::AddServer { .. }
                | Command::AddServerToTier { .. }
                | Command::PlaceCoordinator { .. }
                | Command::RemoveServer { .. }
                | Command::Backup { action: BackupAction::Snapshot, .. }
                | Command::Restore { .. }
                | Command::RestoreFile { .. }
        )
    };
    let kept: Vec<Command> = given(session).map(|timed| timed.command).filter(is_kept).collect();
    let starts_broken = session.scenario().plan.iter().any(|timed| timed.at == Time::ZERO && timed.command.is_fault());
    if kept.is_empty() || starts_broken {
        return healthy;
    }
    // The opening's writes belong to the visitor's files.
    if is_free_play(session.scenario()) {
        healthy.advance(healthy.start() + session.scenario().until);
    }
    for command in [Command::EndPlan].into_iter().chain(kept) {
        // A command may name a server that only the script had added, or that only a fault had left without a copy.
        if healthy.apply(command.clone()).is_err()
            && let Command::SetCopies { file, copies, .. } = command
        {
            healthy.apply(Command::SetCopies { file, copies, server: None }).ok();
        }
        healthy.advance(healthy.now() + COMMAND_TIME);
    }
    healthy
}

pub(crate) enum Work {
    /// Opens the run with the fixes.
    Opening(Box<Opening>),
    Singles(Box<Audit>),
    /// The audit again, with pairs of failures. It leaves the search's result as it is.
    Pairs(Box<Audit>),
    Search(Box<Search>),
    Remedy(Box<RemedySearch>),
}

/// One design, and what the search made of it.
pub(crate) struct Round {
    /// The change of design that this round tests.
    pub(crate) change: String,
    pub(crate) cost: Cost,
    /// Empty while it is being searched.
    pub(crate) result: String,
}

/// The result of a search for a remedy.
pub(crate) struct RemedyResult {
    pub(crate) sentence: String,
    pub(crate) remedy: Option<SearchRemedy>,
}

/// The last fix that was applied.
pub(crate) struct AppliedFix {
    fix: Fix,
    /// The failure that it was for.
    failure: Counterexample,
    /// That failure without the fix and with it, once the fixed run is open.
    pub(crate) runs: Option<BeforeAndAfter>,
    /// What was changed, and what that was seen to do. It is empty until the fixed run is open.
    pub(crate) sentences: String,
}

/// *Try to break it* in a story or in the lab.
pub struct Game {
    /// The run with the fixes so far.
    pub(crate) session: Session,
    pub(crate) place: Place,
    /// The commands of the user's own run, as the fixes so far change them.
    commands: Vec<TimedCommand>,
    pub(crate) applied: Option<AppliedFix>,
    /// The fixed run, until the host has taken it.
    to_adopt: Option<FixedRun>,
    /// The scenario with the present remedy, if that can be applied.
    next_scenario: Option<Arc<Scenario>>,
    pub(crate) form: Form,
    pub(crate) work: Option<Work>,
    pub(crate) progress: Progress,
    pub(crate) audited: Option<Audited>,
    /// A search that has found a failure, while another one looks for a loss.
    milder: Option<Box<Search>>,
    pub(crate) result: Option<Result<SearchResult, String>>,
    /// The result of the search for a remedy, once that has ended.
    pub(crate) remedy: Option<RemedyResult>,
    pub(crate) rounds: Vec<Round>,
    /// The change that the next round has.
    change: Option<String>,
    /// Whether the remedy is applied as soon as it is found.
    pub(crate) wants_fix: bool,
}

impl Game {
    /// Creates the game and starts its first round.
    #[must_use]
    pub fn new(original: &Session, place: Place) -> Self {
        let session = if place == Place::Story { healthy(original) } else { original.clone() };
        let mut game = Self {
            form: Form::new(&session, place == Place::Story),
            session,
            place,
            commands: given(original).collect(),
            applied: None,
            to_adopt: None,
            next_scenario: None,
            work: None,
            progress: Progress { done: 0, total: 1 },
            audited: None,
            milder: None,
            result: None,
            remedy: None,
            rounds: Vec::new(),
            change: Some("Original design".to_owned()),
            wants_fix: false,
        };
        game.start();
        game
    }

    /// Begins a round. The single failures of a design are tried only once.
    fn start(&mut self) {
        self.result = None;
        self.remedy = None;
        self.milder = None;
        self.wants_fix = false;
        if self.place != Place::Exercise {
            let change = self.change.take().or_else(|| self.rounds.pop().map(|round| round.change));
            let fresh = (!self.form.is_from_now).then(|| Session::new(self.session.scenario(), self.session.seed()));
            let cost = Cost::from_session(fresh.as_ref().unwrap_or(&self.session));
            self.rounds.push(Round { change: change.unwrap_or_default(), cost, result: String::new() });
        }
        let is_audited = self.audited.as_ref().is_some_and(|audited| audited.report.is_complete);
        if is_audited || !singles::has_subject(&self.session) {
            self.search(&self.form.settings.goals.clone());
        } else {
            self.progress = Progress { done: 0, total: 1 };
            self.work = Some(Work::Singles(singles::begin(&self.session, false)));
        }
    }

    fn search(&mut self, goals: &[SearchGoal]) {
        if self.place == Place::Exercise {
            return;
        }
        match self.form.begin(&self.session, goals) {
            Ok(search) => {
                self.progress = Progress { done: 0, total: self.form.schedules };
                self.work = Some(Work::Search(Box::new(search)));
            }
            Err(error) => self.fail(&error),
        }
    }

    fn end_singles(&mut self, audit: Box<Audit>) {
        self.audited = Some(Audited::new(audit, false));
        self.search(&self.form.settings.goals.clone());
    }

    /// Stops the work in progress, or else searches again.
    pub(crate) fn toggle(&mut self) {
        match self.work.take() {
            Some(Work::Singles(audit)) => {
                self.end_singles(audit);
                if self.work.is_some() {
                    self.toggle();
                }
            }
            Some(Work::Pairs(audit)) => self.audited = Some(Audited::new(audit, true)),
            Some(Work::Search(mut search)) => {
                search.stop();
                self.work = Some(Work::Search(search));
            }
            Some(Work::Remedy(remedies)) => self.conclude(&remedies, false),
            opening @ Some(Work::Opening(_)) => self.work = opening,
            None => self.start(),
        }
    }

    pub(crate) fn try_pairs(&mut self) {
        if self.work.is_none() {
            self.progress = Progress { done: 0, total: 1 };
            self.work = Some(Work::Pairs(singles::begin(&self.session, true)));
        }
    }

    /// Begins a round in which so many disks may be destroyed.
    pub(crate) fn raise_level(&mut self, disks: usize, word: &str) {
        self.form.apply(Change::LostDisks(disks));
        self.change = Some(format!("The same design, with up to {word} disks destroyed"));
        self.start();
    }

    pub(crate) fn found(&self) -> Option<&Counterexample> {
        self.result.as_ref()?.as_ref().ok()?.counterexample.as_ref()
    }

    pub(crate) fn report(&self) -> Option<Report> {
        let result = self.result.as_ref()?.as_ref().ok()?;
        let tested = self.remedy.as_ref().filter(|found| found.remedy.is_some());
        Some(Report {
            confirmation: tested.map(|found| found.sentence.clone()),
            ..Report::new(result, &self.session.view())
        })
    }

    /// The fix, if it can be applied.
    #[must_use]
    pub fn fix(&self) -> Option<&Fix> {
        self.next_scenario.as_ref()?;
        Some(&self.remedy.as_ref()?.remedy.as_ref()?.fix)
    }

    /// Changes a setting of the next search.
    pub fn change(&mut self, change: Change) {
        self.form.apply(change);
    }

    /// Whether [`Self::step`] has anything to do.
    #[must_use]
    pub const fn is_working(&self) -> bool {
        self.work.is_some()
    }

    /// The run with the last fix, once.
    pub const fn take_fixed_run(&mut self) -> Option<FixedRun> {
        self.to_adopt.take()
    }

    /// The last fixed failure, without its fix and with it.
    #[must_use]
    pub fn before_and_after(&self) -> Option<&BeforeAndAfter> {
        self.applied.as_ref()?.runs.as_ref()
    }

    /// Begins the next round, or does so once the remedy is known.
    pub fn apply_fix(&mut self) {
        self.wants_fix = self.remedy.is_none();
        let Some((fix, failure)) = self.fix().cloned().zip(self.found().cloned()) else { return };
        let Some(scenario) = self.next_scenario.take() else { return };
        let old = &self.session;
        let commands = fix.translate(&given(old).collect::<Vec<_>>());
        let opening = Opening::like_until(&scenario, old.seed(), commands, old.now().since(old.start()));
        self.commands = fix.translate(&self.commands);
        self.change = Some(format!("{}.", fix.title()));
        self.applied = Some(AppliedFix { fix, failure, runs: None, sentences: String::new() });
        self.work = Some(Work::Opening(Box::new(opening)));
        self.audited = None;
        self.result = None;
        self.remedy = None;
    }

    /// Repeats the failure in the fixed design, and begins its round.
    fn end_opening(&mut self, session: Session) {
        let has_later_actions = self.session.given() < self.session.commands().len();
        let left_out = if has_later_actions { "The fixed run leaves out your later actions." } else { "" };
        self.session = session;
        self.start();
        let Some(applied) = &mut self.applied else { return };
        applied.runs = rerun::before_and_after(&applied.failure, &applied.fix);
        let title = applied.fix.title();
        let instruction = format!("{title}.");
        let is_loss_gone = applied.runs.as_ref().is_some_and(|runs| runs.is_loss_gone);
        let outcome = if is_loss_gone { "The same faults now lose no acknowledged write." } else { "" };
        let cost = match &self.rounds[..] {
            [.., before, after] => after.cost.since(&before.cost),
            _ => String::new(),
        };
        let sentences = [instruction.as_str(), outcome, cost.as_str(), left_out];
        applied.sentences = sentences.into_iter().filter(|one| !one.is_empty()).collect::<Vec<_>>().join(" ");
        self.to_adopt = Some(FixedRun { session: self.session.clone(), title, commands: self.commands.clone() });
    }

    fn conclude(&mut self, remedies: &RemedySearch, is_complete: bool) {
        let sentence = match (self.found(), remedies.remedy()) {
            (Some(found), None) if is_complete => verdict::lesson(found, &self.session),
            _ => remedies.sentence(),
        };
        self.remedy = Some(RemedyResult { sentence, remedy: remedies.remedy().cloned() });
        self.next_scenario = remedies.remedy().and_then(|remedy| remedy.fix.applied_to(self.session.scenario()));
        if self.wants_fix {
            self.apply_fix();
        }
    }

    fn fail(&mut self, error: &dyn std::fmt::Display) {
        self.result = Some(Err(format!("That isn't possible: {error}.")));
    }

    /// Works while `has_time` returns true.
    pub fn step(&mut self, has_time: impl FnMut() -> bool) {
        let Some(mut work) = self.work.take() else { return };
        let progress = match &mut work {
            Work::Opening(opening) => match opening.go_on(has_time) {
                Ok(None) => Some(self.progress),
                Ok(Some(opened)) => return self.end_opening(opened.session),
                Err(error) => return self.fail(&error),
            },
            Work::Singles(audit) | Work::Pairs(audit) => audit.go_on(has_time),
            Work::Search(search) => search.go_on(has_time),
            Work::Remedy(remedies) => remedies.go_on(has_time),
        };
        match (progress, work) {
            (Some(progress), work) => {
                self.progress = progress;
                self.work = Some(work);
            }
            (None, Work::Opening(_)) => {}
            (None, Work::Singles(audit)) => self.end_singles(audit),
            (None, Work::Pairs(audit)) => self.audited = Some(Audited::new(audit, true)),
            (None, Work::Search(search)) => self.end_search(search),
            (None, Work::Remedy(remedies)) => self.conclude(&remedies, true),
        }
    }

    /// A search stops at its first failure. If the audit has seen a loss, a milder failure waits for a second search.
    fn end_search(&mut self, search: Box<Search>) {
        let result = search.result().ok().flatten();
        let goal = result.and_then(|result| result.counterexample).map(|found| found.goal);
        let may_lose = self.form.settings.goals.contains(&SearchGoal::LostWrite)
            && self.audited.as_ref().is_some_and(Audited::has_loss);
        match (goal, self.milder.take()) {
            (None, Some(milder)) => self.show(&milder),
            (Some(goal), None) if goal != SearchGoal::LostWrite && may_lose => {
                self.milder = Some(search);
                self.search(&[SearchGoal::LostWrite]);
            }
            _ => self.show(&search),
        }
    }

    fn show(&mut self, search: &Search) {
        match search.result() {
            Ok(result) => self.result = result.map(Ok),
            Err(error) => self.fail(&error),
        }
        if let Some((round, Ok(result))) = self.rounds.last_mut().zip(self.result.as_ref()) {
            round.result = verdict::sentence(result);
        }
        let remedies = search.remedies().map(RemedySearch::confirming_briefly);
        let remedies = remedies.map(|all| if self.place == Place::Story { all.keeping_one_group() } else { all });
        self.work = remedies.map(|remedies| Work::Remedy(Box::new(remedies)));
    }
}
