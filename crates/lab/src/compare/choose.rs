//! The dialog for choosing one of the two runs.

use std::sync::Arc;

use replicarium_engine::world::WorldSettings;
use replicarium_scenario::Scenario;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::redesign::another_setting;
use super::setting_choice::SettingChoice;
use super::{Move, Pick};
use crate::act::Act;
use crate::act::compare::Cluster;
use crate::browser::saved_runs::Entry;
use crate::dialogs::modal::Modal;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) side: Side,
    /// The current choice.
    pub(crate) pick: Pick,
    /// The scenario of the other side's run, and the settings at its end.
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) settings: WorldSettings,
    /// The name of the run from which the comparison was opened.
    pub(crate) here: String,
    /// The other branches, with their names.
    pub(crate) branches: Vec<(BranchId, String)>,
    /// The titles of the scenario's variations.
    pub(crate) variations: Vec<String>,
    pub(crate) saved: Vec<Entry>,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn Choose(Props { side, pick, scenario, settings, here, branches, variations, saved, act }: &Props) -> Html {
    let side = *side;
    let other = side.other().letter();
    let choose = act.reform(move |pick| Act::Compare(Move::Pick(side, pick)));
    let line = if let Pick::Setting(line) = pick { line.clone() } else { another_setting(scenario) };
    let run = |key: String, name: &str, note: &'static str, own: Pick| {
        let is_chosen = own == *pick;
        let onclick = choose.reform(move |_| own.clone());
        html! {
            <button key={key.clone()} class="is-row" {onclick} aria-pressed={is_chosen.to_string()} data-testid={format!("pick-{key}")}>
                <b>{ name.to_owned() }</b><small>{ note }</small>
            </button>
        }
    };
    let cluster = |entry: &Entry| {
        let chosen = entry.clone();
        let onclick = act.reform(move |_| Act::Compare(Move::PickSaved(side, chosen.clone())));
        html! {
            <button key={entry.id.clone()} class="is-row" data-testid="pick-saved" {onclick}>
                <b dir="auto">{ &entry.title }</b><small>{ entry.date() }</small>
            </button>
        }
    };
    let onchange = {
        let choose = choose.clone();
        move |event: Event| {
            if let Some(scenario) = Scenario::by_slug(&event.target_unchecked_into::<HtmlSelectElement>().value()) {
                let name = scenario.title().to_owned();
                choose.emit(Pick::Cluster(Cluster::new(name, scenario)));
            }
        }
    };
    html! {
        <Modal title={format!("Change {}", side.letter())} is_foreign=true act={act.clone()}>
            <div class="choose-world">
                <h3>{ format!("The design of {other}, with one other setting") }</h3>
                <SettingChoice scenario={scenario.clone()} settings={settings.clone()} {line} choose={choose.reform(Pick::Setting)} />
                <h3>{ format!("Another cluster, under the writes and faults of {other}") }</h3>
                <select aria-label="The cluster of an example" data-testid="pick-scenario" {onchange}>
                    <option value="" selected=true>{ "The cluster of an example…" }</option>
                    <>{ for Scenario::listed().iter().map(|(slug, title)| html! { <option key={*slug} value={*slug}>{ *title }</option> }) }</>
                </select>
                <div class="saved-clusters">{ for saved.iter().map(cluster) }</div>
                <h3>{ "Another run, with its own writes and faults" }</h3>
                { run("here".to_owned(), here, "the current run", Pick::Here) }
                <>{ for branches.iter().map(|(id, name)| run(format!("branch-{}", id.0), name, "a branch", Pick::Branch(*id))) }</>
                <>{ for (1..).zip(variations).map(|(number, title)| run(format!("try-{number}"), title, "a variation", Pick::Variation(number))) }</>
            </div>
        </Modal>
    }
}
