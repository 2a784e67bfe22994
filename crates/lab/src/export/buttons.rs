//! The rows of the Share dialog that save a picture or the run's data.

use replicarium_player::view::save::{self, Format};
use replicarium_player::view::share::Host;
use yew::prelude::*;

use crate::act::{Act, Export, ExportAct};

pub(crate) fn draw(host: Host, act: &Callback<Act>) -> Html {
    let start = act.reform(|export| Act::Export(ExportAct::Start(export)));
    let picture = start.reform(|format| match format {
        Format::Png => Export::Png,
        Format::Svg => Export::Svg,
    });
    let button = |export: Export, id: &'static str, label: &'static str| {
        html! { <button type="button" data-testid={id} onclick={start.reform(move |_| export)}>{ label }</button> }
    };
    html! {
        <>
            { save::row(&picture, "") }
            <div class="save-row" role="group" aria-labelledby="data-label">
                <p id="data-label">{ "The data of this run" }</p>
                { button(Export::JsonLines, "export-json-lines", "Save the events (JSON lines)") }
                { button(Export::Figures, "export-csv", "Save the metrics (CSV)") }
                if host == Host::Exercise { { button(Export::Scenario, "export-toml", "Save the scenario (TOML)") } }
            </div>
        </>
    }
}
