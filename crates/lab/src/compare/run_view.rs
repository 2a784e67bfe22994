//! What is shown of one of the two runs.

use replicarium_engine::sim::Time;
use replicarium_player::overview::Narrated as _;
use replicarium_player::subject::needs_stage;
use replicarium_session::Session;
use replicarium_session::analysis::{Comparison, Side, Situation};
use replicarium_stage::scene::Detail;
use replicarium_table::result::ClientResult;
use replicarium_table::view::overview::move_messages;
use replicarium_table::{Overview, UndoState};
use yew::NodeRef;

use super::losses;
use crate::design;
use crate::stage::handle::Handle;
use crate::stage::snapshot::Snapshot;

/// Half of the page has room for so many columns.
const SERVERS_LIMIT: usize = 6;

pub(crate) struct RunView {
    pub(super) scene: Snapshot,
    pub(super) stage: Handle,
    /// The table takes the place of the stage, unless it has no room or both runs need the stage.
    pub(crate) table: Option<Overview>,
    pub(super) table_root: NodeRef,
    /// The visible clock's 0.
    pub(super) start: Time,
    pub(crate) situation: Situation,
}

impl RunView {
    pub(super) fn new(comparison: &Comparison, side: Side) -> Self {
        let session = comparison.world(side).session();
        // Both stages show the same parts.
        let [a, b] = Side::BOTH.map(|side| Detail::for_story(comparison.world(side).session()));
        let detail = Detail { zones: a.zones || b.zones, coordinator: a.coordinator || b.coordinator, ..a };
        Self {
            scene: Snapshot::new(session, detail),
            stage: Handle::default(),
            table: None,
            table_root: NodeRef::default(),
            start: session.start(),
            situation: losses::situation(comparison, side),
        }
    }

    /// Both runs must be at their end, where they have the most servers and files.
    pub(super) fn choose_table(&mut self, comparison: &Comparison, side: Side) {
        let runs = Side::BOTH.map(|side| comparison.world(side).session());
        let is_table = runs.into_iter().all(fits_table) && !runs.into_iter().all(has_stage_story);
        self.table = is_table.then(|| self.overview(comparison.world(side).session()));
    }

    pub(super) fn refresh(&mut self, session: &Session) {
        self.scene.refresh(session);
        if self.table.is_some() {
            self.table = Some(self.overview(session));
        }
    }

    fn overview(&self, session: &Session) -> Overview {
        let mut overview = Overview::with(session, &self.scene.verdicts, &UndoState::default());
        overview.table.results = self.scene.scene.clients.iter().filter_map(ClientResult::from_client).collect();
        overview
    }

    /// Draws the messages in flight.
    pub(super) fn paint(&self) {
        let traffic = self.scene.traffic();
        match &self.table {
            Some(table) => move_messages(table, &self.table_root, traffic.now),
            None => self.stage.paint(&self.scene.scene, &self.scene.live, traffic),
        }
    }
}

fn fits_table(session: &Session) -> bool {
    let view = session.view();
    view.servers.len() <= SERVERS_LIMIT && replicarium_table::has_room(&view)
}

fn has_stage_story(session: &Session) -> bool {
    design::story(session.scenario()).is_some() && needs_stage(session)
}
