//! The comparison mode, which shows two runs side by side.

use replicarium_engine::sim::Span;
use replicarium_session::BranchId;
use replicarium_session::analysis::{Side, Situation};
use yew::prelude::*;

use super::Playground;
use crate::act::{Act, BranchAct, Dialog, ImportAct, PlaybackAct, RestartAct, SavedRunsAct};
use crate::browser::{dom, slice, theme};
use crate::compare::choose::Choose;
use crate::compare::clock::Clock;
use crate::compare::list::{self, NearbyEvents};
use crate::compare::state::ComparisonState;
use crate::compare::table::Outcomes;
use crate::compare::{Move, bar, world};
use crate::header::Header;
use crate::time::speed::SPEEDS;

/// The error for an action that would change a compared run.
const READ_ONLY: &str = "Runs can't be changed during a comparison. Close it first.";

impl Playground {
    /// Handles an action that is meant for the comparison, or returns it as `Err`.
    #[allow(clippy::result_large_err, reason = "an act that is not handled here is handed back")]
    pub(super) fn in_comparison(&mut self, act: Act) -> Result<bool, Act> {
        match act {
            Act::Compare(what) => {
                self.move_comparison(what);
                return Ok(true);
            }
            act if self.comparing.is_none() => return Err(act),
            Act::Frame(at_ms) => {
                self.frame = None;
                let Some(comparing) = &mut self.comparing else { return Ok(false) };
                let before = situations(comparing);
                let draws = comparing.playing && comparing.frame(at_ms);
                self.announce_situations(before);
                return Ok(draws);
            }
            Act::Playback(PlaybackAct::TogglePlay) => {
                self.with_comparing(|comparing| comparing.play(!comparing.playing))
            }
            Act::Playback(PlaybackAct::Step) => self.go(|comparing| comparing.neighbour(true)),
            Act::Playback(PlaybackAct::StepBack) => self.go(|comparing| comparing.neighbour(false)),
            Act::Playback(PlaybackAct::ToStart) => self.go(|_| Some(Span::ZERO)),
            Act::Playback(PlaybackAct::SetSpeed(speed)) => {
                self.with_comparing(|comparing| comparing.speed = speed.min(SPEEDS.len() - 1))
            }
            Act::Playback(PlaybackAct::Faster) => {
                self.with_comparing(|comparing| comparing.speed = comparing.speed.saturating_sub(1))
            }
            Act::Playback(PlaybackAct::Slower) => {
                self.with_comparing(|comparing| comparing.speed = (comparing.speed + 1).min(SPEEDS.len() - 1));
            }
            Act::Measure => self.with_comparing(ComparisonState::measure),
            // Escape, outside of a dialog.
            Act::Select(None) => self.move_comparison(Move::Close),
            Act::CloseDialog if self.dialog.is_none() => {
                let side = self.comparing.as_mut().and_then(|comparing| comparing.choosing.take());
                focus_side_button(side);
            }
            Act::Open(Dialog::Write(_) | Dialog::Command | Dialog::Partition)
            | Act::Overwrite(_)
            | Act::Apply(_)
            | Act::ApplyAll(..)
            | Act::OnServer(..)
            | Act::Store(..)
            | Act::Import(ImportAct::Drop(_))
            | Act::Branch(BranchAct::Undo | BranchAct::Redo) => {
                self.notify(READ_ONLY.to_owned(), true);
            }
            Act::Inspect(_)
            | Act::Select(Some(_))
            | Act::Playback(PlaybackAct::Seek(_))
            | Act::Arrange(_)
            | Act::SpaceTime(_) => {}
            Act::NextTheme => {
                self.with_comparing(ComparisonState::measure);
                return Err(act);
            }
            // Opening another scenario, seed or run closes the comparison.
            Act::Restart(
                RestartAct::BuiltIn(_)
                | RestartAct::FromFile(_)
                | RestartAct::WithSetting(..)
                | RestartAct::WithSeed(_),
            )
            | Act::HashChanged
            | Act::Branch(BranchAct::Switch(_) | BranchAct::Visit(_))
            | Act::SavedRuns(SavedRunsAct::Open(_) | SavedRunsAct::Fresh) => {
                self.close_comparison();
                return Err(act);
            }
            other => return Err(other),
        }
        Ok(true)
    }

    fn with_comparing(&mut self, change: impl FnOnce(&mut ComparisonState)) {
        if let Some(comparing) = &mut self.comparing {
            change(comparing);
        }
    }

