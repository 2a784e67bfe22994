//! The simple view of one run: caption, stage and controls.

mod content;
mod controls;
mod free_play;
mod guide;
mod opening;
mod picture;
mod search;
mod sheets;
mod step_controls;
mod story;
mod story_table;

use std::sync::Arc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use replicarium_engine::sim::{FileId, ServerId, Span};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Opening;
use replicarium_stage::geometry::Point;
use replicarium_stage::scene::Topology;
use replicarium_stage::view::{Stage, placed};
use wasm_bindgen::JsCast as _;
use web_sys::{File, FileList, HtmlInputElement};
use yew::prelude::*;

use self::controls::{SPEEDS, TIMELINE_STEPS};
use self::sheets::Sheet;
pub(crate) use self::story::Move;
use super::board::{BackupRequest, Request};
use super::pictures::{self, Upload};
use super::search::Searched;
use super::shared_run::SharedRun;
use super::time_slice::NextSlice;
use crate::action::{Action, Button};
use crate::free_play::advice::{Rescue, Step};
use crate::free_play::guide::Guide;
use crate::options::{Options, Source, varied};
use crate::run::{Run, Shown, Table};
use crate::settings::{self, Selector};
use crate::story::Caption;
use crate::suggestion::{Suggestion, suggest};
use crate::view::saved_run;
use crate::walkthrough::Walkthrough;

/// A frame never counts for more than this, so that a tab that slept doesn't leap.
const FRAME_MS_LIMIT: f64 = 100.0;
const NOTICE_MS: u32 = 8_000;
/// The most files of one drop.
const FILES_LIMIT: usize = 8;

/// What a player reports to its owner.
pub(crate) enum Notice {
    Ready,
    Caption(Caption),
    Action(&'static str, Option<ServerId>),
    /// The story has gone to the step with this index.
    Step {
        index: usize,
        count: usize,
        text: String,
    },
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
    #[prop_or_default]
    pub(crate) make_demo: Callback<()>,
}

/// The form for a server's copy, or else for a new file.
#[derive(Clone, Copy)]
pub(crate) struct FileDialog(Option<(ServerId, FileId)>);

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
    Story(Move),
    /// An arrow key was pressed.
    Key(Move),
    Act(Action),
    /// Drops the message that was clicked, or else any.
    Drop(Option<Point>),
    Undo,
    Replay,
    Vary(Option<usize>),
    /// Opens or closes the form of a file.
    File(Option<FileDialog>),
    /// Replays the run with other settings.
    Set(Vec<Override>),
    /// Explains the loss of a file, or closes the explanation.
    Why(Option<String>),
    /// A part of the program has arrived.
    Loaded,
    /// Opens or closes the search.
    Search(bool),
    /// Plays the story of a failure that the search has found.
    Watch(Arc<Scenario>),
    /// Applies the remedy for that failure, and searches again.
    Fix,
    /// Plays the design that the search's remedies have led to.
    Adopt(Vec<Override>),
    /// Goes back to the figure's own run.
    LeaveFailure,
    Files(Vec<File>),
    Uploaded(Result<Upload, String>),
    Notice(String),
    NoticeRead,
    /// Opens or closes the menu of a server.
    Menu(Option<ServerId>),
    /// Follows the advice.
    Follow(Step),
    Sheet(Option<Sheet>),
    ConfirmUndo(Option<Rescue>),
    SkipGuide,
    MakeDemo,
    ToggleControls,
    /// The browser has gone back.
    Back,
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
    /// None while a story moves to its next step.
    caption: Option<Caption>,
    /// The index of the current step, while a story is shown.
    step: Option<usize>,
    suggestion: Option<Suggestion>,
    is_over: bool,
    guide: Guide,
}

