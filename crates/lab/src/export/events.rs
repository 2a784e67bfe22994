//! Exports a run's events. A long run has hundreds of megabytes, so it is written in slices and handed to the browser
//! in chunks.

use gloo::file::Blob;
use js_sys::Array;
use replicarium_report as report;
use replicarium_session::Session;
use yew::prelude::*;

use crate::act::{Act, ExportAct};
use crate::browser::dom;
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
    pub(super) fn write_while(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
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

    pub(super) fn file(&self) -> Option<Blob> {
        self.pieces.push(&web_sys::Blob::from(Blob::new(self.text.as_slice())));
        web_sys::Blob::new_with_blob_sequence(&self.pieces).ok().map(Blob::from)
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// Whether it is time to draw the progress again.
    pub(super) fn take_redraw(&mut self) -> bool {
        let now_ms = dom::now_ms();
        let is_due = now_ms - self.drawn_ms >= DRAW_EVERY_MS;
        if is_due {
            self.drawn_ms = now_ms;
        }
        is_due
    }

    /// The progress card of a slow export.
    pub(super) fn view(&self, act: &Callback<Act>) -> Html {
        if dom::now_ms() - self.began_ms < CARD_DELAY_MS {
            return Html::default();
        }
        let written = self.written as u64;
        let all = self.session.events().len() as u64;
        let words = format!("{} % of the events written.", 100 * written / all.max(1));
        let stop = act.reform(|_: MouseEvent| Act::Export(ExportAct::Cancel));
        waiting::card("Writing", &self.name, (written, all), &words, stop)
    }
}
