//! The control for one setting: a label, a suitable input, and a sentence about the trade-off.

use web_sys::{HtmlElement, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::reading;
use super::rows::{Choice, Live, Setting, Widget};
use crate::browser::dom;
use crate::glossary::explained;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) setting: Setting,
    /// The pending value, if it differs from the current one.
    pub(crate) pending: Option<String>,
    /// Whether an exercise locks the setting.
    pub(crate) is_locked: bool,
    /// Takes the key and the new value.
    pub(crate) change: Callback<(String, String)>,
}

/// The display name of a value.
pub(crate) fn label_of(setting: &Setting, value: &str) -> String {
    let found = setting.choices.iter().find(|choice| choice.value == value);
    found.map_or_else(|| value.to_owned(), |choice| choice.label.clone())
}

/// The id of a setting's control, for its label and for tests.
fn id_of(key: &str) -> String {
    let plain = |letter: char| if letter.is_ascii_alphanumeric() { letter } else { '-' };
    format!("set-{}", key.chars().map(plain).collect::<String>())
}

#[component]
pub(crate) fn Control(props: &Props) -> Html {
    let Props { setting, pending, is_locked, change } = props;
    let value = pending.as_ref().unwrap_or(&setting.now);
    let id = id_of(&setting.key);
    let help = format!("{id}-says");
    let was = pending.as_ref().map(|_| label_of(setting, &setting.now));
    let only = pending.is_some() && setting.live == Live::Beginning;
    names::shown(html! {
        <div class={classes!("control", was.is_some().then_some("changed"))} data-testid={id.clone()} data-value={value.clone()}>
            { named(setting, was.as_deref(), &id, *is_locked) }
            if *is_locked {
                <span key="input" class="locked-value">{ label_of(setting, value) }</span>
            } else {
                { input(setting, value, &id, change) }
            }
            <p key="says" id={help}>
                { &setting.help }
                if *is_locked {
                    <b>{ " Locked here." }</b>
                }
                if only {
                    <b>{ " Requires a rerun." }</b>
                }
            </p>
        </div>
    })
}

/// The label. A native field gets a `<label>`, which focuses it on click. Other labels explain their glossary terms.
fn named(setting: &Setting, was: Option<&str>, id: &str, is_locked: bool) -> Html {
    let label = format!("{id}-label");
    let was = was.map(|was| html! { <small class="was">{ format!(" was {was}") }</small> });
    match setting.widget {
        Widget::List | Widget::Text if !is_locked => html! {
            <label key="label" class="control-label" id={label} for={id.to_owned()}>{ explained(&setting.label, 0) }{ for was }</label>
        },
        Widget::List | Widget::Text | Widget::Segments | Widget::Switch | Widget::Steps => html! {
            <span key="label" class="control-label" id={label}>{ explained(&setting.label, 1) }{ for was }</span>
        },
    }
}

fn input(setting: &Setting, value: &str, id: &str, change: &Callback<(String, String)>) -> Html {
    let labels = LabelIds { label: format!("{id}-label"), help: format!("{id}-says") };
    match setting.widget {
        Widget::Segments => segments(setting, value, id, labels, change),
        Widget::Switch => switch(setting, value, id, labels, change),
        Widget::Steps => steps(setting, value, id, labels, change),
        Widget::List => list(setting, value, id, labels, change),
        Widget::Text => text(setting, value, id, labels, change),
    }
}

/// The IDs of the elements that name and describe a control.
struct LabelIds {
    label: String,
    help: String,
}

fn emit(change: &Callback<(String, String)>, key: &str, value: &str) -> Callback<MouseEvent> {
    let change = change.clone();
    let key = key.to_owned();
    let value = value.to_owned();
    Callback::from(move |_: MouseEvent| change.emit((key.clone(), value.clone())))
}

/// A segmented control. It is a single tab stop, and the arrow keys move between values.
fn segments(
    setting: &Setting,
    value: &str,
    id: &str,
    LabelIds { label, help }: LabelIds,
    change: &Callback<(String, String)>,
) -> Html {
    let at = setting.choices.iter().position(|choice| choice.value == value).unwrap_or(0);
    let onkeydown = {
        let change = change.clone();
        let setting = setting.clone();
        let id = id.to_owned();
        Callback::from(move |event: KeyboardEvent| {
            let count = setting.choices.len();
            let to = match event.key().as_str() {
                "ArrowRight" | "ArrowDown" => (at + 1) % count,
                "ArrowLeft" | "ArrowUp" => (at + count - 1) % count,
                "Home" => 0,
                "End" => count - 1,
                _ => return,
            };
            event.prevent_default();
            dom::focus(&format!("[data-testid=\"{id}\"] [data-choice=\"{to}\"]"));
            change.emit((setting.key.clone(), setting.choices[to].value.clone()));
        })
    };
    html! {
        <span key="input" class="segments" role="radiogroup" aria-labelledby={label} aria-describedby={help} {onkeydown}>
            { for setting.choices.iter().enumerate().map(|(index, choice)| html! {
                <button key={choice.value.clone()} type="button" role="radio" aria-checked={(index == at).to_string()}
                    tabindex={if index == at { "0" } else { "-1" }} data-choice={index.to_string()}
                    onclick={emit(change, &setting.key, &choice.value)}>{ &choice.label }</button>
            }) }
        </span>
    }
}

