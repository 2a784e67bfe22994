//! The component of the simple view. It draws a [`Player`], passes on what happens, and performs the effects.

mod dialogs;
mod free_play;
mod listeners;
pub(super) mod picture;
mod screen;
pub(super) mod sheets;
pub(crate) mod story;
mod transport;

use gloo::events::EventListener;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use replicarium_stage::geometry::Point;
use replicarium_stage::view::Stage;
use replicarium_table::opening::NOT_LOADED;
use replicarium_table::view;
use web_sys::{File, FileList};
use yew::prelude::*;

use self::screen::{Callbacks, Nodes, Screen};
use self::story::{STAGE, TABLES};
use super::history::HISTORY;
use super::keyboard::FocusKeeper;
use super::pictures;
use super::saved_run::{SavedRun, tab};
use super::shared_run::SharedRun;
use super::time_slice::{NextSlice, time_slice};
use crate::action::Button;
use crate::free_play::FreePlay;
use crate::free_play::saved::Record;
use crate::options::Options;
use crate::player::dialog::Dialog;
use crate::player::effect::{Effect, Report};
use crate::player::message::{Message, RunMessage, SearchMessage};
use crate::player::story::Story;
use crate::player::{Environment, Player};

/// A frame never counts for more than this, so that a tab that slept doesn't leap.
const FRAME_MS_LIMIT: f64 = 100.0;
const NOTICE_MS: u32 = 8_000;

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) options: Options,
    pub(crate) run: SharedRun,
    /// Whether a dialog covers it; the run waits meanwhile.
    pub(crate) is_covered: bool,
    pub(crate) report: Callback<Report>,
    /// Only the front page saves anything.
    #[prop_or_default]
    pub(crate) saved_run: Option<SavedRun>,
}

/// A message for the player, or something that needs the browser to become one.
pub(crate) enum Input {
    Message(Message),
    /// The owner has sent the player a message.
    Effects(Vec<Effect>),
    Frame(f64),
    Resized,
    /// Drops the message that was clicked, or else any.
    Drop(Option<Point>),
    Files(Vec<File>),
    /// The browser has gone back.
    Back,
}

impl<M: Into<Message>> From<M> for Input {
    fn from(message: M) -> Self {
        Self::Message(message.into())
    }
}

impl Input {
    fn files(list: Option<FileList>) -> Self {
        Self::Files(list.map_or_default(|list| (0..list.length()).filter_map(|index| list.get(index)).collect()))
    }
}

/// What the component waits for. Dropping one cancels it.
#[derive(Default)]
struct Pending {
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    slice: Option<NextSlice>,
    notice: Option<Timeout>,
    /// While this listens, the browser's history has an entry for the story of a failure.
    back: Option<EventListener>,
}

pub(crate) struct PlayerView {
    stage: Stage,
    nodes: Nodes,
    callbacks: Callbacks,
    pending: Pending,
    focus: FocusKeeper,
    listeners: Vec<EventListener>,
}

fn environment(props: &Props) -> Environment {
    Environment {
        reduces_motion: view::media::prefers_reduced_motion(),
        is_covered: props.is_covered,
        time_slice: || Box::new(time_slice()),
        later_steps: sheets::GUIDE.get().map(|part| part.steps),
        decide: sheets::TASKS.get(),
        begin_attack: dialogs::ANALYSES.get().map(|part| part.begin_attack),
        narration: STAGE.get().map(|part| part.narration),
        make_table: TABLES.get(),
        judge: HISTORY.get().map(|part| part.judge),
    }
}

