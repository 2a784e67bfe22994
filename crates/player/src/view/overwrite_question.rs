//! What the front page and the lab say before a file from the user's computer replaces another.

use std::collections::BTreeSet;

use replicarium_engine::text::listed;
use replicarium_stage::words::short_name;
use replicarium_table::view::verbatim::verbatim;
use yew::prelude::*;

/// The title above [`draw`].
pub const TITLE: &str = "Replace or keep both?";

/// Names the files that exist already.
pub fn draw<'a>(names: impl Iterator<Item = &'a str>) -> Html {
    let names = Vec::from_iter(names.map(short_name).collect::<BTreeSet<_>>());
    html! {
        <>
            <p data-testid="overwrite-names">{ verbatim(&format!("The cluster already has {}.", listed(&names))) }</p>
            <p>{ "“Replace” writes a new version. “Keep both” adds a number to the name of the file that you are adding." }</p>
        </>
    }
}
