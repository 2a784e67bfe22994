//! The popover that shows the menu of a stage element, next to that element.

use gloo::events::EventListener;
use replicarium_engine::sim::ZoneId;
use replicarium_stage::style::Icon;
use replicarium_table::view::menu::item_text;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement};
use yew::prelude::*;

use crate::act::Act;
use crate::browser::dismiss::on_press_outside;
use crate::browser::dom;
use crate::course::locks::Locks;
use crate::geometry::{Point, Rect};
use crate::labels;
use crate::names;
use crate::stage::arrangement::Move;
use crate::stage::handle::Frame;
use crate::stage::menu::{self, Item, MenuContext, Section};
use crate::stage::target::{OpenMenu, Target};

const WIDTH: f64 = 372.0;
/// The menu's distance from its target, and from the window's edges.
const GAP: f64 = 10.0;
const WINDOW_MARGIN: f64 = 8.0;
/// The id of the note that explains why items are locked.
const LOCKS_NOTE: &str = "menu-locks";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) target: Target,
    pub(crate) frame: Frame,
    pub(crate) zones: Vec<ZoneId>,
    /// The menu follows its target when these change. The table has none.
    pub(crate) bounds: Option<Rect>,
    pub(crate) go: OpenMenu,
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Popover {
    frame: NodeRef,
    /// Whether it still has to be positioned and focused.
    is_new: bool,
    /// Whether its target may have moved.
    needs_reposition: bool,
    _press_outside: Option<EventListener>,
}

impl Component for Popover {
    type Message = ();
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        // The stage and the other targets handle their own clicks.
        let press_outside = on_press_outside(".popover, .stage, [data-target]", ctx.props().go.reform(|()| None));
        Self { frame: NodeRef::default(), is_new: true, needs_reposition: false, _press_outside: press_outside }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let Props { target, bounds, .. } = ctx.props();
        self.is_new |= *target != old.target;
        // The Move menu stays under the pointer.
        self.needs_reposition |= *bounds != old.bounds && !matches!(target, Target::MoveServer(_));
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let Some(frame) = self.frame.cast::<HtmlElement>() else { return };
        let is_new = std::mem::take(&mut self.is_new);
        let needs_reposition = std::mem::take(&mut self.needs_reposition);
        if is_new || needs_reposition {
            place(&frame, &ctx.props().target);
        }
        if is_new {
            let first = frame.query_selector("[aria-checked=true], .menu-item").ok().flatten();
            focus(first.or_else(|| frame.query_selector("button").ok().flatten()));
        }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        // Return the focus to the menu's target, unless something else has taken it.
        let opener = format!("[data-target=\"{}\"]", ctx.props().target.part().slug());
        gloo::timers::callback::Timeout::new(0, move || {
            if dom::focused().is_none_or(|focused| focused.tag_name() == "BODY") {
                focus(dom::document().and_then(|document| document.query_selector(&opener).ok().flatten()));
            }
        })
        .forget();
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { target, frame: Frame { view, scene }, zones, bounds, go, locks, act } = ctx.props();
        let close = {
            let go = go.clone();
            Callback::from(move |_: MouseEvent| go.emit(None))
        };
        let Some(menu) =
            menu::menu(target, MenuContext { view, scene, zones, can_move: bounds.is_some(), act, go, locks })
        else {
            return html! { <div class="popover gone"></div> };
        };
        let is_locked = menu.sections.iter().flat_map(|section| &section.items).any(|item| item.is_locked);
        let server = target.server().map(|server| server.0.to_string());
        let title = labels::fit(&names::text(&menu.title), 18);
        names::shown(html! {
            <div class="popover" role="dialog" aria-label={format!("Actions for {}", menu.title)} data-testid="popover"
                data-actions-of={server} ref={self.frame.clone()} onkeydown={self.keys(ctx)}>
                <header key="head">
                    <b title={menu.title.clone()}>{ title }</b>
                    <span>{ menu.about }</span>
                    <button class="is-icon is-quiet" aria-label="Close" onclick={close}>{ Icon::X.draw() }</button>
                </header>
                <div key="sections" class="sections">
                    { for menu.sections.into_iter().filter(|section| !section.items.is_empty())
                        .map(|section| draw_section(section, go)) }
                </div>
                if is_locked && let Some(note) = locks.note() {
                    <p key="locked" id={LOCKS_NOTE} class="locked-note" data-testid="menu-locks">{ note }</p>
                }
            </div>
        })
    }
}

impl Popover {
    /// Arrow keys move between items, and Escape closes the menu. In the Move menu, arrow keys move the server.
    fn keys(&self, ctx: &Context<Self>) -> Callback<KeyboardEvent> {
        let frame = self.frame.clone();
        let Props { target, go, act, .. } = ctx.props().clone();
        Callback::from(move |event: KeyboardEvent| {
            let key = event.key();
            if let Target::MoveServer(server) = target {
                let by = match key.as_str() {
                    "ArrowUp" => Some((0.0, -16.0)),
                    "ArrowDown" => Some((0.0, 16.0)),
                    "ArrowLeft" => Some((-16.0, 0.0)),
                    "ArrowRight" => Some((16.0, 0.0)),
                    _ => None,
                };
                if let Some((x, y)) = by {
                    event.prevent_default();
                    act.emit(Act::Arrange(Move::Server(server, Point { x, y })));
                    return;
                }
            }
            match key.as_str() {
                "Escape" => {
                    event.prevent_default();
                    go.emit(None);
                }
                "ArrowDown" => step(&event, &frame, |at, last| if at == last { 0 } else { at + 1 }),
                "ArrowUp" => step(&event, &frame, |at, last| if at == 0 { last } else { at - 1 }),
                "Home" => step(&event, &frame, |_, _| 0),
                "End" => step(&event, &frame, |_, last| last),
                _ => {}
            }
        })
    }
}

