//! The view settings that survive a reload: the speed and the stage layouts.

use std::collections::BTreeMap;

use super::Playground;
use crate::browser::tab;
use crate::stage::arrangement;
use crate::time::speed::SPEEDS;

impl Playground {
    /// Sets the playback speed, clamped to the slowest.
    pub(super) fn set_speed(&mut self, speed: usize) {
        self.speed = speed.min(SPEEDS.len() - 1);
        self.save_view_settings();
    }

    /// Saves the view settings for the lifetime of the tab.
    pub(super) fn save_view_settings(&self) {
        let mut lines = vec![self.speed.to_string()];
        lines.extend(
            self.arrangements.iter().map(|(title, arranged)| format!("{}\t{title}", arrangement::to_words(arranged))),
        );
        tab::remember_view_settings(&lines.join("\n"));
    }

    /// Restores the view settings after a reload.
    pub(super) fn restore_view_settings(&mut self) {
        let Some(kept) = tab::view_settings() else { return };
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
