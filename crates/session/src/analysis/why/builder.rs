//! Builds an explanation from the relevant events, each with its sentence, in chronological order.

use std::collections::BTreeMap;

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::say;
use replicarium_engine::sim::EventId;
use replicarium_engine::world::EventKind;

use super::attribution::Attribution;
use super::{Causes, Explanation, Step, Trouble};
use crate::session::{Session, Subject};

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
    meanings: BTreeMap<EventId, Vec<Statement>>,
    /// None if the whole summary serves as the headline.
    headline: Option<Statement>,
}

impl<'a> Steps<'a> {
    pub(super) fn new(session: &'a Session) -> Self {
        Self { session, meanings: BTreeMap::new(), headline: None }
    }

    /// Sets the headline, unless there is one. A service's comes before that of its file.
    pub(super) fn set_headline(&mut self, headline: Statement) {
        self.headline.get_or_insert(headline);
    }

    /// Lists an event, unless it is listed already.
    pub(super) fn list(&mut self, event: EventId) {
        self.meanings.entry(event).or_default();
    }

    pub(super) fn list_all(&mut self, events: impl IntoIterator<Item = EventId>) {
        events.into_iter().for_each(|event| self.list(event));
    }

    pub(super) fn last(&self) -> Option<EventId> {
        self.meanings.keys().next_back().copied()
    }

    /// Lists an event, with a sentence about what it means here.
    pub(super) fn explain(&mut self, event: EventId, meaning: Statement) {
        self.meanings.entry(event).or_default().push(meaning);
    }

    /// Adds the commands that caused the trouble, and removes the faults that it happens without. `noun` is what the
    /// trouble is called.
    pub(super) fn attribute(&mut self, attribution: &Attribution, noun: &'static str) -> Option<Causes> {
        self.meanings.retain(|event, _| !attribution.irrelevant.contains(event));
        self.mention_removed_crashes(attribution, noun);
        let actions: Vec<EventId> =
            attribution.necessary_actions().filter(|action| !self.has_request(*action)).collect();
        for action in &actions {
            self.explain(*action, say!["Without this, the ", noun, " does not happen."]);
        }
        self.list_all(attribution.listed_faults());
        for event in attribution.replaceable_faults() {
            self.explain(event, say!["Other faults in this run could take its place."]);
        }
        attribution.causes(noun, actions)
    }

    /// Otherwise the effect of a crash that the trouble doesn't need would come out of nowhere.
    fn mention_removed_crashes(&mut self, attribution: &Attribution, noun: &'static str) {
        let events = self.session.events();
        for (step, meanings) in &mut self.meanings {
            let cause = events.find(*step).and_then(|event| event.cause);
            let removed = cause.filter(|cause| attribution.irrelevant.contains(cause));
            if let Some(fault) = removed.and_then(|fault| events.find(fault))
                && let EventKind::ServerCrashed { server, .. } = fault.kind
            {
                let sentence = format!("{server} had crashed, but the {noun} also happens without that crash.");
                meanings.push(Statement::quote(sentence));
            }
        }
    }

    /// Whether an event starts a request that a step is already about.
    fn has_request(&self, start: EventId) -> bool {
        let events = self.session.events();
        let Some(EventKind::OperationStarted { operation, .. }) = events.find(start).map(|event| event.kind) else {
            return false;
        };
        let operations = [operation].into_iter().chain(self.session.read_for_call(operation));
        let mut own = operations.flat_map(|operation| events.about(Subject::Operation(operation)));
        own.any(|event| self.meanings.contains_key(&event.id))
    }

    pub(super) fn finish(self, file: &str, trouble: Trouble, summary: &Statement, causes: Option<Causes>) -> Account {
        let meanings = self.meanings.values().flatten();
        let claims = meanings.chain([summary]).flat_map(Statement::claims).cloned().collect();
        let step = |(id, meanings): (&EventId, &Vec<Statement>)| {
            let event = self.session.events().find(*id)?;
            let sentence =
                meanings.iter().fold(self.session.sentence(&event), |text, meaning| format!("{text} {meaning}"));
            Some(Step { event: *id, at: event.at, sentence: self.session.named(sentence) })
        };
        let steps = self.meanings.iter().filter_map(step).collect();
        let drawn = |statement: &Statement| {
            self.session.named(if trouble == Trouble::Failed { statement.in_the_past() } else { statement.to_string() })
        };
        let headline = drawn(self.headline.as_ref().unwrap_or(summary));
        let summary = drawn(summary);
        Account {
            explanation: Explanation { file: file.to_owned(), trouble, steps, headline, summary, causes },
            claims,
        }
    }
}
