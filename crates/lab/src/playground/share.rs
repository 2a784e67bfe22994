//! Opens the dialogs that caption and share the run.

use replicarium_player::run::Run;
use replicarium_player::table::Overview;
use replicarium_player::view::share::{Host, Page, RunSnapshot};

use super::Playground;
use crate::act::Dialog;
use crate::spacetime::View;

impl Playground {
    pub(super) fn share(&mut self, page: Page) {
        let mut paused_playback = matches!(self.dialog, Some(Dialog::Share { paused_playback: true, .. }));
        if matches!(page, Page::Caption | Page::Preview) {
            paused_playback |= self.playing;
            self.play(false);
        }
        let narration = if page == Page::Caption { self.narration() } else { String::new() };
        let host = if self.suspended.is_some() { Host::Exercise } else { Host::Lab };
        let run = RunSnapshot::new(self.session(), narration, self.diagram.view == View::Table);
        self.dialog = Some(Dialog::Share { page, host, run, paused_playback });
    }

    fn narration(&self) -> String {
        if self.diagram.view == View::Table {
            self.session().named(Overview::of(self.session()).caption.text())
        } else {
            Run::new(self.session().clone()).caption().text()
        }
    }
}
