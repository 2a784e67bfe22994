//! A challenge's stage, with its caption above and the controls of time below.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_player::next_step::{self, NEXT_KEY};
use replicarium_scenario::shown_span;
use replicarium_table::view::caption;
use yew::prelude::*;

use super::moves::Choice;
use super::playback::Advance;
use super::review::Review;
use super::{Challenge, Message, Props};
use crate::course::opened::Opened;
use crate::course::slider;
use crate::markdown::plain;
use crate::violations::ViolationView;

impl Challenge {
    pub(super) fn view_stage(&self, Props { opened, history, .. }: &Props, send: &Callback<Message>) -> Html {
        if let Some(history) = history {
            return html! { <section key="history" class="lesson-view" aria-label="Stage">{ history.clone() }</section> };
        }
        let moves = self.moves(opened);
        let button = |server: ServerId| {
            let (label, command) = moves.as_ref()?.on_card(server)?;
            Some((label, send.reform(move |_| Message::Choose(Choice::Give(command.clone())))))
        };
        let shown = self.shown();
        html! {
            <section key="stage" class="lesson-view" aria-label="Stage" data-moving={shown.run.is_moving().to_string()}>
                <div class="lesson-caption" aria-live="polite" aria-atomic="true" data-testid="caption">{ self.caption(opened) }</div>
                <div class="unseen" aria-live="polite" data-testid="pause">{ self.pause(opened) }</div>
                { self.stage.draw(&shown.run, &button, None, None) }
                <div class="challenge-violation" role="status" data-testid="violation-notice">{ for ViolationView::first(shown.run.session()).map(|violation| plain(&violation.notice())) }</div>
                <div class="challenge-time">
                    { match &self.review {
                        Some(review) => steps(review, send),
                        None => self.time_controls(opened, send),
                    } }
                </div>
            </section>
        }
    }

    fn caption(&self, opened: &Opened) -> Html {
        let shown = self.shown();
        let narration = |own: Option<&str>| {
            own.map_or_else(|| caption::parts(shown.outcome().as_ref().unwrap_or(shown.run.caption())), plain)
        };
        if let Some(review) = &self.review {
            let class = if review.is_met { "good" } else { "bad" };
            let own = review.story.caption().map(|caption| caption.text());
            return match review.conclusion() {
                Some(conclusion) => html! { <b {class} data-testid="conclusion">{ plain(conclusion) }</b> },
                None => narration(own.as_deref()),
            };
        }
        if let Some(notice) = &self.notice {
            return plain(notice);
        }
        if self.hypothetical.is_some() {
            return html! { <><b>{ "This is the run that your answer supposes. " }</b>{ narration(shown.sentence()) }</> };
        }
        if shown.run.clock() == Span::ZERO {
            return plain(&opened.exercise.goal);
        }
        narration(shown.sentence())
    }

    /// Tells a screen reader that time is paused. After each command it is a new element, and so is read again.
    fn pause(&self, opened: &Opened) -> Option<Html> {
        let run = &self.shown().run;
        let is_own = self.moves(opened).is_some() || (opened.exercise.kind.is_of_questions() && !opened.is_answered());
        (is_own && !run.is_moving() && run.clock() > Span::ZERO).then(|| {
            let at = shown_span(Span::from_millis(run.clock().as_micros() / 1_000));
            let next = if run.clock() < self.end(opened) {
                next_step::sentence("Next moment")
            } else if run.clock() < opened.exercise.scenario.until {
                opened.pause_reason().to_owned()
            } else {
                "The run has ended.".to_owned()
            };
            html! { <p key={run.session().commands().len()}>{ format!("Paused at {at}. {next}") }</p> }
        })
    }

    fn time_controls(&self, opened: &Opened, send: &Callback<Message>) -> Html {
        let can_act = self.moves(opened).is_some();
        if !can_act && !opened.exercise.kind.is_of_questions() && self.own.session().commands().is_empty() {
            return Html::default();
        }
        let now = self.shown().run.clock();
        let end = self.end(opened);
        let is_held = now >= end && end < opened.exercise.scenario.until;
        html! {
            <>
                <div class="stepper">
                    { step_button("← Back", "step-back", "", Advance::Back, now > Span::ZERO, send) }
                    { step_button("Next moment →", "step-next", if now < end { "next" } else { "" }, Advance::Next, now < end, send) }
                    if can_act { { step_button("Let it settle", "step-settle", "", Advance::Settle, now < end, send) } }
                    if is_held { <span class="quiet-note">{ opened.pause_reason() }</span> }
                    if self.hypothetical.is_some() {
                        <button data-testid="aside-end" onclick={send.reform(|_| Message::EndReview)}>{ "Back to the real run" }</button>
                    }
                </div>
                { slider::draw("Time", now, end, &send.reform(Message::Seek)) }
            </>
        }
    }
}

fn steps(review: &Review, send: &Callback<Message>) -> Html {
    let run = review
        .rerun
        .as_ref()
        .map_or_else(|| "The run that".to_owned(), |settings| format!("A rerun with {settings}. It"));
    let number = review.story.index() + 1;
    let count = review.story.steps().len();
    html! {
        <>
            <div class="stepper" data-testid="review" data-step={number.to_string()} data-met={review.is_met.to_string()}>
                { step_button("← Back", "step-back", "", Advance::Back, number > 1, send) }
                <span class="step-count">{ format!("Step {number} of {count}") }</span>
                { step_button("Next →", "step-next", if number < count { "next" } else { "" }, Advance::Next, number < count, send) }
            </div>
            <p class="quiet-note" data-testid="aside">
                { format!("{run} {} “{}”", if review.is_met { "meets" } else { "misses" }, review.title) }
            </p>
        </>
    }
}

/// The button stays when it can't be used, so that it keeps the focus.
fn step_button(
    label: &str,
    test: &'static str,
    class: &'static str,
    to: Advance,
    is_possible: bool,
    send: &Callback<Message>,
) -> Html {
    let onclick = is_possible.then(|| send.reform(move |_| Message::Advance(to)));
    html! { <button {class} data-testid={test} aria-keyshortcuts={(to == Advance::Next).then_some(NEXT_KEY)} aria-disabled={(!is_possible).to_string()} {onclick}>{ label }</button> }
}
