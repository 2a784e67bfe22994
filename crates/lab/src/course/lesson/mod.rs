//! A lesson on the simple view: a panel that asks one thing at a time, and the stage with one caption.

mod panel;
mod playback;
mod verdict;

use replicarium_course::{Entry, Pause};
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, ServerStatus};
use replicarium_player::next_step;
use replicarium_player::related::Related;
use replicarium_player::view::embedded::EmbeddedStage;
use replicarium_player::view::keyboard::FocusKeeper;
use replicarium_scenario::exact_span;
use replicarium_table::view::caption;
use yew::prelude::*;

use self::playback::{Outcome, Playback};
use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::browser::ticker::Ticker;
use crate::browser::{crash, dom};
use crate::course::opened::{JUST_AFTER, Opened, Step};
use crate::course::{CourseAct, next_exercise_label, slider};
use crate::markdown::{markdown, plain};

const CHOSEN_MOVE: &str = ".lesson-moves .chosen";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) opened: Opened,
    /// The name to put in the submission.
    pub(crate) name: Option<String>,
    /// The challenge to offer beside the next exercise.
    pub(crate) challenge: Option<String>,
    /// The exercise that comes next.
    pub(crate) next_exercise: Option<Entry>,
    /// Its story and its page of the manual, if it belongs to the built-in course.
    pub(crate) related: Option<Related>,
    /// Changes whenever the page's size or colours may have.
    pub(crate) measurements: u32,
    pub(crate) act: Callback<Act>,
}

#[derive(Clone)]
pub(crate) enum Message {
    Frame(f64),
    Resized,
    /// The main button of the first two steps.
    Proceed,
    Skip,
    Seek(Span),
    /// Takes the moment on the stage as the answer to a question.
    PickNow(String),
    /// Shows the moment that decides a question.
    See(String, Span),
    Move(usize),
    ResumeMove,
    RestartTask,
    Hint,
}

pub(crate) struct Lesson {
    playback: Playback,
    stage: EmbeddedStage,
    ticker: Ticker,
    focus: FocusKeeper,
    /// The last caption that was rendered.
    narration: String,
    shows_hint: bool,
}

impl Component for Lesson {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let opened = &ctx.props().opened;
        let mut lesson = Self {
            playback: Playback::new(&opened.exercise),
            stage: EmbeddedStage::new("lesson-stage"),
            ticker: Ticker::default(),
            focus: FocusKeeper::default(),
            narration: String::new(),
            shows_hint: false,
        };
        lesson.enter(opened, None);
        lesson.refresh(ctx);
        lesson
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let Props { opened, measurements, .. } = ctx.props();
        if opened.exercise != old.opened.exercise {
            self.playback = Playback::new(&opened.exercise);
            self.shows_hint = false;
            self.enter(opened, None);
        } else if opened.step != old.opened.step {
            self.enter(opened, Some(old.opened.step));
        }
        if *measurements != old.measurements {
            self.stage.measure();
        }
        self.refresh(ctx);
        true
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        if crash::stopped() {
            return false;
        }
        let is_frame = matches!(message, Message::Frame(_));
        let was_moving = self.playback.run.is_moving();
        self.handle(ctx.props(), message);
        // This button is about to be hidden.
        if !self.playback.run.is_moving() && dom::exists(".lesson-extras [data-testid='to-bound']:focus") {
            dom::focus(CHOSEN_MOVE);
        }
        self.refresh(ctx) || !is_frame || was_moving != self.playback.run.is_moving()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let send = ctx.link().callback(|message| message);
        self.focus.note();
        let step = props.opened.step;
        let buttons = self.server_buttons(&props.opened);
        let button = |server: ServerId| {
            let CardButton { label, message, .. } = buttons.iter().find(|button| button.server == server)?.clone();
            Some((label, send.reform(move |_| message.clone())))
        };
        let is_review = matches!(step, Step::Happened | Step::Why);
        let seek = (is_review && !self.playback.is_hypothetical)
            .then(|| send.reform(|micros| Message::Seek(Span::from_micros(micros))));
        // A review begins with the caption that has just been read.
        let is_read = is_review && self.playback.run.clock() >= self.playback.end();
        // A screen reader repeats a live region for each node that changes, so a task speaks through a single text.
        let is_task = step == Step::Challenge;
        let live = if is_read || is_task { "off" } else { "polite" };
        let next = props.next_exercise.as_ref().map_or_else(|| "Finish".to_owned(), next_exercise_label);
        let is_tall = self.playback.run.has_panels();
        let is_awaited = !is_task || self.playback.move_pause().is_some();
        let highlighted = buttons.first().map(|button| button.server).filter(|_| is_awaited);
        html! {
            <main class={classes!("lesson", is_tall.then_some("has-tall-picture"))} data-testid="exercise" data-step={step.word()}>
                { panel::Panel { props, playback: &self.playback, shows_hint: self.shows_hint, send: &send }.draw() }
                <section class="lesson-view" aria-label="Stage">
                    <div class="lesson-caption" aria-live={live} aria-atomic="true" aria-hidden={is_task.then_some("true")} data-testid="caption">{ self.caption(&props.opened) }</div>
                    <div class="unseen" aria-live="polite" aria-atomic="true" data-testid="task-status">{ verdict::spoken(&self.playback, &next) }</div>
                    { self.stage.draw(&self.playback.run, &button, highlighted, seek.as_ref()) }
                    if is_review { { slider::draw("Replay", self.playback.run.clock(), self.playback.end(), &send.reform(Message::Seek)) } }
                </section>
            </main>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        self.focus.restore(dom::find("main.lesson").filter(|_| !is_first), &[".lesson-go", CHOSEN_MOVE]);
        self.stage.rendered(&self.playback.run, &ctx.link().callback(|()| Message::Resized));
    }
}

