//! The control that places each server in one of the zones that exist.

use replicarium_engine::sim::{ServerId, ZoneId};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::design::Design;
use crate::policy::rows::Setting;

fn letter(zone: ZoneId) -> String {
    char::from(b'A' + zone.0).to_string()
}

/// `change` takes the setting's key and the zones of all servers.
pub(super) fn draw(design: &Design, setting: &Setting, change: &Callback<(String, String)>) -> Html {
    let placed = &design.scenario.settings.servers;
    let names = design.scenario.names();
    let server = |(number, own): (u16, &ZoneId)| {
        let key = setting.key.clone();
        let letters: Vec<String> = placed.iter().copied().map(letter).collect();
        let onchange = change.reform(move |event: Event| {
            let mut letters = letters.clone();
            letters[usize::from(number - 1)] = event.target_unchecked_into::<HtmlSelectElement>().value();
            (key.clone(), letters.join(" "))
        });
        let option = |zone: &ZoneId| html! { <option key={zone.0} selected={zone == own}>{ letter(*zone) }</option> };
        html! {
            <label key={number}>{ names.apply(ServerId(number).to_string()) }
                <select data-testid={format!("zone-of-{number}")} {onchange}>{ for design.zones.iter().map(option) }</select>
            </label>
        }
    };
    html! {
        <fieldset key={setting.key.clone()} class="control placement">
            <legend>{ &setting.label }</legend>
            { for (1..).zip(placed).map(server) }
        </fieldset>
    }
}
