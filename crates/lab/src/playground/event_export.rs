//! Exports a run's events. A long run has hundreds of megabytes, so it is written in slices and handed to the browser
//! in chunks.

use gloo::file::Blob;
use js_sys::Array;
use replicarium_report as report;
use replicarium_session::Session;
use yew::prelude::*;

use super::Playground;
use crate::act::{Act, ExportAct};
use crate::browser::{dom, files, slice};
use crate::opening::waiting;

/// The number of events written between checks of the slice's budget.
const EVENTS_AT_ONCE: usize = 64;
/// The size at which a chunk is handed to the browser.
const PIECE_BYTES: usize = 1_048_576;
/// The delay before the progress card appears.
const CARD_DELAY_MS: f64 = 300.0;
/// The interval between redraws of the progress.
const DRAW_EVERY_MS: f64 = 100.0;

/// An export in progress.
pub(super) struct EventExport {
    name: String,
    /// A copy of the run from when the export began, since the current run may continue.
    session: Session,
    /// The number of events written so far.
    written: usize,
    text: Vec<u8>,
    /// The chunks already handed to the browser.
    pieces: Array,
    began_ms: f64,
    drawn_ms: f64,
}

impl EventExport {
    pub(super) fn new(name: String, session: &Session) -> Self {
        let session = session.clone();
        let pieces = Array::new();
        let began_ms = dom::now_ms();
        Self { name, session, written: 0, text: Vec::new(), pieces, began_ms, drawn_ms: began_ms }
    }

    /// Writes while there is time; returns whether it is done.
    fn write_while(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        let events = self.session.events();
        while self.written < events.len() {
            let next = events.skip(self.written).first(EVENTS_AT_ONCE);
            // Writing to memory does not fail.
            let _ = report::write_events(&self.session, next, &mut self.text);
            self.written += next.len();
            if self.text.len() >= PIECE_BYTES {
                self.pieces.push(&web_sys::Blob::from(Blob::new(self.text.as_slice())));
                self.text.clear();
            }
            if !has_time() {
                return false;
            }
        }
        true
    }

    fn file(&self) -> Option<Blob> {
        self.pieces.push(&web_sys::Blob::from(Blob::new(self.text.as_slice())));
        web_sys::Blob::new_with_blob_sequence(&self.pieces).ok().map(Blob::from)
    }
}

impl Playground {
    /// Writes for one slice; returns whether to render.
    pub(super) fn write_slice(&mut self) -> bool {
        let Some(writing) = &mut self.writing else { return false };
        if !writing.write_while(slice::begin()) {
            let now_ms = dom::now_ms();
            let is_drawn = now_ms - writing.drawn_ms >= DRAW_EVERY_MS;
            if is_drawn {
                writing.drawn_ms = now_ms;
            }
            self.later(Act::Export(ExportAct::Slice));
            return is_drawn;
        }
        let name = writing.name.clone();
        let file = writing.file();
        self.writing = None;
        match file.and_then(|file| files::download_blob(&name, file)) {
            Some(()) => self.notify(format!("Saved {name}."), false),
            None => self.notify(format!("The browser can't save {name}."), true),
        }
        true
    }

    pub(super) fn stop_writing(&mut self) {
        if let Some(writing) = self.writing.take() {
            self.notify(format!("Cancelled. {} was not saved.", writing.name), false);
        }
    }

    /// The progress card of a slow export.
    pub(super) fn writing(&self) -> Html {
        let is_slow = |writing: &&EventExport| dom::now_ms() - writing.began_ms >= CARD_DELAY_MS;
        let Some(writing) = self.writing.as_ref().filter(is_slow) else { return Html::default() };
        let written = writing.written as u64;
        let all = writing.session.events().len() as u64;
        let words = format!("{} % of the events written.", 100 * written / all.max(1));
        let stop = self.act.reform(|_: MouseEvent| Act::Export(ExportAct::Cancel));
        waiting::card("Writing", &writing.name, (written, all), &words, stop)
    }
}
