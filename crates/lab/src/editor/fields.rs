//! The editor's form controls. Each edits one field of the file and shows that field's error.

use replicarium_course::Manuscript;
use replicarium_stage::style::Icon;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::edit::{Edit, Input};
use super::reading::takes_text;
use super::state::{EditorState, Message};
use crate::labels::sentence;

/// The context for drawing any part of the editor.
pub(super) struct Form<'a> {
    pub(super) editor: &'a EditorState,
    pub(super) send: &'a Callback<Message>,
}

/// The id of a field's element.
pub(super) fn id_of(path: &str) -> String {
    let plain = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
    format!("edit-{}", path.chars().map(plain).collect::<String>().trim_end_matches('-'))
}

impl Form<'_> {
    pub(super) fn manuscript(&self) -> &Manuscript {
        &self.editor.draft().manuscript
    }

    /// The handler of a control that always sends the same message.
    pub(super) fn on<E: 'static>(&self, message: Message) -> Callback<E> {
        self.send.reform(move |_| message.clone())
    }

    /// The handler of an `<input>`.
    pub(super) fn on_input(&self, input: Input) -> Callback<InputEvent> {
        self.send.reform(move |event: InputEvent| {
            Message::Edit(Edit::Type(input.clone(), event.target_unchecked_into::<HtmlInputElement>().value()))
        })
    }

    pub(super) fn button(&self, label: &str, test: &str, class: &'static str, message: Message) -> Html {
        let onclick = self.on::<MouseEvent>(message);
        html! { <button key={test.to_owned()} type="button" {class} data-testid={test.to_owned()} {onclick}>{ label }</button> }
    }

    /// A button that removes a field or an entry.
    pub(super) fn remover(&self, label: &str, path: &str) -> Html {
        let test = format!("{}-remove", id_of(path));
        let onclick = self.on::<MouseEvent>(Message::Edit(Edit::Remove(path.to_owned())));
        html! { <button key="remove" type="button" class="is-icon is-quiet" aria-label={label.to_owned()} title={label.to_owned()} data-testid={test} {onclick}>{ Icon::X.draw() }</button> }
    }

    /// A single-line text field.
    pub(super) fn line(&self, path: &str, label: &str, says: &str) -> Html {
        self.input(path, label, says, Input::Line(path.to_owned()))
    }

    /// A number field, omitted from the file when empty.
    pub(super) fn number(&self, path: &str, label: &str, says: &str) -> Html {
        self.input(path, label, says, Input::Number(path.to_owned()))
    }

    fn input(&self, path: &str, label: &str, says: &str, input: Input) -> Html {
        let id = id_of(path);
        let kind = if matches!(input, Input::Number(_)) { "number" } else { "text" };
        let value = input.text(self.editor.draft());
        let oninput = self.on_input(input);
        let is_wrong = self.fault(path).is_some();
        html! {
            <div key={path.to_owned()} class={classes!("blank", (kind == "number").then_some("short"))}>
                <label key="label" for={id.clone()}>{ label }</label>
                <input key="input" id={id.clone()} data-testid={id.clone()} type={kind} min="0" {value} {oninput}
                    aria-invalid={is_wrong.then_some("true")} aria-describedby={format!("{id}-says")} />
                { self.notes(path, says) }
            </div>
        }
    }

    /// A multi-line text field.
    pub(super) fn area(&self, path: &str, label: &str, says: &str, rows: u32) -> Html {
        self.lines(path, label, says, rows, Input::Area(path.to_owned()))
    }

    /// A list of texts, one per line.
    pub(super) fn list(&self, path: &str, label: &str, says: &str, rows: u32) -> Html {
        self.lines(path, label, says, rows, Input::List(path.to_owned()))
    }

    fn lines(&self, path: &str, label: &str, says: &str, rows: u32, input: Input) -> Html {
        let id = id_of(path);
        let value = input.text(self.editor.draft());
        let oninput = self.send.reform(move |event: InputEvent| {
            Message::Edit(Edit::Type(input.clone(), event.target_unchecked_into::<HtmlTextAreaElement>().value()))
        });
        let is_wrong = self.fault(path).is_some();
        html! {
            <div key={path.to_owned()} class="blank">
                <label key="label" for={id.clone()}>{ label }</label>
                <textarea key="input" id={id.clone()} data-testid={id.clone()} rows={rows.to_string()} {value} {oninput}
                    aria-invalid={is_wrong.then_some("true")} aria-describedby={format!("{id}-says")} />
                { self.notes(path, says) }
            </div>
        }
    }

    /// A field's error, or else its help text.
    fn notes(&self, path: &str, says: &str) -> Html {
        let id = format!("{}-says", id_of(path));
        match self.fault(path) {
            Some(fault) => {
                html! { <small key="says" {id} class="field-error" data-testid={format!("{}-fault", id_of(path))}>{ fault }</small> }
            }
            None => html! { <small key="says" {id}>{ says }</small> },
        }
    }

    /// A field's error. Empty fields are only reported after a check.
    pub(super) fn fault(&self, path: &str) -> Option<String> {
        let (_, message) = self.editor.reading.faults.iter().find(|(field, _)| field == path)?;
        let is_empty = self.manuscript().said(path).trim().is_empty();
        match (is_empty, self.editor.is_checked) {
            (true, false) => None,
            (true, true) if takes_text(self.manuscript(), path) => Some("Not written yet.".to_owned()),
            _ => Some(sentence(message)),
        }
    }

    /// The last check's findings for a part, such as `solution 1`.
    pub(super) fn findings(&self, part: &str) -> Html {
        let complaints = self.editor.findings.iter().flat_map(|findings| &findings.lint.complaints);
        let found: Vec<Html> = complaints
            .filter(|complaint| complaint.part == part)
            .enumerate()
            .map(|(index, complaint)| html! { <li key={index}>{ sentence(&complaint.message) }</li> })
            .collect();
        if found.is_empty() {
            Html::default()
        } else {
            html! { <ul key="found" class="field-error">{ for found }</ul> }
        }
    }
}
