//! The player as a picture: its caption, stage and history, without the controls.

use replicarium_stage::export::{self, Drawing, Surroundings};
use web_sys::Element;
use yew::prelude::*;

use super::PlayerView;
use crate::parts::part;
use crate::player::mode::Mode;

const PARTS: [&str; 2] = [".caption", ".history-panel"];
/// The suggestion names a button, which a picture doesn't have.
const OMITTED: &str =
    "button:not(.board-cell, .board-name, .term), .button, .board-count, .board-wanted, [data-testid=suggestion]";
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
    let stage = if mode.table().is_some() { view.nodes.board.cast::<Element>()? } else { view.stage.element()? };
    let root = stage.closest(".player").ok()??;
    let parts: Vec<_> = PARTS.into_iter().filter_map(|part| root.query_selector(part).ok()?).collect();
    let surroundings = Surroundings { parts: &parts, omitted: Some(OMITTED), margin: MARGIN };
    if mode.table().is_some() {
        return export::drawing(&stage, "", &surroundings);
    }
    let run = mode.story()?.run();
    view.stage.picture(run.scene(), run.view(), run.traffic(), &surroundings)
}
