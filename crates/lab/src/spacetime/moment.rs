//! The small stage beside the diagram, which shows the moment of the selected event.

use replicarium_engine::sim::{EventId, NodeId, Time};
use replicarium_engine::world::Traffic;
use replicarium_session::{Session, Visit};
use replicarium_stage::scene::{Detail, Scene};
use yew::prelude::*;

use super::card::EventDetails;
use crate::act::Act;
use crate::labels::{Shared, clock};
use crate::names;
use crate::stage::LabStage;
use crate::stage::handle::{Frame, Handle};

/// What is shown of a moment.
#[derive(Clone, PartialEq)]
pub(crate) struct SelectedMoment {
    /// The selected event; none for the present.
    event: Option<EventId>,
    frame: Frame,
    handle: Handle,
    /// Where the selected event happened, and the nodes that led to it.
    marked: Vec<NodeId>,
    start: Time,
}

/// The moment that is shown, and the replay towards the next one.
#[derive(Default)]
pub(crate) struct Moments {
    pub(crate) shown: Option<Shared<SelectedMoment>>,
    pub(crate) handle: Handle,
    visit: Option<(EventId, Visit)>,
}

impl Moments {
    /// Shows the moment of the selected event, or the present. The replay to a past moment takes several
    /// [steps](Self::step), and the previous moment stays until it is done.
    pub(crate) fn show(&mut self, session: &Session, details: Option<&EventDetails>, present: Frame) {
        let event = details.map(|details| details.event);
        self.visit.take_if(|(to, _)| Some(*to) != event);
        let shown = self.shown.as_ref().filter(|shown| shown.event == event);
        let (frame, marked) = match details {
            None if shown.is_some_and(|shown| shown.frame == present) => return,
            None => (present, Vec::new()),
            Some(_) if shown.is_some() => return,
            Some(details) => {
                let (_, visit) = self.visit.get_or_insert_with(|| (details.event, session.visit(details.at)));
                if !visit.is_there() {
                    return;
                }
                let frame = frame_of(details, visit.session());
                self.visit = None;
                (frame, details.places.clone())
            }
        };
        let handle = self.handle.clone();
        let start = session.start();
        self.shown = Some(Shared::new(SelectedMoment { event, frame, handle, marked, start }));
    }

    /// Whether the replay has yet to reach the selected event.
    pub(crate) fn is_under_way(&self) -> bool {
        self.visit.as_ref().is_some_and(|(_, visit)| !visit.is_there())
    }

    /// Continues the replay for a while.
    pub(crate) fn step(&mut self) {
        if let Some((_, visit)) = &mut self.visit {
            visit.step();
        }
    }

    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }
}

/// The stage with only the copies that the event names, if it names any.
fn frame_of(details: &EventDetails, session: &Session) -> Frame {
    let mut view = session.view();
    let is_named = |name: &str| details.sentences().any(|sentence| sentence.contains(name));
    if view.servers.iter().flat_map(|server| &server.copies).any(|copy| is_named(&copy.name)) {
        view.servers.iter_mut().for_each(|server| server.copies.retain(|copy| is_named(&copy.name)));
    }
    let scene = Scene::new(session, &view, Detail { zones: false, ..Detail::FULL }, None);
    Frame { view: Shared::new(view), scene: Shared::new(scene) }
}

impl SelectedMoment {
    /// Draws its messages, which for the present are the `live` ones.
    pub(crate) fn paint(&self, live: Traffic<'_>) {
        let Frame { view, scene } = &self.frame;
        self.handle.paint(scene, view, if self.event.is_some() { view.traffic() } else { live });
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) moment: Shared<SelectedMoment>,
    pub(crate) act: Callback<Act>,
}

/// A stage without controls.
#[component]
pub(crate) fn MomentStage(Props { moment, act }: &Props) -> Html {
    let SelectedMoment { event, frame, handle, marked, start } = SelectedMoment::clone(moment);
    // The present's view may be older than now, so it has no time.
    let at = event.map(|_| clock(frame.view.now, start));
    let label = at.as_ref().map_or_else(|| "The stage now".to_owned(), |at| format!("The stage at {at}"));
    names::shown(html! {
        <figure class="glimpse" data-testid="glimpse">
            <div key="stage" class="glimpse-stage" role="img" aria-label={label.clone()}>
                <div inert={true}><LabStage {frame} {handle} {marked} {start} act={act.clone()} /></div>
            </div>
            <figcaption key="caption">
                if at.is_some() {
                    <b>{ label }</b>{ ", when the selected event happened." }
                } else {
                    <b>{ label }</b>{ ". Select an event in the diagram to see that moment and what led to it." }
                }
            </figcaption>
        </figure>
    })
}
