//! The user's actions. Each is one message to the playground.

pub(crate) mod arrange;
pub(crate) mod candidate;
pub(crate) mod compare;
pub(crate) mod course;
pub(crate) mod load_error;
pub(crate) mod spacetime;

use std::sync::Arc;

use crate::labels::Shared;
use replicarium_consistency::formats::HistoryFile;
use replicarium_engine::sim::{Content, FileId, ServerId, Time};
use replicarium_engine::world::{Command, CopyCount};
use replicarium_player::view::search::Searched;
use replicarium_player::view::share;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use replicarium_session::analysis::{Fault, WritesInFlight};
use replicarium_session::{BranchId, Stop};

use self::arrange::Move;
use self::candidate::Candidate;
use self::spacetime::{SpaceTimeAct, View};
use crate::browser::saved_runs::Entry;

/// A tab of the right pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    Ledger,
    Figures,
    Inspect,
    Client,
    Audit,
}

impl Tab {
    pub(crate) const ALL: [Self; 5] = [Self::Ledger, Self::Figures, Self::Inspect, Self::Client, Self::Audit];

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Ledger => "Ledger",
            Self::Figures => "Metrics",
            Self::Inspect => "Inspect",
            Self::Client => "Client",
            Self::Audit => "What if",
        }
    }

    /// The name used in style sheets and tests.
    pub(crate) fn slug(self) -> &'static str {
        match self {
            Self::Ledger => "ledger",
            Self::Figures => "figures",
            Self::Inspect => "inspect",
            Self::Client => "client",
            Self::Audit => "audit",
        }
    }

    /// The tab `by` places further, wrapping around.
    pub(crate) fn moved(self, by: usize) -> Self {
        let at = Self::ALL.iter().position(|tab| *tab == self).unwrap_or(0);
        Self::ALL[(at + by) % Self::ALL.len()]
    }
}

/// A file that can be previewed or downloaded, with a description of its origin.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FilePreview {
    pub(crate) name: String,
    pub(crate) origin: String,
    pub(crate) content: Content,
}

/// The initial contents of the write dialog.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Draft {
    pub(crate) name: String,
    pub(crate) text: String,
    /// Whether the file already exists, so that a write keeps its placement.
    pub(crate) known: bool,
    /// The client that writes, unless it is the first one.
    pub(crate) client: Option<replicarium_engine::sim::ClientId>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Dialog {
    Help,
    Write(Draft),
    /// A server's copy of a file, from the table.
    Copy(ServerId, FileId),
    NewCluster,
    Share {
        page: share::Page,
        host: share::Host,
        run: share::RunSnapshot,
        paused_playback: bool,
    },
    /// A scenario file, which may be invalid.
    ScenarioFile(Candidate),
    Preview(FilePreview),
    /// The runs saved in the browser.
    Runs(SavedRunList),
    Export,
    /// A text field for any command.
    Command,
    Why,
    /// The search for a failure, from this run.
    Search(Searched),
    /// Selects the nodes that a partition cuts off.
    Partition,
    History(HistorySource),
}

#[derive(Clone, PartialEq)]
pub(crate) enum HistorySource {
    /// The current run, up to its last recorded event.
    Run(Shared<Session>),
    /// A file's name, and its history or the read error.
    File(String, Shared<Result<HistoryFile, String>>),
}

impl core::fmt::Debug for HistorySource {
    fn fmt(&self, formatter: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        formatter.write_str(if let Self::File(name, _) = self { name } else { "the run" })
    }
}

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Export {
    /// The run's events.
    JsonLines,
    /// The metrics, as CSV.
    Figures,
    Scenario,
    /// An image of the current moment in one of the two views.
    Svg(View),
    Png(View),
}

/// The state of the list of saved runs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SavedRunList {
    /// The list is loading.
    Loading,
    /// The reason why the browser's storage is unavailable.
    Unavailable(String),
    /// The saved runs, and the ID of this tab's run.
    List(Vec<Entry>, String),
}

/// A saved run that can't be opened.
#[derive(Clone)]
pub(crate) struct UnreadableRun {
    pub(crate) id: String,
    pub(crate) bytes: Vec<u8>,
    pub(crate) reason: String,
}