impl Component for PlayerView {
    type Message = Input;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { options, run, saved_run, .. } = ctx.props();
        let nodes = Nodes::default();
        let mut view = Self {
            stage: Stage::default(),
            callbacks: Callbacks::new(ctx.link().callback(|input: Input| input)),
            pending: Pending::default(),
            focus: FocusKeeper::default(),
            listeners: listeners::window_listeners(ctx, nodes.root.clone()),
            nodes,
        };
        let record = saved_run.as_ref().map_or_default(|saved| Record::clone(&saved.record()));
        if let Some(saved) = saved_run {
            view.listeners.extend(saved.listen(ctx.link().callback(Input::Message)));
        }
        run.attach(Player::new(options.clone(), record, environment(ctx.props())), ctx.link().callback(Input::Effects));
        picture::offer(ctx);
        if options.is_front
            && let Some(speed) = tab::load_speed()
        {
            view.send(ctx, Message::Speed(speed));
        }
        if options.history {
            ctx.link().send_future(async {
                let failure = Input::Effects(vec![Effect::Report(Report::Error(NOT_LOADED.to_owned()))]);
                HISTORY.load().await.map_or(failure, |_| Message::Refresh.into())
            });
        }
        view.send(ctx, Message::Slice);
        view
    }

    fn update(&mut self, ctx: &Context<Self>, input: Input) -> bool {
        let message = match input {
            Input::Message(message) => Some(message),
            Input::Effects(effects) => return self.perform(ctx, effects),
            Input::Frame(at_ms) => {
                self.pending.frame = None;
                let last_ms = self.pending.last_frame_ms.replace(at_ms).unwrap_or(at_ms);
                Some(Message::Run(RunMessage::Frame((at_ms - last_ms).clamp(0.0, FRAME_MS_LIMIT))))
            }
            Input::Resized => {
                self.stage.measure();
                Some(Message::Refresh)
            }
            Input::Drop(click) => {
                let action =
                    ctx.props().run.story(|story| (STAGE.get()?.drop_message)(&self.stage, story.run(), click));
                action.flatten().map(|action| RunMessage::Act(action).into())
            }
            Input::Files(files) => {
                // The dialog for a new file has done its job, and would cover the result.
                let is_chosen = ctx.props().run.read(|player| matches!(player.dialog(), Some(Dialog::NewFile)));
                if is_chosen == Some(true) && !files.is_empty() {
                    ctx.link().send_message(Message::Close);
                }
                upload(ctx, files).err().map(Message::Notice)
            }
            Input::Back => {
                self.pending.back = None;
                Some(Message::Search(SearchMessage::LeaveFailure))
            }
        };
        message.is_some_and(|message| self.send(ctx, message))
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.send(ctx, Message::Refresh)
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { options, run, .. } = ctx.props();
        self.focus.note();
        let content = run.read(|player| {
            content(
                &Screen {
                    player,
                    run,
                    nodes: &self.nodes,
                    callbacks: &self.callbacks,
                    services: sheets::GUIDE.get().map(|part| part.services),
                },
                &self.stage,
            )
        });
        // The front page takes the files that are dropped anywhere.
        let takes_files = !options.is_front
            && run.story(|story| options.buttons_for(story.run()).contains(&Button::Picture)) == Some(true);
        let ondragover = takes_files.then(|| Callback::from(|event: DragEvent| event.prevent_default()));
        let ondrop = takes_files.then(|| {
            ctx.link().callback(|event: DragEvent| {
                event.prevent_default();
                Input::files(event.data_transfer().and_then(|data| data.files()))
            })
        });
        let onkeydown = (!options.is_front).then(|| listeners::figure_keys(ctx, self.nodes.root.clone()));
        let class = classes!("player", options.theme, if options.is_front { "page" } else { "figure" });
        html! { <div ref={&self.nodes.root} {class} {onkeydown} {ondragover} {ondrop}>{ content }</div> }
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        if is_first {
            self.listeners.extend(self.nodes.root.get().map(|root| listeners::guard_clicks(&root)));
        }
        // The guide's later steps arrive while the visitor reads what the first action has done.
        if ctx.props().run.read(|player| player.mode().free_play().is_some_and(has_acted)) == Some(true) {
            sheets::GUIDE.prefetch();
            sheets::TASKS.prefetch();
        }
        self.focus.restore(self.nodes.root.cast().filter(|_| !is_first), &[free_play::CAPTION]);
        if let Some(part) = STAGE.get() {
            let resized = ctx.link().callback(|()| Input::Resized);
            ctx.props().run.story(|story| (part.rendered)(&mut self.stage, story.run().scene(), &resized));
        }
        ctx.props().run.read(|player| self.paint(player));
    }
}

fn has_acted(free_play: &FreePlay) -> bool {
    !free_play.session().commands().is_empty()
}

