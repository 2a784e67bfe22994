//! The wires above the servers. Only those that the story needs are drawn.

use std::collections::BTreeSet;

use yew::prelude::*;

use super::calls;
use super::lanes::Lane;
use crate::Table;
use crate::grid::CLIENT;
use crate::transfer::Place;

type Ends = [Place; 2];

pub(super) fn draw(table: &Table) -> Html {
    let lane = |[one, other]: Ends| Lane::between(&table.grid, one, other);
    let cut: BTreeSet<Ends> = table.grid.cut_lanes.iter().map(|ends| ordered(ends.map(Place::from))).collect();
    let intact = needed(table);
    let answering = table.results.iter().flat_map(|result| &result.outcome.read_from);
    html! {
        <>
            // The inner element clips the rectangles, also in a saved picture.
            <svg><svg width="100%" height="100%">
                <>{ for cut.iter().map(|ends| wire(lane(*ends), Some("is-cut"))) }</>
                <>{ for intact.difference(&cut).map(|ends| wire(lane(*ends), None)) }</>
                <>{ for answering.map(|server| wire(lane([Place::Client, Place::Server(*server)]), Some("table-answered"))) }</>
                <>{ for cut.iter().map(|ends| break_in(lane(*ends), ends[0] == Place::Client)) }</>
            </svg></svg>
            if table.monitor.is_some() { { calls::dots() } }
        </>
    }
}

fn ordered([one, other]: Ends) -> Ends {
    [one.min(other), one.max(other)]
}

fn needed(table: &Table) -> BTreeSet<Ends> {
    let grid = &table.grid;
    let mut usual = grid.lanes.clone().unwrap_or_else(|| grid.lanes_of_rows());
    // The website's guide shows the wires between the copies only while an update travels.
    if table.evidence.is_some() && grid.has_traffic() {
        usual.clear();
    }
    // The wires from the visitors lead only to where their calls go.
    usual.retain(|ends| !grid.has_traffic() || !ends.contains(&CLIENT));
    usual.extend(grid.lanes_of_services());
    let in_use = table.transfers.iter().filter(|one| !one.is_badge()).map(|one| [one.from, one.to]);
    let queues = table.waits.iter().filter_map(|wait| wait.queue.as_ref());
    let serving = queues.filter(|queue| queue.has_request()).map(|queue| [Place::Client, Place::Server(queue.server)]);
    usual.into_iter().map(|ends| ends.map(Place::from)).chain(in_use).chain(serving).map(ordered).collect()
}

fn percent(length: f64) -> String {
    format!("{length:.1}%")
}

/// A rectangle whose lower half is clipped. Unlike a path, it keeps round corners at lengths in percent.
fn wire(Lane { start, end, y }: Lane, class: Option<&'static str>) -> Html {
    let left = start.x.min(end.x);
    // The client's wire comes from beyond the left edge.
    let left = if left > 0.0 { left } else { -10.0 };
    let width = start.x.max(end.x) - left;
    html! { <rect {class} x={percent(left)} y={percent(y)} width={percent(width)} height="200%" rx="12" /> }
}

/// The client's wires share their lane, so the break is where this one has left it.
fn break_in(Lane { start, end, y }: Lane, is_from_client: bool) -> Html {
    let x = if is_from_client { end.x } else { start.x.midpoint(end.x) };
    let y = if is_from_client { y + 14.0 } else { y };
    html! {
        <svg class="table-break" x={percent(x)} y={percent(y)} overflow="visible" data-testid="cut-link">
            <circle r="11" /><path d="M-5-5l10 10m0-10l-10 10" />
        </svg>
    }
}
