//! Draws a story: its caption, the stage or the table, and its controls.

mod actions;
mod step_controls;

use replicarium_engine::replication::Property;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ServerStatus;
use replicarium_engine::world::ledger::Verdict;
use replicarium_stage::geometry::Point;
use replicarium_stage::layout::Adjustments;
use replicarium_stage::requests;
use replicarium_stage::scene::{Scene, Topology};
use replicarium_stage::view::diagrams::{self, Diagrams};
use replicarium_stage::view::{Controls, Stage};
use replicarium_table::Overview;
use replicarium_table::caption::Tone;
use replicarium_table::grid::request::Request;
use replicarium_table::view::caption;
use yew::prelude::*;

use self::actions::Actions;
use self::step_controls::StepControls;
use super::Input;
use super::screen::Screen;
use crate::action::{Action, Button};
use crate::advice::stage::{NextPress, OPENING, Suggestion};
use crate::options::Captions;
use crate::overview::Narrated as _;
use crate::parts::part;
use crate::player::message::{Message, RunMessage, StoryMessage};
use crate::player::mode::Mode;
use crate::player::story::{MakeTable, NARRATION, Narration, Story};
use crate::run::Run;
use crate::source::STORIES;
use crate::view::history;
use crate::view::style::with_styles;
use crate::walkthrough::Walkthrough;