    /// Seeks to the time that `to` returns, if any.
    fn go(&mut self, to: impl FnOnce(&ComparisonState) -> Option<Span>) {
        let Some(comparing) = &mut self.comparing else { return };
        if !comparing.is_ready() {
            return;
        }
        let Some(to) = to(comparing) else { return };
        let before = situations(comparing);
        comparing.play(false);
        comparing.seek(to);
        self.announce_situations(before);
    }

    fn move_comparison(&mut self, what: Move) {
        if self.comparing.is_none() {
            let current = self.runs.current();
            let family = self.runs.family();
            match what {
                Move::Open => {
                    self.compare_with(family.iter().rev().map(|branch| branch.id).find(|branch| *branch != current));
                }
                Move::With(branch) => self.compare_with(Some(branch)),
                _ => {}
            }
            return;
        }
        match what {
            Move::Open | Move::With(_) | Move::Close => self.close_comparison(),
            Move::Swap => self.begin(ComparisonState::swap),
            Move::Pick(side, pick) => {
                self.begin(|comparing| {
                    comparing.choosing = None;
                    comparing.choose(side, pick);
                });
                focus_side_button(Some(side));
            }
            Move::Slice => self.slice_comparison(),
            Move::Stop => {
                self.with_comparing(ComparisonState::stop);
            }
            Move::Choose(side) => self.with_comparing(|comparing| {
                comparing.play(false);
                comparing.choosing = Some(side);
            }),
            Move::To(to) => self.go(|_| Some(to)),
            Move::NextDifference => self.go_to_difference(true),
            Move::PreviousDifference => self.go_to_difference(false),
            Move::AtEnd(at_end) => self.with_comparing(|comparing| comparing.show_at_end(at_end)),
            Move::Hover(hovered) => self.with_comparing(|comparing| comparing.hovered = hovered),
        }
    }

    /// Compares the current branch with `other`, or with a run that is yet to be picked.
    fn compare_with(&mut self, other: Option<BranchId>) {
        self.play(false);
        self.open = None;
        self.toast = None;
        self.compared_from = dom::focused_selector();
        self.comparing = Some(ComparisonState::new(self.runs.session(), self.runs.current(), other, self.runs.list()));
        self.later(Act::Compare(Move::Slice));
        dom::focus_later("[data-testid='compare-close']".to_owned());
    }

    /// Applies a change that restarts both runs, and schedules a slice unless one is pending.
    fn begin(&mut self, change: impl FnOnce(&mut ComparisonState)) {
        let Some(comparing) = &mut self.comparing else { return };
        let idle = comparing.is_ready() || comparing.error_message.is_some();
        change(comparing);
        if idle {
            self.later(Act::Compare(Move::Slice));
        }
    }

    fn slice_comparison(&mut self) {
        let Some(comparing) = &mut self.comparing else { return };
        if comparing.is_ready() {
            return;
        }
        if comparing.slice(slice::begin()) {
            self.later(Act::Compare(Move::Slice));
            return;
        }
        if comparing.is_ready()
            && let Some(arena) = comparing.arena.as_ref()
        {
            let [a, b] = situations(comparing).unwrap_or_default();
            self.pending_announcements.push(format!("Comparison ready. {} A now: {a} B now: {b}", arena.summary));
            self.schedule_announcement();
            self.later(Act::Measure);
        }
    }

    fn go_to_difference(&mut self, forward: bool) {
        let found = self.comparing.as_ref().and_then(|comparing| {
            let comparison = &comparing.arena.as_ref()?.comparison;
            let now = comparison.now();
            if forward { comparison.next_difference(now) } else { comparison.previous_difference(now) }
        });
        if let Some(to) = found {
            self.go(|_| Some(to));
            return;
        }
        let where_to = if forward { "after" } else { "before" };
        self.notify(format!("There is no difference {where_to} this moment."), false);
    }

    pub(super) fn close_comparison(&mut self) {
        if self.comparing.take().is_some() {
            self.frame = None;
            // A diagram that was opened just before the comparison can be laid out now.
            self.diagram.awaits_room = false;
            self.later(Act::Measure);
            if let Some(opener) = self.compared_from.take() {
                dom::focus_later(opener);
            }
            dom::focus_if_lost("[data-testid='compare']");
        }
    }

    /// Announces each side's situation if it has changed.
    fn announce_situations(&mut self, before: Option<[String; 2]>) {
        let after = self.comparing.as_ref().and_then(situations);
        let (Some(before), Some(after)) = (before, after) else { return };
        for ((side, old), new) in Side::BOTH.into_iter().zip(before).zip(after) {
            if old != new {
                self.pending_announcements.push(format!("{}: {new}", side.letter()));
            }
        }
        self.schedule_announcement();
    }

