//! The table view, and the user's own clusters, which open in it.

use std::sync::Arc;

use replicarium_engine::world;
use replicarium_player::table::{self, FILES_LIMIT, Overview, SERVERS_LIMIT};
use replicarium_player::view::table::move_messages;
use replicarium_scenario::Scenario;
use replicarium_session::Opening;
use yew::prelude::*;

use super::Playground;
use crate::browser::dom;
use crate::design::{self, Software};
use crate::labels::Shared;
use crate::spacetime::View;
use crate::stage::table::LabTable;
use crate::time::speed::{DEFAULT_SPEED, REAL_TIME};

/// What follows from the scenario alone. It takes some parsing, so it is kept until the scenario changes.
pub(super) struct ScenarioTexts {
    scenario: Arc<Scenario>,
    software: Software,
    /// The scenario whose story is shown beside the stage. The user's own cluster has none.
    pub(super) story: Option<Arc<Scenario>>,
}

impl ScenarioTexts {
    pub(super) fn of(scenario: &Arc<Scenario>) -> Self {
        Self { scenario: Arc::clone(scenario), software: Software::of(scenario), story: design::story(scenario) }
    }

    /// Whether the scenario's own texts are about another cluster, and have been replaced.
    pub(super) fn is_outdated(&self) -> bool {
        self.story.as_ref().is_some_and(|story| !Arc::ptr_eq(story, &self.scenario))
    }
}

#[derive(Default)]
pub(super) struct TableState {
    /// Whether the table takes the place of the stage, wherever it can.
    pub(super) is_preferred: bool,
    overview: Option<Shared<Overview>>,
    /// The newest view when the overview was made.
    view: Option<Shared<world::View>>,
    root: NodeRef,
}

impl Playground {
    pub(super) fn start_cluster(&mut self, scenario: &Arc<Scenario>) {
        self.open_session("the new cluster", Opening::new(scenario, self.session().seed()), |page, session| {
            page.dialog = None;
            page.panels.is_open = false;
            page.start(session);
            page.show(if page.can_show_table() { View::Table } else { View::Stage });
            // A real database's timeouts are seconds, which would take minutes in slow motion.
            let is_database = matches!(page.texts.software, Software::Database(_));
            page.set_speed(if is_database { REAL_TIME } else { DEFAULT_SPEED });
            dom::focus_later("[data-testid=write-open]".to_owned());
        });
    }

    /// Follows a change of the scenario. The user's choice of a view holds through reruns of the same one.
    pub(super) fn update_texts(&mut self) {
        let texts = ScenarioTexts::of(self.session().scenario());
        if texts.scenario.source != self.texts.scenario.source {
            self.table.is_preferred = texts.story.is_none();
        }
        self.texts = texts;
    }

    /// An exercise has only the stage, whose controls show its locks.
    pub(super) fn can_show_table(&self) -> bool {
        self.course.is_none() && table::has_room(&self.scene.live)
    }

    /// The view that is shown unless the space-time diagram is.
    pub(super) fn cluster_view(&self) -> View {
        if self.table.is_preferred && self.can_show_table() { View::Table } else { View::Stage }
    }

    /// Keeps the table up to date while it is shown. Returns whether to render.
    pub(super) fn update_table(&mut self) -> bool {
        if !self.diagram.is_shown() {
            self.diagram.view = self.cluster_view();
        }
        if self.diagram.view != View::Table {
            let was_shown = self.table.overview.take().is_some();
            if was_shown && self.table.is_preferred && !table::has_room(&self.scene.live) {
                let text = format!(
                    "The table has room for {SERVERS_LIMIT} servers and {FILES_LIMIT} files, so here is the stage."
                );
                self.notify(text, false);
            }
            return was_shown;
        }
        // At higher speeds, every frame has other messages.
        let follows_messages = self.speed > REAL_TIME && !self.scene.is_crowded();
        if let Some(shown) = &self.table.overview
            && self.table.view.as_ref() == Some(&self.scene.live)
            && (!follows_messages || shown.has_messages(self.scene.traffic().messages))
        {
            return false;
        }
        self.table.view = Some(self.scene.live.clone());
        let overview = Overview::of(self.session());
        let has_changed = self.table.overview.as_deref() != Some(&overview);
        if has_changed {
            self.table.overview = Some(Shared::new(overview));
        }
        has_changed
    }

    /// The table, if it is the current view.
    pub(super) fn view_table(&self) -> Option<Html> {
        let overview = self.table.overview.clone()?;
        Some(html! {
            <LabTable key="table" {overview} frame={self.scene.frame()} root={self.table.root.clone()} selected={self.open} act={self.act.clone()} />
        })
    }

    /// The line above the table.
    pub(super) fn view_design(&self) -> Html {
        let zones: Vec<_> = self.scene.last_changed.servers.iter().map(|server| server.zone).collect();
        html! { <span key="design" class="design-summary" data-testid="design-summary">{ self.texts.software.summary(&zones) }</span> }
    }

    pub(super) fn paint_table(&self) {
        if let Some(overview) = &self.table.overview {
            move_messages(overview, &self.table.root, self.scene.traffic().now);
        }
    }
}
