//! Keeps the metrics, the inspector and the invariant violations up to date.

use replicarium_engine::check::Statement;
use replicarium_engine::sim::OperationId;
use replicarium_engine::world::View;

use super::Playground;
use crate::act::Tab;
use crate::browser::dom;
use crate::labels::Shared;
use crate::panes::figures::Figures;
use crate::pieces;
use crate::time::throttle::Topic;
use crate::violations::ViolationView;

/// The longest interval between updates of the metrics during playback.
const METRICS_EVERY_MS: f64 = 250.0;

impl Playground {
    /// Recomputes the metrics if they are visible. During playback this is throttled.
    pub(super) fn measure(&mut self) {
        if self.tab != Tab::Figures {
            return;
        }
        let now_ms = dom::now_ms();
        if self.playing && !self.due.has(Topic::Panes) && now_ms - self.figures_at_ms < METRICS_EVERY_MS {
            return;
        }
        self.figures_at_ms = now_ms;
        let figures = Figures::of(self.session(), &self.scene.live);
        if figures != *self.figures {
            self.figures = Shared::new(figures);
        }
    }

    /// Updates the inspected server's details if they are visible, at the same rate as the other panes.
    pub(super) fn inspect(&mut self) {
        let server = if self.tab == Tab::Inspect { self.inspected } else { None };
        if !self.playing || self.due.has(Topic::Panes) || self.lines.0 != server {
            let session = self.session();
            let view = &self.scene.live;
            let of_protocol = |server| match self.scene.scene.focus {
                Some(focus) => session.server_lines_of(server, focus.group),
                None => session.server_lines(server),
            };
            let lines = |server| [of_protocol(server), pieces::lines(session, view, server)].concat();
            self.lines = (server, server.map(lines).unwrap_or_default());
        }
    }

    /// Why each failed operation failed, while the client's pane is shown.
    pub(super) fn failures(&self, view: &View) -> Vec<(OperationId, Statement)> {
        if self.tab != Tab::Client {
            return Vec::new();
        }
        let shown = view.operations.iter();
        shown.filter_map(|operation| Some((operation.id, self.session().failure(operation.id)?.clone()))).collect()
    }

    /// Records the invariant violations so far, and reports the new ones.
    pub(super) fn judge(&mut self) {
        let Some(broken) = ViolationView::updated(self.session(), &self.broken) else { return };
        let sentences: Vec<String> = broken
            .iter()
            .skip(self.broken.len())
            .map(|one| format!("An invariant was violated: {}", one.sentence))
            .collect();
        self.broken = Shared::new(broken);
        if let Some(last) = sentences.last() {
            self.notify(last.clone(), true);
        }
        self.pending_announcements.extend(sentences);
        self.schedule_announcement();
    }
}
