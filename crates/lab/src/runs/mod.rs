//! The runs: applying commands, switching branches, undo and redo.

mod naming;
mod summaries;
mod summary;

use std::sync::Arc;

use replicarium_engine::world::{Command, View};
use replicarium_player::view::share;
use replicarium_scenario::Scenario;
use replicarium_session::{Begun, BranchError, BranchId, Branches, Opening, Session, Turn};
use replicarium_table::verdicts::Verdicts;

use self::summaries::Summaries;
use crate::act::{Act, BranchAct};
use crate::browser::crash;
use crate::browser::history::{self, HistoryChange, Visit};
use crate::design;
use crate::effect::{Effect, Effects, Notification, Trigger};
use crate::labels::{self, Shared};
use crate::time::outcome::BranchOutcome;
use crate::time::timeline::{Timeline, Track};
use crate::time::tree::BranchRow;

pub(crate) const ROOT_BRANCH_NAME: &str = "original";

const ATTEMPT_NAME: &str = "your attempt";

fn default_session() -> Session {
    let scenario = Arc::new(Scenario::free_play());
    Session::new(&scenario, scenario.seed)
}

/// Starts opening the front page's cluster, at the moment when its first writes are done.
pub(crate) fn default_run() -> Opening {
    let session = default_session();
    let still = session.scenario().until;
    Opening::further(session, still)
}

pub(crate) fn default_branches() -> Branches {
    Branches::new(default_session(), ROOT_BRANCH_NAME)
}

pub(crate) struct Runs {
    /// The saved run that the branches belong to.
    id: String,
    branches: Branches,
    /// The lab's own runs, during an exercise.
    suspended: Option<Branches>,
    summaries: Summaries,
    /// Empty unless there are several branches.
    tree: Shared<Vec<BranchRow>>,
}

impl Runs {
    pub(crate) fn new(id: String, branches: Branches) -> Self {
        crash::remember(branches.session());
        let runs =
            Self { id, branches, suspended: None, summaries: Summaries::default(), tree: Shared::new(Vec::new()) };
        runs.record_visit(HistoryChange::Replace);
        runs
    }

    pub(crate) fn id(&self) -> &str {
        &self.id
    }

    /// What the browser's history needs to return here.
    pub(crate) fn visit(&self) -> Visit {
        let session = self.session();
        let fragment = || {
            let first = Scenario::free_play();
            let is_first = **session.scenario() == first && session.seed() == first.seed;
            if is_first { String::new() } else { session.to_link() }
        };
        Visit {
            run_id: self.id.clone(),
            branch: self.branches.current(),
            fragment: self.branches.is_untouched().then(fragment),
        }
    }

    pub(crate) fn branches(&self) -> &Branches {
        &self.branches
    }

    pub(crate) fn session(&self) -> &Session {
        self.branches.session()
    }

    pub(crate) fn session_mut(&mut self) -> &mut Session {
        self.branches.session_mut()
    }

    /// Whether the current runs belong to an exercise.
    pub(crate) fn is_attempt(&self) -> bool {
        self.suspended.is_some()
    }

    /// The undo history keeps only the labels of its actions.
    pub(crate) fn undoes_kill(&self) -> bool {
        let last = self.session().commands().last().map(|timed| &timed.command);
        let kill = last.filter(|command| matches!(command, Command::Kill { .. }));
        kill.is_some_and(|kill| self.branches.undo_label() == Some(&replicarium_session::command_label(kill)))
    }

    pub(crate) fn tree(&self) -> Shared<Vec<BranchRow>> {
        self.tree.clone()
    }

    /// The whole track of the current run, if it is known.
    pub(crate) fn known_track(&self) -> Option<&Shared<Track>> {
        self.summaries.track(&self.branches)
    }

    /// The outcome of the current run: live at its end, and from its summary when rewound.
    pub(crate) fn outcome(&self, live: &View, verdicts: &Verdicts) -> BranchOutcome {
        if self.session().now() == self.session().end() {
            BranchOutcome::new(live, verdicts)
        } else {
            self.summaries.outcome(&self.branches)
        }
    }

