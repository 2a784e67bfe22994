//! The view settings that survive a reload: the speed and the stage layouts.

use std::collections::BTreeMap;

use replicarium_stage::layout::Adjustments;

use crate::browser::tab;
use crate::stage::arrangement;
use crate::time::speed::{DEFAULT_SPEED, SPEEDS};

pub(crate) struct ViewSettings {
    pub(crate) speed: usize,
    /// By scenario title.
    pub(crate) layouts: BTreeMap<String, Adjustments>,
}

impl ViewSettings {
    pub(crate) fn load() -> Self {
        Self::parse(&tab::view_settings().unwrap_or_default())
    }

    /// Saves them for the lifetime of the tab.
    pub(crate) fn save(&self) {
        tab::remember_view_settings(&self.text());
    }

    fn parse(text: &str) -> Self {
        let mut lines = text.lines();
        let speed = lines.next().and_then(|speed| speed.parse().ok()).filter(|speed| *speed < SPEEDS.len());
        let entries = lines.filter_map(|line| line.split_once('\t'));
        let layouts = entries.map(|(words, title)| (title.to_owned(), arrangement::from_words(words))).collect();
        Self { speed: speed.unwrap_or(DEFAULT_SPEED), layouts }
    }

    fn text(&self) -> String {
        let mut lines = vec![self.speed.to_string()];
        lines.extend(self.layouts.iter().map(|(title, layout)| format!("{}\t{title}", arrangement::to_words(layout))));
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_settings_read_back_and_an_unknown_speed_is_ignored() {
        let settings = ViewSettings { speed: 2, layouts: [("A title".to_owned(), Adjustments::default())].into() };
        let read = ViewSettings::parse(&settings.text());
        assert_eq!(read.speed, 2);
        assert_eq!(read.layouts, settings.layouts);
        assert_eq!(ViewSettings::parse("99").speed, DEFAULT_SPEED);
    }
}
