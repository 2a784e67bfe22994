//! The built-in scenarios by topic, and the sources of those that retell a real incident.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use replicarium_scenario::embedding::from_toml;
use replicarium_table::website::WebsiteGuide;
use serde::Deserialize;

/// Whether an example is a guide, and not a story.
pub(crate) fn is_guide(slug: &str) -> bool {
    WebsiteGuide::from_slug(slug).is_some()
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Gallery {
    #[cfg_attr(not(test), expect(dead_code, reason = "a test checks that no scenario is forgotten"))]
    unlisted: Vec<String>,
    #[serde(rename = "topic")]
    pub(crate) topics: Vec<GalleryTopic>,
    #[serde(rename = "incident")]
    incidents: Vec<Incident>,
    similar: Vec<Similar>,
    keywords: Vec<Keywords>,
    key_steps: BTreeMap<String, usize>,
}

/// Stories that share the card of another.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Similar {
    card: String,
    scenarios: Vec<String>,
}

/// Words that people search for, which the texts of these scenarios don't have.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Keywords {
    words: String,
    scenarios: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct GalleryTopic {
    pub(crate) title: String,
    pub(crate) scenarios: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Incident {
    scenario: String,
    pub(crate) source: String,
    pub(crate) url: String,
    pub(crate) simplified: String,
}

pub(crate) static GALLERY: LazyLock<Gallery> =
    LazyLock::new(|| from_toml(include_str!("gallery.toml")).unwrap_or_default());

impl Gallery {
    /// The story on the card after this story's card.
    pub(crate) fn after(&self, slug: &str) -> Option<&str> {
        let mut cards = self.cards().filter(|card| !is_guide(card));
        cards.find(|card| self.on_card(card).any(|known| known == slug)).and(cards.next())
    }

    fn cards(&self) -> impl Iterator<Item = &str> {
        self.topics.iter().flat_map(|topic| &topic.scenarios).map(String::as_str)
    }

    /// A card's own example, and then those that share it.
    pub(crate) fn on_card<'a>(&'a self, card: &'a str) -> impl Iterator<Item = &'a str> {
        let similar = self.similar.iter().filter(move |one| one.card == card).flat_map(|one| &one.scenarios);
        std::iter::once(card).chain(similar.map(String::as_str))
    }

    #[cfg(test)]
    pub(crate) fn stories(&self) -> impl Iterator<Item = &str> {
        self.cards().flat_map(|card| self.on_card(card)).filter(|slug| !is_guide(slug))
    }

    pub(crate) fn keywords(&self, slug: &str) -> impl Iterator<Item = &str> {
        self.keywords.iter().filter(move |one| one.scenarios.iter().any(|known| known == slug)).map(|one| &*one.words)
    }

    /// The step that a story's picture shows, counted from 1.
    pub(crate) fn key_step(&self, slug: &str) -> Option<usize> {
        self.key_steps.get(slug).copied()
    }

    pub(crate) fn incident(&self, slug: &str) -> Option<&Incident> {
        self.incidents.iter().find(|incident| incident.scenario == slug)
    }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn every_built_in_scenario_is_on_one_card_or_unlisted() {
        let mut shown: Vec<&str> = GALLERY.stories().chain(GALLERY.unlisted.iter().map(String::as_str)).collect();
        let mut built_in: Vec<&str> = Scenario::listed().iter().map(|(slug, _)| *slug).collect();
        shown.sort_unstable();
        built_in.sort_unstable();
        assert_eq!(shown, built_in);
    }

    #[test]
    fn keywords_name_only_listed_scenarios() {
        for slug in GALLERY.keywords.iter().flat_map(|one| &one.scenarios) {
            assert!(is_guide(slug) || GALLERY.stories().any(|story| story == slug), "{slug}");
        }
    }

    #[test]
    fn the_next_example_is_a_story_on_another_card() {
        assert_eq!(GALLERY.after("backup-and-restore"), Some("active-standby"));
        assert_eq!([GALLERY.after("ack-none"), GALLERY.after("semi-sync")], [Some("read-spread"); 2]);
        assert_eq!([GALLERY.after("gitlab-2017"), GALLERY.after("one-copy")], [None; 2]);
    }

    #[test]
    fn every_real_incident_has_a_source_and_says_what_is_simplified() {
        let last_topic = GALLERY.topics.last().unwrap().scenarios.iter();
        for slug in last_topic.chain(GALLERY.incidents.iter().map(|incident| &incident.scenario)) {
            let incident = GALLERY.incident(slug).unwrap();
            assert!(incident.url.starts_with("https://") && !incident.simplified.is_empty(), "{slug}");
        }
    }
}
