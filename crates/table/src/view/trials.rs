//! The faults that are being tried, which take the place of the wires.

use replicarium_engine::text::listed;
use yew::prelude::*;

use crate::Table;
use crate::trial::{ShownTrials, Trial};

/// Earlier trials are only counted.
const PASSED_LIMIT: usize = 3;

pub(super) fn draw(table: &Table) -> Option<Html> {
    let ShownTrials { passed, current, attack } = &table.trials;
    if let Some((last, earlier)) = attack.split_last() {
        return Some(html! {
            <div class="table-trials is-attack" data-testid="attack">
                <>{ for earlier.iter().map(|step| html! { <small>{ step.clone() }</small> }) }</>
                <small class={current.is_some().then_some("is-current")}>{ last.clone() }</small>
            </div>
        });
    }
    current.as_ref().or(passed.first())?;
    let result = |trial: &Trial| {
        let is_passed = trial.lost.is_empty();
        let class =
            classes!(if is_passed { "good" } else { "bad" }, (current.as_ref() == Some(trial)).then_some("is-current"));
        let mark = if is_passed { "✓" } else { "✗" };
        html! { <small {class}>{ format!("{mark} without {}", listed(&trial.killed)) }</small> }
    };
    let earlier = passed.len().saturating_sub(PASSED_LIMIT);
    Some(html! {
        <div class="table-trials" data-testid="trials">
            if earlier > 0 { <small class="good">{ format!("✓ {earlier} more") }</small> }
            { for passed[earlier..].iter().chain(current).map(result) }
        </div>
    })
}
