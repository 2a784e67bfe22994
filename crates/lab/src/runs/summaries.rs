//! The tracks and outcomes of the branches, computed in the background.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_session::{Branch, BranchId, Branches, Fork, Opening};

use super::ROOT_BRANCH_NAME;
use super::summary::{BranchScan, BranchSummary, Progress};
use crate::act::{Act, BranchAct};
use crate::browser::slice;
use crate::effect::{Effect, Effects};
use crate::labels::Shared;
use crate::time::outcome::BranchOutcome;
use crate::time::timeline::{Timeline, Track};
use crate::time::tree::BranchRow;

#[derive(Default)]
pub(super) struct Summaries {
    known: BTreeMap<BranchId, BranchSummary>,
    running: Option<RunningScan>,
    /// The branches that can't be run, perhaps because another version stored them.
    failed: BTreeSet<BranchId>,
}

struct RunningScan {
    branch: BranchId,
    scan: BranchScan,
}

impl Summaries {
    /// The track of the current run, unless the run has changed since.
    pub(super) fn track(&self, branches: &Branches) -> Option<&Shared<Track>> {
        let summary = self.known.get(&branches.current())?;
        let run = branches.run(branches.current()).ok()?;
        summary.is_of(&run).then_some(&summary.track)
    }

    pub(super) fn outcome(&self, branches: &Branches) -> BranchOutcome {
        let known = self.known.get(&branches.current()).filter(|summary| summary.end == branches.session().end());
        known.map_or(BranchOutcome::Unknown, |summary| summary.outcome)
    }

    /// Remembers the track of the current run, before it is left.
    pub(super) fn remember_current(&mut self, branches: &Branches, timeline: &Timeline) {
        let session = branches.session();
        if self.track(branches).is_none() && session.now() == session.end() && !timeline.is_behind(session) {
            self.known.insert(branches.current(), BranchSummary::new(session, timeline));
        }
    }

    /// Remembers the track of the branch that a fork has just left.
    pub(super) fn remember_parent(&mut self, branches: &Branches, parent: BranchId, track: Shared<Track>) {
        let Ok(run) = branches.run(parent) else { return };
        let known = self.known.get(&parent).filter(|summary| summary.is_of(&run));
        let outcome = known.map_or(BranchOutcome::Unknown, |summary| summary.outcome);
        let start = branches.session().start();
        self.known.insert(parent, BranchSummary { end: run.end, commands: run.commands.len(), start, track, outcome });
    }

    pub(super) fn rows(&self, branches: &Branches) -> Vec<BranchRow> {
        let list = branches.list();
        if list.len() < 2 { Vec::new() } else { list.iter().map(|branch| self.row(branches, branch)).collect() }
    }

    fn row(&self, branches: &Branches, branch: &Branch) -> BranchRow {
        let is_current = branch.id == branches.current();
        let summary = self.known.get(&branch.id).filter(|summary| is_current || summary.is_of(&branch.run));
        let fork = match branch.fork {
            Fork::At { branch: parent, at } => Some((parent, at)),
            Fork::Root | Fork::Anew { .. } => None,
        };
        // Earlier releases saved several scenarios in one run.
        let is_original_of_another =
            branch.name == ROOT_BRANCH_NAME && branches.family().iter().all(|related| related.id != branch.id);
        BranchRow {
            id: branch.id,
            name: if is_original_of_another { branch.run.scenario.title.clone() } else { branch.name.clone() },
            is_current,
            fork,
            start: summary.map_or(branches.session().start(), |summary| summary.start),
            end: branch.run.end,
            track: summary.map_or_else(|| Shared::new(Track::default()), |summary| summary.track.clone()),
            outcome: summary.map_or(BranchOutcome::Unknown, |summary| summary.outcome),
        }
    }

    /// A branch whose outcome is still unknown.
    fn next_to_scan(&self, branches: &Branches) -> Option<Branch> {
        let is_known = |branch: &Branch| {
            self.known
                .get(&branch.id)
                .is_some_and(|summary| summary.is_of(&branch.run) && summary.outcome != BranchOutcome::Unknown)
        };
        let current = branches.current();
        let is_open = |branch: &Branch| branch.id != current || branch.run.now < branch.run.end;
        let can_be_run = |branch: &Branch| !self.failed.contains(&branch.id);
        branches.list().into_iter().find(|branch| is_open(branch) && can_be_run(branch) && !is_known(branch))
    }

    pub(super) fn schedule_scan(&self, branches: &Branches, out: &mut Effects) {
        if self.running.is_none() && self.next_to_scan(branches).is_some() {
            out.later(Act::Branch(BranchAct::Scan));
        }
    }

    fn start_scan(&self, branches: &Branches) -> Option<RunningScan> {
        let branch = self.next_to_scan(branches)?;
        let opening = Opening::from_run(&branch.run, Some(branch.run.end));
        Some(RunningScan { branch: branch.id, scan: BranchScan::Running(Box::new(opening)) })
    }

    /// Scans for one slice; returns whether a summary was completed.
    pub(super) fn scan_slice(&mut self, branches: &Branches, out: &mut Effects) -> bool {
        let Some(RunningScan { branch, scan }) = self.running.take().or_else(|| self.start_scan(branches)) else {
            return false;
        };
        let progress = scan.slice(slice::begin());
        let is_done = matches!(progress, Ok(Progress::Done(_)));
        match progress {
            Ok(Progress::Pending(scan)) => self.running = Some(RunningScan { branch, scan }),
            Ok(Progress::Done(summary)) => {
                self.known.insert(branch, summary);
                if branch == branches.current()
                    && let Some(track) = self.track(branches)
                {
                    out.push(Effect::TrackScanned(track.clone()));
                }
            }
            Err(_) => {
                self.failed.insert(branch);
            }
        }
        if self.running.is_some() || self.next_to_scan(branches).is_some() {
            out.later(Act::Branch(BranchAct::Scan));
        }
        is_done
    }
}
