//! All steps of a demo as pictures, to save or to print.

mod archive;
mod capture;

use std::rc::Rc;

use yew::prelude::*;

use self::capture::{Capture, StepPicture};
use super::save::Format;
use crate::options::Options;
use crate::parts::part;

pub(super) const TITLE: &str = "Save or print";
const MAY_BE_BLOCKED: &str =
    "If no print dialog opens, the page around this one blocks it. Open the demo in a tab of its own.";

type Draw = fn(Props) -> Html;
part!(pub(super) HANDOUT: Draw in handout = |props| html! { <Handout ..props /> });

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) demo: Options,
    pub(super) title: String,
    pub(super) slug: String,
    pub(super) prints_at_once: bool,
}

enum Message {
    Captured(Result<Vec<StepPicture>, String>),
    Save(Format),
    Saved(String),
    Print,
    /// A picture of the printed pages has loaded.
    Loaded,
}

struct Handout {
    steps: Option<Result<Rc<[StepPicture]>, String>>,
    loaded: usize,
    is_print_due: bool,
    status: String,
}

impl Component for Handout {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self { steps: None, loaded: 0, is_print_due: ctx.props().prints_at_once, status: String::new() }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Captured(steps) => self.steps = Some(steps.map(Rc::from)),
            Message::Save(format) => {
                let Some(Ok(steps)) = self.steps.clone() else { return false };
                "Preparing the pictures…".clone_into(&mut self.status);
                let slug = ctx.props().slug.clone();
                ctx.link().send_future(async move { Message::Saved(archive::save(&slug, &steps, format).await) });
            }
            Message::Saved(status) => self.status = status,
            Message::Print => self.is_print_due = true,
            Message::Loaded => self.loaded += 1,
        }
        let is_complete = matches!(&self.steps, Some(Ok(steps)) if self.loaded >= steps.len());
        if is_complete && std::mem::take(&mut self.is_print_due) {
            let window = gloo::utils::window();
            // A sandbox ignores the call without an error.
            if window.parent().ok().flatten().is_some_and(|parent| parent != window) {
                MAY_BE_BLOCKED.clone_into(&mut self.status);
            }
            window.print().ok();
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let content = match &self.steps {
            None => html! { <Capture demo={ctx.props().demo.clone()} done={ctx.link().callback(Message::Captured)} /> },
            Some(Err(error)) => html! { <p role="alert">{ error.clone() }</p> },
            Some(Ok(steps)) => self.preview(ctx, steps),
        };
        html! { <><style>{ include_str!("dialog.css") }</style>{ content }</> }
    }
}

impl Handout {
    fn preview(&self, ctx: &Context<Self>, steps: &[StepPicture]) -> Html {
        let link = ctx.link();
        let save = |format: Format| {
            let onclick = link.callback(move |_| Message::Save(format));
            html! { <button type="button" data-testid={format!("steps-{}", format.extension())} {onclick}>{ format.label() }</button> }
        };
        let pages = html! {
            <article class="handout" data-testid="handout">
                <style>{ include_str!("print.css") }</style>
                <h1>{ ctx.props().title.clone() }</h1>
                { pictures(steps, Some(&link.callback(|_| Message::Loaded))) }
            </article>
        };
        html! {
            <>
                <div class="save-row">
                    <p>{ "Each step is a numbered picture with its caption. They are saved together, in a ZIP file." }</p>
                    { for Format::ALL.map(save) }
                    <button type="button" data-testid="print" onclick={link.callback(|_| Message::Print)}>{ "Print a handout" }</button>
                    <span role="status">{ self.status.clone() }</span>
                </div>
                <div class="step-pictures">{ pictures(steps, None) }</div>
                { create_portal(pages, gloo::utils::body().into()) }
            </>
        }
    }
}

fn pictures(steps: &[StepPicture], onload: Option<&Callback<Event>>) -> Html {
    let image = |step: &StepPicture| html! { <img src={step.url.to_string()} alt={step.caption.clone()} onload={onload.cloned()} /> };
    steps.iter().map(image).collect()
}
