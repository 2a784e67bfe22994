//! The stage: cards in HTML, links in SVG, and messages on a canvas between the two.

use std::borrow::Cow;

use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{MessageKind, MessageView, OperationKind, Traffic};
use replicarium_stage::flight::Flight;
use replicarium_stage::geometry::{Point, Rect, Way, px};
use replicarium_stage::painter::{Extent, Painter, Surface};
use replicarium_stage::size::Watched;
use web_sys::Element;
use yew::prelude::*;

use super::card::{self, CardView};
use super::pictures::Thumbnails;
use super::placed::{place, set};
use super::ring::{self, Member};
use super::{brackets, rebuilt};
use crate::action::Action;
use crate::layout::{Input, Layout};
use crate::run::Run;
use crate::scene::{Card, Link, Scene, Topology};
use crate::story::short_name;

/// The width of a letter in the small texts on the stage, about.
const LETTER: f64 = 7.4;

/// A click this close to a message hits it.
const REACH: f64 = 26.0;

/// What a visitor can do to a ring.
#[derive(Default)]
pub(super) struct RingHandlers {
    pub(super) time_out: Option<Callback<ServerId>>,
    /// Gets a click between the servers.
    pub(super) click: Option<Callback<Point>>,
}

/// The button of a server: its label and what it does.
pub type ServerButton = Option<(&'static str, Callback<MouseEvent>)>;

/// The stage of a component. Its owner calls `prepare` before it draws, and `rendered` after.
#[derive(Default)]
pub struct Stage {
    room: NodeRef,
    canvas: NodeRef,
    size: (f64, f64),
    watched: Option<Watched>,
    layout: Option<(Input, Layout)>,
    painter: Painter,
    thumbnails: Thumbnails,
}

/// The button that a server has where running servers are stopped by `stop`.
pub(super) fn usual_button(
    card: &Card,
    stop: fn(ServerId) -> Action,
    act: &Callback<Action>,
) -> (&'static str, Callback<MouseEvent>) {
    let action = card::action(card, stop(card.id));
    let label = match action {
        Action::Crash(_) => "Crash",
        Action::Restart(_) => "Restart",
        Action::Resume(_) => "Resume",
        _ => "Kill",
    };
    (label, act.reform(move |_| action.clone()))
}

impl Stage {
    /// Reads its size again; returns whether that changed.
    pub fn measure(&mut self) -> bool {
        let Some(room) = self.room.cast::<Element>() else { return false };
        let size = (f64::from(room.client_width()), f64::from(room.client_height()));
        self.painter.forget();
        std::mem::replace(&mut self.size, size) != size
    }

    /// Lays the run out, if it needs another layout than before.
    pub fn prepare(&mut self, run: &Run) {
        let input = Input::of(run.scene(), self.size.0, self.size.1);
        if self.size.0.min(self.size.1) < 1.0 {
            self.layout = None;
        } else if self.layout.as_ref().is_none_or(|(known, _)| *known != input) {
            let layout = Layout::new(&input);
            self.layout = Some((input, layout));
        }
        if run.scene().protocol.quorums().is_none() {
            self.thumbnails.update(run.view());
        }
    }

    /// The stage, with a button for each server that gets one, and one server highlighted.
    pub fn draw(&self, run: &Run, button: &dyn Fn(ServerId) -> ServerButton, next: Option<ServerId>) -> Html {
        self.draw_with(run, button, next, &RingHandlers::default())
    }

    pub(super) fn draw_with(
        &self,
        run: &Run,
        button: &dyn Fn(ServerId) -> ServerButton,
        next: Option<ServerId>,
        handlers: &RingHandlers,
    ) -> Html {
        let onclick = handlers.click.clone().map(|click| {
            Callback::from(move |event: MouseEvent| {
                if event.target_dyn_into::<Element>().is_some_and(|target| target.class_name().contains("world")) {
                    click.emit(Point { x: event.offset_x().into(), y: event.offset_y().into() });
                }
            })
        });
        let scene = run.scene();
        let world = self.layout.as_ref().map(|(_, layout)| {
            let card = |card: &Card| {
                let node = layout.node(card.id.into())?;
                let (style, width, thumbnails) = (node.style, node.rect.width, &self.thumbnails);
                let is_next = next == Some(card.id);
                if let Some(logs) = &scene.logs {
                    let (button, time_out) = (button(card.id), handlers.time_out.as_ref());
                    return Some(Member { card, node, logs, button, is_next, time_out }.draw());
                }
                Some(CardView { card, style, width, button: button(card.id), is_next, thumbnails }.draw())
            };
            let is_roomy = layout.nodes[0].style.is_roomy();
            let clients = scene.clients.iter().filter(|(id, _)| scene.rebuilt.is_none() && layout.nodes.iter().any(|node| node.id == NodeId::Client(*id)));
            html! {
                <div class={classes!("world", is_roomy.then_some("spacious"), scene.logs.as_ref().map(|_| "ring"))} {onclick}>
                    <svg class="links" aria-hidden="true">{ for scene.links.iter().filter_map(|one| link(one, layout)) }</svg>
                    { scene.protocol.quorums().and(scene.sets.as_ref()).map(|sets| brackets::draw(sets, layout)) }
                    <canvas ref={self.canvas.clone()} aria-hidden="true" />
                    <div>{ for clients.map(|(id, name)| html! {
                        <div class="client" data-client={id.0.to_string()}>{ name.clone() }</div>
                    }) }</div>
                    <div>{ for scene.cards.iter().filter_map(card) }</div>
                    { for scene.logs.as_ref().zip(layout.logs).map(|(logs, area)| ring::logs(logs, area)) }
                    { scene.protocol.shards_needed().and(scene.rebuilt.as_ref()).map(rebuilt::draw) }
                    if let Some((text, works)) = coordinator(scene, layout).and(scene.coordinator.clone()) {
                        <div class={classes!("coordinator", (!works).then_some("down"))}>{ text }</div>
                    }
                    if let Some((_, text)) = waiting(scene, layout).and(scene.waiting.clone()) {
                        <div class="waiting" data-testid="waiting"><span>{ text }</span></div>
                    }
                </div>
            }
        });
        html! { <div class="stage" data-testid="stage" ref={self.room.clone()}>{ world }</div> }
    }

    /// Puts the cards in their places. `resized` is called whenever the stage gets another size.
    pub fn rendered(&mut self, run: &Run, resized: &Callback<()>) {
        let Some(room) = self.room.cast::<Element>() else { return };
        if self.watched.as_ref().is_none_or(|watched| !watched.is(&room)) {
            let resized = resized.clone();
            // Not at once: a change of the layout inside the observer's callback would be reported as a loop.
            let later = move || {
                let resized = resized.clone();
                gloo::timers::callback::Timeout::new(0, move || resized.emit(())).forget();
            };
            self.watched = Watched::new(room.clone(), later);
        }
        let Some((_, layout)) = &self.layout else {
            if room.client_width().min(room.client_height()) > 0 {
                resized.emit(());
            }
            return;
        };
        place(&room, ".world", layout.bounds);
        set(&room, "--scale", &format!("{:.4}", layout.scale));
        for node in &layout.nodes {
            match node.id {
                NodeId::Client(client) => place(&room, &format!(".rebuilt, [data-client='{}']", client.0), node.rect),
                other => place(&room, &format!("[data-testid='server-{other}']"), node.rect),
            }
        }
        for (selector, rect) in [
            (".coordinator", coordinator(run.scene(), layout)),
            (".waiting", waiting(run.scene(), layout)),
            (".rebuilt-text", layout.file_text),
        ] {
            if let Some(rect) = rect {
                place(&room, selector, rect);
            }
        }
        if let Some((logs, area)) = run.scene().logs.as_ref().zip(layout.logs) {
            ring::place_logs(&room, logs, area);
        }
        self.paint(run);
    }

    /// The message in flight that is closest to a click, if one is within reach.
    pub(super) fn message_at<'a>(&self, run: &'a Run, click: Point) -> Option<&'a MessageView> {
        let (_, layout) = self.layout.as_ref()?;
        let distance = |message: &'a MessageView| {
            let way = layout.way(message.from, message.to).filter(|_| message.lost.is_none())?;
            // With reduced motion it rests in the middle of its link.
            let from = |rests| Flight::of(message, &way, run.session().now(), rests).at.distance(click);
            Some((from(false).min(from(true) + REACH / 2.0), message))
        };
        let near = run.messages().iter().filter_map(distance).filter(|(distance, _)| *distance < REACH);
        near.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, message)| message)
    }

    /// Draws the messages where they are now.
    pub fn paint(&mut self, run: &Run) {
        if let (Some(canvas), Some((_, layout))) = (self.canvas.cast(), &self.layout) {
            let traffic = Traffic { now: run.session().now(), messages: run.messages() };
            self.painter.paint(&canvas, &Labelled { layout, run }, traffic);
        }
        if let Some(room) = self.room.cast::<Element>().filter(|_| run.scene().logs.is_some()) {
            ring::turn_timers(&room, run);
        }
    }
}

