//! Opens and closes a comparison, and handles its messages.

use replicarium_engine::sim::Span;
use replicarium_session::analysis::Side;
use replicarium_session::{BranchId, Branches, StoredBranches};

use replicarium_player::view::share::Page;

use super::Move;
use super::address::Address;
use super::redesign::SavedChoice;
use super::state::ComparisonState;
use crate::act::spacetime::SpaceTimeAct;
use crate::act::{Act, BranchAct, Dialog, ImportAct, PlaybackAct, RestartAct, Routing, SavedRunsAct};
use crate::browser::saved_runs::STORE;
use crate::browser::{dom, history, slice};
use crate::effect::{Effect, Effects};
use crate::time::speed::SPEEDS;
use crate::{design, route};

#[derive(Default)]
pub(crate) struct ComparisonMode {
    state: Option<ComparisonState>,
    /// A selector for the element that had the focus before the comparison.
    previous_focus: Option<String>,
    /// The fragment of the page's address before the comparison, and the one that stands for the comparison.
    previous_fragment: String,
    own_fragment: Option<String>,
    /// Whether it came from a link, and the visitor has no work to return to.
    leads_to_run_a: bool,
}

impl ComparisonMode {
    pub(crate) fn current(&self) -> Option<&ComparisonState> {
        self.state.as_ref()
    }

    /// Opens the comparison in an address. Returns whether the fragment is meant as one.
    pub(crate) fn visit(&mut self, fragment: &str, branches: &Branches, out: &mut Effects) -> bool {
        if !fragment.starts_with(route::COMPARISON) {
            return false;
        }
        let Some(address) = Address::read(fragment) else {
            out.error("The address of this comparison is incomplete. Copy all of it again.");
            return true;
        };
        self.open(None, branches, out);
        self.state = self.state.take().map(|state| state.with_address(address));
        self.previous_fragment.clear();
        self.leads_to_run_a = branches.is_untouched() && !design::is_own(branches.session());
        self.own_fragment = Some(fragment.to_owned());
        true
    }

    /// An open comparison takes over playback, and refuses changes to the runs.
    pub(crate) fn intercept(&mut self, act: &Act, has_dialog: bool, out: &mut Effects) -> Routing {
        let Some(state) = &mut self.state else { return Routing::Pass };
        match act {
            Act::Frame(at_ms) => {
                let before = situations(state);
                let render = state.playing && state.frame(*at_ms);
                announce_changes(state, before, out);
                return Routing::Stop { render };
            }
            Act::Playback(act) => return control_playback(state, *act, out),
            Act::Measure => state.measure(),
            Act::Share(Page::Share) => match state.address() {
                Some(address) => out.send(Act::Open(Dialog::ShareComparison(address.shared()))),
                None => out.info("The comparison can be shared once it is ready."),
            },
            // Escape, outside of a dialog.
            Act::Select(None) => self.leave(out),
            Act::CloseDialog if !has_dialog => {
                if let Some(side) = state.choosing.take() {
                    focus_side_button(side, out);
                }
            }
            Act::Open(Dialog::Write(_) | Dialog::Command | Dialog::Partition)
            | Act::Overwrite(_)
            | Act::Apply(_)
            | Act::ApplyAll(..)
            | Act::OnServer(..)
            | Act::Store(..)
            | Act::Import(ImportAct::Drop(_))
            | Act::Branch(BranchAct::Undo | BranchAct::Redo) => {
                out.error("Runs can't be changed during a comparison. Close it first.");
            }
            Act::Inspect(_) | Act::Select(Some(_)) | Act::Arrange(_) | Act::SpaceTime(_) => {}
            Act::NextTheme => {
                state.measure();
                return Routing::Pass;
            }
            // Opening another scenario, seed or run closes the comparison.
            Act::Restart(
                RestartAct::BuiltIn(_)
                | RestartAct::FromFile(_)
                | RestartAct::NewCluster(_)
                | RestartAct::WithSetting(..)
                | RestartAct::WithSeed(_),
            )
            | Act::HashChanged
            | Act::Branch(BranchAct::Switch(_))
            | Act::SavedRuns(SavedRunsAct::Open(_) | SavedRunsAct::Visit(_) | SavedRunsAct::Fresh) => {
                self.close(out);
                return Routing::Pass;
            }
            _ => return Routing::Pass,
        }
        Routing::HANDLED
    }

