//! The picker for conditions that are true or false in the run.

use replicarium_course::{Fact, Field};
use replicarium_scenario::Condition;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::edit::Edit;
use super::fields::{Form, id_of};
use super::state::Message;
use super::work::Known;

/// A heading, and the filter for its facts.
type FactGroup = (&'static str, fn(&Known, &Fact) -> bool);

const GROUPS: [FactGroup; 4] = [
    ("True only because of your actions", |known, fact| fact.is_so && !fact.is_so_anyway && !known.is_transient(fact)),
    ("Always true", |known, fact| fact.is_so && fact.is_so_anyway && !known.is_transient(fact)),
    ("True at the end of the run, but not for long", Known::is_transient),
    ("False in your run", |_, fact| !fact.is_so),
];

/// The conditions of a criterion or an answer, and a list to choose another one from.
pub(super) fn conditions(form: &Form<'_>, path: &str, label: &str) -> Html {
    let entries = form.manuscript().entries(path).iter().enumerate().map(|(index, entry)| {
        let own = format!("{path}[{}]", index + 1);
        html! {
            <li key={index}><span key="says">{ says(entry) }</span>{ form.remover("Remove this condition", &own) }</li>
        }
    });
    let chosen = {
        let path = path.to_owned();
        let facts = form.editor.known.facts.clone();
        let send = form.send.clone();
        Callback::from(move |event: Event| {
            let field: HtmlSelectElement = event.target_unchecked_into();
            let fact = field.value().parse().ok().and_then(|index: usize| facts.get(index)).cloned();
            field.set_value("");
            if let Some(fact) = fact {
                send.emit(Message::Edit(Edit::AddCondition(path.clone(), fact.condition)));
            }
        })
    };
    let id = id_of(path);
    html! {
        <div key={path.to_owned()} class="blank">
            <label key="label" for={id.clone()}>{ label }</label>
            <ul key="list" class="conditions">{ for entries }</ul>
            <select key="choose" id={id.clone()} data-testid={id} onchange={chosen}>
                <option value="" selected=true>{ "Choose a condition…" }</option>
                { for GROUPS.iter().map(|(title, is_in)| html! {
                    <optgroup key={*title} label={*title}>
                        { for form.editor.known.facts.iter().enumerate().filter(|(_, fact)| is_in(&form.editor.known, fact)).map(|(index, fact)| html! {
                            <option key={index} value={index.to_string()}>{ fact.condition.says() }</option>
                        }) }
                    </optgroup>
                }) }
            </select>
            if form.editor.is_checked && let Some(fault) = form.fault(path) {
                <small key="fault" class="field-error">{ fault }</small>
            }
        </div>
    }
}

/// Describes a condition in words, or returns its source text if it can't be parsed.
fn says(entry: &Field) -> String {
    let written = entry.between_braces();
    let time = entry.get("time").map_or_default(|time| format!(", at {}", time.said()));
    let mut bare = entry.clone();
    if let Field::Table(fields) = &mut bare {
        fields.retain(|(key, _)| key != "time" && key != "because");
    }
    Condition::read(&bare.between_braces()).map_or(written, |condition| format!("{}{time}", condition.says()))
}
