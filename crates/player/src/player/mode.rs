//! What the player shows.

use replicarium_session::Session;
use replicarium_table::Table;
use replicarium_table::caption::Caption;

use super::story::Story;
use crate::free_play::FreePlay;
use crate::timeline::Timeline;

#[derive(Default)]
pub(crate) enum Mode {
    /// The first run is being opened.
    #[default]
    Empty,
    FreePlay(Box<FreePlay>),
    /// An example, a link or a figure.
    Story(Box<Story>),
    /// What the search has found, told as a story.
    Failure(Box<Story>),
}

impl Mode {
    pub(crate) fn free_play(&self) -> Option<&FreePlay> {
        if let Self::FreePlay(free_play) = self { Some(free_play) } else { None }
    }

    pub(crate) fn story(&self) -> Option<&Story> {
        if let Self::Story(story) | Self::Failure(story) = self { Some(story) } else { None }
    }

    pub(crate) fn timeline(&self) -> Option<Timeline<'_>> {
        self.free_play().map(FreePlay::timeline).or_else(|| Some(self.story()?.run().timeline()))
    }

    pub(crate) fn session(&self) -> Option<&Session> {
        Some(self.timeline()?.session)
    }

    /// The table on the screen, if that takes the place of the stage.
    pub(crate) fn table(&self) -> Option<&Table> {
        self.free_play().map(|free_play| &free_play.picture().table).or_else(|| self.story()?.table())
    }

    /// What free play or the narrator says.
    pub(crate) fn caption(&self) -> Option<Caption> {
        let of_story = || Some(self.story()?.run().caption().clone());
        self.free_play().map(|free_play| free_play.picture().caption()).or_else(of_story)
    }

    pub(crate) fn can_undo(&self) -> bool {
        self.free_play().is_some_and(FreePlay::can_undo) || self.story().is_some_and(|story| story.run().can_undo())
    }

    /// Whether a demo's author has captioned what the last action led to.
    pub(super) fn is_last_action_captioned(&self) -> bool {
        self.free_play().is_some_and(FreePlay::is_last_action_captioned)
            || self.story().is_some_and(|story| story.run().is_last_action_captioned())
    }

    pub(crate) fn can_redo(&self) -> bool {
        self.free_play().is_some_and(FreePlay::can_redo) || self.story().is_some_and(|story| story.run().can_redo())
    }

    /// Whether nothing is left to see.
    pub(crate) fn is_over(&self) -> bool {
        self.free_play().map_or_else(
            || self.story().is_none_or(Story::is_over),
            |free_play| free_play.is_over() && !free_play.is_streaming(),
        )
    }
}
