//! The grading criteria, chosen from the facts of the run.

use replicarium_course::Field;
use replicarium_scenario::Condition;
use yew::prelude::*;

use super::edit::{Edit, Requirement};
use super::facts::conditions;
use super::fields::{Form, id_of};
use super::state::Message;
use crate::labels::capitalised;

/// The properties that an audit can require: the format's keyword and a title.
const AUDITED: [(&str, &str); 4] = [
    ("data", "No single fault loses a file"),
    ("reads", "No single fault stops reads"),
    ("writes", "No single fault stops writes"),
    ("services", "No single fault stops a service"),
];

pub(super) fn draw(form: &Form<'_>) -> Html {
    let count = form.manuscript().entries("criterion").len();
    html! {
        <section key="criteria" class="editor-part" aria-labelledby="sheet-criteria">
            <h2 key="head" id="sheet-criteria">{ "Grading criteria" }</h2>
            <p key="says">{ "Choose conditions that are true of your run but not of others. Every attempt is graded against them." }</p>
            { offered(form) }
            { audited(form) }
            <div key="entries" class="entries">{ for (1..=count).map(|number| criterion(form, number)) }</div>
            if let Some(fault) = form.fault("criterion") {
                <p key="fault" class="field-error">{ fault }</p>
            }
            { form.findings("criterion") }
        </section>
    }
}

/// A button for each suggested criterion.
fn offered(form: &Form<'_>) -> Html {
    if !form.editor.draft().has_run() {
        return html! { <p key="offered" class="quiet-note">{ "Import a run first. You can then choose from the conditions that are true in it." }</p> };
    }
    let rows = form.editor.suggestions().into_iter().enumerate().map(|(index, condition)| {
        let says = condition.says();
        let label = title_of(condition);
        let onclick = form.on::<MouseEvent>(add(&label, Requirement::Condition(Some(condition.clone()))));
        html! { <li key={says.clone()}><button type="button" class="fact" data-testid={format!("fact-{index}")} {onclick}><span aria-hidden="true">{ "+" }</span>{ label }</button></li> }
    });
    let rows: Vec<Html> = rows.collect();
    html! {
        <div key="offered" class="offered">
            <h3 key="head">{ "True only because of your actions" }</h3>
            if rows.is_empty() {
                <p key="none" class="quiet-note">{ if form.editor.is_working() { "Running the simulation…" } else { "No more suggestions. Every lasting effect of your actions is already required." } }</p>
            } else {
                <ul key="rows">{ for rows }</ul>
            }
            <div key="ways" class="button-row">
                { form.button("Something else…", "criterion-add", "", add("", Requirement::Condition(None))) }
                { form.button("All guarantees hold", "criterion-invariants", "", add("The cluster breaks none of its guarantees", Requirement::Invariants)) }
                { form.button("Try every single fault", "audit-run", "", Message::Audit) }
            </div>
        </div>
    }
}

/// The effect of single faults on the cluster at the end of the run.
fn audited(form: &Form<'_>) -> Html {
    if form.editor.kept.is_empty() {
        return Html::default();
    }
    let rows = form.editor.kept.iter().filter_map(|(word, harm)| {
        let title = AUDITED.iter().find(|(known, _)| known == word).map(|(_, title)| *title)?;
        let onclick = form.on::<MouseEvent>(add(title, Requirement::Audit(word)));
        let found = harm.as_ref().map_or_else(|| "True in your run.".to_owned(), |harm| format!("False in your run: {harm}"));
        Some(html! {
            <li key={title}><button type="button" class="fact" {onclick}><span aria-hidden="true">{ "+" }</span><span>{ title }<small>{ found }</small></span></button></li>
        })
    });
    html! { <ul key="audited" class="audited" data-testid="audited">{ for rows }</ul> }
}

