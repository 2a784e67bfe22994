//! A question and the variations that the learner can run to answer it.

use replicarium_stage::style::Icon;
use yew::prelude::*;

use crate::browser::dom;
use crate::names;

/// The outcome of running a variation.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum VariationOutcome {
    /// The result is due at this time on the visible clock.
    Due(String),
    /// The expectations were met. The sentence explains the result.
    Held(String),
    /// An expectation failed, as the sentence describes.
    Missed(String),
}

/// A variation that the learner can run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choice {
    /// What it does, in the imperative.
    pub(crate) title: String,
    /// What stays the same, or what to watch.
    pub(crate) note: String,
    /// Whether it is the running variation.
    pub(crate) on: bool,
    pub(crate) outcome: Option<VariationOutcome>,
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) question: String,
    pub(crate) choices: Vec<Choice>,
    /// Whether any variation has run to its result.
    pub(crate) answered: bool,
    /// Receives the index of the choice to run, or `None` for the original scenario.
    pub(crate) choose: Callback<Option<usize>>,
    /// Called when the user wants to speed up to a pending result.
    pub(crate) hurry: Callback<MouseEvent>,
}

/// Shows the question, with each choice's outcome below its button.
pub(crate) struct Question {
    /// The list item of the running choice.
    running: NodeRef,
}

impl Component for Question {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { running: NodeRef::default() }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let running_choice = |props: &Props| props.choices.iter().find(|choice| choice.on).cloned();
        let now = running_choice(ctx.props());
        if now.is_some() && now != running_choice(old) {
            // In a short window the result appears below the fold while the learner is watching the stage.
            dom::show_later(self.running.clone());
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { question, choices, answered, choose, hurry } = ctx.props();
        let is_varied = choices.iter().any(|choice| choice.on);
        let back = {
            let choose = choose.clone();
            Callback::from(move |_: MouseEvent| choose.emit(None))
        };
        names::shown(html! {
            <div class="question" data-answered={answered.to_string()}>
                <p key="invitation" class="invitation" data-testid="invitation">{ question }</p>
                if !choices.is_empty() {
                    <ul key="tries" class="tries" aria-label="Things to try">
                        { for choices.iter().enumerate().map(|(index, choice)| item((index, choice), &self.running, choose, hurry)) }
                    </ul>
                }
                if is_varied {
                    <button key="original" class="is-quiet original" data-testid="original" onclick={back}>
                        { Icon::ArrowLeft.draw() }<b>{ "Back" }<span>{ " to the original scenario" }</span></b>
                    </button>
                }
            </div>
        })
    }
}

fn item(
    (index, choice): (usize, &Choice),
    running: &NodeRef,
    choose: &Callback<Option<usize>>,
    hurry: &Callback<MouseEvent>,
) -> Html {
    let onclick = {
        let choose = choose.clone();
        Callback::from(move |_: MouseEvent| choose.emit(Some(index)))
    };
    let icon = if choice.on { Icon::RotateCcw } else { Icon::Play };
    html! {
        <li key={index} ref={if choice.on { running.clone() } else { NodeRef::default() }}>
            <button class={classes!("try", choice.on.then_some("on"))} aria-current={choice.on.then_some("true")} data-testid={format!("try-{}", index + 1)} {onclick}>
                { icon.draw() }
                <b>{ &choice.title }</b>
                <small>{ if choice.on { format!("running · {}", choice.note) } else { choice.note.clone() } }</small>
            </button>
            if let Some(outcome) = &choice.outcome {
                { result(index, outcome, hurry) }
            }
        </li>
    }
}

fn result(index: usize, outcome: &VariationOutcome, hurry: &Callback<MouseEvent>) -> Html {
    let (class, mark, sentence) = match outcome {
        VariationOutcome::Due(time) => ("due", "…", format!("The result will be in by {time}.")),
        VariationOutcome::Held(sentence) => ("held", "✓", sentence.clone()),
        VariationOutcome::Missed(sentence) => ("missed", "✕", format!("Not this time. {sentence}")),
    };
    html! {
        <p class={classes!("outcome", class)} data-testid={format!("outcome-{}", index + 1)} data-outcome={class}>
            <span key="mark" aria-hidden="true">{ mark }</span>
            <span key="sentence">
                { sentence }
                if matches!(outcome, VariationOutcome::Due(_)) {
                    { " " }<button key="hurry" class="is-quiet hurry" data-testid="hurry" onclick={hurry.clone()}>{ "Run at 1×" }</button>
                }
            </span>
        </p>
    }
}
