//! One of the two runs: its letter, its table or stage, and its status.

use replicarium_session::analysis::{Mood, Side};
use replicarium_table::view::overview::draw_read_only;
use yew::prelude::*;

use super::run_view::RunView;
use super::{class, letter};
use crate::act::Act;
use crate::stage::LabStage;

pub(crate) fn draw(side: Side, label: &str, shown: &RunView, act: &Callback<Act>) -> Html {
    let situation = &shown.situation;
    let (mood, chip) = match situation.mood {
        Mood::Bad => ("bad", "lost"),
        Mood::Waiting => ("waiting", "risk"),
        Mood::Good => ("good", "safe"),
    };
    let testid = format!("world-{}", class(side));
    html! {
        <section key={class(side)} class={classes!("world", class(side))} aria-label={format!("Run {}: {label}", side.letter())} data-testid={testid}>
            <header key="header">
                { letter(side) }
                <h2 title={label.to_owned()}>{ label }</h2>
                <span class={classes!("verdict", chip)} data-testid={format!("verdict-{}", class(side))}>{ &situation.verdict }</span>
            </header>
            <div key="room" class="stage-room">
                if let Some(table) = &shown.table {
                    <div class="table-box" data-testid="table">{ draw_read_only(table, &shown.table_root) }</div>
                } else {
                    <LabStage frame={shown.scene.frame()} handle={shown.stage.clone()} start={shown.start} act={act.clone()} />
                }
            </div>
            <div key="situation" class={classes!("situation", mood)} tabindex="0" data-mood={mood} data-testid={format!("situation-{}", class(side))}>
                <b>{ &situation.sentence }</b>
                <span>{ &situation.detail }</span>
            </div>
        </section>
    }
}