/// A button on a server's card.
#[derive(Clone)]
struct CardButton {
    server: ServerId,
    label: &'static str,
    message: Message,
}

/// The server that a single command is about, with the label of its button and the states in which it has that button.
fn on_server<'a>(
    mut commands: impl ExactSizeIterator<Item = &'a Command>,
) -> Option<(ServerId, &'static str, &'static [ServerStatus])> {
    use ServerStatus::{Crashed, Killed, Paused, Up};
    if commands.len() != 1 {
        return None;
    }
    Some(match *commands.next()? {
        Command::Kill { server } => (server, "Kill", &[Up, Paused, Crashed]),
        Command::Crash { server } => (server, "Crash", &[Up, Paused]),
        Command::Pause { server } => (server, "Pause", &[Up]),
        Command::Restart { server } => (server, "Restart", &[Crashed, Killed]),
        Command::Resume { server } => (server, "Resume", &[Paused]),
        _ => return None,
    })
}

impl Lesson {
    fn enter(&mut self, opened: &Opened, from: Option<Step>) {
        let playback = &mut self.playback;
        match opened.step {
            Step::Observe if from == Some(Step::Predict) && playback.plan.opening_action().is_some() => {
                playback.proceed();
            }
            Step::Observe => playback.approach(),
            Step::Why if from == Some(Step::Happened) => {}
            Step::Happened | Step::Why => playback.review(&opened.exercise, playback.end()),
            Step::Challenge => {
                playback.review(&opened.exercise, playback.end());
                playback.resume_task(&opened.task_moves);
            }
            Step::Predict | Step::Work => {}
        }
    }