/// A message to the playground.
pub(crate) enum Act {
    /// An animation frame, with the browser's timestamp in milliseconds.
    Frame(f64),
    TogglePlay,
    /// Steps to the next event of the selected kind.
    Step,
    StepBack,
    /// Selects the kind of event that a step stops at.
    StopAt(Stop),
    /// Continues the search for that event.
    StepSlice,
    /// Cancels the search.
    StopStep,
    ToStart,
    Seek(Time),
    /// Goes to a time, which may not have been reached yet, and gives the commands that are due then.
    ShowStep(Time),
    SetSpeed(usize),
    Faster,
    Slower,
    Apply(Command),
    /// Applies several commands as one named action.
    ApplyAll(Vec<Command>, String),
    /// Opens or closes a server's action menu.
    Select(Option<ServerId>),
    /// Shows a server in the inspector without opening its menu.
    Inspect(ServerId),
    /// Moves a server or a zone on the stage, or resets the layout.
    Arrange(Move),
    OnServer(ServerId, ServerAct),
    ShowTab(Tab),
    /// Checks the consistency of the run's history.
    ShowHistory,
    HistoryChosen(Vec<web_sys::File>),
    HistoryLoaded(Result<HistorySource, String>),
    /// Indexes more events of a newly opened run.
    IndexSlice,
    /// Starts the audit.
    Audit,
    AuditSlice,
    StopAudit,
    /// Explains why a file is in trouble. Causes and remedies are searched for in slices.
    Why(String),
    SeekRemedy,
    RemedySlice,
    Open(Dialog),
    CloseDialog,
    /// Opens the write dialog for an existing file, filled with its text if it has any.
    Overwrite(FileId),
    /// An action in the dialog of a copy.
    OnFile(replicarium_player::action::Action),
    /// Starts an empty cluster.
    NewCluster(Arc<Scenario>),
    /// Shows a toast.
    Notify(String),
    /// Runs a built-in scenario, by its slug.
    Scenario(String),
    /// Opens the file picker for a scenario.
    ChooseScenario,
    ScenarioChosen(Vec<web_sys::File>),
    ScenarioLoaded(String, Result<Vec<u8>, String>),
    /// Runs a scenario that was read from a file.
    RunScenario(Arc<Scenario>),
    /// Restarts with a changed scenario and the same seed. The text describes the change.
    RestartWith(Arc<Scenario>, String),
    /// Restarts with this variation of the scenario, counted from 1, or with the original.
    Try(Option<usize>),
    /// Restarts with the settings of a remedy found by *Why*.
    RunRemedy(Vec<Override>),
    /// Restarts with this many copies of the file of this name.
    RerunWithCopies(String, CopyCount),
    /// Opens the search for a failure.
    Search,
    /// Opens a failure that the search has found as a branch.
    WatchFailure(Arc<Scenario>),
    /// Seeks to the time of an audit and plays the faults that it tried, after the writes that they need.
    PlayFaults(Time, Vec<Fault>, Option<WritesInFlight>),
    /// Stores some bytes as a file on every server.
    Store(String, Content),
    Seed(u64),
    /// The typed seed is invalid.
    BadSeed,
    Opening(OpeningAct),
    Branch(BranchAct),
    SavedRuns(SavedRunsAct),
    Policy(PolicyAct),
    Share(share::Page),
    Export(Export),
    /// Continues a long export.
    WriteSlice,
    StopWriting,
    Exported(String, Option<web_sys::Blob>),
    NextTheme,
    Measure,
    Drop(Vec<web_sys::File>),
    DragOver(bool),
    Loaded(String, Result<Vec<u8>, String>),
    Download(FilePreview),
    ShowAll(bool),
    SpaceTime(SpaceTimeAct),
    HashChanged,
    DismissToast,
    DismissEngineNotice,
    /// Saves the runs in the browser.
    Keep,
    Announce,
    Course(course::CourseAct),
    Compare(compare::Move),
}

/// An action in the policy editor or the chaos panel.
pub(crate) enum PolicyAct {
    Open,
    Close,
    /// Opens the editor at the setting with this key.
    Show(String),
    /// Opens or closes the chaos panel.
    ToggleChaos,
    /// Applies these keys and values to the running cluster.
    Now(Vec<(String, String)>),
    /// The changes that are selected in the editor but not yet applied.
    Pending(Vec<(String, String)>),
    /// Restarts the scenario with these changes.
    Again(Vec<(String, String)>),
}

/// An action on a run that is being opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OpeningAct {
    /// Runs the next slice of work.
    Slice,
    Cancel,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServerAct {
    Kill,
    Crash,
    Restart,
    Pause,
    Resume,
    Wipe,
    Promote,
    Remove,
}

impl ServerAct {
    pub(crate) fn command(self, server: ServerId) -> Command {
        match self {
            Self::Kill => Command::Kill { server },
            Self::Crash => Command::Crash { server },
            Self::Restart => Command::Restart { server },
            Self::Pause => Command::Pause { server },
            Self::Resume => Command::Resume { server },
            Self::Wipe => Command::Wipe { server },
            Self::Promote => Command::Promote { server },
            Self::Remove => Command::RemoveServer { server },
        }
    }
}

pub(crate) enum BranchAct {
    Undo,
    Redo,
    Switch(BranchId),
    Rename(BranchId, String),
    Delete(BranchId),
    /// The browser navigated back or forward to this branch's history entry.
    Visit(BranchId),
    /// Runs the other branches a little further, to find their outcomes.
    Scan,
}

/// An action on the runs saved in the browser.
pub(crate) enum SavedRunsAct {
    /// The browser could not save the runs.
    Failed(String),
    /// Shows the list of saved runs.
    Show,
    Listed(SavedRunList),
    Open(String),
    Read(String, Result<Vec<u8>, String>),
    Forget(String),
    /// Downloads the bytes of an unreadable run.
    Download(String),
    /// Reports an unreadable run, and whether the browser still stores it.
    Unreadable(UnreadableRun, bool),
    Fresh,
}