fn draw_section(section: Section, go: &OpenMenu) -> Html {
    let Section { title, items } = section;
    let role = if items.iter().any(|item| item.present.is_some()) { "radiogroup" } else { "group" };
    // An `if` among the items would have no key. Yew would then replace every button when one item comes or goes.
    let heading = (!title.is_empty()).then(|| html! { <h3 key="title" aria-hidden="true">{ title.clone() }</h3> });
    html! {
        <div key={title.clone()} class="menu-items" {role} aria-label={(!title.is_empty()).then(|| title.clone())}>
            { for heading }
            { for items.into_iter().map(|item| draw_item(item, go)) }
        </div>
    }
}

fn draw_item(item: Item, go: &OpenMenu) -> Html {
    let Item { slug, title, hint, key, present, keeps_open, is_locked, run } = item;
    let go = go.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        run.emit(());
        if !keeps_open {
            go.emit(None);
        }
    });
    html! {
        <button key={slug.clone()} class="menu-item is-quiet" data-testid={format!("action-{slug}")} {onclick}
            aria-disabled={is_locked.then_some("true")} aria-describedby={is_locked.then_some(LOCKS_NOTE)} role={present.map(|_| "radio")} aria-checked={present.map(|present| present.to_string())}>
            { item_text(&title, &hint) }
            if !key.is_empty() {
                <kbd>{ key }</kbd>
            }
        </button>
    }
}

/// Moves the focus to another item.
fn step(event: &KeyboardEvent, frame: &NodeRef, to: fn(usize, usize) -> usize) {
    let Some(frame) = frame.cast::<Element>() else { return };
    let Ok(lines) = frame.query_selector_all(".menu-item") else { return };
    let lines: Vec<Element> = (0..lines.length()).filter_map(|at| lines.get(at)?.dyn_into().ok()).collect();
    let Some(last) = lines.len().checked_sub(1) else { return };
    let at = dom::focused().and_then(|focused| lines.iter().position(|line| *line == focused)).unwrap_or(last);
    event.prevent_default();
    focus(lines.get(to(at, last)).cloned());
}

fn focus(element: Option<Element>) {
    if let Some(element) = element {
        let options = web_sys::FocusOptions::new();
        options.set_prevent_scroll(true);
        // An SVG element isn't an `HtmlElement`, but the cast is harmless: `focus` is looked up by name.
        element.unchecked_into::<HtmlElement>().focus_with_options(&options).ok();
    }
}

/// Places the menu next to its target, inside the window. On a phone, CSS turns it into a bottom sheet.
fn place(frame: &HtmlElement, target: &Target) {
    let Some(window) = dom::window() else { return };
    let size = |value: Result<wasm_bindgen::JsValue, _>| value.ok().and_then(|value| value.as_f64()).unwrap_or(0.0);
    let (width, height) = (size(window.inner_width()), size(window.inner_height()));
    let style = frame.style();
    let set = |name: &str, value: f64| style.set_property(name, &format!("{value:.0}px")).ok();
    set("width", WIDTH);
    set("max-height", height - 2.0 * WINDOW_MARGIN);
    let opener = dom::document().and_then(|document| {
        document.query_selector(&format!("[data-target=\"{}\"]", target.part().slug())).ok().flatten()
    });
    let menu_height = frame.get_bounding_client_rect().height();
    if opener.is_none() && style.get_property_value("left").is_ok_and(|left| !left.is_empty()) {
        // The table draws no link, so a link's menu opens where its server's was.
        set("top", frame.get_bounding_client_rect().top().min(height - menu_height - WINDOW_MARGIN).max(WINDOW_MARGIN));
        return;
    }
    let (x, y) =
        opener.map_or((WINDOW_MARGIN, WINDOW_MARGIN), |opener| beside(&opener.get_bounding_client_rect(), width));
    set("left", x.min(width - WIDTH - WINDOW_MARGIN).max(WINDOW_MARGIN));
    set("top", y.min(height - menu_height - WINDOW_MARGIN).max(WINDOW_MARGIN));
}

fn beside(rect: &DomRect, width: f64) -> (f64, f64) {
    // The menu of a wide target, such as a zone or a link, opens at its centre.
    let (left, right) = if rect.width() > 260.0 {
        let middle = rect.left() + rect.width() / 2.0;
        (middle, middle)
    } else {
        (rect.left(), rect.right())
    };
    let y = if rect.height() > 260.0 { rect.top() + rect.height() / 2.0 } else { rect.top() };
    if right + GAP + WIDTH + WINDOW_MARGIN <= width { (right + GAP, y) } else { (left - GAP - WIDTH, y) }
}
