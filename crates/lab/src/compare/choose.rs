//! The dialog for choosing one of the two runs.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::state::{another_setting, changed};
use super::{Move, Pick};
use crate::act::Act;
use crate::dialogs::modal::Modal;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) side: Side,
    /// The current choice.
    pub(crate) pick: Pick,
    /// The scenario of the run from which the comparison was opened.
    pub(crate) scenario: Arc<Scenario>,
    /// The name of that run.
    pub(crate) here: String,
    /// The other branches, with their names.
    pub(crate) branches: Vec<(BranchId, String)>,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Line(String),
    Scenario(String),
    Submit,
}

pub(crate) struct Choose {
    line: String,
    scenario: String,
    error: Option<String>,
    field: NodeRef,
}

impl Choose {
    fn send(props: &Props, pick: Pick) {
        props.act.emit(Act::Compare(Move::Pick(props.side, pick)));
    }
}

impl Component for Choose {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { pick, scenario, .. } = ctx.props();
        let line = match pick {
            Pick::Setting(line) => line.clone(),
            Pick::Here | Pick::Branch(_) | Pick::Variation(_) | Pick::Scenario(_) | Pick::Link(_) => {
                another_setting(scenario)
            }
        };
        let scenario = match pick {
            Pick::Scenario(slug) => slug.clone(),
            Pick::Here | Pick::Branch(_) | Pick::Variation(_) | Pick::Setting(_) | Pick::Link(_) => {
                scenario.slug().to_owned()
            }
        };
        Self { line, scenario, error: None, field: NodeRef::default() }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Line(line) => {
                self.line = line;
                self.error = None;
            }
            Message::Scenario(slug) => {
                self.scenario.clone_from(&slug);
                Self::send(ctx.props(), Pick::Scenario(slug));
            }
            Message::Submit => match changed(&ctx.props().scenario, &self.line) {
                Ok(_) => Self::send(ctx.props(), Pick::Setting(self.line.trim().to_owned())),
                Err(error) => {
                    self.error = Some(error);
                    if let Some(field) = self.field.cast::<HtmlInputElement>() {
                        field.focus().ok();
                    }
                }
            },
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { side, pick, scenario, here, branches, act } = ctx.props();
        let oninput = ctx.link().callback(|event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            Message::Line(field.value())
        });
        let onsubmit = ctx.link().callback(|event: SubmitEvent| {
            event.prevent_default();
            Message::Submit
        });
        let onchange = ctx.link().callback(|event: Event| {
            let field: HtmlSelectElement = event.target_unchecked_into();
            Message::Scenario(field.value())
        });
        let option = |key: String, name: String, note: &str, own: Pick| {
            let is_chosen = own == *pick;
            let act = act.clone();
            let side = *side;
            let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Compare(Move::Pick(side, own.clone()))));
            html! {
                <li key={key.clone()}>
                    <button {onclick} aria-pressed={is_chosen.to_string()} data-testid={format!("pick-{key}")}>
                        <b>{ name }</b><small>{ note.to_owned() }</small>
                    </button>
                </li>
            }
        };
        let is_listed = Scenario::listed().iter().any(|(slug, _)| *slug == self.scenario);
        html! {
            <Modal title={format!("Choose run {}", side.letter())} act={act.clone()}>
                <div class="choose-world">
                    <h3 key="runs">{ "An existing run" }</h3>
                    <ul key="list">
                        { option("here".to_owned(), "The current run".to_owned(), here, Pick::Here) }
                        { for branches.iter().map(|(id, name)| option(format!("branch-{}", id.0), name.clone(), "another branch", Pick::Branch(*id))) }
                    </ul>
                    if !scenario.tries.is_empty() {
                        <h3 key="tries">{ "A variation of this scenario" }</h3>
                        <ul key="variations">
                            { for (1..).zip(&scenario.tries).map(|(number, tried)| {
                                option(format!("try-{number}"), tried.title.clone(), &tried.note, Pick::Variation(number))
                            }) }
                        </ul>
                    }
                    <h3 key="setting">{ "This scenario with a different setting" }</h3>
                    <form key="form" {onsubmit}>
                        <label><span class="visually-hidden">{ "Setting" }</span>
                            <input ref={self.field.clone()} type="text" value={self.line.clone()} {oninput} spellcheck="false" autocapitalize="off"
                                data-testid="pick-setting" aria-invalid={self.error.is_some().then_some("true")} aria-describedby={self.error.is_some().then_some("choose-error")} />
                        </label>
                        <button class="primary" data-testid="pick-setting-go">{ "Use it" }</button>
                        if let Some(error) = &self.error {
                            <p key="error-message" id="choose-error" class="error-message" role="alert" data-testid="choose-error">{ error }</p>
                        }
                    </form>
                    <h3 key="other">{ "Another scenario with the same seed" }</h3>
                    <select key="scenarios" aria-label="Scenario" data-testid="pick-scenario" {onchange}>
                        if !is_listed {
                            <option key="none" value="" selected=true>{ "Choose one…" }</option>
                        }
                        { for Scenario::listed().iter().map(|(slug, title)| html! {
                            <option key={*slug} value={*slug} selected={*slug == self.scenario}>{ *title }</option>
                        }) }
                    </select>
                </div>
            </Modal>
        }
    }
}
