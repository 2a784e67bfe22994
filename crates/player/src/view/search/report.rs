//! Draws the long report of a search.

use std::sync::Arc;

use gloo::file::Blob;
use replicarium_scenario::Scenario;
use replicarium_stage::export::download;
use yew::prelude::*;

use crate::search::report::Report;

pub(crate) fn draw(Report { steps, summary, coverage, confirmation, scenario }: &Report) -> Html {
    html! {
        <div class="search-result">
            if !steps.is_empty() {
                <ul data-testid="search-steps">{ for steps.iter().map(|step| html! { <li>{ step.clone() }</li> }) }</ul>
            }
            if let Some(summary) = summary.clone() { <p>{ summary }</p> }
            <p data-testid="search-coverage">{ coverage.clone() }</p>
            if let Some(confirmation) = confirmation.clone() { <p data-testid="search-confirmation">{ confirmation }</p> }
            if let Some(scenario) = scenario {
                <p><button type="button" data-testid="search-save" onclick={save(scenario)}>{ "Save as a scenario" }</button></p>
            }
        </div>
    }
}

fn save(scenario: &Arc<Scenario>) -> Callback<MouseEvent> {
    let scenario = Arc::clone(scenario);
    Callback::from(move |_| {
        let _ = download(&scenario.file_name(), Blob::new_with_options(&*scenario.to_toml(), Some("application/toml")));
    })
}
