//! The messages about files that the user drops or chooses.

use super::HistorySource;

pub(crate) enum ImportAct {
    HistoryChosen(Vec<web_sys::File>),
    HistoryLoaded(Result<HistorySource, String>),
    /// Opens the file picker for a scenario.
    ChooseScenario,
    ScenarioChosen(Vec<web_sys::File>),
    ScenarioLoaded(String, Result<Vec<u8>, String>),
    Drop(Vec<web_sys::File>),
    DragOver(bool),
    DropLoaded(String, Result<Vec<u8>, String>),
}
