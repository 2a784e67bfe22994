//! Lets a split Wasm program leave the reader of scenarios out of its first download.
//!
//! Until [`load_reader`] is called, such a program has only [`Scenario::free_play`]. That scenario has no names, steps,
//! backups, services or workloads, so nothing is missing from it. Asking about any other scenario panics.

use std::sync::OnceLock;

use replicarium_engine::notation::Names;
use replicarium_engine::replication::IS_SPLIT;
use replicarium_engine::world::BackupSettings;

use crate::sections::service::DeclaredService;
use crate::syntax::legacy;
use crate::{Override, Presentation, Scenario, ScenarioError, ScenarioPlace, file};

/// Everything that parses a scenario's text.
#[derive(Clone, Copy)]
pub(crate) struct Reader {
    pub parse: fn(&str, &str, &[Override]) -> Result<Scenario, ScenarioError>,
    pub presentation: fn(&Scenario) -> Presentation,
    pub names: fn(&Scenario) -> Names,
    pub backups: fn(&Scenario) -> Vec<BackupSettings>,
    pub services: fn(&Scenario) -> Vec<DeclaredService>,
    pub workload_files: fn(&Scenario) -> Vec<String>,
    pub engine_notice: fn(&str) -> Option<String>,
}

const WHOLE: Reader = Reader {
    parse: file::parse,
    presentation: file::presentation,
    names: file::names,
    backups: file::backups,
    services: file::services,
    workload_files: file::workload_files,
    engine_notice: legacy::engine_notice,
};

const NOT_LOADED: Reader = Reader {
    parse: parse_free_play,
    presentation: |scenario| empty_in_free_play(&scenario.source),
    names: |scenario| empty_in_free_play(&scenario.source),
    backups: |scenario| empty_in_free_play(&scenario.source),
    services: |scenario| empty_in_free_play(&scenario.source),
    workload_files: |scenario| empty_in_free_play(&scenario.source),
    engine_notice: empty_in_free_play,
};

static LOADED: OnceLock<Reader> = OnceLock::new();

/// Makes every scenario readable.
#[doc(hidden)]
pub fn load_reader() {
    LOADED.get_or_init(|| WHOLE);
}

pub(crate) fn reader() -> Reader {
    if IS_SPLIT { LOADED.get().copied().unwrap_or(NOT_LOADED) } else { WHOLE }
}

fn empty_in_free_play<T: Default>(source: &str) -> T {
    assert!(source == Scenario::FREE_PLAY, "the part that reads scenarios must be loaded first");
    T::default()
}

fn parse_free_play(file_name: &str, source: &str, overrides: &[Override]) -> Result<Scenario, ScenarioError> {
    let known = Scenario::free_play();
    if file_name == known.file_name() && source == &*known.source && overrides.is_empty() {
        return Ok(known);
    }
    Err(ScenarioError {
        file: file_name.to_owned(),
        place: ScenarioPlace::Whole,
        field: String::new(),
        message: "the part of the simulator that reads scenarios has not been loaded".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "must be loaded first")]
    fn another_scenario_does_not_lose_its_backups_in_silence() {
        (NOT_LOADED.backups)(Scenario::by_slug("gitlab-2017").expect("it is built in"));
    }

    #[test]
    fn the_front_pages_scenario_is_the_same_without_the_reader_and_no_other_is_accepted() {
        let scenario = Scenario::free_play();
        let read = |reader: Reader| {
            (
                (reader.parse)("free-play.toml", Scenario::FREE_PLAY, &[]),
                (reader.presentation)(&scenario),
                (reader.names)(&scenario),
                (reader.backups)(&scenario),
                (reader.services)(&scenario),
                (reader.workload_files)(&scenario),
                (reader.engine_notice)(&scenario.source),
            )
        };
        assert_eq!(read(NOT_LOADED), read(WHOLE));
        let no_acks = [Override { key: "protocol.acks".to_owned(), value: "none".to_owned() }];
        assert!((NOT_LOADED.parse)("free-play.toml", Scenario::FREE_PLAY, &no_acks).is_err());
        assert!((NOT_LOADED.parse)("free-play.toml", "version = 2", &[]).is_err());
    }
}
