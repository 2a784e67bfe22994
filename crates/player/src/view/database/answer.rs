//! The answer: the verdict, a row for each kind of failure, and the remedy for the selected row.

use replicarium_engine::text::listed;
use replicarium_session::analysis::{DatabaseAnswer, DatabaseRow, DatabaseSearch};
use replicarium_systems::Support;
use yew::prelude::*;

use super::changes::Before;
use super::text::with_code;

/// The answer in a sentence or two. After *Try it*, it says what has changed.
pub(super) fn verdict(answer: &DatabaseAnswer, before: Option<&Before>) -> Html {
    if answer.headline.is_empty() {
        return "Trying each failure while a client writes…".into();
    }
    let rest = answer.sentence.strip_prefix(&answer.headline).unwrap_or_default();
    // The comparison counts the failures that lose nothing, so each of those must be known.
    let has_unknown_row = answer.rows.iter().any(|row| !row.has_loss() && row.loss_doubt.is_some());
    let before = before.filter(|_| !answer.has_unread_input && !has_unknown_row);
    let Some((before, headline)) = before.and_then(|before| Some((before, before.headline(answer)?))) else {
        return html! { <><b>{ with_code(&answer.headline) }</b>{ rest }</> };
    };
    let assumed = if answer.assumptions.is_empty() {
        String::new()
    } else {
        format!(" This assumes {}.", listed(&answer.assumptions))
    };
    html! { <><b>{ headline }</b>{ format!(" {}{assumed}", before.summary(answer)) }</> }
}

pub(super) fn draw(
    search: &DatabaseSearch,
    selected: Option<usize>,
    before: Option<&Before>,
    manager: Option<&str>,
    show: &Callback<usize>,
    tried: &Callback<MouseEvent>,
) -> Html {
    let answer = search.answer();
    let row = |(index, row): (usize, &DatabaseRow)| {
        let old = before.and_then(|before| before.row(row.failure));
        let was = |text: fn(&DatabaseRow) -> &String| {
            old.map(text)
                .filter(|old| *old != text(row))
                .map(|old| html! { <small class="was">{ format!(" Before: {old}") }</small> })
        };
        html! {
            <tr key={row.title.clone()} class={(selected == Some(index)).then_some("selected")} data-testid={format!("row-{}", row.failure.name())}>
                <th scope="row">{ row.title.clone() }{ row.caveat.as_ref().map(|_| " *") }
                    if before.is_some() && old.is_none() { { " " }<small class="new">{ "new" }</small> }
                </th>
                <td class={if row.has_loss() { "loss bad" } else if row.loss_doubt.is_some() { "loss" } else { "loss good" }}>{ row.loss_text.clone() }{ was(|row| &row.loss_text) }</td>
                <td class="outage">{ row.outage_text.clone() }{ was(|row| &row.outage_text) }</td>
                <td><button type="button" aria-label={format!("Show me: {}", row.title)} onclick={show.reform(move |_| index)}>{ "Show me" }</button></td>
            </tr>
        }
    };
    let pending = |title: String| html! { <tr key={title.clone()}><th scope="row">{ title }</th><td colspan="3">{ "Searching…" }</td></tr> };
    let rows = answer.rows.iter().enumerate().map(row).chain(search.pending_rows().into_iter().map(pending));
    let mut caveats: Vec<&String> = answer.rows.iter().filter_map(|row| row.caveat.as_ref()).collect();
    caveats.dedup();
    html! {
        <>
            if let Some(before) = before {
                <p class="tried" data-testid="tried">{ with_code(&format!("You changed `{}`.", before.lines.join("`, `"))) }</p>
            }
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

fn remedy(row: &DatabaseRow, is_final: bool, manager: Option<&str>, tried: &Callback<MouseEvent>) -> Html {
    let title = html! { <b>{ row.title.clone() }{ ": " }</b> };
    let Some(remedy) = &row.remedy else {
        let text = match (row.has_loss(), is_final) {
            (false, _) if row.loss_doubt.is_some() => "what is lost is not known, for the reasons above.",
            (false, _) => "no loss was found, which is no proof that there is none.",
            (true, false) => "looking for settings that help…",
            (true, true) => "none of the settings that were tried reduces this loss.",
        };
        return html! { <p>{ title }{ text }</p> };
    };
    let lines = (1..).zip(&remedy.lines).map(|(number, line)| {
        html! { <><code>{ line.clone() }</code>{ if number == remedy.lines.len() { ". " } else { ", " } }</> }
    });
    html! {
        <>
            <p>{ title }{ "use " }{ for lines }{ remedy.effect.clone() }
                <small>{ remedy.cost.clone() }</small>
            </p>
            <button type="button" class="next" data-testid="try-remedy" onclick={tried}>{ "Try it" }</button>
            <details data-testid="steps">
                <summary>{ "The steps on your servers" }</summary>
                <ol>{ for remedy.steps(manager).iter().map(|step| html! { <li>{ with_code(step) }</li> }) }</ol>
            </details>
        </>
    }
}

pub(super) fn limits(answer: &DatabaseAnswer) -> Html {
    let runs: usize = answer.rows.iter().map(|row| row.runs).sum();
    let configuration = &answer.configuration;
    // The answer already explains the settings that are changed but ignored.
    let settings = configuration.system().settings().iter().filter(|setting| {
        let is_explained = setting.support == Support::Ignored && configuration.text(setting.name) != setting.default;
        !setting.reason.is_empty() && !is_explained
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
