//! The answer: one sentence, a row for each kind of failure, and the remedy for the selected row.

use replicarium_session::analysis::{DatabaseAnswer, DatabaseRow, DatabaseSearch};
use replicarium_systems::Configuration;
use yew::prelude::*;

use super::text::with_code;

pub(super) fn draw(
    search: &DatabaseSearch,
    selected: Option<usize>,
    manager: Option<&str>,
    show: &Callback<usize>,
    tried: &Callback<Configuration>,
) -> Html {
    let answer = search.answer();
    let row = |(index, row): (usize, &DatabaseRow)| {
        html! {
            <tr key={row.title.clone()} class={(selected == Some(index)).then_some("selected")} data-testid={format!("row-{}", row.failure.name())}>
                <th scope="row">{ row.title.clone() }{ row.caveat.as_ref().map(|_| " *") }</th>
                <td class={if row.has_loss() { "loss bad" } else { "loss good" }}>{ row.loss_text.clone() }</td>
                <td class="outage">{ row.outage_text.clone() }</td>
                <td><button type="button" aria-label={format!("Show me: {}", row.title)} onclick={show.reform(move |_| index)}>{ "Show me" }</button></td>
            </tr>
        }
    };
    let pending = |title: String| html! { <tr key={title.clone()}><th scope="row">{ title }</th><td colspan="3">{ "Searching…" }</td></tr> };
    let rows = answer.rows.iter().enumerate().map(row).chain(search.pending_rows().into_iter().map(pending));
    let mut caveats: Vec<&String> = answer.rows.iter().filter_map(|row| row.caveat.as_ref()).collect();
    caveats.dedup();
    let rest = answer.sentence.strip_prefix(&answer.headline).filter(|rest| !rest.is_empty());
    html! {
        <>
            <p class="verdict" role="status" data-testid="answer">
                <b>{ answer.headline.clone() }</b>{ rest.unwrap_or("Trying each failure while a client writes…") }
            </p>
            <table hidden={!answer.is_writable}>
                <thead><tr>
                    <th scope="col">{ "If" }</th><th scope="col">{ "What is lost" }</th><th scope="col">{ "Writes stop" }</th>
                    <th scope="col"><span class="unseen">{ "The run" }</span></th>
                </tr></thead>
                <tbody>{ for rows }</tbody>
            </table>
            <div class="remedy" data-testid="remedy">
                { selected.map(|index| remedy(&answer.rows[index], index < search.finished_rows(), manager, tried)) }
            </div>
            <ul class="warnings caveats">{ for caveats.into_iter().map(|text| html! { <li>{ format!("* {text}") }</li> }) }</ul>
            <ul class="warnings">{ for answer.warnings.iter().map(|text| html! { <li>{ text.clone() }</li> }) }</ul>
        </>
    }
}

fn remedy(row: &DatabaseRow, is_final: bool, manager: Option<&str>, tried: &Callback<Configuration>) -> Html {
    let title = html! { <b>{ row.title.clone() }{ ": " }</b> };
    let Some(remedy) = &row.remedy else {
        let text = match (row.has_loss(), is_final) {
            (false, _) => "no loss was found, which is no proof that there is none.",
            (true, false) => "looking for settings that help…",
            (true, true) => "none of the settings that were tried reduces this loss.",
        };
        return html! { <p>{ title }{ text }</p> };
    };
    let configuration = remedy.configuration.clone();
    let lines = (1..).zip(&remedy.lines).map(|(number, line)| {
        html! { <><code>{ line.clone() }</code>{ if number == remedy.lines.len() { ". " } else { ", " } }</> }
    });
    html! {
        <>
            <p>{ title }{ "use " }{ for lines }{ remedy.effect.clone() }
                <small>{ with_code(&format!("{} {}", remedy.cost, remedy.place(manager))) }</small>
            </p>
            <button type="button" class="next" data-testid="try-remedy" onclick={tried.reform(move |_| configuration.clone())}>{ "Try it" }</button>
        </>
    }
}

pub(super) fn limits(answer: &DatabaseAnswer) -> Html {
    let runs: usize = answer.rows.iter().map(|row| row.runs).sum();
    let settings = answer.configuration.system().settings().iter().filter(|setting| {
        !setting.reason.is_empty() && answer.limits.iter().all(|limit| !limit.ends_with(setting.reason))
    });
    html! {
        <>
            <p>{ format!("The rows show the worst of {runs} simulated runs. {}", answer.checked) }</p>
            <ul>
                { for answer.limits.iter().map(|text| html! { <li>{ text.clone() }</li> }) }
                { for settings.map(|setting| html! {
                    <li><code>{ setting.name }</code>{ format!(" is {}. {}", setting.support.name(), setting.reason) }</li>
                }) }
            </ul>
        </>
    }
}
