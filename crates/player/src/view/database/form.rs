//! The choice of a system, and its settings.

use replicarium_systems::{Configuration, Kind, Reading, Setting, Support, System};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::text::with_code;

/// A setting's name, and a valid value.
pub(super) type Change = (&'static str, String);

/// The option that turns a list into a text field.
const OTHER: &str = "Other…";

pub(super) fn systems(current: System, chosen: &Callback<System>) -> Html {
    let button = |system: System| {
        html! {
            <button type="button" class={(system == current).then_some("next")} aria-pressed={(system == current).to_string()}
                data-testid={format!("system-{}", system.name())} onclick={chosen.reform(move |_| system)}>{ system.title() }</button>
        }
    };
    html! { <div class="systems" role="group" aria-label="System">{ for System::LIST.iter().copied().map(button) }</div> }
}

pub(super) fn settings(reading: &Reading, changed: &Callback<Change>) -> Html {
    let configuration = &reading.configuration;
    let is_changed = |setting: &&Setting| configuration.text(setting.name) != setting.default;
    let system = configuration.system();
    let shown = system.settings().iter().filter(|setting| setting.support != Support::Ignored || is_changed(setting));
    let (main, others): (Vec<&Setting>, Vec<&Setting>) = shown.partition(|setting| setting.is_main);
    let summary = match others.iter().copied().filter(is_changed).count() {
        0 => "More settings".to_owned(),
        count => format!("More settings ({count} changed)"),
    };
    let field = |setting: &'static Setting| {
        let key = format!("{} {}", system.name(), setting.name);
        html! { <Field {key} prefix="setting" origin={reading.origin(setting.name).name()} {setting} configuration={configuration.clone()} changed={changed.clone()} /> }
    };
    html! {
        <>
            <div class="fields">{ for main.into_iter().map(field) }</div>
            <details>
                <summary data-testid="more-settings">{ summary }</summary>
                <div class="fields">{ for others.into_iter().map(field) }</div>
            </details>
        </>
    }
}

/// The fields of these settings alone.
pub(super) fn questions(configuration: &Configuration, names: &[&'static str], changed: &Callback<Change>) -> Html {
    let field = |setting: &'static Setting| html! { <Field key={setting.name} prefix="question" origin="" {setting} configuration={configuration.clone()} changed={changed.clone()} /> };
    names.iter().filter_map(|name| configuration.system().setting(name)).map(field).collect()
}

#[derive(PartialEq, Properties)]
struct Props {
    setting: &'static Setting,
    configuration: Configuration,
    changed: Callback<Change>,
    /// The start of its control's ID.
    prefix: &'static str,
    /// Where its value comes from, or nothing.
    origin: &'static str,
}

#[function_component]
fn Field(Props { setting, configuration, changed, prefix, origin }: &Props) -> Html {
    let name = setting.name;
    let value = configuration.text(setting.name).to_owned();
    let control = use_node_ref();
    let is_typed = use_state_eq(|| false);
    let error = use_state_eq(String::new);
    // Attributes don't change a control once it has been used.
    use_effect_with((value.clone(), *is_typed), {
        let control = control.clone();
        let error = error.clone();
        move |(value, _)| {
            control.get().map(|control| js_sys::Reflect::set(&control, &"value".into(), &value.into()));
            error.set(String::new());
        }
    });
    use_effect_with((control.clone(), *is_typed), |(control, is_typed)| {
        if *is_typed && let Some(input) = control.cast::<HtmlInputElement>() {
            input.focus().ok();
        }
    });
    let set = {
        let configuration = configuration.clone();
        let changed = changed.clone();
        let is_typed = is_typed.clone();
        let error = error.clone();
        Callback::from(move |text: String| {
            let mut configuration = configuration.clone();
            if text == OTHER {
                is_typed.set(true);
            } else if let Err(cause) = configuration.set(name, &text) {
                error.set(format!("Not applied: {cause}"));
            } else {
                error.set(String::new());
                changed.emit((name, text));
            }
        })
    };
    let id = format!("{prefix}-{name}");
    let control = if *is_typed {
        let onchange = set.reform(|event: Event| event.target_unchecked_into::<HtmlInputElement>().value());
        html! { <input id={id.clone()} spellcheck="false" aria-invalid={(!error.is_empty()).to_string()} ref={control} {onchange} /> }
    } else {
        let own = Some(value.as_str()).filter(|value| !setting.choices.contains(value));
        let other = if matches!(setting.kind, Kind::Flag | Kind::Choice) { None } else { Some(OTHER) };
        let option = |choice: &str| {
            html! { <option key={choice} value={choice.to_owned()} selected={choice == value}>{ if choice.is_empty() { "(empty)" } else { choice } }</option> }
        };
        let onchange = set.reform(|event: Event| event.target_unchecked_into::<HtmlSelectElement>().value());
        let choices = setting.choices.iter().copied().chain(own).chain(other);
        html! { <select id={id.clone()} ref={control} {onchange}>{ for choices.map(option) }</select> }
    };
    html! {
        <div>
            <label for={id}>{ name }</label>
            { control }
            <small><b class="origin">{ *origin }</b>{ setting.about }</small>
            <small class="bad" role="alert">{ with_code(&error) }</small>
        </div>
    }
}