fn text_width(text: &str) -> f64 {
    f64::from(u32::try_from(text.chars().count()).unwrap_or(0)) * LETTER
}

fn coordinator(scene: &Scene, layout: &Layout) -> Option<Rect> {
    layout.corner(text_width(&scene.coordinator.as_ref()?.0) + 18.0, 26.0)
}

fn waiting(scene: &Scene, layout: &Layout) -> Option<Rect> {
    let (server, text) = scene.waiting.as_ref()?;
    layout.beside(*server, text_width(text) * 1.05)
}

fn link(link: &Link, layout: &Layout) -> Option<Html> {
    let way = layout.way(link.from, link.to)?;
    let middle = way.at(0.5);
    Some(html! {
        <g class={link.state}>
            <path d={way.path()} />
            if link.state == "cut" {
                <path class="cross" d={format!("M{} {}m-7 -7l14 14m0 -14l-14 14", px(middle.x), px(middle.y))} />
            }
        </g>
    })
}

/// A layout with the names of the run's files.
struct Labelled<'a> {
    layout: &'a Layout,
    run: &'a Run,
}

impl Surface for Labelled<'_> {
    fn extent(&self) -> Extent {
        Extent { width: self.layout.bounds.width, height: self.layout.bounds.height, scale: self.layout.scale }
    }

    fn way(&self, from: NodeId, to: NodeId) -> Option<Way> {
        self.layout.way(from, to)
    }

    /// A label that overlaps a card by a little is still readable; the card covers the rest.
    fn has_room(&self, label: &Rect) -> bool {
        let mut taken =
            self.layout.nodes.iter().map(|node| node.rect).chain(self.layout.logs).chain(self.layout.file_text);
        !taken.any(|rect| rect.overlaps(&label.grown(-2.0)))
    }

    fn label<'a>(&self, message: &'a MessageView) -> Cow<'a, str> {
        let name = message.file.map(|file| short_name(self.run.session().file_name(file))).unwrap_or_default();
        let version = message.label.as_str();
        let protocol = self.run.scene().protocol;
        let is_short = matches!(self.run.scene().topology, Topology::Column | Topology::Row)
            || self.way(message.from, message.to).is_some_and(|way| way.length() < text_width(&name) + 45.0);
        let mut operations = self.run.view().operations.iter().rev();
        let client = if message.kind == MessageKind::Request { message.from } else { message.to };
        let operation = operations.find(|one| NodeId::Client(one.client) == client && Some(one.file) == message.file);
        let verb = match operation.map(|operation| operation.kind) {
            Some(OperationKind::Write) => "write",
            Some(OperationKind::Read) => "read",
            Some(OperationKind::Delete) => "delete",
            Some(OperationKind::Call) => "call",
            None => "",
        };
        let is_between_servers = matches!((message.from, message.to), (NodeId::Server(_), NodeId::Server(_)));
        let (topology, has_data) = (self.run.scene().topology, !version.is_empty());
        match message.kind {
            MessageKind::Request if is_between_servers && protocol.quorums().is_some() => "read".into(),
            MessageKind::Update | MessageKind::Answer
                if is_between_servers && has_data && topology == Topology::Row =>
            {
                "shard".into()
            }
            MessageKind::Request if is_short || verb == "call" => verb.into(),
            MessageKind::Request => format!("{verb} {name}").into(),
            MessageKind::Update if version.contains(' ') => {
                format!("{} updates", version.split(' ').next().unwrap_or_default()).into()
            }
            MessageKind::Update if is_short || name.is_empty() => version.into(),
            MessageKind::Update => format!("{name} {version}").into(),
            MessageKind::Ack => format!("ack {version}").trim_end().to_owned().into(),
            MessageKind::Answer if verb == "write" && !version.is_empty() => format!("ok {version}").into(),
            MessageKind::FullCopy if version.is_empty() => "all files".into(),
            _ => version.into(),
        }
    }

    fn symbol_size(&self) -> f64 {
        if self.layout.nodes[0].style.is_roomy() { 1.2 } else { 1.0 }
    }
}
