//! Handles the actions on the space-time diagram.

use gloo::timers::callback::Timeout;
use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::world::ServerStatus;
use replicarium_session::analysis::Diagram;
use web_sys::Element;
use yew::prelude::*;

use super::Playground;
use crate::act::{Act, AnalysisAct, Export, PlaybackAct, Tab};
use crate::browser::dom;
use crate::faults;
use crate::labels::{self, Shared};
use crate::spacetime::card::EventDetails;
use crate::spacetime::frame::Orientation;
use crate::spacetime::{LaneRole, SpaceTime, SpaceTimeAct, View, bar, legend};
use crate::stage::tools::{self, Tools};

/// The interval between redraws during playback.
const DRAW_EVERY_MS: f64 = 90.0;

/// The interval between updates of the causality index while the stage is shown.
const NOTE_EVERY_MS: f64 = 400.0;

impl Playground {
    pub(super) fn on_space_time(&mut self, act: SpaceTimeAct) -> bool {
        let diagram = &mut self.diagram;
        match act {
            SpaceTimeAct::Show(view) => self.show(view),
            SpaceTimeAct::ToggleView => {
                let other = if diagram.is_shown() { self.cluster_view() } else { View::SpaceTime };
                self.show(other);
            }
            SpaceTimeAct::LookAhead => diagram.awaits_room = false,
            SpaceTimeAct::Hover(event) => {
                diagram.hovered = event;
                diagram.update_highlights(self.runs.session());
            }
            SpaceTimeAct::Pin(event) => {
                diagram.pin(event);
                self.reveal_pinned();
            }
            SpaceTimeAct::Release => {
                diagram.release(self.runs.session());
            }
            SpaceTimeAct::Cause => {
                let moved = diagram.go_to_cause(self.runs.session());
                self.follow_pinned(moved);
            }
            SpaceTimeAct::Effect => {
                let moved = diagram.go_to_effect(self.runs.session());
                self.follow_pinned(moved);
            }
            SpaceTimeAct::Lane(next) => {
                let moved = diagram
                    .go_to_lane(self.runs.session(), next)
                    .ok_or("There are no more lines with events in that direction.");
                self.follow_pinned(moved);
            }
            SpaceTimeAct::Zoom(closer) => diagram.zoom(self.runs.session(), closer),
            SpaceTimeAct::Pan(pixels) => diagram.pan(self.runs.session(), pixels),
            SpaceTimeAct::Filter(filter) => {
                diagram.options.filter = filter;
                diagram.update_highlights(self.runs.session());
            }
            SpaceTimeAct::Heartbeats => diagram.options.heartbeats = !diagram.options.heartbeats,
            SpaceTimeAct::Fold => diagram.options.fold = !diagram.options.fold,
            SpaceTimeAct::OpenMenu => {
                if let Some(at) = diagram.details.as_ref().map(|details| details.at) {
                    return self.act(Act::Playback(PlaybackAct::Seek(at)));
                }
            }
            SpaceTimeAct::Export => self.export(Export::Svg(View::SpaceTime)),
            SpaceTimeAct::Why(file, at) => {
                self.act(Act::Playback(PlaybackAct::Seek(at)));
                return self.act(Act::Analysis(AnalysisAct::Why(file)));
            }
        }
        true
    }

    /// Redraws the diagram if it is shown and has changed.
    pub(super) fn draw_space_time(&mut self) {
        let now_ms = dom::now_ms();
        if !self.diagram.is_shown() {
            // The timeline's flags need the losses, so keep indexing while the diagram is hidden.
            if !self.playing || now_ms - self.diagram.built_at_ms > NOTE_EVERY_MS {
                self.diagram.built_at_ms = now_ms;
                self.diagram.note(self.runs.session());
            }
            return;
        }
        if self.diagram.awaits_room {
            return;
        }
        if self.playing && now_ms - self.diagram.built_at_ms < DRAW_EVERY_MS && self.diagram.picture.is_some() {
            return;
        }
        self.diagram.built_at_ms = now_ms;
        let Some(room) = self.room.cast::<Element>() else { return };
        let width = f64::from(room.client_width()).max(280.0);
        // On a phone the whole page scrolls, so the diagram's height is unlimited.
        let height = if dom::media("(max-width: 760px)") { 0.0 } else { f64::from(room.client_height()) };
        self.diagram.asks = self.hides_explanations();
        let before = self.diagram.pinned;
        if self.diagram.draw(self.runs.session(), self.playing, (width, height)) {
            let act = self.act.clone();
            Timeout::new(0, move || act.emit(Act::SpaceTime(SpaceTimeAct::LookAhead))).forget();
        }
        if self.diagram.pinned != before
            && let Some(details) = self.diagram.details.as_ref()
        {
            self.pending_announcements.push(details.summary());
            self.schedule_announcement();
        }
        self.take_moment();
    }

