//! Everything that can happen to the player.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_engine::sim::{Content, FileId, Time};
use replicarium_scenario::{Override, Scenario};
use replicarium_table::grid::request::Request;

use crate::action::Action;
use crate::free_play::guide::Topic;
use crate::free_play::saved::Saved;
use crate::free_play::step::Step;
use crate::searched::FixedRun;

/// Each part has an enum of its own and matches it without a wildcard, so a forgotten handler doesn't compile.
#[derive(Clone, Debug)]
pub(crate) enum Message {
    Run(RunMessage),
    FreePlay(FreePlayMessage),
    Story(StoryMessage),
    Search(SearchMessage),
    /// A script of the figure's page has sent this, and can't answer a question.
    Scripted(Box<Self>),

    /// The run that is being opened, or the search for an attack, may continue.
    Slice,
    /// The environment has changed. For example, a part of the program has arrived.
    Refresh,
    Visible(bool),
    Saved(Saved),
    /// A story's run has been added to the lab's saved runs.
    StorySaved {
        is_new: bool,
    },
    StoryNotSaved,
    Notice(String),
    NoticeRead,
    Speed(usize),
    ToggleControls,

    Request(Request),
    BackUp,
    /// Opens the form for a new file.
    NewFile,
    /// Says what a restore of one file, or of all, would change.
    PreviewRestore(Option<FileId>),
    /// Explains the loss of a file.
    Why(String),
    /// Says yes to the open question.
    Confirm,
    /// Stores the files of the open question under names that no file has.
    KeepBoth,
    Close,
    MakeDemo,
}

/// For the run that is shown. Both free play and a story handle each of these.
#[derive(Clone, Debug)]
pub(crate) enum RunMessage {
    /// So many milliseconds have passed since the last frame.
    Frame(f64),
    Play(bool),
    /// Goes to a place on the timeline, from 0 to 1.
    Seek(f64),
    /// Shows the present at once, although the caption has not been read.
    CatchUp,
    /// The visitor has captioned the moment before this time.
    Captioned(Time),
    Act(Action),
    Uploaded(Upload),
    Undo,
    Redo,
    /// Starts over.
    Replay,
}

#[derive(Clone, Debug)]
pub(crate) enum FreePlayMessage {
    /// Follows the advice.
    Follow(Step),
    /// A presenter's remote asks for whatever comes next.
    Advance,
    /// Lists the guide's steps.
    ShowSteps,
    OpenStep(Topic),
    SkipGuide,
    /// Shows what writes cost with and without acks.
    CompareAcks,
    /// Asks for the next hint on the website's puzzle.
    Hint,
    /// Opens the details of an attack.
    ShowReport,
    EndAttack,
}

#[derive(Clone, Debug)]
pub(crate) enum StoryMessage {
    Go(Move),
    /// An arrow key was pressed.
    Key(Move),
    /// Goes to a time on the run's clock, in microseconds.
    SeekTime(u64),
    Vary(Option<usize>),
    /// Replays the run with other settings.
    Set(Vec<Override>),
    /// Sends two sample writes at once.
    WriteTwice,
}

#[derive(Clone, Debug)]
pub(crate) enum SearchMessage {
    Begin,
    /// Plays the story of a failure that the search has found.
    Watch(Arc<Scenario>),
    /// Applies the remedy for that failure, and searches again.
    Fix,
    /// Returns to the search's result.
    Resume,
    /// Plays the design that the search's remedies have led to.
    Adopt(Rc<FixedRun>),
    /// Returns to what was shown before the failure, by its button or by the browser's Back.
    LeaveFailure,
}

impl From<RunMessage> for Message {
    fn from(message: RunMessage) -> Self {
        Self::Run(message)
    }
}

impl From<FreePlayMessage> for Message {
    fn from(message: FreePlayMessage) -> Self {
        Self::FreePlay(message)
    }
}

impl From<StoryMessage> for Message {
    fn from(message: StoryMessage) -> Self {
        Self::Story(message)
    }
}

impl From<SearchMessage> for Message {
    fn from(message: SearchMessage) -> Self {
        Self::Search(message)
    }
}

/// Where to go in a story.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Move {
    /// To the step with this index.
    To(usize),
    Next,
    Back,
    /// On to the next step, and from there through all the others.
    PlayAll,
    /// Back to the step that the reader left.
    Return,
    /// Out of the story, to the narrator.
    Leave,
}

impl Move {
    /// The index of the step that it leads to from `current`. Before a story has begun, its next step is the first.
    pub(super) fn target(self, current: Option<usize>) -> Option<usize> {
        match self {
            Self::To(index) => Some(index),
            Self::Next | Self::PlayAll => Some(current.map_or(0, |index| index + 1)),
            Self::Back => Some(current.unwrap_or(0).saturating_sub(1)),
            Self::Return => Some(current.unwrap_or(0)),
            Self::Leave => None,
        }
    }
}

/// A file that is ready to be written, and what the visitor should know about it.
#[derive(Clone, Debug)]
pub(crate) struct Upload {
    pub(crate) name: String,
    pub(crate) content: Content,
    pub(crate) notice: Option<String>,
}

/// A button.
#[derive(Clone, Debug)]
pub(crate) struct Control {
    pub(crate) id: &'static str,
    pub(crate) label: String,
    pub(crate) message: Message,
}

impl Control {
    pub(crate) fn new(id: &'static str, label: &str, message: impl Into<Message>) -> Self {
        Self { id, label: label.to_owned(), message: message.into() }
    }
}
