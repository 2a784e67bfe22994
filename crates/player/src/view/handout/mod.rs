//! All steps of a demo as pictures, to save or to print.

mod archive;
mod capture;

use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

use self::capture::{Capture, Pictures, StepPicture};
use super::save::Format;
use crate::options::Options;
use crate::parts::part;

const MAY_BE_BLOCKED: &str =
    "If no print dialog opens, the page around this one blocks it. Open the demo in a tab of its own.";

#[derive(Clone, Copy)]
pub(crate) struct HandoutPart {
    pub(super) draw: fn(Props) -> Html,
    /// Shows a demo's handout as the whole content of a frame.
    pub(crate) mount: fn(Element, Options),
}

part!(pub(crate) HANDOUT: HandoutPart in handout = HandoutPart { draw: |props| html! { <Handout ..props /> }, mount });

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) demo: Options,
    pub(super) prints_at_once: bool,
    /// Whether it is in the Share dialog's frame.
    pub(super) is_in_frame: bool,
}

#[derive(PartialEq, Properties)]
struct FrameProps {
    demo: Options,
}

#[function_component]
fn Frame(FrameProps { demo }: &FrameProps) -> Html {
    let class = classes!("player", "handout-page", demo.theme);
    html! { <div {class}><Handout demo={demo.clone()} prints_at_once=false is_in_frame=true /></div> }
}

fn mount(root: Element, demo: Options) {
    super::style::adopt(&root);
    yew::Renderer::<Frame>::with_root_and_props(root, FrameProps { demo }).render();
}

enum Message {
    Captured(Result<Pictures, String>),
    Save(Format),
    Saved(String),
    Print,
    /// A picture of the printed pages has loaded.
    Loaded,
}

struct Handout {
    pictures: Option<Result<Rc<Pictures>, String>>,
    loaded: usize,
    is_print_due: bool,
    status: String,
}

impl Component for Handout {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self { pictures: None, loaded: 0, is_print_due: ctx.props().prints_at_once, status: String::new() }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Captured(pictures) => self.pictures = Some(pictures.map(Rc::new)),
            Message::Save(format) => {
                let Some(Ok(pictures)) = self.pictures.clone() else { return false };
                "Preparing the pictures…".clone_into(&mut self.status);
                ctx.link().send_future(async move {
                    Message::Saved(archive::save(&pictures.slug, &pictures.steps, format).await)
                });
            }
            Message::Saved(status) => self.status = status,
            Message::Print => self.is_print_due = true,
            Message::Loaded => self.loaded += 1,
        }
        let is_complete = matches!(&self.pictures, Some(Ok(pictures)) if self.loaded >= pictures.steps.len());
        if is_complete && std::mem::take(&mut self.is_print_due) {
            let window = gloo::utils::window();
            // A sandbox ignores the call without an error.
            let page = if ctx.props().is_in_frame { window.parent().ok().flatten() } else { Some(window.clone()) };
            if page != window.top().ok().flatten() {
                MAY_BE_BLOCKED.clone_into(&mut self.status);
            }
            window.print().ok();
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let content = match &self.pictures {
            None => html! { <Capture demo={ctx.props().demo.clone()} done={ctx.link().callback(Message::Captured)} /> },
            Some(Err(error)) => html! { <p role="alert">{ error.clone() }</p> },
            Some(Ok(pictures)) => self.preview(ctx, pictures),
        };
        html! { <><style>{ include_str!("dialog.css") }</style>{ content }</> }
    }
}

impl Handout {
    fn preview(&self, ctx: &Context<Self>, Pictures { title, steps, .. }: &Pictures) -> Html {
        let link = ctx.link();
        let save = |format: Format| {
            let onclick = link.callback(move |_| Message::Save(format));
            html! { <button type="button" data-testid={format!("steps-{}", format.extension())} {onclick}>{ format.label() }</button> }
        };
        let pages = html! {
            <article class="handout" data-testid="handout">
                <style>{ include_str!("print.css") }</style>
                <h1>{ title.clone() }</h1>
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
