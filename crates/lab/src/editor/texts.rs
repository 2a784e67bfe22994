//! The texts for learners and the notes for other teachers.

use replicarium_course::Kind;
use yew::prelude::*;

use super::edit::Input;
use super::fields::Form;
use crate::markdown::markdown;

pub(super) fn draw(form: &Form<'_>) -> Html {
    let is_lesson = form.editor.draft().kind() == Kind::Lesson;
    let text = form.manuscript().said("text");
    html! {
        <section key="texts" class="editor-part" aria-labelledby="sheet-texts">
            <h2 key="head" id="sheet-texts">{ "Text" }</h2>
            { form.line("title", "Title", "At most 60 characters.") }
            { form.line("summary", "One-line summary", "") }
            { form.line("goal", "Goal", "What the learner can do afterwards. For example, “You will be able to name…”") }
            if is_lesson {
                { form.line("part", "Course section", "") }
            }
            { form.area("text", "Task description", "Markdown. A link such as [primary](term:primary) shows a glossary definition.", 8) }
            if !text.trim().is_empty() {
                <div key="shown" class="as-shown" aria-label="Preview" role="group">{ markdown(text) }</div>
            }
            if is_lesson {
                { form.area("explain", "Explanation, shown after the answers", "Markdown.", 6) }
                { form.line("challenge", "Closing challenge", "The challenge’s short name, such as lose-an-ok. Optional.") }
            }
            { form.list("hints", "Hints", "One per line, each more specific than the last.", 3) }
            { form.findings("text") }
            { form.findings("challenge") }
            <details key="teacher">
                <summary key="head">{ "For other teachers" }</summary>
                { form.area("teacher.teaches", "What it teaches", "", 2) }
                { form.list("teacher.beliefs", "Misconceptions it addresses", "One per line, with sources.", 3) }
                { form.area("teacher.simplified", "What is simplified", "", 2) }
            </details>
            { name(form) }
        </section>
    }
}

/// The field for the short name, which is also the file's name.
fn name(form: &Form<'_>) -> Html {
    let oninput = form.on_input(Input::Name);
    let name = &form.editor.draft().name;
    let says = if replicarium_course::is_id(name) {
        "Used in links and submissions."
    } else {
        "Use 1 to 40 lowercase letters, digits and hyphens."
    };
    html! {
        <div key="name" class="blank">
            <label key="label" for="edit-name">{ "Short name" }</label>
            <input key="input" id="edit-name" data-testid="edit-name" type="text" value={name.clone()} {oninput} aria-describedby="edit-name-says"
                aria-invalid={(!replicarium_course::is_id(name)).then_some("true")} />
            <small key="says" id="edit-name-says" class={if replicarium_course::is_id(name) { "" } else { "field-error" }}>{ says }</small>
        </div>
    }
}
