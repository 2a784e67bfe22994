//! The built-in scenarios as `build.rs` has parsed them. A program that is not split has the reader, and needs none.

use replicarium_scenario::ParsedScenarios;

macro_rules! parsed {
    ($file:literal) => {
        cfg_select! {
            feature = "split" => { ParsedScenarios(include_bytes!(concat!(env!("OUT_DIR"), "/", $file))) }
            _ => { ParsedScenarios(&[]) }
        }
    };
}

pub(crate) const STORIES: ParsedScenarios = parsed!("stories.bin");
pub(crate) const GUIDES: ParsedScenarios = parsed!("guides.bin");