    pub(crate) fn update(&mut self, act: BranchAct, timeline: &Timeline, out: &mut Effects) {
        match act {
            BranchAct::Undo => self.turn(Turn::Undo, false, out),
            BranchAct::Redo => self.turn(Turn::Redo, false, out),
            BranchAct::Switch(branch) => self.turn(Turn::To(branch), true, out),
            // The branch has been deleted or undone since.
            BranchAct::Visit(branch) if self.name(branch).is_none() => self.record_visit(HistoryChange::Replace),
            BranchAct::Visit(branch) => {
                self.turn(Turn::To(branch), false, out);
                out.push(Effect::SetTrigger(Trigger::History));
            }
            BranchAct::FinishTurn { turn, session, is_new_visit } => {
                if matches!(turn, Turn::To(_)) {
                    self.summaries.remember_current(&self.branches, timeline);
                }
                self.finish_turn(turn, session.map(|session| *session), is_new_visit, out);
            }
            BranchAct::Rename(branch, name) => {
                report(self.branches.rename(branch, &name), out);
                self.changed(out);
            }
            BranchAct::Delete(branch) => self.delete(branch, out),
            BranchAct::Scan => {
                if self.summaries.scan_slice(&self.branches, out) {
                    self.rebuild_tree();
                }
            }
            BranchAct::Start(session) => {
                let name = naming::branch_name(self.session(), &session);
                self.update(BranchAct::StartNamed(session, name), timeline, out);
            }
            BranchAct::StartNamed(session, name) => {
                let original = self.session().clone();
                if self.begin(*session, &name, original, timeline, out) {
                    // The button that started it may be gone.
                    out.focus_if_lost("[data-testid=play]");
                }
            }
            BranchAct::StartFixed(searched, fixed) => {
                if self.begin(fixed.session.clone(), &fixed.title, searched.session().clone(), timeline, out) {
                    out.pause();
                }
            }
            BranchAct::ReplaceAll { id, branches, history } => {
                if history == HistoryChange::Push {
                    self.record_visit(HistoryChange::Replace);
                }
                self.id = id;
                self.replace(*branches);
                out.pause();
                out.push(Effect::RunReplaced);
                out.focus_if_lost("[data-testid=play]");
                self.record_visit(history);
            }
            BranchAct::Fork(command) => {
                report(self.apply_with(|branches| Ok(vec![branches.apply_aside(command)?]), timeline, out), out);
            }
            BranchAct::RecordVisit(change) => self.record_visit(change),
        }
    }

    /// Leaves a refusal to the caller.
    pub(crate) fn try_apply(
        &mut self,
        command: Command,
        timeline: &Timeline,
        out: &mut Effects,
    ) -> Result<(), BranchError> {
        self.apply_with(|branches| Ok(vec![branches.apply(command)?]), timeline, out)
    }

    pub(crate) fn apply(&mut self, command: Command, timeline: &Timeline, out: &mut Effects) {
        report(self.try_apply(command, timeline, out), out);
    }

    pub(crate) fn apply_all(&mut self, commands: Vec<Command>, name: &str, timeline: &Timeline, out: &mut Effects) {
        report(self.apply_with(|branches| branches.apply_all(commands, name), timeline, out), out);
    }

    fn apply_with(
        &mut self,
        apply: impl FnOnce(&mut Branches) -> Result<Vec<Begun>, BranchError>,
        timeline: &Timeline,
        out: &mut Effects,
    ) -> Result<(), BranchError> {
        let parent = self.branches.current();
        let begun = apply(&mut self.branches)?;
        // The error was about an earlier action.
        out.notify(Notification::DismissError);
        if let Some(branch) = begun.iter().find_map(|one| one.branch) {
            self.summaries.remember_parent(&self.branches, parent, timeline.track.clone());
            let new = self.name(branch).unwrap_or_default();
            let old = self.name(parent).unwrap_or_default();
            out.info(format!("Started a new branch, “{new}”. The “{old}” branch is unchanged."));
            out.push(Effect::Forked);
        }
        out.push(Effect::CommandsApplied(begun.iter().filter_map(|one| one.operation).collect()));
        self.changed(out);
        Ok(())
    }

    pub(crate) fn begin_attempt(&mut self, session: Session, last_command: Option<Command>, out: &mut Effects) {
        let previous = self.replace(Branches::new(session, ATTEMPT_NAME));
        self.suspended.get_or_insert(previous);
        if let Some(command) = last_command {
            // A command that fails now also failed originally.
            self.branches.apply(command).ok();
        }
        out.close_overlays();
        out.push(Effect::RunReplaced);
    }

    /// Gives the attempt's commands again one by one, unless it has steps to undo already.
    pub(crate) fn make_attempt_undoable(&mut self, out: &mut Effects) {
        let attempt = self.session();
        let Some(first) = attempt.commands().first().filter(|_| self.branches.undo_label().is_none()) else { return };
        let mut start = attempt.clone();
        start.retrace(&[], first.at, first.at);
        let mut branches = Branches::new(start, ATTEMPT_NAME);
        for timed in attempt.commands() {
            branches.session_mut().advance(timed.at);
            // It was accepted at the same moment of the same run.
            branches.apply(timed.command.clone()).ok();
        }
        branches.session_mut().advance(attempt.end());
        branches.session_mut().seek(attempt.now());
        self.replace(branches);
        out.push(Effect::RunReplaced);
    }

