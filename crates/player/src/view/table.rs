//! The front page's caption and table, for the lab.

use replicarium_engine::sim::Time;
use yew::prelude::*;

use super::board;
pub use super::board::DRAGGED_COPY;
use super::caption::parts;
use crate::advice::Step;
pub use crate::board::request::Request;
use crate::table::Overview;
use crate::view::verbatim::verbatim;

/// Draws the caption and the table. `root` gets the element that [`move_messages`] needs.
pub fn draw(overview: &Overview, root: &NodeRef, request: &Callback<Request>) -> Html {
    let follow = request.filter_reform(|step| match step {
        Step::Give(command) => Some(Request::Give(command)),
        _ => None,
    });
    let follow = Callback::from(move |step| follow.emit(step).unwrap_or_default());
    let controls = board::Controls { request: Some(request), ..board::Controls::default() };
    let advice = &overview.table.advice;
    html! {
        <>
            <div class="table-caption">
                <p class="caption free-play">
                    <span data-testid="caption">{ parts(&overview.caption) }</span>
                    <strong data-testid="suggestion">{ verbatim(&advice.text) }</strong>
                    { " " }{ board::offer(advice, &follow) }
                </p>
            </div>
            { board::draw(&overview.table, root, controls) }
        </>
    }
}

/// Moves the messages of a table that has been drawn to where they are at this time.
pub fn move_messages(overview: &Overview, root: &NodeRef, now: Time) {
    if let Some(root) = root.cast() {
        board::flights::move_all(&root, &overview.table, now);
    }
}
