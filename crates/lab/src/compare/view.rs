//! The parts of the page during a comparison.

use replicarium_session::analysis::Side;
use yew::prelude::*;

use super::choose::Choose;
use super::clock::Clock;
use super::list::{self, NearbyEvents};
use super::state::ComparisonState;
use super::table::Outcomes;
use super::{Move, Pick, bar, world};
use crate::act::Act;

pub(crate) fn setup(state: &ComparisonState, act: &Callback<Act>) -> Html {
    bar::draw(state.arena.as_ref().and_then(|arena| arena.setup.as_ref()), act)
}

/// The dialog that picks the run for one side, if it is open.
pub(crate) fn chooser(state: &ComparisonState, act: &Callback<Act>) -> Option<Html> {
    let side = state.choosing?;
    let branches: Vec<_> = state.others().map(|branch| (branch.id, branch.name.clone())).collect();
    let opposite = state.opposite(side);
    // The reader of a link has another scenario open than the one that is compared.
    let own = state.here().scenario();
    let variations = if own.slug == opposite.scenario().slug { own.tries.as_slice() } else { &[] };
    let variations: Vec<_> = variations.iter().map(|tried| tried.title.clone()).collect();
    Some(html! {
        <Choose key={side.letter()} {side} pick={state.pick(side).clone()} scenario={opposite.scenario().clone()}
            settings={opposite.settings().clone()} here={state.name(&Pick::Here)} {branches} {variations} saved={state.saved.clone()} act={act.clone()} />
    })
}

pub(crate) fn worlds(state: &ComparisonState, act: &Callback<Act>) -> Html {
    if !state.is_ready() {
        return waiting(state, act);
    }
    let Some(arena) = state.arena.as_ref() else {
        return waiting(state, act);
    };
    let comparison = &arena.comparison;
    let labels = state.labels();
    let rows = if state.at_end { arena.rows_at_end.clone() } else { arena.rows_now.clone() };
    let mut summary = vec![arena.summary.clone()];
    if let Some((side, full)) = comparison.full() {
        summary.push(format!("Both runs end here because in {}, {full}.", side.letter()));
    }
    let skipped = Side::BOTH.into_iter().map(|side| (side, state.skipped(side)));
    for (side, count) in skipped.filter(|(_, count)| *count > 0) {
        let actions = replicarium_engine::text::counted(count as u64, "action");
        // This limits what the outcomes mean, so it comes first.
        summary.insert(0, format!("{actions} could not be repeated in {}.", side.letter()));
    }
    html! {
        <>
            <main key="main" class="worlds">
                { for Side::BOTH.into_iter().zip(&arena.shown).zip(&labels).map(|((side, shown), label)| world::draw(side, label, shown, act)) }
                <Outcomes key="outcomes" {rows} labels={labels.clone()} summary={summary.join(" ")} at_end={state.at_end} end={comparison.length()}
                    now={comparison.now()} act={act.clone()} />
            </main>
            <footer key="footer">
                <Clock key="clock" lanes={arena.lanes.clone()} now={comparison.now()} playing={state.playing} speed={state.speed}
                    hovered={state.hovered} act={act.clone()} />
                <NearbyEvents key="around" lines={list::lines(comparison)} now={comparison.now()} act={act.clone()} />
            </footer>
        </>
    }
}

/// The placeholder shown while both runs are computed, or if one fails.
fn waiting(state: &ComparisonState, act: &Callback<Act>) -> Html {
    let stop = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Compare(Move::Stop)))
    };
    html! {
        <main key="main" class="worlds waiting">
            <div key="waiting" class="compare-waiting" data-testid="compare-waiting">
                if let Some(error_message) = &state.error_message {
                    <p key="error" role="alert">{ error_message }</p>
                } else if let Some(progress) = state.progress() {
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