#[allow(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Player {
    source: Source,
    /// The source of the current story: the figure's own run, or one that a search has found.
    story_source: Source,
    /// Whether the run that is being opened brings another story.
    has_new_story: bool,
    /// The last search. It is kept while its find is watched.
    searched: Option<Searched>,
    is_searching: bool,
    file: Option<FileDialog>,
    opening: Option<(Opening, Option<NextSlice>)>,
    selectors: Vec<Selector>,
    /// The write of the visitor's own file, with which each replay of an erasure code begins.
    own_file: Option<Action>,
    /// The file whose loss is being explained.
    question: Option<String>,
    walkthrough: Option<Walkthrough>,
    /// The step that was asked for while the run was being opened.
    first_step: Option<usize>,
    /// How long a narrated run that loops has rested at its end.
    rested_ms: f64,
    drawn: Option<Drawn>,
    stage: Stage,
    board: NodeRef,
    story_table: Option<Table>,
    /// Created once, so that the properties of unchanged rows compare equal.
    request: Callback<Request>,
    backup_request: Callback<BackupRequest>,
    menu: Option<ServerId>,
    sheet: Option<Sheet>,
    offer_place: NodeRef,
    /// What the visitor has asked for, until the part of the program for it has arrived.
    awaited_step: Option<Step>,
    saved_guide: Guide,
    /// Whether a narrow page shows its rare controls too.
    shows_all_controls: bool,
    /// While this listens, the browser's history has an entry for the story of a failure.
    back: Option<EventListener>,
    /// The run of free play, while the story of a failure is shown.
    suspended: Option<Run>,
    is_saved: bool,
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

fn prefers_reduced_motion() -> bool {
    media(REDUCED_MOTION).is_some_and(|query| query.matches())
}

