//! The solutions, which must pass, and typical wrong attempts, which must fail their listed criteria.

use replicarium_course::Field;
use yew::prelude::*;

use super::fields::Form;
use super::state::Message;

pub(super) fn draw(form: &Form<'_>) -> Html {
    let count = |list: &str| form.manuscript().entries(list).len();
    let is_ready = form.editor.draft().has_run() && count("criterion") > 0;
    html! {
        <section key="tries" class="editor-part" aria-labelledby="sheet-tries">
            <h2 key="head" id="sheet-tries">{ "Solution and wrong attempts" }</h2>
            <p key="says">{ "These prove that the exercise can tell right from wrong. The learners’ copy leaves them out." }</p>
            <div key="solutions" class="entries">{ for (1..=count("solution")).map(|number| trial(form, "solution", number)) }</div>
            { form.findings("solution") }
            <div key="wrong" class="entries">{ for (1..=count("wrong")).map(|number| trial(form, "wrong", number)) }</div>
            { form.findings("wrong") }
            if is_ready {
                <div key="near" class="offered">
                    <h3 key="head">{ "What learners might try" }</h3>
                    if form.editor.near.is_empty() {
                        <p key="says" class="quiet-note">{ "The simulator searches for attempts that are close to your solution but fail. It also tries your current run in the lab." }</p>
                    } else {
                        <ul key="rows">{ for form.editor.near.iter().enumerate().map(|(index, (trial, misses))| {
                            let onclick = form.on::<MouseEvent>(Message::AddWrong(index));
                            html! {
                                <li key={trial.title.clone()}><button type="button" class="fact" data-testid={format!("near-{index}")} {onclick}>
                                    <span aria-hidden="true">{ "+" }</span><span>{ &trial.title }<small>{ format!("fails “{}”", titles(form, misses)) }</small></span>
                                </button></li>
                            }
                        }) }</ul>
                    }
                    { form.button("Find wrong attempts", "near-run", "", Message::Near) }
                </div>
            }
        </section>
    }
}

/// The titles of the criteria with these IDs.
fn titles(form: &Form<'_>, ids: &[String]) -> String {
    let criteria = form.manuscript().entries("criterion");
    let said = |one: &Field, field: &str| one.get(field).map(|field| field.said().to_owned());
    let title = |id: &String| {
        let found = criteria.iter().find(|one| said(one, "id").as_ref() == Some(id));
        found.and_then(|one| said(one, "title")).unwrap_or_else(|| id.clone())
    };
    ids.iter().map(title).collect::<Vec<_>>().join("”, “")
}

fn trial(form: &Form<'_>, list: &str, number: usize) -> Html {
    let path = format!("{list}[{number}]");
    let own = |field: &str| format!("{path}.{field}");
    let is_wrong = list == "wrong";
    let title = if is_wrong { format!("Wrong attempt {number}") } else { format!("Solution {number}") };
    let done = ["set", "at"].into_iter().flat_map(|field| form.manuscript().entries(&own(field)).to_vec());
    let shown = done.enumerate().map(|(index, entry)| {
        let line = if entry.said().is_empty() { entry.between_braces() } else { entry.said().to_owned() };
        html! { <li key={index}><code>{ line }</code></li> }
    });
    let misses: Vec<String> =
        form.manuscript().entries(&own("misses")).iter().map(|one| one.said().to_owned()).collect();
    html! {
        <div key={path.clone()} class="entry" data-testid={format!("{list}-{number}")}>
            <div key="head" class="entry-head"><h3>{ title }</h3>{ form.remover("Remove this attempt", &path) }</div>
            { form.line(&own("title"), "Description", "") }
            if is_wrong {
                { form.line(&own("belief"), "The misconception behind it", "For example, “Killing the primary always loses its last write.”") }
                { form.findings(&own("belief")) }
            }
            <ul key="done" class="tried-actions">{ for shown }</ul>
            if !misses.is_empty() {
                <p key="misses" class="quiet-note">{ format!("It fails “{}”.", titles(form, &misses)) }</p>
            }
            { form.findings(&format!("{list} {number}")) }
        </div>
    }
}