    pub(crate) fn update(&mut self, act: Move, branches: &Branches, is_exercise: bool, out: &mut Effects) {
        let Some(state) = &mut self.state else {
            let other = match act {
                Move::Open => branches.family().iter().map(|branch| branch.id).rfind(|id| *id != branches.current()),
                Move::With(branch) => Some(branch),
                Move::BeforeAndAfter(runs) => {
                    out.push(Effect::HideDialog);
                    self.open(None, branches, out);
                    self.state = self.state.take().map(|state| state.with_fix(runs));
                    return;
                }
                _ => return,
            };
            return self.open(other, branches, out);
        };
        match act {
            Move::Open | Move::With(_) | Move::BeforeAndAfter(_) | Move::Close => self.leave(out),
            Move::Swap => {
                resume_slices(state, out);
                state.swap();
            }
            Move::Pick(side, pick) => {
                resume_slices(state, out);
                state.choosing = None;
                state.choose(side, pick);
                focus_side_button(side, out);
            }
            Move::Slice => {
                run_slice(state, out);
                // An exercise keeps its own address.
                if let Some(fragment) = state.address().filter(|_| !is_exercise).map(|address| address.fragment()) {
                    history::replace_fragment(&format!("#{fragment}"));
                    self.own_fragment = Some(fragment);
                }
            }
            Move::Stop => state.stop(),
            Move::Choose(side) => {
                state.play(false);
                state.choosing = Some(side);
                // Without the browser's storage, the other choices remain.
                out.spawn(async { Act::Compare(Move::Listed(STORE.list().await.unwrap_or_default())) });
            }
            Move::Listed(entries) => state.saved = entries.into_iter().filter(|entry| !entry.is_unreadable).collect(),
            Move::PickSaved(side, entry) => out.spawn(async move {
                let bytes = STORE.load(&entry.id).await.map(Option::unwrap_or_default);
                Act::Compare(Move::SavedRead(side, entry.title, bytes.map_err(|error| error.to_string())))
            }),
            Move::SavedRead(side, name, bytes) => {
                state.choosing = None;
                match bytes.and_then(|bytes| StoredBranches::read(&bytes).map_err(|error| error.to_string())) {
                    Ok(stored) => {
                        resume_slices(state, out);
                        state.choose_saved(SavedChoice { side, name, opening: stored.opening() });
                    }
                    Err(error) => out.error(format!("This run can't be opened: {error}.")),
                }
                focus_side_button(side, out);
            }
            Move::To(to) => seek(state, to, out),
            Move::NextDifference => seek_difference(state, true, out),
            Move::PreviousDifference => seek_difference(state, false, out),
            Move::AtEnd(at_end) => state.show_at_end(at_end),
            Move::Hover(hovered) => state.hovered = hovered,
        }
    }

    /// Compares the current branch with `other`, or with a run that is yet to be picked.
    fn open(&mut self, other: Option<BranchId>, branches: &Branches, out: &mut Effects) {
        out.pause();
        out.push(Effect::CloseMenu);
        out.dismiss_toast();
        self.previous_focus = dom::focused_selector();
        self.previous_fragment = dom::fragment();
        self.leads_to_run_a = false;
        self.state = Some(ComparisonState::new(branches.session(), branches.current(), other, branches.list()));
        out.later(Act::Compare(Move::Slice));
        out.focus("[data-testid='compare-close']");
    }

    /// Closes the comparison when the user has asked for no other run.
    fn leave(&mut self, out: &mut Effects) {
        if self.leads_to_run_a
            && let Some(run) = self.state.as_ref().and_then(|state| state.run(Side::A))
        {
            out.start_entry(run.clone());
            out.pause();
            // A reload then opens that run too.
            let fragment = format!("#{}", run.to_link());
            out.dom(move || history::replace_fragment(&fragment));
        }
        self.close(out);
    }

