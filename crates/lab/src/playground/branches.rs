//! Branches: creating and switching them, undo and redo, and finding their outcomes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::{Branch, BranchId, Fork, Opening, Session, Turn};
use replicarium_stage::scene::Detail;

use super::Playground;
use super::opening::Trigger;
use super::summary::{BranchScan, BranchSummary, Progress};
use crate::act::{Act, BranchAct, Dialog};
use crate::browser::crash;
use crate::browser::dom;
use crate::browser::history;
use crate::browser::slice;
use crate::design::{self, Software};
use crate::labels::{self, Shared};
use crate::stage::snapshot::Snapshot;
use crate::time::outcome::BranchOutcome;
use crate::time::timeline::{Timeline, Track};
use crate::time::tree::BranchRow;

/// The tracks and outcomes of the branches, computed in the background.
#[derive(Default)]
pub(super) struct BranchSummaries {
    known: BTreeMap<BranchId, BranchSummary>,
    /// The scan in progress.
    running: Option<(BranchId, BranchScan)>,
    /// The branches that can't be run, perhaps because another version stored them.
    failed: BTreeSet<BranchId>,
}

impl Playground {
    pub(super) fn on_branches(&mut self, act: BranchAct) {
        match act {
            BranchAct::Undo => self.turn(Turn::Undo, false),
            BranchAct::Redo => self.turn(Turn::Redo, false),
            BranchAct::Switch(branch) => self.turn(Turn::To(branch), true),
            BranchAct::Visit(branch) => {
                self.turn(Turn::To(branch), false);
                self.set_trigger(Trigger::History);
            }
            BranchAct::Rename(branch, name) => {
                let renamed = self.runs.rename(branch, &name);
                self.report_error(renamed.err());
                self.changed();
            }
            BranchAct::Delete(branch) => {
                let deleted = self.runs.delete(branch);
                if deleted.is_ok() {
                    self.notify("Branch deleted. Use Undo to restore it.".to_owned(), false);
                    // The tree disappears when only one branch is left.
                    dom::focus_later(".branch-row.current [data-branch-menu]".to_owned());
                    dom::focus_if_lost("[data-testid=play]");
                }
                self.report_error(deleted.err());
                self.changed();
            }
            BranchAct::Scan => self.scan_slice(),
        }
    }

    /// Switches to a run with another scenario, setting or seed. The current run remains as a branch.
    pub(super) fn start(&mut self, session: Session) {
        if self.switch_to(session) {
            self.enter_in_history(self.runs.current());
            // The button that started it may be gone.
            dom::focus_if_lost("[data-testid=play]");
        }
    }

    /// Plays a failure that the search has found, as a branch of the current run.
    pub(super) fn watch_failure(&mut self, scenario: &Arc<Scenario>) {
        self.open_session(scenario.title(), Opening::new(scenario, scenario.seed), |page, session| {
            page.dialog = None;
            page.start(session);
        });
    }

    /// Switches to the run of a link in the address.
    pub(super) fn open_link(&mut self, session: Session) {
        if self.switch_to(session) {
            history::replace(self.runs.current());
        }
    }

    fn switch_to(&mut self, session: Session) -> bool {
        let name = self.name_of(&session);
        self.cache_summary();
        match self.runs.begin(session, &name) {
            Ok(_) => {
                self.reset_views();
                self.play(true);
                true
            }
            Err(error) => {
                self.report_error(Some(error));
                false
            }
        }
    }

    /// Names a new run after how it differs from the current one.
    fn name_of(&self, session: &Session) -> String {
        let old = self.session().scenario();
        let new = session.scenario();
        if design::is_new_cluster(new) && old.source != new.source {
            return Software::of(new).summary(&new.settings.servers);
        }
        if old.slug != new.slug {
            return new.title.clone();
        }
        if old.variation != new.variation {
            return new.tried().map_or(super::ROOT_BRANCH_NAME.to_owned(), |one| one.title.clone());
        }
        let added = new.overrides.strip_prefix(old.overrides.as_slice()).and_then(<[_]>::last);
        let changed = added.or_else(|| new.overrides.iter().rev().find(|set| !old.overrides.contains(set)));
        match changed {
            Some(set) => labels::setting(new, set),
            None if old.overrides.len() > new.overrides.len() => super::ROOT_BRANCH_NAME.to_owned(),
            None if self.session().seed() != session.seed() => format!("seed {}", session.seed()),
            None => "again".to_owned(),
        }
    }

