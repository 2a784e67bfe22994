//! Takes a picture of each step in a second player, out of sight. The pictures therefore don't depend on the window or
//! its theme, and the reader's own run stays where it is.

use gloo::file::ObjectUrl;
use gloo::timers::future::TimeoutFuture;
use replicarium_stage::export::Drawing;
use replicarium_table::opening::NOT_LOADED;
use web_sys::Element;
use yew::prelude::*;

use crate::options::Options;
use crate::parts::NotLoaded;
use crate::player::effect::Report;
use crate::player::message::{Message as PlayerMessage, Move, StoryMessage};
use crate::view::player::PlayerView;
use crate::view::shared_run::SharedRun;

/// A step's layout has settled when two pictures, taken this far apart, are the same.
const INTERVAL_MS: u32 = 40;

pub(super) struct StepPicture {
    pub(super) caption: String,
    pub(super) drawing: Drawing,
    pub(super) url: ObjectUrl,
}

/// A demo as pictures.
pub(super) struct Pictures {
    pub(super) title: String,
    pub(super) slug: String,
    pub(super) steps: Vec<StepPicture>,
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) demo: Options,
    pub(super) done: Callback<Result<Pictures, String>>,
}

pub(super) enum Message {
    Reported(Report),
    Taken(Result<Option<Drawing>, NotLoaded>),
}

#[derive(Default)]
pub(super) struct Capture {
    run: SharedRun,
    frame: NodeRef,
    report: Callback<Report>,
    step_count: usize,
    caption: String,
    candidate: Option<Drawing>,
    steps: Vec<StepPicture>,
}

impl Component for Capture {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let capture = Self { report: ctx.link().callback(Message::Reported), ..Self::default() };
        capture.take_later(ctx);
        capture
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let done = &ctx.props().done;
        match message {
            Message::Reported(Report::Step { count, text, .. }) => {
                self.step_count = count;
                self.caption = text;
            }
            Message::Reported(Report::Error(error)) => done.emit(Err(error)),
            Message::Reported(_) => {}
            Message::Taken(Ok(drawing)) if !self.shows(".loading [role=alert]") => self.consider(ctx, drawing),
            Message::Taken(_) => done.emit(Err(NOT_LOADED.to_owned())),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let demo = &ctx.props().demo;
        let options = Options {
            table: demo.table,
            step: Some(0),
            requires_steps: true,
            theme: "light",
            ..Options::in_page(demo.source.clone(), Vec::new())
        };
        html! {
            <>
                <div class="loading">
                    <p role="status">{ "Drawing the steps…" }</p>
                    <progress aria-label="Steps drawn" max={self.step_count.to_string()} value={self.steps.len().to_string()} />
                </div>
                <div class="capture" inert=true ref={&self.frame}>
                    <PlayerView {options} run={self.run.clone()} is_covered=false report={&self.report} />
                </div>
            </>
        }
    }
}

impl Capture {
    fn shows(&self, selector: &str) -> bool {
        self.frame.cast::<Element>().is_some_and(|frame| matches!(frame.query_selector(selector), Ok(Some(_))))
    }

    fn take_later(&self, ctx: &Context<Self>) {
        let run = self.run.clone();
        ctx.link().send_future(async move {
            TimeoutFuture::new(INTERVAL_MS).await;
            Message::Taken(run.picture().await)
        });
    }

    fn consider(&mut self, ctx: &Context<Self>, drawing: Option<Drawing>) {
        let drawing = if self.shows(".loading") { None } else { drawing };
        let earlier = std::mem::replace(&mut self.candidate, drawing);
        if let Some(drawing) = self.candidate.take_if(|drawing| earlier.as_ref() == Some(drawing)) {
            let url = ObjectUrl::from(drawing.to_svg());
            self.steps.push(StepPicture { caption: self.caption.clone(), drawing, url });
            if self.steps.len() >= self.step_count {
                let title = self.run.session(|session| session.scenario().title.clone()).unwrap_or_default();
                let pictures = Pictures { title, slug: self.run.slug(), steps: std::mem::take(&mut self.steps) };
                return ctx.props().done.emit(Ok(pictures));
            }
            // A player that is out of sight goes to a step without playing the way there.
            self.run.send(PlayerMessage::Visible(false));
            self.run.send(StoryMessage::Go(Move::To(self.steps.len())));
        }
        self.take_later(ctx);
    }
}
