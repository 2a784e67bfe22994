//! Asks the lab for explanations, fixes and comparisons, and checks what it answers.

use std::rc::Rc;

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ServerStatus;
use replicarium_engine::world::ledger::Verdict;
use replicarium_player::view::search::{Change, Game, Place, Searched};
use replicarium_session::Session;
use replicarium_session::analysis::{Fix, RemedyChange, Side, Trouble};

use super::oracle::{is_write_gone, serves_visitors, settled};
use super::{Checked, difference, require};
use crate::act::compare::Move;
use crate::act::{Act, AnalysisAct, BranchAct, PlaybackAct, RestartAct};
use crate::playground::lab::Lab;

/// The runs of each search.
const SCHEDULES: usize = 12;

fn files(run: &Session) -> Vec<String> {
    run.world().files().map(|file| run.file_name(file).to_owned()).collect()
}

fn gone_files(run: &Session) -> Vec<String> {
    let run = settled(run);
    files(&run).into_iter().filter(|file| is_write_gone(&run, file) == Some(true)).collect()
}

/// Leaves out a write that is still on its way to a disk, and one whose last disk is yet to be lost.
fn gone_already(run: &Session) -> Vec<String> {
    gone_files(run).into_iter().filter(|file| is_write_gone(run, file) == Some(true)).collect()
}

fn killed_servers(run: &Session) -> Vec<ServerId> {
    run.view().servers.iter().filter(|server| server.status == ServerStatus::Killed).map(|server| server.id).collect()
}

impl Lab {
    /// Runs without frames, and then draws.
    pub(super) fn skip_to(&mut self, clock: Span) {
        let time = self.runs.session().start() + clock;
        self.press(PlaybackAct::Advance(time));
        self.press(PlaybackAct::Seek(time));
    }

    /// The ledger must report each write that no disk has.
    pub(super) fn check_ledger(&self) -> Checked {
        let run = self.runs.session();
        let rows = &self.monitor.snapshot().live.ledger.rows;
        for file in &gone_already(run) {
            let verdict = rows.iter().find(|row| row.name == *file).map(|row| row.verdict);
            require(verdict == Some(Verdict::LostAcknowledged), || {
                format!("no disk has {file}, which is {verdict:?}")
            })?;
        }
        Ok(())
    }

    /// Presses *Why?*, *Find the cheapest fix*, *Rerun with this fix* and *Compare*. Returns whether there was a fix.
    pub(super) fn check_why(&mut self, subject: &str) -> Result<bool, String> {
        let before = self.runs.session().clone();
        let clock = self.clock();
        self.send(Act::Analysis(AnalysisAct::Why(subject.to_owned())));
        self.send(Act::Analysis(AnalysisAct::SeekRemedy));
        let Some(remedy) = self.analyses.question().offered_remedy().cloned() else {
            self.send(Act::CloseDialog);
            return Ok(false);
        };
        let fix = remedy.fix.clone();
        let title = fix.title();
        let evidence = remedy.evidence.sentence.clone();
        require(remedy.sentence.starts_with(&title), || format!("“{title}” is offered as “{}”", remedy.sentence))?;
        require(!evidence.contains(&format!("{subject} is down")), || format!("“{title}” comes with “{evidence}”"))?;
        self.send(Act::Restart(RestartAct::WithRemedy(Box::new(remedy))));
        self.press(PlaybackAct::Pause);
        self.skip_to(clock);
        self.check_branch(&fix, &before, clock)?;

        let after = self.runs.session();
        let explanation = before.why(subject).map_err(|error| error.to_string())?;
        if before.world().describe_service(&explanation.file).is_some() {
            require(serves_visitors(&settled(after), subject), || format!("after “{title}”, visitors get no page"))?;
        } else if explanation.trouble == Trouble::Lost {
            require(!gone_files(after).contains(&explanation.file), || format!("after “{title}”, {subject} is lost"))?;
        }
        self.send(Act::Compare(Move::Open));
        self.check_comparison(&fix, false)?;
        Ok(true)
    }

