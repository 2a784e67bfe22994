//! The texts that learners read, and what other teachers want to know.

use replicarium_course::Kind;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::Msg;
use super::fields::Sheet;
use crate::markdown::markdown;

pub(super) fn draw(sheet: &Sheet<'_>) -> Html {
    let is_lesson = sheet.editor.draft.kind() == Kind::Lesson;
    let text = sheet.manuscript().said("text");
    html! {
        <section key="texts" class="sheet" aria-labelledby="sheet-texts">
            <h2 key="head" id="sheet-texts">{ "The texts" }</h2>
            { sheet.line("title", "Title", "At most 60 characters.") }
            { sheet.line("summary", "In one line, for the map", "") }
            { sheet.line("goal", "Goal", "What one can do afterwards, such as: You will be able to name…") }
            if is_lesson {
                { sheet.line("part", "Part of the course", "") }
            }
            { sheet.area("text", "The task, beside the cluster", "Markdown. A link to [primary](term:primary) explains a word.", 8) }
            if !text.trim().is_empty() {
                <div key="shown" class="as-shown" aria-label="As it is shown" role="group">{ markdown(text) }</div>
            }
            if is_lesson {
                { sheet.area("explain", "The explanation, after the answers", "Markdown.", 6) }
                { sheet.line("challenge", "The challenge with which it ends", "Its short name, such as lose-an-ok. May stay empty.") }
            }
            { sheet.list("hints", "Hints", "One a line. Each says more than the one before.", 3) }
            { sheet.findings("text") }
            { sheet.findings("challenge") }
            <details key="teacher">
                <summary key="head">{ "For other teachers" }</summary>
                { sheet.area("teacher.teaches", "What it teaches", "", 2) }
                { sheet.list("teacher.beliefs", "The beliefs that it meets", "One a line, with their sources.", 3) }
                { sheet.area("teacher.simplified", "What is simplified", "", 2) }
            </details>
            { name(sheet) }
        </section>
    }
}

/// The short name, which is that of the file.
fn name(sheet: &Sheet<'_>) -> Html {
    let oninput =
        sheet.link.callback(|event: InputEvent| Msg::Name(event.target_unchecked_into::<HtmlInputElement>().value()));
    let name = &sheet.editor.draft.name;
    let says = if replicarium_course::is_id(name) {
        "It stands in addresses and submissions."
    } else {
        "Expected 1 to 40 small letters, digits and hyphens."
    };
    html! {
        <div key="name" class="blank">
            <label key="label" for="edit-name">{ "Short name" }</label>
            <input key="input" id="edit-name" data-testid="edit-name" type="text" value={name.clone()} {oninput} aria-describedby="edit-name-says"
                aria-invalid={(!replicarium_course::is_id(name)).then_some("true")} />
            <small key="says" id="edit-name-says" class={if replicarium_course::is_id(name) { "" } else { "amiss" }}>{ says }</small>
        </div>
    }
}
