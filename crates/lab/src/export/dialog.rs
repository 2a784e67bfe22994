//! The export dialog.

use yew::prelude::*;

use crate::act::spacetime::View;
use crate::act::{Act, Export, ExportAct};
use crate::dialogs::modal::Modal;

struct ExportRow {
    title: &'static str,
    description: &'static str,
    formats: &'static [Format],
}

struct Format {
    export: Export,
    label: &'static str,
    slug: &'static str,
}

const ROWS: [ExportRow; 5] = [
    ExportRow {
        title: "The run",
        description: "Every event so far, one object per line, with its time, cause and description.",
        formats: &[Format { export: Export::JsonLines, label: "JSON lines", slug: "json-lines" }],
    },
    ExportRow {
        title: "The metrics",
        description: "Every measurement so far, with its name, value and unit.",
        formats: &[Format { export: Export::Figures, label: "CSV", slug: "csv" }],
    },
    ExportRow {
        title: "The scenario",
        description: "A file that you can open again, edit, or run as a test.",
        formats: &[Format { export: Export::Scenario, label: "TOML", slug: "toml" }],
    },
    ExportRow {
        title: "The stage",
        description: "The stage as it looks now, in the current theme.",
        formats: &[
            Format { export: Export::Svg(View::Stage), label: "SVG", slug: "stage-svg" },
            Format { export: Export::Png(View::Stage), label: "PNG", slug: "stage-png" },
        ],
    },
    ExportRow {
        title: "The space-time diagram",
        description: "The visible part of the diagram, in light colours for printing.",
        formats: &[
            Format { export: Export::Svg(View::SpaceTime), label: "SVG", slug: "diagram-svg" },
            Format { export: Export::Png(View::SpaceTime), label: "PNG", slug: "diagram-png" },
        ],
    },
];

pub(crate) fn draw(act: &Callback<Act>) -> Html {
    let rows = ROWS.iter().map(|ExportRow { title, description, formats }| {
        let buttons = formats.iter().map(|Format { export, label, slug }| {
            let act = act.clone();
            let export = *export;
            let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Export(ExportAct::Start(export))));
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
