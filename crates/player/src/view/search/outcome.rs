//! What a search has found, what it has tried, and the rounds so far.

use replicarium_session::analysis::SearchResult;
use replicarium_session::command_label;
use yew::prelude::*;

use super::{FIX, Input};
use crate::search::game::{Game, RemedyResult, Round};
use crate::search::verdict;
use crate::story::in_plain_words;

fn button(id: &'static str, label: String, is_next: bool, input: Input, send: &Callback<Input>) -> Html {
    let class = is_next.then_some("next");
    html! { <button type="button" {class} data-testid={id} onclick={send.reform(move |_| input)}>{ label }</button> }
}

pub(super) fn draw(result: &SearchResult, game: &Game, send: &Callback<Input>) -> Html {
    let Some(found) = &result.counterexample else {
        let watch = |_| button("search-rerun", "Watch the fix at work".to_owned(), true, Input::WatchRerun, send);
        let level = verdict::next_level(result).map(|(disks, word)| {
            button(
                "search-level",
                format!("Destroy {word} disks"),
                game.rerun.is_none(),
                Input::Level(disks, word),
                send,
            )
        });
        return html! { <><div class="search-actions">{ game.rerun.as_ref().map(watch) }{ level }</div>{ rounds(game, send) }</> };
    };
    let faults = found.scenario.plan.iter().filter(|timed| timed.command.is_fault());
    let faults: Vec<String> = faults.map(|timed| game.session.named(command_label(&timed.command))).collect();
    let advice = game.remedy.as_ref().map(|RemedyResult { sentence, remedy }| match remedy {
        Some(remedy) => html! { <><b>{ "How to prevent it: " }</b>{ remedy.advice.clone() }</> },
        None => Html::from(sentence.clone()),
    });
    html! {
        <>
            if !faults.is_empty() { <p data-testid="search-fault-list"><b>{ "The faults: " }</b>{ faults.join("; then ") }{ "." }</p> }
            <p data-testid="search-why"><b>{ "In that test run: " }</b>{ in_plain_words(&found.why, &game.session.view()) }</p>
            <div class="search-actions">
                { button("search-watch", "Watch it".to_owned(), true, Input::Watch, send) }
                if game.remedy.is_none() || game.fix().is_some() {
                    <button type="button" data-testid="search-fix" disabled={game.wants_fix} onclick={send.reform(|_| Input::Fix)}>{ FIX }</button>
                }
            </div>
            <p role="status" data-testid="search-remedy">{ advice }</p>
            { rounds(game, send) }
        </>
    }
}

/// The last round's result is the panel's headline.
pub(super) fn rounds(game: &Game, send: &Callback<Input>) -> Html {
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
            if !game.applied.is_empty() {
                <div class="search-actions">{ button("search-adopt", "Rerun with these fixes".to_owned(), false, Input::Adopt, send) }</div>
            }
        </>
    }
}
