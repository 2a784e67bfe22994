//! The player as a picture: its caption, stage and history, without the controls.

use replicarium_stage::export::{self, Drawing, Surroundings};
use web_sys::Element;
use yew::prelude::*;

use super::PlayerView;
use crate::parts::part;
use crate::player::mode::Mode;

const PARTS: [&str; 4] = [".caption", ".request-strips", ".history-panel", ".rerun"];
/// The suggestion names a button, which a picture doesn't have.
const STAGE_CONTROLS: &str = "button, .button, [data-testid=suggestion]";
/// A table's copies and files are buttons too, and stay. So does the caption's second line, which gives the reason.
const TABLE_CONTROLS: &str = "button:not(.table-cell, .table-name, .table-write, .term), .is-free > .icon, .button";
const MARGIN: f64 = 12.0;

type Take = fn(&PlayerView, &Mode) -> Option<Drawing>;

part!(TAKE: Take in pictures = take);

/// Lets everything that shares the player's run take its picture.
pub(super) fn offer(ctx: &Context<PlayerView>) {
    let view = ctx.link().clone();
    ctx.props().run.set_exporter(Box::new(move |run| {
        let view = view.clone();
        Box::pin(async move {
            let take = TAKE.load().await?;
            Ok(run.read(|player| take(&*view.get_component()?, player.mode())).flatten())
        })
    }));
}

fn take(view: &PlayerView, mode: &Mode) -> Option<Drawing> {
    let stage = if mode.table().is_some() { view.nodes.grid.cast::<Element>()? } else { view.stage.element()? };
    let root = stage.closest(".player").ok()??;
    let parts: Vec<_> = PARTS.into_iter().filter_map(|part| root.query_selector(part).ok()?).collect();
    let surroundings = Surroundings { parts: &parts, omitted: Some(STAGE_CONTROLS), margin: MARGIN };
    if mode.table().is_some() {
        return table_drawing(&stage, &parts);
    }
    let run = mode.story()?.run();
    view.stage.picture(run.scene(), run.view(), run.traffic(), &surroundings)
}

/// A picture of a table with all its rows and its visitors, and of the elements around it.
#[must_use]
pub fn table_drawing(table: &Element, parts: &[Element]) -> Option<Drawing> {
    export::drawing(table, "", &Surroundings { parts, omitted: Some(TABLE_CONTROLS), margin: MARGIN })
}