fn content(screen: &Screen<'_>, stage: &Stage) -> Html {
    let player = screen.player;
    let shown = match (player.mode().free_play(), player.mode().story().zip(STAGE.get())) {
        (Some(free_play), _) => html! { <key="free-play">{ free_play::draw(screen, free_play) }</> },
        (_, Some((story, part))) => html! { <key="story">{ (part.draw)(screen, story, stage) }</> },
        _ if player.awaits_narration() => return screen.wait_for(&STAGE),
        _ => return html! { <p class="opening">{ "Setting up the cluster…" }</p> },
    };
    html! {
        <>
            <>{ shown }</>
            if player.awaits_narration() { <div class="awaited">{ screen.wait_for(&STAGE) }</div> }
            if player.awaits_guide() {
                <div class="awaited">{ screen.wait_for(&sheets::GUIDE) }</div>
            } else if player.awaits_tasks() {
                <div class="awaited">{ screen.wait_for(&sheets::TASKS) }</div>
            }
            if player.awaits_attacker() { <div class="awaited">{ screen.wait_for(&dialogs::ANALYSES) }</div> }
            <>{ dialogs::draw(screen) }</>
        </>
    }
}

fn upload(ctx: &Context<PlayerView>, files: Vec<File>) -> Result<(), String> {
    let is_exact = ctx.props().run.story(Story::is_erasure_coded) == Some(true);
    pictures::check_drop(&files, is_exact)?;
    // An earlier refusal doesn't concern these files. One among them must outlast the others' success.
    ctx.link().send_message(Input::Message(Message::NoticeRead));
    for file in files {
        ctx.link().send_future(async move {
            let upload = if is_exact { pictures::read_exact(file).await } else { pictures::read(file).await };
            upload.map_or_else(Message::Notice, |upload| RunMessage::Uploaded(upload).into())
        });
    }
    Ok(())
}

impl PlayerView {
    /// Returns whether the player has to be drawn again.
    fn send(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let effects = ctx.props().run.update(message, environment(ctx.props()));
        self.perform(ctx, effects)
    }

    fn perform(&mut self, ctx: &Context<Self>, effects: Vec<Effect>) -> bool {
        let later = |message: Message| {
            let link = ctx.link().clone();
            move || link.send_message(message)
        };
        let mut needs_drawing = false;
        for effect in effects {
            match effect {
                Effect::Draw => needs_drawing = true,
                Effect::NextSlice => self.pending.slice = Some(NextSlice::new(later(Message::Slice))),
                Effect::StartNoticeTimer => {
                    self.pending.notice = Some(Timeout::new(NOTICE_MS, later(Message::NoticeRead)));
                }
                Effect::Save(record) => {
                    if let Some(saved) = &ctx.props().saved_run {
                        saved.save(record, ctx.link().callback(Input::Message));
                    }
                }
                Effect::SaveStory(story) => {
                    if let Some(saved) = &ctx.props().saved_run {
                        saved.save_story(story, ctx.link().callback(Input::Message));
                    }
                }
                Effect::SaveSpeed(index) => drop(tab::save_speed(index)),
                Effect::AddHistoryEntry => {
                    self.pending.back = self.pending.back.take().or_else(|| listeners::add_history_entry(ctx));
                }
                Effect::Report(report) => ctx.props().report.emit(report),
            }
        }
        ctx.props().run.read(|player| {
            self.request_frame(ctx, player);
            if let Some((story, part)) = player.mode().story().zip(STAGE.get()) {
                (part.prepare)(&mut self.stage, story.run());
            }
            if !needs_drawing {
                self.paint(player);
            }
        });
        needs_drawing
    }

    fn request_frame(&mut self, ctx: &Context<Self>, player: &Player) {
        if !player.is_moving() {
            self.pending.frame = None;
            self.pending.last_frame_ms = None;
        } else if self.pending.frame.is_none() {
            let link = ctx.link().clone();
            self.pending.frame = Some(request_animation_frame(move |at_ms| link.send_message(Input::Frame(at_ms))));
        }
    }

    /// Draws what moves between two renderings.
    fn paint(&mut self, player: &Player) {
        let Some(timeline) = player.mode().timeline() else { return };
        if let Some((table, root)) = player.mode().table().zip(self.nodes.grid.cast()) {
            let now = player.mode().free_play().map_or(timeline.session.now(), FreePlay::shown_time);
            view::flights::move_all(&root, table, now);
        } else if let Some((story, part)) = player.mode().story().zip(STAGE.get()) {
            (part.paint)(&mut self.stage, story.run());
        }
        transport::move_playhead(&self.nodes.timeline, timeline);
    }
}
