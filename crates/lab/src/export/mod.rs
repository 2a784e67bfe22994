//! Exports the run, its metrics, its scenario and images of its views.

pub(crate) mod buttons;
mod events;

use replicarium_engine::sim::Content;
use replicarium_report as report;
use replicarium_session::Session;
use replicarium_stage::export::Drawing;
use replicarium_table::origin;
use yew::prelude::*;

use self::events::EventExport;
use crate::act::spacetime::View;
use crate::act::{Act, Export, ExportAct};
use crate::browser::{files, slice};
use crate::effect::{Effect, Effects};
use crate::spacetime;

pub(crate) struct ExportSource<'a> {
    pub(crate) session: &'a Session,
    /// `None` during a comparison.
    pub(crate) view: Option<View>,
    pub(crate) draw_cluster: &'a dyn Fn() -> Option<Drawing>,
}

#[derive(Default)]
pub(crate) struct Exporter {
    events: Option<EventExport>,
}

impl Exporter {
    pub(crate) fn is_busy(&self) -> bool {
        self.events.is_some()
    }

    /// Returns whether to render.
    pub(crate) fn update(&mut self, act: ExportAct, source: &ExportSource<'_>, out: &mut Effects) -> bool {
        match act {
            ExportAct::Start(format) => self.start(format, source, out),
            ExportAct::Slice => return self.slice(out),
            ExportAct::Cancel => {
                if let Some(export) = self.events.take() {
                    out.info(format!("Cancelled. {} was not saved.", export.name()));
                }
            }
            ExportAct::PngReady(name, blob) => match blob.and_then(|blob| files::download_blob(&name, blob.into())) {
                Some(()) => out.info(format!("Saved {name}.")),
                None => out.error(format!("The browser can't create {name}.")),
            },
        }
        true
    }

    fn start(&mut self, format: Export, source: &ExportSource<'_>, out: &mut Effects) {
        out.push(Effect::HideDialog);
        let session = source.session;
        let slug = origin::file_stem(session);
        match format {
            Export::JsonLines => {
                self.events = Some(EventExport::new(format!("{slug}.jsonl"), session));
                self.slice(out);
            }
            Export::Figures => save(&format!("{slug}-figures.csv"), &report::figures_csv(session), out),
            Export::Scenario => save(&format!("{slug}.toml"), &session.scenario_toml(), out),
            Export::Svg | Export::Png => save_picture(format, source, out),
        }
    }

    fn slice(&mut self, out: &mut Effects) -> bool {
        let Some(export) = &mut self.events else { return false };
        if !export.write_while(slice::begin()) {
            out.later(Act::Export(ExportAct::Slice));
            return export.take_redraw();
        }
        let saved = export.file().and_then(|file| files::download_blob(export.name(), file));
        report_download(export.name(), saved.is_some(), out);
        self.events = None;
        true
    }

    pub(crate) fn view(&self, act: &Callback<Act>) -> Html {
        self.events.as_ref().map_or_default(|export| export.view(act))
    }
}

fn save(name: &str, text: &str, out: &mut Effects) {
    let saved = files::download(name, &Content::new(text.as_bytes()));
    report_download(name, saved.is_some(), out);
}

fn report_download(name: &str, is_saved: bool, out: &mut Effects) {
    if is_saved {
        out.info(format!("Saved {name}."));
    } else {
        out.error(format!("The browser can't save {name}."));
    }
}

fn save_picture(format: Export, source: &ExportSource<'_>, out: &mut Effects) {
    let Some(view) = source.view else {
        return out.error("Close the comparison before you export a picture.".to_owned());
    };
    let drawing = if view == View::SpaceTime { spacetime::export::drawing() } else { (source.draw_cluster)() };
    let Some(drawing) = drawing else {
        return out.error(format!("The browser can't export the {}.", name(view)));
    };
    let stem = format!("{}-{}", origin::file_stem(source.session), name(view));
    if format == Export::Svg {
        save(&format!("{stem}.svg"), &drawing.svg, out);
    } else {
        out.spawn(async move { Act::Export(ExportAct::PngReady(format!("{stem}.png"), drawing.to_png().await)) });
    }
}

fn name(view: View) -> &'static str {
    match view {
        View::Table => "table",
        View::Stage => "stage",
        View::SpaceTime => "space-time",
    }
}
