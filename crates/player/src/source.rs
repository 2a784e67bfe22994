//! Where a run comes from: a scenario, a link or the tab's storage.

use std::sync::Arc;

use replicarium_engine::text::quoted;
use replicarium_scenario::Scenario;
use replicarium_session::{Branches, Opening, Session, StoredBranches};
use replicarium_stage::view::diagrams::{self, Diagrams};
use replicarium_table::opening::{NOT_LOADED, refusal};
use replicarium_table::website::WebsiteGuide;

use crate::gallery::GALLERY;
use crate::parsed;
use crate::parts::{part, with_protocols};

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Source {
    Scenario(Arc<Scenario>, u64),
    Link(String),
    /// The run that the tab has kept, in the format of saved runs.
    Saved(Arc<[u8]>),
}

impl Source {
    /// A scenario under its own seed.
    pub(crate) fn from_scenario(scenario: Arc<Scenario>) -> Self {
        let seed = scenario.seed;
        Self::Scenario(scenario, seed)
    }

    pub(crate) fn opening(&self) -> Result<Opening, String> {
        match self {
            Self::Scenario(scenario, seed) => Ok(Opening::new(scenario, *seed)),
            Self::Link(link) => (loaded_stories()?.of_link)(link),
            Self::Saved(bytes) => (loaded_stories()?.of_saved)(bytes),
        }
    }
}

/// A session in the format of saved runs.
pub(crate) fn saved(session: &Session) -> Arc<[u8]> {
    Branches::new(session.clone(), "original").to_bytes().into()
}

/// The built-in scenarios, and what may name one.
#[derive(Clone, Copy)]
pub(crate) struct Stories {
    pub(crate) built_in: fn(&str) -> Result<Arc<Scenario>, String>,
    of_link: fn(&str) -> Result<Opening, String>,
    of_saved: fn(&[u8]) -> Result<Opening, String>,
    /// The next example in the gallery.
    pub(crate) after: fn(&str) -> Option<&'static Arc<Scenario>>,
    /// Most stories need these too, so they come in the same download.
    pub(crate) diagrams: Diagrams,
}

part!(pub(crate) STORIES: Stories in stories = with_protocols(Stories {
    built_in,
    of_link: |link| Opening::from_link(link).map_err(|error| format!("This link can't be opened: {error}.")),
    of_saved: |bytes| match StoredBranches::read(bytes) {
        Ok(stored) => Ok(stored.opening()),
        Err(error) => Err(format!("The run that this tab kept can't be opened: {error}.")),
    },
    after: |slug| Scenario::by_slug(GALLERY.after(slug)?),
    diagrams: diagrams::ALL,
}));

/// Finds a built-in scenario that runs without the reader.
type TakeParsed = fn(&str) -> Option<Scenario>;

part!(pub(crate) PARSED_STORIES: TakeParsed in parsed = {
    replicarium_session::load_judge();
    |slug| parsed::STORIES.take(slug)
});

fn loaded_stories() -> Result<Stories, String> {
    STORIES.get().ok_or_else(|| NOT_LOADED.to_owned())
}

/// The built-in scenario with this slug, from whichever part has brought it.
pub(crate) fn loaded_story(slug: &str) -> Result<Arc<Scenario>, String> {
    match PARSED_STORIES.get().and_then(|take| take(slug)) {
        Some(scenario) => Ok(Arc::new(scenario)),
        None => (loaded_stories()?.built_in)(slug),
    }
}

/// The run that a guide's website begins with. The guide's part must be loaded first.
pub(crate) fn website(guide: WebsiteGuide) -> Result<Source, String> {
    let scenario = guide.scenario().map_err(|error| refusal(&error))?;
    Ok(Source::from_scenario(Arc::new(scenario)))
}

/// The built-in scenario with this slug.
pub(crate) fn built_in(slug: &str) -> Result<Arc<Scenario>, String> {
    Scenario::by_slug(slug).cloned().ok_or_else(|| {
        let shared =
            |known: &str| known.bytes().zip(slug.to_ascii_lowercase().bytes()).take_while(|(a, b)| a == b).count();
        let nearest = Scenario::listed().iter().rev().map(|(known, _)| *known).max_by_key(|known| shared(known));
        format!("There is no scenario {}. Did you mean “{}”?", quoted(slug), nearest.unwrap_or_default())
    })
}

/// A scenario with one of its variations, or with none, under the variation's seed or else this one.
pub(crate) fn varied(scenario: &Scenario, variation: Option<usize>, seed: u64) -> Result<Source, String> {
    let varied = scenario.varied(variation).map_err(|error| format!("The variation can't be used: {error}"))?;
    let seed = varied.tried().and_then(|tried| tried.seed).unwrap_or(seed);
    Ok(Source::Scenario(Arc::new(varied), seed))
}
