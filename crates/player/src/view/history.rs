//! The history below the stage.

use replicarium_stage::history;
use yew::prelude::*;

use crate::history::{HistoryPanel, Judge};
use crate::parts::part;
use crate::run::Run;

/// The panel, if the run has one. `seek` gets the time of a bar that is clicked, in microseconds on the run's clock.
pub(super) fn draw(run: &Run, seek: Option<&Callback<u64>>) -> Html {
    let Some(panel) = &run.shown().history else { return Html::default() };
    let Some(picture) = &panel.picture else { return Html::default() };
    html! {
        <section class="history-panel" aria-label="History" tabindex={seek.is_none().then_some("0")}>
            <p>{ history::verdict(picture) }{ " " }<span class="history-promise">{ panel.promise.clone() }</span></p>
            { history::bars(picture, true, seek) }
        </section>
    }
}

#[derive(Clone, Copy)]
pub(super) struct History {
    pub(super) judge: Judge,
    pub(super) draw: fn(&Run, Option<&Callback<u64>>) -> Html,
}

part!(pub(super) HISTORY: History in history = super::style::with_styles(History { judge: HistoryPanel::new, draw }));
