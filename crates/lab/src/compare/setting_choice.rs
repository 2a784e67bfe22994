//! The form that picks another value for one setting.

use std::sync::Arc;

use replicarium_engine::world::WorldSettings;
use replicarium_scenario::{Override, Scenario, override_from_line};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::redesign::changed;
use crate::policy::rows::{self, Section, Setting};

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) scenario: Arc<Scenario>,
    /// The settings in effect.
    pub(super) settings: WorldSettings,
    /// The first choice, as in `protocol.acks = none`.
    pub(super) line: String,
    /// Gets a line with which the scenario can run.
    pub(super) choose: Callback<String>,
}

#[component]
pub(super) fn SettingChoice(Props { scenario, settings, line, choose }: &Props) -> Html {
    let sections = use_memo((), |()| sections(settings, scenario));
    let chosen = use_state(|| override_from_line(line));
    let error = use_state(|| None::<String>);
    let mut settings = sections.iter().flat_map(|section| &section.settings);
    let named = settings.clone().find(|setting| chosen.as_ref().is_some_and(|chosen| chosen.key == setting.key));
    let Some(setting) = named.or_else(|| settings.next()) else { return Html::default() };
    let others = || setting.choices.iter().filter(|choice| choice.value != setting.now);
    let named = others().find(|choice| chosen.as_ref().is_some_and(|chosen| chosen.value == choice.value));
    let Some(value) = named.or_else(|| others().next()) else { return Html::default() };

    let select = {
        let chosen = chosen.setter();
        let error = error.setter();
        Callback::from(move |choice: Override| {
            chosen.set(Some(choice));
            error.set(None);
        })
    };
    let selected = |event: Event| event.target_unchecked_into::<HtmlSelectElement>().value();
    let on_setting = select.reform(move |event| Override { key: selected(event), value: String::new() });
    let key = setting.key.clone();
    let on_value = select.reform(move |event| Override { key: key.clone(), value: selected(event) });
    let onsubmit = {
        let line = format!("{} = {}", setting.key, value.value);
        let scenario = Arc::clone(scenario);
        let choose = choose.clone();
        let error = error.setter();
        move |event: SubmitEvent| {
            event.prevent_default();
            match changed(&scenario, &line) {
                Ok(_) => choose.emit(line.clone()),
                Err(message) => error.set(Some(message)),
            }
        }
    };
    html! {
        <form {onsubmit}>
            <select aria-label="Setting" data-testid="pick-setting" onchange={on_setting}>
                { for sections.iter().map(|section| options(section, setting)) }
            </select>
            // A new list forgets what the user chose in the old one.
            <>{ html! {
                <select key={setting.key.clone()} aria-label="Its new value" data-testid="pick-value" onchange={on_value}>
                    { for others().map(|choice| html! { <option value={choice.value.clone()} selected={choice == value}>{ &choice.label }</option> }) }
                </select>
            } }</>
            <button class="next" data-testid="pick-setting-go">{ "Use it" }</button>
            if let Some(error) = &*error {
                <p class="error-message" role="alert" data-testid="choose-error">{ error }</p>
            }
        </form>
    }
}

/// The settings that have another value to choose.
fn sections(settings: &WorldSettings, scenario: &Scenario) -> Vec<Section> {
    let mut sections = rows::sections(settings, scenario);
    for section in &mut sections {
        section.settings.retain(|setting| setting.choices.iter().any(|choice| choice.value != setting.now));
    }
    sections.retain(|section| !section.settings.is_empty());
    sections
}

fn options(section: &Section, chosen: &Setting) -> Html {
    let option = |setting: &Setting| {
        html! { <option value={setting.key.clone()} selected={setting.key == chosen.key}>{ &setting.label }</option> }
    };
    html! { <optgroup label={section.title.clone()}>{ for section.settings.iter().map(option) }</optgroup> }
}
