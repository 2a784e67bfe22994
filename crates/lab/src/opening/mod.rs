//! Opens runs in slices and shows their progress.

pub(crate) mod link;
pub(crate) mod opener;
pub(crate) mod waiting;

use replicarium_session::{Opened, Opening, OpeningError};
use yew::prelude::*;

use crate::browser::{dom, slice};

/// The delay before the progress card appears.
const CARD_DELAY_MS: f64 = 300.0;
/// The interval between redraws of the progress.
const DRAW_EVERY_MS: f64 = 100.0;

/// The result of one slice of work.
pub(crate) enum Slice {
    /// Work remains. The flag is whether to render.
    More(bool),
    /// Work remains, and the progress card has just become due.
    Said,
    Opened(Box<Opened>),
    Failed(OpeningError),
}

/// A run that is being opened, a slice at a time.
pub(crate) struct Pending {
    opening: Opening,
    /// A description of the run, for messages.
    what: String,
    began_ms: f64,
    drawn_ms: f64,
    shows_card: bool,
    /// The next slice.
    timer: Option<slice::Next>,
}

impl Pending {
    pub(crate) fn new(what: String, opening: Opening) -> Self {
        Self { opening, what, began_ms: dom::now_ms(), drawn_ms: 0.0, shows_card: false, timer: None }
    }

    /// Works for one slice. If work remains, `again` is called after yielding to the browser.
    pub(crate) fn slice(&mut self, again: impl FnOnce() + 'static) -> Slice {
        match self.opening.go_on(slice::begin()) {
            Err(error) => return Slice::Failed(error),
            Ok(Some(opened)) => return Slice::Opened(Box::new(opened)),
            Ok(None) => {}
        }
        self.timer = Some(slice::next(again));
        let now_ms = dom::now_ms();
        if !self.shows_card && now_ms - self.began_ms >= CARD_DELAY_MS {
            self.shows_card = true;
            self.drawn_ms = now_ms;
            return Slice::Said;
        }
        let is_drawn = self.shows_card && now_ms - self.drawn_ms >= DRAW_EVERY_MS;
        if is_drawn {
            self.drawn_ms = now_ms;
        }
        Slice::More(is_drawn)
    }

    /// A description of the run, for messages.
    pub(crate) fn what(&self) -> &str {
        &self.what
    }

    /// Whether the progress card is shown.
    pub(crate) fn shows_card(&self) -> bool {
        self.shows_card
    }

    /// The progress card, or nothing if it isn't due yet.
    pub(crate) fn draw(&self, cancel: Callback<MouseEvent>) -> Html {
        let doing = if self.shows_card { self.opening.doing() } else { None };
        doing.map_or_default(|doing| waiting::draw(&self.what, doing, cancel))
    }
}

/// Why a run was not opened, in a sentence.
pub(crate) fn error_message(error: &OpeningError) -> String {
    match error {
        OpeningError::Link(error) => format!("This link can't be opened: {error}."),
        OpeningError::Stored(error) => format!("This run can't be opened: {error}."),
    }
}

/// Why a run was not opened, as a clause.
pub(crate) fn reason(error: &OpeningError) -> String {
    match error {
        OpeningError::Link(error) => error.to_string(),
        OpeningError::Stored(error) => error.to_string(),
    }
}
