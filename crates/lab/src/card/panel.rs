//! The state of the story: the scenario's texts, and the variations that were tried.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use yew::prelude::*;

use super::attempts::Attempts;
use super::{CompactStory, Story};
use crate::act::Act;
use crate::design::{self, Software};
use crate::effect::{Effect, Effects};
use crate::glossary::explained;
use crate::stage::snapshot::Snapshot;
use crate::time::speed::{DEFAULT_SPEED, REAL_TIME};

/// The texts take some parsing, so they are kept until the run is replaced.
pub(crate) struct StoryPanel {
    scenario: Arc<Scenario>,
    software: Software,
    /// The scenario whose story is shown beside the stage. The user's own cluster has none.
    story: Option<Arc<Scenario>>,
    attempts: Attempts,
}

impl StoryPanel {
    pub(crate) fn new(session: &Session, out: &mut Effects) -> Self {
        let scenario = Arc::clone(session.scenario());
        let story = design::story(&scenario);
        out.push(Effect::ChooseView);
        Self { software: Software::from_scenario(&scenario), story, scenario, attempts: Attempts::new(session) }
    }

    /// Introduces another run.
    pub(crate) fn reset(&mut self, session: &Session, out: &mut Effects) {
        let scenario = session.scenario();
        self.software = Software::from_scenario(scenario);
        self.story = design::story(scenario);
        // The user's choice of a view holds through reruns of the same scenario.
        if scenario.source != self.scenario.source {
            out.push(Effect::ChooseView);
        }
        self.scenario = Arc::clone(scenario);
        self.attempts.begin(session);
        out.announce(match &self.story {
            Some(story) => format!("{}. {}", story.title, story.invitation),
            None => format!("{}.", scenario.title),
        });
    }

    /// Announces the running variation's result once it is known.
    pub(crate) fn check_variation(&mut self, session: &Session, out: &mut Effects) {
        if let Some(message) = self.attempts.record_result(session) {
            out.announce(message);
        }
    }

    pub(crate) fn original_seed(&self) -> u64 {
        self.attempts.seed()
    }

    /// A real database's timeouts are seconds, which would take minutes in slow motion.
    pub(crate) fn initial_speed(&self) -> usize {
        if matches!(self.software, Software::Database(_)) { REAL_TIME } else { DEFAULT_SPEED }
    }

    /// Whether the cluster is the one that an author has written about.
    pub(crate) fn is_authored(&self) -> bool {
        self.story.is_some() && !self.is_outdated()
    }

    /// Whether the scenario's own texts are about another cluster, and have been replaced.
    pub(crate) fn is_outdated(&self) -> bool {
        self.story.as_ref().is_some_and(|story| !Arc::ptr_eq(story, &self.scenario))
    }

    pub(crate) fn view(&self, snapshot: &Snapshot, act: &Callback<Act>) -> Option<Html> {
        let scenario = self.story.clone()?;
        Some(html! {
            <Story key="story" {scenario} hint={snapshot.hint.clone()}
                choices={self.attempts.choices(&self.scenario)} answered={self.attempts.answered()} act={act.clone()} />
        })
    }

    pub(crate) fn view_compact(&self, snapshot: &Snapshot, act: &Callback<Act>) -> Option<Html> {
        let scenario = self.story.clone()?;
        Some(html! {
            <CompactStory key="nudge" {scenario} hint={snapshot.hint.clone()}
                choices={self.attempts.choices(&self.scenario)} answered={self.attempts.answered()} act={act.clone()} />
        })
    }

    /// The line above the table.
    pub(crate) fn view_design(&self, snapshot: &Snapshot) -> Html {
        let zones: Vec<_> = snapshot.last_changed.servers.iter().map(|server| server.zone).collect();
        html! { <span key="design" class="design-summary" data-testid="design-summary">{ explained(&self.software.summary(&zones), 3) }</span> }
    }
}
