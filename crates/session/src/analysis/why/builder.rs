//! Builds an explanation from the relevant events, each with its sentence, in chronological order.

use std::collections::BTreeMap;

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::sim::EventId;

use super::attribution::Attribution;
use super::{Explanation, Step, Trouble};
use crate::session::Session;

/// An explanation, and the claims that it makes.
#[derive(Clone, Debug)]
pub(super) struct Account {
    pub explanation: Explanation,
    pub claims: Vec<Claim>,
}

/// The steps of an explanation as they are found, in any order.
pub(super) struct Steps<'a> {
    session: &'a Session,
    /// Each event, with what it means here.
    steps: BTreeMap<EventId, Vec<Statement>>,
}

impl<'a> Steps<'a> {
    pub(super) fn new(session: &'a Session) -> Self {
        Self { session, steps: BTreeMap::new() }
    }

    /// Lists an event, unless it is listed already.
    pub(super) fn list(&mut self, event: EventId) {
        self.steps.entry(event).or_default();
    }

    pub(super) fn list_all(&mut self, events: impl IntoIterator<Item = EventId>) {
        events.into_iter().for_each(|event| self.list(event));
    }

    pub(super) fn last(&self) -> Option<EventId> {
        self.steps.keys().next_back().copied()
    }

    /// Lists an event, with a sentence about what it means here.
    pub(super) fn explain(&mut self, event: EventId, meaning: Statement) {
        self.steps.entry(event).or_default().push(meaning);
    }

    /// Adds the faults that caused the trouble, and removes those that it happens without.
    pub(super) fn attribute(&mut self, attribution: &Attribution) {
        self.steps.retain(|event, _| !attribution.irrelevant.contains(event));
        self.list_all(attribution.listed());
        for event in &attribution.replaceable {
            self.explain(*event, Statement::default().then("Other faults in this run could take its place."));
        }
    }

    pub(super) fn finish(self, file: &str, trouble: Trouble, summary: &Statement) -> Account {
        let meanings = self.steps.values().flatten();
        let claims = meanings.chain([summary]).flat_map(Statement::claims).cloned().collect();
        let step = |(id, meanings): (&EventId, &Vec<Statement>)| {
            let event = self.session.events().find(*id)?;
            let sentence =
                meanings.iter().fold(self.session.sentence(&event), |text, meaning| format!("{text} {meaning}"));
            Some(Step { event: *id, at: event.at, sentence: self.session.named(sentence) })
        };
        let steps = self.steps.iter().filter_map(step).collect();
        let summary = if trouble == Trouble::Failed { summary.in_the_past() } else { summary.to_string() };
        let summary = self.session.named(summary);
        Account { explanation: Explanation { file: file.to_owned(), trouble, steps, summary, causes: None }, claims }
    }
}
