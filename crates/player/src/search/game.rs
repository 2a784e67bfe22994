//! The rounds of a search: find a failure, apply its remedy, and search again.
//!
//! In stories and figures, a fix may give a file more copies, even if the visitor chose its number of copies.
//! If another file is already on every server, such a fix puts this file on every server too.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{BackupAction, Command};
use replicarium_scenario::{Override, Scenario, TimedCommand};
use replicarium_session::analysis::{Counterexample, Progress, RemedySearch, Search, SearchRemedy, SearchResult};
use replicarium_session::{Opening, Session};
use replicarium_table::is_free_play;
use replicarium_table::opening::with_settings;

use super::cost::Cost;
use super::form::{Change, Form};
use super::report::Report;
use super::{rerun, verdict};
use crate::searched::given;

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

pub(crate) struct Game {
    /// The run with the fixes so far.
    pub(crate) session: Session,
    pub(crate) fixes: Vec<Override>,
    /// The remedies that made those fixes. They may also have changed the visitor's commands.
    pub(crate) applied: Vec<SearchRemedy>,
    /// The overrides of the present remedy, if it can be applied.
    next_fixes: Option<Vec<Override>>,
    pub(crate) form: Form,
    pub(crate) work: Option<Work>,
    pub(crate) progress: Progress,
    pub(crate) result: Option<Result<SearchResult, String>>,
    /// The result of the search for a remedy, once that has ended.
    pub(crate) remedy: Option<RemedyResult>,
    pub(crate) rounds: Vec<Round>,
    /// The change that the next round has.
    change: Option<String>,
    /// Whether the remedy is applied as soon as it is found.
    pub(crate) wants_fix: bool,
    /// Outside the lab, a remedy leaves the picture as it is, and may change the visitor's commands.
    pub(crate) is_simple_view: bool,
    /// The failure that the last fix was for.
    fixed: Option<Counterexample>,
    /// The story in which the design with the fixes survives that failure.
    pub(crate) rerun: Option<Arc<Scenario>>,
}

impl Game {
    /// Creates the game and starts its first search.
    pub(crate) fn new(session: &Session, is_game: bool) -> Self {
        let session = if is_game { healthy(session) } else { session.clone() };
        let mut game = Self {
            form: Form::new(&session, is_game),
            session,
            fixes: Vec::new(),
            applied: Vec::new(),
            next_fixes: None,
            work: None,
            progress: Progress { done: 0, total: 1 },
            result: None,
            remedy: None,
            rounds: Vec::new(),
            change: Some("Original design".to_owned()),
            wants_fix: false,
            is_simple_view: is_game,
            fixed: None,
            rerun: None,
        };
        game.start();
        game
    }

    fn start(&mut self) {
        self.result = None;
        self.remedy = None;
        self.wants_fix = false;
        let change = self.change.take().or_else(|| self.rounds.pop().map(|round| round.change)).unwrap_or_default();
        let fresh = (!self.form.is_from_now).then(|| Session::new(self.session.scenario(), self.session.seed()));
        self.rounds.push(Round {
            change,
            cost: Cost::of(fresh.as_ref().unwrap_or(&self.session)),
            result: String::new(),
        });
        match self.form.begin(&self.session) {
            Ok((search, total)) => {
                self.progress = Progress { done: 0, total };
                self.work = Some(Work::Search(Box::new(search)));
            }
            Err(error) => self.fail(&error),
        }
    }

