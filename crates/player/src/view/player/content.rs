//! The player's caption, stage and controls.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::visible;
use replicarium_engine::world::ServerStatus;
use replicarium_engine::world::ledger::Verdict;
use replicarium_stage::layout::Adjustments;
use replicarium_stage::scene::Topology;
use replicarium_stage::view as stage;
use replicarium_stage::view::diagrams::{self, Diagrams};
use yew::prelude::*;

use super::controls::Controls;
use super::step_controls::{self, StepControls};
use super::{FileDialog, Message, Player, guide};
use crate::action::{Action, Button};
use crate::options::{Captions, STORIES};
use crate::parts::part;
use crate::run::Run;
use crate::story::Tone;
use crate::suggestion::{NextPress, OPENING, Suggestion};
use crate::view::dialog::Dialog;
use crate::view::{caption, file, history, loading};
use crate::walkthrough::Walkthrough;

part!(DIAGRAMS: Diagrams in diagrams = diagrams::ALL);

/// What the button on a server's card does to a running server.
fn stop_action(buttons: &[Button]) -> Option<fn(ServerId) -> Action> {
    if buttons.contains(&Button::Kill) {
        Some(Action::Kill)
    } else if buttons.contains(&Button::Crash) {
        Some(Action::Crash)
    } else if buttons.contains(&Button::Offline) {
        Some(Action::Disconnect)
    } else {
        None
    }
}

impl Player {
    pub(super) fn content(&self, ctx: &Context<Self>, run: &Run) -> Html {
        let props = ctx.props();
        let suggestion = self.drawn.as_ref().and_then(|drawn| drawn.suggestion.as_ref());
        let suggestion = if props.options.captions == Captions::Narrated { suggestion } else { None };
        let next = suggestion.map(|suggestion| &suggestion.step);
        let act = ctx.link().callback(Message::Act);
        let mut buttons = props.options.buttons_for(run);
        if self.shows_failure(ctx) {
            buttons.push(Button::Steps);
        }
        let buttons = &buttons;
        let button = |server: ServerId| {
            let stop = stop_action(buttons)?;
            let status = run.scene().cards.iter().find(|card| card.id == server)?.status;
            let (label, action) = match stop(server) {
                Action::Disconnect(_) if status == ServerStatus::Up => Action::of_site_button(server, run.view()),
                stop => Action::of_button(server, status, stop),
            };
            Some((label, act.reform(move |_| action.clone())))
        };
        let controls = stage::Controls {
            button: Some(&button),
            next: if let Some(NextPress::Act(action)) = next { action.server() } else { None },
            time_out: buttons.contains(&Button::Timeout).then(|| act.reform(Action::TimeOut)),
            click: buttons.contains(&Button::Drop).then(|| ctx.link().callback(|click| Message::Drop(Some(click)))),
            open_copy: (props.is_front && run.scene().topology != Topology::Row || buttons.contains(&Button::Offline))
                .then(|| ctx.link().callback(|copy| Message::File(Some(FileDialog(Some(copy)))))),
            diagrams: STORIES.get().map(|stories| stories.diagrams).or_else(|| DIAGRAMS.get()),
            ..stage::Controls::default()
        };
        let send = ctx.link().callback(|message| message);
        let story = self.story();
        let below = match story {
            Some(story) if buttons.contains(&Button::Steps) => StepControls {
                is_failure: self.shows_failure(ctx),
                props,
                story,
                scenario: run.session().scenario(),
                send,
                is_playing: self.is_playing,
            }
            .draw(),
            Some(_) => Html::default(),
            None => {
                let is_playing = self.is_playing && (!run.is_over() || props.options.loops && !run.can_undo());
                let story = self
                    .walkthrough
                    .as_ref()
                    .map(|_| if self.first_step.is_some() { "Back to the story" } else { "Follow the story" });
                Controls {
                    props,
                    buttons,
                    selectors: &self.selectors,
                    run,
                    send,
                    next,
                    is_playing,
                    is_table: self.table(run).is_some(),
                    shows_all: self.shows_all_controls,
                    speed: self.speed,
                    timeline: &self.timeline,
                    story,
                }
                .draw()
            }
        };
        let above = match story {
            Some(story) if props.options.captions == Captions::Narrated => {
                step_controls::caption(story, self.is_announced)
            }
            _ => run.table().map_or_else(
                || self.caption(ctx, run, suggestion),
                |table| guide::prompt(ctx, run, table, &self.offer_place),
            ),
        };
        html! {
            <>
                { above }
                { self.draw_table(ctx, run).unwrap_or_else(|| self.stage.draw(run.scene(), &controls)) }
                { history::HISTORY.get().map(|history| (history.draw)(run, Some(&ctx.link().callback(Message::SeekTime)))) }
                { self.notices(run) }
                if self.table(run).is_none() && controls.diagrams.is_none() && diagrams::are_needed(run.scene()) {
                    <div class="awaited">{ loading::wait_for(&DIAGRAMS, ctx.link().callback(|()| Message::Loaded)) }</div>
                }
                { below }
                { self.file_dialog(ctx, run) }
                { self.server_menu(ctx, run) }
                { self.guide_dialog(ctx, run) }
                { self.why_dialog(ctx) }
                { self.search_dialog(ctx) }
            </>
        }
    }

