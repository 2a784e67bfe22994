//! The sidebar with actions on the whole draft: undo, check, preview, save and open.

use replicarium_player::view::run_controls::UndoStep;
use yew::prelude::*;

use super::fields::{Form, id_of};
use super::state::Message;
use super::{PREVIEW, place};
use crate::browser::{dom, files};
use crate::labels::sentence;

pub(super) fn draw(form: &Form<'_>, on_chosen: &Callback<Vec<web_sys::File>>) -> Html {
    let editor = form.editor;
    let title = form.manuscript().said("title").trim();
    let chosen = files::chosen(on_chosen);
    let step_button =
        |step: UndoStep| step.button(None, editor.history.can(step).then(|| form.on(Message::Step(step))));
    html! {
        <aside key="aside" class="whole" aria-label="The whole exercise">
            <h2 key="title">{ if title.is_empty() { "Your exercise" } else { title } }</h2>
            <div key="history" class="whole-history">{ step_button(UndoStep::Undo) }{ step_button(UndoStep::Redo) }</div>
            <div key="ways" class="whole-ways">
                { form.button("Check", "check", "next", Message::Check) }
                <a key="preview" class="button" href={format!("#{PREVIEW}")} data-testid="preview">{ "Try it as a learner" }</a>
                { form.button("Save with solutions", "save-exercise", "", Message::SaveWithSolutions) }
            </div>
            <div key="told" role="status" data-testid="editor-told">
                if let Some(status) = &editor.status {
                    <p class={if status.is_error { "field-error" } else { "quiet-note" }}>{ &status.text }</p>
                }
            </div>
            <div key="working" class="working">
                if let Some(work) = &editor.work {
                    <label>{ "Running the check…" }<progress max={work.progress.map(|(_, total)| total.to_string())} value={work.progress.map(|(done, _)| done.to_string())}></progress></label>
                }
            </div>
            { findings(form) }
            <div key="others" class="others">
                <label key="open" class="button">{ "Open a file…" }
                    <input class="hidden" type="file" data-testid="editor-open" onchange={chosen} /></label>
                { form.button("Start over", "editor-fresh", "", Message::StartOver) }
            </div>
        </aside>
    }
}

/// The results of a check: parse errors and lint findings.
fn findings(form: &Form<'_>) -> Html {
    let editor = form.editor;
    if !editor.is_checked {
        let does = if editor.draft().kind().is_of_questions() {
            "The check works out the correct answers for several variants and reports anything missing."
        } else {
            "The check runs your solution and the wrong attempts and reports anything missing."
        };
        return html! { <p key="findings" class="quiet-note">{ does }</p> };
    }
    let faults = editor.reading.faults.iter().map(|(field, message)| {
        let message = form.fault(field).unwrap_or_else(|| sentence(message));
        (field.clone(), message)
    });
    // Lint would report the placeholders of missing fields a second time.
    let found = editor.findings.as_ref().filter(|_| editor.reading.faults.is_empty());
    let refusal = found.and_then(|found| found.refusal.as_ref());
    let complaints = found.into_iter().flat_map(|found| &found.lint.complaints);
    let all: Vec<(String, String)> = faults
        .chain(refusal.map(|refusal| (place::LEARNER_COPY.to_owned(), refusal.to_string())))
        .chain(complaints.map(|one| (place::field(form.manuscript(), &one.part), sentence(&one.message))))
        .collect();
    let is_clean = all.is_empty() && found.is_some();
    let summary = if is_clean { "well" } else { "open" };
    html! {
        <div key="findings" class="to-dos" tabindex="-1" data-testid="findings" data-standing={summary} data-old={editor.is_changed.to_string()}>
            if is_clean {
                <p key="well" class="well">{ "✓ No problems found." }{ if editor.is_changed { " You have made changes since this check." } else { "" } }</p>
            } else if !all.is_empty() {
                <h3 key="head">{ if all.len() == 1 { "1 problem to fix".to_owned() } else { format!("{} problems to fix", all.len()) } }</h3>
                <ul key="all">{ for all.into_iter().enumerate().map(|(index, (place, message))| finding(index, &place, &message)) }</ul>
            }
        </div>
    }
}

/// A finding, as a button that focuses its field.
fn finding(index: usize, field: &str, message: &str) -> Html {
    let id = id_of(field);
    let onclick = Callback::from(move |_: MouseEvent| dom::focus(&format!("#{id}")));
    html! { <li key={index}><button type="button" class="to-do" {onclick}><b>{ place::named(field) }</b>{ message }</button></li> }
}
