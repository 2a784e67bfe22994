//! How one looks at the run, which a reload brings back: the speed, and how the stages were arranged by hand.

use std::collections::BTreeMap;

use super::Playground;
use crate::browser::tab;
use crate::stage::arrangement;
use crate::time::speed::SPEEDS;

impl Playground {
    /// Time runs at another speed; beyond the slowest there is none.
    pub(super) fn set_speed(&mut self, speed: usize) {
        self.speed = speed.min(SPEEDS.len() - 1);
        self.keep_look();
    }

    /// Lets the browser keep it, for as long as the tab is open.
    pub(super) fn keep_look(&self) {
        let mut lines = vec![self.speed.to_string()];
        lines.extend(
            self.arrangements.iter().map(|(title, arranged)| format!("{}\t{title}", arrangement::to_words(arranged))),
        );
        tab::remember_look(&lines.join("\n"));
    }

    /// Looks at the run as before the reload, if there was one.
    pub(super) fn look_again(&mut self) {
        let Some(kept) = tab::look() else { return };
        let mut lines = kept.lines();
        if let Some(speed) = lines.next().and_then(|speed| speed.parse().ok()).filter(|speed| *speed < SPEEDS.len()) {
            self.speed = speed;
        }
        let arranged = lines.filter_map(|line| line.split_once('\t'));
        self.arrangements = arranged
            .map(|(words, title)| (title.to_owned(), arrangement::from_words(words)))
            .collect::<BTreeMap<_, _>>();
    }
}
