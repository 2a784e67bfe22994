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

const ROWS: [ExportRow; 3] = [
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
];

fn picture_row(view: View) -> ExportRow {
    let (title, description) = match view {
        View::Table => ("The table", "The table as it looks now, with its caption and all its files."),
        View::Stage => ("The stage", "The stage as it looks now, in the current theme."),
        View::SpaceTime => {
            ("The space-time diagram", "The visible part of the diagram, in light colours for printing.")
        }
    };
    let formats = &[
        Format { export: Export::Svg, label: "SVG", slug: "svg" },
        Format { export: Export::Png, label: "PNG", slug: "png" },
    ];
    ExportRow { title, description, formats }
}

pub(crate) fn draw(view: View, act: &Callback<Act>) -> Html {
    let picture = picture_row(view);
    let rows = ROWS.iter().chain([&picture]).map(|ExportRow { title, description, formats }| {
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
