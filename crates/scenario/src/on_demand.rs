//! Lets a split Wasm program leave the reader of scenarios out of its first download.
//!
//! Until [`load_reader`] is called, such a program can parse only [`Scenario::free_play`].

use std::sync::OnceLock;

use replicarium_engine::replication::IS_SPLIT;

use crate::{Override, Scenario, ScenarioError, ScenarioPlace, file};

type Reader = fn(&str, &str, &[Override]) -> Result<Scenario, ScenarioError>;

static LOADED: OnceLock<Reader> = OnceLock::new();

/// Makes every scenario readable.
pub fn load_reader() {
    LOADED.get_or_init(|| file::parse);
}

pub(crate) fn reader() -> Reader {
    if IS_SPLIT { LOADED.get().copied().unwrap_or(parse_free_play) } else { file::parse }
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
    fn every_example_and_variation_is_stored_as_data_whole_or_refused() {
        for example in Scenario::all() {
            for variation in (1..=example.tries.len()).map(Some).chain([None]) {
                let scenario = example.varied(variation).unwrap();
                let stored = serde_json::to_string(&scenario);
                assert_eq!(stored.is_err(), scenario.system.is_some(), "{}", scenario.slug);
                if let Ok(stored) = stored {
                    assert_eq!(serde_json::from_str::<Scenario>(&stored).unwrap(), scenario);
                }
            }
        }
    }

    #[test]
    fn the_front_pages_scenario_is_the_same_without_the_reader_and_no_other_is_accepted() {
        let read = |reader: Reader| reader("free-play.toml", Scenario::FREE_PLAY, &[]);
        assert_eq!(read(parse_free_play), read(file::parse));
        let no_acks = [Override { key: "protocol.acks".to_owned(), value: "none".to_owned() }];
        assert!(parse_free_play("free-play.toml", Scenario::FREE_PLAY, &no_acks).is_err());
        assert!(parse_free_play("free-play.toml", "version = 2", &[]).is_err());
    }
}
