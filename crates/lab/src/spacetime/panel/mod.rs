//! Shows and hides the diagram, and handles its messages.

mod lanes;
mod view;

use replicarium_engine::sim::Time;
use replicarium_session::Session;
use replicarium_session::analysis::Causality;
use web_sys::Element;
use yew::NodeRef;

use super::card::EventDetails;
use super::moment::{Moments, SelectedMoment};
use super::state::DiagramState;
use super::{SpaceTimeAct, View};
use crate::act::{Act, AnalysisAct, Export, ExportAct, PlaybackAct, Tab};
use crate::browser::dom;
use crate::effect::{Effect, Effects};
use crate::labels::Shared;
use crate::stage::handle::Frame;

/// The interval between redraws during playback.
const DRAW_EVERY_MS: f64 = 90.0;

/// The interval between updates of the causality index while the stage is shown.
const NOTE_EVERY_MS: f64 = 400.0;

#[derive(Default)]
pub(crate) struct DiagramPanel {
    is_shown: bool,
    /// Whether the diagram's container is not rendered yet, and so can't be measured.
    awaits_container: bool,
    synced_at_ms: f64,
    state: DiagramState,
    moments: Moments,
}

impl DiagramPanel {
    pub(crate) fn is_shown(&self) -> bool {
        self.is_shown
    }

    pub(crate) fn causality(&self) -> &Causality {
        &self.state.causality
    }

    /// The small stage beside the diagram.
    pub(crate) fn moment(&self) -> Option<Shared<SelectedMoment>> {
        self.moments.shown.clone()
    }

    pub(crate) fn pinned_details(&self) -> Option<Shared<EventDetails>> {
        if self.is_shown { self.state.details.clone() } else { None }
    }

    /// The time ranges that the diagram shows to scale, for the timeline.
    pub(crate) fn time_ranges(&self) -> Vec<(Time, Time)> {
        let picture = if self.is_shown { self.state.picture.as_ref() } else { None };
        picture.map_or_default(|picture| picture.frame.scale.open().collect())
    }

    /// `cluster_view` is the view that is shown unless the diagram is.
    pub(crate) fn update(&mut self, act: SpaceTimeAct, session: &Session, cluster_view: View, out: &mut Effects) {
        let diagram = &mut self.state;
        match act {
            SpaceTimeAct::Show(view) => self.show(view, session, out),
            SpaceTimeAct::ToggleView if self.is_shown => self.show(cluster_view, session, out),
            SpaceTimeAct::ToggleView => self.show(View::SpaceTime, session, out),
            SpaceTimeAct::LookAhead => self.awaits_container = false,
            SpaceTimeAct::Hover(event) => {
                diagram.hovered = event;
                diagram.update_highlights(session);
            }
            SpaceTimeAct::Pin(event) => {
                diagram.pin(event);
                self.reveal_pinned(session, out);
            }
            SpaceTimeAct::Release => {
                diagram.release(session);
            }
            SpaceTimeAct::Cause => {
                let moved = diagram.go_to_cause(session);
                self.follow_pinned(moved, session, out);
            }
            SpaceTimeAct::Effect => {
                let moved = diagram.go_to_effect(session);
                self.follow_pinned(moved, session, out);
            }
            SpaceTimeAct::Lane(next) => {
                let moved =
                    diagram.go_to_lane(session, next).ok_or("There are no more lines with events in that direction.");
                self.follow_pinned(moved, session, out);
            }
            SpaceTimeAct::Zoom(closer) => diagram.zoom(session, closer),
            SpaceTimeAct::Pan(pixels) => diagram.pan(session, pixels),
            SpaceTimeAct::Filter(filter) => {
                diagram.options.filter = filter;
                diagram.update_highlights(session);
            }
            SpaceTimeAct::Heartbeats => diagram.options.heartbeats = !diagram.options.heartbeats,
            SpaceTimeAct::Fold => diagram.options.fold = !diagram.options.fold,
            SpaceTimeAct::OpenMenu => {
                if let Some(details) = &diagram.details {
                    out.push(Effect::SendAsUser(Act::Playback(PlaybackAct::Seek(details.at))));
                }
            }
            SpaceTimeAct::Export => out.send(Act::Export(ExportAct::Start(Export::Svg))),
            SpaceTimeAct::Why(file, at) => {
                out.push(Effect::SendAsUser(Act::Playback(PlaybackAct::Seek(at))));
                out.push(Effect::SendAsUser(Act::Analysis(AnalysisAct::Why(file))));
            }
        }
    }

