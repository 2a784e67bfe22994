//! The simple view of one run: caption, stage and controls.

mod content;
mod controls;

use std::sync::Arc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_scenario::{Override, Scenario, ScenarioError};
use replicarium_session::Opening;
use replicarium_session::analysis::Explanation;
use replicarium_stage::geometry::Point;
use replicarium_stage::layout::Adjustments;
use replicarium_stage::scene::Topology;
use replicarium_stage::snippet::FIGURE_SERVERS_LIMIT;
use replicarium_stage::view::{Stage, placed};
use wasm_bindgen::JsCast as _;
use web_sys::{File, FileList, HtmlInputElement};
use yew::prelude::*;

use self::controls::{SPEEDS, TIMELINE_STEPS};
use super::pictures::{self, Upload};
use super::shared_run::SharedRun;
use super::time_slice::time_slice;
use super::why::Question;
use crate::action::{Action, Button};
use crate::options::{Options, Source, varied};
use crate::run::{Run, Shown};
use crate::settings::{self, Selector};
use crate::story::Caption;
use crate::suggestion::{Suggestion, suggest};

/// A frame never counts for more than this, so that a tab that slept doesn't leap.
const LONGEST_FRAME_MS: f64 = 100.0;
const NOTICE_MS: u32 = 8_000;
/// The most files of one drop.
const MOST_FILES: usize = 8;

/// What a player reports to its owner.
pub(crate) enum Notice {
    Ready,
    Caption(Caption),
    Action(&'static str, Option<ServerId>),
    Ended,
    Error(String),
}

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) options: Options,
    pub(crate) run: SharedRun,
    /// Whether it fills the page, and so takes the files that are dropped anywhere.
    pub(crate) is_front: bool,
    /// Whether a dialog covers it; the run waits meanwhile.
    pub(crate) is_covered: bool,
    pub(crate) notify: Callback<Notice>,
}

pub(crate) enum Message {
    Slice,
    Frame(f64),
    Resized,
    Visible(bool),
    Play(bool),
    Seek(f64),
    /// Goes to a time on the run's clock, in microseconds.
    SeekTime(u64),
    Speed(usize),
    Act(Action),
    /// Drops the message that was clicked, or else any.
    Drop(Option<Point>),
    Undo,
    Replay,
    Vary(Option<usize>),
    /// Replays the run with other settings.
    Set(Vec<Override>),
    /// Explains the loss of a file, or closes the explanation.
    Why(Option<String>),
    Explained(Box<Explanation>),
    Files(Vec<File>),
    Uploaded(Result<Upload, String>),
    Notice(String),
    NoticeRead,
}

impl Message {
    pub(super) fn files(list: Option<FileList>) -> Self {
        Self::Files(
            list.map(|list| (0..list.length()).filter_map(|index| list.get(index)).collect()).unwrap_or_default(),
        )
    }
}

/// What was drawn last, apart from messages and the playhead.
#[derive(PartialEq)]
struct Drawn {
    shown: Shown,
    caption: Caption,
    suggestion: Option<Suggestion>,
    is_over: bool,
}

pub(crate) struct Player {
    source: Source,
    opening: Option<(Opening, Option<Timeout>)>,
    selectors: Vec<Selector>,
    /// The write of the visitor's own file, with which each replay of an erasure code begins.
    own_file: Option<Action>,
    question: Option<Question>,
    drawn: Option<Drawn>,
    stage: Stage,
    timeline: NodeRef,
    is_playing: bool,
    is_visible: bool,
    /// Screen readers hear the caption only of a figure that is in use.
    is_announced: bool,
    speed: usize,
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    notice: Option<(String, Timeout)>,
    _listeners: Vec<EventListener>,
}

fn media(query: &str) -> Option<web_sys::MediaQueryList> {
    web_sys::window()?.match_media(query).ok()?
}

const REDUCED_MOTION: &str = "(prefers-reduced-motion: reduce)";

