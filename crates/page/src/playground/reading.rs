//! Reading a run that is new to the page: its marks, its epochs and its losses follow a slice at a time, while it is already
//! there to be used.

use super::Playground;
use crate::act::Act;
use crate::browser::slice;
use crate::time::turns::Due;

impl Playground {
    /// Has the page read on if it has not read all that has happened.
    pub(super) fn read_later(&mut self) {
        if self.reading.is_none() && self.is_behind() {
            let act = self.act.clone();
            self.reading = Some(slice::next(move || act.emit(Act::ReadOn)));
        }
    }

    /// Reads on for the time of a slice; whether there is something new to draw.
    pub(super) fn read_on(&mut self) -> bool {
        self.reading = None;
        let mut has_time = slice::begin();
        while self.is_behind() && has_time() {
            let session = self.runs.session();
            if self.timeline.is_behind(session) {
                let news = self.timeline.refresh(session, Due::default());
                self.unspoken.extend(news.iter().map(|line| line.sentence.clone()));
            }
            if self.diagram.is_behind {
                self.diagram.note(session);
            }
            self.moments.step();
        }
        if self.is_behind() {
            return false;
        }
        // What was read is shown at once, unless time runs: then it follows in its turn.
        if !self.playing {
            self.refresh();
        }
        self.speak();
        !self.playing
    }

    fn is_behind(&self) -> bool {
        self.timeline.is_behind(self.session()) || self.diagram.is_behind || self.moments.is_under_way()
    }
}
