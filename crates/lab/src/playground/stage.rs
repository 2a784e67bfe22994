//! The lab's stage, and the line above it.

use replicarium_engine::replication::Roles;
use replicarium_engine::world::{OperationKind, OperationView};
use replicarium_stage::layout::Adjustments;
use yew::prelude::*;

use super::Playground;
use crate::labels;
use crate::stage::arrangement::{self, Move};
use crate::stage::ripple::{Steps, followed};
use crate::stage::service::{self, serves_only};
use crate::time::speed::DEFAULT_SPEED;

impl Playground {
    /// Takes one step of arranging this scenario's stage.
    pub(super) fn arrange(&mut self, step: Move) {
        let title = self.session().scenario().title().to_owned();
        let adjustments = self.arrangements.entry(title).or_default();
        let zones = adjustments.order(&self.scene.scene);
        arrangement::apply(adjustments, step, zones);
        self.save_view_settings();
    }

    /// Makes the stages read the page's colours again.
    pub(super) fn measure_stages(&self) {
        self.stage.stage().measure();
        self.moments.handle.stage().measure();
    }

    /// What the user changed on this scenario's stage.
    pub(super) fn adjustments(&self) -> Adjustments {
        self.arrangements.get(self.session().scenario().title()).cloned().unwrap_or_default()
    }

    /// The steps of an update, if all updates take the same route.
    pub(super) fn ripple(&self) -> Html {
        let view = &self.scene.live;
        // The initial writes happened before the user arrived.
        let start = self.session().start();
        let is_change = |one: &OperationView| matches!(one.kind, OperationKind::Write | OperationKind::Delete);
        let is_new = |one: &OperationView| one.ended.is_none_or(|ended| ended >= start);
        let has_update = view.operations.iter().any(|one| is_change(one) && is_new(one));
        let has_own_groups = self.scene.scene.focus.is_some();
        let is_shown = has_update && (has_own_groups || !labels::is_sharded(view)) && !serves_only(view);
        // Without a file, the steps would be those of the empty main group.
        let ripple = view.ripple().filter(|ripple| is_shown && (ripple.file.is_some() || !has_own_groups));
        let Some(ripple) = ripple else {
            let summary = self.scene.calls.as_ref().map(|calls| service::summary(view, calls));
            return summary.unwrap_or_else(|| html! { <span key="no-ripple" class="grow"></span> });
        };
        let can_follow = !self.playing || self.speed >= DEFAULT_SPEED;
        let roles = view.policy.description().roles().unwrap_or(Roles::PRIMARY);
        html! { <Steps key="ripple" ripple={followed(ripple, view, self.session(), can_follow)} {can_follow} {roles} act={self.act.clone()} /> }
    }
}