    fn close(&mut self, out: &mut Effects) {
        self.state = None;
        if self.own_fragment.take() == Some(dom::fragment()) {
            let separator = if self.previous_fragment.is_empty() { "" } else { "#" };
            history::replace_fragment(&format!("{}{separator}{}", dom::page_address(), self.previous_fragment));
        }
        // A diagram that was opened just before the comparison can be laid out now.
        out.send(Act::SpaceTime(SpaceTimeAct::LookAhead));
        out.later(Act::Measure);
        if let Some(selector) = self.previous_focus.take() {
            out.focus(&selector);
        }
        out.focus_if_lost("[data-testid='more']");
    }
}

fn control_playback(state: &mut ComparisonState, act: PlaybackAct, out: &mut Effects) -> Routing {
    let slowest = SPEEDS.len() - 1;
    match act {
        PlaybackAct::TogglePlay => state.play(!state.playing),
        PlaybackAct::Step | PlaybackAct::StepBack => {
            if state.is_ready()
                && let Some(to) = state.neighbour(matches!(act, PlaybackAct::Step))
            {
                seek(state, to, out);
            }
        }
        PlaybackAct::ToStart => seek(state, Span::ZERO, out),
        PlaybackAct::SetSpeed(speed) => state.speed = speed.min(slowest),
        PlaybackAct::Faster => state.speed = state.speed.saturating_sub(1),
        PlaybackAct::Slower => state.speed = (state.speed + 1).min(slowest),
        PlaybackAct::Seek(_) => {}
        _ => return Routing::Pass,
    }
    Routing::HANDLED
}

fn seek(state: &mut ComparisonState, to: Span, out: &mut Effects) {
    if state.is_ready() {
        let before = situations(state);
        state.play(false);
        state.seek(to);
        announce_changes(state, before, out);
    }
}

fn seek_difference(state: &mut ComparisonState, forward: bool, out: &mut Effects) {
    let found = state.arena.as_ref().and_then(|arena| {
        let now = arena.comparison.now();
        if forward { arena.comparison.next_difference(now) } else { arena.comparison.previous_difference(now) }
    });
    let direction = if forward { "after" } else { "before" };
    match found {
        Some(to) => seek(state, to, out),
        None => out.info(format!("There is no difference {direction} this moment.")),
    }
}

/// Schedules a slice before both runs restart, unless one is pending.
fn resume_slices(state: &ComparisonState, out: &mut Effects) {
    if state.is_ready() || state.error_message.is_some() {
        out.later(Act::Compare(Move::Slice));
    }
}

fn run_slice(state: &mut ComparisonState, out: &mut Effects) {
    if state.is_ready() {
        return;
    }
    if state.slice(slice::begin()) {
        out.later(Act::Compare(Move::Slice));
    } else if state.is_ready()
        && let Some(arena) = &state.arena
    {
        let [a, b] = situations(state).unwrap_or_default();
        out.announce(format!("Comparison ready. {} A now: {a} B now: {b}", arena.summary));
        out.later(Act::Measure);
    }
}

/// The situation of each side, in one sentence.
fn situations(state: &ComparisonState) -> Option<[String; 2]> {
    Some(state.arena.as_ref()?.shown.each_ref().map(|run| run.situation.sentence.clone()))
}

fn announce_changes(state: &ComparisonState, before: Option<[String; 2]>, out: &mut Effects) {
    let Some((before, after)) = before.zip(situations(state)) else { return };
    for ((side, old), new) in Side::BOTH.into_iter().zip(before).zip(after) {
        if old != new {
            out.announce(format!("{}: {new}", side.letter()));
        }
    }
}

/// Returns the focus to the button that opened the dialog.
fn focus_side_button(side: Side, out: &mut Effects) {
    out.focus(&format!("[data-testid='change-{}']", super::class(side)));
}