    /// Updates the inspector's small stage for the selected event.
    fn take_moment(&mut self) {
        if self.tab != Tab::Inspect {
            self.moments.clear();
            return;
        }
        let details = self.diagram.details.as_deref();
        self.moments.show(self.runs.session(), details, self.scene.frame());
    }

    pub(super) fn show(&mut self, view: View) {
        match (self.diagram.view, view) {
            (View::Table | View::Stage, View::SpaceTime) => {
                self.tab_before = Some(std::mem::replace(&mut self.tab, Tab::Inspect));
                self.diagram.reopen(self.runs.session().now());
                self.diagram.awaits_room = true;
            }
            (View::SpaceTime, View::Table | View::Stage) => {
                self.moments.clear();
                if dom::exists("[data-testid=spacetime]:focus") {
                    dom::focus_later("[data-testid=view-stage]".to_owned());
                }
                // Keep the tab if the user chose another one meanwhile.
                if let Some(before) = self.tab_before.take()
                    && self.tab == Tab::Inspect
                {
                    self.tab = before;
                }
            }
            _ => {}
        }
        if view != View::SpaceTime {
            self.table.is_preferred = view == View::Table;
        }
        self.diagram.view = view;
        // The other view's tools change the container's height.
        let then = match view {
            View::Table | View::Stage => Act::Measure,
            View::SpaceTime => Act::SpaceTime(SpaceTimeAct::LookAhead),
        };
        let act = self.act.clone();
        Timeout::new(0, move || act.emit(then)).forget();
    }

    fn follow_pinned(&mut self, moved: Result<(), &'static str>) {
        match moved {
            Ok(()) => self.reveal_pinned(),
            Err(reason) => {
                self.pending_announcements.push(reason.to_owned());
                self.schedule_announcement();
            }
        }
    }

    /// Reveals the pinned event in the diagram and the inspector, and announces it.
    fn reveal_pinned(&mut self) {
        let diagram = &mut self.diagram;
        if let Some(found) = diagram.pinned.and_then(|event| diagram.causality.event(self.runs.session(), event)) {
            diagram.reveal(self.runs.session(), found.at);
            self.tab = Tab::Inspect;
            self.pending_announcements.push(found.sentence);
            self.schedule_announcement();
        }
        self.diagram.update_highlights(self.runs.session());
    }

    pub(super) fn view_bar(&self) -> Html {
        let heartbeats = self.diagram.picture.as_ref().map_or(0, |picture| picture.heartbeats);
        let adjustments = self.adjustments();
        // In a large cluster, following a single update isn't useful.
        let beside =
            tools::heat_map_toggle(&self.scene.scene, &adjustments, &self.act).unwrap_or_else(|| self.ripple());
        let reset = (!adjustments.zones.is_empty() || !adjustments.offsets.is_empty()).then(|| tools::reset(&self.act));
        html! {
            <bar::ViewBar key="view-bar" view={self.diagram.view} options={self.diagram.options} {heartbeats} has_table={self.can_show_table()} act={self.act.clone()}>
                if self.diagram.view == View::Table { { self.view_design() } } else { { beside }{ for reset } }
            </bar::ViewBar>
        }
    }