    pub(crate) fn end_attempt(&mut self, out: &mut Effects) {
        if let Some(branches) = self.suspended.take() {
            self.replace(branches);
            out.close_overlays();
            out.pause();
            out.push(Effect::RunReplaced);
        }
    }

    /// Updates the crash link, the tree, the saved runs and the branches' summaries after an action.
    pub(crate) fn changed(&mut self, out: &mut Effects) {
        crash::remember(self.session());
        self.rebuild_tree();
        out.schedule_save();
        self.summaries.schedule_scan(&self.branches, out);
    }

    fn replace(&mut self, branches: Branches) -> Branches {
        self.summaries = Summaries::default();
        std::mem::replace(&mut self.branches, branches)
    }

    /// Plays a rerun of `original` as a new branch; returns whether that worked.
    fn begin(&mut self, rerun: Session, name: &str, original: Session, timeline: &Timeline, out: &mut Effects) -> bool {
        self.summaries.remember_current(&self.branches, timeline);
        if report(self.branches.begin(rerun, name), out).is_none() {
            return false;
        }
        // A search's find has steps of its own.
        let is_new_find = design::is_find(self.session().scenario()) && !design::is_find(original.scenario());
        if !self.is_attempt() && !is_new_find {
            let rerun = self.session().clone();
            out.dom(move || share::carry_captions(&original, &rerun));
        }
        self.record_visit(HistoryChange::Push);
        out.push(Effect::RunReplaced);
        out.play();
        true
    }

    fn delete(&mut self, branch: BranchId, out: &mut Effects) {
        if report(self.branches.delete(branch), out).is_some() {
            out.info("Branch deleted. Use Undo to restore it.");
            out.focus(".branch-row.current [data-branch-menu]");
            // The tree disappears when only one branch is left.
            out.focus_if_lost("[data-testid=play]");
        }
        self.changed(out);
    }

    /// Switches to another run, immediately if it needs no opening.
    fn turn(&self, turn: Turn, is_new_visit: bool, out: &mut Effects) {
        if turn == Turn::To(self.branches.current()) {
            return;
        }
        let Some(opening) = report(self.branches.opening_for(turn), out) else { return };
        let finish = move |session| Act::Branch(BranchAct::FinishTurn { turn, session, is_new_visit });
        let Some(opening) = opening else {
            out.push(Effect::AbandonOpening);
            return out.send(finish(None));
        };
        let title = match turn {
            Turn::To(branch) => self.name(branch).unwrap_or_else(|| "a branch".to_owned()),
            Turn::Undo => "the run before your last action".to_owned(),
            Turn::Redo => "the run after your last action".to_owned(),
        };
        out.open(&title, opening, move |opened, out| out.send(finish(Some(Box::new(opened.session)))));
    }

    fn finish_turn(&mut self, turn: Turn, opened: Option<Session>, is_new_visit: bool, out: &mut Effects) {
        let undone = (matches!(turn, Turn::Undo | Turn::Redo) && !self.is_attempt()).then(|| self.session().clone());
        let Some(label) = report(self.branches.turn(turn, opened), out) else { return };
        if let Some(before) = undone {
            let after = self.session().clone();
            out.dom(move || share::keep_undone(&before, &after));
        }
        let message = match (turn, label) {
            (Turn::To(_), _) => None,
            (Turn::Undo, Some(label)) => Some(format!("Undone: {label}.")),
            (Turn::Redo, Some(label)) => Some(format!("Redone: {label}.")),
            (Turn::Undo | Turn::Redo, None) => return,
        };
        if message.is_some() && !self.is_attempt() {
            out.push(Effect::PauseUntilCommand);
        } else {
            out.pause();
        }
        out.push(Effect::RunReplaced);
        if let Some(message) = message {
            out.info(message);
        }
        if is_new_visit {
            self.record_visit(HistoryChange::Push);
        }
    }

    /// An exercise keeps its own address.
    fn record_visit(&self, change: HistoryChange) {
        if !self.is_attempt() {
            history::record(&self.visit(), change);
        }
    }

    fn name(&self, branch: BranchId) -> Option<String> {
        self.branches.list().into_iter().find(|other| other.id == branch).map(|found| found.name)
    }

    fn rebuild_tree(&mut self) {
        let rows = self.summaries.rows(&self.branches);
        if *self.tree != rows {
            self.tree = Shared::new(rows);
        }
    }
}

/// Shows the error, if there is one.
fn report<T>(result: Result<T, BranchError>, out: &mut Effects) -> Option<T> {
    result.map_err(|error| out.error(labels::sentence(&error.to_string()))).ok()
}
