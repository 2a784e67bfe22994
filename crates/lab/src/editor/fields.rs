//! The editor's form controls. Each edits one field of the file and shows that field's error.

use replicarium_course::{Field, Manuscript};
use replicarium_stage::style::Icon;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::html::Scope;
use yew::prelude::*;

use super::{Editor, Message, Props};

/// The context for drawing any part of the editor.
pub(super) struct Form<'a> {
    pub(super) editor: &'a Editor,
    pub(super) link: &'a Scope<Editor>,
    pub(super) props: &'a Props,
}

/// Wraps an edit in a message.
pub(super) fn change(change: impl FnOnce(&mut Manuscript) + 'static) -> Message {
    Message::Change(Box::new(change))
}

/// Whether a text field is omitted from the file when empty.
fn is_optional(path: &str) -> bool {
    let name = path.rsplit('.').next().unwrap_or(path);
    path != "allow.because" && ["because", "belief", "see", "time", "speed", "challenge"].contains(&name)
}

/// The id of a field's element.
pub(super) fn id_of(path: &str) -> String {
    let plain = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
    format!("edit-{}", path.chars().map(plain).collect::<String>().trim_end_matches('-'))
}

impl Form<'_> {
    pub(super) fn manuscript(&self) -> &Manuscript {
        &self.editor.draft.manuscript
    }

    pub(super) fn button(
        &self,
        label: &str,
        test: &str,
        class: &'static str,
        make: impl Fn() -> Message + 'static,
    ) -> Html {
        let onclick = self.link.callback(move |_: MouseEvent| make());
        html! { <button key={test.to_owned()} type="button" {class} data-testid={test.to_owned()} {onclick}>{ label }</button> }
    }

    /// A button that removes a field or an entry.
    pub(super) fn remover(&self, label: &str, path: &str) -> Html {
        let test = format!("{}-remove", id_of(path));
        let path = path.to_owned();
        let onclick = self.link.callback(move |_: MouseEvent| {
            let path = path.clone();
            change(move |manuscript| manuscript.remove(&path))
        });
        html! { <button key="remove" type="button" class="is-icon is-quiet" aria-label={label.to_owned()} title={label.to_owned()} data-testid={test} {onclick}>{ Icon::X.draw() }</button> }
    }

    /// A single-line text field.
    pub(super) fn line(&self, path: &str, label: &str, says: &str) -> Html {
        self.input(path, label, says, "text", Field::Text)
    }

    /// A number field, omitted from the file when empty.
    pub(super) fn number(&self, path: &str, label: &str, says: &str) -> Html {
        self.input(path, label, says, "number", Field::Plain)
    }

    fn input(&self, path: &str, label: &str, says: &str, kind: &'static str, make: fn(String) -> Field) -> Html {
        let id = id_of(path);
        let value = self.manuscript().said(path).to_owned();
        let oninput = {
            let path = path.to_owned();
            self.link.callback(move |event: InputEvent| {
                let path = path.clone();
                let text = event.target_unchecked_into::<HtmlInputElement>().value();
                let is_removable = kind == "number" || is_optional(&path);
                change(move |manuscript| match text.trim() {
                    "" if is_removable => manuscript.remove(&path),
                    _ => manuscript.set(&path, make(text)),
                })
            })
        };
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
        let value = self.manuscript().said(path).to_owned();
        let path_of = path.to_owned();
        self.lines(path, label, says, rows, value, move |manuscript, text| manuscript.set(&path_of, Field::Text(text)))
    }

    /// A list of texts, one per line.
    pub(super) fn list(&self, path: &str, label: &str, says: &str, rows: u32) -> Html {
        let entries: Vec<&str> = self.manuscript().entries(path).iter().map(Field::said).collect();
        let path_of = path.to_owned();
        self.lines(path, label, says, rows, entries.join("\n"), move |manuscript, text| {
            if text.is_empty() {
                manuscript.remove(&path_of);
            } else {
                manuscript.set(&path_of, Field::List(text.split('\n').map(Field::text).collect()));
            }
        })
    }

    fn lines(
        &self,
        path: &str,
        label: &str,
        says: &str,
        rows: u32,
        value: String,
        set: impl Fn(&mut Manuscript, String) + Clone + 'static,
    ) -> Html {
        let id = id_of(path);
        let oninput = self.link.callback(move |event: InputEvent| {
            let set = set.clone();
            let text = event.target_unchecked_into::<HtmlTextAreaElement>().value();
            change(move |manuscript| set(manuscript, text))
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
            (true, true) if self.editor.draft.takes_text(path) => Some("Not written yet.".to_owned()),
            _ => Some(sentence(message)),
        }
    }

    /// The last check's findings for a part, such as `solution 1`.
    pub(super) fn findings(&self, part: &str) -> Html {
        let complaints = self.editor.lint.iter().flat_map(|lint| &lint.complaints);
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

/// Capitalizes a message and ends it with a period. It leaves out the file's syntax, which the editor hides.
pub(super) fn sentence(message: &str) -> String {
    let message = message.split(", since the kind is ").next().unwrap_or(message);
    let message = message.replace("[[…", "").replace("[[", "").replace("]]", "");
    let mut letters = message.trim_end_matches('.').chars();
    let first = letters.next().map_or_default(|letter| letter.to_uppercase().to_string());
    format!("{first}{}.", letters.as_str())
}
