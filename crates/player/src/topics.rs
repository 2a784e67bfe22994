//! The built-in scenarios by topic, for a list without pictures.

use replicarium_scenario::Scenario;

use crate::gallery::GALLERY;

/// The scenarios about one subject.
#[derive(Debug)]
pub struct Topic {
    /// The subject.
    pub title: &'static str,
    /// In the gallery's order.
    pub examples: Vec<Example>,
}

/// A built-in scenario.
#[derive(Clone, Copy, Debug)]
pub struct Example {
    /// Its name in addresses.
    pub slug: &'static str,
    /// Its name for people.
    pub title: &'static str,
}

/// The gallery's topics, and last the scenarios that it leaves out.
#[must_use]
pub fn all() -> Vec<Topic> {
    let mut rest: Vec<Example> = Scenario::listed().iter().map(|(slug, title)| Example { slug, title }).collect();
    let mut topics = Vec::new();
    for topic in &GALLERY.topics {
        let slugs = topic.scenarios.iter().flat_map(|card| GALLERY.on_card(card));
        let take = |slug: &str| Some(rest.remove(rest.iter().position(|example| example.slug == slug)?));
        topics.push(Topic { title: &topic.title, examples: slugs.filter_map(take).collect() });
    }
    topics.push(Topic { title: "Other scenarios", examples: rest });
    topics
}
