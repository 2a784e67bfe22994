//! What a search has found, and what it has tried.

use gloo::file::Blob;
use replicarium_scenario::Override;
use replicarium_session::analysis::{Counterexample, SearchResult};
use replicarium_stage::export::download;
use yew::prelude::*;

pub(super) fn draw(
    result: &SearchResult,
    remedy: Option<&(String, Vec<Override>)>,
    watch: &Callback<()>,
    fix: &Callback<Vec<Override>>,
) -> Html {
    let tried = html! { <p data-testid="search-coverage">{ result.coverage.sentences().join(" ") }</p> };
    let Some(found) = &result.counterexample else { return tried };
    html! {
        <>
            <p data-testid="search-why">{ found.why.clone() }</p>
            <div class="search-actions">
                <button type="button" class="next primary" data-testid="search-watch" onclick={watch.reform(|_| ())}>{ "Watch it" }</button>
                <button type="button" data-testid="search-save" onclick={save(found)}>{ "Save as a scenario" }</button>
            </div>
            <p role="status" data-testid="search-remedy">if let Some((advice, _)) = remedy { <b>{ "How to prevent it: " }</b>{ advice.clone() } }</p>
            if let Some((_, settings)) = remedy.filter(|(_, settings)| !settings.is_empty()).cloned() {
                <button type="button" data-testid="search-fix" onclick={fix.reform(move |_| settings.clone())}>{ "Rerun with this fix" }</button>
            }
            <details>
                <summary>{ "What happens" }</summary>
                <ol data-testid="search-steps">{ for found.steps.iter().map(|step| html! { <li>{ step.text.clone() }</li> }) }</ol>
            </details>
            <details><summary>{ "What was tried" }</summary>{ tried }</details>
        </>
    }
}

fn save(found: &Counterexample) -> Callback<MouseEvent> {
    let scenario = found.scenario.clone();
    Callback::from(move |_| {
        let _ = download(&scenario.file_name(), Blob::new_with_options(&*scenario.source, Some("application/toml")));
    })
}
