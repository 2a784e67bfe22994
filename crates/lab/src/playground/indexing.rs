//! Indexes the events of a newly opened run in slices. The run is usable while its markers, epochs and losses are
//! filled in.

use super::Playground;
use crate::act::Act;
use crate::browser::slice;
use crate::time::throttle::Due;

impl Playground {
    /// Schedules a slice if some events are not indexed yet.
    pub(super) fn schedule_indexing(&mut self) {
        if self.reading.is_none() && self.is_behind() {
            let act = self.act.clone();
            self.reading = Some(slice::next(move || act.emit(Act::IndexSlice)));
        }
    }

    /// Indexes events for one slice; returns whether to render.
    pub(super) fn index_slice(&mut self) -> bool {
        self.reading = None;
        let mut has_time = slice::begin();
        while self.is_behind() && has_time() {
            let session = self.runs.session();
            if self.timeline.is_behind(session) {
                let new_lines = self.timeline.refresh(session, Due::default());
                self.pending_announcements.extend(new_lines.iter().map(|line| line.sentence.clone()));
            }
            if self.diagram.is_behind {
                self.diagram.note(session);
            }
            self.moments.step();
        }
        if self.is_behind() {
            return false;
        }
        // During playback the result appears with the next regular refresh.
        if !self.playing {
            self.refresh();
        }
        self.schedule_announcement();
        !self.playing
    }

    fn is_behind(&self) -> bool {
        self.timeline.is_behind(self.session()) || self.diagram.is_behind || self.moments.is_under_way()
    }
}