    /// Handles a fork caused by a command in the past. `before` is the previous branch and its track.
    pub(super) fn forked(&mut self, branch: BranchId, before: (BranchId, Shared<Track>)) {
        let (left, track) = before;
        let start = self.session().start();
        if let Ok(run) = self.runs.run(left) {
            let known = self.summaries.known.get(&left).filter(|summary| summary.is_of(&run));
            let outcome = known.map_or(BranchOutcome::Unknown, |summary| summary.outcome);
            let summary = BranchSummary { end: run.end, commands: run.commands.len(), start, track, outcome };
            self.summaries.known.insert(left, summary);
        }
        let list = self.runs.list();
        let name = |id: BranchId| list.iter().find(|other| other.id == id).map_or("", |other| other.name.as_str());
        self.notify(
            format!("Started a new branch, “{}”. The “{}” branch is unchanged.", name(branch), name(left)),
            false,
        );
        self.timeline = Timeline::new(self.session());
        self.timeline.show_all(self.show_all, self.runs.session());
    }

    /// The current branch and its track.
    pub(super) fn track_of_current(&self) -> (BranchId, Shared<Track>) {
        (self.runs.current(), self.timeline.track.clone())
    }

    /// Switches to another run, immediately if it needs no opening.
    fn turn(&mut self, turn: Turn, is_new_visit: bool) {
        if turn == Turn::To(self.runs.current()) {
            return;
        }
        match self.runs.opening_for(turn) {
            Ok(None) => {
                self.abandon_opening();
                self.finish_turn(turn, None, is_new_visit);
            }
            Ok(Some(opening)) => {
                let what = match turn {
                    Turn::To(branch) => self.branch_name(branch),
                    Turn::Undo => "the run before your last action".to_owned(),
                    Turn::Redo => "the run after your last action".to_owned(),
                };
                self.open_session(&what, opening, move |page, session| {
                    page.finish_turn(turn, Some(session), is_new_visit);
                });
            }
            Err(error) => self.report_error(Some(error)),
        }
    }

    fn finish_turn(&mut self, turn: Turn, opened: Option<Session>, is_new_visit: bool) {
        if matches!(turn, Turn::To(_)) {
            self.cache_summary();
        }
        match (self.runs.turn(turn, opened), turn) {
            (Ok(_), Turn::To(branch)) => {
                self.play(false);
                self.reset_views();
                if is_new_visit {
                    self.enter_in_history(branch);
                }
            }
            (Ok(Some(label)), Turn::Undo | Turn::Redo) => {
                self.play(false);
                self.reset_views();
                let verb = if turn == Turn::Undo { "Undone" } else { "Redone" };
                self.notify(format!("{verb}: {label}."), false);
            }
            (Ok(None), Turn::Undo | Turn::Redo) => {}
            (Err(error), _) => self.report_error(Some(error)),
        }
    }

    fn branch_name(&self, branch: BranchId) -> String {
        let found = self.runs.list().into_iter().find(|other| other.id == branch);
        found.map_or_else(|| "a branch".to_owned(), |found| found.name)
    }

    fn report_error(&mut self, error: Option<replicarium_session::BranchError>) {
        if let Some(error) = error {
            self.notify(labels::sentence(&error.to_string()), true);
        }
    }

    /// Remembers the track of the current run, before it is left.
    fn cache_summary(&mut self) {
        let current = self.runs.current();
        let known = self.summaries.known.get(&current).zip(self.runs.run(current).ok());
        let is_known = known.is_some_and(|(summary, run)| summary.is_of(&run));
        if !is_known && self.session().now() == self.session().end() && !self.timeline.is_behind(self.session()) {
            let summary = BranchSummary::of(self.session(), &self.timeline);
            self.summaries.known.insert(current, summary);
        }
    }

    /// Resets the views after the current run was replaced.
    pub(super) fn reset_views(&mut self) {
        self.scene = Snapshot::new(self.session(), Detail::FULL);
        self.update_texts();
        // Its copy belongs to the run before.
        self.dialog.take_if(|dialog| matches!(dialog, Dialog::Copy(..)));
        self.attempts.begin(self.runs.session());
        self.timeline = Timeline::new(self.session());
        self.timeline.show_all(self.show_all, self.runs.session());
        let current = self.runs.current();
        if let (Some(summary), Ok(run)) = (self.summaries.known.get(&current), self.runs.run(current))
            && summary.is_of(&run)
        {
            self.timeline.take_track(&summary.track);
        }
        self.audit_run = None;
        self.open = None;
        self.inspected = None;
        self.asked.clear();
        self.toast = None;
        self.refresh_engine_notice();
        self.pending_announcements = vec![match &self.texts.story {
            Some(story) => format!("{}. {}", story.title, story.invitation),
            None => format!("{}.", self.session().scenario().title),
        }];
        self.schedule_announcement();
        self.changed();
    }