/// The stage and the narrator.
#[derive(Clone, Copy)]
pub(crate) struct StagePart {
    pub(super) narration: Narration,
    pub(super) draw: fn(&Screen<'_>, &Story, &Stage) -> Html,
    pub(super) prepare: fn(&mut Stage, &Run),
    pub(super) rendered: fn(&mut Stage, &Scene, &Callback<()>),
    pub(super) paint: fn(&mut Stage, &Run),
    pub(super) drop_message: fn(&Stage, &Run, Option<Point>) -> Option<Action>,
}

part!(pub(crate) STAGE: StagePart in stage = with_styles(StagePart {
    narration: NARRATION,
    draw,
    prepare: |stage, run| stage.prepare(run.scene(), &adjustments(run)),
    rendered: Stage::rendered,
    paint: |stage, run| stage.paint(run.scene(), run.view(), run.traffic()),
    drop_message,
}));
part!(pub(super) TABLES: MakeTable in tables = |run| Overview::for_story(run).table);
part!(pub(crate) DIAGRAMS: Diagrams in diagrams = diagrams::ALL);

fn drop_message(stage: &Stage, run: &Run, click: Option<Point>) -> Option<Action> {
    match click {
        Some(click) => stage.message_at(run.traffic(), click).map(|one| Action::Drop(one.from, one.to, Some(one.id))),
        None => Action::drop_any(run.traffic().messages, run.view()),
    }
}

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

fn draw(screen: &Screen<'_>, story: &Story, stage: &Stage) -> Html {
    let player = screen.player;
    let run = story.run();
    let is_narrated = player.options().captions == Captions::Narrated;
    let is_failure = matches!(player.mode(), Mode::Failure(_));
    let suggestion = if is_narrated { story.suggestion() } else { None };
    let next = suggestion.map(|suggestion| &suggestion.step);
    let mut buttons = player.options().buttons_for(run);
    if is_failure {
        buttons.push(Button::Steps);
    }
    let above = match story.walkthrough() {
        Some(steps) if is_narrated => step_controls::caption(steps, player.playback().is_announced),
        _ => narration(screen, story, suggestion),
    };
    let picture = match story.table() {
        Some(table) => screen.table(table, story.has_backup_controls()),
        None if player.wants_story_table() => screen.wait_for(&TABLES),
        None => draw_stage(screen, run, stage, &buttons, next),
    };
    let below = match story.walkthrough() {
        Some(steps) if buttons.contains(&Button::Steps) => {
            StepControls { screen, story: steps, scenario: run.session().scenario(), is_failure }.draw()
        }
        Some(_) => Html::default(),
        None => Actions { screen, story, buttons: &buttons, next }.draw(),
    };
    html! {
        <>
            { above }
            { requests::draw(run.scene().requests.as_ref(), &run.shown().comparison) }
            { picture }
            { history::HISTORY.get().map(|history| (history.draw)(run, Some(&screen.callback(StoryMessage::SeekTime)))) }
            { notices(screen, story) }
            if story.table().is_none() && loaded_diagrams().is_none() && diagrams::are_needed(run.scene()) {
                <div class="awaited">{ screen.wait_for(&DIAGRAMS) }</div>
            }
            { below }
        </>
    }
}

fn loaded_diagrams() -> Option<Diagrams> {
    STORIES.get().map(|stories| stories.diagrams).or_else(|| DIAGRAMS.get())
}

fn draw_stage(screen: &Screen<'_>, run: &Run, stage: &Stage, buttons: &[Button], next: Option<&NextPress>) -> Html {
    let act = screen.callback(RunMessage::Act);
    let button = |server: ServerId| {
        let stop = stop_action(buttons)?;
        let status = run.scene().cards.iter().find(|card| card.id == server)?.status;
        let (label, action) = match stop(server) {
            Action::Disconnect(_) if status == ServerStatus::Up => Action::site_button(server, run.view()),
            stop => Action::server_button(server, status, stop),
        };
        Some((label, act.reform(move |_| action.clone())))
    };
    let opens_copies =
        screen.player.options().is_front && run.scene().topology != Topology::Row || buttons.contains(&Button::Offline);
    let controls = Controls {
        button: Some(&button),
        next: if let Some(NextPress::Act(action)) = next { action.server() } else { None },
        time_out: buttons.contains(&Button::Timeout).then(|| act.reform(Action::TimeOut)),
        click: buttons.contains(&Button::Drop).then(|| screen.callbacks.input.reform(|click| Input::Drop(Some(click)))),
        open_copy: opens_copies
            .then(|| screen.callback(|(server, file)| Message::Request(Request::OpenCopy(server, file)))),
        diagrams: loaded_diagrams(),
        ..Controls::default()
    };
    stage.draw(run.scene(), &controls)
}

fn notices(screen: &Screen<'_>, story: &Story) -> Html {
    // A step can replay the story with other settings, and the picture alone wouldn't show that.
    let has_reruns = story.walkthrough().is_some_and(Walkthrough::has_several_runs);
    let is_shown = has_reruns && screen.player.notice().is_none();
    let rerun = if is_shown { story.walkthrough().and_then(Walkthrough::variation_title) } else { None };
    html! {
        <div class={classes!("notices", has_reruns.then_some("reruns"))} role="status">
            if let Some(title) = rerun { <p class="rerun" data-testid="rerun">{ format!("Another run: {title}") }</p> }
            { screen.notice() }
        </div>
    }
}

fn narration(screen: &Screen<'_>, story: &Story, suggestion: Option<&Suggestion>) -> Html {
    let options = screen.player.options();
    let run = story.run();
    let next = suggestion.map(|suggestion| &suggestion.step);
    let text = match &options.captions {
        Captions::Fixed(text) => Html::from(text.clone()),
        Captions::Narrated | Captions::Hidden => story.caption().map_or_default(caption::parts),
    };
    // A hidden caption still narrates to a screen reader.
    let class = if options.captions == Captions::Hidden { "unseen" } else { "caption" };
    let lost = run.view().ledger.rows.iter().find(|row| row.verdict == Verdict::LostAcknowledged);
    let is_narrated =
        options.captions == Captions::Narrated && run.caption().parts.iter().any(|(tone, _)| *tone == Tone::Bad);
    let can_explain = is_narrated && run.scene().protocol.has(Property::AnyMemberServes);
    let why = if can_explain && let Some(row) = lost {
        let onclick = screen.sends(Message::Why(row.name.clone()));
        Some(
            html! { <><button type="button" class="why-button" data-testid="why" {onclick}>{ "Why?" }</button>{ " " }</> },
        )
    } else {
        None
    };
    let is_last = matches!(next, Some(NextPress::Press(Button::Picture | Button::Replay)));
    let next_hint = match next {
        _ if !options.is_front => "",
        _ if is_last => " Or open Examples, under Learn.",
        Some(NextPress::Act(Action::Kill(_))) if run.session().given() > 0 && run.timeline().faults().is_empty() => {
            " Or open a copy."
        }
        _ => "",
    };
    let live = if screen.player.playback().is_announced { "polite" } else { "off" };
    // Two live regions, so that a screen reader doesn't repeat the suggestion after every caption.
    html! {
        <p {class}>
            <span aria-live={live} aria-atomic="true" data-testid="caption">{ text }</span>{ " " }{ why }
            <strong aria-live={live} aria-atomic="true" data-testid="suggestion">{ suggestion.map_or_default(|suggestion| suggestion.text.clone()) }{ next_hint }</strong>
        </p>
    }
}

/// The front page's cards have room for every file, so that their buttons stay in place while copies arrive.
fn adjustments(run: &Run) -> Adjustments {
    let is_opening = run.session().scenario().slug.starts_with(OPENING);
    Adjustments { reserved_copies: if is_opening { run.view().ledger.rows.len() } else { 0 }, ..Adjustments::default() }
}
