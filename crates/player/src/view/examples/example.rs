//! What the gallery says about a story, or about a guide.

use std::sync::{Arc, LazyLock};

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_table::website::WebsiteGuide;

use crate::gallery::{GALLERY, is_guide};
use crate::view::thumbnail::ShownMoment;

/// The website has no story, so its picture shows the first visitors.
const WEBSITE_MOMENT: ShownMoment = ShownMoment::At(Span::from_millis(300));

static GUIDE_SCENARIOS: LazyLock<[Option<Arc<Scenario>>; 2]> =
    LazyLock::new(|| WebsiteGuide::ALL.map(|guide| guide.scenario().ok().map(Arc::new)));

#[derive(Clone, Copy)]
pub(super) struct Example {
    pub(super) slug: &'static str,
    pub(super) title: &'static str,
    pub(super) teaches: &'static str,
    pub(super) story: &'static str,
    pub(super) scenario: &'static Arc<Scenario>,
}

impl Example {
    pub(super) fn from_slug(slug: &'static str) -> Option<Self> {
        if let Some(guide) = WebsiteGuide::from_slug(slug) {
            let (title, teaches) = match guide {
                WebsiteGuide::Instances => (
                    "Keep a website up",
                    "Spread live visitors over several servers, so that the site survives a failure.",
                ),
                WebsiteGuide::DataCentre => (
                    "Survive a data centre",
                    "Kill the load balancer, cut the power in a zone, and find out who decides.",
                ),
            };
            return Some(Self { slug, title, teaches, story: "", scenario: GUIDE_SCENARIOS[guide as usize].as_ref()? });
        }
        let scenario = Scenario::by_slug(slug)?;
        Some(Self { slug, title: &scenario.title, teaches: &scenario.teaches, story: &scenario.story, scenario })
    }

    pub(super) fn key_moment(self) -> ShownMoment {
        GALLERY.key_step(self.slug).map_or(WEBSITE_MOMENT, ShownMoment::Step)
    }

    pub(super) fn address(self) -> String {
        format!("#/{}{}", if is_guide(self.slug) { "" } else { "example/" }, self.slug)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::thumbnail::Picture;

    #[test]
    fn every_example_has_a_picture_of_its_own() {
        let mut pictures: Vec<(&str, Picture)> = Vec::new();
        let mut alike = Vec::new();
        for example in GALLERY.stories().chain(WebsiteGuide::ALL.map(WebsiteGuide::slug)).filter_map(Example::from_slug)
        {
            let slug = example.slug;
            assert!(is_guide(slug) || GALLERY.key_step(slug).is_some(), "{slug} has no key step");
            let picture = Picture::new(example.scenario, example.key_moment());
            let picture = picture.unwrap_or_else(|| panic!("{slug} doesn't reach its key step"));
            alike.extend(pictures.iter().filter(|(_, other)| *other == picture).map(|(other, _)| (*other, slug)));
            pictures.push((slug, picture));
        }
        assert_eq!(alike, []);
    }
}