    fn notices(&self, run: &Run) -> Html {
        // A step can replay the story with other settings, and the picture alone wouldn't show that.
        let has_reruns = self.story().is_some_and(Walkthrough::has_several_runs);
        let scenario = run.session().scenario();
        let variation = scenario.variation.filter(|_| has_reruns && self.notice.is_none());
        let rerun = variation.and_then(|number| scenario.tries.get(number.checked_sub(1)?)).map(|one| &one.title);
        html! {
            <div class={classes!("notices", has_reruns.then_some("reruns"))} role="status">
                if let Some(title) = rerun { <p class="rerun" data-testid="rerun">{ format!("Another run: {title}") }</p> }
                if let Some((text, _)) = &self.notice { <p data-testid="notice">{ text.clone() }</p> }
            </div>
        }
    }

    fn file_dialog(&self, ctx: &Context<Self>, run: &Run) -> Html {
        let Some(FileDialog(copy)) = self.file else { return Html::default() };
        let title = copy.map_or_else(
            || "Write a file".to_owned(),
            |(server, file)| {
                format!("{} on {}", visible(run.session().file_name(file)), run.scene().names.label(server))
            },
        );
        let form = file::FORM.get().map_or_else(
            || loading::wait_for(&file::FORM, ctx.link().callback(|()| Message::Loaded)),
            |form| form(ctx.props().run.clone(), copy, ctx.link().callback(Message::Act)),
        );
        html! { <Dialog {title} closed={ctx.link().callback(|()| Message::File(None))}>{ form }</Dialog> }
    }

    fn caption(&self, ctx: &Context<Self>, run: &Run, suggestion: Option<&Suggestion>) -> Html {
        let props = ctx.props();
        let next = suggestion.map(|suggestion| &suggestion.step);
        let text = match &props.options.captions {
            Captions::Fixed(text) => Html::from(text.clone()),
            Captions::Narrated | Captions::Hidden => {
                self.drawn.as_ref().and_then(|drawn| drawn.caption.as_ref()).map(caption::parts).unwrap_or_default()
            }
        };
        // A hidden caption still narrates to a screen reader.
        let class = if props.options.captions == Captions::Hidden { "unseen" } else { "caption" };
        let lost = run.view().ledger.rows.iter().find(|row| row.verdict == Verdict::LostAcknowledged);
        let is_narrated = props.options.captions == Captions::Narrated
            && run.caption().parts.iter().any(|(tone, _)| *tone == Tone::Bad);
        let can_explain = is_narrated && run.scene().protocol.has(Property::AnyMemberServes);
        let why = if can_explain && let Some(row) = lost {
            let file = row.name.clone();
            let onclick = ctx.link().callback(move |_| Message::Why(Some(file.clone())));
            Some(
                html! { <><button type="button" class="why-button" data-testid="why" {onclick}>{ "Why?" }</button>{ " " }</> },
            )
        } else {
            None
        };
        let is_last = matches!(next, Some(NextPress::Press(Button::Picture | Button::Replay)));
        let next_hint = match next {
            _ if !props.is_front => "",
            _ if is_last => " Or open Examples, under Learn.",
            Some(NextPress::Act(Action::Kill(_))) if run.session().given() > 0 && run.faults().is_empty() => {
                " Or open a copy."
            }
            _ => "",
        };
        let live = if self.is_announced { "polite" } else { "off" };
        // Two live regions, so that a screen reader doesn't repeat the suggestion after every caption.
        html! {
            <p {class}>
                <span aria-live={live} aria-atomic="true" data-testid="caption">{ text }</span>{ " " }{ why }
                <strong aria-live={live} aria-atomic="true" data-testid="suggestion">{ suggestion.map(|suggestion| suggestion.text.clone()).unwrap_or_default() }{ next_hint }</strong>
            </p>
        }
    }
}

/// The front page's cards have room for every file, so that their buttons stay in place while copies arrive.
pub(super) fn adjustments(run: &Run) -> Adjustments {
    let is_opening = run.session().scenario().slug.starts_with(OPENING);
    Adjustments { reserved_copies: if is_opening { run.view().ledger.rows.len() } else { 0 }, ..Adjustments::default() }
}