impl Component for Player {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let options = &ctx.props().options;
        let mut player = Self {
            source: options.source.clone(),
            story_source: options.source.clone(),
            has_new_story: false,
            searched: None,
            is_searching: false,
            file: None,
            opening: None,
            selectors: Vec::new(),
            own_file: None,
            question: None,
            walkthrough: None,
            first_step: options.step,
            rested_ms: 0.0,
            drawn: None,
            stage: Stage::default(),
            board: NodeRef::default(),
            story_table: None,
            request: ctx.link().callback(Message::from),
            backup_request: ctx.link().callback(Message::from),
            menu: None,
            sheet: None,
            offer_place: NodeRef::default(),
            awaited_step: None,
            saved_guide: Guide::default(),
            shows_all_controls: false,
            back: None,
            suspended: None,
            is_saved: true,
            timeline: NodeRef::default(),
            is_playing: options.autoplay && !prefers_reduced_motion(),
            is_visible: options.is_in_page(),
            is_announced: options.is_in_page(),
            speed: saved_run::load_speed().filter(|index| ctx.props().is_front && *index < SPEEDS.len()).unwrap_or(1),
            frame: None,
            last_frame_ms: None,
            notice: None,
            _listeners: listen(ctx),
        };
        ctx.props().run.replace(None);
        picture::offer(ctx);
        player.open(ctx);
        player.continue_guide(ctx);
        player.refresh(ctx);
        player
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let is_frame = matches!(message, Message::Frame(_));
        self.handle(ctx, message);
        self.continue_guide(ctx);
        let has_changed = self.refresh(ctx);
        if is_frame && !has_changed {
            ctx.props().run.read(|run| {
                self.paint(run);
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
        let onkeydown = (!props.is_front).then(|| self.figure_keys(ctx));
        html! {
            <div {onkeydown} class={classes!("player", props.options.theme, if props.is_front { "page" } else { "figure" })} {ondragover} {ondrop}>
                { content.unwrap_or_else(|| html! { <p class="opening" role="status">{ "Setting up the cluster…" }</p> }) }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let resized = ctx.link().callback(|()| Message::Resized);
        ctx.props().run.read(|run| {
            self.stage.rendered(run.scene(), &resized);
            self.paint(run);
        });
    }
}

/// Follows the visitor's preferences, and on the front page takes dropped files and the arrow keys.
fn listen(ctx: &Context<Player>) -> Vec<EventListener> {
    let mut listeners = Vec::new();
    for query in ["(prefers-color-scheme: dark)", REDUCED_MOTION].into_iter().filter_map(media) {
        let link = ctx.link().clone();
        listeners.push(EventListener::new(&query, "change", move |_| link.send_message(Message::Resized)));
    }
    for name in ["dragover", "drop"] {
        if !ctx.props().is_front {
            break;
        }
        let Some(window) = web_sys::window() else { break };
        let link = ctx.link().clone();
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
    if ctx.props().is_front
        && let Some(window) = web_sys::window()
    {
        let key = ctx.link().batch_callback(|event| story::key(&event));
        listeners.push(EventListener::new(&window, "keydown", move |event| key.emit(event.clone().unchecked_into())));
    }
    listeners
}

fn is_erasure_coded(ctx: &Context<Player>) -> bool {
    ctx.props().run.read(|run| run.scene().topology == Topology::Row) == Some(true)
}

impl Player {
    fn on_frame(&mut self, ctx: &Context<Self>, at_ms: f64) {
        self.frame = None;
        let frame_ms = (at_ms - self.last_frame_ms.replace(at_ms).unwrap_or(at_ms)).clamp(0.0, FRAME_MS_LIMIT);
        self.tick(ctx, frame_ms, SPEEDS[self.speed].1);
        if ctx.props().run.read(Run::is_over) == Some(true) {
            self.save(ctx);
        }
    }

    fn handle(&mut self, ctx: &Context<Self>, message: Message) {
        let run = &ctx.props().run;
        match message {
            Message::Slice => self.slice(ctx),
            Message::Frame(at_ms) => self.on_frame(ctx, at_ms),
            Message::Resized => drop(self.stage.measure()),
            Message::Visible(is_visible) => self.is_visible = is_visible,
            Message::Play(is_playing) => self.play(ctx, is_playing),
            Message::Story(to) => self.move_story(ctx, to),
            Message::Key(to) => {
                if self.story().is_some() && !ctx.props().is_covered && !self.has_dialog() {
                    self.move_story(ctx, to);
                }
            }
            Message::Seek(share) => {
                self.is_playing = false;
                run.change(|run| run.seek_share(share));
            }
            Message::SeekTime(micros) => {
                self.leave_story(ctx);
                self.is_playing = false;
                run.change(|run| run.seek(run.session().start() + Span::from_micros(micros)));
            }
            Message::Speed(index) => self.set_speed(ctx, index),
            Message::Act(action) => {
                self.notice = None;
                self.act(ctx, action);
            }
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
            Message::Undo => self.ask_to_undo(ctx, None),
            Message::ConfirmUndo(rescue) => self.undo(ctx, rescue),
            Message::Menu(server) => self.menu = server,
            Message::Follow(step) => self.follow(ctx, step),
            Message::Sheet(sheet) => self.sheet = sheet,
            Message::SkipGuide => drop(run.change(|run| run.set_guide(Guide::default()))),
            Message::MakeDemo => ctx.props().make_demo.emit(()),
            Message::ToggleControls => self.shows_all_controls = !self.shows_all_controls,
            Message::Back => self.on_back(ctx),
            Message::Replay if free_play::is_free_play(ctx) => self.start_over(ctx),
            Message::Replay if self.story().is_some() => {
                self.move_story(ctx, Move::To(0));
                ctx.props().notify.emit(Notice::Action("replay", None));
            }
            Message::Replay => {
                self.is_playing = true;
                self.is_announced = true;
                self.open(ctx);
                ctx.props().notify.emit(Notice::Action("replay", None));
            }
            Message::Vary(number) => {
                match run.read(|run| varied(run.session().scenario(), number, Self::seed(ctx, run))) {
                    Some(Ok(source)) => {
                        self.source = source;
                        self.is_playing = true;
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
            Message::File(dialog) => self.file = dialog,
            Message::Fix => {
                self.searched.iter().for_each(Searched::ask_for_fix);
                self.is_searching = self.searched.is_some();
            }
            Message::Adopt(fixes) => self.adopt(ctx, &fixes),
            Message::Why(file) => self.question = file,
            Message::Loaded => {}
            Message::Search(is_open) => self.show_search(ctx, is_open),
            Message::LeaveFailure => self.leave_failure(ctx),
            Message::Watch(scenario) => {
                self.add_history_entry(ctx);
                self.play_story(ctx, Source::Scenario(Arc::clone(&scenario), scenario.seed), Some(0));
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

    fn has_dialog(&self) -> bool {
        self.question.is_some()
            || self.is_searching
            || self.file.is_some()
            || self.menu.is_some()
            || self.sheet.is_some()
    }

    fn upload(&mut self, ctx: &Context<Self>, files: Vec<File>) {
        let is_exact = is_erasure_coded(ctx);
        let max = if is_exact { 1 } else { FILES_LIMIT };
        if files.len() > max {
            self.show_notice(ctx, format!("That is {} files. Drop at most {max} at a time.", files.len()));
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

    fn act(&mut self, ctx: &Context<Self>, action: Action) {
        self.menu = None;
        if action == Action::Restore && ctx.props().run.read(|run| self.has_backup_controls(run)) == Some(true) {
            return self.follow(ctx, Step::Restore);
        }
        if let Some(limit) = ctx.props().run.read(|run| free_play::limit(run, &action)).flatten() {
            return self.show_notice(ctx, limit);
        }
        let notice = Notice::Action(action.name(), action.server());
        match ctx
            .props()
            .run
            .change(|run| run.take_over(action).map_err(|error| run.session().named(error.to_string())))
        {
            Some(Ok(())) => {
                self.leave_story(ctx);
                self.is_playing = true;
                self.is_announced = true;
                self.save(ctx);
                ctx.props().notify.emit(notice);
            }
            Some(Err(error)) => self.show_notice(ctx, format!("That isn't possible: {error}.")),
            None => {}
        }
    }

    fn set_speed(&mut self, ctx: &Context<Self>, index: usize) {
        self.speed = index.min(SPEEDS.len() - 1);
        if ctx.props().is_front {
            saved_run::save_speed(self.speed);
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
        let has_new_table = self.update_story_table(ctx, run);
        let story = self.walkthrough.as_ref().filter(|story| story.is_active());
        let is_over = story.map_or_else(|| run.is_over(), Walkthrough::is_over);
        let loops = options.loops && !run.can_undo();
        let moves = story.is_some_and(Walkthrough::is_moving) || (self.is_playing && (!is_over || loops));
        if !moves || !self.is_visible || *is_covered || self.has_dialog() {
            self.frame = None;
            self.last_frame_ms = None;
        } else if self.frame.is_none() {
            let link = ctx.link().clone();
            self.frame = Some(request_animation_frame(move |at_ms| link.send_message(Message::Frame(at_ms))));
        }
        self.stage.prepare(run.scene(), &content::adjustments(run));
        let suggestion =
            if story.is_none() && run.table().is_none() { suggest(run, &options.buttons_for(run)) } else { None };
        let caption = story.map_or_else(|| Some(run.caption().clone()), Walkthrough::caption);
        let step = story.map(Walkthrough::index);
        let before = self.drawn.as_ref();
        let is_same_caption = before.is_some_and(|before| before.caption == caption);
        let is_same_step = before.and_then(|before| before.step) == step;
        let is_same = |before: &Drawn| {
            before.shown == *run.shown()
                && before.suggestion == suggestion
                && before.is_over == is_over
                && before.guide == run.guide()
        };
        if is_same_caption && is_same_step && before.is_some_and(is_same) {
            return has_new_table;
        }
        let mut notices = Vec::new();
        if !is_same_step && let Some(story) = story {
            let index = story.index();
            let steps = story.steps();
            notices.push(Notice::Step {
                index,
                count: steps.len(),
                text: steps[index].caption.as_ref().map(Caption::text).unwrap_or_default(),
            });
        }
        if !is_same_caption {
            notices.extend(caption.clone().map(Notice::Caption));
        }
        notices.extend((is_over && before.is_some_and(|before| !before.is_over)).then_some(Notice::Ended));
        self.drawn = Some(Drawn { shown: run.shown().clone(), caption, step, suggestion, is_over, guide: run.guide() });
        drop(guard);
        for notice in notices {
            notify.emit(notice);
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
