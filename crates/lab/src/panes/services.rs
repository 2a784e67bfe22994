//! The services' lines in the ledger.

use replicarium_engine::world::View;
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict};
use replicarium_stage::scene::duty_word;
use replicarium_table::verdicts::Verdicts;
use yew::prelude::*;

use crate::course::locks::Locks;
use crate::labels;

fn tone(verdict: ServiceVerdict) -> &'static str {
    match verdict {
        ServiceVerdict::Up => "safe",
        ServiceVerdict::AtRisk | ServiceVerdict::Overloaded => "risk",
        ServiceVerdict::Down => "lost",
    }
}

/// The headline of a cluster without files, which is about the service that is worst off.
pub(super) fn headline(verdicts: &Verdicts) -> Option<Html> {
    let worst = verdicts.rows().max_by_key(|row| row.verdict)?;
    Some(html! {
        <div class={classes!("headline", tone(worst.verdict))} data-testid="headline">
            <b>{ format!("{} is {}.", labels::fit(&worst.name, 16), worst.verdict) }</b>
            <small>{ "A service stores no files, so any instance can replace another." }</small>
        </div>
    })
}

pub(super) fn rows(view: &View, verdicts: &Verdicts, locks: &Locks) -> Option<Html> {
    if view.services.is_empty() {
        return None;
    }
    Some(html! { <ul class="ledger">{ for verdicts.rows().map(|line| row(line, view, locks)) }</ul> })
}

fn row(row: &ServiceRow, view: &View, locks: &Locks) -> Html {
    let instances = view.services.iter().filter(|one| one.name == row.name).flat_map(|one| &one.instances);
    let duties: Vec<String> = instances.map(|one| format!("{} {}", one.server, duty_word(one.duty))).collect();
    // The reason has advice, which could give an exercise's answer away.
    let shows_reason = locks.is_empty();
    html! {
        <li key={row.name.clone()} class="row" data-testid={format!("ledger-service-{}", row.name)}>
            <span class="swatch"></span>
            <div class="rowmain"><b class="rowname" title={row.name.clone()}>{ labels::fit(&row.name, 16) }</b></div>
            <span class={classes!("verdict", tone(row.verdict))}>{ row.verdict.to_string() }</span>
            <small class="tally">{ duties.join(", ") }</small>
            if shows_reason { <p class="reason">{ &row.reason }</p> }
        </li>
    }
}
