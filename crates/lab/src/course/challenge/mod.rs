//! A challenge on the simple view: a panel with the task and the allowed controls, and the stage with one caption.

mod answer;
mod design;
mod moves;
mod panel;
mod placement;
mod playback;
mod review;
mod takeaway;
#[cfg(test)]
mod tests;
mod view;

use gloo::timers::callback::Timeout;
use replicarium_course::{Attempt, Entry, Kind};
use replicarium_engine::sim::{NodeId, Span};
use replicarium_engine::world::Command;
use replicarium_player::view::embedded::EmbeddedStage;
use replicarium_player::view::keyboard::FocusKeeper;
use replicarium_scenario::exact_span;
use replicarium_session::Session;
use yew::prelude::*;

use self::answer::AnswerRun;
use self::design::Design;
use self::moves::{Choice, Moves, Verb};
use self::playback::{Advance, Playback};
use self::review::{Review, decisive};
use self::takeaway::Takeaway;
use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::browser::ticker::Ticker;
use crate::browser::{crash, dom};
use crate::course::CourseAct;
use crate::course::opened::Opened;
use crate::labels::{self, Shared};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) opened: Opened,
    /// The run as it was when this view took it over.
    pub(crate) attempt: Shared<Session>,
    /// The name to put in submissions.
    pub(crate) name: Option<String>,
    pub(crate) next_exercise: Option<Entry>,
    /// Shown in place of the stage.
    pub(crate) history: Option<Html>,
    /// Changes whenever the page's size or colours may have.
    pub(crate) measurements: u32,
    pub(crate) act: Callback<Act>,
}

#[derive(Clone)]
pub(crate) enum Message {
    Frame(f64),
    Resized,
    /// Does a slice of the reruns that explain a design.
    Explain,
    Advance(Advance),
    Seek(Span),
    /// Gives a verb's command, or asks for its target.
    Verb(Verb),
    Choose(Choice),
    Undo,
    Change(String, String),
    /// Starts or ends the student's own test of a design.
    ToggleTest,
    /// Shows the run that decides the criterion with this ID.
    Review(String),
    EndReview,
    /// Takes the moment on the stage as the answer to a question.
    PickNow(String),
    /// Shows the moment that decides a question.
    See(String, Span),
}

/// A verb that is waiting for its targets.
struct TargetMenu {
    verb: Verb,
    picked: Vec<NodeId>,
}

pub(crate) struct Challenge {
    own: Playback,
    /// Shown in place of the student's own run.
    review: Option<Review>,
    /// The run that an answer supposes, likewise.
    hypothetical: Option<Playback>,
    design: Design,
    takeaway: Option<Takeaway>,
    /// The next slice of its reruns.
    explaining: Option<Timeout>,
    is_testing: bool,
    /// The open menu of targets.
    menu: Option<TargetMenu>,
    /// Replaces the caption until the next action.
    notice: Option<String>,
    stage: EmbeddedStage,
    ticker: Ticker,
    focus: FocusKeeper,
    /// The last caption that was rendered.
    narration: String,
}

impl Component for Challenge {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let mut challenge = Self::new(ctx.props());
        challenge.refresh(ctx);
        challenge
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let props = ctx.props();
        if props.attempt != old.attempt {
            // Yew would not deliver the clicks of a portal that moves to another host.
            let before = std::mem::replace(self, Self::new(props));
            self.stage = before.stage;
        } else if props.opened.grade != old.opened.grade {
            self.show_result(&props.opened);
        }
        if props.measurements != old.measurements {
            self.stage.measure();
        }
        self.refresh(ctx);
        true
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        if crash::stopped() {
            return false;
        }
        if matches!(message, Message::Explain) {
            let known = self.takeaway.as_ref().map(Takeaway::progress);
            self.explaining = None;
            self.takeaway.iter_mut().for_each(Takeaway::work);
            self.keep_explaining(ctx);
            return known != self.takeaway.as_ref().map(Takeaway::progress);
        }
        let is_frame = matches!(message, Message::Frame(_));
        let was_moving = self.shown().run.is_moving();
        let is_handed_over = !matches!(message, Message::Frame(_) | Message::Resized);
        self.handle(ctx.props(), message);
        let has_changed = self.refresh(ctx);
        let has_arrived = was_moving && !self.shown().run.is_moving();
        if (is_handed_over || has_arrived) && self.review.is_none() {
            ctx.props().act.emit(Act::Course(CourseAct::Attempt(Box::new(self.own.session().clone()))));
        }
        has_changed || !is_frame || has_arrived
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let send = ctx.link().callback(|message| message);
        self.focus.note();
        let kind = format!("{:?}", props.opened.exercise.kind).to_lowercase();
        html! {
            <main class="lesson challenge" data-testid="exercise" data-step={props.opened.step.word()} data-kind={kind}>
                { panel::Panel { challenge: self, props, send: &send }.draw() }
                { self.view_stage(props, &send) }
            </main>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        let fallbacks = ["[data-testid='targets'] button", "[data-testid='step-next']", "[data-testid='step-body']"];
        self.focus.restore(dom::find("main.lesson").filter(|_| !is_first), &fallbacks);
        let shown =
            self.review.as_ref().map(|review| &review.playback).or(self.hypothetical.as_ref()).unwrap_or(&self.own);
        self.stage.rendered(&shown.run, &ctx.link().callback(|()| Message::Resized));
    }
}

