//! The options of `Session.search`, and the work that it does.

use js_sys::Error;
use replicarium_report::SearchReport;
use replicarium_session::Session;
use replicarium_session::analysis::{Progress, Search, SearchFault, SearchGoal, SearchSettings};
use serde::Deserialize;
use wasm_bindgen::JsValue;

use crate::convert::{self, error};

/// The units of work between two calls of `onProgress`: some dozens of schedules.
const STEPS_PER_CALL: usize = 1_000;

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct SearchOptions {
    goals: Option<Vec<SearchGoal>>,
    kinds: Option<Vec<SearchFault>>,
    faults: Option<usize>,
    lost_disks: Option<usize>,
    schedules: Option<u64>,
    seed: Option<u64>,
    file: Option<String>,
    from_start: Option<bool>,
    remedy: Option<bool>,
}

impl SearchOptions {
    pub fn read(options: &JsValue) -> Result<Self, Error> {
        convert::options(options, "search", "{ goals: [\"lost-write\"], faults: 3 }")
    }

    pub fn begin(&self, session: &Session) -> Result<Search, Error> {
        let mut settings = SearchSettings::default();
        settings.goals = self.goals.clone().unwrap_or(settings.goals);
        settings.faults = self.faults.unwrap_or(settings.faults);
        settings.lost_disks = self.lost_disks.unwrap_or(settings.lost_disks);
        settings.schedules = self.schedules.unwrap_or(settings.schedules);
        settings.seed = self.seed.unwrap_or(settings.seed);
        (settings.kinds, settings.file) = (self.kinds.clone(), self.file.clone());
        let begin = if self.from_start == Some(true) { Search::from_start } else { Search::new };
        begin(session, settings).map_err(error)
    }

    /// `drive` repeats a step until that returns none or the caller asks to stop.
    pub fn finish(
        &self,
        mut search: Search,
        drive: impl Fn(&mut dyn FnMut() -> Option<Progress>) -> Result<(), JsValue>,
    ) -> Result<SearchReport, JsValue> {
        let mut has_ended = false;
        drive(&mut || {
            let progress = search.go_on(slice());
            has_ended = progress.is_none();
            progress
        })?;
        search.stop();
        let result = search.finish().map_err(error)?;
        let mut remedies = if has_ended && self.remedy != Some(false) { search.remedies() } else { None };
        if let Some(remedies) = &mut remedies {
            drive(&mut || remedies.go_on(slice()))?;
        }
        Ok(SearchReport::new(result, remedies.as_ref()))
    }
}

fn slice() -> impl FnMut() -> bool {
    let mut steps = 0..STEPS_PER_CALL;
    move || steps.next().is_some()
}
