//! The card for the selected event: its description, its causal chain, and what its causal past shows.

use replicarium_engine::sim::{EventId, NodeId, Time};
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Conclusion};
use yew::prelude::*;

use super::SpaceTimeAct;
use crate::act::Act;
use crate::labels::Shared;
use crate::names;

/// The details of an event.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EventDetails {
    pub(crate) event: EventId,
    pub(crate) at: Time,
    clock: String,
    pub(crate) sentence: String,
    /// The event's node, followed by the nodes of its causes, without duplicates.
    pub(crate) places: Vec<NodeId>,
    /// The id, time and description of each event in the causal chain, ending with the event itself.
    chain: Vec<(EventId, String, String)>,
    left_out: usize,
    conclusion: Conclusion,
    has_cause: bool,
    pub(crate) has_effect: bool,
    /// The number of losses known when this was built. A new loss may change the details.
    losses: usize,
    /// The file and version of a loss related to the event, and the time of that loss.
    lost: Option<(String, String, Time)>,
}

impl EventDetails {
    pub(crate) fn new(causality: &Causality, session: &Session, event: EventId) -> Option<Self> {
        let found = causality.event(session, event)?;
        let (links, left_out) = causality.told(session, event);
        let mut places: Vec<NodeId> = Vec::new();
        for place in found.place.into_iter().chain(links.iter().rev().filter_map(|link| link.place)) {
            if !places.contains(&place) {
                places.push(place);
            }
        }
        let chain =
            links.into_iter().map(|link| (link.event, causality.clock(session, link.at), link.sentence)).collect();
        let lost = causality.lost_file(session, event).and_then(|(name, loss)| {
            let at = causality.event(session, loss.carried_out)?.at;
            Some((name, loss.version.to_string(), at))
        });
        Some(Self {
            event,
            at: found.at,
            clock: causality.clock(session, found.at),
            sentence: found.sentence,
            places,
            chain,
            left_out,
            conclusion: causality.finding(session, event),
            has_cause: causality.chain(session, event).len() > 1,
            has_effect: causality.effects(session, event).next().is_some(),
            losses: causality.losses().len(),
            lost,
        })
    }
}

impl EventDetails {
    /// Whether these are the current details of `event`, apart from later effects. If so, its past needn't be analysed
    /// again.
    pub(crate) fn is_of(&self, event: EventId, causality: &Causality) -> bool {
        self.event == event && self.losses == causality.losses().len()
    }

    /// The descriptions of the event and its causes.
    pub(crate) fn sentences(&self) -> impl Iterator<Item = &str> {
        self.chain.iter().map(|(_, _, sentence)| sentence.as_str()).chain([self.sentence.as_str()])
    }

    /// The event's description and the conclusion about its past, as one text.
    pub(crate) fn summary(&self) -> String {
        let Conclusion { headline, details } = &self.conclusion;
        let parts = [&self.sentence, headline].into_iter().chain(details).filter(|part| !part.is_empty());
        parts.map(String::as_str).collect::<Vec<_>>().join(" ")
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) told: Shared<EventDetails>,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn EventCard(Props { told, act }: &Props) -> Html {
    let on = |what: fn() -> SpaceTimeAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(what())))
    };
    let links = told.chain.iter().map(|(event, clock, sentence)| {
        let is_it = *event == told.event;
        let act = act.clone();
        let event = *event;
        let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(SpaceTimeAct::Pin(Some(event)))));
        html! {
            <li key={event.0} class={is_it.then_some("it")} aria-current={is_it.then_some("true")}>
                <button class="quiet" title="Select this event" {onclick}><time>{ clock.clone() }</time></button>
                <i aria-hidden="true"></i>
                <span>{ sentence.clone() }</span>
            </li>
        }
    });
    let why = told.lost.clone().map(|(file, version, at)| {
        let act = act.clone();
        let words = format!("Why is {version} lost?");
        let onclick =
            Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(SpaceTimeAct::Why(file.clone(), at))));
        html! { <button key="why" data-testid="spacetime-why" {onclick}>{ words }</button> }
    });
    names::shown(html! {
        <section class="event-card" aria-label="Selected event" data-testid="spacetime-event">
            <p key="kicker" class="kicker">{ format!("Selected · {} · event {}", told.clock, told.event.0) }</p>
            <h2 key="sentence">{ told.sentence.clone() }</h2>
            if !told.conclusion.headline.is_empty() {
                <p key="finding" class="finding" data-testid="spacetime-finding">
                    <b>{ told.conclusion.headline.clone() }</b>
                    { for told.conclusion.details.iter().map(|detail| format!(" {detail}")) }
                </p>
            }
            <h3 key="title" class="visually-hidden">{ "What led to it" }</h3>
            if told.left_out > 0 {
                <p key="before" class="kicker">{ format!("{} earlier events are not shown.", told.left_out) }</p>
            }
            <ol key="chain" class="chain" data-testid="spacetime-chain">{ for links }</ol>
            <div key="buttons" class="event-buttons">
                <button key="cause" disabled={!told.has_cause} data-testid="spacetime-cause" onclick={on(|| SpaceTimeAct::Cause)}><kbd>{ "←" }</kbd>{ " Cause" }</button>
                <button key="effect" disabled={!told.has_effect} data-testid="spacetime-effect" onclick={on(|| SpaceTimeAct::Effect)}><kbd>{ "→" }</kbd>{ " Effect" }</button>
                <button key="go" data-testid="spacetime-go" onclick={on(|| SpaceTimeAct::OpenMenu)}><kbd>{ "Enter" }</kbd>{ " Go to this moment" }</button>
                <button key="release" data-testid="spacetime-release" onclick={on(|| SpaceTimeAct::Release)}><kbd>{ "Esc" }</kbd>{ " Back to now" }</button>
                { for why }
            </div>
        </section>
    })
}
