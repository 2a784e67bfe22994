//! The state of the sidebar. A pane's contents are computed only while it is shown.

use replicarium_engine::check::Statement;
use replicarium_engine::sim::{OperationId, ServerId};
use replicarium_engine::world::View;
use replicarium_session::Session;
use yew::prelude::*;

use super::backups::Backups;
use super::figures::Figures;
use super::nines::Designs;
use super::{Panes, ledger};
use crate::act::{Act, Tab};
use crate::browser::dom;
use crate::copies::stepper::WantedCopies;
use crate::course::locks::Locks;
use crate::labels::Shared;
use crate::monitor::Monitor;
use crate::pieces;
use crate::spacetime::panel::DiagramPanel;
use crate::stage::snapshot::Snapshot;

/// The longest interval between updates of the metrics during playback.
const METRICS_EVERY_MS: f64 = 250.0;

pub(crate) struct Sidebar {
    /// Whether it leaves its room to the table, while that is shown.
    is_folded: bool,
    tab: Tab,
    tab_before_diagram: Option<Tab>,
    metrics: Shared<Figures>,
    metrics_at_ms: f64,
    inspected: Option<ServerId>,
    details: ServerDetails,
}

/// The protocol's description of a server.
#[derive(Default)]
struct ServerDetails {
    server: Option<ServerId>,
    lines: Vec<(&'static str, String)>,
}

impl ServerDetails {
    fn new(server: ServerId, session: &Session, snapshot: &Snapshot) -> Self {
        let mut lines = match snapshot.scene.focus {
            Some(focus) => session.server_lines_of(server, focus.group),
            None => session.server_lines(server),
        };
        lines.extend(pieces::lines(session, &snapshot.live, server));
        Self { server: Some(server), lines }
    }
}

impl Sidebar {
    pub(crate) fn new(session: &Session, view: &View) -> Self {
        Self {
            is_folded: false,
            tab: Tab::Ledger,
            tab_before_diagram: None,
            metrics: Shared::new(Figures::new(session, view)),
            metrics_at_ms: 0.0,
            inspected: None,
            details: ServerDetails::default(),
        }
    }

    pub(crate) fn tab(&self) -> Tab {
        self.tab
    }

    pub(crate) fn show_tab(&mut self, tab: Tab) {
        self.tab = tab;
        self.is_folded = false;
    }

    pub(crate) fn is_folded(&self) -> bool {
        self.is_folded
    }

    pub(crate) fn set_folded(&mut self, is_folded: bool) {
        self.is_folded = is_folded;
    }

    pub(crate) fn view_toggle(&self, has_violation: bool, act: &Callback<Act>) -> Html {
        html! {
            <button key="details" class="view-chip details-toggle" aria-expanded={(!self.is_folded).to_string()} data-testid="details-toggle"
                title="Other views and faults, the metrics and the event log" onclick={act.reform(|_| Act::ToggleSidebar)}>
                { if self.is_folded { "Show details" } else { "Hide details" } }
                if has_violation { <b class="alarm" role="img" aria-label=": an invariant is violated">{ " ✕" }</b> }
            </button>
        }
    }

    pub(crate) fn inspect(&mut self, server: Option<ServerId>) {
        self.inspected = server;
    }

    /// The diagram opens the inspector. The old tab returns afterwards, unless the user chose another one meanwhile.
    pub(crate) fn follow_diagram(&mut self, is_shown: bool) {
        if is_shown {
            self.tab_before_diagram = Some(self.tab);
            self.tab = Tab::Inspect;
        } else if let Some(before) = self.tab_before_diagram.take()
            && self.tab == Tab::Inspect
        {
            self.tab = before;
        }
    }

    /// Follows the run. During playback, `is_due` is true only a few times a second.
    pub(crate) fn sync(&mut self, session: &Session, snapshot: &Snapshot, is_due: bool) {
        if self.tab == Tab::Figures && (is_due || dom::now_ms() - self.metrics_at_ms >= METRICS_EVERY_MS) {
            self.metrics_at_ms = dom::now_ms();
            let metrics = Figures::new(session, &snapshot.live);
            if metrics != *self.metrics {
                self.metrics = Shared::new(metrics);
            }
        }
        let server = if self.tab == Tab::Inspect { self.inspected } else { None };
        if is_due || self.details.server != server {
            self.details = server.map_or_default(|server| ServerDetails::new(server, session, snapshot));
        }
    }

    /// Why each failed operation failed, while the client's pane is shown.
    fn failures(&self, session: &Session, view: &View) -> Vec<(OperationId, Statement)> {
        if self.tab != Tab::Client {
            return Vec::new();
        }
        let shown = view.operations.iter();
        shown.filter_map(|operation| Some((operation.id, session.failure(operation.id)?.clone()))).collect()
    }

    pub(crate) fn view(
        &self,
        session: &Session,
        monitor: &Monitor,
        diagram: &DiagramPanel,
        has_search: bool,
        locks: Locks,
        act: &Callback<Act>,
    ) -> Html {
        let view = &monitor.snapshot().for_panes;
        html! {
            <Panes key="panes" tab={self.tab} view={view.clone()} verdicts={monitor.snapshot().verdicts.clone()} start={session.start()}
                wanted={WantedCopies::new(session, view)} designs={Designs::new(session, view)} backups={Backups::from_session(session)} applied_twice={ledger::applied_twice(session, view)}
                figures={self.metrics.clone()} broken={monitor.violations()} failures={self.failures(session, view)}
                selected={self.inspected} lines={self.details.lines.clone()}
                event={diagram.pinned_details()} moment={diagram.moment()} {has_search} {locks} act={act.clone()} />
        }
    }
}
