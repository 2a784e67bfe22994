//! The player as a picture: its caption, stage and history, without the controls.

use replicarium_stage::export::{self, Drawing, Surroundings};
use web_sys::Element;
use yew::prelude::*;

use super::Player;
use crate::parts::part;
use crate::run::Run;

const PARTS: [&str; 2] = [".caption", ".history-panel"];
/// The suggestion names a button, which a picture doesn't have.
const OMITTED: &str =
    "button:not(.board-cell, .board-name), .button, .board-count, .board-wanted, [data-testid=suggestion]";
const MARGIN: f64 = 12.0;

type Take = fn(&Player, &Run) -> Option<Drawing>;

part!(TAKE: Take in pictures = take);

/// Lets everything that shares the player's run take its picture.
pub(super) fn offer(ctx: &Context<Player>) {
    let player = ctx.link().clone();
    ctx.props().run.set_exporter(Box::new(move |run| {
        let player = player.clone();
        Box::pin(async move {
            let take = TAKE.load().await?;
            Ok(run.read(|run| take(&*player.get_component()?, run)).flatten())
        })
    }));
}

fn take(player: &Player, run: &Run) -> Option<Drawing> {
    let stage = if player.table(run).is_some() { player.board.cast::<Element>()? } else { player.stage.element()? };
    let root = stage.closest(".player").ok()??;
    let parts: Vec<_> = PARTS.into_iter().filter_map(|part| root.query_selector(part).ok()?).collect();
    let surroundings = Surroundings { parts: &parts, omitted: Some(OMITTED), margin: MARGIN };
    if player.table(run).is_some() {
        return export::drawing(&stage, "", &surroundings);
    }
    player.stage.picture(run.scene(), run.view(), run.traffic(), &surroundings)
}