impl Challenge {
    fn new(Props { opened, attempt, .. }: &Props) -> Self {
        let mut challenge = Self {
            own: Playback::new(&opened.exercise, Session::clone(attempt)),
            review: None,
            hypothetical: None,
            design: Design::new(&opened.exercise, attempt.scenario()),
            takeaway: None,
            explaining: None,
            is_testing: attempt.commands().iter().any(|timed| opened.is_design_test(&timed.command)),
            menu: None,
            notice: None,
            stage: EmbeddedStage::new("lesson-stage"),
            ticker: Ticker::default(),
            focus: FocusKeeper::default(),
            narration: String::new(),
        };
        // A question about the whole run is worked out from its start.
        if !opened.is_answered() && opened.asks_at().is_some_and(|at| at >= opened.exercise.scenario.until) {
            challenge.own.seek(Span::ZERO);
        }
        challenge.show_result(opened);
        challenge
    }

    /// The run on the stage.
    fn shown(&self) -> &Playback {
        self.review.as_ref().map(|review| &review.playback).or(self.hypothetical.as_ref()).unwrap_or(&self.own)
    }

    /// What the student can do, unless the run is not theirs to change.
    fn moves<'a>(&'a self, opened: &'a Opened) -> Option<Moves<'a>> {
        let exercise = &*opened.exercise;
        let has_moves = self.is_testing || !exercise.allowed.commands.is_empty();
        (has_moves && self.review.is_none() && opened.submitted.is_none() && !exercise.kind.is_of_questions())
            .then_some(Moves { exercise, playback: &self.own, is_testing: self.is_testing })
    }

    /// How far the run may go.
    fn end(&self, opened: &Opened) -> Span {
        opened.bound().unwrap_or(self.own.session().scenario().until)
    }

