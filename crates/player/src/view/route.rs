//! The run that an address of the simple view opens, and the part of the program that this needs.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_table::website::WebsiteGuide;
use yew::prelude::*;

use super::examples::EXAMPLES;
use super::loading;
use super::player::sheets::GUIDE;
use super::saved_run::SavedRun;
use crate::source::{self, STORIES, Source};

/// The run of a fragment, unless its part is still missing. `static/route.js` sends all other fragments to the lab.
pub(super) fn source(fragment: &str, saved_run: Option<&SavedRun>) -> Option<Result<Source, String>> {
    if let Some(bytes) = saved_run?.record().run() {
        return STORIES.get().map(|_| Ok(Source::Saved(bytes)));
    }
    if fragment.starts_with("#/view/") {
        return STORIES.get().map(|_| Ok(Source::Link(fragment.to_owned())));
    }
    if let Some(guide) = WebsiteGuide::from_route(fragment) {
        return GUIDE.get().map(|_| source::website(guide));
    }
    let scenario = match fragment.strip_prefix("#/example/") {
        Some(slug) => (EXAMPLES.get().and(STORIES.get())?.built_in)(slug),
        None => Ok(Arc::new(Scenario::free_play())),
    };
    Some(scenario.map(Source::from_scenario))
}

/// Downloads the part that [`source()`] lacks.
pub(super) fn wait_for_source(fragment: &str, saved_run: &SavedRun, done: Callback<()>) -> Html {
    if WebsiteGuide::from_route(fragment).is_some() && saved_run.record().run().is_none() {
        loading::wait_for(&GUIDE, done)
    } else if STORIES.get().is_none() {
        loading::wait_for(&STORIES, done)
    } else {
        loading::wait_for(&EXAMPLES, done)
    }
}
