//! The table of a run, an exercise or a story.

use replicarium_session::Session;
use replicarium_table::advice::Advice;
use replicarium_table::monitor::Monitor;
use replicarium_table::result::ClientResult;
use replicarium_table::verdicts::Verdicts;
use replicarium_table::wait::Wait;
use replicarium_table::{Overview, UndoState};

use crate::run::Run;

/// The ways to make an [`Overview`].
pub trait Narrated {
    /// The present moment of a run.
    fn from_session(session: &Session) -> Self;
    /// The same, with the advice that needs *Undo*. It keeps the `earlier` verdicts if they still hold.
    fn with(session: &Session, earlier: &Verdicts, undo: &UndoState) -> Self;
    /// The same without the advice and the marks, which could give an exercise's answer away.
    fn for_exercise(session: &Session, earlier: &Verdicts) -> Self;
    /// Like its stage, a story's table shows zones only if they matter.
    fn for_story(run: &Run) -> Self;
}

impl Narrated for Overview {
    fn from_session(session: &Session) -> Self {
        Self::with(session, &Verdicts::default(), &UndoState::default())
    }

    fn with(session: &Session, earlier: &Verdicts, undo: &UndoState) -> Self {
        Self::build(session, earlier, undo)
    }

    fn for_exercise(session: &Session, earlier: &Verdicts) -> Self {
        let mut overview = Self::with(session, earlier, &UndoState::default());
        overview.table.advice = Advice::default();
        overview.table.monitor = overview.table.monitor.map(Monitor::without_marks);
        overview
    }

    fn for_story(run: &Run) -> Self {
        let mut overview = Self::with(run.session(), run.verdicts(), &UndoState::default());
        if !run.scene().detail.zones {
            overview.table.grid.hide_zones();
        }
        overview.table.highlight(run.highlights());
        overview.table.results = run.scene().clients.iter().filter_map(ClientResult::from_client).collect();
        // The scene knows whether the story is about heartbeats.
        overview.table.waits = Wait::from_scene(run.scene());
        overview
    }
}
