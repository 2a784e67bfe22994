//! The comparison mode, which shows two runs side by side.

pub(crate) mod address;
mod bar;
pub(crate) mod choose;
pub(crate) mod clock;
mod copies;
mod designs;
pub(crate) mod list;
mod losses;
pub(crate) mod mode;
mod moment;
mod redesign;
mod run_view;
mod setting_choice;
pub(crate) mod state;
pub(crate) mod table;
pub(crate) mod view;
pub(crate) mod world;

use replicarium_session::analysis::Side;
use yew::prelude::*;

pub(crate) use crate::act::compare::{Move, Pick};

/// The CSS class of a side.
pub(crate) fn class(side: Side) -> &'static str {
    match side {
        Side::A => "a",
        Side::B => "b",
    }
}

/// The letter of a side in a ring: open for A, filled for B.
pub(crate) fn letter(side: Side) -> Html {
    html! { <span class={classes!("letter", class(side))}>{ side.letter() }</span> }
}
