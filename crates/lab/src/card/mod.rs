//! The story beside the stage: the scenario's description, its question, its variations and a hint.

pub(crate) mod attempts;
pub(crate) mod panel;
pub(crate) mod question;
pub(crate) mod steps;

use std::sync::Arc;

use replicarium_player::hint::Hint;
use replicarium_scenario::Scenario;
use yew::prelude::*;

use self::question::{Choice, Question};
use crate::act::{Act, PlaybackAct, RestartAct};
use crate::glossary::explained;
use crate::labels::Shared;
use crate::names;
use crate::time::speed::REAL_TIME;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) hint: Shared<Hint>,
    pub(crate) choices: Vec<Choice>,
    pub(crate) answered: bool,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Story;

impl Component for Story {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let scenario = &props.scenario;
        names::shown(html! {
            <section class="story" aria-label="Story">
                <p key="kicker" class="kicker" data-testid="kicker">{ kicker(scenario) }</p>
                <h1 key="title">{ scenario.title() }</h1>
                <p key="story" hidden={scenario.story().is_empty()}>{ explained(scenario.story(), 4) }</p>
                if has_question(scenario) {
                    <div key="card" class="card">{ question_card(props) }</div>
                }
                <div key="hint" class="hint">{ hint_card(props) }</div>
            </section>
        })
    }
}

/// Where the scenario comes from.
fn kicker(scenario: &Scenario) -> String {
    let is_known = Scenario::by_slug(scenario.slug()).is_some_and(|known| known.source == scenario.source);
    match (is_known, scenario.overrides.is_empty(), scenario.variation) {
        (true, true, _) => "Scenario".to_owned(),
        (true, false, Some(_)) => "Scenario variation".to_owned(),
        (true, false, None) => "Scenario with changed settings".to_owned(),
        (false, ..) => format!("Scenario from {}", scenario.file_name()),
    }
}

/// Whether the scenario has a question or variations.
fn has_question(scenario: &Scenario) -> bool {
    !scenario.invitation().is_empty() || !scenario.tries.is_empty()
}

/// The question and the variations that answer it.
fn question_card(props: &Props) -> Html {
    let choose = {
        let act = props.act.clone();
        Callback::from(move |index: Option<usize>| {
            act.emit(Act::Restart(RestartAct::Variation(index.map(|index| index + 1))));
        })
    };
    let hurry = {
        let act = props.act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Playback(PlaybackAct::SetSpeed(REAL_TIME))))
    };
    html! {
        <Question question={props.scenario.invitation.clone()} choices={props.choices.clone()} answered={props.answered} {choose} {hurry} />
    }
}

/// The current hint. It appears below the question and never replaces it.
fn hint_card(props: &Props) -> Html {
    let Hint { text, button } = &*props.hint;
    html! {
        <>
            <p key="sentence" class={button.is_none().then_some("watch")} data-testid="hint">{ text }</p>
            if let Some((label, command)) = button.clone() {
                <button key="next" data-testid="next" onclick={props.act.reform(move |_| Act::Apply(command.clone()))}>{ label }</button>
            }
        </>
    }
}

/// The question and the hint above the stage, for screens with no room for the story.
pub(crate) struct CompactStory;

impl Component for CompactStory {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        names::shown(html! {
            <div class="nudge">
                if has_question(&ctx.props().scenario) {
                    <div key="card">{ question_card(ctx.props()) }</div>
                }
                <div key="hint" class="hint">{ hint_card(ctx.props()) }</div>
            </div>
        })
    }
}
