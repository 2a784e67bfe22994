//! Turns the browser's events into the player's input.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use replicarium_stage::geometry::Point;
use replicarium_table::view::media::{REDUCED_MOTION, media};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Element, Node};
use yew::prelude::*;

use super::{Input, PlayerView};
use crate::free_play::FreePlay;
use crate::player::Player;
use crate::player::clicks::{Click, ClickGuard};
use crate::player::message::{FreePlayMessage, Message, Move, RunMessage, StoryMessage};
use crate::view::keyboard::{find, press_next, press_undo};

/// A click on a dialog itself is one on its backdrop, which closes it.
const CONTROLS: &str = "button, a, label, summary, .sheet, dialog";

/// Follows the visitor's preferences, and on the front page takes dropped files and keys.
pub(super) fn window_listeners(ctx: &Context<PlayerView>, root: NodeRef) -> Vec<EventListener> {
    let mut listeners = Vec::new();
    for query in ["(prefers-color-scheme: dark)", REDUCED_MOTION].into_iter().filter_map(media) {
        let link = ctx.link().clone();
        listeners.push(EventListener::new(&query, "change", move |_| link.send_message(Input::Resized)));
    }
    let Some(window) = web_sys::window().filter(|_| ctx.props().options.is_front) else { return listeners };
    let options = EventListenerOptions::enable_prevent_default();
    listeners.push(EventListener::new_with_options(&window, "dragover", options, Event::prevent_default));
    let link = ctx.link().clone();
    listeners.push(EventListener::new_with_options(&window, "drop", options, move |event| {
        event.prevent_default();
        link.send_message(Input::files(
            event.unchecked_ref::<DragEvent>().data_transfer().and_then(|data| data.files()),
        ));
    }));
    let link = ctx.link().clone();
    listeners.push(EventListener::new(&window, "keydown", move |event| {
        if let Some(to) = move_of_key(event.unchecked_ref()) {
            link.send_message(StoryMessage::Key(to));
        }
    }));
    let page = root.clone();
    listeners.push(EventListener::new_with_options(&window, "keydown", options, move |event| {
        if let Some((event, root)) = event.dyn_ref().zip(root.cast()) {
            press_next(event, &root);
            press_undo(event, &root);
        }
    }));
    listeners.push(follow_remote(&window, ctx));
    listeners.push(advance_guide(&window, ctx, page));
    listeners
}

/// A presentation remote sends Page Down and Page Up. Outside a story's steps, they scroll as usual.
fn follow_remote(window: &web_sys::Window, ctx: &Context<PlayerView>) -> EventListener {
    let link = ctx.link().clone();
    let run = ctx.props().run.clone();
    EventListener::new_with_options(window, "keydown", EventListenerOptions::enable_prevent_default(), move |event| {
        let Some(to) = event.dyn_ref().and_then(move_of_remote) else { return };
        let shows_steps = run.story(|story| story.walkthrough().is_some()) == Some(true);
        if shows_steps && run.read(Player::is_covered) == Some(false) {
            event.prevent_default();
            link.send_message(StoryMessage::Key(to));
        }
    })
}

/// The same keys and the arrows move a guide. From its recap, they lead to the next one.
fn advance_guide(window: &web_sys::Window, ctx: &Context<PlayerView>, root: NodeRef) -> EventListener {
    let link = ctx.link().clone();
    let run = ctx.props().run.clone();
    EventListener::new_with_options(window, "keydown", EventListenerOptions::enable_prevent_default(), move |event| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>().filter(|key| !key.repeat() && !key.default_prevented())
        else {
            return;
        };
        let Some(to) = move_of_key(event).or_else(|| move_of_remote(event)) else { return };
        let is_next = matches!(to, Move::Next);
        let is_guided =
            |player: &Player| !player.is_covered() && player.mode().free_play().is_some_and(FreePlay::is_guided);
        if run.read(is_guided) == Some(true) {
            event.prevent_default();
            link.send_message(if is_next { Message::from(FreePlayMessage::Advance) } else { RunMessage::Undo.into() });
        } else if is_next
            && let Some(next_guide) = root.cast().and_then(|root| find(&root, ".recap + .actions > .next"))
        {
            event.prevent_default();
            next_guide.click();
        }
    })
}

/// The key, unless it belongs to a field or to the browser.
fn free_key(event: &KeyboardEvent) -> Option<String> {
    let target = event.composed_path().get(0).dyn_into::<Element>().ok();
    let is_field = target.is_some_and(|target| ["INPUT", "SELECT", "TEXTAREA"].contains(&target.tag_name().as_str()));
    if is_field || event.alt_key() || event.ctrl_key() || event.meta_key() || event.shift_key() {
        return None;
    }
    Some(event.key())
}

fn move_of_key(event: &KeyboardEvent) -> Option<Move> {
    match free_key(event)?.as_str() {
        "ArrowRight" => Some(Move::Next),
        "ArrowLeft" => Some(Move::Back),
        _ => None,
    }
}

fn move_of_remote(event: &KeyboardEvent) -> Option<Move> {
    match free_key(event)?.as_str() {
        "PageDown" => Some(Move::Next),
        "PageUp" => Some(Move::Back),
        _ => None,
    }
}

/// Cancels each key that moves the story, so that the element can keep it from a deck of slides.
pub(super) fn figure_keys(ctx: &Context<PlayerView>, root: NodeRef) -> Callback<KeyboardEvent> {
    let run = ctx.props().run.clone();
    ctx.link().batch_callback(move |event: KeyboardEvent| {
        press_next(&event, &root.cast()?);
        press_undo(&event, &root.cast()?);
        let to = move_of_key(&event).or_else(|| move_of_remote(&event))?;
        let moves = run.story(|story| {
            story
                .walkthrough()
                .is_some_and(|steps| if matches!(to, Move::Next) { !steps.is_over() } else { steps.index() > 0 })
        });
        if moves == Some(true) {
            event.prevent_default();
        }
        Some(Input::from(StoryMessage::Key(to)))
    })
}

/// Adds an entry to the browser's history, and listens for the return from it.
pub(super) fn add_history_entry(ctx: &Context<PlayerView>) -> Option<EventListener> {
    let window = web_sys::window()?;
    window.history().ok()?.push_state(&JsValue::NULL, "").ok()?;
    let link = ctx.link().clone();
    Some(EventListener::new(&window, "popstate", move |_| link.send_message(Input::Back)))
}

/// Lets a [`ClickGuard`] see each click in this node's shadow tree, before Yew does.
pub(super) fn guard_clicks(node: &Node) -> EventListener {
    let mut guard = ClickGuard::default();
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&node.get_root_node(), "click", options, move |event| {
        if event.dyn_ref().is_some_and(|event| !guard.admits(click(event))) {
            event.prevent_default();
            event.stop_immediate_propagation();
        }
    })
}

fn click(event: &MouseEvent) -> Click {
    let control = event.target_dyn_into::<Element>().and_then(|target| target.closest(CONTROLS).ok()?);
    let name = |control: Element| {
        let id = control.get_attribute("data-testid").unwrap_or_else(|| control.tag_name());
        id + &control.text_content().unwrap_or_default()
    };
    Click {
        control: control.map_or_default(name),
        count: event.detail(),
        is_tap: media("(pointer: coarse)").is_some_and(|query| query.matches()),
        at_ms: event.time_stamp(),
        point: Point { x: event.client_x().into(), y: event.client_y().into() },
    }
}