impl Component for Player {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { options, is_front, .. } = ctx.props();
        let mut player = Self {
            source: options.source.clone(),
            opening: None,
            selectors: Vec::new(),
            own_file: None,
            question: None,
            drawn: None,
            stage: Stage::default(),
            timeline: NodeRef::default(),
            is_playing: options.autoplay && !media(REDUCED_MOTION).is_some_and(|query| query.matches()),
            is_visible: *is_front,
            is_announced: *is_front,
            speed: 1,
            frame: None,
            last_frame_ms: None,
            notice: None,
            _listeners: listen(ctx),
        };
        ctx.props().run.replace(None);
        player.open(ctx);
        player.refresh(ctx);
        player
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let is_frame = matches!(message, Message::Frame(_));
        self.handle(ctx, message);
        let has_changed = self.refresh(ctx);
        if is_frame && !has_changed {
            ctx.props().run.read(|run| {
                self.stage.paint(run.scene(), run.view(), run.traffic());
                self.move_playhead(run);
            });
        }
        has_changed || !is_frame
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.refresh(ctx);
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let content = props.run.read(|run| self.content(ctx, run));
        // The front page takes the files that are dropped anywhere.
        let takes_files = !props.is_front
            && props.run.read(|run| props.options.buttons_for(run).contains(&Button::Picture)) == Some(true);
        let ondragover = takes_files.then(|| Callback::from(|event: DragEvent| event.prevent_default()));
        let ondrop = takes_files.then(|| {
            ctx.link().callback(|event: DragEvent| {
                event.prevent_default();
                Message::files(event.data_transfer().and_then(|data| data.files()))
            })
        });
        html! {
            <div class={classes!("player", props.options.theme, if props.is_front { "page" } else { "figure" })} {ondragover} {ondrop}>
                { content.unwrap_or_else(|| html! { <p class="opening" role="status">{ "Setting up the cluster…" }</p> }) }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let resized = ctx.link().callback(|()| Message::Resized);
        ctx.props().run.read(|run| {
            self.stage.rendered(run.scene(), &resized);
            self.stage.paint(run.scene(), run.view(), run.traffic());
            self.move_playhead(run);
        });
    }
}

/// Follows the visitor's preferences, and on the front page takes dropped files.
fn listen(ctx: &Context<Player>) -> Vec<EventListener> {
    let mut listeners = Vec::new();
    for query in ["(prefers-color-scheme: dark)", REDUCED_MOTION].into_iter().filter_map(media) {
        let link = ctx.link().clone();
        listeners.push(EventListener::new(&query, "change", move |_| link.send_message(Message::Resized)));
    }
    for name in ["dragover", "drop"] {
        let (Some(window), link) = (web_sys::window().filter(|_| ctx.props().is_front), ctx.link().clone()) else {
            break;
        };
        let options = EventListenerOptions::enable_prevent_default();
        listeners.push(EventListener::new_with_options(&window, name, options, move |event| {
            event.prevent_default();
            if name == "drop" {
                link.send_message(Message::files(
                    event.unchecked_ref::<DragEvent>().data_transfer().and_then(|data| data.files()),
                ));
            }
        }));
    }
    listeners
}

fn is_erasure_coded(ctx: &Context<Player>) -> bool {
    ctx.props().run.read(|run| run.scene().topology == Topology::Row) == Some(true)
}