fn criterion(form: &Form<'_>, number: usize) -> Html {
    let path = format!("criterion[{number}]");
    let own = |field: &str| format!("{path}.{field}");
    let manuscript = form.manuscript();
    let id = manuscript.said(&own("id"));
    let audit = manuscript.entries(&own("audit.keeps"));
    html! {
        <div key={path.clone()} class="entry" data-testid={format!("criterion-{number}")}>
            <div key="head" class="entry-head"><h3>{ format!("Criterion {number}") }</h3>{ form.remover("Remove this criterion", &path) }</div>
            { form.line(&own("title"), "Text shown to the learner", "") }
            if manuscript.get(&own("expect")).is_some() {
                { conditions(form, &own("expect"), "Met when") }
            }
            if manuscript.said(&own("invariants")) == "true" {
                <p key="invariants" class="quiet-note">{ "Met when no invariant is violated." }</p>
            }
            if !audit.is_empty() {
                <p key="audit" class="quiet-note">{ format!("Met when no single fault affects {}. Cutting a client’s own link doesn’t count.", audit.iter().map(Field::said).collect::<Vec<_>>().join(", ")) }</p>
            }
            if manuscript.get(&own("tolerates")).is_some() {
                <p key="tolerates" class="quiet-note">{ format!("Met when the design tolerates the failure of any {} of its {}.", manuscript.said(&own("tolerates.any")), manuscript.said(&own("tolerates.of"))) }</p>
            }
            { commands(form, &own("at")) }
            { already(form, &own("already")) }
            { form.line(&own("because"), "Feedback when it is not met", "Hint at the reason without giving away the solution.") }
            <div key="row" class="beside">
                { form.number(&own("points"), "Points", "Usually 1.") }
                { form.number(&own("seeds.from"), "From seed", "To require it across many seeds…") }
                { form.number(&own("seeds.to"), "To seed", "…for example, 1 to 20.") }
            </div>
            if let Some(fault) = form.fault(&path) {
                <p key="fault" class="field-error">{ fault }</p>
            }
            { form.findings(&format!("criterion {id}")) }
        </div>
    }
}

/// The commands that the grader adds to each attempt.
fn commands(form: &Form<'_>, path: &str) -> Html {
    let commands = form.manuscript().entries(path);
    html! {
        if !commands.is_empty() {
            <div key="commands" class="blank" data-testid={id_of(path)}>
                <span>{ "The grader adds these actions to each attempt" }</span>
                <ul class="conditions">{ for commands.iter().enumerate().map(|(index, command)| html! {
                    <li key={index}><code key="text">{ command.between_braces() }</code>{ form.remover("Remove this action", &format!("{path}[{}]", index + 1)) }</li>
                }) }</ul>
            </div>
        }
    }
}

/// The checkbox for a criterion that holds even if nothing is done, and so only counts together with the others.
fn already(form: &Form<'_>, path: &str) -> Html {
    let checked = form.manuscript().said(path) == "true";
    let id = id_of(path);
    let onchange = form.on::<Event>(Message::Edit(Edit::Toggle(path.to_owned())));
    html! {
        <label key="already" class="already">
            <input key="box" {id} type="checkbox" {checked} {onchange} />
            <span key="says">{ "This is true even if the learner does nothing, so it only counts together with the other criteria." }</span>
        </label>
    }
}

fn add(title: &str, requirement: Requirement) -> Message {
    Message::Edit(Edit::AddCriterion { title: title.to_owned(), requirement })
}

/// A condition's description as a title. A leading name keeps its case.
fn title_of(condition: &Condition) -> String {
    match condition {
        Condition::Verdict { file: Some(_), .. }
        | Condition::Copies { .. }
        | Condition::ServiceVerdict { .. }
        | Condition::CriticalZones { .. } => condition.says(),
        _ => capitalised(&condition.says()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_is_capitalized_unless_it_begins_with_a_file_name() {
        assert_eq!(title_of(&Condition::Primary(None)), "There is no primary");
        assert_eq!(title_of(&Condition::Copies { file: "notes".to_owned(), count: 1 }), "notes has 1 fresh copy");
    }
}
