//! What the player asks the browser to do.

use std::sync::Arc;

use replicarium_engine::sim::ServerId;
use replicarium_session::Session;
use replicarium_table::caption::Caption;

use crate::free_play::saved::Record;

#[derive(Debug)]
pub(crate) enum Effect {
    /// More has changed than what moves: the messages, the visitors' bars, queues and dots, and the playhead.
    Draw,
    /// Sends `Slice` once the browser has had its turn.
    NextSlice,
    /// Sends `NoticeRead` after a while.
    StartNoticeTimer,
    /// Stores free play, and answers with `Saved`.
    Save(Record),
    /// Adds a story's run to the lab's saved runs, and answers with `StorySaved` or `StoryNotSaved`.
    SaveStory(StoryRun),
    SaveSpeed(usize),
    /// Lets the browser's Back send `LeaveFailure`, instead of leaving the site.
    AddHistoryEntry,
    Report(Report),
}

/// A story in which the visitor has written files.
#[derive(Debug)]
pub(crate) struct StoryRun {
    pub(crate) title: String,
    /// In the format of saved runs.
    pub(crate) bytes: Arc<[u8]>,
    /// If not, it replaces the story that was saved last.
    pub(crate) is_new: bool,
}

/// What a player tells its owner.
#[derive(Debug)]
pub(crate) enum Report {
    Ready,
    Caption(Caption),
    Action(&'static str, Option<ServerId>),
    /// The story has gone to the step with this index.
    Step {
        index: usize,
        count: usize,
        text: String,
    },
    Ended,
    Error(String),
    /// The visitor wants to make a demo of the run.
    MakeDemo,
    /// A fix has replaced a run that may have captions.
    Fixed {
        before: Box<Session>,
        after: Box<Session>,
    },
    /// *Undo* or *Redo* has left a run that may have captions.
    Undone {
        before: Box<Session>,
        after: Box<Session>,
    },
}
