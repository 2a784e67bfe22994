//! *Try to break it*: its button and its dialog.

use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_player::view::search::{BeforeAndAfter, FaultsToPlay, FixedRun, SearchPanel, Searched, TITLE};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::compare::Move;
use crate::act::{Act, AnalysisAct, BranchAct};
use crate::course::locks::Locks;

pub(crate) fn button(locks: &Locks, act: &Callback<Act>) -> Html {
    let open = || Act::Analysis(AnalysisAct::TryToBreak);
    html! {
        <button key="search" class="view-chip" data-testid="search" aria-disabled={locks.marks(&open())}
            onclick={act.reform(move |_| open())}>{ TITLE }</button>
    }
}

pub(crate) fn draw(searched: &Searched, locks: &Locks, act: &Callback<Act>) -> Html {
    let watch = act.reform(|scenario| Act::Analysis(AnalysisAct::Watch(scenario)));
    let search = searched.clone();
    let fix = act.reform(move |fixed: Rc<FixedRun>| Act::Branch(BranchAct::StartFixed(search.clone(), fixed)));
    let play_faults = |FaultsToPlay { at, faults, writes }| Act::Analysis(AnalysisAct::PlayFaults(at, faults, writes));
    let may_play = locks.on(&Act::Analysis(AnalysisAct::PlayFaults(Time::ZERO, Vec::new(), None))).is_none();
    let play = may_play.then(|| act.reform(play_faults));
    let compare = act.reform(|runs: BeforeAndAfter| Act::Compare(Move::BeforeAndAfter([runs.before, runs.after])));
    html! {
        <Modal key="search" title={TITLE} act={act.clone()} wide=true>
            <SearchPanel searched={searched.clone()} {watch} {fix} {play} compare={Some(compare)} />
        </Modal>
    }
}
