//! The caption and the controls of a story.

use replicarium_scenario::Scenario;
use replicarium_stage::style::Icon;
use replicarium_table::view::caption;
use yew::prelude::*;

use crate::action::Button;
use crate::player::message::{Message, Move, RunMessage, SearchMessage, StoryMessage};
use crate::searched::is_rerun;
use crate::source::STORIES;
use crate::view::player::screen::Screen;
use crate::view::run_controls::PlayAction;
use crate::view::save::Save;
use crate::view::search::FIX;
use crate::walkthrough::{Step, Walkthrough};

/// With more steps than this, only their count is shown.
const DOTS_LIMIT: usize = 8;

/// The step's text, on top of unseen copies of all texts, so that the stage keeps its size from step to step.
pub(super) fn caption(story: &Walkthrough, is_announced: bool) -> Html {
    let spacer = |step: &Step| html! { <span class="spacer">{ undone(step, None) }{ step.caption.as_ref().map(caption::parts) }</span> };
    let caption = story.caption();
    let place = caption.as_ref().map(|_| format!("Step {} of {}.\u{a0}", story.index() + 1, story.steps().len()));
    html! {
        <div class="caption story">
            <p aria-live={if is_announced { "polite" } else { "off" }} aria-atomic="true">
                <span class="unseen">{ place }</span>
                { undone(&story.steps()[story.index()], Some("undone")) }
                <span data-testid="caption">{ caption.as_ref().map(caption::parts) }</span>
            </p>
            <span class="passed" aria-hidden="true" data-testid="passed-caption">{ story.passed_caption().map(caption::parts) }</span>
            { for story.steps().iter().map(spacer) }
        </div>
    }
}

fn undone(step: &Step, test_id: Option<&'static str>) -> Option<Html> {
    let text = format!("Undone: {}.", step.undone()?);
    Some(html! { <><span class="step-undo" data-testid={test_id}>{ Icon::Undo.draw() }{ text }</span>{ " " }</> })
}

pub(super) struct StepControls<'a> {
    pub(super) screen: &'a Screen<'a>,
    pub(super) story: &'a Walkthrough,
    pub(super) scenario: &'a Scenario,
    /// Whether a search has found this run.
    pub(super) is_failure: bool,
}

impl StepControls<'_> {
    pub(super) fn draw(&self) -> Html {
        let index = self.story.index();
        let count = self.story.steps().len();
        let is_playing = self.screen.player.playback().is_playing;
        let go = |to: Move| self.screen.sends(StoryMessage::Go(to));
        let is_last = index + 1 == count;
        let dot = |dot| html! { <i class={(dot <= index).then_some("done")} /> };
        let options = self.screen.player.options();
        let can_try =
            options.buttons.iter().any(|button| ![Button::Steps, Button::Open, Button::Save].contains(button));
        let try_it = can_try.then(|| {
            html! { <button type="button" class="is-quiet try" data-testid="try" onclick={go(Move::Leave)}>{ "Try it yourself" }</button> }
        });
        let onclick = self.screen.sends(if is_playing {
            Message::Run(RunMessage::Play(false))
        } else {
            Message::Story(StoryMessage::Go(Move::PlayAll))
        });
        let play_all = PlayAction::toggle(is_playing).button("play-all", false, onclick);
        // The last step's offer takes the place of *Play*, so that the stage keeps its size.
        html! {
            <div class="story-controls" data-testid="story" data-step={(index + 1).to_string()}
                data-moving={self.story.is_moving().to_string()}>
                if options.buttons.contains(&Button::Save) {
                    <div class="story-save"><Save run={self.screen.run.clone()} notify={self.screen.callback(Message::Notice)} /></div>
                }
                { self.fix().or_else(|| self.variation()).unwrap_or(play_all) }
                <div class="stepper">
                    <button type="button" data-testid="step-back" aria-disabled={(index == 0).to_string()} onclick={go(Move::Back)}>
                        <span aria-hidden="true">{ "← " }</span>{ "Back" }
                    </button>
                    <span class="step-dots" aria-hidden="true">if count <= DOTS_LIMIT { { for (0..count).map(dot) } }</span>
                    <span class="step-count" data-testid="step-count">{ format!("Step {} of {count}", index + 1) }</span>
                    <button type="button" class={(!is_last).then_some("next")} data-testid="step-next"
                        aria-disabled={is_last.to_string()} onclick={go(Move::Next)}>
                        { "Next" }<span aria-hidden="true">{ " →" }</span>
                    </button>
                </div>
                // Without a key, the focused button would be reused as another one when the story is left.
                <div key="ways-on" class="ways-on">{ try_it }{ self.back_button().or_else(|| self.next_example()) }</div>
            </div>
        }
    }

    fn variation(&self) -> Option<Html> {
        let options = self.screen.player.options();
        let can_vary = options.has_usual_buttons || options.buttons.contains(&Button::Variations);
        if !can_vary || !self.story.is_over() || self.screen.player.playback().is_playing {
            return None;
        }
        let (number, title, is_in_story) = self.story.variation()?;
        Some(html! {
            <button type="button" class="offer" data-testid="offer-variation" title={title.to_owned()}
                onclick={self.screen.sends(StoryMessage::Vary(Some(number)))}>
                <span><b>{ if is_in_story { "Watch in full: " } else { "Variation: " } }</b>{ title.to_owned() }</span>
            </button>
        })
    }

    fn fix(&self) -> Option<Html> {
        let (label, message) = if is_rerun(self.scenario) {
            ("Back to the result", SearchMessage::Resume)
        } else {
            (FIX, SearchMessage::Fix)
        };
        let onclick = self.screen.sends(message);
        (self.is_failure && self.story.is_over() && !self.screen.player.playback().is_playing).then(|| {
            html! { <button type="button" class="next offer" data-testid="fix" {onclick}><span>{ label }</span></button> }
        })
    }

    fn back_button(&self) -> Option<Html> {
        let onclick = self.screen.sends(SearchMessage::LeaveFailure);
        self.is_failure.then(|| html! { <button type="button" class="is-quiet try" data-testid="leave-failure" {onclick}>{ "Back to the cluster" }</button> })
    }

    fn next_example(&self) -> Option<Html> {
        if !self.screen.player.options().is_front || !self.story.is_over() {
            return None;
        }
        let stories = STORIES.get()?;
        let next = (stories.after)(&self.scenario.slug)?;
        let title = next.title.clone();
        Some(html! {
            <a class="button next offer" href={format!("#/example/{}", next.slug)} data-testid="offer-example" title={title.clone()}>
                <span><b>{ "Next example" }</b><span class="title-of-next">{ ": " }{ title }</span></span>
            </a>
        })
    }
}
