//! The main view of the cluster, as a stage or as a table.

mod view;

use std::collections::BTreeMap;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world;
use replicarium_player::overview::Narrated as _;
use replicarium_player::view::table_drawing;
use replicarium_session::Session;
use replicarium_stage::export::{Drawing, Surroundings};
use replicarium_stage::layout::Adjustments;
use replicarium_table::advice::Advice;
use replicarium_table::view::overview::{Offered, move_messages};
use replicarium_table::{FILES_LIMIT, Overview, SERVERS_LIMIT, UndoState};
use yew::NodeRef;

use super::arrangement::{self, Move};
use super::handle::Handle;
use super::snapshot::Snapshot;
use crate::act::{Act, BranchAct, PlaybackAct};
use crate::browser::dom;
use crate::effect::{Effect, Effects};
use crate::labels::Shared;
use crate::time::speed::REAL_TIME;

#[derive(Default)]
pub(crate) struct ClusterView {
    stage: Handle,
    /// The user's stage layouts, by scenario title.
    layouts: BTreeMap<String, Adjustments>,
    /// The server whose menu is open.
    selected: Option<ServerId>,
    /// Whether the table takes the place of the stage, wherever it can.
    prefers_table: bool,
    /// The table's contents, while it is shown.
    table: Option<Shared<Overview>>,
    /// The newest view when the table was made.
    table_source: Option<Shared<world::View>>,
    table_root: NodeRef,
    undo: UndoState,
    /// Whether a story's steps lead the user, so that advice would compete with them.
    follows_steps: bool,
}

impl ClusterView {
    pub(crate) fn new(layouts: BTreeMap<String, Adjustments>) -> Self {
        Self { layouts, ..Self::default() }
    }

    pub(crate) fn layouts(&self) -> &BTreeMap<String, Adjustments> {
        &self.layouts
    }

    pub(crate) fn prefers_table(&self) -> bool {
        self.prefers_table
    }

    pub(crate) fn prefer_table(&mut self, prefers_table: bool) {
        self.prefers_table = prefers_table;
    }

    pub(crate) fn set_undoes_kill(&mut self, undoes_kill: bool) {
        self.undo.undoes_kill = undoes_kill;
    }

    pub(crate) fn set_follows_steps(&mut self, follows_steps: bool) {
        self.follows_steps = follows_steps;
    }

    #[cfg(test)]
    pub(crate) fn advice(&self) -> &str {
        &self.table.as_ref().expect("the table is shown").table.advice.text
    }

    pub(crate) fn forget_rescue(&mut self) {
        self.undo.rescue = None;
    }

    pub(crate) fn follow(&mut self, offered: Offered, session: &Session, out: &mut Effects) {
        let act = match offered {
            Offered::Give(command) => Act::Apply(command),
            Offered::GiveAll(commands) => Act::ApplyAll(commands, "add capacity".to_owned()),
            Offered::Redesign(redesign) => Act::Restart(crate::act::RestartAct::Redesigned(redesign)),
            Offered::Backup(task) => Act::Backup(task),
            Offered::Rescue(rescue) => {
                self.undo.rescue = Some(rescue);
                Act::Branch(BranchAct::Undo)
            }
            Offered::BackToNow => {
                let last_action = session.commands().last().map_or(session.end(), |timed| timed.at);
                Act::Playback(PlaybackAct::Seek(session.end().max(last_action)))
            }
        };
        out.push(Effect::SendAsUser(act));
        // The next advice waits for what this action does.
        out.play();
        out.focus_if_lost("[data-testid=play]");
    }

    pub(crate) fn select(&mut self, server: Option<ServerId>, out: &mut Effects) {
        self.selected = server;
        match server {
            Some(server) => out.send(Act::Inspect(server)),
            None => dom::fold("details.legend[open]"),
        }
    }

    pub(crate) fn close_menu(&mut self) {
        self.selected = None;
    }

    pub(crate) fn arrange(&mut self, step: Move, session: &Session, snapshot: &Snapshot, out: &mut Effects) {
        let layout = self.layouts.entry(session.scenario().title().to_owned()).or_default();
        let zones = layout.order(&snapshot.scene);
        arrangement::apply(layout, step, zones);
        out.push(Effect::SaveViewSettings);
    }

    /// Makes the stage read the page's colours again.
    pub(crate) fn measure(&self) {
        self.stage.stage().measure();
    }

    /// Draws the stage without the rest of the page; returns whether it is mounted.
    pub(crate) fn redraw_stage(&self, snapshot: &Snapshot) -> bool {
        self.stage.show(snapshot.frame())
    }

    /// Returns whether the table was shown.
    pub(crate) fn hide_table(&mut self, snapshot: &Snapshot, out: &mut Effects) -> bool {
        let was_shown = self.table.take().is_some();
        if was_shown && self.prefers_table && !replicarium_table::has_room(&snapshot.live) {
            out.info(format!(
                "The table has room for {SERVERS_LIMIT} servers and {FILES_LIMIT} files, so here is the stage."
            ));
        }
        was_shown
    }

