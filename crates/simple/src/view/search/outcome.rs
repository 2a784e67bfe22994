//! What a search has found, what it has tried, and the rounds so far.

use std::sync::Arc;

use gloo::file::Blob;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::SearchResult;
use replicarium_stage::export::download;
use yew::prelude::*;

use super::game::{Game, Round};
use super::{FIX, Input};

pub(super) fn draw(result: &SearchResult, game: &Game, send: &Callback<Input>) -> Html {
    let tried = html! { <p data-testid="search-coverage">{ result.coverage.sentences().join(" ") }</p> };
    let summary = html! { <summary data-testid="search-details">{ "Details" }</summary> };
    let Some(found) = &result.counterexample else {
        return html! { <>{ rounds(game, send) }<details>{ summary }{ tried }</details></> };
    };
    let advice =
        game.remedy.as_ref().map(|(sentence, remedy)| remedy.as_ref().map_or(sentence, |remedy| &remedy.advice));
    html! {
        <>
            <p data-testid="search-why">{ found.why.clone() }</p>
            <p role="status" data-testid="search-remedy">
                if let Some(advice) = advice { <b>{ "How to prevent it: " }</b>{ advice.clone() } }
            </p>
            <div class="search-actions">
                <button type="button" class="next primary" data-testid="search-watch" onclick={send.reform(|_| Input::Watch)}>{ "Watch it" }</button>
                if game.remedy.is_none() || game.fix().is_some() {
                    <button type="button" data-testid="search-fix" disabled={game.wants_fix} onclick={send.reform(|_| Input::Fix)}>{ FIX }</button>
                }
            </div>
            { rounds(game, send) }
            <details>
                { summary }
                <ol data-testid="search-steps">{ for found.steps.iter().map(|step| html! { <li>{ step.text.clone() }</li> }) }</ol>
                if result.sentence != found.sentence { <p>{ result.sentence.clone() }</p> }
                { tried }
                if let Some((sentence, Some(_))) = &game.remedy { <p data-testid="search-confirmation">{ sentence.clone() }</p> }
                <button type="button" data-testid="search-save" onclick={save(&found.scenario)}>{ "Save as a scenario" }</button>
            </details>
        </>
    }
}

/// Nothing before the first fix.
pub(super) fn rounds(game: &Game, send: &Callback<Input>) -> Html {
    let row = |(number, Round { change, cost, result }): (usize, &Round)| {
        html! {
            <tr>
                <th scope="row">{ number }</th>
                <td><b>{ change.clone() }</b>{ " " }{ result.clone() }</td>
                <td>{ cost.copies.clone() }</td>
                <td>{ cost.latency.clone() }</td>
            </tr>
        }
    };
    html! {
        if game.rounds.len() > 1 {
            <table class="search-rounds" data-testid="search-rounds">
                <thead><tr>{ for ["Round", "Change and result", "Copies of a file", "A write takes"].map(|title| html! { <th scope="col">{ title }</th> }) }</tr></thead>
                <tbody>{ for (1..).zip(&game.rounds).map(row) }</tbody>
            </table>
            <div class="search-actions">
                <button type="button" data-testid="search-adopt" onclick={send.reform(|_| Input::Adopt)}>{ "Rerun with these fixes" }</button>
            </div>
        }
    }
}

fn save(scenario: &Arc<Scenario>) -> Callback<MouseEvent> {
    let scenario = Arc::clone(scenario);
    Callback::from(move |_| {
        let _ = download(&scenario.file_name(), Blob::new_with_options(&*scenario.source, Some("application/toml")));
    })
}
