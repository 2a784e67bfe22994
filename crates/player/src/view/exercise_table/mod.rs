//! The front page's table in a lesson or a challenge. Only the buttons that the exercise offers can be pressed.

mod contents;

use std::rc::Rc;

use replicarium_engine::sim::ServerId;
use replicarium_stage::scene::Client;
use replicarium_stage::view::ServerButton;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

pub(super) use self::contents::Contents;
use super::board;
use crate::board::column::Column;
use crate::board::request::Request;

/// The front page's second file. It keeps that file's colour in an exercise that has it first.
const DRAFT: &str = "draft.txt";

/// A server's button that the exercise offers.
#[derive(Clone, PartialEq)]
pub(super) struct OfferedButton {
    server: ServerId,
    is_next: bool,
    onclick: Callback<MouseEvent>,
}

impl OfferedButton {
    /// Those of an exercise's buttons that the table has too. The exercise's panel has them all.
    pub(super) fn all(
        contents: &Contents,
        button: &dyn Fn(ServerId) -> ServerButton,
        next: Option<ServerId>,
    ) -> Vec<Self> {
        let offered = |column: &Column| {
            let (label, onclick) = button(column.id)?;
            (label == column.main_button().label).then(|| Self {
                server: column.id,
                is_next: next == Some(column.id),
                onclick,
            })
        };
        contents.overview.table.board.columns.iter().filter_map(offered).collect()
    }

    fn is(&self, element: &Element) -> bool {
        element.closest(&format!("[data-testid=button-{}]", self.server)).is_ok_and(|found| found.is_some())
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) contents: Rc<Contents>,
    pub(super) buttons: Vec<OfferedButton>,
    /// Gets the element in which the owner moves the messages.
    pub(super) root: NodeRef,
}

pub(super) struct ExerciseTable {
    ignore: Callback<Request>,
}

impl Component for ExerciseTable {
    /// The focus has moved, and with it the table's Tab stop.
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { ignore: Callback::noop() }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { contents, buttons, root } = ctx.props();
        let table = &contents.overview.table;
        let buttons = buttons.clone();
        let onclick = move |event: MouseEvent| {
            if let Some(button) = buttons.iter().find(|button| button.is(&event.target_unchecked_into())) {
                button.onclick.emit(event);
            }
        };
        let starts_with_draft = table.board.rows.first().is_some_and(|row| row.name == DRAFT);
        let class = classes!("exercise-table", starts_with_draft.then_some("starts-with-draft"));
        html! {
            <div {class} data-testid="table" {onclick} onfocusin={ctx.link().callback(drop)}>
                <>{ board::draw(table, root, &self.ignore, None) }</>
                <ul class="exercise-facts">
                    <>{ for contents.clients.iter().filter_map(result) }</>
                    <>{ for contents.faults.iter().map(|fault| html! { <li class="risk">{ fault.clone() }</li> }) }</>
                </ul>
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        restrict_buttons(ctx.props());
    }
}

fn restrict_buttons(Props { buttons, root, .. }: &Props) -> Option<()> {
    let table = root.cast::<Element>()?;
    // Without any button, the keyboard could not scroll it.
    table.parent_element()?.set_attribute("tabindex", "0").ok()?;
    let all = table.query_selector_all("button").ok()?;
    for index in 0..all.length() {
        let element: Element = all.get(index)?.unchecked_into();
        let offered = buttons.iter().find(|button| button.is(&element));
        element.toggle_attribute_with_force("disabled", offered.is_none()).ok()?;
        element.toggle_attribute_with_force("data-next", offered.is_some_and(|button| button.is_next)).ok()?;
        element.remove_attribute("tabindex").ok()?;
    }
    Some(())
}

fn result(client: &Client) -> Option<Html> {
    let outcome = client.outcome.as_ref()?;
    Some(html! {
        <li class={classes!("told", outcome.tone)} data-testid={format!("told-{}", client.id)}>
            { format!("{}: ", client.name) }
            <b dir="auto">{ outcome.subject.clone() }</b>
            <span>{ outcome.status.clone() }</span>
            if let Some(loss) = outcome.earlier_loss.clone() { <span class="loss">{ loss }</span> }
        </li>
    })
}