    /// Stops the work in progress, or else searches again.
    pub(crate) fn toggle(&mut self) {
        match self.work.take() {
            Some(Work::Search(mut search)) => {
                search.stop();
                self.work = Some(Work::Search(search));
            }
            Some(Work::Remedy(remedies)) => self.conclude(&remedies, false),
            opening @ Some(Work::Opening(_)) => self.work = opening,
            None => self.start(),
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
            ..Report::of(result, &self.session.view())
        })
    }

    /// The remedy, if it can be applied.
    pub(crate) fn fix(&self) -> Option<&SearchRemedy> {
        self.next_fixes.as_ref()?;
        self.remedy.as_ref()?.remedy.as_ref()
    }

    /// The commands that a run was given, as the fixes so far change them.
    pub(crate) fn fixed_commands(&self, session: &Session) -> Vec<TimedCommand> {
        self.applied.iter().fold(given(session).collect(), |commands: Vec<_>, remedy| remedy.translate(&commands))
    }

    /// Begins the next round, or does so once the remedy is known.
    pub(crate) fn apply_fix(&mut self) {
        self.wants_fix = self.remedy.is_none();
        let Some(remedy) = self.fix().cloned() else { return };
        let settings = self.next_fixes.take().unwrap_or_default();
        let old = &self.session;
        let scenario = match with_settings(old.scenario(), &settings) {
            Ok(scenario) => Arc::new(scenario),
            Err(error) => return self.fail(&error),
        };
        let commands = remedy.translate(&given(old).collect::<Vec<_>>());
        let opening = Opening::like_until(&scenario, old.seed(), commands, old.now().since(old.start()));
        self.fixes.retain(|old| settings.iter().all(|new| new.key != old.key));
        self.fixes.extend(settings);
        self.fixed = self.found().cloned();
        self.rerun = None;
        self.change = Some(remedy.instruction().to_owned());
        self.applied.push(remedy);
        self.work = Some(Work::Opening(Box::new(opening)));
        self.result = None;
        self.remedy = None;
    }

    fn conclude(&mut self, remedies: &RemedySearch, is_complete: bool) {
        let sentence = match (self.found(), remedies.remedy()) {
            (Some(found), None) if is_complete => verdict::lesson(found, &self.session),
            _ => remedies.sentence(),
        };
        self.remedy = Some(RemedyResult { sentence, remedy: remedies.remedy().cloned() });
        self.next_fixes = match remedies.remedy() {
            Some(remedy) if !remedy.settings.is_empty() => Some(remedy.settings.clone()),
            Some(remedy) if self.is_simple_view && self.translates_commands(remedy) => {
                remedy.settings_with_translation()
            }
            _ => None,
        };
        if self.wants_fix {
            self.apply_fix();
        }
    }

    /// Whether a remedy changes a command of the visitor's. Those of the script can't be changed.
    fn translates_commands(&self, remedy: &SearchRemedy) -> bool {
        let commands: Vec<TimedCommand> = given(&self.session).collect();
        self.form.is_from_now && remedy.translate(&commands) != commands
    }

    fn fail(&mut self, error: &dyn std::fmt::Display) {
        self.result = Some(Err(format!("That isn't possible: {error}.")));
    }

    /// Works while `has_time` returns true.
    pub(crate) fn step(&mut self, has_time: impl FnMut() -> bool) {
        match self.work.take() {
            None => {}
            Some(Work::Opening(mut opening)) => match opening.go_on(has_time) {
                Ok(None) => self.work = Some(Work::Opening(opening)),
                Ok(Some(opened)) => {
                    self.session = opened.session;
                    self.start();
                }
                Err(error) => self.fail(&error),
            },
            Some(Work::Search(mut search)) => match search.go_on(has_time) {
                Some(progress) => {
                    self.progress = progress;
                    self.work = Some(Work::Search(search));
                }
                None => self.end_search(&search),
            },
            Some(Work::Remedy(mut remedies)) => match remedies.go_on(has_time) {
                Some(progress) => {
                    self.progress = progress;
                    self.work = Some(Work::Remedy(remedies));
                }
                None => self.conclude(&remedies, true),
            },
        }
    }

    fn end_search(&mut self, search: &Search) {
        match search.result() {
            Ok(result) => self.result = result.map(Ok),
            Err(error) => self.fail(&error),
        }
        if let Some((round, Ok(result))) = self.rounds.last_mut().zip(self.result.as_ref()) {
            round.result = verdict::sentence(result);
        }
        self.rerun = self.fixed.as_ref().and_then(|fixed| rerun::of(fixed, &self.fixes, self.applied.last()?));
        let remedies = search
            .remedies()
            .map(|all| if self.is_simple_view { all.keeping_one_group().confirming_briefly() } else { all });
        self.work = remedies.map(|remedies| Work::Remedy(Box::new(remedies)));
    }
}