impl Player {
    fn handle(&mut self, ctx: &Context<Self>, message: Message) {
        let run = &ctx.props().run;
        match message {
            Message::Slice => self.slice(ctx),
            Message::Frame(at_ms) => {
                self.frame = None;
                let frame_ms =
                    (at_ms - self.last_frame_ms.replace(at_ms).unwrap_or(at_ms)).clamp(0.0, LONGEST_FRAME_MS);
                run.change(|run| run.tick(frame_ms * SPEEDS[self.speed].1));
            }
            Message::Resized => drop(self.stage.measure()),
            Message::Visible(is_visible) => self.is_visible = is_visible,
            Message::Play(is_playing) => {
                (self.is_playing, self.is_announced) = (is_playing, true);
                run.change(|run| (is_playing && run.is_over()).then(|| run.seek_share(0.0)));
            }
            Message::Seek(share) => {
                self.is_playing = false;
                run.change(|run| run.seek_share(share));
            }
            Message::SeekTime(micros) => {
                self.is_playing = false;
                run.change(|run| run.seek(run.session().start() + Span::from_micros(micros)));
            }
            Message::Speed(index) => self.speed = index.min(SPEEDS.len() - 1),
            Message::Act(action) => self.act(ctx, action),
            Message::Drop(click) => {
                let action = run.read(|run| match click {
                    Some(click) => self
                        .stage
                        .message_at(run.traffic(), click)
                        .map(|one| Action::Drop(one.from, one.to, Some(one.id))),
                    None => Action::drop_any(run.traffic().messages, run.view()),
                });
                action.flatten().into_iter().for_each(|action| self.act(ctx, action));
            }
            Message::Undo => {
                run.change(Run::undo);
                ctx.props().notify.emit(Notice::Action("undo", None));
            }
            Message::Replay => {
                (self.is_playing, self.is_announced) = (true, true);
                self.open(ctx);
                ctx.props().notify.emit(Notice::Action("replay", None));
            }
            Message::Vary(number) => {
                match run.read(|run| varied(run.session().scenario(), number, Self::seed(ctx, run))) {
                    Some(Ok(source)) => {
                        (self.source, self.is_playing) = (source, true);
                        self.open(ctx);
                    }
                    Some(Err(error)) => self.show_notice(ctx, error),
                    None => {}
                }
            }
            Message::Set(values) => {
                self.replay_as(ctx, |scenario| settings::with(scenario, &values));
                ctx.props().notify.emit(Notice::Action("settings", None));
            }
            Message::Why(file) => {
                let answered = ctx.link().callback(Message::Explained);
                match file.and_then(|file| run.read(|run| Question::ask(run.session(), &file, answered))).transpose() {
                    Ok(question) => self.question = question,
                    Err(error) => self.show_notice(ctx, error),
                }
            }
            Message::Explained(explanation) => {
                if let Some(question) = &mut self.question {
                    question.explanation = *explanation;
                }
            }
            Message::Files(files) => self.upload(ctx, files),
            Message::Uploaded(Ok(Upload { name, content, .. })) if is_erasure_coded(ctx) => {
                self.own_file = Some(Action::Store(name, content));
                self.replay_as(ctx, settings::emptied);
            }
            Message::Uploaded(Ok(Upload { name, content, notice })) => {
                if let Some(notice) = notice {
                    self.show_notice(ctx, notice);
                }
                self.act(ctx, Action::Store(name, content));
            }
            Message::Uploaded(Err(notice)) | Message::Notice(notice) => self.show_notice(ctx, notice),
            Message::NoticeRead => self.notice = None,
        }
    }

    fn upload(&mut self, ctx: &Context<Self>, files: Vec<File>) {
        let is_exact = is_erasure_coded(ctx);
        let most = if is_exact { 1 } else { MOST_FILES };
        if files.len() > most {
            self.show_notice(ctx, format!("That is {} files. Drop at most {most} at a time.", files.len()));
        } else if !is_exact && files.iter().any(|file| matches!(file.name().rsplit('.').next(), Some("edn" | "jsonl")))
        {
            self.show_notice(ctx, "That looks like a history. To check it, open the lab and drop it there.".to_owned());
        } else {
            for file in files {
                ctx.link().send_future(async move {
                    Message::Uploaded(if is_exact {
                        pictures::read_exact(file).await
                    } else {
                        pictures::read(file).await
                    })
                });
            }
        }
    }

    /// Starts over with a changed scenario.
    fn replay_as(&mut self, ctx: &Context<Self>, change: impl FnOnce(&Scenario) -> Result<Scenario, ScenarioError>) {
        match ctx.props().run.read(|run| (change(run.session().scenario()), run.session().seed())) {
            Some((Ok(scenario), seed)) => {
                self.source = Source::Scenario(Arc::new(scenario), seed);
                (self.is_playing, self.is_announced) = (true, true);
                self.open(ctx);
            }
            Some((Err(error), _)) => self.show_notice(ctx, format!("That isn't possible: {error}")),
            None => {}
        }
    }

    /// The seed that the figure was given, which a variation may have replaced since.
    fn seed(ctx: &Context<Self>, run: &Run) -> u64 {
        match ctx.props().options.source {
            Source::Scenario(_, seed) => seed,
            Source::Link(_) => run.session().seed(),
        }
    }

    fn open(&mut self, ctx: &Context<Self>) {
        match self.source.opening() {
            Ok(opening) => {
                self.opening = Some((opening, None));
                self.slice(ctx);
            }
            Err(error) => ctx.props().notify.emit(Notice::Error(error)),
        }
    }

