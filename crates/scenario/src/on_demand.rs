//! Lets a split Wasm program leave the reader of scenarios out of its first download.
//!
//! Until [`load_reader`] is called, such a program can parse only [`Scenario::free_play`], and the scenarios that it
//! has taken from [`ParsedScenarios`].

use std::sync::{Mutex, OnceLock, PoisonError};

use replicarium_engine::replication::IS_SPLIT;

use crate::{Override, Scenario, ScenarioError, ScenarioPlace, file};

type Reader = fn(&str, &str, &[Override]) -> Result<Scenario, ScenarioError>;

static LOADED: OnceLock<Reader> = OnceLock::new();

static KNOWN: Mutex<Vec<Scenario>> = Mutex::new(Vec::new());

/// Makes every scenario readable.
pub fn load_reader() {
    LOADED.get_or_init(|| file::parse);
}

pub(crate) fn reader() -> Reader {
    if IS_SPLIT { LOADED.get().copied().unwrap_or(look_up) } else { file::parse }
}

fn look_up(file_name: &str, source: &str, overrides: &[Override]) -> Result<Scenario, ScenarioError> {
    let known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let is_meant =
        |one: &&Scenario| one.overrides == overrides && *one.source == *source && one.file_name() == file_name;
    known.iter().chain([&Scenario::free_play()]).find(is_meant).cloned().ok_or_else(|| ScenarioError {
        file: file_name.to_owned(),
        place: ScenarioPlace::Whole,
        field: String::new(),
        message: "the part of the simulator that reads scenarios has not been loaded".to_owned(),
    })
}

/// Scenarios that were parsed when the program was built. A scenario's forms, such as its variations, share one name.
#[doc(hidden)]
#[derive(Clone, Copy)]
pub struct ParsedScenarios(pub &'static [u8]);

#[derive(serde::Serialize, serde::Deserialize)]
struct Entry<'a> {
    name: &'a str,
    /// Encoded apart, so that only the entry in use is decoded.
    forms: &'a [u8],
}

impl ParsedScenarios {
    /// The bytes of the built-in scenarios, each with its variations. Those that only suit the reader are left out.
    ///
    /// # Panics
    /// If one of them is invalid.
    #[must_use]
    pub fn encode_stories() -> Vec<u8> {
        let stories = Scenario::all().iter().filter(|story| !needs_reader(story));
        encode(stories.map(|story| {
            let variations = [None].into_iter().chain((1..=story.tries.len()).map(Some));
            (story.slug(), variations.map(|number| story.varied(number).expect("a test plays each")).collect())
        }))
    }

    /// The bytes of the scenarios that the guides with a website begin with.
    ///
    /// # Panics
    /// If one of them is invalid.
    #[must_use]
    pub fn encode_guides() -> Vec<u8> {
        let guides = crate::website::WebsiteGuide::ALL.into_iter();
        encode(guides.map(|guide| (guide.slug(), vec![guide.scenario().expect("a test plays each")])))
    }

    /// The first form of the scenario with this name. From now on, all its forms can be parsed without the reader.
    pub fn take(self, name: &str) -> Option<Scenario> {
        let entries: Vec<Entry<'_>> = postcard::from_bytes(self.0).ok()?;
        let entry = entries.iter().find(|entry| entry.name == name)?;
        let forms: Vec<Scenario> = postcard::from_bytes(entry.forms).ok()?;
        let first = forms.first()?.clone();
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if !known.contains(&first) {
            known.extend(forms);
        }
        Some(first)
    }
}

/// A `[system]` can't be stored as data, and generated files would make the data far larger than the text.
fn needs_reader(scenario: &Scenario) -> bool {
    let content_bytes: usize = scenario.files.iter().map(|(_, content, _)| content.bytes().len()).sum();
    scenario.system.is_some() || content_bytes > scenario.source.len()
}

fn encode<'a>(scenarios: impl Iterator<Item = (&'a str, Vec<Scenario>)>) -> Vec<u8> {
    let encoded = scenarios.map(|(name, forms)| (name, postcard::to_vec(&forms).expect("none has a system")));
    let encoded: Vec<_> = encoded.collect();
    let entries: Vec<Entry<'_>> = encoded.iter().map(|(name, forms)| Entry { name, forms }).collect();
    postcard::to_vec(&entries).expect("they are plain bytes")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::website::WebsiteGuide;

    fn assert_known(scenario: &Scenario) {
        let found = look_up(&scenario.file_name(), &scenario.source, &scenario.overrides);
        assert_eq!(found.as_ref(), Ok(scenario));
    }

    #[test]
    fn every_example_and_variation_is_the_same_without_the_reader_or_is_left_out() {
        let stories = ParsedScenarios(ParsedScenarios::encode_stories().leak());
        for example in Scenario::all() {
            let taken = stories.take(example.slug());
            assert_eq!(taken.as_ref(), (!needs_reader(example)).then_some(&**example));
            if taken.is_some() {
                (1..=example.tries.len()).for_each(|number| assert_known(&example.varied(Some(number)).unwrap()));
                assert_known(example);
            }
        }
    }

    #[test]
    fn each_guides_website_is_the_same_without_the_reader() {
        let guides = ParsedScenarios(ParsedScenarios::encode_guides().leak());
        for guide in WebsiteGuide::ALL {
            assert_eq!(guides.take(guide.slug()), guide.scenario().ok());
            assert_known(&guide.scenario().unwrap());
        }
    }

    #[test]
    fn the_front_pages_scenario_is_the_same_without_the_reader_and_no_other_is_accepted() {
        assert_known(&file::parse("free-play.toml", Scenario::FREE_PLAY, &[]).unwrap());
        let no_acks = [Override { key: "protocol.acks".to_owned(), value: "none".to_owned() }];
        assert!(look_up("free-play.toml", Scenario::FREE_PLAY, &no_acks).is_err());
        assert!(look_up("free-play.toml", "version = 2", &[]).is_err());
    }
}
