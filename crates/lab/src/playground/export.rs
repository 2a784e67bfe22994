//! Exports the run, its metrics, its scenario and images of its views.

use gloo::timers::callback::Timeout;
use replicarium_engine::sim::Content;
use replicarium_player::view::share::Page;
use replicarium_report as report;
use replicarium_stage::export::{Drawing, Surroundings};

use super::Playground;
use super::event_export::EventExport;
use crate::act::{Act, Export, ExportAct};
use crate::browser::files;
use crate::spacetime::{SpaceTimeAct, View, export};

/// How long to wait for a view to be drawn after switching to it.
const DRAWN_AFTER_MS: u32 = 120;

impl Playground {
    pub(super) fn export(&mut self, what: Export) {
        self.dialog = None;
        let session = self.session();
        let slug = session.scenario().slug().to_owned();
        match what {
            Export::JsonLines => {
                self.writing = Some(EventExport::new(format!("{slug}.jsonl"), session));
                self.write_slice();
            }
            Export::Figures => self.save(&format!("{slug}-figures.csv"), report::figures_csv(session).as_bytes()),
            Export::Scenario if self.suspended.is_none() => self.share(Page::File),
            // In an exercise, the outcome would give the answer away.
            Export::Scenario => self.save(&format!("{slug}.toml"), session.scenario().to_toml().as_bytes()),
            Export::Svg(view) | Export::Png(view) if self.comparing.is_some() => {
                let what = if view == View::Stage { "stage" } else { "diagram" };
                self.notify(format!("Close the comparison before you export a picture of the {what}."), true);
            }
            Export::Svg(view) | Export::Png(view) if self.diagram.view != view => {
                self.act(Act::SpaceTime(SpaceTimeAct::Show(view)));
                let act = self.act.clone();
                Timeout::new(DRAWN_AFTER_MS, move || act.emit(Act::Export(ExportAct::Start(what)))).forget();
            }
            Export::Svg(view) => match self.picture_of(view) {
                Some(drawing) => self.save(&format!("{slug}-{}.svg", name(view)), drawing.svg.as_bytes()),
                None => self.cannot(view),
            },
            Export::Png(view) => match self.picture_of(view) {
                Some(drawing) => {
                    let act = self.act.clone();
                    let name = format!("{slug}-{}.png", name(view));
                    wasm_bindgen_futures::spawn_local(async move {
                        act.emit(Act::Export(ExportAct::PngReady(name, drawing.to_png().await)))
                    });
                }
                None => self.cannot(view),
            },
        }
    }

    /// Downloads a finished PNG, or reports that it couldn't be created.
    pub(super) fn exported(&mut self, name: &str, blob: Option<web_sys::Blob>) {
        let saved = blob.and_then(|blob| files::download_blob(name, blob.into()));
        match saved {
            Some(()) => self.notify(format!("Saved {name}."), false),
            None => self.notify(format!("The browser can't create {name}."), true),
        }
    }

    fn save(&mut self, name: &str, bytes: &[u8]) {
        match files::download(name, &Content::new(bytes)) {
            Some(()) => self.notify(format!("Saved {name}."), false),
            None => self.notify(format!("The browser can't save {name}."), true),
        }
    }

    fn cannot(&mut self, view: View) {
        self.notify(format!("The browser can't export the {}.", name(view)), true);
    }

    fn picture_of(&self, view: View) -> Option<Drawing> {
        match view {
            View::Stage => self.stage.stage().picture(
                &self.scene.scene,
                &self.scene.live,
                self.scene.traffic(),
                &Surroundings::default(),
            ),
            View::SpaceTime => export::drawing(),
            View::Table => None,
        }
    }
}

fn name(view: View) -> &'static str {
    match view {
        View::Table => "table",
        View::Stage => "stage",
        View::SpaceTime => "space-time",
    }
}
