//! Keeps track of the one dialog that is open.

use replicarium_engine::sim::FileId;
use replicarium_engine::world::{ServerStatus, View};
use replicarium_player::overview::Narrated as _;
use replicarium_player::run::Run;
use replicarium_player::view::share::{Host, Page, RunSnapshot};
use replicarium_session::Session;
use replicarium_table::Overview;

use crate::act::{Dialog, Draft};
use crate::effect::Effects;
use crate::pieces;

#[derive(Default)]
pub(crate) struct DialogHost {
    current: Option<Dialog>,
}

impl DialogHost {
    pub(crate) fn current(&self) -> Option<&Dialog> {
        self.current.as_ref()
    }

    pub(crate) fn open(&mut self, dialog: Dialog) {
        self.current = Some(dialog);
    }

    pub(crate) fn restore(&mut self, dialog: Dialog) {
        self.current.get_or_insert(dialog);
    }

    pub(crate) fn hide(&mut self) {
        self.current = None;
    }

    /// Closes the dialog of a copy or a backup, which belongs to the previous run.
    pub(crate) fn run_replaced(&mut self) {
        self.current.take_if(|dialog| matches!(dialog, Dialog::Copy(..) | Dialog::Backup(_)));
    }

    /// Closes the dialog, and resumes playback if the dialog paused it.
    pub(crate) fn close(&mut self, why_paused_playback: bool, out: &mut Effects) {
        let paused_playback = match self.current.take() {
            Some(Dialog::Why) => why_paused_playback,
            Some(Dialog::Share { paused_playback, .. }) => paused_playback,
            _ => false,
        };
        if paused_playback {
            out.play();
        }
    }

    pub(crate) fn overwrite(&mut self, file: FileId, view: &View) {
        let name = view.ledger.rows.iter().find(|row| row.file == file).map(|row| row.name.clone());
        let newest = view
            .servers
            .iter()
            .filter(|server| server.status == ServerStatus::Up)
            .flat_map(|server| &server.copies)
            .filter(|copy| !pieces::is_shard(copy, view))
            .filter(|copy| copy.file == file && copy.content.size_bytes() < 65_536)
            .max_by_key(|copy| copy.version);
        let text = newest.and_then(|copy| String::from_utf8(copy.content.bytes().to_vec()).ok()).unwrap_or_default();
        self.open(Dialog::Write(Draft { name: name.unwrap_or_default(), text, known: true, client: None }));
    }

    pub(crate) fn share(
        &mut self,
        page: Page,
        host: Host,
        session: &Session,
        is_table: bool,
        is_playing: bool,
        out: &mut Effects,
    ) {
        let mut paused_playback = matches!(self.current, Some(Dialog::Share { paused_playback: true, .. }));
        if matches!(page, Page::Caption | Page::Preview) {
            paused_playback |= is_playing;
            out.pause();
        }
        let narration = match page {
            Page::Caption if is_table => session.named(Overview::from_session(session).caption.text()),
            Page::Caption => Run::new(session.clone()).caption().text(),
            _ => String::new(),
        };
        let run = RunSnapshot::new(session, narration, is_table);
        self.open(Dialog::Share { page, host, run, paused_playback });
    }
}