    /// Continues to open the run for a moment.
    fn slice(&mut self, ctx: &Context<Self>) {
        let Some((mut opening, _)) = self.opening.take() else { return };
        let Props { run, notify, .. } = ctx.props();
        match opening.go_on(time_slice()) {
            Ok(None) => {
                let link = ctx.link().clone();
                self.opening = Some((opening, Some(Timeout::new(0, move || link.send_message(Message::Slice)))));
            }
            Ok(Some(opened)) => {
                let mut session = opened.session;
                let servers = session.view().servers.len();
                if servers > FIGURE_SERVERS_LIMIT {
                    return notify.emit(Notice::Error(format!(
                        "This run has {servers} servers, and the simple view shows at most {FIGURE_SERVERS_LIMIT}. Open it in the lab."
                    )));
                }
                // A link names a moment. A figure that plays shows how the run got there.
                if self.is_playing {
                    session.seek(session.start());
                }
                if let Some(notice) = session.engine_notice().or_else(|| session.opening_notice()) {
                    self.show_notice(ctx, notice);
                }
                self.selectors = settings::selectors(session.scenario());
                if run.replace(Some(Run::new(session).with_history(ctx.props().options.history))).is_none() {
                    notify.emit(Notice::Ready);
                }
                self.own_file.clone().into_iter().for_each(|write| self.act(ctx, write));
            }
            Err(error) => notify.emit(Notice::Error(format!("This link can't be opened: {error}."))),
        }
    }

    fn act(&mut self, ctx: &Context<Self>, action: Action) {
        let notice = Notice::Action(action.name(), action.server());
        match ctx.props().run.change(|run| run.act(action)) {
            Some(Ok(())) => {
                (self.is_playing, self.is_announced) = (true, true);
                ctx.props().notify.emit(notice);
            }
            Some(Err(error)) => self.show_notice(ctx, format!("That isn't possible: {error}.")),
            None => {}
        }
    }

    fn show_notice(&mut self, ctx: &Context<Self>, text: String) {
        let link = ctx.link().clone();
        self.notice = Some((text, Timeout::new(NOTICE_MS, move || link.send_message(Message::NoticeRead))));
    }

    /// Asks for the next frame if the run moves; returns whether more than messages and the playhead changed.
    fn refresh(&mut self, ctx: &Context<Self>) -> bool {
        let Props { options, run, notify, is_covered, .. } = ctx.props();
        let guard = run.borrow();
        let Some(run) = guard.as_ref() else { return false };
        if !self.is_playing || !self.is_visible || *is_covered || self.question.is_some() || run.is_over() {
            (self.frame, self.last_frame_ms) = (None, None);
        } else if self.frame.is_none() {
            let link = ctx.link().clone();
            self.frame = Some(request_animation_frame(move |at_ms| link.send_message(Message::Frame(at_ms))));
        }
        self.stage.prepare(run.scene(), &Adjustments::default());
        let (suggestion, is_over) = (suggest(run, &options.buttons_for(run)), run.is_over());
        let before = self.drawn.as_ref();
        let is_same_caption = before.is_some_and(|before| before.caption == *run.caption());
        let is_same = |before: &Drawn| {
            before.shown == *run.shown() && before.suggestion == suggestion && before.is_over == is_over
        };
        if is_same_caption && before.is_some_and(is_same) {
            return false;
        }
        let has_ended = is_over && before.is_some_and(|before| !before.is_over);
        let caption = run.caption().clone();
        self.drawn = Some(Drawn { shown: run.shown().clone(), caption: caption.clone(), suggestion, is_over });
        drop(guard);
        if !is_same_caption {
            notify.emit(Notice::Caption(caption));
        }
        if has_ended {
            notify.emit(Notice::Ended);
        }
        true
    }

    fn move_playhead(&self, run: &Run) {
        if let Some(timeline) = self.timeline.cast::<HtmlInputElement>() {
            let share = run.share(run.session().now());
            timeline.set_value_as_number((share * TIMELINE_STEPS).round());
            placed::set(&timeline, "--done", &format!("{:.1}%", share * 100.0));
        }
    }
}