    fn handle(&mut self, Props { opened, act, .. }: &Props, message: Message) {
        let playback = &mut self.playback;
        let exercise = &*opened.exercise;
        let save_moves = |playback: &Playback| {
            act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::TaskMoves(playback.moves.clone()))));
        };
        match message {
            Message::Frame(at_ms) => playback.run.approach(self.ticker.frame(at_ms)),
            Message::Resized => self.stage.measure(),
            Message::Proceed if opened.step == Step::Predict => {
                exercise.predict.iter().for_each(|question| {
                    act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::Lock(question.id.clone()))));
                });
            }
            Message::Proceed if playback.is_at_last_pause() => {
                act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::NextStep)));
            }
            Message::Proceed => playback.proceed(),
            Message::Skip => playback.run.arrive(),
            Message::Seek(at) => playback.review(exercise, at),
            Message::PickNow(question) => {
                act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::Pick(
                    question,
                    exact_span(playback.run.clock()),
                ))));
            }
            Message::See(question, at) => {
                let asked = exercise.predict.iter().chain(exercise.asked()).find(|one| one.id == question);
                let given = asked.and_then(|one| {
                    one.answers.iter().find(|answer| Some(&answer.id) == opened.answers.get(&question))
                });
                playback.show_evidence(exercise, given, at + JUST_AFTER);
            }
            Message::Move(index) => {
                playback.act(index);
                save_moves(playback);
            }
            Message::ResumeMove => playback.resume_move(),
            Message::RestartTask => {
                playback.start_task();
                save_moves(playback);
                dom::focus_later(".lesson-moves button".to_owned());
            }
            Message::Hint => {
                self.shows_hint = true;
                dom::focus_later("[data-testid='task-hint']".to_owned());
            }
        }
    }

    /// Asks for the next frame while the run moves; returns whether more than the messages changed.
    fn refresh(&mut self, ctx: &Context<Self>) -> bool {
        if self.playback.run.is_moving() && Ticker::is_motion_reduced() {
            self.playback.run.arrive();
        }
        self.ticker.keep_going(self.playback.run.is_moving(), ctx.link().callback(Message::Frame));
        let narration = self.playback.run.caption().text();
        let is_new = std::mem::replace(&mut self.narration, narration) != self.narration;
        self.stage.update(&self.playback.run) || is_new
    }

    /// The actions that belong on a server's card.
    fn server_buttons(&self, opened: &Opened) -> Vec<CardButton> {
        let playback = &self.playback;
        let with_message = |pause: Option<&Pause>, message: Message| {
            let (server, label, _) = on_server(pause?.commands.iter())?;
            Some(CardButton { server, label, message })
        };
        let of_pause = |pause| with_message(pause, Message::Proceed);
        match opened.step {
            Step::Challenge if playback.move_pause().is_some() => {
                with_message(playback.move_pause(), Message::ResumeMove).into_iter().collect()
            }
            Step::Predict if !opened.picked.is_empty() => {
                of_pause(playback.plan.opening_action()).into_iter().collect()
            }
            Step::Observe => of_pause(playback.pause()).into_iter().collect(),
            Step::Challenge if !matches!(playback.outcome(), Some(Outcome::Solved(_))) => {
                let actions = playback.plan.practice.iter().flat_map(|practice| &practice.actions).enumerate();
                let possible: Vec<_> = actions
                    .filter(|(_, action)| action.design.is_none())
                    .filter_map(|(index, action)| {
                        let (id, label, states) = on_server(action.commands.iter().map(|timed| &timed.command))?;
                        let server = playback.run.view().servers.iter().find(|server| server.id == id)?;
                        states.contains(&server.status).then_some(CardButton {
                            server: id,
                            label,
                            message: Message::Move(index),
                        })
                    })
                    .collect();
                // A card has room for one button, and choosing one of several would be a hint.
                let is_only = |server: ServerId| possible.iter().filter(|other| other.server == server).count() == 1;
                possible.iter().filter(|button| is_only(button.server)).cloned().collect()
            }
            _ => Vec::new(),
        }
    }

    fn caption(&self, opened: &Opened) -> Html {
        let playback = &self.playback;
        match opened.step {
            Step::Predict | Step::Work => Html::default(),
            Step::Challenge => verdict::shown(playback),
            _ if playback.is_hypothetical => plain("This is the run that the question supposes."),
            _ if !playback.plan.has_captions => caption::parts(playback.run.caption()),
            Step::Observe => match (playback.pause(), &opened.exercise.observation) {
                // The focus rests on the panel's button, whose new label a screen reader would not read.
                (Some(pause), _) => {
                    let next = next_step::sentence(pause.action.as_deref().unwrap_or("Continue"));
                    let spoken: Vec<String> = playback.run.outage_sentences().chain([next]).collect();
                    html! { <>{ plain(&pause.text) }<span class="unseen">{ format!("\u{a0}{}", spoken.join(" ")) }</span></> }
                }
                (None, Some(observation)) => html! { <div class="moving">{ markdown(&observation.text) }</div> },
                (None, None) => Html::default(),
            },
            Step::Happened | Step::Why => plain(playback.reviewed_caption()),
        }
    }
}
