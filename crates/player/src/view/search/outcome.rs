//! What a search has found, the fix that was applied, and the rounds so far.

use replicarium_session::analysis::{Counterexample, SearchResult};
use yew::prelude::*;

use super::{FIX, Input, button};
use crate::search::game::{Game, RemedyResult, Round, Work};
use crate::search::verdict;
use crate::story::in_plain_words;

/// A host that can't compare two runs plays the second one, if that is a story.
pub(super) fn applied_fix(game: &Game, can_compare: bool, send: &Callback<Input>) -> Html {
    let fix = game.applied.as_ref().filter(|fix| !fix.sentences.is_empty());
    let show = |id, label: &str| button(id, label.to_owned(), game.found().is_none(), Input::ShowFix, send);
    let action = match game.before_and_after() {
        Some(_) if can_compare => Some(show("search-compare", "Compare before and after")),
        Some(runs) if runs.is_loss_gone => Some(show("search-rerun", "Watch the fix at work")),
        _ => None,
    };
    html! {
        <div class="search-applied" role="status">
            if let Some(fix) = fix {
                <p data-testid="search-applied"><b>{ "Fix applied. " }</b>{ fix.sentences.clone() }</p>
                { action }
            }
        </div>
    }
}

pub(super) fn draw(game: &Game, send: &Callback<Input>) -> Html {
    let (sentence, rest) = match &game.result {
        None => (String::new(), Html::default()),
        Some(Err(error)) => (error.clone(), Html::default()),
        Some(Ok(result)) => {
            let found = result.counterexample.as_ref();
            let rest = found.map_or_else(|| next_level(result, send), |found| failure(found, game, send));
            (verdict::sentence(result), rest)
        }
    };
    html! {
        <section>
            if !matches!(game.work, Some(Work::Opening(_) | Work::Singles(_))) {
                <h3>{ if game.found().is_some() { "One failure that the search found" } else { "Sequences of failures" } }</h3>
            }
            <p class="search-sentence" role="status" data-testid="search-sentence">{ sentence }</p>
            { rest }
        </section>
    }
}

fn next_level(result: &SearchResult, send: &Callback<Input>) -> Html {
    let Some((disks, word)) = verdict::next_level(result) else { return Html::default() };
    let label = format!("Destroy {word} disks");
    html! { <div class="search-actions">{ button("search-level", label, false, Input::Level(disks, word), send) }</div> }
}

fn failure(found: &Counterexample, game: &Game, send: &Callback<Input>) -> Html {
    let advice = game.remedy.as_ref().map(|RemedyResult { sentence, remedy }| match remedy {
        Some(remedy) if game.fix().is_some() => html! { <><b>{ "A tested fix: " }</b>{ remedy.advice.clone() }</> },
        Some(remedy) => {
            html! { <><b>{ "A tested fix, which needs a change to the scenario's file: " }</b>{ remedy.advice.clone() }</> }
        }
        None => Html::from(sentence.clone()),
    });
    html! {
        <>
            <p>
                if !found.fault_labels.is_empty() {
                    <span data-testid="search-fault-list">{ format!("The faults: {}.", found.fault_labels.join("; then ")) }</span>{ " " }
                }
                <span data-testid="search-why">{ in_plain_words(&found.why, &game.session.view()) }</span>
            </p>
            <p role="status" data-testid="search-remedy">{ advice }</p>
            <div class="search-actions">
                if game.remedy.is_none() || game.fix().is_some() {
                    <button type="button" class="next" data-testid="search-fix" disabled={game.wants_fix} onclick={send.reform(|_| Input::Fix)}>{ FIX }</button>
                }
                { button("search-watch", "Watch it".to_owned(), false, Input::Watch, send) }
            </div>
        </>
    }
}

/// The last round's result is the panel's headline.
pub(super) fn rounds(game: &Game) -> Html {
    let row = |(number, Round { change, cost, result }): (usize, &Round)| {
        html! {
            <tr>
                <th scope="row"><b>{ format!("{number}. {change}") }</b>{ " " }{ (number < game.rounds.len()).then(|| result.clone()) }</th>
                <td>{ cost.copies.clone() }</td>
                <td>{ cost.latency.clone() }</td>
                <td>{ cost.refusal.clone() }</td>
            </tr>
        }
    };
    html! {
        <>
            <table class="search-rounds" data-testid="search-rounds">
                <thead><tr>{ for ["Round", "Copies", "A write takes", "Writes refused"].map(|title| html! { <th scope="col">{ title }</th> }) }</tr></thead>
                <tbody>{ for (1..).zip(&game.rounds).map(row) }</tbody>
            </table>
            <p class="note">{ "The last column crashes a file's servers in order, the primary first. In another order, writes may survive more crashes." }</p>
        </>
    }
}