    fn show(&mut self, view: View, session: &Session, out: &mut Effects) {
        let was_shown = std::mem::replace(&mut self.is_shown, view == View::SpaceTime);
        if self.is_shown && !was_shown {
            self.state.reopen(session.now());
            self.awaits_container = true;
            out.push(Effect::DiagramToggled(true));
        } else if was_shown && !self.is_shown {
            self.moments.clear();
            if dom::exists("[data-testid=spacetime]:focus") {
                out.focus("[data-testid=view-stage]");
            }
            out.push(Effect::DiagramToggled(false));
        }
        // The other view's tools change the container's height.
        if self.is_shown {
            out.after(0, Act::SpaceTime(SpaceTimeAct::LookAhead));
        } else {
            out.push(Effect::PreferTable(view == View::Table));
            out.after(0, Act::Measure);
        }
    }

    fn follow_pinned(&mut self, moved: Result<(), &'static str>, session: &Session, out: &mut Effects) {
        match moved {
            Ok(()) => self.reveal_pinned(session, out),
            Err(reason) => out.announce(reason),
        }
    }

    /// Reveals the pinned event in the diagram and the inspector, and announces it.
    fn reveal_pinned(&mut self, session: &Session, out: &mut Effects) {
        if let Some(found) = self.state.pinned.and_then(|event| self.state.causality.event(session, event)) {
            self.state.reveal(session, found.at);
            out.send(Act::ShowTab(Tab::Inspect));
            out.announce(found.sentence);
        }
        self.state.update_highlights(session);
    }

    /// Follows the run; returns whether the diagram was drawn.
    pub(crate) fn sync(
        &mut self,
        session: &Session,
        is_playing: bool,
        hides_explanations: bool,
        container: &NodeRef,
        out: &mut Effects,
    ) -> bool {
        let now_ms = dom::now_ms();
        let age_ms = now_ms - self.synced_at_ms;
        if !self.is_shown {
            // The timeline's flags need the losses, so keep indexing while the diagram is hidden.
            if !is_playing || age_ms > NOTE_EVERY_MS {
                self.synced_at_ms = now_ms;
                self.state.note(session);
            }
            return false;
        }
        if self.awaits_container || (is_playing && age_ms < DRAW_EVERY_MS && self.state.picture.is_some()) {
            return false;
        }
        self.synced_at_ms = now_ms;
        let Some(container) = container.cast::<Element>() else { return false };
        let width = f64::from(container.client_width()).max(280.0);
        // On a phone the whole page scrolls, so the diagram's height is unlimited.
        let height = if dom::media("(max-width: 760px)") { 0.0 } else { f64::from(container.client_height()) };
        self.state.hides_explanations = hides_explanations;
        let before = self.state.pinned;
        if self.state.draw(session, is_playing, (width, height)) {
            out.after(0, Act::SpaceTime(SpaceTimeAct::LookAhead));
        }
        if self.state.pinned != before
            && let Some(details) = &self.state.details
        {
            out.announce(details.summary());
        }
        true
    }

    /// Updates the inspector's small stage for the selected event.
    pub(crate) fn sync_moment(&mut self, session: &Session, tab: Tab, present: Frame) {
        if tab == Tab::Inspect {
            self.moments.show(session, self.state.details.as_deref(), present);
        } else {
            self.moments.clear();
        }
    }

    pub(crate) fn needs_indexing(&self) -> bool {
        self.state.is_behind || self.moments.is_under_way()
    }

    /// Reads one more batch of a long run's events.
    pub(crate) fn index(&mut self, session: &Session) {
        if self.state.is_behind {
            self.state.note(session);
        }
        self.moments.step();
    }

    /// Makes the small stage read the page's colours again.
    pub(crate) fn measure(&self) {
        self.moments.handle.stage().measure();
    }
}