fn switch(
    setting: &Setting,
    value: &str,
    id: &str,
    LabelIds { label, help }: LabelIds,
    change: &Callback<(String, String)>,
) -> Html {
    let is_on = value == "true";
    let other = if is_on { "false" } else { "true" };
    html! {
        <button key="input" type="button" class="switch is-quiet" role="switch" aria-checked={is_on.to_string()} id={id.to_owned()}
            aria-labelledby={label} aria-describedby={help} onclick={emit(change, &setting.key, other)}>
            <span>{ if is_on { "on" } else { "off" } }</span>
        </button>
    }
}

/// A stepper with minus and plus buttons, which also responds to the arrow keys.
fn steps(
    setting: &Setting,
    value: &str,
    id: &str,
    LabelIds { label, help }: LabelIds,
    change: &Callback<(String, String)>,
) -> Html {
    let at = setting.choices.iter().position(|choice| choice.value == value).unwrap_or(0);
    let shown = setting.choices.get(at).map_or("", |choice| choice.label.as_str()).to_owned();
    let button = |name: &'static str, sign: &'static str, to: Option<&Choice>| {
        let onclick = to.map(|choice| emit(change, &setting.key, &choice.value));
        html! {
            <button key={name} type="button" tabindex="-1" aria-label={format!("{}: {name}", setting.label)} data-step={name}
                disabled={to.is_none()} {onclick}>{ sign }</button>
        }
    };
    let onkeydown = {
        let change = change.clone();
        let setting = setting.clone();
        Callback::from(move |event: KeyboardEvent| {
            let last = setting.choices.len() - 1;
            let to = match event.key().as_str() {
                "ArrowRight" | "ArrowUp" => (at + 1).min(last),
                "ArrowLeft" | "ArrowDown" => at.saturating_sub(1),
                "Home" => 0,
                "End" => last,
                _ => return,
            };
            event.prevent_default();
            change.emit((setting.key.clone(), setting.choices[to].value.clone()));
        })
    };
    html! {
        <span key="input" class="steps">
            <span key="value" role="spinbutton" tabindex="0" id={id.to_owned()} aria-labelledby={label} aria-describedby={help}
                aria-valuenow={at.to_string()} aria-valuemin="0" aria-valuemax={(setting.choices.len() - 1).to_string()}
                aria-valuetext={shown.clone()} {onkeydown}>{ &shown }</span>
            { button("less", "−", at.checked_sub(1).and_then(|before| setting.choices.get(before))) }
            { button("more", "+", setting.choices.get(at + 1)) }
        </span>
    }
}

fn list(
    setting: &Setting,
    value: &str,
    id: &str,
    LabelIds { label, help }: LabelIds,
    change: &Callback<(String, String)>,
) -> Html {
    let onchange = {
        let change = change.clone();
        let key = setting.key.clone();
        Callback::from(move |event: Event| {
            let field: HtmlSelectElement = event.target_unchecked_into();
            change.emit((key.clone(), field.value()));
        })
    };
    html! {
        <select key="input" id={id.to_owned()} aria-labelledby={label} aria-describedby={help} {onchange}>
            { for setting.choices.iter().map(|choice| html! {
                <option key={choice.value.clone()} value={choice.value.clone()} selected={choice.value == value}>{ &choice.label }</option>
            }) }
        </select>
    }
}

fn text(
    setting: &Setting,
    value: &str,
    id: &str,
    LabelIds { label, help }: LabelIds,
    change: &Callback<(String, String)>,
) -> Html {
    let onchange = {
        let change = change.clone();
        let key = setting.key.clone();
        Callback::from(move |event: Event| {
            let field: HtmlInputElement = event.target_unchecked_into();
            change.emit((key.clone(), field.value()));
        })
    };
    html! {
        <input key="input" type="text" id={id.to_owned()} value={value.to_owned()} autocomplete="off" spellcheck="false"
            aria-labelledby={label} aria-describedby={help} {onchange} />
    }
}

/// After the next render, expands a setting's section and focuses its control.
pub(crate) fn show_later(key: &str) {
    let control = format!("[data-testid='{}']", id_of(key));
    gloo::timers::callback::Timeout::new(0, move || {
        if let Some(section) = dom::find(&control).and_then(|found| found.closest("details").ok().flatten()) {
            section.set_attribute("open", "").ok();
        }
        dom::focus(&format!("{control} > :is(button, select, input), {control} > :not(.control-label) [tabindex='0']"));
    })
    .forget();
}

/// The value as [`replicarium_scenario::Scenario::set`] takes it.
pub(crate) fn written(setting: &Setting, value: &str) -> String {
    if setting.widget == Widget::Text { reading::zones(value) } else { value.to_owned() }
}

/// Focuses the editor's first control, unless the focus is already inside the editor.
pub(crate) fn focus_first(root: &NodeRef) {
    let root = root.cast::<HtmlElement>().filter(|root| !root.contains(dom::focused().as_deref()));
    let first = root.and_then(|root| root.query_selector("header .close").ok().flatten());
    if let Some(first) = first.and_then(|first| wasm_bindgen::JsCast::dyn_into::<HtmlElement>(first).ok()) {
        first.focus().ok();
    }
}
