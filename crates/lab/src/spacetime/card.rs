//! The card for the selected event: its description, its causal chain, and what its causal past shows.

use replicarium_engine::sim::{EventId, NodeId, Time};
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Conclusion};
use yew::prelude::*;

use super::SpaceTimeAct;
use crate::act::Act;
use crate::labels::Shared;
use crate::names;

#[derive(Clone, Debug, PartialEq)]
struct ChainLink {
    event: EventId,
    clock: String,
    sentence: String,
}

#[derive(Clone, Debug, PartialEq)]
struct RelatedLoss {
    file: String,
    version: String,
    at: Time,
}

/// The details of an event.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EventDetails {
    pub(crate) event: EventId,
    pub(crate) at: Time,
    clock: String,
    pub(crate) sentence: String,
    /// The event's node, followed by the nodes of its causes, without duplicates.
    pub(crate) places: Vec<NodeId>,
    /// The causal chain, ending with the event itself.
    chain: Vec<ChainLink>,
    left_out: usize,
    conclusion: Conclusion,
    has_cause: bool,
    pub(crate) has_effect: bool,
    /// The number of losses known when this was built. A new loss may change the details.
    losses: usize,
    /// A loss that is related to the event.
    lost: Option<RelatedLoss>,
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
        let chain = links
            .into_iter()
            .map(|link| ChainLink {
                event: link.event,
                clock: causality.clock(session, link.at),
                sentence: link.sentence,
            })
            .collect();
        let lost = causality.lost_file(session, event).and_then(|(name, loss)| {
            let at = causality.event(session, loss.carried_out)?.at;
            Some(RelatedLoss { file: name, version: loss.version.to_string(), at })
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
        self.chain.iter().map(|link| link.sentence.as_str()).chain([self.sentence.as_str()])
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
    pub(crate) details: Shared<EventDetails>,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn EventCard(Props { details, act }: &Props) -> Html {
    let on = |what: fn() -> SpaceTimeAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(what())))
    };
    let links = details.chain.iter().map(|ChainLink { event, clock, sentence }| {
        let is_selected = *event == details.event;
        let act = act.clone();
        let event = *event;
        let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(SpaceTimeAct::Pin(Some(event)))));
        html! {
            <li key={event.0} class={is_selected.then_some("it")} aria-current={is_selected.then_some("true")}>
                <button class="is-quiet" title="Select this event" {onclick}><time>{ clock.clone() }</time></button>
                <i aria-hidden="true"></i>
                <span>{ sentence.clone() }</span>
            </li>
        }
    });
    let why = details.lost.clone().map(|RelatedLoss { file, version, at }| {
        let act = act.clone();
        let words = format!("Why is {version} lost?");
        let onclick =
            Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(SpaceTimeAct::Why(file.clone(), at))));
        html! { <button key="why" data-testid="spacetime-why" {onclick}>{ words }</button> }
    });
    names::shown(html! {
        <section class="event-card" aria-label="Selected event" data-testid="spacetime-event">
            <p key="kicker" class="kicker">{ format!("Selected · {} · event {}", details.clock, details.event.0) }</p>
            <h2 key="sentence">{ details.sentence.clone() }</h2>
            if !details.conclusion.headline.is_empty() {
                <p key="finding" class="finding" data-testid="spacetime-finding">
                    <b>{ details.conclusion.headline.clone() }</b>
                    { for details.conclusion.details.iter().map(|detail| format!(" {detail}")) }
                </p>
            }
            <h3 key="title" class="unseen">{ "What led to it" }</h3>
            if details.left_out > 0 {
                <p key="before" class="kicker">{ format!("{} earlier events are not shown.", details.left_out) }</p>
            }
            <ol key="chain" class="chain" data-testid="spacetime-chain">{ for links }</ol>
            <div key="buttons" class="event-buttons">
                <button key="cause" disabled={!details.has_cause} data-testid="spacetime-cause" onclick={on(|| SpaceTimeAct::Cause)}><kbd>{ "←" }</kbd>{ " Cause" }</button>
                <button key="effect" disabled={!details.has_effect} data-testid="spacetime-effect" onclick={on(|| SpaceTimeAct::Effect)}><kbd>{ "→" }</kbd>{ " Effect" }</button>
                <button key="go" data-testid="spacetime-go" onclick={on(|| SpaceTimeAct::OpenMenu)}><kbd>{ "Enter" }</kbd>{ " Go to this moment" }</button>
                <button key="release" data-testid="spacetime-release" onclick={on(|| SpaceTimeAct::Release)}><kbd>{ "Esc" }</kbd>{ " Back to now" }</button>
                { for why }
            </div>
        </section>
    })
}
