//! The diagram, the bar above it and the legend below it.

use replicarium_engine::world;
use replicarium_session::Session;
use yew::prelude::*;

use super::{DiagramPanel, lanes};
use crate::act::Act;
use crate::spacetime::bar::ViewBar;
use crate::spacetime::{SpaceTime, View, legend};

impl DiagramPanel {
    pub(crate) fn view_bar(&self, view: View, has_table: bool, status: Html, act: &Callback<Act>) -> Html {
        let heartbeats = self.state.picture.as_ref().map_or(0, |picture| picture.heartbeats);
        html! { <ViewBar key="view-bar" {view} options={self.state.options} {heartbeats} {has_table} act={act.clone()}>{ status }</ViewBar> }
    }

    /// The diagram, if it is the current view.
    pub(crate) fn view(
        &self,
        session: &Session,
        live: &world::View,
        hides_losses: bool,
        act: &Callback<Act>,
    ) -> Option<Html> {
        if !self.is_shown {
            return None;
        }
        let state = &self.state;
        let Some(picture) = state.picture.clone() else {
            // Keep showing the stage until the diagram is ready.
            return (!self.awaits_container).then(|| html! { <p class="pane-note">{ "Drawing…" }</p> });
        };
        let roles = lanes::roles(&picture, session, live);
        let losses = if hides_losses { Vec::new() } else { state.causality.losses().to_vec() };
        Some(html! {
            <SpaceTime key="spacetime" {picture} pinned={state.pinned_trace.clone()} hovered={state.hovered_trace.clone()}
                filter={state.options.filter} {roles} {losses} now={session.now()} act={act.clone()} />
        })
    }

    pub(crate) fn view_legend(&self, session: &Session) -> Html {
        let left_out = self.state.picture.as_ref().and_then(|picture| picture.left_out.as_ref());
        // On layouts where the pane is far below, the summary appears under the diagram.
        let summary = self.pinned_details().map(|details| {
            html! { <p key="found" class="found" data-testid="spacetime-found">{ details.summary() }</p> }
        });
        let legend = legend::draw(left_out, session.description());
        html! { <div key="foot" class="spacetime-foot">{ for summary }{ legend }</div> }
    }
}
