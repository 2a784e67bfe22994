//! The stage's layout, and what a person moved on it.

use replicarium_engine::world::{OperationKind, OperationView};
use web_sys::Element;
use yew::prelude::*;

use super::Playground;
use crate::browser::dom;
use crate::labels;
use crate::labels::Shared;
use crate::stage::arrangement::{Arrangement, Move};
use crate::stage::cast::Cast;
use crate::stage::layout;
use crate::stage::ripple::{Steps, followed};
use crate::stage::service::serves_only;
use crate::time::speed::DEFAULT_SPEED;

/// How high the stage may be on a phone while an exercise is open: as low as it can be and still show each copy, so that
/// there is room for what is asked.
const LOW_STAGES: [f64; 3] = [300.0, 340.0, 380.0];
const HIGHEST_LOW_STAGE: f64 = 420.0;
/// The most copies for which the stage of an exercise takes more room.
const COPIES_SHOWN: usize = 3;

impl Playground {
    /// Takes one step of arranging the stage of this scenario.
    pub(super) fn arrange(&mut self, step: Move) {
        let title = self.session().scenario().title().to_owned();
        self.arrangements.entry(title).or_default().take(step, &self.layout.zones);
        self.keep_look();
        self.lay_out();
    }

    /// How the stage of this scenario was arranged.
    fn arrangement(&self) -> Arrangement {
        self.arrangements.get(self.session().scenario().title()).cloned().unwrap_or_default()
    }

    /// Whether something of this scenario's stage was moved.
    pub(super) fn is_arranged(&self) -> bool {
        self.arrangements.get(self.session().scenario().title()).is_some_and(|arrangement| !arrangement.is_empty())
    }

    /// What happens to an update, where all updates go one way.
    pub(super) fn ripple(&self) -> Html {
        let view = &self.scene.live;
        // What was written before one came in is nothing that one could follow.
        let start = self.session().start();
        let is_change = |one: &OperationView| matches!(one.kind, OperationKind::Write | OperationKind::Delete);
        let is_new = |one: &OperationView| one.ended.is_none_or(|ended| ended >= start);
        let has_update = view.operations.iter().any(|one| is_change(one) && is_new(one));
        let ripple = view.ripple().filter(|_| has_update && !labels::is_sharded(view) && !serves_only(view));
        let Some(ripple) = ripple else { return html! { <span key="no-ripple" class="grow"></span> } };
        let can_follow = !self.playing || self.speed >= DEFAULT_SPEED;
        html! { <Steps key="ripple" ripple={followed(ripple, can_follow)} {can_follow} act={self.act.clone()} /> }
    }

    pub(super) fn lay_out(&mut self) {
        let Some(room) = self.room.cast::<Element>() else { return };
        // On a phone the page scrolls as a whole, so the stage is as high as it needs to be.
        let is_phone = dom::media("(max-width: 760px)");
        let is_low = is_phone && self.parked.is_some();
        let height = match (is_phone, is_low) {
            (false, _) => f64::from(room.client_height()),
            (true, false) => 0.0,
            (true, true) => LOW_STAGES[0],
        };
        let width = f64::from(room.client_width()).max(280.0);
        let room = self.laid_out.as_ref().map_or(0, |(before, ..)| before.most_copies());
        let asked = (Cast::of(&self.scene.live).with_room_for(room), (width, height), self.arrangement());
        // The room is measured often, and seldom another.
        if self.laid_out.as_ref() == Some(&asked) {
            return;
        }
        let (cast, _, arranged) = &asked;
        let lay_out = |height: f64| layout::lay_out_with(&cast.guests, cast.strip, width, height, arranged);
        let copies = cast.most_copies().min(COPIES_SHOWN);
        let shows_all = |height: &f64| {
            let layout = lay_out(*height);
            layout.height <= *height && layout.most_copies >= copies
        };
        let low = || LOW_STAGES.into_iter().find(shows_all).unwrap_or(HIGHEST_LOW_STAGE);
        self.layout = Shared::new(lay_out(if is_low { low() } else { height }));
        self.laid_out = Some(asked);
    }
}
