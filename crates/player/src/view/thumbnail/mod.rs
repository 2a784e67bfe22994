//! A small picture of one moment of a run, for the gallery and the course's map. Its styles are in `thumbnail.css`.

mod drawing;
mod picture;

use std::sync::Arc;

use gloo::timers::callback::Timeout;
use replicarium_scenario::Scenario;
use yew::prelude::*;

pub use self::picture::{Picture, ShownMoment};

/// The properties of a [`Thumbnail`].
#[derive(Debug, PartialEq, Properties)]
pub struct Props {
    /// The scenario to run, with its own seed.
    pub scenario: Arc<Scenario>,
    /// The moment to show.
    pub moment: ShownMoment,
}

/// It takes the width of its container. Each is drawn in a task of its own, so that a page of them opens at once.
#[function_component]
pub fn Thumbnail(Props { scenario, moment }: &Props) -> Html {
    let picture = use_state(|| None);
    let set = picture.setter();
    use_effect_with((Arc::clone(scenario), *moment), |(scenario, moment)| {
        let scenario = Arc::clone(scenario);
        let moment = *moment;
        let task = Timeout::new(0, move || set.set(Picture::new(&scenario, moment)));
        move || drop(task)
    });
    html! { <span class="miniature" aria-hidden="true">{ for picture.as_ref().map(drawing::draw) }</span> }
}
