//! The messages to the playground, with one enum for each feature.
//!
//! They are shared, because a view may address any feature, and the keys and an exercise's locks know them all.

mod analysis;
pub(crate) mod arrange;
mod branch;
pub(crate) mod candidate;
pub(crate) mod compare;
pub(crate) mod course;
mod export;
mod import;
pub(crate) mod load_error;
mod playback;
mod policy;
mod restart;
mod saved_runs;
pub(crate) mod spacetime;

use replicarium_consistency::formats::HistoryFile;
use replicarium_engine::sim::{Content, FileId, ServerId};
use replicarium_engine::world::{Command, ServerStatus, View};
use replicarium_player::view::search::Searched;
use replicarium_player::view::share;
use replicarium_session::Session;
use replicarium_table::backup_task::{BackupQuestion, BackupTask};
pub(crate) use replicarium_table::grid::server_action::ServerAction;
use replicarium_table::view::overview::Offered;

pub(crate) use self::analysis::AnalysisAct;
use self::arrange::Move;
pub(crate) use self::branch::BranchAct;
use self::candidate::Candidate;
pub(crate) use self::export::{Export, ExportAct};
pub(crate) use self::import::{DroppedFile, ImportAct};
pub(crate) use self::playback::PlaybackAct;
pub(crate) use self::policy::PolicyAct;
pub(crate) use self::restart::RestartAct;
pub(crate) use self::saved_runs::{Destination, SavedRunList, SavedRunsAct, UnreadableRun};
use self::spacetime::SpaceTimeAct;
use crate::labels::Shared;

/// A tab of the right pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    Ledger,
    Figures,
    Inspect,
    Client,
}

impl Tab {
    pub(crate) const ALL: [Self; 4] = [Self::Ledger, Self::Figures, Self::Inspect, Self::Client];

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Ledger => "Ledger",
            Self::Figures => "Metrics",
            Self::Inspect => "Inspect",
            Self::Client => "Client",
        }
    }

    /// The name used in style sheets and tests.
    pub(crate) fn slug(self) -> &'static str {
        match self {
            Self::Ledger => "ledger",
            Self::Figures => "figures",
            Self::Inspect => "inspect",
            Self::Client => "client",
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
    /// Asks for a server's name.
    Rename(ServerId),
    Backup(BackupQuestion),
    /// The cluster has files with the names of these.
    Overwrite(Vec<DroppedFile>),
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
    /// What can be opened, with the runs saved in the browser.
    Runs(SavedRunList),
    ShareComparison(share::SharedComparison),
    /// A text field for any command.
    Command,
    Why,
    /// *Try to break it*, from this run.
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

/// A message to the playground.
pub(crate) enum Act {
    /// An animation frame, with the browser's timestamp in milliseconds.
    Frame(f64),
    Apply(Command),
    /// Applies several commands as one named action.
    ApplyAll(Vec<Command>, String),
    /// Opens or closes a server's action menu.
    Select(Option<ServerId>),
    /// Shows a server in the inspector without opening its menu.
    Inspect(ServerId),
    /// Moves a server or a zone on the stage, or resets the layout.
    Arrange(Move),
    OnServer(ServerId, ServerAction),
    ShowTab(Tab),
    ToggleSidebar,
    /// Indexes more events of a newly opened run.
    IndexSlice,
    /// Runs the trials for the services' verdicts, which are too slow for a frame.
    Verdicts,
    Open(Dialog),
    CloseDialog,
    /// Opens the write dialog for an existing file, filled with its text if it has any.
    Overwrite(FileId),
    /// An action in the dialog of a copy.
    OnFile(replicarium_player::action::Action),
    Backup(BackupTask),
    /// Follows the table's advice.
    Follow(Offered),
    /// Shows a toast.
    Notify(String),
    /// Stores some bytes as a file on every server.
    Store(String, Content),
    /// The typed seed is invalid.
    BadSeed,
    Opening(OpeningAct),
    Playback(PlaybackAct),
    Analysis(AnalysisAct),
    Import(ImportAct),
    Restart(RestartAct),
    Export(ExportAct),
    Branch(BranchAct),
    SavedRuns(SavedRunsAct),
    Policy(PolicyAct),
    Share(share::Page),
    NextTheme,
    Measure,
    Download(FilePreview),
    ShowAll(bool),
    SpaceTime(SpaceTimeAct),
    HashChanged,
    DismissToast,
    DismissEngineNotice,
    Announce,
    Course(course::CourseAct),
    Compare(compare::Move),
}

/// Whether the course or a comparison lets a message reach its feature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routing {
    Pass,
    Stop { render: bool },
}

impl Routing {
    pub(crate) const HANDLED: Self = Self::Stop { render: true };
    pub(crate) const IGNORED: Self = Self::Stop { render: false };
}

/// An action on a run that is being opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OpeningAct {
    /// Runs the next slice of work.
    Slice,
    Cancel,
}

/// The pause key resumes a server that is already paused.
pub(crate) fn resolve(action: ServerAction, server: ServerId, view: &View) -> ServerAction {
    let is_paused = view.servers.iter().any(|one| one.id == server && one.status == ServerStatus::Paused);
    if action == ServerAction::Pause && is_paused { ServerAction::Resume } else { action }
}
