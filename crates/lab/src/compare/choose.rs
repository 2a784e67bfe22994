//! The dialog for choosing one of the two runs.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::setting_choice::SettingChoice;
use super::state::another_setting;
use super::{Move, Pick};
use crate::act::Act;
use crate::dialogs::modal::Modal;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) side: Side,
    /// The current choice.
    pub(crate) pick: Pick,
    /// The scenario of the run from which the comparison was opened.
    pub(crate) scenario: Arc<Scenario>,
    /// The name of that run.
    pub(crate) here: String,
    /// The other branches, with their names.
    pub(crate) branches: Vec<(BranchId, String)>,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn Choose(Props { side, pick, scenario, here, branches, act }: &Props) -> Html {
    let side = *side;
    let choose = act.reform(move |pick| Act::Compare(Move::Pick(side, pick)));
    let line = if let Pick::Setting(line) = pick { line.clone() } else { another_setting(scenario) };
    let shown = if let Pick::Scenario(slug) = pick { slug } else { scenario.slug() };
    let onchange =
        choose.reform(|event: Event| Pick::Scenario(event.target_unchecked_into::<HtmlSelectElement>().value()));
    let option = |key: String, name: String, note: &str, own: Pick| {
        let is_chosen = own == *pick;
        let onclick = choose.reform(move |_| own.clone());
        html! {
            <li key={key.clone()}>
                <button {onclick} aria-pressed={is_chosen.to_string()} data-testid={format!("pick-{key}")}>
                    <b>{ name }</b><small>{ note.to_owned() }</small>
                </button>
            </li>
        }
    };
    let is_listed = Scenario::listed().iter().any(|(slug, _)| *slug == shown);
    html! {
        <Modal title={format!("Choose run {}", side.letter())} act={act.clone()}>
            <div class="choose-world">
                <h3 key="runs">{ "An existing run" }</h3>
                <ul key="list">
                    { option("here".to_owned(), "The current run".to_owned(), here, Pick::Here) }
                    { for branches.iter().map(|(id, name)| option(format!("branch-{}", id.0), name.clone(), "another branch", Pick::Branch(*id))) }
                </ul>
                if !scenario.tries.is_empty() {
                    <h3 key="tries">{ "A variation of this scenario" }</h3>
                    <ul key="variations">
                        { for (1..).zip(&scenario.tries).map(|(number, tried)| {
                            option(format!("try-{number}"), tried.title.clone(), &tried.note, Pick::Variation(number))
                        }) }
                    </ul>
                }
                <h3 key="setting">{ "This scenario with a different setting" }</h3>
                <SettingChoice key="form" scenario={scenario.clone()} {line} choose={choose.reform(Pick::Setting)} />
                <h3 key="other">{ "Another scenario with the same seed" }</h3>
                <select key="scenarios" aria-label="Scenario" data-testid="pick-scenario" {onchange}>
                    if !is_listed {
                        <option key="none" value="" selected=true>{ "Choose one…" }</option>
                    }
                    { for Scenario::listed().iter().map(|(slug, title)| html! {
                        <option key={*slug} value={*slug} selected={*slug == shown}>{ *title }</option>
                    }) }
                </select>
            </div>
        </Modal>
    }
}
