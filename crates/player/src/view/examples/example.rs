//! What the gallery says about a story, or about the website's guide.

use std::sync::{Arc, LazyLock};

use replicarium_scenario::Scenario;
use replicarium_table::opening::with_settings;
use replicarium_table::website;

use crate::gallery::WEBSITE;

static WEBSITE_SCENARIO: LazyLock<Option<Arc<Scenario>>> =
    LazyLock::new(|| with_settings(&Scenario::free_play(), &website::settings()).ok().map(Arc::new));

#[derive(Clone, Copy)]
pub(super) struct Example {
    pub(super) slug: &'static str,
    pub(super) title: &'static str,
    pub(super) teaches: &'static str,
    pub(super) story: &'static str,
    pub(super) scenario: &'static Arc<Scenario>,
}

impl Example {
    pub(super) fn of(slug: &'static str) -> Option<Self> {
        if slug == WEBSITE {
            return Some(Self {
                slug,
                title: "Keep a website up",
                teaches: "Spread live visitors over several servers, so that the site survives a failure.",
                story: "",
                scenario: WEBSITE_SCENARIO.as_ref()?,
            });
        }
        let scenario = Scenario::by_slug(slug)?;
        Some(Self { slug, title: &scenario.title, teaches: &scenario.teaches, story: &scenario.story, scenario })
    }

    pub(super) fn address(self) -> String {
        format!("#/{}{}", if self.slug == WEBSITE { "" } else { "example/" }, self.slug)
    }
}
