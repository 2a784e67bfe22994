//! Moves the player through time: from step to step of a story, or with the narrator.

use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use super::{Message, Player, prefers_reduced_motion};
use crate::options::Source;
use crate::settings;
use crate::view::search::is_rerun;
use crate::walkthrough::Walkthrough;

/// A narrated run that loops rests this long at its end, beyond the time to read its last caption.
const REST_MS: f64 = 2_000.0;

const HEALTHY: &str = "The cluster starts without any fault. The next steps show what the search has found.";
const FIXED: &str = "This is the design with your fixes. The next steps repeat what broke it before.";

/// Where to go in a story.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Move {
    /// To the step with this index.
    To(usize),
    Next,
    Back,
    /// On to the next step, and from there through all the others.
    PlayAll,
    /// Back to the step that the reader left.
    Return,
    /// Out of the story, to the narrator.
    Leave,
}

/// What an arrow key asks for, unless it belongs to a field or to the browser.
pub(super) fn key(event: &KeyboardEvent) -> Option<Message> {
    let target = event.composed_path().get(0).dyn_into::<Element>().ok();
    let is_field = target.is_some_and(|target| ["INPUT", "SELECT", "TEXTAREA"].contains(&target.tag_name().as_str()));
    if is_field || event.alt_key() || event.ctrl_key() || event.meta_key() || event.shift_key() {
        return None;
    }
    match event.key().as_str() {
        "ArrowRight" => Some(Message::Key(Move::Next)),
        "ArrowLeft" => Some(Message::Key(Move::Back)),
        _ => None,
    }
}

impl Player {
    /// The story, while it is active.
    pub(super) fn story(&self) -> Option<&Walkthrough> {
        self.walkthrough.as_ref().filter(|story| story.is_active())
    }

    /// Cancels each arrow key that moves the story, so that the element can keep it from a deck of slides.
    pub(super) fn figure_keys(&self, ctx: &Context<Self>) -> Callback<KeyboardEvent> {
        let has_next = self.story().is_some_and(|story| !story.is_over());
        let has_previous = self.story().is_some_and(|story| story.index() > 0);
        ctx.link().batch_callback(move |event: KeyboardEvent| {
            let message = key(&event)?;
            let moves = if matches!(message, Message::Key(Move::Next)) { has_next } else { has_previous };
            if moves {
                event.prevent_default();
            }
            Some(message)
        })
    }

    /// Finds the story of the first run, and starts it if a step was asked for.
    pub(super) fn open_story(&mut self, ctx: &Context<Self>) -> Result<(), String> {
        let props = ctx.props();
        let is_fixed = props.run.read(|run| is_rerun(run.session().scenario())) == Some(true);
        match props.run.read(|run| Walkthrough::of(run.session())) {
            Some(Ok(Some(story))) if self.shows_failure(ctx) => {
                self.walkthrough = Some(story.of_search(if is_fixed { FIXED } else { HEALTHY }));
            }
            Some(Ok(Some(story))) => self.walkthrough = Some(story),
            // The run of a link is worth showing even without its story.
            Some(Err(error)) if props.is_front && matches!(self.source, Source::Link(_)) => {
                self.show_notice(ctx, error);
                return Ok(());
            }
            Some(Err(error)) if self.first_step.is_some() => return Err(error),
            _ if props.options.requires_steps => {
                let error = "This run has no steps. Add [[step]] to its scenario, or remove the attribute step. \
                             Steps don't apply to a variation, another seed or a link with actions.";
                return Err(error.to_owned());
            }
            _ => return Ok(()),
        }
        if let Some(index) = self.first_step {
            let is_announced = self.is_announced;
            self.move_story(ctx, Move::To(index));
            self.is_playing = (props.options.plays_steps || is_fixed) && !prefers_reduced_motion();
            self.is_announced = is_announced;
        }
        Ok(())
    }

    pub(super) fn move_story(&mut self, ctx: &Context<Self>, to: Move) {
        let at = self.walkthrough.as_ref().map(Walkthrough::index).or(self.first_step);
        // Before a story has begun, its next step is the first.
        let has_begun = self.first_step.is_some();
        let index = match (to, at.unwrap_or(0)) {
            (Move::Leave, _) => {
                self.is_playing = false;
                return self.leave_story(ctx);
            }
            (Move::To(index), _) | (Move::Return, index) => index,
            (Move::PlayAll, _) if self.story().is_some_and(Walkthrough::is_over) => 0,
            (Move::PlayAll, index) if self.story().is_some_and(Walkthrough::is_moving) => index,
            (Move::Next | Move::PlayAll, index) => index + usize::from(has_begun),
            (Move::Back, index) => index.saturating_sub(1),
        };
        self.first_step.get_or_insert(index);
        let Some(story) = &mut self.walkthrough else {
            self.first_step = Some(index);
            return;
        };
        let is_animated = self.is_visible && !prefers_reduced_motion();
        let was_left = !story.is_active();
        ctx.props().run.change(|run| story.go_to(run, index, is_animated));
        self.is_playing = matches!(to, Move::PlayAll);
        self.is_announced = true;
        if was_left {
            self.source = self.story_source.clone();
            self.opening = None;
            self.own_file = None;
            self.question = None;
        }
    }

    pub(super) fn leave_story(&mut self, ctx: &Context<Self>) {
        if let Some(story) = &mut self.walkthrough {
            ctx.props().run.change(|run| {
                if story.is_active() {
                    self.selectors = settings::selectors(run.session().scenario());
                }
                story.leave(run);
            });
        }
    }

    /// Plays or pauses. At the end, playing starts over.
    pub(super) fn play(&mut self, ctx: &Context<Self>, is_playing: bool) {
        match self.story() {
            Some(story) if is_playing => self.move_story(ctx, if story.is_over() { Move::To(0) } else { Move::Return }),
            Some(_) => {}
            None => drop(ctx.props().run.change(|run| (is_playing && run.is_over()).then(|| run.seek_share(0.0)))),
        }
        self.is_playing = is_playing;
        self.is_announced = true;
    }

    /// Lets a frame of so many milliseconds pass. A narrated run plays at this speed.
    pub(super) fn tick(&mut self, ctx: &Context<Self>, frame_ms: f64, speed: f64) {
        let is_animated = !prefers_reduced_motion();
        ctx.props().run.change(|run| match self.walkthrough.as_mut().filter(|story| story.is_active()) {
            Some(story) => {
                if story.tick(run, frame_ms) && self.is_playing {
                    story.go_to(run, if story.is_over() { 0 } else { story.index() + 1 }, is_animated);
                }
                self.is_playing &= !story.is_over() || ctx.props().options.loops;
            }
            None if run.is_over() && ctx.props().options.loops => {
                self.rested_ms += frame_ms;
                if self.rested_ms >= run.caption().reading_ms() + REST_MS {
                    self.rested_ms = 0.0;
                    run.seek_share(0.0);
                }
            }
            None => run.tick(frame_ms * speed),
        });
    }
}
