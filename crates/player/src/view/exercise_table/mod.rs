//! The front page's table in a lesson or a challenge. Only the buttons that the exercise offers can be pressed.

mod contents;
mod details;

use replicarium_engine::sim::ServerId;
use replicarium_stage::view::ServerButton;
use replicarium_table::grid::column::Column;
use replicarium_table::view;
use replicarium_table::view::{Controls, OfferedButton};
use yew::prelude::*;

pub(super) use self::contents::Contents;

/// The front page's second file. It keeps that file's colour in an exercise that has it first.
const DRAFT: &str = "draft.txt";

/// `root` gets the element in which the owner moves the messages.
pub(super) fn draw(
    contents: &Contents,
    root: &NodeRef,
    button: &dyn Fn(ServerId) -> ServerButton,
    next: Option<ServerId>,
) -> Html {
    let table = &contents.overview.table;
    // The exercise's panel has the buttons that the table lacks.
    let offered = |column: &Column| {
        let (label, onclick) = button(column.id)?;
        let is_next = next == Some(column.id);
        (label == column.main_button().label).then_some(OfferedButton { server: column.id, is_next, onclick })
    };
    let offered: Vec<OfferedButton> = table.grid.columns.iter().filter_map(offered).collect();
    let starts_with_draft = table.grid.rows.first().is_some_and(|row| row.name == DRAFT);
    html! {
        <div class={classes!("exercise-table", starts_with_draft.then_some("starts-with-draft"))} data-testid="table">
            <>{ view::draw(table, root, Controls { offered: &offered, services: Some(view::SERVICE_VIEWS), ..Controls::default() }) }</>
            <ul class="exercise-facts">{ for contents.faults.iter().map(|fault| html! { <li class="risk">{ fault.clone() }</li> }) }</ul>
        </div>
    }
}
