//! Draws a scene: cards in HTML, links in SVG, and messages on a canvas between the two. It sets no `style`
//! attributes, so it works under a strict content security policy.

mod brackets;
mod card;
mod controls;
pub mod diagrams;
mod labels;
mod outcomes;
mod panels;
mod parts;
pub mod placed;
mod rebuilt;
mod ring;
mod values;
mod waiting;

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_engine::world::{MessageView, Traffic, View};
use web_sys::Element;
use yew::prelude::*;

pub use self::card::Thumbnail;
use self::card::{Member, ServerCard};
pub use self::controls::{Controls, Part, ServerButton};
pub use self::labels::Labelled;
use self::placed::{data_box, place_all, place_all_at_once, set};
use crate::export::{self, Drawing, Surroundings};
use crate::flight::Flight;
use crate::geometry::{Point, Rect};
use crate::layout::{Adjustments, Input, Layout, LinkMark};
use crate::painter::Painter;
use crate::progress;
use crate::scene::{Card, Scene};
use crate::shapes::Palette;
use crate::size::SizeObserver;
pub use crate::words::text_width;

/// The styles that the table shares with the stage.
pub const SHARED_STYLES: &str = concat!(include_str!("symbols.css"), include_str!("waits.css"));
/// The other style sheets of the stage.
pub const STYLES: [&str; 7] = [
    include_str!("machine.css"),
    include_str!("stage.css"),
    include_str!("values.css"),
    include_str!("panels.css"),
    include_str!("../requests/strip.css"),
    include_str!("quorums.css"),
    crate::logs::STYLES,
];

/// A click this close to a message hits it.
const REACH: f64 = 26.0;
/// The height of a stage to which no style sheet gives one.
const DEFAULT_HEIGHT: i32 = 480;

/// The stage of a component. Its owner calls `prepare` before it draws, and `rendered` after.
#[derive(Default)]
pub struct Stage {
    room: NodeRef,
    canvas: NodeRef,
    size: (f64, f64),
    /// The size for which the cards were last placed.
    placed_size: (f64, f64),
    watched: Option<SizeObserver>,
    layout: Option<(Input, Rc<Layout>)>,
    /// The boxes of the results and notes that were drawn last.
    notes: RefCell<Vec<Rect>>,
    painter: Painter,
}

impl Stage {
    /// Reads its size and the page's colours again; returns whether the size changed.
    pub fn measure(&mut self) -> bool {
        self.painter.forget();
        let Some(room) = self.room.cast::<Element>() else { return false };
        let height = Some(room.client_height()).filter(|height| *height > 0).unwrap_or(DEFAULT_HEIGHT);
        let size = (f64::from(room.client_width()), f64::from(height));
        std::mem::replace(&mut self.size, size) != size
    }

    /// Lays the scene out, if it needs another layout than before.
    pub fn prepare(&mut self, scene: &Scene, adjustments: &Adjustments) {
        let input = Input::new(scene, self.size, adjustments);
        if self.size.0.min(self.size.1) < 1.0 {
            self.layout = None;
        } else if self.layout.as_ref().is_none_or(|(known, _)| *known != input) {
            let layout = Rc::new(Layout::new(&input));
            self.layout = Some((input, layout));
        }
    }

    /// The layout, once the stage has been measured.
    #[must_use]
    pub fn layout(&self) -> Option<&Rc<Layout>> {
        self.layout.as_ref().map(|(_, layout)| layout)
    }

    /// The stage's element.
    #[must_use]
    pub fn element(&self) -> Option<Element> {
        self.room.cast()
    }

    /// The stage with its controls. The elements are in the order of the tab key; the style sheet stacks them.
    pub fn draw(&self, scene: &Scene, controls: &Controls<'_>) -> Html {
        let onclick = controls.click.clone().map(|click| {
            Callback::from(move |event: MouseEvent| {
                if event.target_dyn_into::<Element>().is_some_and(|target| target.has_attribute("data-ground")) {
                    click.emit(Point { x: event.offset_x().into(), y: event.offset_y().into() });
                }
            })
        });
        let drawing = self.layout().map(|layout| {
            let waiting = layout.waiting(scene);
            let walls = controls.diagrams.map_or_default(|diagrams| (diagrams.walls)(layout, scene));
            let mut reserved: Vec<Rect> = waiting.iter().map(|place| place.rect).collect();
            let queues = layout.queues(scene, &reserved);
            reserved.extend(queues.iter().map(|place| place.rect));
            let callouts = layout.callouts(scene, &reserved, &walls);
            reserved.extend(callouts.iter().map(|callout| callout.rect));
            let marks = layout.link_marks(scene, &reserved);
            reserved.extend(marks.iter().map(LinkMark::rect));
            let diagrams =
                controls.diagrams.map(|diagrams| (diagrams.draw)(scene, layout, &callouts, &mut reserved, &walls));
            if layout.logs.is_some() {
                reserved.extend(layout.overhangs(scene));
            }
            self.notes.replace(reserved);
            let waiting = scene.waiting.as_ref().zip(waiting).map(|(waiting, place)| waiting::draw(waiting, place));
            let class = classes!("drawing", layout.is_roomy().then_some("spacious"), layout.logs.map(|_| "circles"));
            // Each optional part keeps its slot. Otherwise Yew would recreate the cards, and they would lose the focus.
            html! {
                <div {class} {onclick} data-ground="" data-box={data_box(layout.bounds)}>
                    <div>{ for scene.cards.iter().filter_map(|one| card(one, scene, layout, controls)) }</div>
                    <div>{ parts::clients(scene, layout, &callouts, controls) }</div>
                    <div>{ parts::coordinators(scene, layout, controls) }</div>
                    { parts::links(scene, layout, &marks, controls) }
                    <div>{ parts::zones(scene, layout, controls) }</div>
                    <canvas ref={self.canvas.clone()} aria-hidden="true" />
                    <div>{ diagrams }</div>
                    <div>{ outcomes::draw(scene, &callouts) }</div>
                    { waiting.unwrap_or_default() }
                    <div>{ for queues.iter().map(waiting::service_queue) }</div>
                    { controls.overlay.clone() }
                </div>
            }
        });
        html! {
            <div class="stage" data-testid="stage" ref={self.room.clone()}>
                { drawing }
            </div>
        }
    }