    /// Returns whether more of the table has changed than what moves.
    pub(crate) fn sync_table(
        &mut self,
        session: &Session,
        snapshot: &Snapshot,
        speed: usize,
        is_exercise: bool,
    ) -> bool {
        // At higher speeds, every frame has other messages.
        let follows_messages = speed > REAL_TIME && !snapshot.is_crowded();
        let has_messages = |shown: &Overview| {
            let mut messages = snapshot.traffic().messages.to_vec();
            if shown.table.monitor.is_some() {
                messages.retain(|message| !session.world().carries_traffic(message.id));
            }
            shown.has_messages(&messages)
        };
        if let Some(shown) = &mut self.table
            && self.table_source.as_ref() == Some(&snapshot.live)
            && (!follows_messages || has_messages(shown))
        {
            return follows_messages
                && shown.table.monitor.is_some()
                && shown.make_mut().table.follow_visitors(session);
        }
        // Between two views, the table's own verdicts are the newest.
        let is_same_view = self.table_source.replace(snapshot.live.clone()).as_ref() == Some(&snapshot.live);
        let own = self.table.as_deref().and_then(Overview::verdicts).filter(|_| is_same_view);
        let earlier = own.unwrap_or(&snapshot.verdicts);
        let mut overview = if is_exercise {
            Overview::for_exercise(session, earlier)
        } else {
            Overview::with(session, earlier, &self.undo)
        };
        if self.follows_steps {
            overview.table.advice = Advice::default();
        }
        let has_changed = self.table.as_deref() != Some(&overview);
        // An equal table may have other bars, queues and dots.
        if has_changed || overview.table.monitor.is_some() {
            self.table = Some(Shared::new(overview));
        }
        has_changed
    }

    /// Draws the messages in flight.
    pub(crate) fn paint(&self, snapshot: &Snapshot) {
        match &self.table {
            Some(overview) => move_messages(overview, &self.table_root, snapshot.traffic().now),
            None => self.stage.paint(&snapshot.scene, &snapshot.live, snapshot.traffic()),
        }
    }

    pub(crate) fn picture(&self, snapshot: &Snapshot) -> Option<Drawing> {
        if self.table.is_some() {
            let caption = gloo::utils::document().query_selector(".table-box [data-testid=caption]").ok()?;
            return table_drawing(&self.table_root.cast()?, caption.as_slice());
        }
        self.stage.stage().picture(&snapshot.scene, &snapshot.live, snapshot.traffic(), &Surroundings::default())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::sim::Span;
    use replicarium_scenario::Scenario;
    use replicarium_stage::scene::Detail;

    use super::*;
    use crate::time::speed::DEFAULT_SPEED;

    fn website() -> Session {
        let text = "version = 2\ncluster.servers = 2\nfiles = [{ name = 'a.txt', text = 'Hello' }]\n\
                    services = [{ name = 'website', reads = 'a.txt', instances = 1, servers = ['S2'], traffic = 150 }]";
        let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", text).unwrap()), 61);
        session.advance(session.now() + Span::from_millis(1_000));
        session
    }

    fn monitor(cluster: &ClusterView) -> &replicarium_table::monitor::Monitor {
        cluster.table.as_ref().unwrap().table.monitor.as_ref().unwrap()
    }

    #[test]
    fn the_table_has_marks_except_in_an_exercise() {
        let session = website();
        let snapshot = Snapshot::new(&session, Detail::FULL);
        for is_exercise in [false, true] {
            let mut cluster = ClusterView::default();
            assert!(cluster.sync_table(&session, &snapshot, DEFAULT_SPEED, is_exercise));
            assert_eq!(monitor(&cluster).mark(ServerId(2)).is_none(), is_exercise);
        }
    }

    #[test]
    fn between_two_views_the_visitors_move_in_the_same_table() {
        let mut session = website();
        let mut snapshot = Snapshot::new(&session, Detail::FULL);
        let mut cluster = ClusterView::default();
        cluster.sync_table(&session, &snapshot, DEFAULT_SPEED, false);
        let row = |cluster: &ClusterView| cluster.table.as_ref().unwrap().table.grid.rows[0].clone();
        let first_row = row(&cluster);
        let first_dots = monitor(&cluster).dots.clone();
        let mut renders = 0;
        for _ in 0..50 {
            session.advance(session.now() + Span::from_millis(1));
            snapshot.follow_messages(&session);
            renders += usize::from(cluster.sync_table(&session, &snapshot, DEFAULT_SPEED, false));
        }
        assert!(std::rc::Rc::ptr_eq(&first_row, &row(&cluster)) && renders < 3, "{renders} renders");
        assert_ne!(monitor(&cluster).dots, first_dots);
    }
}
