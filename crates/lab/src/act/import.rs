//! The messages about files that the user drops or chooses.

use replicarium_engine::sim::Content;

use super::HistorySource;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DroppedFile {
    pub(crate) name: String,
    pub(crate) content: Content,
}

pub(crate) enum ImportAct {
    HistoryChosen(Vec<web_sys::File>),
    HistoryLoaded(Result<HistorySource, String>),
    /// Opens the file picker for a scenario.
    ChooseScenario,
    ScenarioChosen(Vec<web_sys::File>),
    ScenarioLoaded(String, Result<Vec<u8>, String>),
    Drop(Vec<web_sys::File>),
    /// Stores a file, or asks first if the cluster has one of its name.
    Store(DroppedFile),
    /// Stores a file under a name that no file has.
    KeepBoth(DroppedFile),
    DragOver(bool),
    DropLoaded(String, Result<Vec<u8>, String>),
}
