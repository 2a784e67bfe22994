//! Builds an explanation out of the events that matter, each with its sentence, in the order in which they happened.

use std::collections::BTreeMap;

use replicarium_engine::sim::{EventId, ServerId};
use replicarium_engine::world::Event;

use super::attribution::Attribution;
use super::{Explanation, Step, Trouble};
use crate::session::Session;

/// How many faults of one kind are told, where there are more.
pub(super) const FAULTS_TOLD: usize = 3;

/// The steps of an explanation as they are found, in any order.
pub(super) struct ExplanationBuilder<'a> {
    session: &'a Session,
    steps: BTreeMap<EventId, String>,
}

impl<'a> ExplanationBuilder<'a> {
    pub(super) fn new(session: &'a Session) -> Self {
        Self { session, steps: BTreeMap::new() }
    }

    /// Tells an event in its own words, unless it is told already.
    pub(super) fn tell(&mut self, event: &Event) {
        self.steps.entry(event.id).or_insert_with(|| self.session.sentence(event));
    }

    /// Tells an event by its id.
    pub(super) fn tell_id(&mut self, id: EventId) {
        if let Some(event) = self.session.events().find(id) {
            self.tell(&event);
        }
    }

    /// Tells an event, unless it is told already, and adds what it means here.
    pub(super) fn add(&mut self, id: EventId, meaning: &str) {
        self.tell_id(id);
        if let Some(sentence) = self.steps.get_mut(&id).filter(|_| !meaning.is_empty()) {
            sentence.push(' ');
            sentence.push_str(meaning);
        }
    }

    /// Adds the faults that caused a loss, and removes those that made no difference.
    pub(super) fn attribute(&mut self, attribution: &Attribution) {
        self.steps.retain(|event, _| !attribution.irrelevant.contains(event));
        for event in &attribution.necessary {
            self.tell_id(*event);
        }
        for event in &attribution.contributing {
            self.add(*event, "Without this fault, other faults still cause the loss.");
        }
    }

    pub(super) fn end(self, file: &str, trouble: Trouble, summary: String) -> Explanation {
        let events = self.session.events();
        let step = |(event, sentence): (EventId, String)| {
            let at = events.find(event)?.at;
            Some(Step { event, at, sentence })
        };
        let steps = self.steps.into_iter().filter_map(step).collect();
        Explanation { file: file.to_owned(), trouble, steps, summary, causes: None }
    }
}

/// Some servers in words.
pub(super) fn list(servers: &[ServerId]) -> String {
    let names: Vec<String> = servers.iter().map(ToString::to_string).collect();
    match names.as_slice() {
        [] => "no server".to_owned(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}