    /// Puts the cards in their places. `resized` is called whenever the stage may need another layout.
    pub fn rendered(&mut self, scene: &Scene, resized: &Callback<()>) {
        let Some(room) = self.element() else { return };
        if self.watched.as_ref().is_none_or(|watched| !watched.is(&room)) {
            let resized = resized.clone();
            // Not at once: a change of the layout inside the observer's callback would be reported as a loop.
            let later = move || {
                let resized = resized.clone();
                gloo::timers::callback::Timeout::new(0, move || resized.emit(())).forget();
            };
            self.watched = SizeObserver::new(room.clone(), later);
        }
        let Some((_, layout)) = &self.layout else {
            if room.client_width() > 0 {
                resized.emit(());
            }
            return;
        };
        if std::mem::replace(&mut self.placed_size, self.size) == self.size {
            place_all(&room);
        } else {
            // After a resize, the old places may be outside the stage.
            place_all_at_once(&room);
        }
        set(&room, "--scale", &format!("{:.4}", layout.scale));
        if let Some((logs, area)) = scene.logs.as_ref().zip(layout.logs) {
            ring::size_logs(&room, logs, area);
        }
    }

    /// The message in flight that is closest to a click, if one is within reach.
    #[must_use]
    pub fn message_at<'a>(&self, traffic: Traffic<'a>, click: Point) -> Option<&'a MessageView> {
        let layout = self.layout()?;
        let distance = |message: &'a MessageView| {
            if message.lost.is_some() {
                return None;
            }
            if self.painter.chip_at(click) == Some(message.id) {
                return Some((0.0, message));
            }
            let route = layout.route(message.from, message.to)?;
            // With reduced motion it rests on its link.
            let from = |rests| Flight::new(message, &route, traffic.now, rests).at.distance(click);
            Some((from(false).min(from(true) + REACH / 2.0), message))
        };
        let near = traffic.messages.iter().filter_map(distance).filter(|(distance, _)| *distance < REACH);
        near.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, message)| message)
    }

    /// The routes and labels of messages.
    #[must_use]
    pub fn surface<'a>(&'a self, scene: &'a Scene, view: &'a View) -> Option<Labelled<'a>> {
        Some(Labelled::new(self.layout()?, scene, view, self.notes.borrow()))
    }

    /// A picture of the stage as it is on screen, to be saved.
    #[must_use]
    pub fn picture(
        &self,
        scene: &Scene,
        view: &View,
        traffic: Traffic<'_>,
        surroundings: &Surroundings<'_>,
    ) -> Option<Drawing> {
        let room = self.element()?;
        let messages = export::messages(traffic, &self.surface(scene, view)?, &Palette::read(&room)?)?;
        export::drawing(&room, &messages, surroundings)
    }

    /// Draws the messages and the election timers as they are now.
    pub fn paint(&mut self, scene: &Scene, view: &View, traffic: Traffic<'_>) {
        // The strip of requests stands beside the stage.
        if let Some(parent) = self.element().and_then(|room| room.parent_element()) {
            progress::advance(&parent, traffic.now);
        }
        let (Some(canvas), Some((_, layout))) = (self.canvas.cast(), &self.layout) else { return };
        self.painter.paint(&canvas, &Labelled::new(layout, scene, view, self.notes.borrow()), traffic);
        if layout.logs.is_some()
            && let Some(room) = self.room.cast::<Element>()
        {
            ring::turn_timers(&room, scene, traffic.now);
        }
    }
}

fn card(card: &Card, scene: &Scene, layout: &Layout, controls: &Controls<'_>) -> Option<Html> {
    let id = card.id;
    let node = *layout.node(card.id.into())?;
    let member = layout.logs.map(|_| {
        let row = scene.logs.iter().flat_map(|logs| &logs.rows).find(|row| row.server == id);
        Member {
            edge: layout.edge_beside(node.rect),
            state: row.map_or_else(|| card.role.to_owned(), |row| row.state.clone()),
            votes: row.and_then(|row| row.votes),
            time_out: if row.is_some_and(|row| row.can_time_out) { controls.time_out.clone() } else { None },
            button_side: layout.button_side(node.id, scene),
        }
    });
    let button = controls.button.and_then(|button| button(id));
    let menu = controls.menu(Part::Node(id.into()));
    Some(
        html! { <ServerCard key={id.0} card={card.clone()} {node} {member} {button} is_next={controls.next == Some(id)}
        emphasis={scene.emphasis(id.into())} {menu} open={controls.open_copy.clone()} /> },
    )
}