    /// Updates the crash link, the tree, the saved runs and the branches' summaries after an action.
    pub(super) fn changed(&mut self) {
        crash::remember(self.session().to_link());
        self.rebuild_tree();
        self.schedule_save();
        if self.summaries.running.is_none() && self.without_summary().is_some() {
            self.later(Act::Branch(BranchAct::Scan));
        }
    }

    /// Rebuilds the branch tree, which is empty unless there are several branches.
    pub(super) fn rebuild_tree(&mut self) {
        let family = self.runs.family();
        let branch_rows: Vec<BranchRow> =
            if family.len() < 2 { Vec::new() } else { family.iter().map(|branch| self.branch_row(branch)).collect() };
        if *self.tree != branch_rows {
            self.tree = Shared::new(branch_rows);
        }
    }

    /// The outcome of the current run: live at its end, and from its summary when rewound.
    pub(super) fn outcome(&self) -> BranchOutcome {
        if self.session().now() == self.session().end() {
            return BranchOutcome::of(&self.scene.live);
        }
        let known = self.summaries.known.get(&self.runs.current());
        known
            .filter(|summary| summary.end == self.session().end())
            .map_or(BranchOutcome::Unknown, |summary| summary.outcome)
    }

    fn branch_row(&self, branch: &Branch) -> BranchRow {
        let is_current = branch.id == self.runs.current();
        let summary = self.summaries.known.get(&branch.id).filter(|summary| is_current || summary.is_of(&branch.run));
        let fork = match branch.fork {
            Fork::At { branch: parent, at } => Some((parent, at)),
            Fork::Root | Fork::Anew { .. } => None,
        };
        BranchRow {
            id: branch.id,
            name: branch.name.clone(),
            is_current,
            fork,
            start: summary.map_or(self.session().start(), |summary| summary.start),
            end: branch.run.end,
            track: summary.map_or_else(|| Shared::new(Track::default()), |summary| summary.track.clone()),
            outcome: summary.map_or(BranchOutcome::Unknown, |summary| summary.outcome),
        }
    }

    /// A related branch whose outcome is still unknown.
    fn without_summary(&self) -> Option<Branch> {
        let is_known = |branch: &Branch| {
            self.summaries
                .known
                .get(&branch.id)
                .is_some_and(|summary| summary.is_of(&branch.run) && summary.outcome != BranchOutcome::Unknown)
        };
        let current = self.runs.current();
        let is_open = |branch: &Branch| branch.id != current || branch.run.now < branch.run.end;
        let can_be_run = |branch: &Branch| !self.summaries.failed.contains(&branch.id);
        self.runs.family().into_iter().find(|branch| is_open(branch) && can_be_run(branch) && !is_known(branch))
    }

    /// Runs one slice of a branch's scan, starting the next scan if none is in progress.
    fn scan_slice(&mut self) {
        if self.summaries.running.is_none() {
            let Some(branch) = self.without_summary() else { return };
            let opening = Opening::of_run(&branch.run, Some(branch.run.end));
            self.summaries.running = Some((branch.id, BranchScan::Running(Box::new(opening))));
        }
        let Some((branch, running)) = self.summaries.running.take() else { return };
        match running.slice(slice::begin()) {
            Ok(Progress::Pending(running)) => self.summaries.running = Some((branch, running)),
            Ok(Progress::Done(summary)) => self.store_summary(branch, summary),
            Err(_) => {
                self.summaries.failed.insert(branch);
            }
        }
        if self.summaries.running.is_some() || self.without_summary().is_some() {
            self.later(Act::Branch(BranchAct::Scan));
        }
    }

    /// Records the result of a finished scan.
    fn store_summary(&mut self, branch: BranchId, summary: BranchSummary) {
        let current = self.runs.run(branch).is_ok_and(|run| summary.is_of(&run));
        if current && branch == self.runs.current() {
            self.timeline.take_track(&summary.track);
        }
        self.summaries.known.insert(branch, summary);
        self.rebuild_tree();
    }
}