    /// The page in comparison mode.
    pub(super) fn comparison(&self, comparing: &ComparisonState) -> Html {
        let act = &self.act;
        let scenario = comparing.here().scenario();
        let setup = comparing.arena.as_ref().map(|arena| &arena.setup);
        html! {
            <div class="page comparing" data-testid="comparing">
                <Header key="header" scenario={scenario.clone()} seed={comparing.here().seed()} theme={theme::shown()} comparing=true act={act.clone()} />
                <h1 key="title" class="visually-hidden">{ "Two runs side by side" }</h1>
                { bar::draw(setup, act) }
                { self.worlds(comparing) }
                <div key="toasts" class="toasts">{ self.toast() }</div>
                <div key="spoken" class="visually-hidden" aria-live="polite" data-testid="spoken">{ &self.announcement }</div>
                <div key="dialogs">
                    { self.dialog() }
                    if let Some(side) = comparing.choosing {
                        <Choose key={side.letter()} {side} pick={comparing.pick(side).clone()} scenario={scenario.clone()}
                            here={comparing.name(&crate::compare::Pick::Here)}
                            branches={comparing.others().map(|branch| (branch.id, branch.name.clone())).collect::<Vec<_>>()} act={act.clone()} />
                    }
                </div>
            </div>
        }
    }

    fn worlds(&self, comparing: &ComparisonState) -> Html {
        let act = &self.act;
        if !comparing.is_ready() {
            return waiting(comparing, act);
        }
        let Some(arena) = comparing.arena.as_ref() else {
            return waiting(comparing, act);
        };
        let comparison = &arena.comparison;
        let labels = comparing.labels();
        let rows = if comparing.at_end { arena.rows_at_end.clone() } else { arena.rows_now.clone() };
        let mut summary = vec![arena.summary.clone()];
        if let Some((side, full)) = comparison.full() {
            summary.push(format!("Both runs end here because in {}, {full}.", side.letter()));
        }
        let skipped = Side::BOTH.into_iter().map(|side| (side, comparison.world(side).skipped()));
        for (side, count) in skipped.filter(|(_, count)| *count > 0) {
            let commands = if count == 1 { "1 command".to_owned() } else { format!("{count} commands") };
            summary.push(format!("{commands} from this run could not be applied in {}.", side.letter()));
        }
        html! {
            <>
                <main key="main" class="worlds">
                    { for Side::BOTH.into_iter().zip(&arena.shown).zip(&labels).map(|((side, shown), label)| world::draw(side, label, shown, act)) }
                    <Outcomes key="outcomes" {rows} labels={labels.clone()} summary={summary.join(" ")} at_end={comparing.at_end} end={comparison.length()}
                        now={comparison.now()} act={act.clone()} />
                </main>
                <footer key="footer">
                    <Clock key="clock" lanes={arena.lanes.clone()} now={comparison.now()} playing={comparing.playing} speed={comparing.speed}
                        hovered={comparing.hovered} act={act.clone()} />
                    <NearbyEvents key="around" lines={list::lines(comparison)} now={comparison.now()} act={act.clone()} />
                </footer>
            </>
        }
    }
}

/// The placeholder shown while both runs are computed, or if one fails.
fn waiting(comparing: &ComparisonState, act: &Callback<Act>) -> Html {
    let stop = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Compare(Move::Stop)))
    };
    html! {
        <main key="main" class="worlds waiting">
            <div key="waiting" class="compare-waiting" data-testid="compare-waiting">
                if let Some(error_message) = &comparing.error_message {
                    <p key="error" role="alert">{ error_message }</p>
                } else if let Some(progress) = comparing.progress() {
                    <label key="running">
                        { format!("Running both to {}…", replicarium_engine::sim::Time::from_millis(progress.total as u64)) }
                        <progress max={progress.total.max(1).to_string()} value={progress.done.to_string()}></progress>
                    </label>
                    <button key="stop" data-testid="compare-stop" onclick={stop}>{ "Stop and compare now" }</button>
                } else {
                    <p key="opening" role="status">{ "Writing the initial files of both runs…" }</p>
                }
            </div>
        </main>
    }
}

/// The situation of each side, in one sentence.
fn situations(comparing: &ComparisonState) -> Option<[String; 2]> {
    let arena = comparing.arena.as_ref()?;
    let sentence = |situation: &Situation| situation.sentence.clone();
    Some([sentence(&arena.shown[0].situation), sentence(&arena.shown[1].situation)])
}

/// Returns the focus to the button that opened the dialog.
fn focus_side_button(side: Option<Side>) {
    match side {
        Some(Side::A) => dom::focus_later("[data-testid='change-a']".to_owned()),
        Some(Side::B) => dom::focus_later("[data-testid='change-b']".to_owned()),
        None => {}
    }
}