    /// The diagram, if it is the current view.
    pub(super) fn space_time(&self) -> Option<Html> {
        let diagram = &self.diagram;
        // Keep showing the stage until the diagram is ready.
        let is_seen = diagram.is_shown() && (diagram.picture.is_some() || !diagram.awaits_room);
        is_seen.then(|| {
            let Some(picture) = diagram.picture.clone() else { return html! { <p class="pane-note">{ "Drawing…" }</p> } };
            html! {
                <SpaceTime key="spacetime" {picture} pinned={diagram.pinned_trace.clone()} hovered={diagram.hovered_trace.clone()}
                    filter={diagram.options.filter} roles={self.roles()} losses={self.visible_losses()}
                    now={self.session().now()} act={self.act.clone()} />
            }
        })
    }

    /// The row below the view: the stage's tools or the diagram's legend.
    pub(super) fn foot(&self) -> Html {
        match self.diagram.view {
            View::Table | View::Stage => html! {
                <Tools key="tools" can_heal={faults::is_anything_to_heal(&self.scene.last_changed)}
                    service={crate::stage::service::only(&self.scene.last_changed)}
                    protocol={self.scene.scene.protocol} topology={self.scene.scene.topology}
                    locks={self.locked()} act={self.act.clone()} />
            },
            View::SpaceTime => {
                let left_out = self.diagram.picture.as_ref().and_then(|picture| picture.left_out.as_ref());
                // On layouts where the pane is far below, the summary appears under the diagram.
                let summary = self.pinned_details().map(|details| {
                    html! { <p key="found" class="found" data-testid="spacetime-found">{ details.summary() }</p> }
                });
                let legend = legend::draw(left_out, self.session().description());
                html! { <div key="foot" class="spacetime-foot">{ for summary }{ legend }</div> }
            }
        }
    }

    /// The details of the pinned event, while the diagram is shown.
    pub(super) fn pinned_details(&self) -> Option<Shared<EventDetails>> {
        if self.diagram.is_shown() { self.diagram.details.clone() } else { None }
    }

    /// When a server became or stopped being the primary, unless it has been the primary from the start.
    fn change(&self, node: NodeId, diagram: &Diagram) -> Option<String> {
        let now = self.session().now();
        let start = self.session().start();
        let mut until_now = diagram.primacies.iter().rev().filter(|primacy| primacy.from <= now);
        let last = until_now.find(|primacy| NodeId::Server(primacy.server) == node)?;
        let clock = |at: Time| Time::ZERO + at.since(start);
        match last.to.filter(|to| *to <= now) {
            Some(to) => Some(self.session().reword(format!("primary until {}", clock(to)))),
            None => (last.from > start).then(|| format!("from {}", clock(last.from))),
        }
    }

    /// The time ranges that the diagram shows to scale, for the timeline.
    pub(super) fn shown(&self) -> Vec<(Time, Time)> {
        let picture = if self.diagram.is_shown() { self.diagram.picture.as_ref() } else { None };
        picture.map(|picture| picture.frame.scale.open().collect()).unwrap_or_default()
    }

    /// Each lane's name, its node's current role, and when it became or stopped being the primary.
    fn roles(&self) -> Vec<LaneRole> {
        let view = &self.scene.live;
        let Some(picture) = &self.diagram.picture else { return Vec::new() };
        let role = |node: &NodeId| match node {
            NodeId::Client(_) => (node.to_string(), "client".to_owned()),
            NodeId::Server(id) => {
                let found = view.servers.iter().find(|server| server.id == *id);
                let role = found.map_or("absent", |server| match server.status {
                    ServerStatus::Up => labels::role_name(server, server.role, view.policy.description()),
                    down => labels::status(down),
                });
                (node.to_string(), role.to_owned())
            }
            NodeId::Coordinator(id) => {
                let found = view.coordinator.nodes.iter().find(|found| found.id == *id);
                let role = match found {
                    Some(found) if !found.is_up => "down",
                    Some(found) if found.leads && view.coordinator.nodes.len() > 1 => "leader",
                    _ => "",
                };
                let number = if view.coordinator.nodes.len() > 1 { format!(" {}", id.0) } else { String::new() };
                let word = if picture.frame.orientation == Orientation::Down { "Coord." } else { "Coordinator" };
                (format!("{word}{number}"), role.to_owned())
            }
        };
        picture
            .diagram
            .lanes
            .iter()
            .map(|node| {
                let (name, role) = role(node);
                LaneRole { node: *node, name, change: self.change(*node, &picture.diagram), role }
            })
            .collect()
    }
}
