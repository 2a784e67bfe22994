//! The export dialog.

use yew::prelude::*;

use super::modal::Modal;
use crate::act::spacetime::View;
use crate::act::{Act, Export};

/// An export's title, description and file formats.
type ExportRow = (&'static str, &'static str, &'static [(Export, &'static str, &'static str)]);

const ROWS: [ExportRow; 5] = [
    (
        "The run",
        "Every event so far, one object per line, with its time, cause and description.",
        &[(Export::JsonLines, "JSON lines", "json-lines")],
    ),
    ("The metrics", "Every measurement so far, with its name, value and unit.", &[(Export::Figures, "CSV", "csv")]),
    ("The scenario", "A file that you can open again, edit, or run as a test.", &[(Export::Scenario, "TOML", "toml")]),
    (
        "The stage",
        "The stage as it looks now, in the current theme.",
        &[(Export::Svg(View::Stage), "SVG", "stage-svg"), (Export::Png(View::Stage), "PNG", "stage-png")],
    ),
    (
        "The space-time diagram",
        "The visible part of the diagram, in light colours for printing.",
        &[(Export::Svg(View::SpaceTime), "SVG", "diagram-svg"), (Export::Png(View::SpaceTime), "PNG", "diagram-png")],
    ),
];

pub(crate) fn draw(act: &Callback<Act>) -> Html {
    let rows = ROWS.iter().map(|(title, description, kinds)| {
        let buttons = kinds.iter().map(|(what, label, slug)| {
            let act = act.clone();
            let what = *what;
            let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Export(what)));
            html! {
                <button key={*slug} data-testid={format!("export-{slug}")} aria-label={format!("{title} as {label}")} {onclick}>{ *label }</button>
            }
        });
        html! {
            <li key={*title}>
                <span key="what"><b>{ *title }</b><small>{ *description }</small></span>
                <span key="kinds" class="kinds">{ for buttons }</span>
            </li>
        }
    });
    html! {
        <Modal key="export" title="Export" act={act.clone()}>
            <ul key="rows" class="exports">{ for rows }</ul>
        </Modal>
    }
}