    /// Presses *Try to break it*, *Fix it and try again* and *Compare before and after*. Returns whether there was a fix.
    pub(super) fn check_attack(&mut self) -> Result<bool, String> {
        self.press(PlaybackAct::Pause);
        let before = self.runs.session().clone();
        let mut game = Game::new(&before, Place::Lab);
        game.change(Change::Schedules(SCHEDULES));
        while game.is_working() {
            game.step(|| true);
        }
        let Some(fix) = game.fix().cloned() else { return Ok(false) };
        game.apply_fix();
        let fixed = loop {
            require(game.is_working(), || format!("“{}” can't be applied", fix.title()))?;
            game.step(|| false);
            if let Some(fixed) = game.take_fixed_run() {
                break fixed;
            }
        };
        let clock = self.clock();
        self.send(Act::Branch(BranchAct::StartFixed(Searched::new(&before, Place::Lab), Rc::new(fixed))));
        self.check_branch(&fix, &before, clock)?;

        let runs = game.before_and_after().ok_or(format!("“{}” has no comparison", fix.title()))?;
        let [unfixed, fixed] = [&runs.before, &runs.after].map(|scenario| Session::new(scenario, scenario.seed));
        difference::check(&fix, &unfixed, &fixed, runs.before.until)?;
        self.send(Act::Compare(Move::BeforeAndAfter([&runs.before, &runs.after].map(std::sync::Arc::clone))));
        self.check_comparison(&fix, runs.is_loss_gone)?;
        Ok(true)
    }

    /// The fixed run has the fix's name and changes, and the earlier faults.
    fn check_branch(&self, fix: &Fix, before: &Session, clock: Span) -> Checked {
        let title = fix.title();
        let after = self.runs.session();
        require(self.branch_name().starts_with(&title), || format!("“{title}” is named “{}”", self.branch_name()))?;
        require(killed_servers(after) == killed_servers(before), || format!("“{title}” meets other kills"))?;
        difference::check(fix, before, after, clock)
    }

    /// Checks the open comparison of a run with its fix, and closes it.
    fn check_comparison(&mut self, fix: &Fix, is_loss_gone: bool) -> Checked {
        let title = fix.title();
        self.send(Act::Compare(Move::To(Span::from_millis(600_000))));
        let state =
            self.comparison.current().filter(|state| state.is_ready()).ok_or(format!("“{title}” isn't compared"))?;
        let labels = state.labels().join(" vs. ");
        let changes_cluster =
            |change: &RemedyChange| matches!(change, RemedyChange::ServiceDesign(..) | RemedyChange::OneMoreServer);
        let shows_difference = !labels.contains(&title) || !fix.changes().iter().any(changes_cluster);
        require(shows_difference, || format!("the comparison doesn't see what “{title}” changes"))?;
        let summary = state.outcome().ok_or("the comparison has no outcome")?.0;
        for side in Side::BOTH {
            let mut run = state.opposite(side.other()).clone();
            run.advance(run.end().max(run.start() + run.scenario().until));
            let gone = gone_already(&run);
            let is_cleared =
                summary.starts_with("Neither") || summary.contains(&format!("{} loses none", side.letter()));
            let is_cleared = is_cleared || (is_loss_gone && side == Side::B);
            require(gone.is_empty() || !is_cleared, || format!("after “{title}”, {side:?} loses {gone:?}: {summary}"))?;
        }
        for file in files(state.opposite(Side::A)).iter().filter(|file| labels.contains(&format!("{file}: "))) {
            let names_it =
                |change: &RemedyChange| matches!(change, RemedyChange::Copies { files, .. } if files.contains(file));
            require(fix.changes().iter().any(names_it), || format!("“{title}” is compared as {labels}"))?;
        }
        self.send(Act::Compare(Move::Close));
        Ok(())
    }
}