    fn handle(&mut self, Props { opened, act, .. }: &Props, message: Message) {
        let exercise = &*opened.exercise;
        if !matches!(message, Message::Frame(_) | Message::Resized) {
            self.notice = None;
        }
        match message {
            Message::Frame(at_ms) => {
                let frame_ms = self.ticker.frame(at_ms);
                match &mut self.review {
                    Some(review) => review.tick(frame_ms),
                    None => self.hypothetical.as_mut().unwrap_or(&mut self.own).run.approach(frame_ms),
                }
            }
            Message::Resized => self.stage.measure(),
            Message::Explain => {}
            Message::Advance(advance) => self.advance(opened, advance),
            Message::Seek(to) => {
                let to = to.min(self.end(opened));
                self.hypothetical.as_mut().unwrap_or(&mut self.own).seek(to);
            }
            Message::Verb(verb) => {
                self.own.run.arrive();
                match self.moves(opened).and_then(|moves| moves.only_command(verb)) {
                    Some(command) => self.give(opened, command),
                    None if self.menu.as_ref().is_some_and(|menu| menu.verb == verb) => self.menu = None,
                    None => {
                        self.menu = Some(TargetMenu { verb, picked: Vec::new() });
                        dom::focus_later("[data-testid='targets'] button".to_owned());
                    }
                }
            }
            Message::Choose(Choice::Give(command)) => self.give(opened, command),
            Message::Choose(Choice::Pick(node)) => {
                if let Some(TargetMenu { picked, .. }) = &mut self.menu {
                    match picked.iter().position(|other| *other == node) {
                        Some(place) => drop(picked.remove(place)),
                        None => picked.push(node),
                    }
                }
            }
            Message::Undo => {
                self.menu = None;
                self.own.undo(exercise);
            }
            Message::Change(key, value) => {
                let help = self.design.settings.iter().find(|setting| setting.key == key).map(|one| one.help.clone());
                if self.design.change(exercise, key, value) {
                    self.restart(opened);
                    self.notice = help;
                }
            }
            Message::ToggleTest => {
                self.is_testing = !self.is_testing || self.review.is_some();
                self.restart(opened);
                // A long result may have pushed the test's buttons out of sight.
                if self.is_testing {
                    dom::focus_later("[data-testid='moves'] button".to_owned());
                }
            }
            Message::Review(criterion) => {
                self.show_criterion(opened, &criterion);
                dom::focus_later("[data-testid='step-back']".to_owned());
            }
            Message::EndReview => {
                self.review = None;
                self.hypothetical = None;
                dom::focus_later("[data-testid='step-body']".to_owned());
            }
            Message::PickNow(question) => {
                self.own.run.arrive();
                act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::Pick(
                    question,
                    exact_span(self.own.run.clock()),
                ))));
            }
            Message::See(question, at) => {
                let asked = exercise.questions.iter().find(|one| one.id == question);
                self.play_answer(opened, AnswerRun::for_wrong_answer(opened, asked, at));
            }
        }
    }

    fn advance(&mut self, opened: &Opened, advance: Advance) {
        if let Some(review) = &mut self.review {
            return review.turn(advance != Advance::Back);
        }
        self.own.run.arrive();
        let can_act = self.moves(opened).is_some_and(|moves| !moves.verbs().is_empty());
        let deadline = opened.last_command_at().filter(|last| can_act && self.own.run.clock() < *last);
        let limit = deadline.unwrap_or(self.end(opened));
        self.hypothetical.as_mut().unwrap_or(&mut self.own).advance(advance, limit, can_act);
    }

    fn give(&mut self, opened: &Opened, command: Command) {
        self.own.run.arrive();
        self.menu = None;
        let allowed = self.moves(opened).map_or(Ok(()), |moves| moves.check(&command).map_err(|refusal| refusal.0));
        let given = allowed.and_then(|()| self.own.apply(command).map_err(|error| error.to_string()));
        self.notice = given.err().map(|error| labels::sentence(&error));
    }

    /// Starts the design's run again, with the commands that belong to the design.
    fn restart(&mut self, opened: &Opened) {
        let commands = opened.submission(self.own.session()).commands;
        let last = commands.last().map(|timed| Span::from_micros(timed.at.as_micros()));
        let scenario = &self.design.scenario;
        let seed = opened.exercise.seed;
        let session =
            last.map_or_else(|| Session::new(scenario, seed), |at| Attempt::run(scenario, seed, &commands).at(at));
        self.own = Playback::new(&opened.exercise, session);
        self.review = None;
        self.menu = None;
    }

    /// Shows the moment that decided the grade.
    fn show_result(&mut self, opened: &Opened) {
        self.takeaway = None;
        let Some(grade) = &opened.grade else { return };
        let passed = if grade.passed && opened.explains_answers() { opened.last_submission.as_ref() } else { None };
        self.takeaway = passed.and_then(|submission| Takeaway::new(&opened.exercise, submission));
        self.review = None;
        self.menu = None;
        self.notice = None;
        let exercise = &opened.exercise;
        if exercise.kind.is_of_questions() {
            if opened.shows_answers() {
                self.play_answer(opened, AnswerRun::for_result(opened));
            }
        } else if let Some(criterion) = decisive(exercise, grade, |id| opened.counterexamples.contains_key(id)) {
            self.show_criterion(opened, &criterion.id);
        } else if grade.passed && exercise.kind == Kind::Build {
            self.is_testing = false;
            self.restart(opened);
            self.notice = Some("This design meets every criterion.".to_owned());
            self.review =
                opened.last_submission.as_ref().and_then(|design| Review::for_solved_design(exercise, design));
            self.review.iter_mut().for_each(Review::replay);
        }
    }

    fn show_criterion(&mut self, opened: &Opened, id: &str) {
        let exercise = &opened.exercise;
        let Some(criterion) = exercise.criteria.iter().find(|criterion| criterion.id == id) else { return };
        let graded = opened.grade.iter().flat_map(|grade| &grade.criteria).find(|graded| graded.id == id);
        self.menu = None;
        self.review = graded.and_then(|graded| match opened.counterexamples.get(id) {
            Some(run) => Review::for_missed(exercise, criterion, run, &graded.finding),
            None => Review::for_met(exercise, criterion, opened.last_submission.as_ref()?, &graded.finding),
        });
        self.review.iter_mut().for_each(Review::replay);
    }

    fn play_answer(&mut self, opened: &Opened, run: AnswerRun) {
        self.hypothetical = run.supposed.map(|session| Playback::new(&opened.exercise, session));
        self.hypothetical.as_mut().unwrap_or(&mut self.own).play(run.from, run.to);
    }

    fn keep_explaining(&mut self, ctx: &Context<Self>) {
        if self.explaining.is_none() && self.takeaway.as_ref().is_some_and(|takeaway| !takeaway.progress().1) {
            let link = ctx.link().clone();
            self.explaining = Some(Timeout::new(0, move || link.send_message(Message::Explain)));
        }
    }

    /// Asks for the next frame while the run moves; returns whether more than the messages changed.
    fn refresh(&mut self, ctx: &Context<Self>) -> bool {
        self.keep_explaining(ctx);
        let are_hidden = !ctx.props().opened.shows_answers();
        self.hypothetical.as_mut().unwrap_or(&mut self.own).run.hide_anomalies(are_hidden);
        if self.shown().run.is_moving() && Ticker::is_motion_reduced() {
            match &mut self.review {
                Some(review) => review.story.arrive(&mut review.playback.run),
                None => self.hypothetical.as_mut().unwrap_or(&mut self.own).run.arrive(),
            }
        }
        let shown =
            self.review.as_ref().map(|review| &review.playback).or(self.hypothetical.as_ref()).unwrap_or(&self.own);
        self.ticker.keep_going(shown.run.is_moving(), ctx.link().callback(Message::Frame));
        let narration = shown.run.caption().text();
        let is_new = std::mem::replace(&mut self.narration, narration) != self.narration;
        self.stage.update(&shown.run) || is_new
    }
}
